package topsql

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/heavy"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Source is where the numbers about a node's statements come from.
type Source uint8

// The sources.
const (
	Nothing     Source = iota // nothing is known, see Node.Why
	FromDigests               // performance_schema's digests, by the difference of two readings
	FromSamples               // one sample of the process list per tick
)

// Time spans and size limits.
const (
	topSlot   = 5 * time.Second
	topWindow = 6  // slots in the live window
	topPast   = 36 // slots used for the trend, including the window
	// Window is the time that live figures cover.
	Window = topWindow * topSlot
	// maxGap is the longest interval between samples that still counts as continuous.
	maxGap = Window
	// longRunning is the age from which a statement is counted while it runs; digests only cover finished ones.
	longRunning = 5 * time.Second
	// newFor is how long a digest is marked as new.
	newFor = 10 * time.Minute
	// minSamples is the number of samples below which chance decides a statement's rank.
	minSamples = 10
)

// Top adds up what statements cost, per digest, from snapshot to snapshot. Where
// performance_schema keeps digests it takes the differences of its counters;
// elsewhere it samples: every thread that runs a statement at a tick adds the
// time since the last tick to the statement's digest. Prepared statements, which
// digests leave out, are sampled everywhere. It is not safe for concurrent use.
type Top struct {
	// Past means that missing digests will never arrive, as in a replay, so threads are sampled instead.
	Past bool
	// From is the time before which no reading of digests is a baseline, so that no count reaches across it.
	From time.Time

	period   bool // the window never moves
	tick     uint64
	interval time.Duration // between ticks
	now      time.Time
	started  time.Time // the first snapshot
	credit   heavy.Credit
	glance   bool // the process list that was read last has truncated statements
	grown    bool // there are new digests since mergeTruncated
	forms    sqltext.Forms
	nodes    []*topNode
	digests  map[string]*topDigest
	cut      map[string]*topDigest // truncated forms, matched by prefix
	others   *topDigest            // our own overflow
	left     *topDigest            // the servers' overflow
}

// New makes an empty Top.
func New() *Top {
	return &Top{
		digests: make(map[string]*topDigest), cut: make(map[string]*topDigest),
		others: &topDigest{kind: Others}, left: &topDigest{kind: Left},
	}
}

// NewPeriod makes a Top whose window is all the time that it is given.
func NewPeriod() *Top {
	t := New()
	t.period = true
	return t
}

// slot returns the current slot of the window.
func (t *Top) slot() int64 {
	if t.period {
		return slotOf(t.started)
	}
	return slotOf(t.now)
}

type topNode struct {
	id, name   string
	source     Source
	why, grant string
	last       time.Time // the newest sample
	read       time.Time // the newest reading of digests
	pending    bool      // its first digests have not arrived
	whole      bool      // its digests have prepared statements too
	partial    bool      // not all rows of its digest table were read
	based      bool      // count holds a baseline
	uuid       string
	uptime     model.Num
	// cover holds the observed time as Total, and the number of samples.
	cover   topRing
	watched time.Duration // observed time since the start
	// chain is the end of the last gap; glanced is when statements were last read truncated.
	chain   time.Time
	chained bool
	glanced time.Time
	oldest  time.Duration // age of the oldest digest
	uses    []*topUse
	running map[uint64]runningStatement
	spare   map[uint64]runningStatement
	count   map[topKey]model.Digest

	lastCalls map[uint64]lastCall // by thread
	widened   int64               // older slots that Rows includes

	overflow *topUse   // the row for statements without one of their own; nil while the table has room
	period   bool      // as in Top
	merged   bool      // its digests are sums over schemas
	profiled time.Time // since when its profile is sampled; zero while it is not
	coarse   bool      // the window still has samples of before
}

// topKey is one row of a digest table.
type topKey struct{ schema, id string }

type topDigest struct {
	kind     Kind
	text     string
	schemas  []string
	accounts []string // that samples saw run it
	example  string
	database string // the default database of the example
	whole    bool   // the example is not cut
	sampled  string // the node it is from
	first    time.Time
	seen     time.Time
	past     [topPast]float32 // elapsed seconds, by slot
	pastSlot int64
	uses     []*topUse
	credit   heavy.Credit

	template   string // the server's digest text, if that is whole; unlike text, it keeps the case of names
	full       bool   // more is known of it than the first 100 characters
	monitoring bool   // the text only looks at the server
}

// topUse is a digest on a node.
type topUse struct {
	node   *topNode
	digest *topDigest
	ring   topRing
	since  Measure
	owed   time.Duration // counted while the statement ran; its digest will count it again
	ran    int64         // the slot in which one was last seen to run
	age    time.Duration // since the server first saw it
	max    time.Duration // since server start
	p95    time.Duration
	// Running mean and variance of the interval means (Welford).
	means    int64
	mean, m2 float64
	outlier  bool

	id      string // of the server's digest
	counted bool   // the server has a digest of it
	split   bool   // that digest is cut, and its statements are sampled instead
	part    bool   // it is one of those
}

// Measure is a digest's activity over an interval.
type Measure struct {
	Total    time.Duration // time spent working
	Finished int64         // calls that are over
	Ended    time.Duration // time of the finished calls; an upper bound if sampled
	Waited   time.Duration // for locks and the group, where that was seen; no part of Total
	Calls    int64
	Failed   int64 // of the calls
	Examined int64
	Sent     int64
	Affected int64
	Samples  int64
	Sampled  time.Duration // the part of Total and Waited that comes from sampling
	Max      time.Duration // the longest that was seen

	missed int64 // readings at which the server's counter had no baseline
}

// elapsed includes waits, as digests and slow logs do. Loads and shares are made of it.
func (m *Measure) elapsed() time.Duration { return m.Total + m.Waited }

func (m *Measure) add(o *Measure, sign int64) {
	m.Total += time.Duration(sign) * o.Total
	m.Ended += time.Duration(sign) * o.Ended
	m.Finished += sign * o.Finished
	m.Waited += time.Duration(sign) * o.Waited
	m.Calls += sign * o.Calls
	m.Failed += sign * o.Failed
	m.missed += sign * o.missed
	m.Examined += sign * o.Examined
	m.Sent += sign * o.Sent
	m.Affected += sign * o.Affected
	m.Samples += sign * o.Samples
	m.Sampled += time.Duration(sign) * o.Sampled
	m.Max = max(m.Max, o.Max)
}

// topRing keeps the last slots of a measure.
type topRing struct {
	slot  int64 // the newest
	cells [topWindow]Measure
	keeps bool     // it holds samples, which stay useful after the window
	older *topRing // those, in slots of olderSlot
}

// at returns a slot's cell. Slots must not go backwards.
func (r *topRing) at(slot int64) *Measure {
	r.forget(slot)
	return &r.cells[slot%topWindow]
}

func (r *topRing) forget(slot int64) {
	for next := r.slot + 1; next <= min(slot, r.slot+topWindow); next++ {
		r.keep(next-topWindow, &r.cells[next%topWindow])
		r.cells[next%topWindow] = Measure{}
	}
	r.slot = max(r.slot, slot)
}

func (r *topRing) sum(slot int64) Measure {
	r.forget(slot)
	var m Measure
	for i := range r.cells {
		m.add(&r.cells[i], 1)
	}
	return m
}

func slotOf(at time.Time) int64 { return at.UnixNano() / int64(topSlot) }

// followsClock reports whether time may go backwards: in a period of a recording, only the clock can be the cause.
func (t *Top) followsClock() bool { return t.period && t.Past }

// Add records a snapshot. Repeated ones are ignored, and older ones too, except in a period of a recording.
func (t *Top) Add(s *model.Snapshot) {
	if (s.Tick == t.tick && s.At.Equal(t.now)) || (s.At.Before(t.now) && !t.followsClock()) {
		return
	}
	if t.started.IsZero() {
		t.started = s.At
	}
	t.tick, t.now, t.interval = s.Tick, s.At, cmp.Or(s.Interval, time.Second)
	nodes := t.nodes[:0:0]
	for _, n := range s.Nodes {
		if n.RegisteredOnly() { // never polled, which a finding reports
			continue
		}
		tn := t.node(n)
		nodes = append(nodes, tn)
		tn.pending = n.Up() && t.awaitsDigests(n.Sample)
		if n.Up() {
			t.addNode(tn, n)
		} else {
			tn.setSource(Nothing, "it cannot be read", "")
		}
	}
	t.dropMissing(nodes)
	t.nodes = nodes
	if t.grown {
		t.mergeStarts()
	}
	if t.grown && !t.glance {
		t.grown = false
		t.mergeTruncated()
	}
	t.makeRoom()
}

func (t *Top) node(n *model.Node) *topNode {
	for _, tn := range t.nodes {
		if tn.id == n.ID {
			tn.name = n.Name
			return tn
		}
	}
	return &topNode{
		period: t.period, read: t.From,
		id: n.ID, name: n.Name, running: make(map[uint64]runningStatement), spare: make(map[uint64]runningStatement),
		count: make(map[topKey]model.Digest), lastCalls: make(map[uint64]lastCall),
	}
}

// dropMissing forgets nodes that are gone.
func (t *Top) dropMissing(now []*topNode) {
	for _, tn := range t.nodes {
		if slices.Contains(now, tn) {
			continue
		}
		for _, u := range tn.uses {
			u.digest.uses = slices.DeleteFunc(u.digest.uses, func(o *topUse) bool { return o == u })
		}
	}
}

func (t *Top) addNode(tn *topNode, n *model.Node) {
	s := n.Sample
	if tn.uuid != s.Server.UUID || s.Status.Uptime.Or(0) < tn.uptime.Or(0) {
		tn.restart()
	}
	if t.followsClock() {
		tn.stepBack(s, t.From)
	}
	tn.whole = s.Server.Flavour != "" && s.Server.Flavour != model.FlavourMariaDB
	tn.uuid, tn.uptime = s.Server.UUID, s.Status.Uptime
	tn.setSource(t.sourceOf(s))
	t.addCalls(tn, s)
	tn.forgetCalls(s)
	if d := s.Slow.Digests; tn.source == FromDigests && d.At.After(tn.read) {
		t.addDigests(tn, d)
		tn.read = d.At
	}
}

// stepBack treats a reading that seems older than the one before it as the first after a gap.
func (n *topNode) stepBack(s *model.Sample, from time.Time) {
	if s.At.Before(n.last) {
		n.last = time.Time{}
	}
	if d := s.Slow.Digests; d != nil && d.At.Before(n.read) {
		n.read, n.based = from, false
	}
}

func (t *Top) awaitsDigests(s *model.Sample) bool {
	return s.Server.PerfSchema == model.On && s.Slow.Digests == nil && !t.Past
}

// sourceOf picks a node's source, and explains why no better one is available.
func (t *Top) sourceOf(s *model.Sample) (source Source, why, grant string) {
	digests, p := s.Slow.Digests, &s.Processes
	switch {
	case s.Server.PerfSchema == model.On && t.Past && (digests == nil || t.now.Sub(digests.At) > maxGap):
		return FromSamples, "the digests of that time were not kept", ""
	case t.awaitsDigests(s):
		return Nothing, "its digests are being read", ""
	case s.Server.PerfSchema == model.On && digests.Error == "" && len(digests.Rows) > 0:
		return FromDigests, "", ""
	case p.Error != "":
		return Nothing, p.Error, p.Grant
	case p.OwnOnly:
		return FromSamples, "the account sees only its own threads", cmp.Or(p.Grant, "PROCESS")
	case s.Server.PerfSchema == model.On && digests.Error != "":
		return FromSamples, digests.Error, digests.Grant
	case s.Server.PerfSchema == model.On:
		return FromSamples, "performance_schema has no digests yet, or its consumer statements_digest is off", ""
	case s.Server.PerfSchema == model.Off:
		return FromSamples, "performance_schema is off", ""
	}
	return FromSamples, "it is unknown whether performance_schema is on", ""
}

// setSource changes the source. Numbers from two sources do not mix.
func (n *topNode) setSource(source Source, why, grant string) {
	n.why, n.grant = why, grant
	if source == n.source {
		return
	}
	if source != Nothing && n.source != Nothing {
		n.restart()
	}
	n.source = source
}

// restart forgets the node's numbers.
func (n *topNode) restart() {
	n.based = false
	clear(n.running)
	clear(n.count)
	clear(n.lastCalls)
	if n.period { // what ran before a crash is wanted most
		return
	}
	for _, u := range n.uses {
		*u = topUse{node: n, digest: u.digest}
	}
	n.cover, n.watched, n.oldest, n.chained = topRing{}, 0, 0, false
}

// digest returns the entry for a normal form, creating it if there is room.
func (t *Top) digest(form string, source Source) *topDigest {
	if d := t.digests[form]; d != nil {
		d.seen = t.now
		return d
	}
	if d := t.byPrefix(form, source); d != nil {
		d.seen = t.now
		return d
	}
	return t.exactDigest(form)
}

// exactDigest is like digest, but takes no cut form for the start of another.
func (t *Top) exactDigest(form string) *topDigest {
	if d := t.digests[form]; d != nil {
		d.seen = t.now
		return d
	}
	if len(t.digests) >= 2*maxDigests {
		t.others.seen = t.now
		return t.others
	}
	d := &topDigest{text: form, first: t.now, seen: t.now, monitoring: sqltext.IsMonitoring(form), credit: t.credit}
	t.digests[form], t.grown = d, true
	for start := range t.cut {
		if strings.HasPrefix(form, strings.TrimSuffix(start, sqltext.CutMark)) {
			delete(t.cut, start) // it no longer stands for one statement
		}
	}
	return d
}

// markGap starts a new stretch of continuous data.
func (n *topNode) markGap(at time.Time) { n.chain, n.chained = at, true }

func (t *Top) pairs() int {
	pairs := 0
	for _, n := range t.nodes {
		pairs += len(n.uses)
	}
	return pairs
}

// use returns a digest's entry for a node, or the overflow entry if there is no room.
func (t *Top) use(d *topDigest, n *topNode) *topUse {
	if u := d.on(n); u != nil {
		return u
	}
	if d.kind == Statement && t.pairs() >= 2*maxUses {
		t.others.seen = t.now
		return t.use(t.others, n)
	}
	u := &topUse{node: n, digest: d}
	d.uses = append(d.uses, u)
	n.uses = append(n.uses, u)
	n.takeOverCut(u)
	return u
}

func (d *topDigest) on(n *topNode) *topUse {
	return lists.Find(d.uses, func(u *topUse) bool { return u.node == n })
}

// work adds to the slot of the trend.
func (d *topDigest) work(slot int64, total time.Duration) {
	d.forget(slot)
	d.past[slot%topPast] += float32(total.Seconds())
}

func (d *topDigest) forget(slot int64) {
	if slot-d.pastSlot >= topPast {
		d.past = [topPast]float32{}
		d.pastSlot = slot
	}
	for d.pastSlot < slot {
		d.pastSlot++
		d.past[d.pastSlot%topPast] = 0
	}
}

// remove forgets digests.
func (t *Top) remove(gone map[*topDigest]bool) {
	for d := range gone {
		delete(t.digests, d.text)
	}
	for form, d := range t.cut {
		if gone[d] {
			delete(t.cut, form)
		}
	}
	for _, n := range t.nodes {
		n.uses = slices.DeleteFunc(n.uses, func(u *topUse) bool { return gone[u.digest] })
		for id, s := range n.running {
			if gone[s.use.digest] {
				delete(n.running, id)
			}
		}
	}
}
