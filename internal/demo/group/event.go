package group

import (
	"fmt"
	"slices"
	"strings"
)

// event is a Primary view as an event in the total order. A node's error log lists the views it applied, and is the
// only evidence of which component its data came from.
type event struct {
	branch  uint64
	history string
	seqno   int64
	members []MemberRow
}

func eventOf(v *view) event {
	ev := event{branch: v.branch, history: v.History, seqno: v.Seqno}
	for _, m := range v.Members {
		ev.members = append(ev.members, MemberRow{m.UUID, m.wsrepName(), m.Address})
	}
	return ev
}

// viewText formats a view as the error log does.
func viewText(history string, seqno int64, primary bool, own int, members []MemberRow) string {
	status := "non-primary"
	if primary {
		status = "primary"
	}
	var b strings.Builder
	b.WriteString("WSREP: " + doubleLine + "\nView:\n" + fmt.Sprintf("  id: %s:%d\n  status: %s\n", history, seqno, status) +
		"  protocol_version: 4\n  capabilities: MULTI-MASTER, CERTIFICATION\n  final: no\n" + fmt.Sprintf("  own_index: %d\n  members(%d):\n", own, len(members)))
	for i, m := range members {
		fmt.Fprintf(&b, "\t%d: %s, %s\n", i, m.UUID, m.Name)
	}
	return b.String() + "================================================="
}

const doubleLine = "================================================"

func (ev *event) indexOf(n *Node) int {
	return slices.IndexFunc(ev.members, func(m MemberRow) bool { return m.UUID == n.UUID })
}

// logEvent logs a view that the node entered without a state transfer.
func (n *Node) logEvent(v *view) {
	if n.Arbitrator {
		return
	}
	ev, seqno := eventOf(v), v.Seqno
	n.Flow.drain() // earlier write-sets are applied first
	if v.Primary {
		n.Committed, n.Rows = seqno, n.Rows.grow(v.branch, seqno)
	} else {
		seqno = n.Committed
	}
	n.Log.note("%s", viewText(OrNil(v.History), seqno, v.Primary, ev.indexOf(n), ev.members))
}

// eventsBetween returns the events in the lineage with a seqno in (from, to].
func (e *Engine) eventsBetween(rows lineage, from, to int64) []event {
	var out []event
	for _, ev := range e.events {
		last := int64(-1)
		for _, b := range rows {
			if b.id == ev.branch && ev.seqno > max(from, last) && ev.seqno <= min(to, b.to) {
				out = append(out, ev)
			}
			last = b.to
		}
	}
	return out
}

// ViewSeqnos returns the seqnos of the node's data that are views, and not write-sets.
func (n *Node) ViewSeqnos() map[int64]bool {
	seqnos := map[int64]bool{}
	for _, ev := range n.Engine.eventsBetween(n.Rows, -1, n.Committed) {
		seqnos[ev.seqno] = true
	}
	return seqnos
}

// logSST logs a completed SST.
func (j *Join) logSST() {
	n := j.node
	if all := n.Engine.eventsBetween(n.Rows, -1, j.To); len(all) > 0 {
		ev := all[len(all)-1]
		text := viewText(ev.history, ev.seqno, true, ev.indexOf(n), ev.members)
		n.Log.note("WSREP: Recovered view from SST:%s", strings.TrimPrefix(text, "WSREP: "+doubleLine+"\nView:"))
	}
	n.Log.note("WSREP: SST received: %s:%d", n.History, j.To)
}

// logReplay logs the views that a joiner applies: those within the IST, and those since its state request.
func (j *Join) logReplay() {
	n := j.node
	from := j.From
	if j.SST {
		from = j.To
	}
	rows := j.Donor.Rows.until(j.To).grow(n.View.branch, n.View.Seqno)
	for _, ev := range n.Engine.eventsBetween(rows, from, n.View.Seqno) {
		n.Log.note("%s", viewText(ev.history, ev.seqno, true, ev.indexOf(n), ev.members))
	}
}
