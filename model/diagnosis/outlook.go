package diagnosis

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// Forecasts and remarks on the setup compare all nodes, and what they judge changes slowly. In a large cluster they are
// renewed only now and then, except at the start, when a one-shot command waits for them.
const (
	largeCluster  = 20 // nodes
	eagerTicks    = 35
	forecastTicks = 5
)

// outlook remembers the forecasts about the home cluster.
type outlook struct {
	ticks int
	last  map[string][]model.Finding // by rule
}

func (o *outlook) next() {
	if o.ticks%forecastTicks == 0 {
		o.last = map[string][]model.Finding{}
	}
	o.ticks++
}

// find runs a rule, unless its last findings still stand.
func (o *outlook) find(r *rule.Rule, v *rule.View) []model.Finding {
	urgent := r.Kind != model.KindForecast && r.Kind != model.KindStanding
	if urgent || v.LinkedCluster != "" || len(v.Nodes) < largeCluster || o.ticks <= eagerTicks {
		return r.Find(v)
	}
	found, known := o.last[r.ID]
	if !known {
		found = r.Find(v)
		o.last[r.ID] = found
	}
	return found
}
