package model

import (
	"cmp"
	"slices"
)

// Quorum predicts how a Primary Component would cope with losing members, given their current weights.
type Quorum struct {
	Total int64  `json:"total"` // weight of all members
	Votes []Vote `json:"votes"` // the members, by name, arbitrators last
	// Assumed is true if an unread weight was taken as the default, 1. This never contradicts a reported component
	// weight.
	Assumed bool `json:"assumed,omitempty"`
	// Crashes is how many simultaneous crashes it survives in the worst case; InTurn is how many if the group re-forms
	// after each.
	Crashes int `json:"crashes_survived"`
	InTurn  int `json:"crashes_in_turn_survived"`
	// EvenSplit is true if the members can split into two halves of equal weight, both of which would lose quorum.
	EvenSplit bool   `json:"even_split"`
	Sites     []Site `json:"sites,omitempty"` // by segment, where there are several
	// LinksDown are the Ends of the links that carry nothing. All predictions but those of Sites allow for them.
	LinksDown [][2]string `json:"links_down,omitempty"`
}

// Vote is one member of a Primary Component and what its loss would do.
type Vote struct {
	Node       string `json:"node,omitempty"` // ID; empty for an arbitrator or an unmonitored member
	Name       string `json:"name"`
	Weight     int64  `json:"weight"` // pc.weight, 0..255
	Arbitrator bool   `json:"arbitrator,omitempty"`
	CrashKeeps bool   `json:"crash_keeps"` // the others stay Primary after its crash
	CrashThen  int    `json:"crash_then"`  // further crashes they then survive in the worst case
	StopKeeps  bool   `json:"stop_keeps"`  // the same after a graceful stop
	StopThen   int    `json:"stop_then"`
}

// Site is the members of one segment.
type Site struct {
	Segment   int64    `json:"segment"`
	Nodes     []string `json:"nodes"` // IDs
	Weight    int64    `json:"weight"`
	LossKeeps bool     `json:"loss_keeps"` // the other sites stay Primary without it
	Alone     bool     `json:"alone"`      // it stays Primary when it is cut off from the others
}

// KeepsQuorum is Galera's quorum rule (gcomm/src/pc_proto.cpp, have_quorum). Of the last Primary Component's total
// weight, present remains and left departed gracefully. A tie loses quorum.
func KeepsQuorum(total, present, left int64) bool { return 2*present+left > total }

// AfterCrash reports whether the rest stays Primary when all the given nodes
// crash at once.
func (q *Quorum) AfterCrash(nodes ...string) bool { return q.AfterLeave("", nodes...) }

// crashes returns how many simultaneous crashes are survived in the worst case. The weights are in descending order;
// the member at index skip (or -1) has already gone.
func crashes(weights []int64, skip int) int {
	var total int64
	for i, w := range weights {
		if i != skip {
			total += w
		}
	}
	n, present := 0, total
	for i, w := range weights {
		if i == skip {
			continue
		}
		if present -= w; !KeepsQuorum(total, present, 0) {
			break
		}
		n++
	}
	return n
}

// crashesInTurn returns how many consecutive crashes are survived, given weights in descending order. The worst case
// keeps losing the second heaviest member until the heaviest holds half of the weight, then loses that one.
func crashesInTurn(weights []int64) int {
	if len(weights) == 0 {
		return 0
	}
	var total int64
	for _, w := range weights {
		total += w
	}
	n := 0
	for _, w := range weights[1:] {
		if !KeepsQuorum(total, total-weights[0], 0) {
			break
		}
		total -= w
		n++
	}
	return n
}

// splitsEvenly reports whether a subset of the weights adds up to half of the total.
func splitsEvenly(weights []int64) bool {
	var total int64
	for _, w := range weights {
		total += w
	}
	if total == 0 || total%2 != 0 {
		return false
	}
	reached := make([]bool, total/2+1)
	reached[0] = true
	for _, w := range weights {
		for sum := total / 2; sum >= w; sum-- {
			reached[sum] = reached[sum] || reached[sum-w]
		}
	}
	return reached[total/2]
}

// NewQuorum computes a Quorum from the members' weights.
func NewQuorum(votes []Vote) *Quorum {
	q := &Quorum{Votes: votes}
	heaviest := make([]int, len(votes))
	for i := range votes {
		heaviest[i] = i
		q.Total += votes[i].Weight
	}
	slices.SortStableFunc(heaviest, func(a, b int) int { return cmp.Compare(votes[b].Weight, votes[a].Weight) })
	weights := make([]int64, len(votes))
	for rank, i := range heaviest {
		weights[rank] = votes[i].Weight
	}
	q.Crashes, q.InTurn, q.EvenSplit = crashes(weights, -1), crashesInTurn(weights), splitsEvenly(weights)
	for rank, i := range heaviest {
		v := &votes[i]
		v.CrashKeeps = KeepsQuorum(q.Total, q.Total-v.Weight, 0)
		v.StopKeeps = KeepsQuorum(q.Total, q.Total-v.Weight, v.Weight)
		then := crashes(weights, rank)
		if v.CrashKeeps {
			v.CrashThen = then
		}
		if v.StopKeeps {
			v.StopThen = then
		}
	}
	return q
}

// AfterLeave reports whether the rest stays Primary if node leaves gracefully and the silent nodes have crashed.
func (q *Quorum) AfterLeave(node string, silent ...string) bool {
	present, left := q.Total, int64(0)
	for i := range q.Votes {
		v := &q.Votes[i]
		switch {
		case v.Node == "":
		case v.Node == node:
			present, left = present-v.Weight, v.Weight
		case slices.Contains(silent, v.Node):
			present -= v.Weight
		}
	}
	if q.LinksDown != nil {
		m := q.mesh()
		return m.keeps(m.all&^q.members(node)&^q.members(silent...), q.Total, left)
	}
	return KeepsQuorum(q.Total, present, left)
}

// Without returns the quorum that remains once the nodes have gone.
func (q *Quorum) Without(nodes ...string) *Quorum {
	votes := slices.DeleteFunc(slices.Clone(q.Votes), func(v Vote) bool { return v.Node != "" && slices.Contains(nodes, v.Node) })
	out := NewQuorum(votes)
	out.Assumed = q.Assumed
	return out.WithLinksDown(q.LinksDown)
}

// WithWeight returns the quorum with one node's weight changed.
func (q *Quorum) WithWeight(node string, weight int64) *Quorum {
	votes := slices.Clone(q.Votes)
	for i := range votes {
		if votes[i].Node == node && node != "" {
			votes[i].Weight = weight
		}
	}
	out := NewQuorum(votes)
	out.Assumed = q.Assumed
	return out.WithLinksDown(q.LinksDown)
}

// Vote returns the node's vote, or nil.
func (q *Quorum) Vote(node string) *Vote {
	for i := range q.Votes {
		if v := &q.Votes[i]; v.Node == node && node != "" {
			return v
		}
	}
	return nil
}
