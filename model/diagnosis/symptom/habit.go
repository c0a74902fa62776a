package symptom

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// Some applications always exit without a goodbye, or try an INSERT and go on if the row exists. Counters cannot tell
// that from a fault. So what a server is used to is a notice with its rate, and only a change is a warning.

// habitNamedWithin is long enough after connecting for a trend to be proven.
const habitNamedWithin = 10 * time.Second

// averages returns how often something happens in a span, and how often it has since the server started.
func averages(s *model.Sample, c *model.Counts, count func(*model.Counts) int64) (now, ever model.Average) {
	of := func(c *model.Counts, seconds float64) model.Average {
		statements := float64(c.Of[model.CountStatements])
		return model.Average{Events: float64(count(c)), Seconds: seconds, Statements: statements}
	}
	return of(c, c.Span.Seconds()), of(&model.Counts{Of: c.Ever}, float64(s.Status.Uptime.V))
}

// seemsGrown goes by one sample and no baseline, and so only paces the readings. Findings go by exceeds.
func seemsGrown(s *model.Sample, count func(*model.Counts) int64) bool {
	now, ever := averages(s, s.Counts, count)
	return now.Exceeds(ever)
}

// exceeds reports whether something happens on a node far more often than its baseline says.
func exceeds(v *rule.View, n *model.Node, b *rule.Baseline, count func(*model.Counts) int64) bool {
	now, ever := averages(n.Sample, total(v, n), count)
	return b.IsExceeded(n.ID, now, ever)
}

// noteProven tells a baseline that a node has its symptom, and reports whether the symptom exceeds it.
func noteProven(v *rule.View, n *model.Node, b *rule.Baseline, count func(*model.Counts) int64) bool {
	now, ever := averages(n.Sample, total(v, n), count)
	return now.Events > 0 && b.Note(n.ID, v.At, now, ever)
}

// noteCalm tells a baseline the average of each node that lacks the symptom, or has it as usual. A cluster without
// clients shows nothing of what they usually do.
func (all measures) noteCalm(v *rule.View, b *rule.Baseline, count func(*model.Counts) int64) {
	if v.Past.Writes.PerSecond.V < judge.BusyRate {
		return
	}
	for _, n := range v.Servers() {
		if !n.Up() || !b.WantsCalm(n.ID, v.At) || n.Sample.Counts == nil || tooEarly(n) {
			continue
		}
		isSuspicious := func(m *measure) bool {
			t := m.over(n.Sample, &v.Past.Node(n.ID).Counted)
			return t.suspicious()
		}
		now, ever := averages(n.Sample, total(v, n), count)
		if now.Seconds > 0 && (!slices.ContainsFunc(all, isSuspicious) || !b.IsExceeded(n.ID, now, ever)) {
			b.NoteCalm(n.ID, v.At, ever)
		}
	}
}

func cutCount(c *model.Counts) int64 { return c.Of[model.CountCut] }

func unaskedRollbacks(c *model.Counts) int64 {
	return c.Of[model.CountRollbacks] - c.Of[model.CountAskedRollbacks]
}

// habitualFailures returns how many failures a second may be expected ones, if their rate is the usual one: writes that
// got as far as their row, of clients that also commit.
func habitualFailures(s *model.Sample, c *model.Counts) float64 {
	failed := min(unaskedRollbacks(c), c.RowsInserted)
	if failed <= 0 || mayExceedRowLimit(s, c) {
		return 0
	}
	succeeded := max(c.Of[model.CountCommits], c.Of[model.CountAskedCommits])
	if !s.Status.Galera() {
		succeeded = max(succeeded, c.Of[model.CountWrites]-failed)
	}
	if float64(failed) > failuresPerCommit(s, c, failed)*float64(succeeded) {
		return 0
	}
	return float64(failed) / c.Span.Seconds()
}

// failuresPerCommit returns how many failures for each commit can pass for a habit. Many can only with a sign that the
// application makes up for them: an INSERT that fails is followed by an UPDATE.
func failuresPerCommit(s *model.Sample, c *model.Counts, failed int64) float64 {
	const madeUpFor, dropped = 1.5, 0.45 // at 0.5 for each commit, every third write fails
	const nearlyAll = 0.9
	followedUp := float64(ownWrites(s, c)-c.Inserts) >= nearlyAll*float64(failed)
	givesUp := 2*c.Of[model.CountAskedRollbacks] > failed
	if followedUp && !givesUp {
		return madeUpFor
	}
	return dropped
}

// mayExceedRowLimit reports whether enough rows were changed for most failures to be at wsrep_max_ws_rows.
func mayExceedRowLimit(s *model.Sample, c *model.Counts) bool {
	limit, failed := model.ParseNum(variable(s, "wsrep_max_ws_rows")).V, unaskedRollbacks(c)
	return limit > 0 && failed > 0 && 4*c.Of[model.CountRows] >= limit*failed // a binary log counts each twice
}

// asHabit makes a finding a notice that follows the state of the nodes.
func asHabit(f *model.Finding) {
	f.Level, f.Kind = model.LevelNotice, model.KindForecast
	f.Title += ", near the average since its start"
	f.Do = append(f.Do,
		"If the application does this on purpose, nothing is wrong. If the rate rises, this becomes a warning.")
}
