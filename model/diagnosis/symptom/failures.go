package symptom

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// Applications provoke some errors on purpose, and retry some deadlocks. These shares are beyond that.
const (
	failingShare = 0.1 // of the transactions, or of all statements
	brokenShare  = 0.5 // of the statements of one kind
)

// On a quiet node most statements come from monitors, this one included, and some of theirs fail.
const monitorStatements, monitorErrors = 15, 1.5 // a second

func withoutMonitors(statements int64, span time.Duration) int64 {
	return max(statements-int64(monitorStatements*span.Seconds()), 0)
}

var failures = slices.Concat(knownFailures, anyFailures)

// knownFailures also tell the reason.
var knownFailures = measures{
	lostTransactions("conflicts with writes or schema changes", func(_ *model.Sample, c *model.Counts) int64 {
		// One transaction may count as both.
		return max(c.Of[model.CountCertFailures], c.Of[model.CountAborts]-c.Of[model.CountReplays])
	}),
	lostTransactions("deadlocks", func(_ *model.Sample, c *model.Counts) int64 { return c.Of[model.CountDeadlocks] }),
	{what: "lock wait timeouts", tallies: func(t *model.Tallies) (bad, all int64) { return sum(t, model.TallyLockTimeouts) }},
	failedStatements("statements over their time limit", func(_ *model.Sample, c *model.Counts) int64 { return c.Of[model.CountExpired] }),
	{what: "Galera refuses XA transactions", counts: refusedXA},
	lostTransactions("missing privileges", deniedWrites),
	lostTransactions("writes to a read-only node", func(s *model.Sample, c *model.Counts) int64 {
		if !readOnly(s) {
			return 0
		}
		return neverRun(s, c)
	}),
}

// anyFailures do not tell the reason. Only performance_schema counts all errors; where it is off, as it is by default on
// MariaDB, the status variables give a lower bound.
var anyFailures = measures{
	failedStatements("refused before they ran", neverRun),
	lostTransactions("rolled back by the server", rolledBack),
	lostTransactions("INSERTs that wrote no row", emptyInserts),
	{what: "errors in most statements of a kind", share: brokenShare, tallies: brokenVerbs},
	{what: "errors", share: failingShare, rate: monitorErrors, tallies: func(t *model.Tallies) (bad, all int64) {
		for _, row := range t.Rows {
			if ofApplications(row) {
				bad, all = bad+row.Failed, all+row.Count
			}
		}
		return bad, withoutMonitors(all, t.Span)
	}},
}

// FailureRate returns the failures a second by the measure that shows most. The measures overlap, so none is added.
func FailureRate(s *model.Sample) (most model.Real) {
	note := func(bad int64, span time.Duration) {
		most = model.R(max(most.V, math.Round(100*float64(bad)/span.Seconds())/100))
	}
	for _, m := range failures {
		if c := s.Counts; m.counts != nil && c != nil && c.Span > 0 {
			bad, _ := m.counts(s, c)
			note(bad, c.Span)
		}
		if t := s.Slow.Tallies; m.tallies != nil && t != nil && t.Span > 0 {
			bad, _ := m.tallies(t)
			note(bad, t.Span)
		}
	}
	return most
}

// lostTransactions compares with the commits. On a node that mostly reads, every twentieth statement stands in for one.
func lostTransactions(what string, lost func(*model.Sample, *model.Counts) int64) *measure {
	const statementsEach = 20
	return &measure{what: what, share: failingShare, counts: func(s *model.Sample, c *model.Counts) (bad, all int64) {
		bad = lost(s, c)
		commits := max(c.Of[model.CountCommits], c.Of[model.CountAskedCommits])
		if !s.Status.Galera() {
			commits = max(commits, c.Of[model.CountWrites]-bad)
		}
		return bad, max(bad+commits, c.Of[model.CountStatements]/statementsEach)
	}}
}

func failedStatements(what string, failed func(*model.Sample, *model.Counts) int64) *measure {
	return &measure{what: what, share: failingShare, counts: func(s *model.Sample, c *model.Counts) (bad, all int64) {
		return failed(s, c), withoutMonitors(c.Of[model.CountStatements], c.Span)
	}}
}

// deniedWrites counts denials only as far as writes touched no row: the server also counts one for what it merely hides
// in information_schema.
func deniedWrites(s *model.Sample, c *model.Counts) int64 {
	idle := ownWrites(s, c) - max(c.Of[model.CountRows]-applied(c), 0)
	return max(min(c.Of[model.CountDenied]-refused(s, c), idle), 0)
}

func refusedXA(s *model.Sample, c *model.Counts) (bad, all int64) {
	if !s.Status.InPrimary() {
		return 0, 0
	}
	return c.XAStarts, 0
}

// emptyInserts counts those that ended before their first row, as on a missing table. Some may still be running.
func emptyInserts(s *model.Sample, c *model.Counts) int64 {
	const ours = 1
	empty := c.Inserts - c.RowsInserted
	if empty < 0 { // those of earlier spans may only have waited, so this ends the trend
		return empty
	}
	return max(empty-max(s.Status.ThreadsRunning.V-ours, 0), 0)
}

// failsByHabit reports whether nearly all of a node's failures may be expected ones.
func failsByHabit(v *rule.View, n *model.Node, failed trends) bool {
	const nearlyAll = 0.7
	if len(failed) == 0 || slices.Contains(knownFailures, failed[0].measure) {
		return false
	}
	if exceeds(v, n, &v.Past.Failures, unaskedRollbacks) {
		return false
	}
	return habitualFailures(n.Sample, total(v, n)) >= nearlyAll*failed.rate()
}

func readOnly(s *model.Sample) bool { return judge.ReadOnly(&model.Node{Sample: s}) == model.On }

// preparesNoMore reports whether a node is at its limit of prepared statements. It does not count those that it refuses.
func preparesNoMore(n *model.Node) bool {
	value, _ := n.Running("max_prepared_stmt_count")
	limit := model.ParseNum(value).V
	return limit > 0 && n.Sample.Counts != nil && n.Sample.Counts.Prepared >= limit
}

// applied returns how many write-sets came from other nodes. Each adds at least one to the writes.
func applied(c *model.Counts) int64 { return max(c.Of[model.CountOrdered]-c.Of[model.CountSent], 0) }

// writesOrRefused returns the clients' statements that were no other command than a write: a write, or none at all.
func writesOrRefused(c *model.Counts) int64 {
	return c.Of[model.CountStatements] - ended(c) - (c.Of[model.CountCommands] - c.Of[model.CountWrites])
}

// ownWrites returns at most how many writes the node's own clients began.
func ownWrites(s *model.Sample, c *model.Counts) int64 {
	if (readOnly(s) || rejects(s)) && c.Of[model.CountSent] == 0 && applied(c) > 0 {
		return 0
	}
	return max(min(c.Of[model.CountWrites]-applied(c), writesOrRefused(c)), 0)
}

// neverRun counts statements that arrived but did not become a command: the node is read-only or not ready, the
// password has expired, the account is over its quota, the syntax is wrong.
func neverRun(s *model.Sample, c *model.Counts) int64 {
	if !mariaDB(s) {
		return 0
	}
	// Slow commits end in a later span than they were sent in, and pass for applied ones there. That must cancel out.
	uncommitted := max(c.Of[model.CountSent]-c.Of[model.CountOrdered], 0)
	return writesOrRefused(c) - ownWrites(s, c) - uncommitted
}

// rolledBack counts the rollbacks that no client asked for. With a binary log each may count twice. Closing a connection
// rolls back too, so where connections come and go, only writes that touched a row and never committed count.
func rolledBack(s *model.Sample, c *model.Counts) int64 {
	if !mariaDB(s) {
		return 0
	}
	each := int64(2)
	if model.ParseFlag(variable(s, "log_bin")) == model.Off {
		each = 1
	}
	unasked := c.Of[model.CountRollbacks] - each*c.Of[model.CountAskedRollbacks]
	count := (unasked+each-1)/each - ended(c)
	if autocommit := c.Of[model.CountAskedBegins]+c.Of[model.CountAskedCommits] == 0; autocommit && s.Status.Galera() {
		tried := min(ownWrites(s, c), c.Of[model.CountRows]-applied(c)) // a write that matches no row commits nothing either
		count = max(count, min(unasked, tried-c.Of[model.CountCommits]))
	}
	return max(count, 0)
}

// ofApplications leaves out ALTER TABLE, which fails by design in mariadb-upgrade and in repeatable migrations.
func ofApplications(row model.Tally) bool {
	return row.Kind == model.TallyVerb && row.Name != "alter_table"
}

// brokenVerbs sums the kinds of statements that mostly fail: a thousand reads must not hide them. It leaves out what
// monitors send, since they try what they may not do.
func brokenVerbs(t *model.Tallies) (bad, all int64) {
	for _, row := range t.Rows {
		monitoring := row.Name == "select" || row.Name == "set_option" || strings.HasPrefix(row.Name, "show_")
		if ofApplications(row) && !monitoring && float64(row.Failed) >= brokenShare*float64(row.Count) {
			bad, all = bad+row.Failed, all+row.Count
		}
	}
	return bad, all
}

// reasonOf returns what the server shows of why statements fail, or "". It does not show where the INSERTs go.
func reasonOf(n *model.Node, found trends) string {
	if slices.Contains(knownFailures, found[0].measure) {
		return found[0].measure.what
	}
	if found[len(found)-1].measure == refusedInserts && n.Found.Stored.Full != nil {
		return "INSERTs store no row, and " + n.Found.Stored.Full[0] + " is full"
	}
	return ""
}

func findFailures(v *rule.View) []model.Finding {
	var f model.Finding
	var rate, most float64
	var reason, statement string
	habit := true
	failures.noteCalm(v, &v.Past.Failures, unaskedRollbacks)
	for _, n := range v.Servers() {
		found := failures.provenOrHabit(v, n, func(failed trends) bool { return failsByHabit(v, n, failed) })
		found = append(found, storesNothing(v, n)...)
		full := preparesNoMore(n)
		if !full && (len(found) == 0 || failsByDeadlocks(v, n, found)) {
			continue
		}
		rate += found.rate()
		noteProven(v, n, &v.Past.Failures, unaskedRollbacks)
		habit = habit && !full && failsByHabit(v, n, found)
		f.Nodes, f.Evidence = append(f.Nodes, n.ID), append(f.Evidence, found.evidence(n)...)
		digest := mostFailed(&v.Past.Node(n.ID).Counted, model.TallyDigest)
		if digest.Failed < leastSpans { // a stray error, perhaps of a monitor: aborted statements have no digest
			digest.Name = ""
		}
		if digest.Name != "" {
			f.Evidence = append(f.Evidence, rule.Reported(n, "fails most", mark.Statement(digest.Name)))
		}
		if full {
			most, reason, statement = math.Inf(1), "max_prepared_stmt_count is reached", ""
			f.Evidence = append(f.Evidence, rule.Reported(n, "Prepared_stmt_count", model.N(n.Sample.Counts.Prepared).Text()))
		}
		if found.rate() > most {
			most, reason, statement = found.rate(), reasonOf(n, found), digest.Name
		}
	}
	if len(f.Nodes) == 0 {
		if retries := findRetries(v); retries != nil {
			return retries
		}
		return findTraced(v)
	}
	f.Title = "Statements fail on " + names(v, f.Nodes)
	if rate > 0 {
		f.Title += ", " + perSecond(rate)
	}
	completeFailures(v, &f, habit, reason, statement)
	return []model.Finding{f}
}
