package rule

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// conflictRates has a node's rates since its conflicts began. They come in bursts, so one interval says little.
type conflictRates struct {
	lost, commits []float64
	calm          int // intervals in a row without a conflict
}

func (c *conflictRates) update(n *model.Node) {
	const depth, ended = 15, 3
	if c.calm++; n.Rates.LostToConflicts() > 0 {
		c.calm = 0
	}
	from := max(len(c.lost)-depth+1, 0)
	if c.calm >= ended || len(c.lost) == 1 && c.lost[0] == 0 {
		from = len(c.lost)
	}
	c.lost = append(slices.Delete(c.lost, 0, from), n.Rates.LostToConflicts())
	c.commits = append(slices.Delete(c.commits, 0, from), n.Rates.LocalCommits.V)
}

// Mean returns the transactions a second that were lost to conflicts, and those that were committed.
func (c *conflictRates) Mean() (lost, commits float64) {
	for i := range c.lost {
		lost, commits = lost+c.lost[i], commits+c.commits[i]
	}
	count := float64(max(len(c.lost), 1))
	return lost / count, commits / count
}
