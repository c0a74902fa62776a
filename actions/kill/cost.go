package kill

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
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
		k.open = append(k.open, fmt.Sprintf("%s: open for %s, %s changed, %s locked",
			t.label(), span(trx.Age), phrase.Count(int(trx.Modified), "row"), phrase.Count(int(trx.Locked), "row")))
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
	p.Effects = sweep.Dangers(k.nodes, k.call, k.subject.kind == Connection)
	if k.endsBackup {
		p.Effects = append(p.Effects, "this backup is LOST: what it has written so far cannot be restored")
	}
	if k.committing > 0 {
		p.Effects = append(p.Effects, phrase.Number(k.committing, "writer is", "writers are")+
			" already committing, and will NOT be stopped: the commit stands")
	}
	switch {
	case k.count == 0:
	case k.subject.kind == Connection:
		k.connectionEffects()
	case k.count > k.committing:
		k.queryEffects()
	}
	k.noteBlockers()
	k.noteSuspects()
	p.Verify = "each thread is checked until it is gone and rolled back, for up to 10 s"
	if k.subject.kind == Query {
		p.Verify = "each thread is checked until its statement has ended, for up to 10 s"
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
	p.Effects = append(p.Effects, phrase.Number(k.count, "connection is closed; its client loses it and may reconnect",
		"connections are closed; their clients lose them and may reconnect"))
	switch {
	case k.rollback > 0:
		p.Effects = append(p.Effects, k.rollbackEffect())
	case !k.trxUnknown:
		p.Effects = append(p.Effects, "nothing to roll back, as far as seen")
	}
	if k.trxUnknown {
		p.Unknowns = append(p.Unknowns, "how many rows will be rolled back: the open transactions could not be read")
	}
	k.commonUnknowns()
}

func (k *killPlanner) queryEffects() {
	p := k.plan
	p.Effects = append(p.Effects, phrase.Number(k.count-k.committing,
		"statement ends with error 1317, its connection stays", "statements end with error 1317, their connections stay"))
	if slices.ContainsFunc(k.nodes, k.killsRowWaiter) {
		p.Effects = append(p.Effects, "under Galera, one that waits for a row gets error 1213 instead: "+
			"its transaction is rolled back, and the application may retry it")
	}
	if k.rollback > 0 {
		p.Effects = append(p.Effects, "of "+phrase.Count(int(k.rollback), "changed row")+", only those of this statement "+
			"are rolled back, in at most "+span(k.longest)+". In a transaction or a routine, the client can still commit "+
			"the earlier ones; X rolls back all")
	}
	if n := len(k.open); n > 0 {
		text := "its transaction stays open and keeps its locks; X ends it"
		if n > 1 {
			text = strconv.Itoa(n) + " transactions stay open and keep their locks; X ends them"
		}
		p.Effects = append(p.Effects, text+" ("+strings.Join(k.open[:min(n, 3)], "; ")+andMore(n-3)+")")
	}
	switch {
	case k.trxUnknown:
		p.Unknowns = append(p.Unknowns, "whether a transaction stays open and keeps its locks: the open transactions could not be read")
	case k.mayStayOpen:
		p.Unknowns = append(p.Unknowns, "whether the statement started a transaction that stays open and keeps its locks; X would end it")
	}
	for _, n := range k.nodes {
		if n.Sample.Server.Flavour != model.FlavourMariaDB {
			p.Unknowns = append(p.Unknowns, "this server has no query IDs: if the statement ends between the last check and KILL "+
				"(about a millisecond), the session's next statement is killed instead")
			break
		}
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
				const text = "the lock that is waited for stays: thread %d on %s is ahead, and Locks shows who holds it"
				k.plan.Effects = append(k.plan.Effects, fmt.Sprintf(text, w.Blocker, n.Name))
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
				const text = "whether thread %d holds the lock. This is A GUESS: any other client of %s may hold it"
				k.plan.Unknowns = append(k.plan.Unknowns, fmt.Sprintf(text, w.Blocker, n.Name))
				break
			}
		}
		locks := n.Sample.Slow.Locks
		if !threads.Fresh(locks, n.Sample.At) {
			continue
		}
		for _, w := range locks.Waits {
			if w.Inferred && k.added[threads.ThreadKey{Node: n.ID, Thread: w.Blocker}] {
				const text = "whether thread %d holds the row: it is the likeliest, but the queue is too long to ask the server"
				k.plan.Unknowns = append(k.plan.Unknowns, fmt.Sprintf(text, w.Blocker))
				return
			}
		}
	}
}

func (k *killPlanner) commonUnknowns() {
	for _, n := range k.nodes {
		if n.Sample.Processes.OwnOnly {
			k.plan.Unknowns = append(k.plan.Unknowns, "the account sees only its own threads on "+n.Name+": it lacks "+n.Sample.Processes.Grant)
		}
	}
	k.plan.Unknowns = append(k.plan.Unknowns, "whether the application will run it again")
}

func (k *killPlanner) rollbackEffect() string {
	return fmt.Sprintf("%s rolled back, on %s only; this takes about as long as the changes did, here at most %s",
		phrase.Number(int(k.rollback), "changed row is", "changed rows are"), actions.Names(k.nodes), span(k.longest))
}

func andMore(n int) string {
	if n <= 0 {
		return ""
	}
	return fmt.Sprintf("; and %d more", n)
}
