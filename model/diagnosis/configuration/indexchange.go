package configuration

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

var halfChanged = rule.Rule{
	ID: "index-change-unfinished", Level: model.LevelWarning, Kind: model.KindExposed,
	Source: "documentation of wsrep_OSU_method", Find: findHalfChanged,
}

func findHalfChanged(v *rule.View) []model.Finding {
	c := v.IndexChange
	if c == nil || len(v.Nodes) == 0 || v.Snapshot.Whole().Members().Node(v.Nodes[0].ID) == nil { // not in the view of a linked cluster
		return nil
	}
	f := model.Finding{
		About: c.Table, Title: "An index change on " + c.Table + " is half finished", Since: c.At,
		Why: "The nodes may differ in this index. A statement is then slow on some of them, " +
			"and a schema change that names the index fails on some, which can expel them from the cluster.",
		Do: []string{
			"To finish it: galeratop ddl --resume, or :rolling index in the console.",
			"To undo it: galeratop ddl --undo. Both return a node that was left out of service.",
		},
		Evidence: []model.Evidence{{Variable: "change", Value: c.Title}, {Variable: "last step", Value: c.LastStep}},
	}
	if c.Running {
		f.Level, f.Title = model.LevelNotice, "An index of "+c.Table+" is being changed node by node"
		f.Do = []string{"Make no other change to this table until it is done, and do not resync or undrain its node."}
	}
	return []model.Finding{f}
}

// desyncShows is how long a desync may take to show in the samples.
const desyncShows = 10 * time.Second

// ownDesync returns the journal's record of a node's desync. It is nil if there is none, or that desync is known to have ended.
func ownDesync(v *rule.View, n *model.Node) *model.OwnDesync {
	started := n.Sample.At.Add(-time.Duration(n.Status().Uptime.V) * time.Second)
	for _, d := range v.OwnDesyncs {
		ended := started.After(d.At) || v.Past.Node(n.ID).NotDesynced.After(d.At.Add(desyncShows))
		if (d.Address == n.Address || d.Node == n.Name) && !ended {
			return &d
		}
	}
	return nil
}
