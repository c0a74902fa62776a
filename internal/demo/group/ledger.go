package group

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// ledger records every write: its position in its branch, and which node confirmed the commit to a client. It grows
// without bound.
type ledger struct {
	writes          map[uint64][]seqnoRange // by branch
	confirmed       map[*Node][]seqnoRange
	pending         map[*Node][]seqnoRange // ordered, but not yet committed on the originating node
	held            map[*Node][]seqnoRange // what each node had at the last Checkpoint
	remoteBootstrap bool                   // a remote command has bootstrapped a node since then
}

// seqnoRange is a contiguous range of writes, both ends included.
type seqnoRange struct {
	branch   uint64
	from, to int64
}

func newLedger(wanted bool) *ledger {
	if !wanted {
		return nil
	}
	return &ledger{writes: map[uint64][]seqnoRange{}, confirmed: map[*Node][]seqnoRange{}, pending: map[*Node][]seqnoRange{}, held: map[*Node][]seqnoRange{}}
}

// ordered records count writes that follow the seqno behind.
func (l *ledger) ordered(n *Node, branch uint64, behind, count int64) {
	if l == nil || count == 0 {
		return
	}
	s := seqnoRange{branch, behind + 1, behind + count}
	l.writes[branch] = extend(l.writes[branch], s)
	l.pending[n] = append(l.pending[n], s)
}

func extend(list []seqnoRange, s seqnoRange) []seqnoRange {
	if last := len(list) - 1; last >= 0 && list[last].branch == s.branch && list[last].to == s.from-1 {
		list[last].to = s.to
		return list
	}
	return append(list, s)
}

// committed confirms the node's own writes up to its position. Writes commit in order.
func (l *ledger) committed(n *Node) {
	if l == nil {
		return
	}
	done := 0
	for _, s := range l.pending[n] {
		if s.to > n.Committed {
			break
		}
		l.confirmed[n] = extend(l.confirmed[n], s)
		done++
	}
	l.pending[n] = l.pending[n][done:]
}

// dropPending forgets the node's unconfirmed writes.
func (l *ledger) dropPending(n *Node) {
	if l != nil {
		delete(l.pending, n)
	}
}

// writesIn returns the writes that a lineage contains. Views take seqnos too, but change no rows.
func (l *ledger) writesIn(e *Engine, rows lineage) []seqnoRange {
	var out []seqnoRange
	from := int64(-1)
	for _, b := range rows {
		if before := e.ancestors[b.id]; before != nil {
			out = append(out, l.writesIn(e, before)...)
		}
		for _, s := range l.writes[b.id] {
			if s.from, s.to = max(s.from, from+1), min(s.to, b.to); s.from <= s.to {
				out = extend(out, s)
			}
		}
		from = b.to
	}
	return out
}

// Dump returns the writes in a node's tables, or in a copy of them if that is not nil: a line for each range, with its
// branch and its first and last seqno.
func (l *ledger) Dump(n *Node, copied *tables) string {
	if l == nil {
		return ""
	}
	var text strings.Builder
	for _, s := range l.writesIn(n.Engine, cmp.Or(copied, &n.tables).Rows) {
		fmt.Fprintln(&text, s.branch, s.from, s.to)
	}
	return text.String()
}

// holders returns the node that confirmed s, and those that had part of it at the last Checkpoint.
func (l *ledger) holders(e *Engine, by *Node, s seqnoRange) []string {
	var out []string
	for _, n := range e.Nodes {
		if n == by || slices.ContainsFunc(l.held[n], func(r seqnoRange) bool { return r.branch == s.branch && r.from <= s.to && s.from <= r.to }) {
			out = append(out, n.Name)
		}
	}
	return out
}

// without returns the parts of s that rows does not cover.
func without(s seqnoRange, rows []seqnoRange) []seqnoRange {
	var out []seqnoRange
	for _, r := range rows {
		if r.branch != s.branch || r.to < s.from || s.to < r.from {
			continue
		}
		if s.from < r.from {
			out = append(out, seqnoRange{s.branch, s.from, r.from - 1})
		}
		s.from = r.to + 1
	}
	if s.from <= s.to {
		out = append(out, s)
	}
	return out
}

// NoteBootstrap records a bootstrap by a remote command: from now on, lost writes count against the operator.
func (l *ledger) NoteBootstrap() {
	if l != nil {
		l.remoteBootstrap = true
	}
}

// replaced forgets confirmed writes whose last copy an SST overwrote, unless the operator had a part in it. A server
// that systemd restarts loses them to an earlier bootstrap, which no advice could prevent.
func (l *ledger) replaced(joiner *Node, rows lineage) {
	if l == nil || l.remoteBootstrap || joiner.StartedRemotely {
		return
	}
	gone := l.writesIn(joiner.Engine, rows)
	for _, n := range joiner.Engine.Nodes {
		var left []seqnoRange
		for _, s := range gone {
			left = append(left, without(s, l.writesIn(joiner.Engine, n.Rows))...)
		}
		gone = left
	}
	for n, told := range l.confirmed {
		var left []seqnoRange
		for _, s := range told {
			left = append(left, without(s, gone)...)
		}
		l.confirmed[n] = left
	}
}

// CompareRows compares the named nodes. differ names two whose rows differ; missing lists the holders of confirmed
// writes that one of them lacks. It requires a ledger.
func (e *Engine) CompareRows(names []string) (differ string, missing [][]string) {
	l := e.Ledger
	first := l.writesIn(e, e.Node(names[0]).Rows)
	known := map[string]bool{}
	for _, name := range names {
		rows := l.writesIn(e, e.Node(name).Rows)
		if !slices.Equal(rows, first) {
			differ = names[0] + " and " + name
		}
		for _, n := range e.Nodes {
			for _, s := range l.confirmed[n] {
				for _, gone := range without(s, rows) {
					had := l.holders(e, n, gone)
					if key := strings.Join(had, " "); !known[key] {
						known[key], missing = true, append(missing, had)
					}
				}
			}
		}
	}
	return differ, missing
}

// Checkpoint forgets confirmed writes that are on no disk any more and records who has the rest, so that only later
// losses count.
func (e *Engine) Checkpoint() {
	l := e.Ledger
	l.remoteBootstrap = false
	for _, n := range e.Nodes {
		l.held[n] = l.writesIn(e, n.Rows)
	}
	for n, told := range l.confirmed {
		l.confirmed[n] = slices.DeleteFunc(told, func(s seqnoRange) bool {
			return !slices.ContainsFunc(e.Nodes, func(m *Node) bool { return len(without(s, l.held[m])) == 0 })
		})
	}
}

// Unhealthy returns why the named nodes are not all Synced in one Primary Component, or "" if they are.
func (e *Engine) Unhealthy(names []string) string {
	var bad []string
	first := e.Node(names[0])
	for _, name := range names {
		n := e.Node(name)
		switch {
		case n.View == nil || !n.View.Primary:
			bad = append(bad, name+" is in no Primary Component")
		case n.View != first.View || len(n.View.Members) != len(names):
			bad = append(bad, fmt.Sprintf("%s is in one of %d", name, len(n.View.Members)))
		case n.State != model.StateSynced:
			bad = append(bad, name+" is "+n.State.String())
		}
	}
	return strings.Join(bad, "; ")
}
