package diagnosis

import (
	"cmp"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// passesOn has the first of eight clients hold a row, and leave after each turn but the last.
func passesOn(turns int, locked int64, holderRuns string) change {
	const turn = 15 // seconds
	return func(second int, _, b, _ *model.Node) {
		passed := min(second/turn, turns-1)
		held, first := time.Duration(second-passed*turn+3)*time.Second, uint64(100+passed)
		holder := model.Process{ID: first, User: "web", Host: "web1:1", Command: "Sleep", Time: held}
		if holderRuns != "" {
			holder.Command, holder.State, holder.Query = "Query", "User sleep", holderRuns
		}
		now := model.Reading{At: b.Sample.At}
		locks := &model.Locks{Reading: now}
		open := &model.Transactions{Reading: now, Rows: []model.Transaction{
			{Thread: first, State: "RUNNING", Age: held, Modified: locked, Locked: locked},
		}}
		modeltest.AddThreads(b, holder)
		for id := first + 1; id < first+8; id++ {
			modeltest.AddThreads(b, model.Process{
				ID: id, User: "web", Host: "web1:2", Command: "Query", State: "Updating", Time: held + 20*time.Second,
				Query: "UPDATE stock SET n = n - 1 WHERE id = 1",
			})
			open.Rows = append(open.Rows, model.Transaction{Thread: id, State: "LOCK WAIT", Age: held})
			locks.Waits = append(locks.Waits, model.LockWait{
				Kind: model.LockRow, Waiter: id, Blocker: first, Age: held + 20*time.Second,
			})
		}
		b.Sample.Status.RowLockWaits, b.Sample.Slow.Locks, b.Sample.Slow.Transactions = model.N(7), locks, open
	}
}

func TestAHolderIsOfferedForAKillOnlyIfThatWouldCure(t *testing.T) {
	const report = "SELECT SUM(n), SLEEP(30) FROM stock"
	for name, c := range map[string]struct {
		do      change
		seconds int
		want    string
	}{
		"one that hangs":                  {passesOn(1, 1, ""), 25, rule.KillConnection},
		"checkouts in turn":               {passesOn(9, 1, ""), 25, ""},
		"one that hangs after its turn":   {passesOn(2, 1, ""), 70, rule.KillConnection},
		"a job":                           {passesOn(1, 500, report), 25, rule.KillConnection},
		"a job that returns":              {passesOn(9, 500, report), 25, model.StopStatement},
		"a job that returns, and is idle": {passesOn(9, 500, ""), 25, rule.KillConnection},
	} {
		s, got := diagnosed(Rules(), c.seconds, c.do), ""
		for _, f := range s.Findings {
			got = cmp.Or(got, f.Action)
		}
		if got != c.want || s.Headline.Level < model.LevelWarning {
			t.Errorf("%s: the action is %q, want %q: %s", name, got, c.want, s.Headline.Text)
		}
	}
}
