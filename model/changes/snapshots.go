package changes

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/topsql"
)

// remembered is a period of which there are snapshots.
type remembered struct {
	from, to time.Time
	readings map[string]readings // by the ID of each node that answered
}

// readings are the times of a node's first and last digests within a period.
type readings struct{ first, last time.Time }

func remember(past Past, from, to time.Time) *remembered {
	r := &remembered{from: from, to: to, readings: map[string]readings{}}
	for s := range past(from, to) {
		for _, n := range s.Nodes {
			if n.Up() {
				r.readings[n.ID] = r.readings[n.ID].with(n.Sample.Slow.Digests, from)
			}
		}
	}
	return r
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
func (r *remembered) countable() bool {
	for _, read := range r.readings {
		if !read.last.After(read.first) {
			return false
		}
	}
	return len(r.readings) > 0
}

// period adds it up. Counts are taken from the first reading to the last, so that none reaches across the moment.
func (r *remembered) period(past Past, counted bool) *period {
	p, top, course := newPeriod(), topsql.NewPeriod(), topsql.NewCourse(Steps)
	top.Past, p.counted = !counted, counted
	// Samples are taken for each step. Counters need the whole period, so the first has no baseline for them.
	sampled, counts := longterm.Accounts{From: r.to.Add(time.Hour)}, longterm.Accounts{From: r.from}
	step, finished := 0, map[string]bool{}
	endStep := func() {
		course.EndStep(top, step)
		p.addAccounts(sampled.Take(0), step)
	}
	for s := range past(r.from, r.to) {
		if now := stepOf(s.At, r.from, r.to); now > step {
			endStep()
			step = now
		}
		interval := cmp.Or(s.Interval, time.Second)
		p.watched[step] += interval.Seconds()
		p.addRates(s.Nodes, step)
		sampled.Add(s, interval)
		counts.Add(s, 0)
		r.dropOtherDigests(s, counted, finished)
		top.Add(s)
	}
	endStep()
	p.addTop(top, course)
	for _, a := range counts.Take(p.seconds) {
		p.addAccounts([]longterm.Account{{Name: a.Name, Calls: a.Calls, Failed: a.Failed}}, step)
	}
	return p
}

func (r *remembered) dropOtherDigests(s *model.Snapshot, counted bool, finished map[string]bool) {
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		d, read := n.Sample.Slow.Digests, r.readings[n.ID]
		if !counted || d == nil || d.At.Before(read.first) || finished[n.ID] {
			n.Sample.Slow.Digests = nil
			continue
		}
		finished[n.ID] = d.At.Equal(read.last)
	}
}

func (p *period) addTop(top *topsql.Top, course *topsql.Course) {
	p.seconds, p.mayMiss = top.Covered().Seconds(), top.MayMiss()
	rows := top.Rows(false)
	for i := range rows {
		r := &rows[i]
		u := use{Row: r, usage: r.All.Usage(p.seconds), partial: r.All.AtMost && !r.Whole}
		copy(u.loads[:], course.Loads[r.Text])
		p.statements = append(p.statements, u)
	}
}

func (p *period) addRates(nodes []*model.Node, step int) {
	for metric := range leastChange {
		sum := model.Real{Known: slices.Contains(summed, metric)}
		for _, n := range nodes {
			if !n.Up() {
				continue
			}
			v := metric.Of(n)
			sum.V, sum.Known = sum.V+v.V, sum.Known && v.Known
			if v.Known {
				p.addRate(n.Name, metric, step, v.V, 1)
			}
		}
		if sum.Known {
			p.addRate("", metric, step, sum.V, 1)
		}
	}
}
