package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// applying returns the applier, if any, that is working on a large write-set, or on a small but slow one, as without a
// primary key.
func applying(n *model.Node) threads.Place {
	if n.Sample == nil || n.Sample.Slow.Transactions == nil {
		return threads.Place{}
	}
	appliers := map[uint64]*model.Process{}
	for i := range n.Sample.Processes.Rows {
		if p := &n.Sample.Processes.Rows[i]; p.User == model.SystemUser {
			appliers[p.ID] = p
		}
	}
	best, rows := threads.Place{}, int64(0)
	for _, t := range n.Sample.Slow.Transactions.Rows {
		p := appliers[t.Thread]
		if p == nil || t.Modified <= rows || threads.WaitsForLock(p) || waitsForSpace(p) {
			continue
		}
		phase := threads.PhaseOf(p.State, true)
		if phase == threads.PhaseApplying && t.Age >= stopAfter || phase != threads.PhaseApplied && t.Modified >= rule.ManyRows {
			best, rows = threads.Place{Node: n, Thread: p}, t.Modified
		}
	}
	return best
}

// committing returns the client, if any, that is committing a large transaction.
func committing(n *model.Node) threads.Place {
	best, rows := threads.Place{}, int64(rule.ManyRows)
	for t := range clientTransactions(n) {
		if t.Modified < rows {
			continue
		}
		if phase := threads.PhaseOf(t.p.State, false); phase >= threads.PhaseFlow && phase <= threads.PhaseCommitting {
			best, rows = threads.Place{Node: n, Thread: t.p}, t.Modified
		}
	}
	return best
}

func largeWriteSet(v *rule.View, _ *stop) *cause {
	if c := largeOn(v, v.Nodes); c != nil && c.rivals == nil {
		return c
	}
	return nil
}

// longWriteSets finds nodes that stand still for one write-set while the others still commit.
func longWriteSets(v *rule.View) []model.Finding {
	nodes := v.Select(func(n *model.Node) bool {
		return n.Up() && heldUp(n) && !stopsAll(v, n)
	})
	c := cmp.Or(keylessOn(nodes), largeOn(v, nodes))
	if c == nil {
		return nil
	}
	return []model.Finding{{
		Title: fmt.Sprintf("%s %s stalled: %s", v.JoinNames(rule.IDs(nodes)), phrase.Agree(len(nodes), "is", "are"), c.text),
		Nodes: rule.IDs(nodes), Cause: c.id, Rivals: c.rivals, Why: c.why + " " + standsStill,
		Advice: c.do, Evidence: c.evidence,
	}}
}

// heldUp reports whether a node stands still for a write-set in a way that matters: a key is missing, its clients wait
// to write, or it has lasted long.
func heldUp(n *model.Node) bool {
	if n.Rates.Committed.V > 0 {
		return false
	}
	if table, _ := threads.KeylessTable(n); table != "" {
		return true
	}
	applier := applying(n).Thread
	if applier == nil {
		return false
	}
	// The transaction's age covers the time before this console started.
	stuck := threads.OpenTransaction(n, applier.ID).Age + max(n.Sample.At.Sub(n.Sample.Slow.Transactions.At), 0)
	return stuck >= hungAfter || slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		return p.Time >= stallAfter && wantsCommit(n, &p)
	})
}

// largeOn describes the large write-set that the nodes commit or apply, or returns nil.
func largeOn(v *rule.View, nodes []*model.Node) *cause {
	c := &cause{
		id:  model.CauseLarge,
		why: "On commit, the whole transaction is sent as one write-set. Each node applies it with a single thread, and nothing behind it commits until it is done.",
		do: step.Harmless(
			"Wait: it can no longer be killed, and will finish on its own.",
			"Find the job behind it and have it commit every few thousand rows, or turn on streaming replication for its session.",
			"Check that its table has a primary key: without one, finding each row is slow.",
		),
	}
	var most int64
	var query string
	for _, n := range nodes {
		if !n.Up() {
			continue
		}
		for _, at := range []threads.Place{applying(n), committing(n)} {
			if at.Thread == nil {
				continue
			}
			role, t := "applies", threads.OpenTransaction(n, at.Thread.ID)
			if !at.Thread.System() {
				role = "commits"
			}
			most = max(most, t.Modified)
			if query == "" {
				query = at.Thread.Query
			}
			c.nodes = append(c.nodes, n.ID)
			c.evidence = append(c.evidence, rule.Reported(n, role, fmt.Sprintf("%d rows so far, %s", t.Modified, rule.DraftThread(at.Thread))))
		}
	}
	if most == 0 {
		return nil
	}
	by := ""
	if w := v.Past.Large.Origin(query); w != nil {
		most, by = max(most, w.Rows), " by "+mark.User(w.User)+" from "+w.Node
		author := fmt.Sprintf("thread %d of %s, %d rows", w.Thread, mark.User(w.User), w.Rows)
		c.evidence = append(c.evidence, rule.Fact(w.Node, "written by", author))
	}
	if most < smallRows { // its size does not explain the time
		n := v.Node(c.nodes[0])
		c.id, c.why, c.do = model.CauseUndecided, "It has been busy with one small write-set for long.", standingAdvice(n)
		c.rivals = append(standingRivals(n), model.Rival{Cause: "each row takes long", Check: "the count of rows in the evidence grows"})
	}
	c.text = "a write-set of " + formatRows(most)
	if table := threads.ChangedTable(query); table != "" {
		c.text += " of " + table
	}
	c.text += by
	return c
}

func formatRows(n int64) string {
	switch {
	case n >= 1e6:
		return fmt.Sprintf("%.1f million rows", float64(n)/1e6)
	case n >= 10_000:
		return fmt.Sprintf("%d,000 rows", (n+500)/1000)
	}
	return fmt.Sprintf("%d rows", n)
}
