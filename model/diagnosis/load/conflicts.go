package load

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// conflicts finds storms of certification failures and brute-force aborts.
func conflicts(v *rule.View) []model.Finding {
	const (
		notice, warning = 1.0, 10.0 // lost transactions per second
		share           = 0.02      // of all local transactions
	)
	var lost, commits, clients float64 // a schema change aborts at most one transaction of each client
	f := model.Finding{Level: model.LevelNotice, Cause: model.CauseWriters}
	where := make(map[string]int)
	for _, n := range v.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		failed, committed := v.Past.Node(n.ID).Conflicts.Mean()
		if lost, commits = lost+failed, commits+committed; failed == 0 {
			continue
		}
		f.Nodes = append(f.Nodes, n.ID)
		f.Evidence = append(f.Evidence, rule.Conflicts(n))
		countWriters(n, where)
		clients += float64(n.Status().ThreadsConnected.V)
	}
	writers := v.Select(func(n *model.Node) bool { // one that writes little commits nothing in most ticks
		return v.Past.Spells.Lately(rule.Spell{What: "replicates rows", About: n.ID}, n.Up() && commitsOrFails(n))
	})
	part := lost / (lost + commits)
	if lost < notice || part < share {
		return nil
	}
	for _, n := range v.NodesOf(f.Nodes) {
		v.Want(n, model.SubjectConflicts)
		f.Evidence = append(f.Evidence, failingWith(n, v.At)...)
	}
	if lost >= warning && part >= 5*share {
		f.Level = model.LevelWarning
	}
	if changes := schemaChanges(v); len(writers) < 2 || changes*clients >= lost {
		return []model.Finding{withSchemaChanges(v, f, losses{lost, part, changes}, len(writers))}
	}
	f.Title = fmt.Sprintf("Write conflicts on %s: %.0f transactions a second (%s) fail because nodes write the same rows",
		nodeList(v, f.Nodes), lost, humanize.Percent(part))
	f.Why = "Two nodes change the same rows at the same time; one of the two transactions is rolled back and its client gets " +
		"a deadlock error. Applications that do not retry lose data."
	tables := ""
	if hot := mostFrequent(where); hot != "" {
		f.Evidence = append(f.Evidence, rule.Fact("", "most written now", hot))
		tables = " (most written now: " + hot + ")"
	}
	f.Do = []string{"Send the writes of the hot tables to one node only" + tables + "; the conflicts stop at once."}
	if n := lists.Find(v.Nodes, (*model.Node).IsolatesSnapshots); n != nil {
		f.Evidence = append(f.Evidence, rule.Reported(n, model.SnapshotIsolation, n.Setting(model.SnapshotIsolation)))
		f.Do = []string{
			"Send the writes of the hot tables to one node only" + tables + ". That alone may not help: with " +
				"innodb_snapshot_isolation on, transactions that read and then change a row fail with error 1020.",
			"Have the application retry error 1020 like a deadlock. With innodb_snapshot_isolation = OFF they " +
				"wait instead, but may overwrite each other's changes.",
		}
	}
	f.Do = append(f.Do,
		"Keep transactions short, and spread shared counters and queues over several rows.",
		"To see which statements, turn on wsrep_log_conflicts for a minute and read the error log.")
	return []model.Finding{f}
}

// commitsOrFails reports whether a node replicates rows. A schema change counts as no commit.
func commitsOrFails(n *model.Node) bool {
	return n.Rates.LocalCommits.V > 0 || n.Rates.LostToConflicts() > 0
}

// schemaChanges returns how many statements a second have lately run in total order. Every node counts the usual kinds.
// The others show as write-sets without a commit, but commits that are under way or lose a conflict blur that count.
func schemaChanges(v *rule.View) (rate float64) {
	const blur = 0.01
	counted := 0.0
	for _, n := range v.Nodes {
		var all model.Counts
		for _, c := range v.Past.Node(n.ID).Counted.Counts {
			all.Add(c)
		}
		sent := all.Of[model.CountSent]
		extra := float64(sent - all.Of[model.CountCommits] - all.Of[model.CountCertFailures])
		if countsEachWriteSet(n) && all.Span > 0 && extra >= max(2, blur*float64(sent)) {
			rate += extra / all.Span.Seconds()
		}
		if all.Span > 0 {
			counted = max(counted, float64(all.TableChanges)/all.Span.Seconds())
		}
	}
	return max(rate, counted)
}

// countsEachWriteSet reports whether a node counts each transaction that it has sent as a commit or as a certification
// failure. On PXC 5.7, one that is aborted while it replicates is neither, and no other counter has all of those.
// Other descendants of MySQL are not trusted either, since they were never measured.
func countsEachWriteSet(n *model.Node) bool {
	return n.Sample == nil || n.Sample.Server.Flavour == model.FlavourMariaDB
}

type losses struct{ lost, part, changes float64 }

// withSchemaChanges completes the finding if no second node writes rows, or schema changes can account for the losses.
func withSchemaChanges(v *rule.View, f model.Finding, l losses, writers int) model.Finding {
	lost, part, changes, unread := l.lost, l.part, 0.0, false
	for _, n := range v.Nodes {
		if countsEachWriteSet(n) {
			changes += max(n.Rates.Replicated.V-n.Rates.LocalCommits.V-n.Rates.CertFailures.V, 0)
		}
		unread = unread || (judge.IsMember(n) && !n.Rates.LocalCommits.Known)
	}
	changes = cmp.Or(l.changes, changes)
	f.Cause = model.CauseSchemaChange
	f.Title = fmt.Sprintf("Schema changes abort %.0f transactions a second (%s) on %s", lost, humanize.Percent(part),
		nodeList(v, f.Nodes))
	f.Why = "Each TRUNCATE, RENAME, CREATE, ALTER or DROP rolls back the open transactions that use its table, " +
		"even with IF NOT EXISTS. Their clients get a deadlock error. Applications that do not retry lose data."
	f.Do = []string{"Find the code that changes the schema while it serves requests. Use DELETE for TRUNCATE, and create tables only once."}
	seen := fmt.Sprintf("%.1f a second; rows are committed on %s", changes, humanize.Count(writers, "node"))
	f.Evidence = append(f.Evidence, rule.Fact("", "schema changes", seen))
	if unread || changes == 0 || writers > 1 {
		f.Title = fmt.Sprintf("Write conflicts on %s: %.0f transactions a second (%s) fail",
			nodeList(v, f.Nodes), lost, humanize.Percent(part))
		if changes > 0 {
			f.Title += fmt.Sprintf(", perhaps because of %.1f schema changes a second", changes)
		}
		f.Cause, f.Rivals = model.CauseUndecided, []model.Rival{
			{Cause: "schema changes abort them", Check: "Com_truncate, Com_rename_table or Com_alter_table grow"},
			{Cause: "another node writes the same rows", Check: "the failures end when only one node takes writes"},
		}
	}
	return f
}

// failingWith names the statement that fails most along with a node's conflicts. A COMMIT does not tell its rows.
func failingWith(n *model.Node, now time.Time) []model.Evidence {
	for _, s := range n.Suspects() {
		if s.Text != "COMMIT" && now.Sub(s.At) < time.Minute {
			return []model.Evidence{rule.Reported(n, "fails at the same time", mark.Statement(s.Text))}
		}
	}
	return nil
}

// countWriters counts the node's running writes by table and user.
func countWriters(n *model.Node, where map[string]int) {
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if table := threads.ChangedTable(p.Query); p.Active() && table != "" {
			where[table+" by "+mark.User(p.User)]++
		}
	}
}

// mostFrequent lists the three keys with the highest counts.
func mostFrequent(where map[string]int) string {
	keys := slices.SortedFunc(maps.Keys(where), func(a, b string) int {
		return cmp.Or(where[b]-where[a], strings.Compare(a, b))
	})
	return strings.Join(keys[:min(len(keys), 3)], ", ")
}
