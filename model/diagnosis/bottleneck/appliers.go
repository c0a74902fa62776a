package bottleneck

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// fewAppliers comes last: more of them help only if there is work that can run in parallel, and CPU and disk to run it on.
func fewAppliers(c *comparison) *rule.Bottleneck {
	const independent = 4 // write-sets for each applier
	f := c.flow()
	if f == nil || !f.Appliers.Known || f.Parallel.V < independent*float64(f.Appliers.V) || f.Trend.Applied.V == 0 {
		return nil
	}
	diskInDoubt := c.diskFull() || c.value(checkpoint) >= redoFull || c.boundByCommits() || !c.hasHost() && c.waitsForReads()
	if !c.hasCPU() || diskInDoubt {
		return nil
	}
	says := "has too few appliers, " + f.Appliers.Text()
	most, who := c.mostAppliers()
	if most > f.Appliers.V {
		says += " against " + humanize.Int(most) + " on " + who
	} else if f.Appliers.V > 1 {
		return nil // as many are enough for its peers
	}
	return &rule.Bottleneck{
		Says: fmt.Sprintf("%s, where %.0f could work in parallel", says, f.Parallel.V),
		Why:  "The write-sets are independent enough for more threads, and neither its CPU nor its disk holds it back.",
		Do: []string{
			fmt.Sprintf("Raise the number of applier threads on %s step by step, up to twice its cores and at first no higher than %.0f; "+
				"it takes effect at once.", c.own.Name, f.Parallel.V),
			"Check that its queue shrinks, and put the same value in its configuration file.",
		},
		Alike: most <= f.Appliers.V, Action: "appliers", Evidence: []model.Evidence{c.commitEvidence()},
	}
}

func (c *comparison) mostAppliers() (most int64, who string) {
	for _, p := range c.peers {
		for i := range c.Flow.Nodes {
			if f := &c.Flow.Nodes[i]; f.ID == p.ID && f.Appliers.V > most {
				most, who = f.Appliers.V, p.Name
			}
		}
	}
	return most, who
}
