package dialogs

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/actions/queryrule"
	"github.com/galeratop/galeratop/actions/storm"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// sweeps returns the runs that keep killing.
func sweeps(s *console.Console) []*console.Running {
	return slices.DeleteFunc(s.Unfinished(), func(r *console.Running) bool {
		status, _ := kill.StatusOf(r.Plan)
		return status.Until.IsZero()
	})
}

// KillsOf returns the runs that keep killing a statement, which is in normal form.
func KillsOf(s *console.Console, form string) []*console.Running {
	return slices.DeleteFunc(sweeps(s), func(r *console.Running) bool {
		status, _ := kill.StatusOf(r.Plan)
		return status.Filter != nil || !status.Includes(&kill.Selector{Form: form})
	})
}

// HasQueryRule reports whether a query rule of this console keeps a statement from the servers.
func HasQueryRule(s *console.Console) bool {
	return slices.ContainsFunc(sweeps(s), func(r *console.Running) bool { return r.Plan.Action == model.RefuseStatement })
}

// explainer is a pane that can show the plan of a statement, and the index that it lacks.
type explainer interface {
	ExplainExample(*console.Console, *model.Node, model.Process, *indexadvice.Advice) tea.Cmd
}

// nextKeys collects what can follow a sweep.
type nextKeys struct {
	all      []console.Action
	proposes bool // the first is also on a
}

func (k *nextKeys) add(proposed bool, name, key string, run func(*console.Console) tea.Cmd) {
	if proposed && !k.proposes {
		k.all, k.proposes = slices.Insert(k.all, 0, console.Act(name, run, "a", key)), true
		return
	}
	k.all = append(k.all, console.Act(name, run, key))
}

// asksAgain opens the dialog for the statement of an earlier sweep.
func asksAgain(status *kill.Status, p sweepProposal) func(*console.Console) tea.Cmd {
	p.hint = status.Selector
	return without(func(s *console.Console) { proposeSweep(s, &p) })
}

// sweepKeys returns what can follow a sweep. proposes is true if the first is also on a: a lasting step after a single
// kill whose statement has come back, and else the index, for which such a step only buys time.
func (m *RunMode) sweepKeys(now *model.Snapshot) (keys []console.Action, proposes bool) {
	status, is := kill.StatusOf(m.Run.Plan)
	keeps := !m.Run.Over && !status.Until.IsZero()
	if !is || (!keeps && !m.Run.Over) {
		return nil, false
	}
	var next nextKeys
	tally, kills := kill.TallyOf(m.Run.Plan)
	rule, isRule := queryrule.StatusOf(m.Run.Plan)
	cancel := without(func(*console.Console) { m.cancel() })
	switch {
	case keeps && isRule:
		next.add(false, "remove the rule", "c", cancel)
		next.add(rule.Lingers, "kill the copies that still run; asks first", "x", asksAgain(&status, sweepProposal{}))
	case keeps:
		next.add(false, "end the kills", "c", cancel)
	case !kills && !isRule:
		next.add(false, "lift the limit; asks first", "u", without(m.undo))
	}
	if kills {
		next.addOtherKills(&status, tally, keeps, now)
	}
	if status.Example.Process != nil && !status.Holders {
		explain := func(s *console.Console) tea.Cmd { return explainExample(s, &status.Example) }
		next.add(keeps || tally.CameBack, "explain it, and see whether it lacks an index", "e", explain)
	}
	if kills || isRule {
		next.addLimit(&status, now)
	}
	return next.all, next.proposes
}

func (k *nextKeys) addOtherKills(status *kill.Status, tally kill.Tally, keeps bool, now *model.Snapshot) {
	switch {
	case !keeps || tally.Throttles:
		proposed := tally.CameBack && !status.Writes && status.MayRepeat(now)
		k.add(proposed, "keep it away; asks first", "x", keepAway(status))
	case !status.Idle && !status.Holders:
		throttles := asksAgain(status, sweepProposal{step: storm.Throttle})
		k.add(false, "let one copy run, and keep killing the rest; asks first", "t", throttles)
	}
}

// addLimit adds a step that is never proposed.
func (k *nextKeys) addLimit(status *kill.Status, now *model.Snapshot) {
	troubled := slices.ContainsFunc(now.Findings, func(f model.Finding) bool { return f.Level >= model.LevelWarning })
	if status.User != "" && troubled {
		limits := without(func(s *console.Console) { proposeLimit(s, status) })
		k.add(false, "limit the account, with all else that it runs; asks first", "l", limits)
	}
}

// keepAway proposes what follows a single kill. Beside a query rule, these copies were in ProxySQL's queue before it.
func keepAway(status *kill.Status) func(*console.Console) tea.Cmd {
	return func(s *console.Console) tea.Cmd {
		return asksAgain(status, sweepProposal{cures: !HasQueryRule(s), premise: storm.CameBack})(s)
	}
}

// without adapts a key's function that returns no command.
func without(run func(*console.Console)) func(*console.Console) tea.Cmd {
	return func(s *console.Console) tea.Cmd {
		run(s)
		return nil
	}
}

func explainExample(s *console.Console, example *threads.Thread) tea.Cmd {
	return explainOn(s, storm.ExplainsOn(s.Present(), example.Node.ID), example, nil)
}

// explainOn asks for advice unless that is given.
func explainOn(s *console.Console, n *model.Node, example *threads.Thread, advice *indexadvice.Advice) tea.Cmd {
	for _, pane := range s.Panes {
		if p, can := pane.(explainer); can && n != nil {
			return p.ExplainExample(s, n, storm.StatementOf(example), advice)
		}
	}
	s.Notify("no node has a connection left to explain it on")
	return nil
}

// keepPlan reads the plan of a statement while its copies still run, since a query rule would end that. Nobody has
// asked for it, so a server that EXPLAIN can crash is left alone.
func keepPlan(s *console.Console, example *threads.Thread) tea.Cmd {
	adviser, can := s.Opt.Inspector.(alter.Adviser)
	if !can || example.Process == nil {
		return nil
	}
	n := s.Present().Node(example.Node.ID)
	if n == nil || n.Sample == nil || dialect.CrashesInExplain(&n.Sample.Server) {
		return nil
	}
	ctx, question := s.Ctx, indexadvice.Question{Node: n, Process: *example.Process, Awaits: true, Keeps: true}
	return func() tea.Msg {
		_, _ = adviser.Advise(ctx, question) // without it, the plan's screen says what else it needs
		return nil
	}
}

// figure is one measure of the service, before a step and now.
type figure struct {
	name, short string
	before, now float64
}

func figuresOf(p *actions.Plan) []figure {
	status, _ := kill.StatusOf(p)
	before, now := &status.Before, &status.Now
	if !before.Known || !now.Known {
		return nil
	}
	figures := []figure{
		{"commits/s", "commits/s", before.Commits, now.Commits},
		{"other reads/s", "reads/s", before.Reads, now.Reads},
		{"other clients waiting", "wait", math.Round(before.Waiting), math.Round(now.Waiting)},
		{"connections in use", "conns", before.Connections, now.Connections},
		{"refused logins/s", "refused/s", before.Refused, now.Refused},
		{"killed by us/s", "kills/s", before.Killed, now.Killed},
	}
	if tally, _ := kill.TallyOf(p); tally.Lasts == 0 { // the count says it
		return figures[:len(figures)-1]
	}
	return figures
}

// addSweep adds the service of the clients, the keys that lead on, and the statement of a sweep.
func (m *RunMode) addSweep(e *console.Env, p *console.Page) {
	const name, number = 22, 8
	status, is := kill.StatusOf(m.Run.Plan)
	if !is {
		return
	}
	row := func(st draw.Style, label, before, now string) {
		l := e.Line(p.Width).To(1).Field(e.St.Dim, label, name, false)
		p.Add(l.Field(st, before, number, true).Field(st, now, number, true).String())
	}
	later := "now"
	if m.Run.Over { // it is not measured any more
		later = "at end"
	}
	for i, f := range figuresOf(m.Run.Plan) {
		if i == 0 {
			row(e.St.Dim, "on all nodes", "before", later)
		}
		row(e.St.Text, f.name, kill.Rate(f.before), kill.Rate(f.now))
	}
	p.Gap()
	keys, proposes := m.sweepKeys(e.Snap)
	for i, a := range keys {
		st := e.St.Dim
		if proposes && i == 0 {
			st, a.Name = e.St.Title, "NEXT: "+a.Name
		}
		p.Item(e.Line(4).To(1).Put(e.St.Key, a.Binding.Keys()[0]), st, a.Name)
	}
	p.Gap()
	for _, line := range selectorLines(e, status.Survey) {
		p.Words(e.St.Accent, line)
	}
}

// sweepBar returns a line with the selector, and one with the service or with the reason for a pause.
func sweepBar(s *console.Console, r *console.Running) []string {
	status, _ := kill.StatusOf(r.Plan)
	what := s.RedactPlan(r.Plan.Title)
	if lines := selectorLines(&s.Env, status.Survey); len(lines) > 0 && !status.Idle && status.Table == "" {
		what = lines[0]
	}
	rule, isRule := queryrule.StatusOf(r.Plan)
	if isRule { // it may be that of a CALL
		what = formText(&s.Env, rule.Digests[0].Text, s.Width)
	}
	left := draw.Duration(max(status.Until.Sub(s.Now()), 0).Round(time.Second))
	count := status.Count + ", Ctrl-E ends "
	if rule.InPart {
		count = "not in every ProxySQL, " + count
	}
	switch {
	case status.WhenPaused.Known:
		why := s.Line(s.Width).Put(s.St.Crit, " "+status.Worse()+". Ctrl-R resumes.")
		return []string{watchBar(s, s.St.Alert, "PAUSED", what, count), why.String()}
	case status.Err != nil:
		left = "FAILS, " + left
	}
	arrow, figures := "→", &strings.Builder{}
	gap := strings.Repeat(" ", s.Width/100)
	if s.G == draw.ASCII {
		arrow = ">"
	}
	for _, f := range figuresOf(r.Plan) {
		figures.WriteString(" " + f.short + " " + kill.Rate(f.before) + arrow + kill.Rate(f.now) + gap)
	}
	service := s.Line(s.Width).Put(s.St.Text, cmp.Or(figures.String(), " the clients' service is not measured yet"))
	return []string{watchBar(s, s.St.Alert, left+" left", what, count), service.String()}
}
