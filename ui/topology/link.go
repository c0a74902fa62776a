package topology

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Link is asynchronous replication from one server to another.
type Link struct {
	From      string      // the source's name
	FromID    string      // "" if the source is no node of the snapshot
	To        *model.Node // without an ID if it stands for replicas that are only counted
	Source    *model.Source
	Condition console.Condition
	State     string // the age of the data, or why none arrive
	Leaf      bool   // the replica has no card: the link stands for it
}

// links returns all replication links, the worst first.
func links(e *console.Env) []Link {
	var out []Link
	for _, n := range e.Snap.Nodes {
		sources := n.Links()
		for i := range sources {
			out = append(out, linkOf(e, n, &sources[i]))
		}
		out = append(out, unwatched(e, n)...)
		if !n.RegisteredOnly() {
			continue
		}
		if from := e.Snap.Node(n.FedBy); from != nil {
			cond := e.Condition(n)
			out = append(out, Link{From: from.Name, FromID: from.ID, To: n, Source: &model.Source{}, Condition: cond, State: cond.Word})
		}
	}
	slices.SortStableFunc(out, func(a, b Link) int {
		if found := a.To.RegisteredOnly(); found != b.To.RegisteredOnly() { // polled replicas before merely discovered ones
			if found {
				return 1
			}
			return -1
		}
		return cmp.Or(cmp.Compare(b.Condition.Level, a.Condition.Level), cmp.Compare(b.Source.Lag().Or(0), a.Source.Lag().Or(0)))
	})
	return out
}

// unwatched returns one link for all replicas of a node of which only the number is known, if there are any.
func unwatched(e *console.Env, n *model.Node) []Link {
	count := e.Snap.Unwatched(n)
	if count > 0 {
		count -= len(e.Snap.UnseenReplicas(n))
	}
	if count <= 0 {
		return nil
	}
	cond := console.Condition{Symbol: e.G.Connecting, Word: "not watched here", St: e.St.Notice, Level: model.LevelNotice}
	to := &model.Node{Name: humanize.Count(count, "replica"), FedBy: n.ID}
	return []Link{{From: n.Name, FromID: n.ID, To: to, Source: &model.Source{}, Condition: cond, State: cond.Word}}
}

func linkOf(e *console.Env, n *model.Node, s *model.Source) Link {
	l := Link{From: e.Snap.SourceName(s), To: n, Source: s, Condition: e.LinkCondition(s), State: LinkState(e, s)}
	if from := e.Snap.SourceOf(s); from != nil {
		l.FromID = from.ID
	}
	switch own := e.Condition(n); {
	case n.Link == model.LinkStale:
		l.Condition, l.State = own, own.Word
	case !n.Up(): // its last sample says nothing about now
		l.Condition, l.State = own, own.Word
		if why := e.Absence(n); why != "" {
			l.State += ": " + why
		}
	case n.WithoutGalera() && len(n.Links()) == 1 && own.Level > l.Condition.Level: // the link works, but its replica is in trouble
		l.Condition, l.State = own, l.State+"; "+own.Word
	}
	return l
}

// oldest says how far some links are behind at most, or "" if that is not known of all.
func oldest(links []Link) string {
	var most model.Oldest
	for i := range links {
		most.Add(links[i].To, links[i].Source)
	}
	if !most.Age().Known || most.AtLeast() {
		return ""
	}
	return "at most " + Seconds(most.Age()) + " behind"
}

// LinkState summarises a link, including the lag of a stopped one if known.
func LinkState(e *console.Env, l *model.Source) string {
	state := linkActivity(e, l)
	if !l.Running() && l.Age().Or(0) > 0 {
		state = ageText(l) + "; " + state
	}
	if hold := e.Snap.DescribeHold(l); hold != "" && l.Running() {
		state += "; " + hold
	}
	return state
}

func linkActivity(e *console.Env, l *model.Source) string {
	switch {
	case l.Running() && l.Delayed() > l.Delay.Or(0):
		return ageText(l) + ", delayed " + console.DelayText(l) + " upstream"
	case l.Running() && l.Delayed() > 0:
		return ageText(l) + ", delayed " + console.DelayText(l) + " on purpose"
	case l.Running():
		return ageText(l)
	case l.Error().Code != 0:
		return "error " + humanize.Int(l.Error().Code) + ": " + e.RedactError(l.Error().Text)
	case l.Receives == model.On:
		return "receives, but applies nothing"
	case l.Applies == model.On && l.Receives == model.Off:
		return "receives nothing"
	case l.Receives == model.Unknown:
		return "connecting"
	}
	return "stopped"
}

// ageText says how far a link is behind the origin, delays included.
func ageText(l *model.Source) string {
	switch {
	case !l.Age().Known:
		return "lag unknown"
	case l.AtLeast():
		return "at least " + Seconds(l.Age()) + " behind"
	}
	return Seconds(l.Age()) + " behind"
}

// Seconds formats a number of seconds.
func Seconds(n model.Num) string {
	if !n.Known {
		return draw.Unknown
	}
	return draw.Duration(time.Duration(n.V) * time.Second)
}
