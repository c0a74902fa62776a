package shell

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/collector/writeset" //nolint:depguard // only encodings, which real files prove
	"github.com/galeratop/galeratop/internal/demo/group"
)

var le = binary.LittleEndian

// gcacheOf makes up the content of a node's last write-sets, which the simulation only counts.
func gcacheOf(n *group.Node) string {
	const perSecond, preamble, usualSize = 400, 1280, 300
	const typeWriteSet, typeView = 0, 3
	kept := int64(30_000)
	if n.Engine.Ledger != nil { // such tests write little, and run by the thousand: five minutes will do
		kept = min(kept, 500+int64(n.Engine.LoadFactor*perSecond*300))
	}
	first := max(n.Committed-kept, n.CachedDownto, 1)
	file := make([]byte, preamble, preamble+max(n.Committed-first, 0)*usualSize)
	copy(file, "Version: 2\nGID: "+n.History+"\n")
	now := n.Engine.WallMicro(n.Engine.Clock().UnixMicro()) / 1e6
	views := n.ViewSeqnos()
	for seqno := first; seqno <= n.Committed; seqno++ {
		set, kind := make([]byte, 56, usualSize), byte(typeWriteSet)
		le.PutUint64(set[48:], n.Rows.BranchAt(seqno))
		if views[seqno] {
			kind = typeView
			copy(set, fmt.Sprintf(":%d,", seqno))
			set = append(set, make([]byte, 8)...)
		} else {
			copy(set, "G\x55\x40\x04\x41") // version 5, with data, a whole transaction
			copy(set[24:], writeset.OriginOf(writerOf(n, seqno).UUID))
			sum := writeset.Checksum(set)
			set = append(append(set, sum[:8]...), recordSet(sale(seqno, now-(n.Committed-seqno)/perSecond))...)
		}
		file = append(number(number(number(file, seqno, 8), 0, 8), int64(24+len(set)), 4), 1, 0, 1, kind)
		file = append(file, set...)
	}
	return string(file)
}

// writerOf lets the nodes that share a write-set take turns, so that all of them name the same one.
func writerOf(n *group.Node, seqno int64) *group.Node {
	all := n.Engine.Nodes
	for i := range int64(len(all)) {
		other := all[(seqno+i)%int64(len(all))]
		if other.History == n.History && other.Rows.BranchAt(seqno) == n.Rows.BranchAt(seqno) {
			return other
		}
	}
	return n
}

func number(to []byte, n int64, size int) []byte {
	return le.AppendUint64(to, uint64(max(n, 0)))[:len(to)+size]
}

func recordSet(records []byte) []byte {
	header := number(nil, 0x2b|int64(24+len(records)-1)<<18, 8)
	records = append(records, make([]byte, -len(records)&7)...)
	sum := writeset.Checksum(records, header)
	return slices.Concat(header, sum[:], records)
}

// sale returns the events of an order, or now and then of a change of the stock.
func sale(seqno, at int64) []byte {
	const annotate, tableMap, insert, update, tableID = 160, 19, 23, 24, "\x01\x00\x00\x00\x00\x00\x00\x00"
	events := make([]byte, 0, 256)
	event := func(kind byte, body string) {
		events = number(number(append(number(events, at, 4), kind), 1, 4), int64(19+len(body)), 4)
		events = append(number(events, 0, 6), body...)
	}
	row := func(id, value int64) string { return string(number(number([]byte{0}, id, 8), value, 8)) }
	if item := seqno % 997; seqno%12 == 0 {
		event(annotate, fmt.Sprint("UPDATE stock SET quantity = quantity - 1 WHERE product_id = ", item))
		event(tableMap, tableID+"\x04shop\x00\x05stock\x00\x02\x08\x08\x00\x00")
		event(update, tableID+"\x02\x03\x03"+row(item, 50)+row(item, 49))
	} else {
		event(annotate, fmt.Sprintf("INSERT INTO orders (customer_id) VALUES (%d)", item))
		event(tableMap, tableID+"\x04shop\x00\x06orders\x00\x02\x08\x08\x00\x00")
		event(insert, tableID+"\x02\x03"+row(seqno, item))
	}
	return events
}
