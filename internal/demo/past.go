package demo

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
)

// Past is 90 days of the shop as a recorder would have summed them up: a daily and a weekly rhythm, growth, gaps, a
// few incidents, and ten changes. The same seed gives the same past.
type Past struct {
	End     time.Time
	Nodes   []string
	Changes []PastChange // the oldest first

	seed    uint64
	gaps    []time.Time // each lasts some hours
	outages []time.Time
}

// PastChange is a deploy that changed a statement for good, or else an Edit.
type PastChange struct {
	At        time.Time
	Change    topsql.Change
	Statement string
	Account   string
	Edit      *longterm.Edit

	template *group.Template
	factor   float64
}

// Past returns the days before the cluster's start.
func (c *Cluster) Past() *Past {
	c.mu.Lock()
	defer c.mu.Unlock()
	var names []string
	for _, n := range c.engine.Nodes {
		if !n.Arbitrator {
			names = append(names, n.Name)
		}
	}
	return NewPast(1, c.engine.Clock(), names)
}

// NewPast draws a past that ends at a time.
func NewPast(seed uint64, end time.Time, nodes []string) *Past {
	group.FillTemplates()
	p, random := &Past{End: end, Nodes: nodes, seed: seed}, rand.New(rand.NewPCG(seed, 0))
	within := func(days int) time.Time {
		return end.Add(-longterm.Day - time.Duration(random.Int64N(int64(days)*int64(longterm.Day)))).Truncate(time.Hour)
	}
	for range 4 {
		p.gaps, p.outages = append(p.gaps, within(88)), append(p.outages, within(40).Add(17*time.Minute))
	}
	var busy []*group.Template
	for _, i := range random.Perm(len(group.Templates)) {
		if t := &group.Templates[i]; t.Rate() >= 10 {
			busy = append(busy, t)
		}
	}
	kinds := []topsql.Change{topsql.Busier, topsql.Slower, topsql.Failing, topsql.Appeared}
	for i := range 10 {
		c := PastChange{At: within(85)}
		if i >= 7 {
			c.Edit = p.drawEdit(c.At, i, random)
		} else {
			c.template, c.Change = busy[i%len(busy)], kinds[random.IntN(len(kinds))]
			c.Statement, c.Account = sqltext.Normalise(c.template.Digest), c.template.User()
			c.factor = 8 + 32*random.Float64()
		}
		p.Changes = append(p.Changes, c)
	}
	slices.SortFunc(p.Changes, func(a, b PastChange) int { return a.At.Compare(b.At) })
	return p
}

func (p *Past) drawEdit(at time.Time, kind int, random *rand.Rand) *longterm.Edit {
	e := &longterm.Edit{From: at, To: at.Add(20 * time.Second), Nodes: []string{p.Nodes[random.IntN(len(p.Nodes))]}}
	switch kind % 3 {
	case 0:
		e.Setting, e.Was, e.Is = "max_connections", "151", strconv.Itoa(300+100*random.IntN(5))
	case 1:
		e.Setting, e.Was, e.Is, e.Nodes = "version", "10.11.14-MariaDB", "10.11.19-MariaDB", p.Nodes
	default:
		e.Statement = sqltext.Normalise("ALTER TABLE orders ADD COLUMN gift_note VARCHAR(200)")
	}
	return e
}

// Read implements longterm.Source.
func (p *Past) Read(ctx context.Context, q longterm.Query) (all []longterm.Interval, err error) {
	from := slices.MaxFunc([]time.Time{q.From, p.End.Add(-longterm.Kept)}, time.Time.Compare)
	to := slices.MinFunc([]time.Time{q.To, p.End}, time.Time.Compare)
	for at := from.Add(time.Minute - 1).Truncate(time.Minute); !at.Add(time.Minute).After(to) && ctx.Err() == nil; {
		step := time.Minute
		for _, longer := range []time.Duration{time.Hour, longterm.Day} {
			if longer <= q.Step && at.Truncate(longer).Equal(at) && !at.Add(longer).After(to) {
				step = longer
			}
		}
		if in, recorded := p.Interval(at, step); recorded {
			all = append(all, in)
		}
		at = at.Add(step)
	}
	return all, ctx.Err()
}

// Interval returns a minute, an hour or a day, unless it lies in a gap.
func (p *Past) Interval(from time.Time, length time.Duration) (in longterm.Interval, recorded bool) {
	if length > time.Hour {
		var hours []longterm.Interval
		for at := from; at.Before(from.Add(length)); at = at.Add(time.Hour) {
			if hour, recorded := p.Interval(at, time.Hour); recorded {
				hours = append(hours, hour)
			}
		}
		return longterm.Sum(hours), len(hours) > 0
	}
	for i, gap := range p.gaps {
		if !from.Before(gap) && from.Before(gap.Add(time.Duration(2+i*i*4)*time.Hour)) {
			return in, false
		}
	}
	seconds := float32(length.Seconds())
	in = longterm.Interval{From: from.UTC(), To: from.Add(length).UTC(), Watched: seconds}
	random := rand.New(rand.NewPCG(p.seed, uint64(from.Unix()))) //nolint:gosec // It is after 1970.
	traffic := p.traffic(from) * (1 + 0.05*random.NormFloat64())
	in.Covered = seconds
	p.addStatements(&in, traffic, random)
	p.addValues(&in, traffic)
	p.addEvents(&in)
	if from.Truncate(longterm.Day).Equal(from) {
		grown := int64(from.Sub(p.End.Add(-longterm.Kept)).Hours())
		in.Tables = map[string]int64{
			"shop.orders": 9<<30 + grown*3<<20, "shop.cart_items": 4<<30 + grown<<20, "shop.products": 600 << 20,
		}
		for _, bytes := range in.Tables {
			in.DataBytes += bytes
		}
	}
	return in, true
}

// traffic is 1 at a usual time of the last week.
func (p *Past) traffic(at time.Time) float64 {
	day := 1 + 0.6*math.Sin((float64(at.UTC().Hour())-8)/24*2*math.Pi)
	week := [...]float64{0.55, 1.3, 1.15, 1.1, 1.1, 1.05, 0.7}[at.UTC().Weekday()]
	return day * week * (1 - 0.003*p.End.Sub(at).Hours()/24)
}

// addStatements has today's figures at the end: a change is the way to them.
func (p *Past) addStatements(in *longterm.Interval, traffic float64, random *rand.Rand) {
	for i := range group.Templates {
		t := &group.Templates[i]
		calls := t.Rate() * float64(len(p.Nodes)) * float64(in.Covered) * traffic * (1 + 0.05*random.NormFloat64())
		each, failing := t.Took/1000*(0.9+0.1*traffic)*(1+0.05*random.NormFloat64()), 0.0
		for _, c := range p.Changes {
			switch before := in.From.Before(c.At); {
			case c.template != t:
			case before && c.Change == topsql.Busier:
				calls /= c.factor
			case before && c.Change == topsql.Slower:
				each /= c.factor
			case before && c.Change == topsql.Appeared:
				calls = 0
			case !before && c.Change == topsql.Failing:
				failing = c.factor / 400
			}
		}
		if calls <= 0 {
			continue
		}
		s := longterm.Statement{
			Text: sqltext.Normalise(t.Digest), Schema: t.Schema, Calls: float32(calls), Seconds: float32(calls * each),
			Failed: float32(calls * failing), Examined: float32(calls) * float32(t.Examined),
			Changed: float32(calls) * float32(t.Affected), Accounts: []string{t.User()},
		}
		for _, name := range p.Nodes {
			s.Nodes = append(s.Nodes, longterm.NodeTime{Name: name, Seconds: s.Seconds / float32(len(p.Nodes))})
		}
		in.Statements = append(in.Statements, s)
		in.Accounts = append(in.Accounts, longterm.Account{
			Name: t.User(), Seconds: s.Seconds, Sightings: s.Seconds, Calls: s.Calls, Failed: s.Failed,
		})
	}
	in.Work = longterm.SumWork([]longterm.Interval{*in})
}

// Each hour has its peak in the same minute.
const peakOffset, peakFactor = 23 * time.Minute, 1.2

func (p *Past) addValues(in *longterm.Interval, traffic float64) {
	var all longterm.Statement
	for _, s := range in.Statements {
		all.Calls, all.Seconds, all.Failed = all.Calls+s.Calls, all.Seconds+s.Seconds, all.Failed+s.Failed
		all.Examined, all.Changed = all.Examined+s.Examined, all.Changed+s.Changed
	}
	each := func(sum float32) float64 { return float64(sum/in.Covered) / float64(len(p.Nodes)) }
	cpu, age := 0.2*traffic, p.End.Sub(in.From).Hours()/24
	means := map[metrics.Metric]float64{
		metrics.Questions: each(all.Calls), metrics.Replicated: each(all.Changed), metrics.Failed: each(all.Failed),
		metrics.Received: each(all.Changed) * float64(len(p.Nodes)-1), metrics.RowsRead: each(all.Examined),
		metrics.Running: each(all.Seconds), metrics.Active: each(all.Seconds), metrics.Connections: 30 + 10*traffic,
		metrics.CPU: cpu, metrics.ServerCores: 0.9 * cpu * group.Cores, metrics.DiskTime: 0.12 * traffic,
		metrics.DiskBusy: 0.12 * traffic, metrics.AppliersBusy: 0.08 * traffic, metrics.LockWaits: 0.05 * traffic * traffic,
		metrics.CommitTime: 0.6 + 0.2*traffic, metrics.DiskUsed: 0.3 - 0.0013*age,
		metrics.Paused: 0, metrics.PauseCaused: 0, metrics.RecvQueue: 0, metrics.Conflicts: 0,
	}
	values := longterm.Values{}
	for m, mean := range means {
		v := longterm.Value{Mean: float32(mean), Seconds: in.Watched}
		if in.Watched > 60 {
			v.Peak, v.PeakAt = v.Mean*peakFactor, in.From.Add(peakOffset).Unix()
		}
		if m == metrics.DiskUsed {
			v.Peak = min(v.Peak, v.Mean)
		}
		values[m.String()] = v
	}
	in.Nodes = map[string]longterm.Values{}
	for _, name := range p.Nodes {
		in.Nodes[name] = values
	}
	if in.Watched > 60 {
		from := in.From.Add(peakOffset)
		in.Busiest = &longterm.Interval{From: from, To: from.Add(time.Minute), Watched: 60}
		in.Busiest.Work = longterm.Work{Covered: in.Covered, Statements: in.Statements}
		p.addValues(in.Busiest, traffic*peakFactor)
		in.Busiest.Work = longterm.Work{}
	}
}

func (p *Past) addEvents(in *longterm.Interval) {
	has := func(at time.Time) bool { return !at.Before(in.From) && at.Before(in.To) }
	for _, c := range p.Changes {
		if c.Edit != nil && has(c.At) {
			in.Edits = append(in.Edits, *c.Edit)
		}
	}
	for i, at := range p.outages {
		if !has(at) {
			continue
		}
		node := p.Nodes[i%len(p.Nodes)]
		e := model.Event{
			At: at, Kind: model.EventFinding, Level: model.LevelWarning, Lasted: time.Duration(20+9*i) * time.Second,
			Rule: "flow-control", Text: node + " is slowing down all writes", Marks: []model.Mark{},
		}
		if i%2 == 0 {
			e.Level, e.Rule, e.Text = model.LevelCritical, "no-writes", "No write succeeds: "+node+" holds them up"
			in.Stopped += float32(e.Lasted.Seconds())
		}
		in.Incidents = append(in.Incidents, e)
	}
}
