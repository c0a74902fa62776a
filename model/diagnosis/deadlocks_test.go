package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// deadlocking gives db2 some deadlocks within a span that ended a while ago.
func deadlocking(count int64, span, ago time.Duration) change {
	return func(_ int, _, b, _ *model.Node) {
		at := b.Sample.At.Add(-ago)
		b.Sample.Slow.Deadlocks = &model.Deadlocks{
			Total: model.N(900), Bursts: []model.DeadlockBurst{{From: at.Add(-span), To: at, Count: count}},
			Seen: []model.Deadlock{
				{At: at, Times: 40, Streak: 1, Parties: []model.DeadlockParty{{Normal: "DO ?"}}},
				{At: at, Times: 4, Streak: 4, Parties: []model.DeadlockParty{
					{User: "app", Normal: "delete from carts where id = ?", Table: "shop.carts", Index: "PRIMARY", Victim: true},
					{User: "job", Normal: "update stock set n = ?", Table: "shop.stock", Index: "PRIMARY"},
				}},
			},
		}
	}
}

func TestDeadlocksAreJudgedByTheirShareAndNameTheirStatements(t *testing.T) {
	busy, storm := counting(1, nil), counting(1, counted{model.CountDeadlocks: 8})
	broken := counting(1, counted{model.CountRollbacks: 400})
	for name, c := range map[string]struct {
		do   change
		want string
	}{
		"one an hour":               {together(busy, deadlocking(1, 0, 20*time.Second)), ""},
		"over for a minute":         {together(busy, deadlocking(25, 25*time.Second, 61*time.Second)), ""},
		"few among many commits":    {together(busy, deadlocking(25, 50*time.Second, 0)), "notice deadlocks"},
		"a burst that is over":      {together(busy, deadlocking(25, time.Second, 30*time.Second)), "notice deadlocks"},
		"a storm is told once":      {together(storm, deadlocking(80, 10*time.Second, 0)), "warning deadlocks"},
		"other errors stay in view": {together(broken, deadlocking(6, 50*time.Second, 0)), "warning statements-fail, notice deadlocks"},
	} {
		if got := ids(diagnosed(Rules(), 12, c.do)); got != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
	f := findingOf(diagnosed(Rules(), 12, together(storm, deadlocking(80, 10*time.Second, 0))), "deadlocks")
	checkTitle(t, "", f, "80 db2 delete carts update stock")
	checkTexts(t, f)
}

func TestAFreshDeadlockMakesACheckWaitForTheNext(t *testing.T) {
	for ago, pending := range map[time.Duration]bool{time.Second: true, 20 * time.Second: false} {
		if s := diagnosed(Rules(), 12, deadlocking(1, 0, ago)); s.Pending != pending || s.Suspected > model.LevelNotice {
			t.Errorf("%s ago: pending %t, suspected %v", ago, s.Pending, s.Suspected)
		}
	}
}

func TestATransactionThatIsAbortedAndFailsCertificationIsLostOnce(t *testing.T) {
	both := func(_ int, a, b, c *model.Node) {
		allOf(func(n *model.Node) { n.Rates.LocalCommits = model.R(1) }, a, b, c)
		a.Rates.CertFailures, a.Rates.BFAborts = model.R(6), model.R(6)
	}
	if got := ids(diagnosed(Rules(), 12, both)); got != "notice conflicts" { // 12 a second would be a warning
		t.Error(got)
	}
}
