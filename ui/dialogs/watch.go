package dialogs

import (
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// WatchState holds a watch rule's preview and, once armed, its kills. It does not outlive the console.
type WatchState struct {
	*kill.Watch
	Kills    []RuleKill       // the last killsKept since arming, oldest first
	Attempts int              // kills attempted since arming
	verified int              // successful kills whose runs have been released
	log      console.WatchLog // nil unless armed
}

const killsKept = 200

// WatchMsg is the result of writing the arming of a rule to the audit log. Without a rule, it reports a failure to log
// a disarming.
type WatchMsg struct {
	of  *WatchState
	log console.WatchLog
	err error
}

// RuleKill is one kill of an armed rule.
type RuleKill struct {
	Hit threads.Thread
	run *console.Running  // nil when it was not run, or is over
	end *actions.Progress // how it ended; nil until then
	Why string            // why it was not run
}

// state returns the progress or result of the kill.
func (k *RuleKill) state() (string, actions.Stage) {
	if k.Why != "" {
		return "not run: " + k.Why, actions.Stopped
	}
	p := k.end
	if p == nil {
		p = k.run.First()
	}
	if p.Text == "" {
		return console.StageWords[p.Stage], p.Stage
	}
	return console.StageWords[p.Stage] + ", " + p.Text, p.Stage
}

// killed returns the number of verified kills.
func (w *WatchState) killed() int {
	n := w.verified
	for i := range w.Kills {
		if r := w.Kills[i].run; r != nil && r.Over && r.Stage() == actions.Done {
			n++
		}
	}
	return n
}

// releaseFinished keeps only the result of each finished kill, since its run holds on to a snapshot.
func (w *WatchState) releaseFinished() {
	for i := range w.Kills {
		if k := &w.Kills[i]; k.run != nil && k.run.Over {
			if k.run.Stage() == actions.Done {
				w.verified++
			}
			k.end, k.run = k.run.First(), nil
		}
	}
}

// record adds a kill and drops the oldest beyond killsKept.
func (w *WatchState) record(k RuleKill) {
	w.Attempts++
	w.releaseFinished()
	if w.Kills = append(w.Kills, k); len(w.Kills) > killsKept {
		w.Kills = slices.Clone(w.Kills[1:])
	}
}

// WatchDemand is the data that a rule's terms can refer to.
const WatchDemand = model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks

// Watcher shows and ends all that kills without asking: the console's watch rule, if there is one, and its sweeps.
type Watcher struct{ Rule *WatchState }

// Open shows the watch rule, or asks for one.
func (o *Watcher) Open(s *console.Console) {
	if running := sweeps(s); o.Rule == nil && len(running) > 0 {
		s.Mode = &RunMode{Run: running[len(running)-1]}
		return
	}
	if o.Rule == nil {
		s.Mode = NewWatchPrompt(o, kill.ExampleRule)
		return
	}
	s.Mode = &WatchMode{Watcher: o}
}

// EndKey returns the key that ends all automatic kills.
func (o *Watcher) EndKey(s *console.Console) console.Action {
	armed := func() bool { return o.Rule != nil && o.Rule.Armed }
	end := func(s *console.Console) tea.Cmd {
		s.Notify("automatic kills and query rules end now")
		for _, r := range sweeps(s) {
			r.Cancelled = true
			r.Job.Cancel()
		}
		if armed() {
			return o.Rule.disarm("by hand")
		}
		return nil
	}
	return console.Act("end all automatic kills and query rules", end, "ctrl+e").Unless(func() string {
		if !armed() && len(sweeps(s)) == 0 {
			return "nothing is being killed"
		}
		return ""
	})
}

// holdReason returns why an armed rule is suspended, or "".
func holdReason(s *console.Console) string {
	switch {
	case s.Paused:
		return "paused"
	case s.LiveDataAge() != "":
		return "no data"
	}
	return ""
}

// Enforce applies the rule to a snapshot and, if armed, kills what matches. Nothing is killed while the display is
// paused, since the user would not see it.
func (o *Watcher) Enforce(s *console.Console, snap *model.Snapshot) tea.Cmd {
	w := o.Rule
	if w == nil || s.Paused || s.Runner == nil {
		return nil
	}
	armed := w.Armed
	due := w.Observe(snap)
	if !armed {
		return nil
	}
	var cmds []tea.Cmd
	for i := range due {
		k := RuleKill{Hit: due[i].Bare()}
		p := kill.PlanHit(snap, s.Session(), w.Rule, due[i].Key())
		if k.Why = p.Refusal(); k.Why == "" && len(p.Steps) == 0 {
			k.Why = "nothing left to do"
			if len(p.Excluded) > 0 {
				k.Why = p.Excluded[0].Reason
			}
		}
		if k.Why == "" {
			if w.log != nil {
				p.By = w.log.Name()
			}
			r, cmd := s.Launch(p)
			k.run = r
			cmds = append(cmds, cmd)
		}
		w.record(k)
	}
	if w.DisarmReason != "" {
		s.Notify("watch rule " + w.DisarmReason)
		cmds = append(cmds, w.disarm(w.DisarmReason))
	}
	return tea.Batch(cmds...)
}

// armProposal is the arming of a rule, awaiting confirmation.
type armProposal struct {
	watch   *WatchState
	session actions.Session
}

var _ titler = (*armProposal)(nil)

func (a *armProposal) Demand() model.Subject { return WatchDemand }

func (a *armProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	return kill.PlanWatch(now, a.session, a.watch.Watch), nil
}

// Title redacts the rule as the watch screen does.
func (a *armProposal) Title(e *console.Env) string {
	return "Arm the watch rule: " + ruleText(e, a.watch.Rule)
}

// Run writes the audit log first. If that fails, the rule is not armed.
func (a *armProposal) Run(s *console.Console, p *actions.Plan) tea.Cmd {
	w, log := a.watch, s.Runner.Watch(p, a.watch.Watch)
	s.Notify("arming the watch rule")
	return func() tea.Msg { return WatchMsg{w, log, log.Armed()} }
}

// HandleAudit arms a rule once that has been logged, unless the rule has since been replaced.
func (o *Watcher) HandleAudit(s *console.Console, msg WatchMsg) tea.Cmd {
	w := msg.of
	switch {
	case w == nil:
		s.Notify("the watch rule is disarmed, but the audit log write failed: " + msg.err.Error())
		return nil
	case msg.err != nil:
		s.Notify("watch rule not armed: cannot write the audit log: " + msg.err.Error())
		return nil
	case o.Rule != w || w.Armed:
		return logDisarm(msg.log, "it was dropped before it was armed", 0)
	}
	w.Kills, w.Attempts, w.verified, w.log = nil, 0, 0, msg.log
	w.Arm()
	s.Notify("watch rule armed; W, then d disarms it")
	return nil
}

// disarm stops the rule and logs that.
func (w *WatchState) disarm(why string) tea.Cmd {
	w.Disarm()
	log := w.log
	w.log = nil
	return logDisarm(log, why, w.Attempts)
}

func logDisarm(log console.WatchLog, why string, ordered int) tea.Cmd {
	if log == nil {
		return nil
	}
	return func() tea.Msg {
		if err := log.Disarmed(why, ordered); err != nil {
			return WatchMsg{err: err}
		}
		return nil
	}
}

// Close logs the disarming of a rule that is still armed when the console exits.
func (o *Watcher) Close() error {
	w := o.Rule
	if w == nil || w.log == nil {
		return nil
	}
	if err := w.log.Disarmed("the console ended", w.Attempts); err != nil {
		return fmt.Errorf("cannot write the end of the watch rule to the audit log: %w", err)
	}
	return nil
}

// ruleText returns the rule for display. Privacy mode omits its terms, which may name users.
func ruleText(e *console.Env, r *kill.Rule) string {
	if e.Privacy {
		return r.Redacted()
	}
	return r.Text
}

// Bar renders a header line for each sweep, and for the watch rule.
func (o *Watcher) Bar(s *console.Console) (lines []string) {
	for _, r := range sweeps(s) {
		lines = append(lines, sweepBar(s, r)...)
	}
	w := o.Rule
	if w == nil {
		return lines
	}
	st, word, count := s.St.Bar, "preview", fmt.Sprintf("would kill %d", w.Total)
	switch {
	case w.DisarmReason != "":
		st, word, count = s.St.Alert, "DISARMED ITSELF", fmt.Sprintf("%d killed", w.killed())
	case w.Armed:
		st, word, count = s.St.Alert, "armed", fmt.Sprintf("%d killed", w.killed())
		if why := holdReason(s); why != "" {
			word = "armed, held: " + why
		}
	case len(w.Kills) > 0:
		word, count = "disarmed", fmt.Sprintf("%d killed", w.killed())
	}
	return append(lines, watchBar(s, st, word, ruleText(&s.Env, w.Rule), count))
}

func watchBar(s *console.Console, st draw.Style, word, text, count string) string {
	right := ", " + count
	l := s.Line(s.Width).Put(st, " WATCH "+word+": ")
	if hint := "  W shows "; l.Left() >= draw.Cells(text+right+hint) {
		right += hint
	}
	l.Clip(st, text, max(0, l.Left()-draw.Cells(right)))
	return l.Put(st, right).Done(st)
}
