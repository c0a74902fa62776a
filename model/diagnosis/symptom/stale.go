package symptom

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/threads"
)

// inUse is how long after its last statement a client that stays connected counts as using the node.
const inUse = 30 * time.Second

var serverSchemas = []string{"", "mysql", "information_schema", "performance_schema", "sys"}

// hasApplication tells an application from monitors and health checks: it has chosen a schema of its own, or sends more
// than they do.
func hasApplication(n *model.Node) bool {
	if clients, _ := threads.Connections(n.Sample); clients.V > 0 && n.Rates.Questions.V > 3*monitorStatements {
		return true
	}
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		recent := p.Active() || (p.Idle() && p.Time < inUse)
		return recent && !slices.Contains(serverSchemas, p.DB) && !threads.DumpsRows(&p) && !threads.OwnThread(&p, n.Sample)
	})
}

// readsWithoutWaiting reports whether wsrep_sync_wait lacks the bit for SELECT.
func readsWithoutWaiting(n *model.Node) bool {
	mask := model.ParseNum(n.Setting("wsrep_sync_wait"))
	return mask.Known && mask.V&1 == 0
}

// findStaleReads finds nodes whose clients may not see what was just committed on another.
func findStaleReads(v *rule.View) []model.Finding {
	writers := v.Select(func(n *model.Node) bool {
		return serves(n) && v.Past.Spells.Lately(rule.Spell{What: "takes writes", About: n.ID}, n.Rates.LocalCommits.V > 0)
	})
	readers := v.Select(func(n *model.Node) bool {
		otherWrites := slices.ContainsFunc(writers, func(w *model.Node) bool { return w != n })
		return otherWrites && serves(n) && readsWithoutWaiting(n) && hasApplication(n)
	})
	if len(readers) == 0 {
		return nil
	}
	f := model.Finding{
		Nodes: model.IDs(readers),
		Title: "Reads on " + humanize.Some(model.Names(readers)) + " can be stale: another node takes writes, and wsrep_sync_wait is off",
		Why: "A node applies the writes of others a moment after their commit. An application that writes on one node and reads on " +
			"another can miss its own rows. That is how Galera works.",
		Do: []string{
			"If the application needs its own writes, read them on the node that took them, or set wsrep_sync_wait=1 in those sessions.",
			"Each such read then waits: the Nodes pane shows for how long.",
		},
		Rivals: []model.Rival{
			{Cause: "clients read without waiting", Check: "a row that was just written is sometimes missing"},
			{Cause: "their sessions set wsrep_sync_wait, which galeratop cannot see", Check: "the application or its proxy has that setting"},
		},
		Evidence: []model.Evidence{rule.Fact("", "clients write on", humanize.And(model.Names(writers)))},
	}
	for _, n := range readers {
		f.Evidence = append(f.Evidence, rule.Reported(n, "wsrep_sync_wait", n.Setting("wsrep_sync_wait")))
	}
	return []model.Finding{f}
}
