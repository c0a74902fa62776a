package group

import "testing"

func TestQuorumFollowsTheFormula(t *testing.T) {
	for _, c := range []struct {
		name    string
		weights []int64
		present []int
		left    []int
		want    bool
	}{
		{"two of three", []int64{1, 1, 1}, []int{0, 1}, nil, true},
		{"one of three", []int64{1, 1, 1}, []int{0}, nil, false},
		{"half is a split brain", []int64{1, 1, 1, 1}, []int{0, 1}, nil, false},
		{"one of two after a crash", []int64{1, 1}, []int{0}, nil, false},
		{"one of two after a goodbye", []int64{1, 1}, []int{0}, []int{1}, true},
		{"weight decides", []int64{3, 1, 1}, []int{0}, nil, true},
		{"nobody present", []int64{1}, nil, []int{0}, false},
	} {
		var last []vote
		nodes := make([]*Node, len(c.weights))
		for i, w := range c.weights {
			nodes[i] = new(Node)
			last = append(last, vote{nodes[i], w, 0})
		}
		in := func(list []int) func(*Node) bool {
			return func(n *Node) bool {
				for _, i := range list {
					if nodes[i] == n {
						return true
					}
				}
				return false
			}
		}
		if got := quorate(last, in(c.present), in(c.left)); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

func TestISTIsPossibleAsLongAsADonorHasTheNextWriteSet(t *testing.T) {
	for _, c := range []struct {
		name                            string
		position, cached, group, lowest int64
		want                            bool
	}{
		{"well inside", 900, 500, 1000, 500, true},
		{"the next is the oldest, but that is too near the edge", 499, 500, 1780, 500, false},
		{"just below the margin", 509, 500, 1780, 500, false},
		{"at the margin", 510, 500, 1780, 500, true},
		{"gone", 400, 500, 1000, 500, false},
		{"no position", -1, 500, 1000, 500, false},
	} {
		if got := canServeIST(c.position, c.cached, c.group, c.lowest); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
