package panes

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// flowControl is the third pane: how long writers were paused, by which node, why, and
// when it will be over.
type flowControl struct {
	console.Listing[flowRow]
	e       *console.Env
	pausing []flowRow // the nodes that pause the group
	lagging []flowRow // those that fall behind without pausing it
	suspect string    // ID of the node that did either last
	scale   int       // width of the labels to the right of the timeline
}

var (
	_ console.Pane       = (*flowControl)(nil)
	_ console.Mover      = (*flowControl)(nil)
	_ console.Describer  = (*flowControl)(nil)
	_ dialogs.NodePicker = (*flowControl)(nil)
)

// NewFlowControl returns the Flow control pane.
func NewFlowControl(e *console.Env) console.Pane {
	p := &flowControl{e: e, Listing: console.Listing[flowRow]{List: newFlowTable(e), Of: "nodes"}}
	p.List.Default = p.suspectOrFirst
	return p
}

// Demand requests the culprit's statements, locks and queue limits.
func (p *flowControl) Demand() model.Subject {
	return model.SubjectMembers | model.SubjectVariables | model.SubjectTransactions | model.SubjectProcesses
}

func (p *flowControl) Refresh() {
	members := p.e.Snap.Members() // sources and replicas take no part in flow control
	rows := slices.DeleteFunc(flowRows(p.e), func(r flowRow) bool { return members.Node(r.ID) == nil && !r.InGroup() })
	p.pausing, p.lagging = nil, nil // the old arrays would keep their snapshots alive
	for i := range rows {
		switch {
		case rows[i].flow.Brake != "":
			p.pausing = append(p.pausing, rows[i])
		case rows[i].lags():
			p.lagging = append(p.lagging, rows[i])
		}
	}
	if len(rows) > manyNodes {
		p.List.Sort = "state" // as in the Overview: the worst must not be below the fold
	}
	p.List.Set(rows)
	p.follow()
}

func (p *flowControl) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("open the node", func(s *console.Console) { s.OpenNode(p.List.Current().ID) }, "enter").InFooter("open").Unless(p.WhyNoRow),
		console.Act("who wrote what", openWrites, "u").Detail("the last five minutes, from the gcache").InFooter("writes"),
	}, console.Moves(p))
}

// View renders the timeline, the nodes and the culprit, which is truncated last.
func (p *flowControl) View(width, height int) []string {
	if p.e.Snap.PlainOnly() {
		return p.e.Fit([]string{"", p.e.Line(width).To(1).Put(p.e.St.Dim, "No flow control here: "+console.NoCluster+".").String()}, width, height)
	}
	lines := make([]string, 0, height+2)
	words := p.culprits(width, height)
	left := height - 2 - min(len(words), max(4, height/3)) // minus the two headings
	nodes := min(len(p.List.Rows)+1, max(2, left*3/5))
	rows := max(1, min(left-nodes-1, max(height/4, height*2/5-4), 18))
	senders := p.senders(width, max(1, rows/2))
	rows = max(1, rows-len(senders))
	lines = append(lines, p.line(width))
	if p.isCalm(width) {
		lines = append(lines, p.headroom(width, rows+1)...)
	} else {
		lines = append(lines, p.timeline(width, rows, senders)...)
	}
	lines = append(lines, p.nodeRule(width, nodes-1))
	lines = p.List.Append(lines, p.e.Kit, width, nodes)
	lines = append(lines, words...)
	lines = append(lines, p.insight(width, height-len(lines))...)
	return p.e.Fit(lines, width, height)
}

// paused returns the share of the last interval in which writers were paused. All nodes report nearly the same value.
func (p *flowControl) paused() model.Real {
	if f := p.e.Snap.Flow; f != nil {
		return f.Paused
	}
	var most model.Real
	for _, n := range p.e.Snap.Nodes {
		if v := n.Rates.Paused; n.Up() && v.Known && (!most.Known || v.V > most.V) {
			most = v
		}
	}
	return most
}

func (p *flowControl) line(width int) string {
	share := p.paused()
	text, st := draw.Percent(share), pausedStyle(p.e, share)
	note := "writers paused now: " + text
	if !share.Known {
		note, st = "unknown whether writers are paused", p.e.St.Warn
	}
	return p.e.Rule(width, "Writers paused", "share of the time, by flow control", note, st)
}

func pausedStyle(e *console.Env, v model.Real) draw.Style {
	switch {
	case !v.Known:
		return e.St.Dim
	case v.V >= pausedCrit:
		return e.St.Crit
	case v.V >= pausedWarn:
		return e.St.Warn
	}
	return e.St.Ok
}

// Thresholds for highlighting the paused share.
const (
	pausedWarn = 0.05
	pausedCrit = 0.3
)

// timeline renders the paused share over time, a line per sender, and the time axis.
func (p *flowControl) timeline(width, rows int, senders []sender) []string {
	e := p.e
	room := p.graphWidth(width)
	points := e.PlotToScale(e.Snap.Nodes, metrics.Paused, room, true)
	lines := make([]string, 0, rows+len(senders)+1)
	for row := range rows {
		l := e.Line(width).To(1)
		p.strip(l, points, draw.Graph(e.G, points, 1, row, rows))
		switch {
		case row == 0:
			l.Put(e.St.Dim, e.G.Top+"100%")
		case rows > 3 && row == rows/2:
			l.Put(e.St.Dim, e.G.Top+"50%")
		}
		lines = append(lines, l.String())
	}
	for i := range senders {
		lines = append(lines, p.senderLine(&senders[i], width, room))
	}
	return append(lines, p.timeAxis(width, room))
}

// strip draws points, emitting one style change per run of the same colour.
func (p *flowControl) strip(l *draw.Line, points []model.Real, block func(int) string) {
	for i := 0; i < len(points) && l.Left() > 0; {
		st := pausedGraphStyle(p.e, points[i])
		l.Begin(st)
		for i < len(points) && l.Left() > 0 && pausedGraphStyle(p.e, points[i]) == st {
			l.Buf = append(l.Buf, block(i)...)
			l.At++
			i++
		}
		l.End(st)
	}
}

func pausedGraphStyle(e *console.Env, v model.Real) draw.Style {
	switch {
	case v.V >= pausedCrit:
		return e.St.GraphCrit
	case v.V >= pausedWarn:
		return e.St.GraphWarn
	}
	return e.St.Graph
}

// timeAxis labels the two ends of the timeline.
func (p *flowControl) timeAxis(width, room int) string {
	l := p.e.Line(width).To(1)
	if back := p.e.PlotSpanLabel() + " ago"; draw.Cells(back)+8 < room {
		l.Put(p.e.St.Dim, back)
	}
	return l.To(max(1+room-3, l.At)).Put(p.e.St.Dim, "now").String()
}

func (p *flowControl) nodeRule(width, shown int) string {
	p.List.Height = shown
	return p.e.Rule(width, "Receive queues", "write-sets waiting to be applied", p.List.Window(), p.e.St.Dim)
}

// episodes lists the latest flow control events, if there is room.
func (p *flowControl) episodes(width, height int) []string {
	if height < 4 {
		return nil
	}
	var lines []string
	all := p.e.Log.Until(p.e.Snap)
	for i := len(all) - 1; i >= 0 && len(lines) < height-2; i-- {
		v := &all[i]
		if v.Kind != model.EventFlow {
			continue
		}
		l := p.e.Line(width).To(1).Field(p.e.St.Dim, eventTime(p.e, v), 12, false).Fill("", " ", 1)
		l.Put(p.e.St.Level(v.Level), p.e.G.Level[min(int(v.Level), 3)]).Fill("", " ", 1)
		lines = append(lines, l.Put(p.e.St.Text, p.e.Redact(v.Text)).String())
	}
	if lines == nil {
		return nil
	}
	return slices.Insert(lines, 0, p.e.Line(width).String(), p.e.Rule(width, "Latest episodes", "newest first", "", ""))
}

func (p *flowControl) FollowsCulprit() bool { return !p.List.Selected }

func (p *flowControl) PickedNode() string {
	if n := p.List.Current(); n != nil {
		return n.ID
	}
	return ""
}
