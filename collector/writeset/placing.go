package writeset

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// lookAhead bounds the bytes of the groups that wait for later ones to show what their Xids are.
	lookAhead = 32 << 20
	// widestHole is the most seqnos in a row that are taken for failed certifications and views.
	widestHole = 1000
)

// binlog places the groups of one binary log among the seqnos.
type binlog struct {
	reader     *Reader
	newer      *binlog // the one that was read before it
	name, next string  // next is the file that the server went on with, without a restart
	ordinal    int64

	waiting []*group
	bytes   int
	checked bool // its start has been looked at by splitStart

	first, last int64 // seqnos
	// leading and trailing count the schema changes before the first seqno, and after the last.
	leading, trailing int64
	lastOfOrigin      int64 // the latest of its seqnos that is the last of some origin in the gcache
	holes             []Range
	logsOthers        bool // so that the holes cannot be writes of other nodes
}

func (r *Reader) beginLog(name string) *binlog {
	number, _ := strconv.ParseInt(strings.TrimPrefix(path.Ext(name), "."), 10, 32) // else the order of reading counts
	log := &binlog{reader: r, newer: r.lastLog, name: path.Base(name), ordinal: max(number, 0) << 32}
	if log.newer == nil {
		log.newer, log.logsOthers = &binlog{}, r.LogsOthers
	}
	r.lastLog = log
	return log
}

func (l *binlog) add(g *group) {
	if !g.complete() {
		return
	}
	l.waiting = append(l.waiting, g)
	l.bytes += g.bytes
	if l.bytes > lookAhead {
		l.splitStart()
	}
	if l.bytes > lookAhead {
		l.deliver(len(l.waiting)/2 + 1)
	}
}

// splitStart sets aside the first groups if a leap follows their Xids. Only the older log shows whether those are low
// query ids, which must not take its seqnos. They wait as a log of their own, between the two.
func (l *binlog) splitStart() {
	const leap = 4
	if l.checked {
		return
	}
	l.checked = true
	chain, cut, widest := l.reader.cached.replicated(l.waiting, 0), 0, int64(leap)
	for n, i := range chain {
		if g := l.waiting[i]; g.foreign || l.reader.cached.endsBefore(g.xid) {
			break
		}
		end, next := len(l.waiting), l.following()
		if n+1 < len(chain) {
			end, next = chain[n+1], l.waiting[chain[n+1]].xid
		} else if l.bytes > lookAhead {
			break // the log goes on
		}
		if step := next - l.waiting[i].xid; step > widest {
			cut, widest = end, step
		}
	}
	if cut == 0 {
		return
	}
	start := &binlog{reader: l.reader, newer: l, name: l.name, next: l.name, ordinal: l.ordinal, checked: true}
	start.waiting, l.waiting = slices.Clone(l.waiting[:cut]), slices.Delete(l.waiting, 0, cut)
	for _, g := range start.waiting {
		l.bytes -= g.bytes
	}
	l.ordinal += int64(cut)
	l.reader.lastLog = start
}

// resolve delivers what splitStart has set aside. floor is the last seqno of the older log, or 0.
func (l *binlog) resolve(floor int64) {
	if len(l.waiting) == 0 {
		return
	}
	for _, g := range l.waiting {
		g.refuted = g.xid <= floor
	}
	l.end()
}

// Finish delivers the transactions that have waited for an older binary log.
func (r *Reader) Finish() {
	if r.lastLog != nil {
		r.lastLog.resolve(0)
	}
}

// deliver passes on at least so many of the waiting groups.
func (l *binlog) deliver(count int) {
	done := 0
	for _, i := range l.reader.cached.replicated(l.waiting, l.last) {
		if done >= count {
			break
		}
		g := l.waiting[i]
		l.deliverUnnumbered(l.waiting[done:i], g.xid)
		l.reach(g.xid)
		l.noteWriter(g)
		l.reader.deliverOnce(l.decode(g, g.xid))
		done = i + 1
	}
	if done < count {
		l.deliverUnnumbered(l.waiting[done:count], l.following())
		done = count
	}
	l.waiting = slices.Delete(l.waiting, 0, done)
}

// noteWriter looks for proof that the log has the writes of several nodes, which may share a server_id. A node can
// change its origin, but does not go back to an earlier one.
func (l *binlog) noteWriter(g *group) {
	if l.logsOthers || g.foreign {
		l.logsOthers = true
		return
	}
	for _, span := range l.reader.cached.origins {
		if span.Last == g.xid {
			l.logsOthers = span.First < l.lastOfOrigin
			l.lastOfOrigin = g.xid
		}
	}
}

// following returns the next seqno that other files have after all of this one, or 0.
func (l *binlog) following() int64 {
	for newer := l.newer; newer != nil; newer = newer.newer {
		if newer.first > l.last {
			return newer.first
		}
	}
	if end := l.reader.cached.seqnos.Span().Last; end > 0 && end >= l.last {
		return end + 1
	}
	return 0
}

// deliverUnnumbered takes the groups that lie between the last seqno and the next, which may be unknown.
func (l *binlog) deliverUnnumbered(groups []*group, next int64) {
	r := l.reader
	noSeqnoLeft := l.last > 0 && next == l.last+1
	earliest := cmp.Or(l.last, next-int64(len(groups))-1) + 1
	for _, g := range groups {
		t := l.decode(g, max(l.last, next-1))
		if !t.Writes() {
			continue
		}
		l.ordinal++
		t.Ordinal = l.ordinal
		changesRows := g.hasRows || g.xid > 0
		t.Local = noSeqnoLeft || changesRows
		if !t.Local {
			l.trailing++
			if r.cached.issued[t.Issue] && earliest >= r.cached.seqnos.Span().First {
				continue // the gcache had it, with its seqno
			}
		}
		r.Unnumbered++
		r.Each(t)
	}
}

// reach notes the hole before a seqno. One that the schema changes in it account for hides nothing.
func (l *binlog) reach(seqno int64) {
	switch size := seqno - l.last - 1; {
	case l.first == 0:
		l.first, l.leading = seqno, l.trailing
	case size <= l.trailing:
		l.fill(Range{l.last + 1, seqno - 1})
	case size <= l.trailing+widestHole:
		l.holes = append(l.holes, Range{l.last + 1, seqno - 1})
	}
	l.last, l.trailing = seqno, 0
}

func (l *binlog) fill(hole Range) {
	for seqno := hole.Last; seqno >= hole.First; seqno-- {
		l.reader.deliverOnce(&Transaction{Seqno: seqno})
	}
}

// end joins the log to the newer one. After a restart it cannot: an SST may have brought what lies between them.
func (l *binlog) end() {
	floor := l.last
	for _, i := range l.reader.cached.replicated(l.waiting, l.last) {
		floor = l.waiting[i].xid
	}
	l.newer.resolve(floor)
	l.splitStart()
	l.deliver(len(l.waiting))
	if newer := l.newer; l.next != "" && l.next == newer.name {
		l.trailing += newer.leading
		if newer.first > l.last {
			l.reach(newer.first)
		}
		l.holes = append(l.holes, newer.holes...)
		l.logsOthers = l.logsOthers || newer.logsOthers
	}
	if l.logsOthers {
		for _, hole := range slices.Backward(l.holes) {
			l.fill(hole)
		}
		l.holes = nil
	}
}

func (l *binlog) decode(g *group, seqno int64) *Transaction {
	d := &l.reader.events
	t := d.begin(seqno)
	t.Bytes = g.bytes
	for _, event := range g.events {
		// An applier logs its own thread there, not the client's.
		if event[4] != eventGTID || !g.foreign {
			d.decode(event)
		}
	}
	t.At = time.Unix(g.committed, 0)
	l.reader.clock.date(t, 0)
	l.bytes -= g.bytes
	return t
}
