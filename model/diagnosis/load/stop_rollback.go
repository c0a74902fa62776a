package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/lockholder"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

var rollbackRule = rule.Rule{
	ID: "rollback", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 2, Find: findRollbacks,
	Source: "measured on MariaDB 10.11", Label: "rolls back",
	Covers: []string{"lagging", "long-write-set", "certification-hung", "zombie"},
}

// findRollbacks finds one that holds up a node's appliers or its clients, before it stops the writes of all nodes.
func findRollbacks(v *rule.View) (out []model.Finding) {
	for _, n := range v.Select((*model.Node).Up) {
		r := stall.RollbackOn(n)
		if r == nil || stopsAll(v, n) {
			continue
		}
		own := groupstall.Where(v, func(s *stall.Stall) bool { return s.Node == n && s.Rollback != nil })
		if own == nil && !holdsClients(n, r) {
			continue
		}
		f := rollbackCause(v, append(own, &stall.Stall{Node: n, Rollback: r})[0])
		f.About, f.Blame.Clients = n.ID, threads.Behind(n, r.Thread)
		out = append(out, *f)
	}
	return out
}

// holdsClients also counts the waits for rows without a holder, since the server lists none without a thread.
func holdsClients(n *model.Node, r *model.Rollback) bool {
	return slices.ContainsFunc(threads.Waits(n), func(w model.LockWait) bool {
		return w.Blocker == r.Thread && w.Age >= stallAfter && (r.Thread != 0 || w.Kind == model.LockRow)
	})
}

func rollbackCause(v *rule.View, s *stall.Stall) *model.Finding {
	const worthWaiting = 20 * time.Second // less than a restart and an IST would take
	n, r := s.Node, s.Rollback
	whose, left := fmt.Sprintf("the transaction of thread %d", r.Thread), "its time is not known yet"
	if r.Thread == 0 {
		whose = "a transaction that a crash has left open"
	}
	rows, about, partial := formatRows(r.Rows), "about ", threads.RollsBackToSavepoint(n.Process(r.Thread))
	if partial {
		whose, rows, about = whose+" to a savepoint", "at most "+rows, "at most "
	}
	if r.PerSecond > 0 {
		left = about + humanize.Span(max(r.TimeLeft(), time.Second))
	} else {
		v.Suspect(model.LevelNotice) // the next reading tells
	}
	v.Want(n, model.SubjectTransactions)
	f := &model.Finding{
		Cause: model.CauseRollback, Nodes: []string{n.ID},
		Title: fmt.Sprintf("%s rolls back %s (%s left, %s)", n.Name, whose, rows, left),
		Why: "A transaction keeps its locks until its rollback is done, also against the appliers. " +
			"Meanwhile the disk is busy, and the buffer pool misses.",
		Advice: step.Harmless("Wait if you can. No kill helps, and a restart would have to finish the same rollback.",
			"Send the clients of "+n.Name+" to another node."),
		Evidence: []model.Evidence{rule.Reported(n, "rows to roll back", humanize.Int(r.Rows))},
	}
	if partial {
		f.Why = "It stops at the savepoint, which may be at any moment: the server does not show where that is. " +
			"The transaction then stays open, and keeps its locks."
		f.Advice = slices.Insert(f.Advice, 1, step.Step{Text: "Then have its client commit or roll back."})
		f.Evidence[0].Variable = "rows changed"
	}
	if p := n.Process(r.Thread); p != nil {
		f.Evidence = append(f.Evidence, rule.Reported(n, "thread", rule.DraftThread(p)))
	}
	if s.Guess {
		f.Rivals = []model.Rival{
			{Cause: "the appliers wait for the rollback", Check: "they go on when it ends"},
			{Cause: "they wait for something else", Check: "the Locks pane shows what"},
		}
	} else if r.TimeLeft() > worthWaiting && !partial {
		lockholder.TakeOut(v, n, f)
	}
	return f
}
