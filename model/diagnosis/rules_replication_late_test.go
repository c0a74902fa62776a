package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
)

// lateFor diagnoses db2 with a lag that starts at seconds and changes by the given amount each second.
func lateFor(seconds, by int64, beside ...*model.Node) *model.Snapshot {
	d := newDiagnosis(replication.Rules)
	var s *model.Snapshot
	for i := range int64(8) {
		l := from("db1")
		l.Behind = model.N(seconds + i*by)
		n := plain("db2", l)
		n.Sample.Slow.Replication.At = modeltest.Noon.Add(time.Duration(i) * time.Second)
		s = &model.Snapshot{At: n.Sample.Slow.Replication.At, Nodes: append([]*model.Node{plain("db1"), n}, beside...)}
		d.Next(s)
	}
	return s
}

func lag(s *model.Snapshot) *model.Finding {
	if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "replica-lags" }); i >= 0 {
		return &s.Findings[i]
	}
	return &model.Finding{}
}

func TestALagThatShrinksIsMilderThanOneThatGrows(t *testing.T) {
	for name, c := range map[string]struct {
		seconds, by int64
		beside      []*model.Node
		level       model.Level
	}{
		"hardly late":                   {40, 1, nil, model.LevelOK},
		"late, and growing":             {120, 1, nil, model.LevelWarning},
		"late, and shrinking":           {300, -20, nil, model.LevelNotice},
		"very late, and shrinking":      {3000, -100, nil, model.LevelWarning},
		"hours late, and growing":       {8000, 30, nil, model.LevelCritical},
		"hours late, beside a cluster":  {8000, 30, []*model.Node{modeltest.Synced("db7", "db7")}, model.LevelWarning},
		"hours late, and nearly steady": {8000, 0, nil, model.LevelCritical},
	} {
		if f := lag(lateFor(c.seconds, c.by, c.beside...)); f.Level != c.level {
			t.Errorf("%s: %s %q", name, f.Level, f.Title)
		} else if f.Rule != "" {
			checkTitle(t, name, f, "db2 db1")
		}
	}
}

// lateWith makes a late replica with these threads.
func lateWith(keyless []string, rows ...model.Process) *model.Node {
	l := from("db1")
	l.Behind = model.N(120)
	n := plain("db2", l)
	n.Sample.Slow.Replication.Keyless = keyless
	for i := range rows {
		rows[i].ID, rows[i].User = uint64(i+1), "system user"
	}
	modeltest.AddThreads(n, rows...)
	return n
}

func TestALagNamesWhatHoldsTheApplierUp(t *testing.T) {
	worker := func(state, query string) model.Process {
		return model.Process{Command: "Slave_worker", State: state, Query: query, Time: 20 * time.Second}
	}
	const change, finds, turn = "update t set a = 1", "Update_rows_log_event::find_row()", "Waiting for prior transaction to commit"
	locked := lateWith(nil, worker(finds, change))
	locked.Sample.Processes.Rows = append(locked.Sample.Processes.Rows, model.Process{ID: 28, User: "app", Host: "web1:4000", Command: "Sleep", Time: time.Minute})
	locked.Sample.Status.RowLockWaits = model.N(1)
	locked.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: modeltest.Noon}, Waits: []model.LockWait{{Waiter: 1, Blocker: 28, Kind: model.LockRow, Object: "shop.t"}}}
	huge := lateWith(nil, worker("Write_rows_log_event::write_row()", change))
	huge.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: modeltest.Noon}, Rows: []model.Transaction{{Thread: 1, Modified: 250_000}}}
	for name, c := range map[string]struct {
		node  *model.Node
		facts string
	}{
		"row lock":         {locked, "28"},
		"huge transaction": {huge, "250000"},
		"no primary key":   {lateWith([]string{"shop.log"}, worker(finds, change)), "shop.log"},
		"metadata lock":    {lateWith(nil, worker("Waiting for table metadata lock", "ALTER TABLE t ADD b INT")), "db2"},
		"schema change":    {lateWith(nil, worker("copy to tmp table", "ALTER TABLE t ADD b INT")), "db2"},
		"commit order":     {lateWith(nil, worker(turn, ""), worker(turn, ""), worker(finds, change)), "2 3"},
		"no visible cause": {lateWith(nil, worker("Slave has read all relay log; waiting for more updates", "")), "db2 2m0s db1"},
	} {
		f := lag(diagnoseLinks(8, plain("db1"), c.node))
		checkTitle(t, name, f, c.facts)
		if (f.Thread != 0) != (c.node == locked) {
			t.Errorf("%s: thread %d is to be killed", f.Title, f.Thread)
		}
	}
}
