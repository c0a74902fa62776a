package topsql

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// maxCounters limits the digest rows kept per node.
const maxCounters = 5000

// addDigests records the change in a node's digest counters since the last reading.
func (t *Top) addDigests(n *topNode, read *model.Digests) {
	interval := read.At.Sub(n.read)
	fresh := n.based && interval > 0 && interval <= maxGap
	slot := t.slot()
	if len(n.count) > maxCounters || (n.based && n.merged != read.Merged) {
		fresh = false
		n.restart()
	}
	if !fresh {
		n.resetWindow(t.now)
	}
	overflows := slices.ContainsFunc(read.Rows, func(d model.Digest) bool { return d.ID == "" })
	n.oldest, n.based, n.merged, n.partial = 0, true, read.Merged, overflows || (read.Partial && !read.Merged)
	n.overflow = nil
	for i := range read.Rows {
		row := &read.Rows[i]
		n.oldest = max(n.oldest, row.Age)
		u := t.use(t.rowDigest(n, row), n)
		key := n.keyOf(row)
		before, known := n.count[key]
		u.learnRow(row)
		delta, ok := difference(row, &before, known, interval)
		now, then := measureOf(row), measureOf(&before)
		u.since.add(&now, 1)
		u.since.add(&then, -1)
		n.count[key] = model.Digest{
			Calls: row.Calls, Total: row.Total, Examined: row.Examined, Sent: row.Sent,
			Affected: row.Affected, Failed: row.Failed,
		}
		if fresh && ok {
			u.ended(slot, delta)
		} else if fresh {
			u.ring.at(slot).missed++
		}
		if slot-u.ran > 2 {
			u.owed = 0 // the counters now include the finished statement
		}
	}
	if fresh {
		n.cover.at(slot).Total += interval
	}
	for _, u := range n.uses {
		n.takeOverCut(u)
	}
}

func (n *topNode) keyOf(row *model.Digest) topKey {
	if n.merged {
		return topKey{id: row.ID}
	}
	return topKey{row.Schema, row.ID}
}

// resetWindow drops the live figures, which have no matching readings after a gap.
func (n *topNode) resetWindow(now time.Time) {
	n.markGap(now)
	if n.period && n.cover.sum(n.cover.slot).Total > 0 {
		return
	}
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

func (t *Top) rowDigest(n *topNode, row *model.Digest) *topDigest {
	if row.ID == "" {
		t.left.seen, n.overflow = t.now, t.use(t.left, n)
		return t.left
	}
	form := sqltext.Normalise(row.Text)
	var d *topDigest
	if n.profiled.IsZero() {
		d = t.digest(form, FromDigests)
	} else { // whole statements are known, and one of them must not get the counts of all that begin alike
		d = t.exactDigest(form)
	}
	if sqltext.IsWhole(row.Text) {
		d.template = strings.ReplaceAll(row.Text, " (", "(") // a server takes "MIN (" for a stored function
	}
	d.full = true
	d.addSchema(row.Schema)
	return d
}

// learnRow copies the fields that are not counters.
func (u *topUse) learnRow(row *model.Digest) {
	u.id, u.counted, u.part = row.ID, true, false
	u.age, u.max, u.p95 = row.Age, max(u.max, row.Max), row.P95
	if d := u.digest; row.Sample != "" && !d.whole && d.kind == Statement {
		d.example, d.sampled, d.database = row.Sample, u.node.id, row.Schema
		d.whole = !row.SampleCut
	}
}

func measureOf(d *model.Digest) Measure {
	return Measure{
		Total: d.Total, Ended: d.Total, Finished: d.Calls, Calls: d.Calls, Examined: d.Examined,
		Sent: d.Sent, Affected: d.Affected, Failed: d.Failed,
	}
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
	if paid == 0 && m.Calls > 0 && m.Total >= time.Duration(m.Calls)*longRunning {
		paid = u.node.countedWithin(m.Total)
	}
	m.Total -= paid
	u.ring.at(slot).add(&m, 1)
	u.digest.work(slot, m.Total)
}
