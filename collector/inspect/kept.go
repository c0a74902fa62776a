package inspect

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// keptPlan is the plan of a running call. Once ProxySQL refuses its statement, there is no other.
type keptPlan struct {
	db, text, rawJSON string
	json              bool
	plan              model.Explanation
}

// keepPlans reads both forms of a statement's plan, and keeps those of a running call.
func (i *Inspector) keepPlans(ctx context.Context, n *model.Node, p model.Process, o planOptions) error {
	const mostKept = 8
	for _, json := range []bool{true, false} {
		o.json = json
		x, err := i.planOn(ctx, n, p, o)
		if err != nil || !x.Out.Live {
			return err
		}
		i.mu.Lock()
		i.kept = slices.Insert(i.kept, 0, keptPlan{x.db, x.Text, x.rawJSON, json, *x.Out})
		i.kept = i.kept[:min(len(i.kept), mostKept)]
		i.mu.Unlock()
	}
	return nil
}

// recallPlan reports whether it has put a kept plan into the result.
func (i *Inspector) recallPlan(x *Explainer) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	same := x.calls()
	for _, k := range i.kept {
		if k.json == x.json && k.db == x.db && same(k.text) {
			x.Text, x.cut, x.rawJSON, *x.Out = k.text, false, k.rawJSON, k.plan
			x.Out.Source = "of a call before the query rule, " + time.Since(k.plan.At).Round(time.Second).String() + " ago"
			return true
		}
	}
	return false
}
