package symptom

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Some applications always exit without a goodbye, or try an INSERT and go on if the row exists. Counters cannot tell
// that from a fault. So what a server is used to is a notice with its rate, and only a change is a warning.

// A counter has grown if it exceeds the server's own average by one of these factors.
const (
	grownBySecond    = 5 // the load of a day varies less
	grownByStatement = 3
)

// habitNamedWithin is long enough after connecting for a trend to be proven.
const habitNamedWithin = 10 * time.Second

// hasGrown reports whether something happens far more often in a span than it has since the server started.
func hasGrown(s *model.Sample, c *model.Counts, count func(*model.Counts) int64) bool {
	now, ever := float64(count(c)), float64(count(&model.Counts{Of: c.Ever}))
	exceeds := func(factor, perNow, perEver float64) bool { return now*perEver >= factor*ever*perNow }
	return exceeds(grownBySecond, c.Span.Seconds(), float64(s.Status.Uptime.V)) ||
		exceeds(grownByStatement, float64(c.Of[model.CountStatements]), float64(c.Ever[model.CountStatements]))
}

func cutCount(c *model.Counts) int64 { return c.Of[model.CountCut] }

func unaskedRollbacks(c *model.Counts) int64 {
	return c.Of[model.CountRollbacks] - c.Of[model.CountAskedRollbacks]
}

// habitualFailures returns how many failures a second may be expected ones: writes that got as far as their row, at the
// usual rate, of clients that also commit.
func habitualFailures(s *model.Sample, c *model.Counts) float64 {
	const failuresPerCommit = 1.5 // an INSERT that fails is followed by an UPDATE
	failed := min(unaskedRollbacks(c), c.RowsInserted)
	if failed <= 0 || mayExceedRowLimit(s, c) || hasGrown(s, c, unaskedRollbacks) {
		return 0
	}
	succeeded := max(c.Of[model.CountCommits], c.Of[model.CountAskedCommits])
	if !s.Status.Galera() {
		succeeded = max(succeeded, c.Of[model.CountWrites]-failed)
	}
	if float64(failed) > failuresPerCommit*float64(succeeded) {
		return 0
	}
	return float64(failed) / c.Span.Seconds()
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
	f.Do = append(f.Do, "If the application does this on purpose, nothing is wrong. If the rate rises, this becomes a warning.")
}
