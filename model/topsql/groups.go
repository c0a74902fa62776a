package topsql

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// Groups adds up the work of accounts, client hosts, schemas or tables over the last Window. It samples the process
// lists, and takes the differences of the servers' summaries where snapshots have them. It is not safe for concurrent use.
type Groups struct {
	Sorter
	now   time.Time
	nodes map[string]*groupNode
}

// NewGroups makes an empty Groups.
func NewGroups(by By) *Groups {
	return &Groups{Sorter: Sorter{By: by}, nodes: make(map[string]*groupNode)}
}

type groupNode struct {
	uuid     string
	uptime   int64
	last     time.Time      // the newest sample
	summary  *model.Summary // the newest, unless it is older than Window
	early    map[model.Who]float64
	sampled  []groupStep
	counted  []groupStep
	profiled bool
}

// groupStep is the work between two samples, or two readings.
type groupStep struct {
	end    time.Time
	span   time.Duration
	work   map[model.Who]model.Work
	total  float64 // seconds; a statement counts once, however many tables it names
	glance bool
}

// Now returns the time of the newest snapshot.
func (g *Groups) Now() time.Time { return g.now }

// Add records a snapshot. Repeated or older ones are ignored.
func (g *Groups) Add(s *model.Snapshot) {
	if !s.At.After(g.now) {
		return
	}
	g.now = s.At
	nodes := make(map[string]*groupNode, len(s.Nodes))
	for _, node := range s.Nodes {
		if !node.Up() {
			continue
		}
		n, sample := g.nodes[node.ID], node.Sample
		if n == nil || n.uuid != sample.Server.UUID || sample.Status.Uptime.Or(n.uptime) < n.uptime {
			n = &groupNode{uuid: sample.Server.UUID}
		}
		nodes[node.ID], n.uptime = n, sample.Status.Uptime.Or(n.uptime)
		g.sample(n, sample)
		n.count(*sample.Slow.Summary(g.By.Subject()), s.At)
		old := func(step groupStep) bool { return s.At.Sub(step.end) >= Window }
		n.sampled, n.counted = slices.DeleteFunc(n.sampled, old), slices.DeleteFunc(n.counted, old)
	}
	g.nodes = nodes
}

// sample gives the time since the last sample to whoever runs a statement now.
func (g *Groups) sample(n *groupNode, s *model.Sample) {
	step := groupStep{end: s.At, glance: s.Processes.Glance, work: make(map[model.Who]model.Work)}
	profiled := profileOf(s) != nil
	if profiled && !n.profiled { // one of the earlier samples would outweigh a hundred of these
		n.sampled, n.last = nil, time.Time{}
	}
	n.profiled = profiled
	for _, m := range momentsAfter(s, n.last, nil) {
		span := m.At.Sub(n.last)
		n.last = m.At
		if span > maxGap || s.Processes.Error != "" {
			continue
		}
		step.span += span
		for i := range m.Calls {
			p := &m.Calls[i].Process
			if !p.Active() || threads.OfConsole(p, s) { // our own statements keep time with the samples
				continue
			}
			step.total += span.Seconds()
			for _, who := range g.statement(p) {
				step.work[who] = model.Work{model.FigureTime: model.R(step.work[who][model.FigureTime].V + span.Seconds())}
			}
		}
	}
	if step.span > 0 {
		n.sampled = append(n.sampled, step)
	}
}

// count records what has grown since the last reading.
func (n *groupNode) count(now *model.Summary, at time.Time) {
	if now == nil || at.Sub(now.At) > Window {
		n.summary, n.counted = nil, nil
		return
	}
	before, early := n.summary, n.early
	if before != nil && !now.At.After(before.At) {
		return
	}
	n.summary, n.early = now, make(map[model.Who]float64)
	if before == nil || now.Source == "" || now.Source != before.Source {
		n.counted = nil
		return
	}
	step := groupStep{end: now.At, span: now.At.Sub(before.At), work: make(map[model.Who]model.Work)}
	for who, work := range now.Work {
		was, known := before.Work[who]
		if !known && before.Cut {
			continue
		}
		grown, reset := workSince(work, was)
		if reset {
			n.counted = nil
			return
		}
		// Counters have a statement only once it has ended. One that ends during a reading is in neither part of it, and
		// the next reading makes up for that.
		if spent := &grown[model.FigureTime]; spent.Known {
			spent.V += now.Clients[who].Elapsed - before.Clients[who].Elapsed - early[who]
			if spent.V < 0 && early[who] == 0 {
				n.early[who] = -spent.V
			}
			spent.V = max(spent.V, 0)
		}
		if slices.ContainsFunc(grown[:], func(v model.Real) bool { return v.V > 0 }) {
			step.work[who] = grown
		}
	}
	n.counted = append(n.counted, step)
}

// workSince returns the growth of counters, and whether they were reset.
func workSince(now, before model.Work) (grown model.Work, reset bool) {
	for i := range now {
		if now[i].Known {
			grown[i] = model.R(now[i].V - before[i].V)
		}
	}
	// The sums over live threads are not read at one instant, and may fall a little.
	for i := range grown {
		reset = reset || now[i].V < before[i].V/2
		grown[i].V = max(grown[i].V, 0)
	}
	return grown, reset
}

// perSecond returns the rates of the steps that end after from, with that of the total, and the time that they cover.
func perSecond(steps []groupStep, from time.Time) (rates map[model.Who]model.Work, total float64, span time.Duration) {
	steps = slices.DeleteFunc(slices.Clone(steps), func(step groupStep) bool { return !step.end.After(from) })
	for _, step := range steps {
		span += step.span
	}
	rates = make(map[model.Who]model.Work)
	for _, step := range steps {
		total += step.total / span.Seconds()
		for who, work := range step.work {
			sum := rates[who]
			for i := range work {
				sum[i].V += work[i].V / span.Seconds()
			}
			rates[who] = sum
		}
	}
	return rates, total, span
}
