package panes

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// enginePause is long because the server holds the mutex of its lock system while it writes the text.
const enginePause = 10 * time.Second

// engineView is the text of SHOW ENGINE INNODB STATUS, of the node that is selected in the Nodes pane.
type engineView struct {
	nodeView
	console.Listing[engineLine]
	readings map[string]db.CounterReading // by node ID
	shown    engineLayout
}

type engineLine struct {
	number      uint64
	text, shown string // a filter matches the real text, also in privacy mode
	folded      bool   // privacy hides it, as it does the line before, so only a filter lists it
}

// engineLayout is all that the lines depend on.
type engineLayout struct {
	text    string
	width   int
	private bool
}

func newEngineView(base nodeView) console.Pane {
	v := &engineView{nodeView: base, readings: map[string]db.CounterReading{}}
	v.Of, v.List = "lines", &table.Table[engineLine]{
		Columns: []table.Column[engineLine]{{
			Title: "SHOW ENGINE INNODB STATUS", Min: 25, Cell: func(l *engineLine) (string, draw.Style) { return l.shown, "" },
		}},
		Key:     func(l *engineLine) table.RowKey { return table.RowKey{Thread: l.number} },
		Text:    func(l *engineLine) string { return l.text },
		Hide:    func(l *engineLine) bool { return l.folded && v.List.Filter == nil },
		Ordered: true,
	}
	return v
}

func (v *engineView) Next(s *console.Console) tea.Cmd {
	n := s.Snap.Node(v.parent.PickedNode())
	if n == nil {
		return nil
	}
	return v.ask(n, enginePause, s.Opt.Counters.InnoDB, func(r db.CounterReading) { v.readings[n.ID] = r })
}

func (v *engineView) Refresh() {
	now := engineLayout{v.readings[v.parent.PickedNode()].Text, v.s.Width, v.s.Privacy}
	if now == v.shown {
		return
	}
	if now.private != v.shown.private {
		v.List.Unselect() // a selected line would stay on the screen
	}
	v.shown = now
	v.List.Set(now.lines())
}

// lines returns the same lines with and without privacy. Those that it hides all show the note that replaces them.
func (l engineLayout) lines() (lines []engineLine) {
	all, shown := db.EngineStatusLines(l.text, false), db.EngineStatusLines(l.text, l.private)
	from := 0
	for from < min(len(all), len(shown)) && all[from] == shown[from] {
		from++
	}
	after := len(shown) - from - 1 // the number of lines that follow the note
	for i, text := range all {
		for k, part := range draw.Wrap(text, max(l.width-3, 20), 1000) {
			line := engineLine{number: uint64(len(lines)), text: part, shown: part}
			if rest := len(all) - i; i >= from && from < len(shown) && (rest > after || text != shown[len(shown)-rest]) {
				line.shown, line.folded = shown[from], i > from || k > 0
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func (v *engineView) Keys() []console.Action {
	move := func(by int) func(*console.Console) {
		return func(*console.Console) {
			v.parent.List.Move(by)
			v.Refresh()
		}
	}
	return append(console.Moves(v),
		console.Do("next node", move(1), "right", "l").InFooter("next node"),
		console.Do("previous node", move(-1), "left", "h"),
	)
}

func (v *engineView) Back() bool { return v.leave(v.Filtered() != nil) }

func (v *engineView) View(width, height int) []string {
	e, detail, note := &v.s.Env, "", "the node is no longer known"
	if n := e.Snap.Node(v.parent.PickedNode()); n != nil {
		r := v.readings[n.ID]
		detail, note = n.Name+", "+v.Count(e, "every "+draw.Interval(enginePause)), v.caveat(n, &r)
	}
	return v.List.Append([]string{e.Rule(width, "InnoDB status", detail, note, e.St.Warn)}, e.Kit, width, height-1)
}
