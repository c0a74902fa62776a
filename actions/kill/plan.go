package kill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/threads"
)

// Plan returns the plan to kill threads that a person has picked one by one.
func Plan(s *model.Snapshot, session actions.Session, chosen []threads.ThreadKey, kind Kind) *actions.Plan {
	return planFor(&killSubject{kind: kind}, s, session, chosen)
}

// PlanAll returns the plan to end the statements of a crowd, as far as their transactions have changed nothing.
func PlanAll(s *model.Snapshot, session actions.Session, chosen []threads.ThreadKey) *actions.Plan {
	return planFor(&killSubject{kind: Query, guarded: true}, s, session, chosen)
}

// PlanHit returns the plan to kill a thread that a watch rule has found, if it then still matches the rule.
func PlanHit(s *model.Snapshot, session actions.Session, rule *Rule, found threads.ThreadKey) *actions.Plan {
	p := planFor(&killSubject{kind: rule.Kind, guarded: true, rule: rule.whole}, s, session, []threads.ThreadKey{found})
	p.Steps = p.Steps[max(len(p.Steps)-1, 0):] // a sweep prepares its session itself
	return p
}

func planFor(
	subject *killSubject, s *model.Snapshot, session actions.Session, chosen []threads.ThreadKey,
) *actions.Plan {
	k := newKillPlanner(s, session, subject)
	for _, key := range chosen {
		if k.added[key] {
			continue
		}
		k.added[key] = true
		target := &killTarget{key: key, node: key.Node, Pick: Pick{Guarded: subject.guarded}}
		subject.targets = append(subject.targets, target)
		n := s.Node(key.Node)
		if n == nil {
			k.exclude(len(subject.targets)-1, actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
			continue
		}
		target.node = n.Name
		if n.Sample != nil {
			target.At = listedAt(n)
		}
		target.Row = k.rows(n)[key.Thread]
		k.add(len(subject.targets)-1, n)
	}
	return k.finish()
}

// replan rebuilds the remaining steps against a newer snapshot.
func replan(s *model.Snapshot, session actions.Session, p *actions.Plan, from int) *actions.Plan {
	if len(p.Steps) == 0 { // a new plan would have no thread left to give the reason for
		return new(*p)
	}
	subject := p.Subject.(*killSubject)
	k := newKillPlanner(s, session, subject)
	for i := from; i < len(p.Steps); i++ {
		at := p.Steps[i].Target
		if at < 0 {
			continue
		}
		if n := s.Node(subject.targets[at].key.Node); n != nil {
			k.added[subject.targets[at].key] = true
			k.add(at, n)
		} else {
			k.exclude(at, actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
		}
	}
	return k.finish()
}

// killPlanner builds one plan.
type killPlanner struct {
	snapshot    *model.Snapshot
	plan        *actions.Plan
	subject     *killSubject
	added       map[threads.ThreadKey]bool
	byID        map[*model.Node]map[uint64]*model.Process
	nodes       []*model.Node // those with a target, in order of appearance
	calls       map[*model.Node]*overload.Calls
	call        overload.Sign // of any target
	endsBackup  bool
	count       int
	committing  int   // of those, that no KILL stops
	rollback    int64 // rows to roll back, of all targets
	longest     time.Duration
	open        []string // transactions that stay open
	mayStayOpen bool     // a transaction may stay open
	trxUnknown  bool     // the transactions of a target's node could not be read
}

func newKillPlanner(s *model.Snapshot, session actions.Session, subject *killSubject) *killPlanner {
	p := &actions.Plan{Action: killWords[subject.kind].action, Cluster: s.Cluster, Subject: subject, Tick: s.Tick, Session: session}
	if session.Cluster != "" {
		p.Cluster = session.Cluster
	}
	return &killPlanner{
		snapshot: s, plan: p, subject: subject, added: make(map[threads.ThreadKey]bool),
		byID: make(map[*model.Node]map[uint64]*model.Process), calls: make(map[*model.Node]*overload.Calls),
	}
}

// rows returns the process list of a node, by thread ID.
func (k *killPlanner) rows(n *model.Node) map[uint64]*model.Process {
	if rows := k.byID[n]; rows != nil || n.Sample == nil {
		return rows
	}
	rows := make(map[uint64]*model.Process, len(n.Sample.Processes.Rows))
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		rows[p.ID] = p
	}
	k.byID[n] = rows
	return rows
}

// transaction returns a thread's open transaction; nil if it has none or that is unknown.
func (k *killPlanner) transaction(n *model.Node, thread uint64) *model.Transaction {
	trx := threads.OpenTransaction(n, thread)
	if trx == nil && !n.Sample.Slow.Transactions.Complete() {
		k.trxUnknown = true
	}
	return trx
}

func (k *killPlanner) exclude(target int, reason *actions.Refusal) {
	t := k.subject.targets[target]
	t.gone.Store(slices.Contains([]string{"thread-gone", "other-session", "other-statement", "idle"}, reason.Code))
	t.excluded.Store(true)
	what := t.label()
	if t.Row != nil {
		what += " (" + mark.Client(t.Row) + ")"
	}
	k.plan.Excluded = append(k.plan.Excluded, actions.Exclusion{What: what, Code: reason.Code, Reason: reason.Text, Target: target})
}

// add adds the step for a target, or excludes it with a reason.
func (k *killPlanner) add(target int, n *model.Node) {
	t := k.subject.targets[target]
	if reason := k.refusal(t, n); reason != nil {
		k.exclude(target, reason)
		return
	}
	if k.calls[n] == nil {
		k.calls[n] = overload.CallsOn(n)
	}
	sign := k.calls[n].Sign(cmp.Or(k.rows(n)[t.key.Thread], t.Row))
	if t.Guarded && sign != overload.NoSign {
		k.exclude(target, actions.NewRefusal(CodeInCall, "it may run inside a stored procedure"))
		return
	}
	if t.Guarded && HasChanges(n, t.key.Thread) {
		k.exclude(target, actions.NewRefusal(CodeHasChanges, "its transaction has changed rows"))
		return
	}
	t.gone.Store(false)
	t.excluded.Store(false)
	k.prepare(n)
	k.call = cmp.Or(k.call, sign)
	k.count++
	k.endsBackup = k.endsBackup || (t.Row != nil && isOfBackup(n, t.Row))
	if threads.CommitBegun(cmp.Or(k.rows(n)[t.key.Thread], t.Row)) {
		k.committing++
	} else {
		k.addCost(t, n)
	}
	k.plan.Steps = append(k.plan.Steps, actions.Step{
		Node: n.ID, Name: n.Name, Text: killStatement(k.subject.kind, n, t.Row), Target: target,
		About: aboutThread(t.Row),
	})
}

// HasChanges reports whether the snapshot shows changed rows in a thread's transaction.
func HasChanges(n *model.Node, thread uint64) bool {
	trx := threads.OpenTransaction(n, thread)
	return trx != nil && trx.Modified > 0
}

// refusal returns why a target cannot be killed, or nil.
func (k *killPlanner) refusal(t *killTarget, n *model.Node) *actions.Refusal {
	// An old sample refuses nothing: the row is read again before the KILL.
	if n.Sample == nil || n.Link == model.LinkDown {
		return actions.NewRefusal(actions.CodeUnreachable, n.Name+" does not answer; unreachable does not mean down")
	}
	now := k.rows(n)[t.key.Thread]
	if now == nil {
		// The list may be truncated, and the row is reread before the KILL anyway.
		if t.Row != nil && !n.Sample.Processes.Complete() {
			return nil
		}
		return actions.NewRefusal("thread-gone", "its connection has ended")
	}
	t.Alone = t.Alone || (k.subject.kind == Query && k.isAdvised(n, now))
	if reason := t.Protected(now, n.Sample); reason != "" {
		return actions.NewRefusal("protected", reason)
	}
	switch {
	case threads.Ending(now), now.Command == "Killed" && k.subject.kind == Query:
		return actions.NewRefusal("being-killed", "it is already being killed")
	case k.subject.kind == Query && !now.Active():
		return actions.NewRefusal("idle", "it is idle, with no query to kill. X ends the connection")
	}
	// The thread was selected from this very sample.
	if listedAt(n).Sub(t.At) <= time.Millisecond {
		return nil
	}
	return t.Mismatch(now, listedAt(n), k.subject.kind == Connection)
}

// isAdvised reports whether the diagnosis advises to cancel a statement. For a schema change, it does so only if that
// runs outside the total order, which the row does not show.
func (k *killPlanner) isAdvised(n *model.Node, p *model.Process) bool {
	return slices.ContainsFunc(k.snapshot.Findings, func(f model.Finding) bool {
		return f.Action == killWords[Query].action && f.Thread == p.ID && f.Nodes[0] == n.ID && !f.Blame.Fading
	})
}

// listedAt returns a moment just before a node's process list was read.
func listedAt(n *model.Node) time.Time { return n.Sample.At.Add(-n.Sample.Processes.Age) }

// prepare adds what a node needs before the first kill on it.
func (k *killPlanner) prepare(n *model.Node) {
	if slices.Contains(k.nodes, n) {
		return
	}
	k.nodes = append(k.nodes, n)
	k.plan.Checks = append(k.plan.Checks, actions.Check{
		Text: n.Name + " is connected", Verdict: actions.Met,
		Evidence: fmt.Sprintf("its threads were read %s before this view",
			(n.Age + n.Sample.Processes.Age).Round(10*time.Millisecond)),
	})
	why := n.Name + " is not ready and would refuse KILL with error 1047. This lets the session run it."
	if n.Status().Ready != model.Off {
		why = n.Name + " rejects clients (wsrep_reject_queries) and would refuse KILL with error 1047. " +
			"This lets the session run it."
	}
	if actions.RejectsQueries(n) {
		k.plan.Steps = append(k.plan.Steps, actions.Step{
			Node: n.ID, Name: n.Name, Text: db.DirtyReads, Target: -1,
			About: why,
		})
	}
}

// killStatement returns the KILL that a plan shows. On MariaDB it names the query ID, which the server refuses
// once a later query of the same session is under way.
func killStatement(kind Kind, n *model.Node, p *model.Process) string {
	switch maria := n.Sample.Server.Flavour == model.FlavourMariaDB; {
	case kind == Connection:
		return fmt.Sprintf("KILL CONNECTION %d", p.ID)
	case maria && p.QueryID.Known:
		return fmt.Sprintf("KILL QUERY ID %d", p.QueryID.V)
	case maria:
		return fmt.Sprintf("KILL QUERY ID <read from thread %d just before>", p.ID)
	}
	return fmt.Sprintf("KILL QUERY %d", p.ID)
}

// describeThread returns a thread's client and activity. It omits the statement text, which may contain customer data
// and passwords. It is a draft; see package mark.
func describeThread(p *model.Process) string {
	if !p.Active() {
		return fmt.Sprintf("%s, idle for %s", mark.Client(p), span(p.Time))
	}
	return fmt.Sprintf("%s, %s for %s", mark.Client(p), verb(p), span(p.Time))
}

// aboutThread is describeThread as a sentence.
func aboutThread(p *model.Process) string {
	if !p.Active() {
		return fmt.Sprintf("%s has been idle for %s.", mark.Client(p), span(p.Time))
	}
	return fmt.Sprintf("%s has been running %s for %s.", mark.Client(p), verb(p), span(p.Time))
}

// verb returns the first word of a thread's statement; the rest may be data.
func verb(p *model.Process) string {
	query := strings.TrimLeft(p.Query, " (")
	end := strings.IndexFunc(query, func(r rune) bool { return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') })
	if end >= 0 {
		query = query[:end]
	}
	if query == "" || len(query) > 16 {
		return p.Command
	}
	return strings.ToUpper(query)
}

// span is humanize.Span with fractions of a second below 10 s: most kills take effect within milliseconds.
func span(d time.Duration) string {
	switch {
	case d < time.Second:
		return max(d.Round(10*time.Millisecond), time.Millisecond).String()
	case d < 10*time.Second:
		return d.Round(100 * time.Millisecond).String()
	}
	return humanize.Span(d)
}

func isOfBackup(n *model.Node, p *model.Process) bool {
	return threads.BackupOf(n.Sample, p) != nil ||
		(threads.HeldGlobally(n) && threads.BackupOfServerLock(n.Sample, p) != nil)
}
