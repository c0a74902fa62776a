package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/draw"
)

// Outsider is a node that is in no component, and why.
type Outsider struct {
	symbol, name, why string
	st                draw.Style
}

func (o *Outsider) width() int {
	return draw.Cells(o.symbol) + draw.Cells(o.name) + draw.Cells(o.why) + 2
}

func (o *Outsider) put(l *draw.Line, e *Env) {
	l.Put(o.st, o.symbol).Fill("", " ", 1).Put(e.St.Text, o.name).Fill("", " ", 1).Put(o.st, o.why)
}

// Outside lists the nodes that are in no component: those that do not answer and
// that no component lists, and those that answer but have left the group.
func (e *Env) Outside() []Outsider {
	in := make(map[string]bool)
	for i := range e.Snap.Components {
		c := &e.Snap.Components[i]
		for _, id := range slices.Concat(c.Nodes, c.Silent) {
			in[id] = true
		}
	}
	var out []Outsider
	for _, n := range e.Snap.Nodes {
		if in[n.ID] || n.Sample == nil && n.Origin || n.RegisteredOnly() { // shown as a replication arrow instead
			continue
		}
		c := e.Condition(n)
		out = append(out, Outsider{c.Symbol, n.Name, e.whyOutside(n, c), c.St})
	}
	return out
}

// whyOutside explains why a node is in no component. An unreachable member that the group still lists is not gone: it
// may be hung, unreachable only from here, or receiving an SST, during which its SQL port is closed.
func (e *Env) whyOutside(n *model.Node, c Condition) string {
	why := e.Absence(n)
	if why == "" || n.Link == model.LinkStale {
		why = c.Word
	}
	if judge.IsUnreadMember(n) {
		why += ", still listed by the cluster"
	}
	return why
}

// OutsideWidth returns the width of the widest entry.
//
// Deprecated: the console draws its topology without it.
func OutsideWidth(out []Outsider) int {
	w := 0
	for i := range out {
		w = max(w, out[i].width())
	}
	return w
}

// OutsideLine renders one row of the list, which is centred vertically in rows.
//
// Deprecated: the console draws its topology without it.
func OutsideLine(l *draw.Line, e *Env, out []Outsider, row, rows int) {
	first := max(0, (rows-len(out))/2)
	i := row - first
	if i < 0 || i >= len(out) {
		return
	}
	if row == rows-1 && i < len(out)-1 {
		l.Put(e.St.Warn, "and "+outsideNames(out[i:]))
		return
	}
	out[i].put(l, e)
}

func outsideNames(out []Outsider) string {
	names := make([]string, len(out))
	for i := range out {
		names[i] = out[i].symbol + " " + out[i].name
	}
	return strings.Join(names, ", ")
}

// OutsideBelow draws the list under the boxes, several nodes to a line when
// there are many.
//
// Deprecated: the console draws its topology without it.
func (e *Env) OutsideBelow(out []Outsider, width, maxRows int) []string {
	var lines []string
	var l *draw.Line
	for i := range out {
		if l != nil && l.Left() < out[i].width()+BoxGap {
			lines, l = append(lines, l.String()), nil
		}
		if l == nil {
			if len(lines) == maxRows-1 && !e.fits(out[i:], width) {
				rest := e.Line(width).Fill("", " ", 2)
				return append(lines, rest.Put(e.St.Warn, outsideNames(out[i:])).String())
			}
			l = e.Line(width).Fill("", " ", 2)
		} else {
			l.Fill("", " ", BoxGap)
		}
		out[i].put(l, e)
	}
	if l != nil {
		lines = append(lines, l.String())
	}
	return lines
}

// fits reports whether all go on one line.
func (e *Env) fits(out []Outsider, width int) bool {
	sum := 2
	for i := range out {
		if i > 0 {
			sum += BoxGap
		}
		sum += out[i].width()
	}
	return sum <= width
}

// BoxGap is the space between the items in a box.
const BoxGap = 3

// BoxTitle returns a component's kind and size, plus its crash tolerance at detail 0.
func (e *Env) BoxTitle(c *model.Component, detail int) string {
	kind := "Primary"
	if !c.Primary {
		kind = "non-Primary"
	}
	size := "? members"
	if c.Size.Known {
		size = humanize.Count(int(c.Size.V), "member")
	}
	title := kind + " " + e.G.Dot + " " + size
	if name := e.ClusterOf(c); name != "" {
		title = name + " " + e.G.Dot + " " + title
	}
	if detail <= 1 && c.Primary && c.ConfID.Known && len(e.Snap.Components) > 1 { // only useful for comparison
		title += " " + e.G.Dot + " conf_id " + draw.Count(c.ConfID)
	}
	if detail == 0 && c.Quorum != nil && c.Size.V > 1 {
		title += " " + e.G.Dot + " " + tolerance(c.Quorum.Crashes)
	}
	return title
}

// ClusterOf returns a component's cluster name if several clusters are monitored, otherwise "".
func (e *Env) ClusterOf(c *model.Component) string {
	abroad := e.Snap.LinkedClusters()
	if abroad == nil {
		return ""
	}
	return cmp.Or(abroad[c.Nodes[0]], e.Snap.Cluster)
}

func tolerance(crashes int) string {
	if crashes == 0 {
		return "cannot lose a node"
	}
	return "can lose " + humanize.Count(crashes, "node")
}

// DetailLevels is the number of box layouts. From longest to shortest: crash tolerance and every member's state;
// without the tolerance; states only if not Synced; Synced members as a count.
const DetailLevels = 4
