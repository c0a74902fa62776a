package alter

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/indexadvice"
)

func TestASampleIsNoReasonToDropAnIndex(t *testing.T) {
	o := &Order{Before: &Timing{Load: 0.7, Sampled: true}}
	o.Index = ddl.Index{Name: "new"}
	caught := &Timing{Load: 0.33, Sampled: true}
	used := &indexadvice.Advice{Read: 10, Steps: []indexadvice.Step{{Index: "new"}}}
	for want, proof := range map[string]Proof{CodeUnproven: {Timing: caught}, CodeCheap: {Timing: caught, Plan: used}} {
		if got := proof.Judge(o); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestWhatAnIndexHasDone(t *testing.T) {
	o := &Order{Before: &Timing{Rows: model.N(100_000), Load: 30}}
	o.Index = ddl.Index{Name: "new"}
	plan := func(index string, rows int64) *indexadvice.Advice {
		return &indexadvice.Advice{Read: rows, Steps: []indexadvice.Step{{Index: index}}}
	}
	for name, c := range map[string]struct {
		Proof
		want string
	}{
		"few rows":                   {Proof{Plan: plan("new", 25)}, CodeCheap},
		"too quick to be seen":       {Proof{}, CodeCheap},
		"ignored, and killed early":  {Proof{Plan: plan("old", 100_000), Timing: &Timing{Load: 1}}, CodeIgnored},
		"used in vain":               {Proof{Plan: plan("new", 90_000), Timing: &Timing{Load: 1}}, CodeNotCheap},
		"the counters contradict it": {Proof{Plan: plan("new", 25), Timing: &Timing{Rows: model.N(99_000)}}, CodeNotCheap},
		"as busy, without a plan":    {Proof{Timing: &Timing{Load: 25}}, CodeNotCheap},
	} {
		if got := c.Judge(o); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
