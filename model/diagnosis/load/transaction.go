package load

import (
	"fmt"
	"iter"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// Thresholds for transactions and stalls.
const (
	idleAfter    = time.Minute      // idle with locks, blocking nobody
	idleBlocking = 2 * time.Second  // idle with locks while others wait
	longAfter    = 10 * time.Minute // active
	stallAfter   = 2 * time.Second  // a schema change that waits or is waited for
	hungAfter    = 8 * time.Second  // a stuck seqno
)

// openTrx is a transaction with the client thread that it belongs to.
type openTrx struct {
	model.Transaction
	p *model.Process
}

// clientTransactions joins a node's transactions with its client threads. The transaction list is older than the
// process list, so it skips threads that have moved on since.
func clientTransactions(n *model.Node) iter.Seq[openTrx] {
	return func(yield func(openTrx) bool) {
		t := n.Sample.Slow.Transactions
		if t == nil || t.Error != "" {
			return
		}
		since := n.Sample.At.Sub(t.At)
		process := n.ProcessFinder(len(t.Rows))
		for _, row := range t.Rows {
			p := process(row.Thread)
			if p == nil || p.System() || since > p.Time+n.Sample.Processes.Age+time.Second {
				continue
			}
			row.Age += max(0, since)
			if p.Idle() { // a transaction is at least as old as its thread's idle time
				row.Age = max(row.Age, p.Time)
			}
			if !yield(openTrx{row, p}) {
				return
			}
		}
	}
}

// oldestOf returns one finding per node, about its oldest qualifying transaction.
func oldestOf(
	v *rule.View, qualifies func(*model.Node, openTrx) bool, describe func(*model.Node, openTrx) model.Finding,
) []model.Finding {
	var out []model.Finding
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		var first *model.Finding
		more := 0
		for t := range clientTransactions(n) {
			switch {
			case !qualifies(n, t):
			case first == nil:
				f := describe(n, t)
				f.About, f.Nodes = n.ID, []string{n.ID}
				f.Evidence = append([]model.Evidence{
					rule.Reported(n, "thread", rule.DraftThread(t.p)),
					transactionEvidence(n, t),
				}, f.Evidence...)
				first = &f
			default:
				more++
			}
		}
		if first == nil {
			continue
		}
		if more > 0 {
			first.Evidence = append(first.Evidence, rule.Reported(n, "more like it", model.N(int64(more)).Text()))
		}
		out = append(out, *first)
	}
	return out
}

func transactionEvidence(n *model.Node, t openTrx) model.Evidence {
	return rule.Reported(n, "transaction",
		fmt.Sprintf("open for %s, %s changed, %s locked",
			humanize.Span(t.Age), humanize.Count(int(t.Modified), "row"), model.Amount(t.Locked)))
}

// holdsPurge reports whether a transaction is the one that keeps old row versions from being purged.
func holdsPurge(v *rule.View, n *model.Node, t openTrx) bool {
	holder := purgeHolder(v, n)
	return holder != nil && holder.Thread == t.Thread
}

func idleTransactions(v *rule.View) []model.Finding {
	blockers := map[*model.Node]uint64{}
	for _, n := range v.Nodes {
		if n.Up() && threads.ShowsWaits(n.Sample) {
			if id, queue := mainBlocker(n); queue {
				blockers[n] = id
			}
		}
	}
	return oldestOf(
		v, func(n *model.Node, t openTrx) bool {
			if !t.p.Idle() || t.Locked+t.Modified == 0 {
				return false
			}
			if main, queue := blockers[n]; queue && main != t.Thread { // it would be taken for the cause
				return false
			}
			othersWait := n.Status().RowLockWaits.Or(0) > 0
			return t.p.Time >= idleAfter || (othersWait && t.p.Time >= idleBlocking)
		},
		func(n *model.Node, t openTrx) model.Finding {
			does := "has been idle in a transaction for " + humanize.Span(t.p.Time) + ", holding its locks"
			held := threads.Behind(n, t.p.ID)
			if held > 0 {
				does = "blocks " + humanize.Count(held, "thread") + ", idle in a transaction for " + humanize.Span(t.p.Time)
			}
			f := model.Finding{
				Action: "kill-connection", Thread: t.p.ID, Timed: true,
				Title: fmt.Sprintf("Thread %d on %s %s", t.p.ID, n.Name, does),
				Why: "Its client forgot to commit or is stuck. Others that need the same rows on this node wait for it, old row versions pile up, " +
					"and schema changes to its tables cannot start.",
				Advice: []step.Step{
					{Text: fmt.Sprintf("Find the application behind %s and have it commit or roll "+
						"back.", mark.Client(t.p))},
					step.Kill(n.ID, t.p.ID,
						fmt.Sprintf("If nobody answers, kill connection %d%s.", t.p.ID, rollbackClause(t.Modified))),
				},
			}
			countVictims(&f, n, held)
			if held == 0 && t.p.Time < idleAfter { // it is only idle while others wait
				f.Action, f.Thread = "", 0
				f.Title += "; others may wait for it"
				f.Rivals = []model.Rival{
					{Cause: "the waiting clients need its rows", Check: "the Locks pane lists them under this thread"},
					{Cause: "they wait for another transaction", Check: "the Locks pane lists them under that one"},
				}
			}
			v.WeighKill(n, &f)
			if holdsPurge(v, n, t) {
				f.Evidence = append(f.Evidence, historyEvidence(v, n))
			}
			return f
		})
}

// countVictims ranks an idle transaction by the clients behind it. One that nobody waits for is only a risk.
func countVictims(f *model.Finding, n *model.Node, held int) {
	f.Blame.Clients = held
	switch waits := n.Status().RowLockWaits; {
	case waits.V > 0:
		f.Blame.Clients = max(held, 1)
		f.Evidence = []model.Evidence{rule.Reported(n, "Innodb_row_lock_current_waits", waits.Text())}
	case held == 0:
		f.Kind = model.KindExposed
	}
}

// mainBlocker returns the thread that holds up the most others, or 0 if that is unknown. queue is false unless they
// have waited for a while, and their blocker is known or they are many.
func mainBlocker(n *model.Node) (id uint64, queue bool) {
	const many = 100
	all, most, waiting := threads.Of(n), 0, 0
	for i := range all {
		if all[i].Blocks > most {
			id, most = all[i].ID, all[i].Blocks
		}
		if w := all[i].Wait; w != nil && w.Age >= idleBlocking {
			waiting++
		}
	}
	return id, n.Status().RowLockWaits.V > many || (waiting > 0 && id != 0)
}

// rollbackClause describes what a kill would roll back.
func rollbackClause(rows int64) string {
	if rows == 0 {
		return "; it has changed no rows"
	}
	return ", which rolls back " + humanize.Count(int(rows), "changed row")
}

func hugeTransactions(v *rule.View) []model.Finding {
	return oldestOf(
		v, func(_ *model.Node, t openTrx) bool {
			return t.Modified >= rule.HugeRows && !strings.HasPrefix(t.State, "ROLLING")
		},
		func(n *model.Node, t openTrx) model.Finding {
			return model.Finding{
				Title: fmt.Sprintf("Thread %d on %s has changed %d rows and has not committed", t.p.ID, n.Name, t.Modified),
				Why: "On commit it is all sent as one write-set: the other nodes apply it with one thread, flow control then pauses all writers, " +
					"and if it exceeds wsrep_max_ws_size, it fails only then.",
				Do: []string{
					"Ask whether the job can be stopped now: killing it later costs more, because its changes are rolled back row by row.",
					"If it has to run, run it when there are no other writes, and watch the receive queues when it commits.",
					"Have the job commit every few thousand rows, or turn on streaming replication for its session.",
				},
			}
		})
}

func longTransactions(v *rule.View) []model.Finding {
	return oldestOf(
		v, func(n *model.Node, t openTrx) bool {
			// history-list and backup name those that hold back the purge, and dumps.
			works := !t.p.Idle() || t.p.Time < idleBlocking
			return t.Age >= longAfter && works && !holdsPurge(v, n, t) && !threads.DumpsRows(t.p)
		},
		func(n *model.Node, t openTrx) model.Finding {
			return model.Finding{
				Timed: true,
				Title: fmt.Sprintf("Thread %d on %s has had a transaction running for %s", t.p.ID, n.Name, humanize.Span(t.Age)),
				Why: "The longer it runs, the more likely a write-set from another node aborts it, and meanwhile " +
					"old row versions that it may read cannot be purged.",
				Do: []string{
					fmt.Sprintf("Check what thread %d is doing and whether it makes progress; explain its statement.", t.p.ID),
					"If it is a report, move it to a node that nothing else depends on.",
				},
			}
		})
}
