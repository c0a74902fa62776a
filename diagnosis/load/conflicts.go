package load

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// conflicts finds storms of certification failures and brute-force aborts.
func conflicts(v *rule.View) []model.Finding {
	const (
		notice, warning = 1.0, 10.0 // lost transactions per second
		share           = 0.02      // of all local transactions
	)
	var lost, commits float64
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
	if len(writers) < 2 {
		return []model.Finding{withOneWriter(v, f, lost, part)}
	}
	f.Title = fmt.Sprintf("Write conflicts on %s: %.0f transactions a second (%s) fail because nodes write the same rows",
		nodeList(v, f.Nodes), lost, phrase.Percent(part))
	f.Why = "Two nodes change the same rows at the same time; one of the two transactions is rolled back and its client gets " +
		"a deadlock error. Applications that do not retry lose data."
	tables := ""
	if hot := mostFrequent(where); hot != "" {
		f.Evidence = append(f.Evidence, rule.Fact("", "most written now", hot))
		tables = " (most written now: " + hot + ")"
	}
	f.Do = []string{"Send the writes of the hot tables to one node only" + tables + "; the conflicts stop at once."}
	f.Do = append(f.Do,
		"Keep transactions short, and spread shared counters and queues over several rows.",
		"To see which statements, turn on wsrep_log_conflicts for a minute and read the error log.")
	return []model.Finding{f}
}

// commitsOrFails reports whether a node replicates rows. A schema change counts as no commit.
func commitsOrFails(n *model.Node) bool {
	return n.Rates.LocalCommits.V > 0 || n.Rates.LostToConflicts() > 0
}

// withOneWriter completes the finding if no second node was seen to write rows. What else aborts a transaction is a
// statement in total order, which a node replicates without a commit.
func withOneWriter(v *rule.View, f model.Finding, lost, part float64) model.Finding {
	changes, unread := 0.0, false
	for _, n := range v.Nodes {
		changes += max(n.Rates.Replicated.V-n.Rates.LocalCommits.V-n.Rates.CertFailures.V, 0)
		unread = unread || (n.Listed && !n.Rates.LocalCommits.Known)
	}
	f.Cause = model.CauseSchemaChange
	f.Title = fmt.Sprintf("Schema changes abort %.0f transactions a second (%s) on %s", lost, phrase.Percent(part), nodeList(v, f.Nodes))
	f.Why = "Each TRUNCATE, CREATE, ALTER or DROP rolls back the open transactions that use its table, even with IF NOT EXISTS. " +
		"Their clients get a deadlock error. Applications that do not retry lose data."
	f.Do = []string{"Find the code that changes the schema while it serves requests. Use DELETE for TRUNCATE, and create tables only once."}
	seen := fmt.Sprintf("%.1f a second; only one node commits rows", changes)
	f.Evidence = append(f.Evidence, rule.Fact("", "write-sets without a commit", seen))
	if unread || changes == 0 {
		f.Title = fmt.Sprintf("Write conflicts on %s: %.0f transactions a second (%s) fail",
			nodeList(v, f.Nodes), lost, phrase.Percent(part))
		f.Cause, f.Rivals = model.CauseUndecided, []model.Rival{
			{Cause: "schema changes abort them", Check: "Com_truncate, Com_create_table or Com_alter_table grow"},
			{Cause: "another node writes the same rows", Check: "its wsrep_local_commits grows"},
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
	keys := slices.SortedFunc(maps.Keys(where), func(a, b string) int { return cmp.Or(where[b]-where[a], strings.Compare(a, b)) })
	return strings.Join(keys[:min(len(keys), 3)], ", ")
}
