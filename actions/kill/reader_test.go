package kill

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// On a starved server, a statement after BEGIN can be old enough to be listed, and still lack its transaction.
func TestAStormInAutocommitSparesWhatMayBeInATransaction(t *testing.T) {
	const stalled, early, late = 300 * time.Millisecond, "Opening tables", "Sending data"
	absent, listed := examined{inTransaction: model.Off}, examined{listed: true}
	for name, c := range map[string]struct {
		state  string
		age    time.Duration
		status examined   // what InnoDB's status showed
		row    model.Flag // what INNODB_TRX showed after that
		want   reason
	}{
		"it began one between the readings": {late, stalled, absent, model.On, inTransaction},
		"the list is an old one":            {late, stalled, listed, model.Unknown, unsorted},
		"it has not reached its tables":     {early, stalled, absent, model.Unknown, unsorted},
		"it is stuck before its tables":     {early, time.Minute, absent, model.Unknown, none},
		"it reads no table of InnoDB":       {late, stalled, absent, model.Unknown, none},
		"it is in autocommit":               {late, stalled, listed, model.Off, none},
	} {
		copyOf := &thread{Thread: threads.Thread{Process: &model.Process{State: c.state, Time: c.age}}, examined: c.status}
		copyOf.written = model.N(0)
		copyOf.sortBy(c.row, true)
		if got := (&Survey{MostAutocommit: true}).sparesStatement(copyOf); got != c.want {
			t.Errorf("%s: got %q, want %q", name, reasonTexts[got], reasonTexts[c.want])
		}
	}
}
