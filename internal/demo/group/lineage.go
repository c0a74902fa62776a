package group

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"slices"
)

// branch is a run of write-sets ordered by one Primary Component. A bootstrap starts a new branch: from there on, the
// same seqno means a different write.
type branch struct {
	id uint64
	to int64 // the last seqno of the run
}

// lineage lists the write-sets in a node's tables, oldest branch first. Two nodes at the same seqno have the same rows
// if and only if their lineages are equal; no status variable shows this.
type lineage []branch

// grow adds the writes of a branch up to a seqno.
func (l lineage) grow(id uint64, to int64) lineage {
	switch last := len(l) - 1; {
	case last >= 0 && l[last].to >= to:
	case last >= 0 && l[last].id == id:
		l[last].to = to
	default:
		l = append(l, branch{id, to})
	}
	return l
}

// splice returns the result of an IST: the node's own rows up to from, then the donor's writes. Earlier differences
// remain.
func (l lineage) splice(from int64, donor lineage, to int64) lineage {
	out := l.until(from)
	for _, b := range donor.until(to) {
		out = out.grow(b.id, b.to)
	}
	return out
}

// until returns a copy truncated at a seqno.
func (l lineage) until(to int64) lineage {
	out := make(lineage, 0, len(l)+1)
	for _, b := range l {
		out = append(out, branch{b.id, min(b.to, to)})
		if b.to >= to {
			break
		}
	}
	return out
}

// StableSum returns a checksum that further writes do not change. It differs between members only if their rows do.
func (l lineage) StableSum() uint64 {
	past := slices.Clone(l)
	if last := len(past) - 1; last >= 0 {
		past[last].to = 0
	}
	return past.Sum("", -1)
}

// newest returns the branch of the last write.
func (l lineage) newest() uint64 {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].id
}

// rebase returns the same rows as seqno 0 of a new history.
func (e *Engine) rebase(l lineage) lineage {
	id := l.Sum("", -1)
	e.ancestors[id] = l
	return lineage{{id, 0}}
}

// Sum returns a checksum of a table as of a seqno; -1 means now.
func (l lineage) Sum(table string, at int64) uint64 {
	if at >= 0 {
		l = l.until(at)
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(table))
	for _, b := range l {
		_, _ = h.Write(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, b.id), uint64(b.to)))
	}
	return h.Sum64()
}

// tables is a node's data and its position.
type tables struct {
	History   string // wsrep_local_state_uuid
	Committed int64
	Rows      lineage
}

// DropRows discards the data and its position.
func (t *tables) DropRows() { *t = tables{Committed: -1} }

// CopyRows returns a deep copy.
func (t *tables) CopyRows() *tables { return &tables{t.History, t.Committed, slices.Clone(t.Rows)} }

// RestoreRows replaces the data with a copy of kept; nil leaves it empty.
func (t *tables) RestoreRows(kept *tables) {
	if t.DropRows(); kept != nil {
		*t = *kept.CopyRows()
	}
}

// Position returns what --wsrep-recover would report.
func (t *tables) Position() string {
	if t.History == "" {
		return NilUUID + ":-1"
	}
	return fmt.Sprintf("%s:%d", t.History, t.Committed)
}

// SameRows reports whether two nodes agree up to the lower of their seqnos.
func (n *Node) SameRows(m *Node) bool {
	if len(n.Rows) == 1 && len(m.Rows) == 1 {
		return n.Rows[0].id == m.Rows[0].id
	}
	at := min(n.Committed, m.Committed)
	return slices.Equal(n.Rows.until(at), m.Rows.until(at))
}

func (e *Engine) newBranch() uint64 {
	e.branches++
	return e.branches
}

// BranchAt returns the branch that has filled a seqno.
func (l lineage) BranchAt(seqno int64) uint64 {
	for _, b := range l {
		if seqno <= b.to {
			return b.id
		}
	}
	return l.newest()
}
