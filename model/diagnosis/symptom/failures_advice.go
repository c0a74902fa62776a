package symptom

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// completeFailures adds the errors where their text is known, and else what the counters suggest.
func completeFailures(v *rule.View, f *model.Finding, habit bool, reason, statement string) {
	whole := rule.View{Snapshot: v.Snapshot.Whole()}
	failing := whole.NodesOf(f.Nodes)
	if seen := seenErrors(failing); !preparesNoMore(failing[0]) && quoteErrors(f, seen) {
		if habit && !seen[0].repeats() {
			asHabit(f)
		}
		return
	}
	adviseOnFailures(v, f, habit, reason != "")
	if reason == "" {
		offerTrace(f, whole.Node(f.Nodes[0]))
	}
	for _, detail := range []string{reason, mark.Statement(model.Printable(strings.ReplaceAll(statement, "`", ""), 80))} {
		if detail != "" {
			f.Title += ": " + detail
		}
	}
}

func adviseOnFailures(v *rule.View, f *model.Finding, habit, named bool) {
	f.Why = "The application gets errors, although the servers run. Work that it does not retry is lost."
	f.Do = []string{"Read the application's log: it has the text of the error."}
	if !habit {
		f.Do = append(f.Do, "Ask what changed when it began: a release, a grant, a schema change, a failover.")
		explainFailures(v, f, named)
		return
	}
	suspectSnapshotIsolation(v, f)
	f.Rivals = append(f.Rivals,
		model.Rival{Cause: "the application expects duplicate keys", Check: "its requests succeed"},
		model.Rival{Cause: "some writes always fail, on a key or a constraint", Check: "its log has errors, or rows are missing"})
	asHabit(f)
}

// explainFailures adds the cure for a limit that is reached, or the usual causes if the counters name none.
func explainFailures(v *rule.View, f *model.Finding, named bool) {
	n := v.Snapshot.Whole().Node(f.Nodes[0])
	if preparesNoMore(n) {
		f.Do = []string{
			"Raise max_prepared_stmt_count on " + n.Name + "; it takes effect at once.",
			"Find the application that prepares statements and does not close them.",
		}
	}
	if named {
		return
	}
	if mayExceedRowLimit(n.Sample, total(v, n)) {
		f.Title += ", perhaps at wsrep_max_ws_rows"
		f.Evidence = append(f.Evidence, rule.Reported(n, "wsrep_max_ws_rows", n.Setting("wsrep_max_ws_rows")))
		f.Rivals = []model.Rival{{Cause: "transactions exceed wsrep_max_ws_rows", Check: "the error is 1180"}}
	}
	suspectSnapshotIsolation(v, f)
	f.Rivals = append(f.Rivals,
		model.Rival{Cause: "an AUTO_INCREMENT is used up, or a definer is missing", Check: "galeratop report lists it"},
		model.Rival{Cause: "the statements or their values do not fit the schema", Check: "they fail by hand too"})
}

// suspectSnapshotIsolation names error 1020 where it can happen. No status variable counts it. The title has it only if
// the server rolls back clients' transactions, and nothing else is suspected there.
func suspectSnapshotIsolation(v *rule.View, f *model.Finding) {
	const name = model.SnapshotIsolation
	for _, id := range f.Nodes {
		n := v.Snapshot.Whole().Node(id)
		if !n.IsolatesSnapshots() {
			continue
		}
		counts := total(v, n)
		inTransactions := counts.Of[model.CountAskedBegins]+counts.Of[model.CountAskedCommits] > 0
		if inTransactions && unaskedRollbacks(counts) > 0 && len(f.Rivals) == 0 {
			f.Title += ", perhaps with error 1020"
		}
		f.Evidence = append(f.Evidence, rule.Reported(n, name, n.Setting(name)))
		f.Rivals = append(f.Rivals, model.Rival{
			Cause: name + " ends transactions whose rows another has changed since their first read",
			Check: "the error is 1020, which the application must retry like a deadlock",
		})
		return
	}
}
