package statements

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestTheNumberOfDeadlocksIsExactOnlyIfItIsOnEveryNode(t *testing.T) {
	node := func(d model.Deadlocks) *model.Node {
		return &model.Node{Sample: &model.Sample{Slow: model.Slow{Deadlocks: &d}}}
	}
	zero := model.N(0)
	for name, c := range map[string]struct {
		model.Deadlocks
		total   int64
		partial bool
	}{
		"no counter":       {model.Deadlocks{}, 0, true},
		"none in the text": {model.Deadlocks{Total: zero, Partial: true}, 0, false},
		"a cut text":       {model.Deadlocks{Total: zero, Partial: true, Unreadable: true}, 0, true},
		"only in the text": {model.Deadlocks{Total: zero, Partial: true, Uncounted: 2}, 2, true},
	} {
		s := &model.Snapshot{Nodes: []*model.Node{node(model.Deadlocks{Total: zero}), node(c.Deadlocks)}}
		if got := sumDeadlocks(s); got.total != c.total || got.partial != c.partial {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
