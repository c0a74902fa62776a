package load

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
)

// StopRules cover blocked writers and rank above all other rules.
var StopRules = rule.Table([]rule.Rule{
	{
		ID: "no-writes", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "galera#476; measured here", Find: noWrites,
		Stalls: true,
		Covers: []string{
			"disk-full", "flow-control-standstill", "flow-control-unseen", "flow-control", "ddl-stall", "host-wait",
			"writes-held-up", "rollback",
		},
		Label: "stops writes", Fixed: rule.Outage,
	},
	{
		ID: "disk-full", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Stalls: true,
		Source: "mysys/errors.c: EE_DISK_FULL", Find: diskFull,
		Label: "disk full",
	},
	{
		ID: "host-wait", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 1, Clear: 3, Source: "proc(5)",
		Find:   hostWaits,
		Stalls: true,
		Covers: []string{"lagging", "long-write-set", "certification-hung", "zombie", "slow-answer", "clients-pile-up"},
		Label:  "hangs",
	},
	rollbackRule,
})

func noWrites(v *rule.View) []model.Finding {
	s := groupstall.CurrentStop(v)
	if s == nil {
		return nil
	}
	f := model.Finding{Title: "No writes for " + humanize.Span(s.Lasts), Since: v.At.Add(-s.Lasts), Timed: true}
	f.Nodes = model.IDs(s.Nodes)
	waiting := fmt.Sprintf("%d on %s", s.Waiting, humanize.Some(v.Names(f.Nodes)))
	f.Evidence = []model.Evidence{rule.Fact("", "clients waiting to write", waiting)}
	if s.Longest.Thread != nil {
		f.Evidence = append(f.Evidence, rule.Reported(s.Longest.Node, "longest wait", rule.DraftThread(s.Longest.Thread)))
	}
	if len(s.Causes) == 0 {
		return []model.Finding{withUnknownCause(v, s, f)}
	}
	c := describe(v, s.Causes...)
	f.Title += ": " + c.Title
	f.Why, f.Advice, f.Action, f.Thread = c.Why, c.Advice, c.Action, c.Thread
	f.Cause, f.Rivals, f.Blame = c.Cause, c.Rivals, c.Blame
	f.Nodes = slices.Concat(c.Nodes, without(f.Nodes, c.Nodes))
	if c.Thread != 0 {
		countBehind(v, &f)
	}
	f.Evidence = slices.Concat(c.Evidence, f.Evidence)
	for i, other := range s.Causes {
		told := func(before *stall.Stall) bool { return isAlike(before, other) }
		if i > 0 && !slices.ContainsFunc(s.Causes[:i], told) {
			f.Evidence = append(f.Evidence, rule.Fact("", "also seen", describe(v, s.Causes[i:]...).Title))
		}
	}
	return []model.Finding{f}
}

// countBehind gives a finding the count that Locks shows for its thread.
func countBehind(v *rule.View, f *model.Finding) {
	for _, tree := range groupstall.Trees(v) {
		if tree.Root.Node.ID == f.Nodes[0] && tree.Root.ID == f.Thread {
			f.Blame.Clients = tree.Holds
			f.Evidence = slices.Insert(f.Evidence, 0, rule.Fact("", "blocked", humanize.Count(tree.Holds, "thread")))
		}
	}
}

// withUnknownCause completes the finding when nothing visible explains the stop.
func withUnknownCause(v *rule.View, s *groupstall.Stop, f model.Finding) model.Finding {
	n := suspect(v, s)
	f.Title += ": " + standing(n)
	f.Nodes = slices.Concat([]string{n.ID}, without(f.Nodes, []string{n.ID}))
	f.Why = "Clients are waiting to commit, and no seqno advances. No schema change, lock, large write-set or full disk was found."
	f.Advice, f.Cause, f.Rivals = standingAdvice(n), model.CauseUndecided, standingRivals(n)
	for _, n := range v.Nodes {
		if n.Up() && n.Status().InPrimary() {
			f.Evidence = append(f.Evidence,
				rule.Reported(n, "wsrep_last_committed", fmt.Sprintf("%s, receive queue %s, send queue %s",
					n.Status().LastCommitted.Text(), n.Status().RecvQueue.Text(), n.Status().SendQueue.Text())))
			if n.Sample.Processes.OwnOnly {
				f.Evidence = append(f.Evidence,
					rule.Reported(n, "threads", "only this account's own are visible: it lacks "+n.Sample.Processes.Grant))
			}
		}
	}
	return f
}

func without(ids, others []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(others, id) })
}

// diskFull finds a full disk, even before it stops the whole cluster.
func diskFull(v *rule.View) (out []model.Finding) {
	for _, s := range groupstall.By(v, model.CauseDiskFull) {
		c, waiting := describe(v, s), humanize.Count(len(s.Threads), "thread")
		f := titled(c, strings.ToUpper(c.Title[:1])+c.Title[1:]+": "+waiting+" cannot write")
		longest := slices.MaxFunc(s.Threads, func(a, b *model.Process) int { return cmp.Compare(a.Time, b.Time) })
		f.About, f.Since = s.Node.ID, v.At.Add(-longest.Time)
		out = append(out, f)
	}
	return out
}
