package membership

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// foundedRules cover a cluster that was bootstrapped with a new history.
var foundedRules = []rule.Rule{{
	ID: "founded-anew", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 1, Clear: 1,
	Source: "all nodes killed, one started with an empty gcomm://: systemd started the others, and their data was replaced", Find: findNewHistory,
	Label: "new cluster", Fixed: rule.SplitBrain, Remedy: model.EffectStop,
}}

// findNewHistory reports, after the fact, that a healthy-looking cluster lost data in a bootstrap.
func findNewHistory(v *rule.View) []model.Finding {
	f := v.Founded
	if f == nil {
		return nil
	}
	founder := v.Node(f.Node)
	if founder == nil {
		return nil
	}
	out := model.Finding{About: f.Node, Nodes: []string{f.Node}, Since: f.At, Evidence: []model.Evidence{rule.Reported(founder, "started a new history", f.At.Local().Format(time.DateTime))}}
	if f.Base.Known {
		out.Evidence = append(out.Evidence, rule.Reported(founder, "seqno in the old history", f.Base.Text()))
	}
	var gone, left []string
	for _, w := range f.Without {
		n := v.Node(w.Node)
		if n == nil {
			continue
		}
		out.Nodes = append(out.Nodes, w.Node)
		word := "still there"
		if w.Replaced {
			word = "replaced since"
			gone = append(gone, n.Name)
		} else {
			left = append(left, n.Name)
		}
		out.Evidence = append(out.Evidence, rule.Reported(n, "seqno in the old history", fmt.Sprintf("%d, %s", w.Seqno, word)))
	}
	out.Title = fmt.Sprintf("The cluster was re-bootstrapped on %s, without the writes of %s", founder.Name, humanize.And(append(gone, left...)))
	out.Why = "It was started as a new cluster, with an empty gcomm:// or --wsrep-new-cluster, while others had newer data. Each joiner gets its data by SST and loses its own, " +
		"and all nodes look fine afterwards."
	if len(left) > 0 {
		step.Add(&out, step.On(model.EffectStop,
			"Keep "+humanize.And(left)+" from joining: stop its server now, and copy its data directory."))
	}
	step.Add(&out, step.Harmless(
		"If the new cluster was intended, acknowledge this. Otherwise stop application writes, "+
			"and find the newest backup, replica or copy of the data.",
		"Binary logs on "+humanize.Or(append(gone, left...))+" may still have the writes. "+
			"Copy them before they are purged.")...)
	return []model.Finding{out}
}
