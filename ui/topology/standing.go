package topology

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Standing is what the balancers that answer do with a node.
type Standing struct {
	// Word is "" if there is nothing to say, and unknown if no balancer answers. If they disagree, it has each of their words.
	Word        string
	St          draw.Style
	Connections model.Num // through all of them
	Out         bool      // one of them would send it nobody
	Why         string    // in that one's words
}

// part is what one balancer does with a node. Of those in several pools, the first counts.
type part int

const (
	writer part = iota
	reader
	standby
	draining
	maintenance
	down
	unlisted
)

var partWords = [...]string{"writer", "reader", "standby", "draining", "maintenance", "down", "unlisted"}

func partOf(b *model.Backend) part {
	switch {
	case b.State == model.BackendActive && b.Role == model.PoolReads:
		return reader
	case b.State == model.BackendActive:
		return writer
	case b.State == model.BackendStandby:
		return standby
	case b.State == model.BackendDraining:
		return draining
	case b.State == model.BackendMaintenance:
		return maintenance
	}
	return down
}

func (p part) style(e *console.Env) draw.Style {
	return [...]draw.Style{e.St.Ok, e.St.Text, e.St.Dim, e.St.Notice, e.St.Notice, e.St.Warn, e.St.Dim}[p]
}

// BackendWord returns what a balancer does with one server of one pool, in the words of a Standing.
func BackendWord(e *console.Env, b *model.Backend) (string, draw.Style) {
	return partWords[partOf(b)], partOf(b).style(e)
}

// StandingOf returns a node's standing in the displayed snapshot.
func StandingOf(e *console.Env, n *model.Node) (s Standing) {
	var parts []part
	listed := false
	for i := range e.Snap.Balancers {
		b := &e.Snap.Balancers[i]
		backends := b.Of(n.ID)
		listed = listed || len(backends) > 0
		if b.Up() {
			parts = append(parts, s.add(e, backends))
		}
	}
	beside := n.Origin || n.RegisteredOnly() || (n.Sample != nil && n.WithoutGalera()) // no balancer needs to know it
	if len(e.Snap.Balancers) == 0 || (beside && !listed) {
		return Standing{}
	}
	slices.Sort(parts)
	parts = slices.Compact(parts)
	if len(parts) == 0 {
		return Standing{Word: draw.Unknown, St: e.St.Dim}
	}
	words := make([]string, len(parts))
	for i, p := range parts {
		words[i] = partWords[p]
	}
	s.Word, s.St = strings.Join(words, "/"), parts[0].style(e)
	if len(parts) > 1 {
		s.St = e.St.Warn
	}
	return s
}

// add counts in the node's backends at one balancer, and returns its part there.
func (s *Standing) add(e *console.Env, backends []model.Backend) part {
	best, why := unlisted, ""
	for i := range backends {
		b := &backends[i]
		best, why = min(best, partOf(b)), cmp.Or(why, b.Why)
		s.Connections = sum(s.Connections, b.Connections)
	}
	if best > standby {
		s.Out, s.Why = true, cmp.Or(s.Why, e.RedactError(why))
	}
	return best
}

func sum(a, b model.Num) model.Num { return model.Num{V: a.V + b.V, Known: a.Known || b.Known} }

// countCells is the room for a number of connections. It is fixed, so that only digits change from tick to tick.
const countCells = 5

// gist shortens a reason to some cells.
func (d *painter) gist(why string, cells int) string {
	clipped, _ := draw.AppendCells(nil, particular(why, cells), cells, d.G.Ellipsis)
	return string(clipped)
}

// particular drops the first parts of a reason that is too long: balancers go from the general to the particular.
func particular(why string, cells int) string {
	for draw.Cells(why) > cells {
		general, rest, found := strings.Cut(why, ": ")
		if !found || strings.Count(general, "(") > strings.Count(general, ")") { // as in "(using password: YES)"
			break
		}
		why = rest
	}
	return why
}

// standing writes a standing at the right end of a line, in the longest form that fits.
func (d *painter) standing(l *draw.Line, s *Standing) {
	const shortestWhy, shortestWord = 12, 9
	room := l.Left() - 1 - draw.Cells(s.Word) - countCells
	switch {
	case s.Word == "" || l.Left() <= min(draw.Cells(s.Word), shortestWord):
	case room < 0:
		l.Fill("", " ", 1).Field(s.St, s.Word, l.Left(), true)
	default:
		why := ""
		if s.Why != "" && room >= shortestWhy {
			why = ": " + d.gist(s.Why, room-3)
		}
		l.To(l.At+1+room-draw.Cells(why)).Put(s.St, s.Word).Put(d.St.Dim, why)
		if s.Connections.Known {
			l.Field(d.St.Text, draw.ShortCount(s.Connections), l.Left(), true)
		}
	}
}
