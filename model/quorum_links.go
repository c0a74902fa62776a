package model

import (
	"math/bits"
	"slices"
)

// MostLinked is the number of members up to which the links between them are examined.
const MostLinked = 16

// memberSet has a bit for each of a Quorum's votes.
type memberSet uint32

// WithLinksDown returns the quorum of members that depend on relays, because those pairs have no working link.
func (q *Quorum) WithLinksDown(down [][2]string) *Quorum {
	if len(down) == 0 || len(q.Votes) > MostLinked {
		return q
	}
	out := *q
	out.LinksDown, out.Votes = down, slices.Clone(q.Votes)
	m := out.mesh()
	out.Crashes = m.crashes(m.all, q.Crashes)
	if out.Crashes < q.Crashes {
		out.InTurn = out.Crashes
	}
	for i := range out.Votes {
		v, rest := &out.Votes[i], m.all&^(1<<i)
		v.CrashKeeps, v.StopKeeps = m.keeps(rest, q.Total, 0), m.keeps(rest, q.Total, v.Weight)
		v.CrashThen, v.StopThen = m.crashes(rest, v.CrashThen), m.crashes(rest, v.StopThen)
	}
	return &out
}

// RelaysFor returns the pairs of members that would no longer hear each other without a node.
func (q *Quorum) RelaysFor(node string) (pairs [][2]string) {
	if q.LinksDown == nil {
		return nil
	}
	m := q.mesh()
	rest := m.all &^ q.members(node)
	for _, ends := range q.LinksDown {
		a, b := q.members(ends[0])&rest, q.members(ends[1])&rest
		if a != 0 && b != 0 && m.spread(m.spread(a, rest), rest)&b == 0 {
			pairs = append(pairs, ends)
		}
	}
	return pairs
}

// members takes node IDs, and ArbitratorName for all arbitrators.
func (q *Quorum) members(ids ...string) (set memberSet) {
	for i := range q.Votes {
		v := &q.Votes[i]
		id := v.Node
		if v.Arbitrator {
			id = ArbitratorName
		}
		if id != "" && slices.Contains(ids, id) {
			set |= 1 << i
		}
	}
	return set
}

// mesh is who has a link to whom.
type mesh struct {
	votes []Vote
	all   memberSet
	peers []memberSet // by vote, itself included
}

func (q *Quorum) mesh() mesh {
	m := mesh{votes: q.Votes, all: 1<<len(q.Votes) - 1}
	m.peers = slices.Repeat([]memberSet{m.all}, len(q.Votes))
	for _, ends := range q.LinksDown {
		a, b := q.members(ends[0]), q.members(ends[1])
		for i := range a.each {
			m.peers[i] &^= b
		}
		for i := range b.each {
			m.peers[i] &^= a
		}
	}
	return m
}

func (s memberSet) each(yield func(int) bool) {
	for s != 0 && yield(bits.TrailingZeros32(uint32(s))) {
		s &= s - 1
	}
}

// spread adds the present members that have a link to one of a set.
func (m *mesh) spread(set, present memberSet) (reached memberSet) {
	for i := range set.each {
		reached |= m.peers[i] & present
	}
	return reached
}

func (m *mesh) weight(set memberSet) (sum int64) {
	for i := range set.each {
		sum += m.votes[i].Weight
	}
	return sum
}

// keeps reports whether a part of the present members is sure to be Primary. Galera relays a message once and no
// further, so a longer chain of members does not agree on a view.
func (m *mesh) keeps(present memberSet, total, left int64) bool {
	heard := func(i int) memberSet { return m.spread(m.peers[i]&present, present) }
	for first := range present.each {
		part, stable := heard(first), true
		for i := range part.each {
			stable = stable && heard(i) == part
		}
		if stable && KeepsQuorum(total, m.weight(part), left) {
			return true
		}
	}
	return false
}

// crashes returns how many of the present members may crash at once, if that is less than most.
func (m *mesh) crashes(present memberSet, most int) int {
	total := m.weight(present)
	for gone := present; gone != 0 && most > 0; gone = (gone - 1) & present {
		if n := bits.OnesCount32(uint32(gone)); n <= most && !m.keeps(present&^gone, total, 0) {
			most = n - 1
		}
	}
	return most
}
