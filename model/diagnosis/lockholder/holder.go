// Package lockholder words who holds a lock, and chooses the step that ends the waiting at the least cost.
package lockholder

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// Blame returns a draft about the lock that blocks what. Its title is a clause.
func Blame(v *rule.View, n *model.Node, lock *stall.Lock, what string) *model.Finding {
	f := &model.Finding{
		Cause: model.CauseLock, Nodes: []string{n.ID},
		Why: "Appliers cannot break a lock held by LOCK TABLES, FLUSH TABLES WITH READ LOCK or a backup, " +
			"so every later write-set waits.",
	}
	if lock.Holder != nil {
		blameKnown(f, n, lock, what)
	} else {
		v.Want(n, model.SubjectProcesses|model.SubjectLocks|model.SubjectTransactions) // an idle session may hold it
		blameUnknown(f, n, lock, what)
	}
	if lock.Deadlocked {
		blameDeadlock(f, n, lock, what)
		return f
	}
	if cancel := step.CancelFlush(n); cancel != nil {
		ProposeCancel(f, n, cancel[0])
	} else if lock.Holder == nil {
		offerToFind(v, n, lock, f)
	}
	return f
}

// ProposeCancel offers to end the statement in the middle of a queue. Whoever is at its head, that lets the others go
// on, and loses no work.
func ProposeCancel(f *model.Finding, n *model.Node, cancel step.Step) {
	if f.Rivals != nil || f.Thread == 0 {
		f.Rivals, f.Advice = nil, step.Harmless(findAdvice(n))
	}
	f.Advice = slices.Insert(slices.DeleteFunc(f.Advice, isAdviceToSpare), 0, cancel)
	f.Action, f.Thread, f.Blame.Threads = rule.KillQuery, cancel.Thread, nil
	f.Title += fmt.Sprintf(", and thread %d waits in between", cancel.Thread)
	f.Evidence = append(f.Evidence, rule.Reported(n, "waits in between", rule.DraftThread(n.Process(cancel.Thread))))
}

func blameKnown(f *model.Finding, n *model.Node, lock *stall.Lock, what string) {
	h := lock.Holder
	sessions := backupOf(n, lock, h.Thread)
	f.Title = fmt.Sprintf("%s on %s holds a lock blocking %s", name(h.ID, sessions), n.Name, what)
	f.Evidence = []model.Evidence{rule.Reported(n, "holds the lock", describeOwner(h))}
	f.Advice = advise(n, h, sessions)
	if n.OrdersKills() {
		f.Advice = append(f.Advice, step.Step{Text: orderedKillAdvice})
	}
	offerKill(f, n, h.ID, sessions)
}

// blameUnknown offers the kill of the likeliest holder, as a guess.
func blameUnknown(f *model.Finding, n *model.Node, lock *stall.Lock, what string) {
	f.Title = fmt.Sprintf("a lock on %s blocks %s, its holder is unknown", n.Name, what)
	f.Advice, f.Evidence, f.Rivals = step.Harmless(findAdvice(n)), whyUnknown(n), rivals(n, lock)
	if !n.WithoutGalera() {
		f.Advice = append(f.Advice, step.Step{Text: spareWaiters})
	}
	p := lock.Likely
	if p == nil || lock.Deadlocked {
		return
	}
	sessions := backupOf(n, lock, p)
	f.Title = fmt.Sprintf("%s on %s may hold a lock blocking %s", name(p.ID, sessions), n.Name, what)
	f.Evidence = append(f.Evidence, rule.Reported(n, "may hold the lock", rule.DraftThread(p)))
	if f.Rivals == nil {
		f.Rivals = []model.Rival{RivalClient}
	}
	if p == lock.Stuck {
		f.Title += "; then no kill will help"
		slices.Reverse(f.Rivals)
		first := "Send the clients of " + n.Name + " to another node, and have their pools disconnect."
		f.Advice = step.Harmless(first, spareWaiters)
	}
	offerKill(f, n, p.ID, sessions)
	if f.Thread == 0 {
		return
	}
	const guess = "If the writers cannot wait, %s. That is a guess: the server does not list its locks."
	f.Advice[0] = step.Kill(n.ID, p.ID, fmt.Sprintf(guess, killClause(p, sessions)))
	if threads.DumpsRows(p) {
		f.Advice = slices.Insert(f.Advice, 1, step.Step{Text: dumpAdvice})
	}
}

// WaitForEachOther labels the evidence of a deadlock that the server cannot end.
const WaitForEachOther = "wait for each other"

func blameDeadlock(f *model.Finding, n *model.Node, lock *stall.Lock, what string) {
	f.Title = fmt.Sprintf("thread %d on %s and %s wait for each other", lock.Stuck.ID, n.Name, what)
	if lock.Holder == nil && !threads.RunsDDL(lock.Stuck) {
		f.Title = fmt.Sprintf("a commit on %s and %s wait for each other", n.Name, what)
	}
	first := "No KILL helps: the holder of the lock waits for its turn, behind what waits for the lock. " +
		n.Name + " needs a restart."
	f.Advice = append(step.Harmless(first), RestartAdvice(n.Name, n.ID)...)
	f.Rivals, f.Thread, f.Action = nil, 0, string(model.EffectStop)
	f.Evidence = append(f.Evidence, rule.Reported(n, "waits for its turn", rule.DraftThread(lock.Stuck)),
		rule.Reported(n, WaitForEachOther, "every client that could hold the lock waits for its turn"))
}

// RestartAdvice is for servers whose threads wait for each other.
func RestartAdvice(names string, ids ...string) []step.Step {
	return []step.Step{
		step.On(model.EffectRestart,
			"Shut down "+names+". The stop may hang: kill a server once it has left the group, or if the rest keeps quorum.",
			ids...),
		step.Then("Then bring the stopped nodes back with galeratop recover."),
	}
}

// backupOf returns the sessions of the backup that a holder belongs to, or nil. The holder may be nil.
func backupOf(n *model.Node, lock *stall.Lock, p *model.Process) []*model.Process {
	switch {
	case p == nil:
		return nil
	case lock.Global || threads.HeldGlobally(n):
		return threads.BackupOfServerLock(n.Sample, p)
	}
	return threads.BackupOf(n.Sample, p)
}

func name(id uint64, sessions []*model.Process) string {
	switch {
	case len(sessions) == 0:
		return fmt.Sprintf("thread %d", id)
	case len(sessions) == 1 && threads.DumpsRows(sessions[0]):
		return fmt.Sprintf("a dump in thread %d", id)
	}
	return "a backup in " + threadList(sessions)
}

func threadList(sessions []*model.Process) string {
	ids := make([]string, len(sessions))
	for i, p := range sessions {
		ids[i] = strconv.FormatUint(p.ID, 10)
	}
	return humanize.Agree(len(ids), "thread ", "threads ") + humanize.And(ids)
}

func killClause(p *model.Process, sessions []*model.Process) string {
	if len(sessions) == 0 {
		return fmt.Sprintf("kill the connection of thread %d (%s)", p.ID, mark.Client(p))
	}
	return fmt.Sprintf("end the backup by killing %s (%s); that backup is then lost", threadList(sessions), mark.Client(p))
}

// offerKill sets the action that ends a holder, unless the thread is protected or that would not help.
func offerKill(f *model.Finding, n *model.Node, id uint64, sessions []*model.Process) {
	if rule.KillRefusal(n, id, false) != "" {
		return
	}
	f.Action, f.Thread = rule.KillConnection, id
	for _, p := range sessions {
		f.Blame.Threads = append(f.Blame.Threads, p.ID)
	}
}

const dumpAdvice = "Run the next dump with --single-transaction, which locks no table."

// RivalClient is the usual explanation of a lock whose holder is not listed.
var RivalClient = model.Rival{Cause: "a client holds the lock", Check: "writes go on as soon as it disconnects"}

// rivals are for a lock whose holder is unknown. One on the whole server is always a client's.
func rivals(n *model.Node, lock *stall.Lock) []model.Rival {
	switch {
	case lock.Stuck != nil:
		const stuck = "a client that waits for its turn under LOCK TABLES holds it, such as thread %d"
		return []model.Rival{
			{Cause: "an idle session or a backup holds the lock", Check: "writes go on as soon as it disconnects"},
			{
				Cause: fmt.Sprintf(stuck, lock.Stuck.ID),
				Check: "no KILL helps, only a restart. That shows here once the other clients have left " + n.Name,
			},
		}
	case lock.Global || threads.HeldGlobally(n):
		return nil
	}
	return []model.Rival{RivalClient, {
		Cause: "the server's own purge holds it, and waits for a slow disk",
		Check: "iostat -x on " + n.Name + " shows a busy volume",
	}}
}

func describeOwner(h *threads.Owner) string {
	text := fmt.Sprintf("thread %d", h.ID)
	if h.Thread != nil {
		text = rule.DraftThread(h.Thread)
	}
	if h.Object != "" {
		text += ", on " + mark.Label(h.Object)
	}
	return text
}

func advise(n *model.Node, h *threads.Owner, sessions []*model.Process) []step.Step {
	who := ""
	switch p := h.Thread; {
	case p == nil:
	case stall.AwaitsTurn(n, p):
		return step.Harmless(
			fmt.Sprintf("Wait some seconds: thread %d waits for its turn, where no KILL reaches it.", h.ID),
			"If that lasts, check the disk of "+n.Name+" (iostat -x, dmesg). If the disk is idle, "+
				"the server is deadlocked.",
		)
	case threads.RollsBackToSavepoint(p):
		return step.Harmless(
			fmt.Sprintf("Wait: thread %d rolls back to a savepoint, and keeps its lock even after that.", h.ID),
			"Then have its client commit or roll back.",
		)
	case rule.RollsBack(n, p):
		return step.Harmless(
			fmt.Sprintf("Wait: thread %d rolls back, and keeps its lock until that is done.", h.ID),
			"Watch its changed rows fall in the Queries pane. A restart would have to do the same rollback.",
		)
	case threads.Ending(p):
		return step.Harmless(
			fmt.Sprintf("Thread %d is killed already, but has not ended, and no rollback is seen.", h.ID),
			"Check the disk of "+n.Name+", and read its error log. Send its clients to another node meanwhile.",
		)
	case len(sessions) > 0:
		steps := []step.Step{step.Kill(n.ID, h.ID, "To let the writes go on, "+killClause(p, sessions)+".")}
		if threads.DumpsRows(p) {
			steps = append(steps, step.Step{Text: dumpAdvice})
		}
		return steps
	default:
		who = " (" + mark.Client(h.Thread) + ")"
	}
	return []step.Step{
		{Text: fmt.Sprintf("Have the owner of thread %d on %s%s commit, "+
			"unlock its tables or finish its backup.", h.ID, n.Name, who)},
		step.Kill(n.ID, h.ID,
			"If nobody answers, kill that connection: this releases its lock."),
	}
}

const orderedKillAdvice = "This release runs each KILL in total order, so it probably waits behind the blocked " +
	"applier. If it does, end the holder's program on its own host."

const spareWaiters = "Do not kill what is waiting: " +
	"a schema change that is killed on one node only leaves it different from the others."

func isAdviceToSpare(s step.Step) bool { return s.Text == spareWaiters }

// whyUnknown says why the server does not name the holder.
func whyUnknown(n *model.Node) []model.Evidence {
	if l := n.Sample.Slow.Locks; l != nil {
		if why := cmp.Or(l.Blind, mark.Message(l.Error)); why != "" {
			return []model.Evidence{rule.Reported(n, "locks", why)}
		}
	}
	return nil
}
