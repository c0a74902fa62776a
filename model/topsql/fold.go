package topsql

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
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

func (t *Top) scanThreads(n *topNode, s *model.Sample, m model.Moment, waiting map[uint64]bool) {
	g := scan{slot: t.slot(), step: m.At.Sub(n.last), waiting: waiting, seen: n.spare}
	g.glance = s.Processes.Glance && n.profiled.IsZero()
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
	for i := range m.Calls {
		if c := &m.Calls[i]; c.Active() && c.Query != "" && !threads.OfConsole(&c.Process, s) {
			t.addThread(n, c, &g)
			n.noteCall(&c.Process, m.At)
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
		n.cover.keeps = true
		c.Total += g.step
		n.watched += g.step
	}
	for _, was := range n.running { // those not seen again have ended
		if n.samples(was.use, was.Process) {
			was.use.finishSampled(g.slot, was.Time+g.step)
		}
	}
}

// samples reports whether sampling is the only source for a statement. MariaDB's digests omit prepared statements;
// MySQL's include them.
func (n *topNode) samples(u *topUse, p *model.Process) bool {
	uncounted := u.part || (!n.whole && p.Command == "Execute") || n.hasNoRoomFor(u, p)
	return n.source == FromSamples || (n.source == FromDigests && uncounted)
}

// hasNoRoomFor reports whether a full digest table lacks the row of a statement. It has one for each schema.
func (n *topNode) hasNoRoomFor(u *topUse, p *model.Process) bool {
	if n.overflow == nil {
		return false
	}
	if u.id == "" {
		return true
	}
	_, has := n.count[n.keyOf(&model.Digest{ID: u.id, Schema: p.DB})]
	return !has
}

func (t *Top) addThread(n *topNode, c *model.Call, g *scan) {
	p := &c.Process
	before, again := n.running[p.ID]
	if again = again && p.Continues(before.Process); again {
		delete(n.running, p.ID)
	}
	now := t.attribute(n, c, g, before, again)
	g.seen[p.ID] = now
	waits := g.waiting[p.ID] || strings.HasPrefix(p.State, "Waiting for")
	if n.samples(now.use, p) && g.step > 0 {
		g.sampled++
		if n.hasNoRoomFor(now.use, p) { // the server's row for all such statements will count it again
			n.overflow.owed, n.overflow.ran = n.overflow.owed+g.step, g.slot
		}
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
func (t *Top) attribute(n *topNode, p *model.Call, g *scan, before runningStatement, again bool) runningStatement {
	now, cut := before, g.glance && p.Cut
	switch {
	case !again || now.use.digest.kind == Others:
		now = runningStatement{use: t.useOf(n, p)}
		if cut || sqltext.IsCut(now.use.digest.text) {
			now.truncated = &topUse{digest: &topDigest{first: t.now}}
		}
	case !cut && p.Query != before.Query:
		now.moveTo(t.useOf(n, p), g.slot)
	}
	now.Process = &p.Process
	d := now.use.digest
	d.seen, d.full = t.now, d.full || !cut || !sqltext.IsCut(d.text)
	d.keepExample(n, p.Query, p.DB, p.Whole)
	if len(d.accounts) < maxAccounts {
		d.accounts = lists.AppendNew(d.accounts, p.User)
	}
	return now
}

func (t *Top) useOf(n *topNode, c *model.Call) *topUse {
	if c.Form != "" {
		return t.use(t.exactDigest(c.Form), n)
	}
	return t.use(t.digest(sqltext.Normalise(c.Query), n.source), n)
}

// countThread adds a thread's time since the last scan to u. before is nil if its statement is new.
func (n *topNode) countThread(u *topUse, p, before *model.Process, g *scan, waits bool) {
	again := before != nil
	switch {
	case n.samples(u, p) && g.step > 0:
		u.sample(g.slot, g.step, p, again, waits)
	case n.source != FromDigests || n.samples(u, p) || p.Time < longRunning:
	case g.step == 0:
		u.owed, u.ran = u.owed+p.Time, g.slot
	default:
		u.addRunning(g.slot, g.step, p, again && before.Time >= longRunning, waits)
	}
}

// waiters returns the threads that wait for row locks.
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
	m.Samples, m.Sampled, u.ring.keeps = 1, step, u.node != nil && u.node.source == FromSamples
	if !again {
		m.Calls = 1
	}
	u.ring.at(slot).add(&m, 1)
	u.since.add(&m, 1)
	u.digest.work(slot, step)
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
	u.digest.work(slot, step)
}

// keepExample stores an example statement, preferring a complete one.
func (d *topDigest) keepExample(n *topNode, query, schema string, whole bool) {
	if d.kind == Statement && (d.example == "" || (whole && !d.whole)) {
		d.example, d.whole, d.sampled, d.database = query, whole, n.id, schema
	}
	d.addSchema(schema)
}

// These many schemas and accounts are listed per digest.
const maxSchemas, maxAccounts = 4, 4

func (d *topDigest) addSchema(schema string) {
	if schema != "" && len(d.schemas) < maxSchemas && !slices.Contains(d.schemas, schema) {
		d.schemas = append(d.schemas, schema)
	}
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
