package topsql

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// Kind distinguishes the rows that are not statements.
type Kind uint8

// The kinds.
const (
	Statement Kind = iota
	Left           // overflow of the server's digest table
	Others         // overflow of our own table
)

// Trend is how a digest's load compares with the minutes before.
type Trend int8

// The trends.
const (
	Falling Trend = iota - 1
	Steady
	Rising
)

// Node describes the source of a node's figures.
type Node struct {
	ID, Name string
	Source   Source
	Why      string        // why it is not performance_schema, or why there is nothing
	Grant    string        // the privilege that is missing, where one is
	Pending  bool          // its digests are asked for, and have not arrived yet
	Partial  bool          // statements that run in several schemas are counted in some of them only
	Profiled bool          // it is sampled at random moments, many times a second
	Live     bool          // the window has data
	Load     float64       // threads busy on average in the window
	Samples  int64         // samples in the window; with digests, of prepared statements only
	Chain    time.Duration // time since the last gap
	Whole    time.Duration // time since statements were last read truncated; 0: never
	Left     model.Real    // 0..1: the share of the digest table's overflow row, since the start
}

// Numbers are a digest's figures on one node or on all.
type Numbers struct {
	Node      string  // ID; empty: all nodes
	Load      float64 // threads that run it on average, working or waiting
	Total     time.Duration
	Waited    time.Duration // for locks and the group, on top of Total, where that was seen
	Share     model.Real    // 0..1 of the load of the node or of the cluster
	Margin    model.Real    // of Share: two standard errors of the sampling, 0 when counted
	Calls     model.Real
	Rate      model.Real // calls per second
	Failed    float64    // calls per second that end with an error; samples show none
	AtLeast   bool       // Calls and Rate are lower bounds
	Mean      model.Real // seconds
	AtMost    bool       // Mean is an upper bound
	Max       time.Duration
	P95       time.Duration // 0: not known
	Examined  model.Real    // rows per second
	Sent      model.Real
	Affected  model.Real
	PerSent   model.Real // rows examined for each row sent
	Outlier   bool       // the last mean is far above the digest's own means before
	UsualMean model.Real // seconds: the average of those means
	Source    Source
	sampled   int64
	variance  float64 // of Load
	examined  int64
	sent      int64
	ended     time.Duration
	finished  int64
}

// Row is one digest.
type Row struct {
	Kind      Kind
	Text      string // normal form
	Schemas   []string
	Accounts  []string // that samples saw run it; a short statement may have none
	Example   string   // a statement with its literals, as seen; may be empty
	ExampleOf string   // the node it ran on
	ExampleDB string   // its default database
	Whole     bool     // Example is not truncated
	Template  string   // the statement with placeholders, as a server would accept it; may be empty
	All       Numbers
	Nodes     []Numbers // of the nodes where it ran, the busiest first
	Unranked  bool      // it was seen in too few samples: its share and its place are chance
	Trend     Trend
	Before    model.Real    // the load in the minutes before
	New       time.Duration // how long ago it was first seen, if that makes it new; else 0
	Age       time.Duration // the same, new or not; a lower bound if it was only sampled
}

// Key identifies a digest.
func (r *Row) Key() string {
	return [...]string{"", "\x00left", "\x00others"}[r.Kind] + r.Text
}

// Sources describes the source of each node's figures.
func (t *Top) Sources() []Node {
	slot := t.slot()
	out := make([]Node, len(t.nodes))
	for i, n := range t.nodes {
		cover := n.cover.sum(slot)
		o := Node{
			ID: n.id, Name: n.name, Source: n.source, Why: n.why, Grant: n.grant, Live: cover.Total > 0,
			Samples: cover.Samples, Chain: t.now.Sub(n.chain), Pending: n.pending, Profiled: !n.profiled.IsZero(),
		}
		if !n.glanced.IsZero() {
			o.Whole = max(t.now.Sub(n.glanced), time.Nanosecond)
		}
		var since, left time.Duration
		for _, u := range n.uses {
			if cover.Total > 0 {
				m := u.ring.sum(slot)
				o.Load += m.elapsed().Seconds() / cover.Total.Seconds()
			}
			o.Partial = o.Partial || u.lacksSchemas()
			since += u.since.Total
			if u.digest.kind == Left {
				left += u.since.Total
			}
		}
		if n.source == FromDigests && since > 0 {
			o.Left = model.R(left.Seconds() / since.Seconds())
		}
		out[i] = o
	}
	return out
}

// span is the time that the sums since the start cover.
func (n *topNode) span() time.Duration {
	if n.source == FromDigests {
		if n.oldest == 0 {
			return time.Duration(n.uptime.Or(0)) * time.Second
		}
		return n.oldest
	}
	return n.watched
}

// Live reports whether the window has any data yet.
func (t *Top) Live() bool {
	slot := t.slot()
	for _, n := range t.nodes {
		if c := n.cover.sum(slot); c.Total > 0 {
			return true
		}
	}
	return false
}

// Watched returns the time since the first snapshot.
func (t *Top) Watched() time.Duration { return t.now.Sub(t.started) }

// Rows returns the digests active in the window, busiest first and unranked last. With since, it covers all time: since
// server start for performance_schema, since the first snapshot for sampling.
func (t *Top) Rows(since bool) []Row {
	sums := make(map[*topNode]Measure, len(t.nodes))
	slot := t.slot()
	for _, n := range t.nodes {
		sums[n] = n.sum(slot, since)
	}
	all := 0.0
	for n, m := range sums {
		all += load(&m, n.covered(slot), n.span(), since)
	}
	out := make([]Row, 0, len(t.digests)+2)
	add := func(d *topDigest) {
		if r, ok := t.row(d, slot, since, sums, all); ok {
			out = append(out, r)
		}
	}
	for _, d := range t.digests {
		add(d)
	}
	add(t.left)
	add(t.others)
	slices.SortFunc(out, func(a, b Row) int {
		ranked := lists.FalseFirst(a.Unranked, b.Unranked)
		return cmp.Or(ranked, cmp.Compare(b.All.Load, a.All.Load), cmp.Compare(a.Key(), b.Key()))
	})
	return out
}

func (n *topNode) covered(slot int64) time.Duration { return n.cover.widened(slot, n.widened).Total }

// sum totals a node's digests.
func (n *topNode) sum(slot int64, since bool) Measure {
	var all Measure
	for _, u := range n.uses {
		m := u.measure(slot, since)
		all.add(&m, 1)
	}
	return all
}

func (u *topUse) measure(slot int64, since bool) Measure {
	m, covered := u.since, u.node.span()
	if !since {
		m, covered = u.ring.widened(slot, u.node.widened), u.node.covered(slot)
	}
	countedElsewhere := u.split && !u.node.profiled.IsZero()
	if since {
		countedElsewhere = u.part
	}
	if countedElsewhere || u.lightMonitoring(&m, covered) {
		return Measure{}
	}
	return m
}

// load is how many threads were busy with it on average.
func load(m *Measure, covered, span time.Duration, since bool) float64 {
	if since {
		covered = span
	}
	if covered <= 0 {
		return 0
	}
	return m.elapsed().Seconds() / covered.Seconds()
}

func (t *Top) row(d *topDigest, slot int64, since bool, sums map[*topNode]Measure, all float64) (Row, bool) {
	r := Row{Kind: d.kind, Text: d.text, Schemas: d.schemas, Example: d.example, ExampleOf: d.sampled, ExampleDB: d.database}
	r.Whole, r.Template, r.Accounts = d.whole, d.template, d.accounts
	for _, u := range d.uses {
		sum, here := sums[u.node]
		m := u.measure(slot, since)
		if !here || (m.elapsed() <= 0 && m.Calls <= 0) {
			continue
		}
		r.Nodes = append(r.Nodes, u.numbers(&m, &sum, slot, since))
	}
	if len(r.Nodes) == 0 {
		return r, false
	}
	slices.SortStableFunc(r.Nodes, func(a, b Numbers) int { return cmp.Compare(b.Load, a.Load) })
	r.All, r.Age = combine(r.Nodes, all), t.age(d)
	onlySampled := r.All.sampled > 0 && !r.All.Examined.Known
	r.Unranked = onlySampled && r.All.sampled < minSamples && r.All.Max < time.Second // a long call is no chance hit
	if d.kind != Statement || r.Unranked {
		return r, true
	}
	if d.uses[0].node.widened == 0 { // a wider window overlaps the minutes that it would be compared with
		t.trend(&r, d, slot)
	}
	// A statement that sampling could have missed until now is not new.
	if !onlySampled || t.samplesOf(r.All.Load, d.first.Sub(t.started)) >= minSamples {
		r.New = min(t.newcomer(d), r.Age)
	}
	return r, true
}

// samplesOf returns how many samples a load gives in a time. Only one reading a tick is certain: profiles come and go.
func (t *Top) samplesOf(load float64, in time.Duration) float64 {
	return load * in.Seconds() / t.interval.Seconds()
}

// numbers derives a digest's figures from m; sum is the node's total.
func (u *topUse) numbers(m, sum *Measure, slot int64, since bool) Numbers {
	n := u.node
	covered := n.covered(slot)
	if since {
		covered = n.span()
	}
	out := Numbers{
		Node: n.id, Source: n.source, Load: load(m, covered, covered, false), Total: m.Total, Waited: m.Waited, Max: m.Max, sampled: m.Samples,
		Calls: model.R(float64(m.Calls)), Rate: model.R(float64(m.Calls) / covered.Seconds()), Outlier: u.outlier && !since,
	}
	if m.Failed > 0 {
		out.Failed = float64(m.Failed) / covered.Seconds()
	}
	if sum.elapsed() > 0 {
		out.Share = model.R(m.elapsed().Seconds() / sum.elapsed().Seconds())
		out.Margin = model.R(0)
	}
	if m.Finished > 0 {
		out.Mean = model.R(m.Ended.Seconds() / float64(m.Finished))
		out.ended, out.finished = m.Ended, m.Finished
	}
	if u.means > 1 {
		out.UsualMean = model.R(u.mean)
	}
	// Samples miss nearly all calls of a short statement, so their number says nothing.
	onlySampled := m.Samples > 0 && m.Sampled >= m.elapsed()
	if onlySampled && m.Max < time.Second {
		out.Rate = model.Real{}
	}
	if n.source == FromSamples {
		out.AtLeast, out.AtMost = true, true
		out.Margin = model.R(margin(m.Samples, sum.Samples))
		whole := load(sum, covered, covered, false)
		sigma := out.Margin.V / 2 * whole
		out.variance = sigma * sigma
		return out
	}
	out.Max, out.P95, out.AtLeast = max(u.max, m.Max), u.p95, u.lacksSchemas() || !u.counted || m.missed > 0
	if m.Samples > 0 {
		out.sampledToo(m, sum, load(sum, covered, covered, false))
	}
	if !u.counted || onlySampled {
		return out // sampling yields no row counts
	}
	out.setRows(m, covered)
	return out
}

// lacksSchemas reports whether some of the digest's rows, of which each schema has one, may not have been read.
func (u *topUse) lacksSchemas() bool {
	return u.node.partial && (u.node.merged || len(u.digest.schemas) > 1)
}

// sampledToo turns counts into bounds when prepared statements were sampled. The standard error of k samples is √k; two
// are added, as in margin.
func (t *Numbers) sampledToo(m, sum *Measure, whole float64) {
	t.AtLeast, t.AtMost = true, true
	part := m.Sampled.Seconds() / max(sum.elapsed().Seconds(), m.Sampled.Seconds())
	t.Margin = model.R(min(2*part*math.Sqrt(float64(m.Samples+2))/float64(m.Samples), 1))
	sigma := t.Margin.V / 2 * whole
	t.variance = sigma * sigma
}

// margin returns two standard errors of the share k/n. Two hits and two misses are added (Agresti and Coull), so that
// small samples do not look certain.
func margin(k, n int64) float64 {
	p := float64(k+2) / float64(n+4)
	return 2 * math.Sqrt(p*(1-p)/float64(n+4))
}

// combine sums the figures of all nodes; all is the cluster's load.
func combine(nodes []Numbers, all float64) Numbers {
	var out Numbers
	variance, ended := 0.0, time.Duration(0)
	plus := func(to *model.Real, v model.Real) {
		if v.Known {
			*to = model.R(to.V + v.V)
		}
	}
	for i := range nodes {
		n := &nodes[i]
		out.Load += n.Load
		out.Failed += n.Failed
		out.Total += n.Total
		out.Waited += n.Waited
		plus(&out.Calls, n.Calls)
		plus(&out.Rate, n.Rate)
		plus(&out.Examined, n.Examined)
		plus(&out.Sent, n.Sent)
		plus(&out.Affected, n.Affected)
		out.AtLeast = out.AtLeast || n.AtLeast
		out.AtMost = out.AtMost || n.AtMost
		out.Outlier = out.Outlier || n.Outlier
		out.Max, out.P95 = max(out.Max, n.Max), max(out.P95, n.P95)
		out.Source = max(out.Source, n.Source)
		out.examined += n.examined
		out.sent += n.sent
		out.sampled += n.sampled
		ended += n.ended
		out.finished += n.finished
		variance += n.variance
	}
	if all > 0 {
		out.Share = model.R(min(out.Load/all, 1))
		out.Margin = model.R(2 * math.Sqrt(variance) / all)
	}
	if out.finished > 0 {
		out.Mean = model.R(ended.Seconds() / float64(out.finished))
	}
	if out.sent > 0 {
		out.PerSent = model.R(float64(out.examined) / float64(out.sent))
	}
	return out
}

// A trend needs this many slots before the window, and a change by this ratio.
const (
	trendSlots = 12
	trendRatio = 1.5
	trendLeast = 0.01 // of the cluster's load, or a thread in a hundred
)

// Form returns a statement's normal form; for a truncated one, that of the complete statement if known.
func (t *Top) Form(query string) string {
	form := sqltext.Normalise(query)
	if t == nil {
		return form
	}
	if d := t.cut[form]; d != nil {
		return d.text
	}
	return form
}

// Threads are the threads of a snapshot that run a digest's statement now.
func (t *Top) Threads(s *model.Snapshot, key string) []threads.Thread {
	var out []threads.Thread
	for place, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			running := p.Active() && p.Query != ""
			if running && (t.Form(p.Query) == key || t.sampledAs(n, p, key)) {
				out = append(out, threads.Thread{Node: n, Place: place, Process: p})
			}
		}
	}
	slices.SortStableFunc(out, func(a, b threads.Thread) int { return cmp.Compare(b.Time, a.Time) })
	return out
}

func (t *Numbers) setRows(m *Measure, covered time.Duration) {
	t.examined, t.sent = m.Examined, m.Sent
	for _, rows := range []struct {
		to *model.Real
		v  int64
	}{{&t.Examined, m.Examined}, {&t.Sent, m.Sent}, {&t.Affected, m.Affected}} {
		*rows.to = model.R(float64(rows.v) / covered.Seconds())
	}
	if m.Sent > 0 {
		t.PerSent = model.R(float64(m.Examined) / float64(m.Sent))
	}
}
