package operator

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/routing"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

func TestARollingRestartRaisesNoAlarmAboutTheBalancers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// Pooled clients would really stay on a backup whenever the writer donates.
		a := simulateWith(t, &Incident{Seed: 1}, demo.Options{Balancing: group.Balancing{Balancers: 2, OneWriter: true}})
		defer func() { _ = a.Close() }()
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
		defer cancel()
		f := &fronted{simulated: a, t: t, ctx: ctx}
		bystander, err := f.Console(ctx)
		actiontest.Must(t, err)
		defer bystander.stop()
		f.roll(func(string, string) {})
		sleep(ctx, 30*time.Second)
		synctest.Wait()
		drains := 0
		for _, e := range bystander.Runner.Latest().Events {
			aboutBalancers := slices.ContainsFunc(routing.Rules, func(r rule.Rule) bool { return r.ID == e.Rule })
			if e.Kind == model.EventFinding && (aboutBalancers || e.Rule == "rejects-queries") && e.Level > model.LevelNotice {
				t.Errorf("%s: %s", e.Rule, e.Text)
			}
			if e.Kind == model.EventFinding && e.Rule == "drained" {
				drains++
			}
		}
		if drains == 0 {
			t.Error("no drain was seen")
		}
	})
}
