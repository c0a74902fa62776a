package panes

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// nodeView takes the place of the Nodes pane until Esc, and reads the servers only while it is shown.
type nodeView struct {
	s      *console.Console
	parent *nodes
	slot   int                  // among the panes
	asked  map[string]time.Time // by node ID: the time of the snapshot
	busy   map[string]bool
}

func (p *nodes) viewKeys() []console.Action {
	open := func(view func(nodeView) console.Pane) func(*console.Console) {
		return func(s *console.Console) {
			if s.Opt.Counters == nil || s.Paused {
				s.Notify("this is read from the servers now: it is not in a recording, the past or a pause")
				return
			}
			slot := slices.Index(s.Panes, console.Pane(p))
			s.Panes[slot] = view(nodeView{s, p, slot, map[string]time.Time{}, map[string]bool{}})
			s.Refresh()
		}
	}
	return []console.Action{
		console.Do("status variables", open(newStatusView), "V").Detail("any counter, on all nodes").InFooterIfRoom("all counters"),
		console.Do("InnoDB status", open(newEngineView), "K").
			Detail("SHOW ENGINE INNODB STATUS").InFooterIfRoom("InnoDB").Unless(p.WhyNoRow),
	}
}

func (v *nodeView) Demand() model.Subject { return 0 }

// leave returns to the Nodes pane, unless the shell has a filter to clear first.
func (v *nodeView) leave(filtered bool) bool {
	if !filtered {
		v.s.Panes[v.slot] = v.parent
		v.parent.Refresh()
	}
	return !filtered
}

// Choose opens the details of a node.
func (v *nodeView) Choose(id string) {
	v.leave(false)
	v.parent.Choose(id)
}

type readingMsg func()

func (m readingMsg) Apply(s *console.Console) bool {
	m()
	s.Refresh()
	return true
}

// ask reads a node once for each snapshot, and at most once within pause.
func (v *nodeView) ask(
	n *model.Node, pause time.Duration, read func(context.Context, *model.Node) db.CounterReading, take func(db.CounterReading),
) tea.Cmd {
	if v.s.Paused || v.busy[n.ID] || v.s.Snap.At.Sub(v.asked[n.ID]) <= pause {
		return nil
	}
	v.busy[n.ID], v.asked[n.ID] = true, v.s.Snap.At
	ctx := v.s.Ctx
	return func() tea.Msg {
		r := read(ctx, n)
		return readingMsg(func() {
			v.busy[n.ID] = false
			take(r)
		})
	}
}

// caveat says why a node's reading is not what the rest of the screen shows, or returns "".
func (v *nodeView) caveat(n *model.Node, r *db.CounterReading) string {
	switch {
	case v.s.Rewound:
		return "not of the past: read at " + r.At.Local().Format(time.TimeOnly)
	case !n.Up():
		return n.Name + ": no answer"
	case r.Err != nil:
		return n.Name + ": " + v.s.RedactError(model.Printable(r.Err.Error(), 200))
	case r.At.IsZero():
		return "reading" + v.s.G.Ellipsis
	}
	return ""
}
