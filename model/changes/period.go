package changes

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
)

// period is the sums of the time on one side of the moment.
type period struct {
	from, to time.Time
	readings map[string]readings // by the ID of each node that answered
	top      *topsql.Top
	course   *topsql.Course
	looks    series // counts the snapshots
	accounts map[string]*series
	rates    map[nodeRate]*series
}

// readings are the times of a node's first and last digests within a period.
type readings struct{ first, last time.Time }

// series adds up values by the step of the graph.
type series struct {
	sum, count [Steps]float64
	calls      float64
}

func (s *series) add(step int, value float64) {
	s.sum[step] += value
	s.count[step]++
}

// mean returns the average and the graph, over as many values as counts has.
func (s *series) mean(counts *series) (mean float64, graph []model.Real) {
	var sum, count float64
	for i, n := range counts.count {
		sum, count = sum+s.sum[i], count+n
		graph = append(graph, model.Real{V: s.sum[i] / max(n, 1), Known: n > 0})
	}
	return sum / max(count, 1), graph
}

func seriesOf[K comparable](all map[K]*series, key K) *series {
	if all[key] == nil {
		all[key] = &series{}
	}
	return all[key]
}

func newPeriod(past Past, from, to time.Time) *period {
	p := &period{
		from: from, to: to, readings: map[string]readings{}, top: topsql.NewPeriod(), course: topsql.NewCourse(Steps),
		accounts: map[string]*series{}, rates: map[nodeRate]*series{},
	}
	for s := range past(from, to) {
		for _, n := range s.Nodes {
			if n.Up() {
				p.readings[n.ID] = p.readings[n.ID].with(n.Sample.Slow.Digests, from)
			}
		}
	}
	return p
}

func (r readings) with(d *model.Digests, from time.Time) readings {
	if d == nil || len(d.Rows) == 0 || d.At.Before(from) {
		return r
	}
	if r.first.IsZero() {
		r.first = d.At
	}
	r.last = d.At
	return r
}

// countable reports whether every node has two readings of its digests.
func (p *period) countable() bool {
	for _, r := range p.readings {
		if !r.last.After(r.first) {
			return false
		}
	}
	return len(p.readings) > 0
}

// read adds up the period. Counts are taken from the first reading to the last, so that none reaches across the moment.
func (p *period) read(past Past, counted bool) {
	p.top.Past = !counted
	step, finished := 0, map[string]bool{}
	for s := range past(p.from, p.to) {
		now := min(int(Steps*s.At.Sub(p.from)/p.to.Sub(p.from)), Steps-1)
		if now > step {
			p.course.EndStep(p.top, step)
			step = now
		}
		p.looks.add(step, 1)
		p.addRates(s.Nodes, step)
		for _, n := range s.Nodes {
			if !n.Up() {
				continue
			}
			p.addAccounts(n.Sample, step, s.Interval)
			d, r := n.Sample.Slow.Digests, p.readings[n.ID]
			if !counted || d == nil || d.At.Before(r.first) || finished[n.ID] {
				n.Sample.Slow.Digests = nil
				continue
			}
			finished[n.ID] = d.At.Equal(r.last)
		}
		p.top.Add(s)
	}
	p.course.EndStep(p.top, step)
}

func (p *period) addAccounts(s *model.Sample, step int, interval time.Duration) {
	for i := range s.Processes.Rows {
		thread := &s.Processes.Rows[i]
		if !thread.Active() || thread.Query == "" || threads.OfConsole(thread, s) {
			continue
		}
		account := seriesOf(p.accounts, thread.User)
		account.add(step, 1)
		if thread.Time < max(interval, time.Second) || account.calls == 0 { // An older call was seen before.
			account.calls++
		}
	}
}

// seconds is the time that the snapshots stand for, without the pauses of a recording.
func (p *period) seconds() float64 { return p.top.Covered().Seconds() }
