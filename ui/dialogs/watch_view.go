package dialogs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/storm"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// WatchMode shows what the watch rule would kill, or what it killed.
type WatchMode struct {
	console.Scroller
	Watcher *Watcher
}

// Demand returns the data to poll while this is shown.
func (m *WatchMode) Demand() model.Subject { return WatchDemand }

// commands returns the bindings other than scrolling.
func (m *WatchMode) commands() []console.Action {
	w := m.Watcher.Rule
	armed := func() string {
		if w.Armed {
			return "armed: press d to disarm it first"
		}
		return ""
	}
	return []console.Action{
		console.Do("arm", func(s *console.Console) { Propose(s, &armProposal{w, s.Session()}) }, "a").Unless(func() string {
			if why := armed(); why != "" {
				return why
			}
			return w.PreviewPending()
		}),
		console.Act("disarm", func(s *console.Console) tea.Cmd {
			s.Notify("watch rule disarmed")
			return w.disarm("by hand")
		}, "d", "W").Unless(func() string {
			if !w.Armed {
				return "not armed"
			}
			return ""
		}),
		console.Do("kill all copies", w.proposeLastHit, "x").Unless(func() string {
			if w.DisarmReason == "" || w.Rule.Kind != kill.Query {
				return "only after a rule for queries has disarmed itself"
			}
			return ""
		}),
		console.Do("edit", func(s *console.Console) { s.Mode = NewWatchPrompt(m.Watcher, w.Rule.Text) }, "e").Unless(armed),
		console.Do("restart preview", func(*console.Console) { m.Watcher.Rule = &WatchState{Watch: kill.NewWatch(w.Rule)} }, "r").Unless(armed),
		console.Do("drop the rule", func(s *console.Console) { m.Watcher.Rule, s.Mode = nil, nil }, "D").Unless(armed),
	}
}

// proposeLastHit leads from a rule that a storm has overrun to a sweep, which has no cap.
func (w *WatchState) proposeLastHit(s *console.Console) {
	t := &w.Hits[len(w.Hits)-1].Thread
	hint := kill.Selector{Form: sqltext.Normalise(t.Query), Nodes: []string{t.Node.ID}, User: t.User}
	proposeSweep(s, &sweepProposal{looker: looker{hint: hint}, cures: true, premise: storm.CameBack})
}

// Press handles a key press.
func (m *WatchMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if m.Watcher.Rule == nil {
		s.Mode = nil
		return nil
	}
	if cmd, found := s.PressAction(k, m.commands()); found {
		return cmd
	}
	m.Scroller.Press(s, k)
	return nil
}

// Body renders the screen in place of the pane.
func (m *WatchMode) Body(s *console.Console, width, height int) []string {
	w, e := m.Watcher.Rule, &s.Env
	if w == nil {
		return nil
	}
	title, st := "Watch rule: preview, kills nothing", e.St.Notice
	switch {
	case w.DisarmReason != "":
		title, st = "Watch rule: "+w.DisarmReason, e.St.Crit
	case w.Armed:
		title, st = "Watch rule: ARMED, kills without asking", e.St.Warn
	case len(w.Kills) > 0:
		title = "Watch rule: disarmed"
	}
	note := "watching for " + draw.Duration(w.Watched())
	if why := holdReason(s); why != "" {
		note, st = "on hold: "+why, e.St.Warn
	}
	head := e.PlanPage(width, false).Rule(title, "", note, st).Verbatim(e.Line(1), e.St.Accent, ruleText(e, w.Rule))
	head.Note(e.St.Text, m.status(w))
	if w.DisarmReason != "" && w.Rule.Kind == kill.Query {
		head.Words(e.St.Warn, "Too many match for a rule. x kills all copies of the last statement, and asks first.")
	}
	if w.Spared > 0 {
		head.Words(e.St.Warn, "Left running: "+humanize.Count(w.Spared, "statement")+" too long to check against this rule.")
	}
	if count := w.inCalls(s.Present()); count > 0 {
		head.Words(e.St.Warn, "Left running: "+humanize.Count(count, "statement")+" that may be inside a stored procedure.")
	}
	head.Gap()
	return append(head.Lines(), m.Window(m.list(e, w, width), max(1, height-head.Height()))...)
}

// inCalls counts the threads that match the rule, and that it spares for a sign of a CALL.
func (w *WatchState) inCalls(s *model.Snapshot) (count int) {
	calls := map[*model.Node]*overload.Calls{}
	for _, t := range threads.Threads(s) {
		calls[t.Node] = cmp.Or(calls[t.Node], overload.CallsOn(t.Node))
		if w.Rule.Match(&t) && calls[t.Node].Sign(t.Process) != overload.NoSign {
			count++
		}
	}
	return count
}

func (m *WatchMode) status(w *WatchState) string {
	if w.Armed || len(w.Kills) > 0 {
		return fmt.Sprintf("%d killed of %d matches; at most %d per minute", w.killed(), w.Attempts, kill.MaxPerMinute)
	}
	would := fmt.Sprintf("it would have killed %d", w.Total)
	if early := w.PreviewPending(); early != "" {
		return would + "; too early to arm: " + early
	}
	return would + fmt.Sprintf(" in %s, %d refreshes; a arms it", draw.Duration(w.Watched()), w.Snapshots)
}

// list renders the kills of an armed rule or the matches of the preview, newest first.
func (m *WatchMode) list(e *console.Env, w *WatchState, width int) []string {
	title, count := "What it would have killed", w.Total
	var rows []string
	if w.Armed || len(w.Kills) > 0 {
		title, count = "What it did", w.Attempts
		for i := range slices.Backward(w.Kills) {
			text, stage := w.Kills[i].state()
			rows = append(rows, m.thread(e, e.Line(width).To(1), &w.Kills[i].Hit).String(),
				e.Line(width).To(4).Put(e.StageStyle(stage), e.RedactPlan(text)).String())
		}
	} else {
		for _, h := range slices.Backward(w.Hits) {
			rows = append(rows, m.thread(e, e.Line(width).To(1).Put(e.St.Dim, h.At.Local().Format("15:04:05")+"  "), &h.Thread).String())
		}
	}
	if rows == nil {
		rows = e.AppendProse(nil, e.St.Dim, "Nothing so far.", width)
	}
	return append([]string{e.Rule(width, title, "newest first", strconv.Itoa(count), e.St.Dim)}, rows...)
}

// thread appends a thread's identity and statement to l.
func (m *WatchMode) thread(e *console.Env, l *draw.Line, t *threads.Thread) *draw.Line {
	l.Field(e.St.Accent, t.Node.Name, 10, false).Fill("", " ", 1)
	l.Field(e.St.Dim, strconv.FormatUint(t.ID, 10), 8, true).Fill("", " ", 2)
	l.Field(e.St.Text, e.User(t.User), 14, false).Fill("", " ", 1)
	l.Field(e.DurationStyle(t.Time), draw.Duration(t.Time), 6, true).Fill("", " ", 2)
	if t.Query == "" {
		return l.Put(e.St.Dim, t.Command)
	}
	return l.Put(e.St.Text, e.Query(t.Query))
}

// Footer renders the key hints.
func (m *WatchMode) Footer(s *console.Console, l *draw.Line) {
	if s.Message != "" || m.Watcher.Rule == nil {
		l.To(1).Put(s.St.Notice, s.Message)
		return
	}
	hints := []key.Binding{console.Key("Esc", "back")}
	for _, a := range m.commands() {
		hints = append(hints, console.KeyIf(a.Reason() == "", a.Binding.Help().Key, a.Name))
	}
	s.KeyHelp(l, hints...)
}
