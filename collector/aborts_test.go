package collector

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

func TestALogIsReadForAbortsOnlyWhileItGetsThem(t *testing.T) {
	for name, c := range map[string]struct {
		setting       string
		growth, reads int64
		err           error
	}{
		"calm": {"ON", 0, 0, nil}, "not logged": {"OFF", 1, 0, nil}, "logged": {"ON", 1, 10, nil}, "refused": {"ON", 1, 3, errors.New("no")},
	} {
		synctest.Test(t, func(t *testing.T) {
			var reads int64
			aborts := source.Aborts(func(context.Context, *model.Node) (source.LogNews, error) {
				return func(context.Context) (string, *time.Location, error) { reads++; return "", time.UTC, c.err }, nil
			})
			a := newAssembler(t.Context(), New(Options{Sources: []source.Source{aborts}}))
			for second := range int64(100) {
				sample := &model.Sample{Slow: model.Slow{Variables: &model.Variables{Values: map[string]string{"wsrep_log_conflicts": c.setting}}}}
				sample.Status.BFAborts = model.N(7 + second*c.growth)
				n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: sample}
				a.sources.Fill(&model.Snapshot{At: time.Now(), Nodes: []*model.Node{n}})
				a.sources.Start()
				if synctest.Wait(); len(a.callbacks) > 0 {
					(<-a.callbacks)()
				}
				time.Sleep(time.Second)
			}
			if reads != c.reads {
				t.Errorf("%s: %d reads", name, reads)
			}
		})
	}
}
