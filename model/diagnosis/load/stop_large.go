package load

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// longWriteSets finds nodes that stand still for one write-set while the others still commit.
func longWriteSets(v *rule.View) []model.Finding {
	all := groupstall.Where(v, func(s *stall.Stall) bool { return heldUp(s) && !stopsAll(v, s.Node) })
	if all == nil {
		return nil
	}
	c := describe(v, all...)
	for _, s := range all {
		c.Nodes = lists.AppendNew(c.Nodes, s.Node.ID)
	}
	f := titled(c, v.JoinNames(c.Nodes)+humanize.Agree(len(c.Nodes), " is", " are")+" stalled: "+c.Title)
	f.Why += " " + standsStill
	return []model.Finding{f}
}

// heldUp reports whether a node stands still for a write-set in a way that matters: a key is missing, its clients wait
// to write, or it has lasted long.
func heldUp(s *stall.Stall) bool {
	n := s.Node
	if s.Cause == model.CauseKeyless {
		return n.Rates.Committed.V == 0
	}
	if s.Rows == 0 || !s.Threads[0].System() {
		return false
	}
	// The transaction's age covers the time before this console started.
	stuck := threads.OpenTransaction(n, s.Threads[0].ID).Age + max(n.Sample.At.Sub(n.Sample.Slow.Transactions.At), 0)
	return stuck >= hungAfter || slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		return p.Time >= stallAfter && groupstall.WantsCommit(n, &p)
	})
}

// writeSetCause describes the write-set that the nodes commit or apply.
func writeSetCause(v *rule.View, all []*stall.Stall) *model.Finding {
	c := &model.Finding{
		Cause: model.CauseLarge,
		Why: "On commit, the whole transaction is sent as one write-set. Each node applies it with a single thread, " +
			"and nothing behind it commits until it is done.",
		Advice: step.Harmless(
			"Wait: it can no longer be killed, and will finish on its own.",
			"Find the job behind it and have it commit every few thousand rows, or turn on streaming replication for its session.",
			"Check that its table has a primary key: without one, finding each row is slow.",
		),
	}
	var most int64
	var query string
	for _, s := range all {
		c.Nodes = append(c.Nodes, s.Node.ID)
		for _, p := range s.Threads {
			role := "applies"
			if !p.System() {
				role = "commits"
			}
			most, query = max(most, s.Rows), cmp.Or(query, p.Query)
			does := fmt.Sprintf("%d rows so far, %s", s.Rows, rule.DraftThread(p))
			c.Evidence = append(c.Evidence, rule.Reported(s.Node, role, does))
		}
	}
	if most == 0 {
		c.Title = all[0].Node.Name + " is busy with one large write-set"
		return c
	}
	by := ""
	if w := v.Past.Large.Origin(query); w != nil {
		most, by = max(most, w.Rows), " by "+mark.User(w.User)+" from "+w.Node
		author := fmt.Sprintf("thread %d of %s, %d rows", w.Thread, mark.User(w.User), w.Rows)
		c.Evidence = append(c.Evidence, rule.Fact(w.Node, "written by", author))
	}
	if most < stall.LargeRows { // its size does not explain the time
		n := v.Node(c.Nodes[0])
		c.Cause, c.Why, c.Advice = model.CauseUndecided, "It has been busy with one small write-set for long.",
			standingAdvice(n)
		c.Rivals = append(standingRivals(n), model.Rival{
			Cause: "each row takes long",
			Check: "the count of rows in the evidence grows",
		})
	}
	c.Title = "a write-set of " + formatRows(most)
	if table := threads.ChangedTable(query); table != "" {
		c.Title += " of " + table
	}
	c.Title += by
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
