package dialogs

import (
	"cmp"
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
)

// ThreadSelector is a pane or a mode in which threads can be selected: the row under the
// cursor, or the tagged ones.
type ThreadSelector interface{ SelectedThreads() []threads.Thread }

// indirectSelector is a ThreadSelector that can have a selection without a thread, such as a statement that nobody runs.
type indirectSelector interface{ WhyNoThread() string }

// whyNoThread returns why a selection has no thread, or "" if nothing is selected.
func whyNoThread(s *console.Console) string {
	if c, ok := activeSelector(s).(indirectSelector); ok {
		return c.WhyNoThread()
	}
	return ""
}

// ThreadMatcher is a pane in which all threads that match the filter can be killed at once.
type ThreadMatcher interface {
	console.Pane
	ThreadSelector
	Matching() []threads.Thread
}

// KillKeys returns the kill bindings, or nil if threads cannot be selected here.
func KillKeys(s *console.Console) []console.Action {
	if activeSelector(s) == nil {
		return nil
	}
	one := console.Do("kill the query of the selected thread; asks first", killQuery, "x").
		Unless(func() string { return whyNoKill(s) })
	if hint, is := selectedStatement(s); is {
		stop := func(s *console.Console) { proposeSweep(s, &sweepProposal{looker: looker{hint: hint}}) }
		one = console.Do("kill all copies of the selected statement; asks first", stop, "x").Unless(s.WhyReadOnly)
	}
	keys := []console.Action{
		one,
		console.Do("kill the connection of the selected thread; asks first", killConnection, "X").
			Unless(func() string { return whyNoKill(s) }),
	}
	if m, ok := s.Pane().(ThreadMatcher); ok && activeSelector(s) == ThreadSelector(m) {
		keys = append(
			keys,
			console.Do("kill the queries of all threads matching the filter; asks first",
				func(s *console.Console) { killMatching(s, m) }, "ctrl+k").
				Unless(func() string { return whyNoBulkKill(s, m) }),
			console.Do("kill the connections of all threads matching the filter; asks first",
				func(s *console.Console) { Kill(s, certain(m), kill.Connection) }, "ctrl+x").
				Unless(func() string { return whyNoBulkKill(s, m) }),
		)
	}
	return keys
}

// killMatching proposes the filter as a selector. Where that would mean more than the list shows, as in an open group,
// and in privacy mode, which hides filters, it proposes the listed threads.
func killMatching(s *console.Console, m ThreadMatcher) {
	listed, filter := certain(m), m.Filtered().Terms
	rows := rowsByKey(s.Snap, listed)
	unlisted := func(t threads.Thread) bool {
		killable := t.Active() && !threads.OfConsole(t.Process, t.Node.Sample) && filter.Certain(&t)
		return killable && rows[t.Key()] == nil && filter.Match(&t)
	}
	if s.Opt.Runner == nil || s.Privacy || slices.ContainsFunc(threads.Threads(s.Snap), unlisted) {
		proposeKill(s, listed, kill.PlanAll, nil)
		return
	}
	hint := kill.Selector{Filter: filter}
	for _, t := range listed {
		hint.Nodes = lists.AppendNew(hint.Nodes, t.Node.ID)
	}
	proposeSweep(s, &sweepProposal{looker: looker{hint: hint}})
}

// tagger is a ThreadSelector in which a person can pick several threads one by one.
type tagger interface{ HasTags() bool }

// killQuery proposes KILL QUERY only for threads that the person has picked, and not for those of a folded row.
func killQuery(s *console.Console) {
	chosen := activeSelector(s).SelectedThreads()
	switch list, tags := activeSelector(s).(tagger); {
	case len(chosen) == 1 && chosen[0].Active():
		proposeKill(s, chosen, planOf(kill.Query), planOf(kill.Connection))
	case len(chosen) == 1 || (tags && list.HasTags()):
		Kill(s, chosen, kill.Query)
	default:
		proposeKill(s, chosen, kill.PlanAll, nil)
	}
}

// killConnection proposes to end the selected connection.
func killConnection(s *console.Console) {
	if selector := activeSelector(s); selector != nil && whyNoKill(s) == "" {
		Kill(s, selector.SelectedThreads(), kill.Connection)
	}
}

// activeSelector returns the mode or pane that owns the thread selection, or nil.
func activeSelector(s *console.Console) ThreadSelector {
	if c, ok := s.Mode.(ThreadSelector); ok {
		return c
	}
	c, _ := s.Pane().(ThreadSelector)
	return c
}

// whyNoKill returns why the selection cannot be killed, or "".
func whyNoKill(s *console.Console) string {
	if why := s.WhyReadOnly(); why != "" {
		return why
	}
	chosen := activeSelector(s).SelectedThreads()
	switch len(chosen) {
	case 0:
		return cmp.Or(whyNoThread(s), "no thread selected: the arrow keys select one")
	case 1:
		return threads.Protected(chosen[0].Process, chosen[0].Node.Sample)
	}
	return ""
}

// KillHints returns the footer hints for the kill keys. Disabled keys get a short reason; pressing one shows the full
// reason.
func KillHints(s *console.Console) []console.Hint {
	if activeSelector(s) == nil {
		return nil
	}
	dead := func(why string) []console.Hint {
		return []console.Hint{{Keys: "x X", Word: "kill: " + why, Disabled: true}}
	}
	switch {
	case s.Opt.ReadOnly:
		return dead("read-only mode")
	case s.Rewound:
		return dead("not in the past")
	case s.WhyReadOnly() != "":
		return dead("no cluster")
	}
	if _, is := selectedStatement(s); is {
		connections := console.Hint{Keys: "X", Word: "kill connections", Disabled: whyNoKill(s) != ""}
		return []console.Hint{{Keys: "x", Word: "kill statement"}, connections}
	}
	selected := activeSelector(s).SelectedThreads()
	chosen := len(selected)
	switch {
	case chosen == 0 && s.Mode != nil:
		return dead("nothing to kill")
	case chosen == 0 && whyNoThread(s) != "":
		return dead(whyNoKill(s))
	case chosen == 0:
		hint := dead("select a thread")
		hint[0].Rank = console.RankSpare
		return append(hint, matchHints(s)...)
	case whyNoKill(s) != "":
		return dead("protected thread")
	case chosen > 1:
		return append([]console.Hint{
			{Keys: "x", Word: fmt.Sprintf("kill %d queries", chosen)}, {Keys: "X", Word: fmt.Sprintf("kill %d connections", chosen)},
		}, matchHints(s)...)
	}
	hints := []console.Hint{{Keys: "x", Word: "kill query"}, {Keys: "X", Word: "kill connection"}}
	if selected[0].Idle() { // it has no query, and a narrow footer has only the first hint
		slices.Reverse(hints)
	}
	return slices.Concat(hints, matchHints(s))
}

// matchHints returns the hint for killing everything that matches the filter.
func matchHints(s *console.Console) []console.Hint {
	m, ok := activeSelector(s).(ThreadMatcher)
	if !ok || whyNoBulkKill(s, m) != "" {
		return nil
	}
	return []console.Hint{{
		Keys: "Ctrl-K Ctrl-X", Word: fmt.Sprintf("kill all %d", len(certain(m))),
		Rank: console.RankUsual,
	}}
}

// certain returns the matching threads, without those that the unread rest of their statement might exempt.
func certain(m ThreadMatcher) []threads.Thread {
	return slices.DeleteFunc(m.Matching(), func(t threads.Thread) bool { return !m.Filtered().Terms.Certain(&t) })
}

func whyNoBulkKill(s *console.Console, m ThreadMatcher) string {
	switch why := s.WhyReadOnly(); {
	case why != "":
		return why
	case m.Filtered() == nil:
		return "no filter set: this would kill every thread"
	case len(m.Matching()) == 0:
		return "no thread matches the filter"
	case len(certain(m)) == 0:
		return "these statements are too long to check against the filter; select them"
	}
	return ""
}

// Kill asks for confirmation to kill the threads.
func Kill(s *console.Console, chosen []threads.Thread, kind kill.Kind) {
	proposeKill(s, chosen, planOf(kind), nil)
}

func planOf(kind kill.Kind) killPlanner {
	return func(in *model.Snapshot, session actions.Session, keys []threads.ThreadKey) *actions.Plan {
		return kill.Plan(in, session, keys, kind)
	}
}

type killPlanner func(*model.Snapshot, actions.Session, []threads.ThreadKey) *actions.Plan

// proposeKill offers closing, if that is set, for a thread whose transaction has changed rows.
func proposeKill(s *console.Console, chosen []threads.Thread, plan, closing killPlanner) {
	var keys []threads.ThreadKey
	rows := rowsByKey(s.Snap, chosen)
	for i := range chosen {
		// The screen may show an old statement of the thread. The one it runs now was
		// not selected.
		key := chosen[i].Key()
		if is := rows[key]; is != nil && is.Continues(chosen[i].Process) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		s.Notify("already finished: nothing to kill")
		return
	}
	k := &killProposal{session: s.Session(), shown: byStatement(chosen)}
	k.first = plan(s.Snap, k.session, keys)
	if closing != nil {
		k.closing, k.key = closing(s.Snap, k.session, keys), keys[0]
	}
	Propose(s, k)
}

// byStatement groups threads by their user and statement, the largest group first.
func byStatement(chosen []threads.Thread) [][]threads.Thread {
	var groups lists.Groups[[2]string, threads.Thread]
	for _, t := range chosen {
		groups.Add([2]string{t.User, sqltext.Normalise(t.Query)}, t)
	}
	all := make([][]threads.Thread, len(groups.Keys))
	for i, key := range groups.Keys {
		all[i] = groups.Of[key]
	}
	slices.SortStableFunc(all, func(a, b []threads.Thread) int { return len(b) - len(a) })
	return all
}

// killProposal is a kill awaiting confirmation. The selection is fixed: no thread is added later, and a thread's next
// statement is not the one the user meant to kill.
type killProposal struct {
	first   *actions.Plan // built from the snapshot of the selection
	session actions.Session
	shown   [][]threads.Thread

	// closing is nil unless one thread is picked. It is a choice, and the preset, once the thread is seen with changed
	// rows: after an error, its client could commit those alone.
	closing    *actions.Plan
	key        threads.ThreadKey
	hasChanges bool
	choice     int
}

var (
	_ Annotator = (*killProposal)(nil)
	_ chooser   = (*killProposal)(nil)
)

func (k *killProposal) choices() (labels []string, chosen *int) {
	if !k.hasChanges {
		return nil, &k.choice
	}
	return []string{"close the connection", "end only the statement"}, &k.choice
}

func (k *killProposal) chosen(now *model.Snapshot) *actions.Plan {
	if n := now.Node(k.key.Node); k.closing != nil && n != nil && n.Sample != nil {
		k.hasChanges = k.hasChanges || kill.HasChanges(n, k.key.Thread)
	}
	if k.hasChanges && k.choice == 0 {
		return k.closing
	}
	return k.first
}

// Demand requests full statements, and what each transaction would have to roll back.
func (k *killProposal) Demand() model.Subject {
	return model.SubjectProcesses | model.SubjectTransactions
}

func (k *killProposal) Run(s *console.Console, p *actions.Plan) tea.Cmd {
	cmd := Start(s, p)
	if m, shown := s.Mode.(*RunMode); shown && len(k.shown) > 0 && k.shown[0][0].Active() &&
		!threads.RunsDDL(k.shown[0][0].Process) {
		m.killed = &k.shown[0][0]
	}
	return cmd
}

func (k *killProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	first := k.chosen(now)
	p := actions.Replan(now, k.session, first)
	if len(p.Steps) == 0 {
		p.Title = first.Title
	}
	var changes []actions.Exclusion
	for i, x := range p.Excluded {
		if i == 0 && p.Refused != "" && p.RefusalCode() == x.Code {
			continue // the refusal names it
		}
		before := func(y actions.Exclusion) bool { return y.Target == x.Target }
		if !slices.ContainsFunc(first.Excluded, before) {
			changes = append(changes, x)
		}
	}
	return p, form.ByReason(changes)
}

// About returns the most frequent statements of the selected threads, and whose they are.
func (k *killProposal) About(e *console.Env) (lines []string) {
	const most, oneLine = 3, 140
	for _, same := range k.shown[:min(len(k.shown), most)] {
		text := e.User(same[0].User) + ": " + cmp.Or(e.Query(same[0].Query), "idle")
		if len(same) > 1 {
			shape := formText(e, sqltext.Normalise(same[0].Query), oneLine)
			text = Times(e, len(same)) + " " + e.User(same[0].User) + ": " + cmp.Or(shape, "idle")
		}
		lines = append(lines, text)
	}
	if rest := len(k.shown) - most; rest > 0 {
		lines = append(lines, "and "+humanize.Count(rest, "other statement"))
	}
	return lines
}

// rowsByKey looks up the selected threads in the process lists of s.
func rowsByKey(s *model.Snapshot, chosen []threads.Thread) map[threads.ThreadKey]*model.Process {
	wanted := make(map[threads.ThreadKey]bool, len(chosen))
	for i := range chosen {
		wanted[chosen[i].Key()] = true
	}
	rows := make(map[threads.ThreadKey]*model.Process, len(chosen))
	for _, n := range s.Nodes {
		if n.Sample == nil {
			continue
		}
		for i := range n.Sample.Processes.Rows {
			key := threads.ThreadKey{Node: n.ID, Thread: n.Sample.Processes.Rows[i].ID}
			if wanted[key] {
				rows[key] = &n.Sample.Processes.Rows[i]
			}
		}
	}
	return rows
}
