package kill

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/innodb"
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

func TestAStatusThatIsCutShortProvesNothingOfWhatItLeavesOut(t *testing.T) {
	for name, c := range map[string]struct {
		status innodb.Status
		want   model.Num
	}{
		"whole":     {innodb.Status{}, model.N(0)},
		"cut short": {innodb.Status{Partial: true}, model.Num{}},
		"listed":    {innodb.Status{Partial: true, Transactions: []innodb.Transaction{{Thread: 7, Modified: 2}}}, model.N(2)},
	} {
		read := &reading{threads: []thread{runs("id = 1")}}
		if read.noteWritten(&c.status); read.threads[0].written != c.want {
			t.Errorf("%s: it has changed %+v rows, want %+v", name, read.threads[0].written, c.want)
		}
	}
}
