package topsql

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/threads"
)

// runningStatement is a statement as last sampled.
type runningStatement struct {
	*model.Process
	use *topUse
	// truncated is its own part of use, for as long as only its first 100 characters are known.
	truncated *topUse
}

// scan is one pass over a node's process list.
type scan struct {
	slot    int64
	step    time.Duration // since the previous scan; 0 after a gap
	waiting map[uint64]bool
	seen    map[uint64]runningStatement
	sampled int64
	glance  bool // statements are truncated
}

func (t *Top) scanThreads(n *topNode, s *model.Sample) {
	g := scan{slot: slotOf(t.now), step: s.At.Sub(n.last), waiting: waiters(s), seen: n.spare, glance: s.Processes.Glance}
	if n.last.IsZero() || g.step > maxGap {
		g.step = 0
	}
	if n.source == FromSamples && (g.step == 0 || !n.chained) {
		n.markGap(t.now)
	}
	t.glance = g.glance
	if g.glance {
		n.glanced = t.now
	}
	for i := range s.Processes.Rows {
		if p := &s.Processes.Rows[i]; p.Active() && p.Query != "" && !threads.OwnThread(p, s) {
			t.addThread(n, p, &g)
		}
	}
	if g.step > 0 {
		n.finishScan(&g)
	}
	n.running, n.spare = g.seen, n.running
	clear(n.spare) // it points into the previous sample
}

// finishScan accounts for the time since the previous scan.
func (n *topNode) finishScan(g *scan) {
	c := n.cover.at(g.slot)
	c.Samples += g.sampled
	if n.source == FromSamples {
		c.Total += g.step
		n.watched += g.step
	}
	for _, was := range n.running { // those not seen again have ended
		if n.samples(was.Process) {
			was.use.finishSampled(g.slot, was.Time+g.step)
		}
	}
}

// samples reports whether sampling is the only source for a statement. MariaDB's digests omit prepared statements;
// MySQL's include them.
func (n *topNode) samples(p *model.Process) bool {
	return n.source == FromSamples || n.source == FromDigests && !n.whole && p.Command == "Execute"
}

func (t *Top) addThread(n *topNode, p *model.Process, g *scan) {
	before, again := n.running[p.ID]
	if again = again && p.Continues(before.Process); again {
		delete(n.running, p.ID)
	}
	now := t.attribute(n, p, g, before, again)
	g.seen[p.ID] = now
	waits := g.waiting[p.ID] || strings.HasPrefix(p.State, "Waiting for")
	if n.samples(p) && g.step > 0 && !waits {
		g.sampled++
	}
	if !again {
		before.Process = nil
	}
	n.countThread(now.use, p, before.Process, g, waits)
	if now.truncated != nil {
		n.countThread(now.truncated, p, before.Process, g, waits)
	}
}

// attribute finds the digest of a thread's statement. If again is set, it is the statement that ran before.
func (t *Top) attribute(n *topNode, p *model.Process, g *scan, before runningStatement, again bool) runningStatement {
	now, cut := before, g.glance && strings.HasSuffix(p.Query, "…")
	switch {
	case !again || now.use.digest.kind == Others:
		now = runningStatement{use: t.use(t.digest(sqltext.Normalise(p.Query), n.source), n)}
		if cut {
			now.truncated = &topUse{digest: &topDigest{first: t.now}}
		}
	case !cut && (now.truncated != nil || p.Query != before.Query):
		now.moveTo(t.use(t.digest(sqltext.Normalise(p.Query), n.source), n), g.slot)
	}
	now.Process = p
	d := now.use.digest
	d.seen, d.full = t.now, d.full || !cut || !sqltext.IsCut(d.text)
	d.keepExample(n, p.Query, p.DB)
	return now
}

// countThread adds a thread's time since the last scan to u. before is nil if its statement is new.
func (n *topNode) countThread(u *topUse, p, before *model.Process, g *scan, waits bool) {
	again := before != nil
	switch {
	case n.samples(p) && g.step > 0:
		u.sample(g.slot, g.step, p, again, waits)
	case n.source != FromDigests || n.samples(p) || p.Time < longRunning:
	case g.step == 0:
		u.owed, u.ran = u.owed+p.Time, g.slot
	default:
		u.addRunning(g.slot, g.step, p, again && before.Time >= longRunning, waits)
	}
}

// waiters returns the threads that wait for row locks. Their time does not count as work.
func waiters(s *model.Sample) map[uint64]bool {
	if s.Slow.Transactions == nil {
		return nil
	}
	var out map[uint64]bool
	for i := range s.Slow.Transactions.Rows {
		if t := &s.Slow.Transactions.Rows[i]; t.State == "LOCK WAIT" {
			if out == nil {
				out = make(map[uint64]bool)
			}
			out[t.Thread] = true
		}
	}
	return out
}

// sample records one sample of the digest.
func (u *topUse) sample(slot int64, step time.Duration, p *model.Process, again, waits bool) {
	m := spent(step, p, waits)
	if !waits {
		m.Samples, m.Sampled = 1, step
	}
	if !again {
		m.Calls = 1
	}
	u.ring.at(slot).add(&m, 1)
	u.since.add(&m, 1)
	u.digest.work(slot, m.Total)
}

// finishSampled records the end of a sampled statement; took is an upper bound.
func (u *topUse) finishSampled(slot int64, took time.Duration) {
	m := Measure{Finished: 1, Ended: took}
	u.ring.at(slot).add(&m, 1)
	u.since.add(&m, 1)
}

// spent is time that a thread worked or waited.
func spent(step time.Duration, p *model.Process, waits bool) Measure {
	if waits {
		return Measure{Waited: step, Max: p.Time}
	}
	return Measure{Total: step, Max: p.Time}
}

// addRunning counts a long statement while it runs, since its digest only shows it once it ends.
func (u *topUse) addRunning(slot int64, step time.Duration, p *model.Process, again, waits bool) {
	if again {
		u.owed += step
	} else {
		u.owed += p.Time
		step = min(p.Time, longRunning+step)
	}
	u.ran = slot
	m := spent(step, p, waits)
	u.ring.at(slot).add(&m, 1)
	u.digest.work(slot, m.Total)
}

// keepExample stores an example statement, preferring a complete one.
func (d *topDigest) keepExample(n *topNode, query, schema string) {
	whole := len(query) < sqltext.DigestLimit && !strings.HasSuffix(query, "…")
	if d.kind == Statement && (d.example == "" || (whole && !d.whole)) {
		d.example, d.whole, d.sampled, d.database = query, whole, n.id, schema
	}
	d.addSchema(schema)
}

// maxSchemas limits the schemas listed per digest.
const maxSchemas = 4

func (d *topDigest) addSchema(schema string) {
	if schema != "" && len(d.schemas) < maxSchemas && !slices.Contains(d.schemas, schema) {
		d.schemas = append(d.schemas, schema)
	}
}

// maxCounters limits the digest rows kept per node.
const maxCounters = 5000

// addDigests records the change in a node's digest counters since the last reading.
func (t *Top) addDigests(n *topNode, read *model.Digests) {
	interval := read.At.Sub(n.read)
	fresh := n.based && interval > 0 && interval <= maxGap
	slot := slotOf(t.now)
	if len(n.count) > maxCounters {
		fresh = false
		n.restart()
	}
	if !fresh {
		n.resetWindow(t.now)
	}
	n.oldest, n.based, n.partial = 0, true, read.Partial
	for i := range read.Rows {
		row := &read.Rows[i]
		n.oldest = max(n.oldest, row.Age)
		u := t.use(t.rowDigest(row), n)
		key := topKey{row.Schema, row.ID}
		before, known := n.count[key]
		u.learnRow(row)
		delta, ok := difference(row, &before, known, interval)
		now, then := measureOf(row), measureOf(&before)
		u.since.add(&now, 1)
		u.since.add(&then, -1)
		n.count[key] = model.Digest{Calls: row.Calls, Total: row.Total, Examined: row.Examined, Sent: row.Sent, Affected: row.Affected}
		if fresh && ok {
			u.ended(slot, delta)
		}
		if slot-u.ran > 2 {
			u.owed = 0 // the counters now include the finished statement
		}
	}
	if fresh {
		n.cover.at(slot).Total += interval
	}
}

// resetWindow drops the live figures, which have no matching readings after a gap.
func (n *topNode) resetWindow(now time.Time) {
	n.markGap(now)
	n.cover = topRing{}
	for _, u := range n.uses {
		u.ring = topRing{}
	}
	for _, r := range n.running {
		if r.truncated != nil {
			r.truncated.ring = topRing{}
		}
	}
}

func (t *Top) rowDigest(row *model.Digest) *topDigest {
	if row.ID == "" {
		t.left.seen = t.now
		return t.left
	}
	d := t.digest(sqltext.Normalise(row.Text), FromDigests)
	d.full = true
	d.addSchema(row.Schema)
	return d
}

// learnRow copies the fields that are not counters.
func (u *topUse) learnRow(row *model.Digest) {
	u.age, u.max, u.p95 = row.Age, max(u.max, row.Max), row.P95
	if d := u.digest; row.Sample != "" && !d.whole && d.kind == Statement {
		d.example, d.sampled, d.database = row.Sample, u.node.id, row.Schema
		d.whole = len(row.Sample) < sqltext.DigestLimit && !strings.HasSuffix(row.Sample, "…")
	}
}

func measureOf(d *model.Digest) Measure {
	return Measure{Total: d.Total, Ended: d.Total, Finished: d.Calls, Calls: d.Calls, Examined: d.Examined, Sent: d.Sent, Affected: d.Affected}
}

// difference returns a digest's change between two readings. If it is new or its counters were reset, the result is
// only valid if the digest is younger than the interval.
func difference(row, before *model.Digest, known bool, interval time.Duration) (m Measure, ok bool) {
	m = measureOf(row)
	if known && row.Calls >= before.Calls && row.Total >= before.Total {
		then := measureOf(before)
		m.add(&then, -1)
		return m, true
	}
	return m, row.Age <= interval+time.Second
}

// An outlier needs this many earlier means, and must exceed their average by this ratio.
const (
	outlierMeans = 12
	outlierRatio = 1.2
)

// ended counts statements that ended between two readings.
func (u *topUse) ended(slot int64, m Measure) {
	if m.Calls > 0 {
		x := m.Total.Seconds() / float64(m.Calls)
		sigma := 0.0
		if u.means > 1 {
			sigma = math.Sqrt(u.m2 / float64(u.means-1))
		}
		u.outlier = u.means >= outlierMeans && x > u.mean+2*sigma && x > outlierRatio*u.mean
		u.means++
		d := x - u.mean
		u.mean += d / float64(u.means)
		u.m2 += d * (x - u.mean)
	}
	paid := min(u.owed, m.Total)
	u.owed -= paid
	m.Total -= paid
	u.ring.at(slot).add(&m, 1)
	u.digest.work(slot, m.Total)
}

// minPrefix is the shortest prefix that can identify a statement.
const minPrefix = 24

// byPrefix returns the digest of a truncated statement, if exactly one matches.
func (t *Top) byPrefix(form string, source Source) *topDigest {
	if d := t.cut[form]; d != nil {
		return d
	}
	start, ok := strings.CutSuffix(form, sqltext.CutMark)
	if !ok || len(start) < minPrefix {
		return nil
	}
	var found *topDigest
	for text, d := range t.digests {
		known, cut := strings.CutSuffix(text, sqltext.CutMark)
		if cut && !t.glance && (!d.full || source == FromSamples) {
			continue // it is known less well than form, or as well and differs
		}
		if strings.HasPrefix(text, start) || (cut && strings.HasPrefix(start, known)) {
			if found != nil {
				return nil
			}
			found = d
		}
	}
	if found == nil {
		return nil
	}
	if len(t.cut) >= maxDigests {
		clear(t.cut)
	}
	t.cut[form] = found
	return found
}
