package db

import (
	"strconv"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestDeadlocksAreReadOnlyWhenThereMayBeNews(t *testing.T) {
	now := time.Now()
	ago := func(d time.Duration) LastRead { return LastRead{At: now.Add(-d), Took: time.Millisecond} }
	mariaDB, mySQL := server(model.FlavourMariaDB, 101100, model.Off), server(model.FlavourPXC, 80042, model.On)
	for name, c := range map[string]struct {
		server *model.Server
		grown  int64
		last   LastRead
		due    bool
	}{
		"a cold start":            {mariaDB, 0, LastRead{}, true},
		"a calm day":              {mariaDB, 0, ago(24 * time.Hour), false},
		"the counter grew":        {mariaDB, 1, ago(time.Hour), true},
		"just after a deadlock":   {mariaDB, 0, LastRead{At: now.Add(-time.Second), Volatile: true}, true},
		"no status variable":      {mySQL, 0, ago(deadlocksInterval), true},
		"none, and read recently": {mySQL, 0, ago(5 * time.Second), false},
	} {
		s := &model.Sample{At: now, Server: *c.server, Counts: &model.Counts{At: now, Span: 10 * time.Second}}
		s.Counts.Of[model.CountDeadlocks] = c.grown
		if got := Deadlocks.Cadence.Due(false, s, c.last, now); got != c.due {
			t.Errorf("%s: due is %t", name, got)
		}
	}
}

func TestOnlyFailedWritesAreSuspectedOfConflicts(t *testing.T) {
	now := time.Now()
	known := []model.Suspect{{Text: "COMMIT", Errors: 2, At: now}, {Text: "DELETE FROM `old`", Errors: 90, At: now.Add(-time.Hour)}}
	got := addSuspects(known, []model.Tally{
		{Name: "COMMIT", Failed: 3},
		{Name: "SELECT * FROM `missing`", Failed: 50},
		{Name: "UPDATE `fine`", Count: 9},
		{Name: "SELECT * FROM `t` FOR UPDATE", Failed: 7},
	}, now)
	if len(got) != 2 || got[0].Errors != 7 || got[1].Errors != 5 || known[0].Errors != 2 {
		t.Errorf("%+v", got)
	}
}

func TestALateSuspectOvertakesThoseThatFailLess(t *testing.T) {
	const late = "UPDATE late SET a = ?"
	var all []model.Suspect
	now := time.Now()
	for i := range maxSuspects {
		all = addSuspects(all, []model.Tally{{Name: "UPDATE t" + strconv.Itoa(i) + " SET a = ?", Failed: 20}}, now)
	}
	for range 3 {
		all = addSuspects(all, []model.Tally{{Name: late, Failed: 10}}, now)
	}
	if all[0].Text != late || all[0].Errors != 30 {
		t.Errorf("got %+v first, want %q with 30 errors", all[0], late)
	}
}
