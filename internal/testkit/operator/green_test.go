package operator

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

// symptoms are the rules that state what clients experience. All others are causes, and may be missing.
var symptoms = []string{
	"nobody-serves", "not-serving", "writes-stay", "logins-refused", "clients-wait", "statements-fail", "no-writes",
	"silent", "nobody-answers", "deadlocks",
}

// grace is how long clients may suffer before the verdict has to show it: a calm console reads performance_schema every
// 20 s, the first of these spans may show too little, and a symptom takes some seconds to confirm.
const grace = 30 * time.Second

// moment is a snapshot, and how long the simulated clients had suffered by then.
type moment struct {
	*model.Snapshot
	suffered time.Duration
}

// TestTheVerdictIsNotOKWhileClientsSuffer plays each scenario, with a random mishap on top, and judges its snapshots again
// without each cause rule that had a say.
func TestTheVerdictIsNotOKWhileClientsSuffer(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	suffering := 0
	for i, scenario := range testkit.ShortSample(demo.Scenarios()) {
		random := rand.New(rand.NewPCG(*seed, uint64(i)))
		options := demo.Options{Scenario: scenario.Name, Seed: random.Uint64(), Portless: true, Threads: 20}
		options.Flavour = []model.Flavour{group.MariaDB, group.PXC}[random.IntN(2)]
		mishap := randomMishap(random)
		var moments []moment
		synctest.Test(t, func(t *testing.T) { moments = watchScenario(t, options, mishap) })
		for _, missing := range causesIn(moments) {
			d := diagnosis.Without(missing)
			for _, m := range moments {
				s := *m.Snapshot
				if d.Next(&s); m.suffered < grace {
					continue
				}
				if suffering++; s.Headline.Level < model.LevelWarning {
					t.Errorf("seed %d, %s on %s, %+v, without %q: after %v %v: %s",
						*seed, scenario.Name, options.Flavour, mishap, missing, m.suffered, s.Headline.Level, s.Headline.Text)
					break
				}
			}
		}
	}
	if suffering < testkit.ShortCount(1000) {
		t.Errorf("only %d snapshots with suffering clients", suffering)
	}
}

func randomMishap(random *rand.Rand) demo.Action {
	all := []demo.Action{
		{Do: demo.LockOut, Value: 1 + 20*random.Float64()},
		{Do: demo.Fail, Value: 300 + 300*random.Float64()},
		{Do: demo.WriteLocal, Value: 1 + 20*random.Float64()},
		{Do: demo.Stick, Value: float64(2 + random.IntN(20)), Text: fmt.Sprintf("state %d", random.Uint32())},
	}
	a := all[random.IntN(len(all))]
	a.Node = fmt.Sprintf("db%d", 1+random.IntN(3))
	return a
}

// watchScenario returns the snapshots of a scenario's first 72 seconds. The mishap comes late, if all is well by then.
func watchScenario(t *testing.T, options demo.Options, mishap demo.Action) (moments []moment) {
	t.Helper()
	const length, mishapAt = 72 * time.Second, 38 * time.Second
	ctx, cancel := context.WithTimeout(t.Context(), length)
	defer cancel()
	c, err := demo.Start(ctx, options)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	defer time.AfterFunc(mishapAt, func() {
		if !c.Unserved() { // or else it would begin to show only when the scenario's trouble ends
			_ = c.Do(mishap) // its node may be down
		}
	}).Stop()
	col := collector.New(collector.Options{Seeds: c.Addresses(), Driver: c.Driver, Resolve: demo.NoSuchHost})
	go col.Run(ctx)
	served := time.Now()
	for s := range col.Snapshots() {
		if !c.Unserved() {
			served = s.At
		}
		moments = append(moments, moment{s, s.At.Sub(served)})
	}
	return moments
}

// causesIn returns the cause rules that found something, after "" for none.
func causesIn(moments []moment) []string {
	ids := []string{""}
	for _, m := range moments {
		for i := range m.Findings {
			f := &m.Findings[i]
			if f.Kind != model.KindStanding && !slices.Contains(symptoms, f.Rule) && !slices.Contains(ids, f.Rule) {
				ids = append(ids, f.Rule)
			}
		}
	}
	return ids
}
