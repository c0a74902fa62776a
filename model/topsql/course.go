package topsql

import (
	"time"
)

// Course records how the load of each statement of a period develops.
type Course struct {
	// Loads has the busy threads by the text of a row, for each step.
	Loads map[string][]float64

	steps   int
	covered map[*topNode]time.Duration
	filled  map[*topNode]int
	spent   map[*topUse]time.Duration
}

// NewCourse makes a Course of that many steps.
func NewCourse(steps int) *Course {
	return &Course{
		Loads: map[string][]float64{}, steps: steps,
		covered: map[*topNode]time.Duration{}, filled: map[*topNode]int{}, spent: map[*topUse]time.Duration{},
	}
}

// EndStep notes what a period has gained. A reading of digests is spread over all steps since the one before.
func (c *Course) EndStep(t *Top, step int) {
	slot := t.slot()
	for _, n := range t.nodes {
		span := n.covered(slot) - c.covered[n]
		if span <= 0 {
			continue
		}
		for _, u := range n.uses {
			m, text := u.measure(slot, false), u.digest.text
			if c.Loads[text] == nil {
				c.Loads[text] = make([]float64, c.steps)
			}
			for i := c.filled[n]; i <= step; i++ {
				c.Loads[text][i] += (m.elapsed() - c.spent[u]).Seconds() / span.Seconds()
			}
			c.spent[u] = m.elapsed()
		}
		c.covered[n], c.filled[n] = n.covered(slot), step+1
	}
}

// Covered returns the longest time for which any node has data.
func (t *Top) Covered() (longest time.Duration) {
	for _, n := range t.nodes {
		longest = max(longest, n.covered(t.slot()))
	}
	return longest
}

// MayMiss reports whether a statement can have run without having a row.
func (t *Top) MayMiss() bool {
	for _, n := range t.nodes {
		if n.watched > 0 || n.partial {
			return true
		}
	}
	return false
}

// NextPeriod forgets the figures of a period. What the servers have counted so far stays the baseline of the next.
func (t *Top) NextPeriod() {
	for _, n := range t.nodes {
		n.cover, n.watched = topRing{}, 0
		for _, u := range n.uses {
			u.ring = topRing{}
		}
		for _, r := range n.running {
			if r.truncated != nil {
				r.truncated.ring = topRing{}
			}
		}
	}
}
