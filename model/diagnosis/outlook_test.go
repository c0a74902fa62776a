package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

func TestOnlyForecastsOfALargeClusterRest(t *testing.T) {
	const later = 4 * forecastTicks
	for _, c := range []struct {
		kind        model.Kind
		nodes, runs int
	}{
		{model.KindForecast, largeCluster, eagerTicks + later/forecastTicks},
		{model.KindForecast, largeCluster - 1, eagerTicks + later},
		{model.KindFault, largeCluster, eagerTicks + later},
		{model.KindExposed, largeCluster, eagerTicks + later},
	} {
		runs := 0
		r := &rule.Rule{ID: "counted", Kind: c.kind, Find: func(*rule.View) []model.Finding {
			runs++
			return make([]model.Finding, 1)
		}}
		v := &rule.View{Snapshot: &model.Snapshot{Nodes: make([]*model.Node, c.nodes)}}
		var o outlook
		for tick := range eagerTicks + later {
			o.next()
			if len(o.find(r, v)) != 1 {
				t.Fatalf("%+v: the finding is missing at tick %d", c, tick)
			}
		}
		if runs != c.runs {
			t.Errorf("%+v: it ran %d times", c, runs)
		}
	}
}
