package changes

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
)

// period is the sums of the time on one side of the moment, from snapshots or from the history.
type period struct {
	seconds    float64 // that statements were watched, without the pauses of a recording
	mayMiss    bool    // a statement can have run without being listed
	counted    bool    // the servers counted calls and errors
	statements []use
	accounts   map[string]*accountUse
	rates      map[nodeRate]*series
	watched    [Steps]float64 // seconds
}

func newPeriod() *period {
	return &period{accounts: map[string]*accountUse{}, rates: map[nodeRate]*series{}}
}

// use is what one statement did in a period.
type use struct {
	*topsql.Row
	usage   topsql.Usage
	partial bool // its text may be only the start
	loads   [Steps]float64
}

// accountUse is what one account did in a period.
type accountUse struct {
	longterm.Account
	busy [Steps]float64 // seconds
}

func (p *period) addAccounts(all []longterm.Account, step int) {
	for _, a := range all {
		if p.accounts[a.Name] == nil {
			p.accounts[a.Name] = &accountUse{}
		}
		sum := p.accounts[a.Name]
		sum.Seconds, sum.Sightings = sum.Seconds+a.Seconds, sum.Sightings+a.Sightings
		sum.Calls, sum.Failed = sum.Calls+a.Calls, sum.Failed+a.Failed
		sum.busy[step] += float64(a.Seconds)
	}
}

// graph returns values for the steps that were watched.
func (p *period) graph(value func(step int) float64) []model.Real {
	points := make([]model.Real, Steps)
	for step, seconds := range p.watched {
		if seconds > 0 {
			points[step] = model.R(value(step))
		}
	}
	return points
}

// series adds up weighted values by the step of the graph.
type series struct{ sum, weight [Steps]float64 }

func (p *period) addRate(node string, metric metrics.Metric, step int, value, weight float64) {
	key := nodeRate{node, metric}
	if p.rates[key] == nil {
		p.rates[key] = &series{}
	}
	p.rates[key].sum[step] += value * weight
	p.rates[key].weight[step] += weight
}

// mean returns the average and the graph.
func (s *series) mean() (mean float64, graph []model.Real) {
	var sum, weight float64
	for i, w := range s.weight {
		sum, weight = sum+s.sum[i], weight+w
		graph = append(graph, model.Real{V: s.sum[i] / max(w, 1e-9), Known: w > 0})
	}
	return sum / max(weight, 1e-9), graph
}

func stepOf(at, from, to time.Time) int {
	return max(0, min(int(Steps*at.Sub(from).Seconds()/max(to.Sub(from).Seconds(), 1e-9)), Steps-1))
}
