package kill

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// addCost records what killing a target rolls back or leaves open.
func (k *killPlanner) addCost(t *killTarget, n *model.Node) {
	trx := k.transaction(n, t.key.Thread)
	if trx == nil {
		return
	}
	if k.subject.kind == Connection {
		k.rollback += trx.Modified
		k.longest = max(k.longest, trx.Age)
		return
	}
	// A transaction older than the statement was started by an earlier one. Ages are in whole seconds.
	runs := t.Row.Time
	if now := n.Process(t.key.Thread); now != nil { // both grow while the dialog is open
		runs = max(runs, now.Time)
	}
	if trx.Age > runs+time.Second {
		k.open = append(k.open, fmt.Sprintf("That of %s is %s old, with %s changed and %s locked.",
			t.label(), span(trx.Age), humanize.Count(int(trx.Modified), "row"), humanize.Count(int(trx.Locked), "row")))
		return
	}
	k.mayStayOpen = true
	k.rollback += trx.Modified
	k.longest = max(k.longest, trx.Age)
}

// finish fills in what applies to the plan as a whole.
func (k *killPlanner) finish() *actions.Plan {
	p := k.plan
	p.Title = k.title()
	k.setConfirmation()
	switch {
	case p.Session.ReadOnly:
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	case k.count == 0 && len(p.Excluded) == 1:
		p.Reject(actions.NewRefusal(p.Excluded[0].Code, p.Excluded[0].What+": "+p.Excluded[0].Reason))
	case k.count == 0 && len(p.Excluded) > 1:
		p.Reject(actions.NewRefusal(p.Excluded[0].Code, fmt.Sprintf("none of the %d chosen threads can be killed; the first is %s: %s",
			len(p.Excluded), p.Excluded[0].What, p.Excluded[0].Reason)))
	case k.count == 0:
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, "the chosen query has already ended"))
	}
	p.AddRisk(Dangers(k.nodes, k.call, k.subject.kind == Connection)...)
	if k.endsBackup {
		p.AddRisk("The backup is lost. What it has written so far cannot be restored.")
	}
	k.noteSuspects()
	if k.committing > 0 {
		p.AddRisk(humanize.Number(k.committing,
			"writer is already committing. No KILL stops that, so its commit stands.",
			"writers are already committing. No KILL stops that, so their commits stand."))
	}
	switch {
	case k.count == 0:
	case k.subject.kind == Connection:
		k.connectionEffects()
	case k.count > k.committing:
		k.queryEffects()
	}
	k.noteBlockers()
	p.Verify = "Each thread is checked for up to 10 s, until it is gone and rolled back."
	if k.subject.kind == Query {
		p.Verify = "Each thread is checked for up to 10 s, until its statement has ended."
	}
	k.checkPrivileges()
	p.Split(&p.Refused)
	return p
}

func (k *killPlanner) title() string {
	words := killWords[k.subject.kind]
	if k.count == 1 {
		for _, s := range k.plan.Steps {
			if s.Target < 0 {
				continue
			}
			what := k.subject.targets[s.Target].label()
			if k.subject.kind == Connection {
				return "Kill the connection of " + what
			}
			return "Kill the query of " + what
		}
	}
	where := strconv.Itoa(len(k.nodes)) + " nodes"
	if len(k.nodes) == 1 {
		where = k.nodes[0].Name
	}
	if len(k.nodes) == 0 {
		return "Nothing to kill"
	}
	return fmt.Sprintf("Kill %d %s on %s", k.count, words.many, where)
}

// setConfirmation sets the confirmation level and the word to type.
func (k *killPlanner) setConfirmation() {
	p := k.plan
	p.Level = actions.LevelYes
	if k.count > 1 {
		p.Level = actions.LevelNode
	}
	p.Level = p.Session.Raise(p.Level)
	switch {
	case p.Level == actions.LevelNode && len(k.nodes) == 1:
		p.Word = actions.ConfirmName(k.snapshot, k.nodes[0])
	case p.Level >= actions.LevelNode:
		p.Word = p.Cluster
	}
}

func (k *killPlanner) connectionEffects() {
	p := k.plan
	switch {
	case k.rollback > 0:
		p.AddRisk(fmt.Sprintf("%s rolled back on %s, which takes at most %s.",
			humanize.Number(int(k.rollback), "changed row is", "changed rows are"),
			actions.Names(k.nodes), span(k.longest)))
	case !k.trxUnknown:
		p.AddEffect("No uncommitted changes were found.")
	}
	if k.trxUnknown {
		p.AddUnknownRisk("The open transactions could not be read, so an unknown number of rows is rolled back.")
	}
	p.AddRisk(humanize.Agree(k.count, "The client loses its connection, and may reconnect.",
		fmt.Sprintf("%d clients lose their connections, and may reconnect.", k.count)))
	if k.rollback > 0 {
		p.AddUnknownRisk("A driver that reconnects silently can commit the rest of its work alone.")
	}
	k.commonUnknowns()
}

func (k *killPlanner) queryEffects() {
	p := k.plan
	if k.rollback > 0 {
		const text = "Up to %s rolled back, in at most %s. If earlier statements of a transaction have " +
			"changed rows, the client can still commit those, unless X ends it."
		p.AddRisk(fmt.Sprintf(text, humanize.Number(int(k.rollback), "changed row is", "changed rows are"), span(k.longest)))
	}
	if slices.ContainsFunc(k.nodes, k.killsRowWaiter) {
		p.AddRisk("A statement that waits for a row gets error 1213 and loses its transaction, " +
			"which the application may retry.")
	}
	p.AddRisk(humanize.Number(k.count-k.committing, "statement ends with error 1317. Its connection stays open.",
		"statements end with error 1317. Their connections stay open."))
	if n := len(k.open); n > 0 {
		p.AddRisk(humanize.Number(n, "transaction stays open and keeps its locks, until X ends it. ",
			"transactions stay open and keep their locks, until X ends them. ") + k.open[0])
	}
	switch {
	case k.trxUnknown:
		p.AddUnknownRisk("The open transactions could not be read. One may stay open and keep its locks.")
	case k.mayStayOpen:
		p.AddUnknown(
			"The statement may have started a transaction that stays open and keeps its locks. X would end it.")
	}
	if slices.ContainsFunc(k.nodes, LacksQueryIDs) {
		p.AddUnknown(NoQueryIDs)
	}
	k.commonUnknowns()
}

func (k *killPlanner) killsRowWaiter(n *model.Node) bool {
	chosen := func(w model.LockWait) bool {
		return w.Kind == model.LockRow && k.added[threads.ThreadKey{Node: n.ID, Thread: w.Waiter}]
	}
	return n.Sample.Server.Flavour == model.FlavourMariaDB && slices.ContainsFunc(threads.Waits(n), chosen)
}

// noteBlockers says so if the plan kills the victims of a lock, and not its holder.
func (k *killPlanner) noteBlockers() {
	for _, n := range k.nodes {
		chosen := func(id uint64) bool { return k.added[threads.ThreadKey{Node: n.ID, Thread: id}] }
		for _, w := range threads.Waits(n) {
			known := w.Blocker != 0 && !w.Guessed
			if known && chosen(w.Waiter) && !chosen(w.Blocker) {
				const text = "The lock stays, since thread %d on %s is ahead. The Locks pane shows who holds it."
				k.plan.AddEffect(fmt.Sprintf(text, w.Blocker, n.Name))
				return
			}
		}
	}
}

// noteSuspects says so if the plan kills a thread that only seems to hold a row.
func (k *killPlanner) noteSuspects() {
	for _, n := range k.nodes {
		for _, w := range threads.Waits(n) {
			if w.Guessed && w.Kind != model.LockRow && k.added[threads.ThreadKey{Node: n.ID, Thread: w.Blocker}] {
				const text = "It is a guess that thread %d holds the lock. Any other client of %s may hold it."
				k.plan.AddUnknownRisk(fmt.Sprintf(text, w.Blocker, n.Name))
				break
			}
		}
		locks := n.Sample.Slow.Locks
		if !threads.Fresh(locks, n.Sample.At) {
			continue
		}
		for _, w := range locks.Waits {
			if w.Inferred && k.added[threads.ThreadKey{Node: n.ID, Thread: w.Blocker}] {
				const text = "It is a guess that thread %d holds the row. The queue is too long to ask the server."
				k.plan.AddUnknownRisk(fmt.Sprintf(text, w.Blocker))
				return
			}
		}
	}
}

func (k *killPlanner) commonUnknowns() {
	for _, n := range k.nodes {
		if n.Sample.Processes.OwnOnly {
			const text = "The account sees only its own threads on %s, since it lacks %s."
			k.plan.AddUnknown(fmt.Sprintf(text, n.Name, n.Sample.Processes.Grant))
		}
	}
	k.plan.AddUnknown("The application may run the statement again.")
}
