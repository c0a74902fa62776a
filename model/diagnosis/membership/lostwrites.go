package membership

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

var lostWritesRules = []rule.Rule{{
	ID: "lost-writes", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1,
	Source: "what galeratop has read on a node whose data was given up", Find: findLostWrites,
	Reads: []string{"lost-writes"},
}}

// findLostWrites has one finding for each side, since the nodes of a side have the same writes.
func findLostWrites(v *rule.View) (out []model.Finding) {
	for rest := slices.Clone(v.LostWrites); len(rest) > 0; {
		first, side := rest[0], []model.LostWrites(nil)
		rest = slices.DeleteFunc(rest, func(l model.LostWrites) bool {
			same := l.First == first.First
			if same {
				side = append(side, l)
			}
			return same
		})
		out = append(out, lostWrites(side))
	}
	return out
}

func lostWrites(side []model.LostWrites) model.Finding {
	f := model.Finding{
		About: side[0].ID,
		Why:   "Clients were told that they were committed, and not all of them are known to be restored.",
	}
	most := slices.MaxFunc(side, func(a, b model.LostWrites) int { return a.Transactions - b.Transactions })
	var names []string
	for _, l := range side {
		name, what := model.Printable(l.Node, 80), "nothing could be saved"
		if l.File != "" {
			what = humanize.Count(l.Transactions, "transaction") + " in " + l.File
		}
		names = lists.AppendNew(names, name)
		f.Evidence = append(f.Evidence, model.Evidence{
			Node: name, Variable: "read at " + l.At.Local().Format(time.DateTime),
			Value: model.Printable("by "+l.By+": "+what, 500),
		})
	}
	nodes := humanize.And(names)
	const dismiss = "To do without what is left, run galeratop salvage --dismiss with the cluster."
	if most.File == "" {
		f.Title = "Writes of " + nodes + " may be lost, and none could be saved: see galeratop salvage"
		f.Why = "Its data was given up, and its write-sets could not be read."
		f.Do = []string{
			"If you have a copy of its data, give that to galeratop salvage --lost, and the cluster's to --kept.", dismiss,
		}
		return f
	}
	count := humanize.Count(most.Transactions, "transaction")
	if most.Incomplete {
		count = "About " + count
		f.Why += " Not all write-sets could be read, so the number is not certain."
	}
	f.Title = count + " of " + nodes + " lost: run galeratop salvage"
	f.Do = []string{
		"Run galeratop salvage with the cluster, review its files, and run restore.sql.",
		"If this warning outlasts a complete restore, run salvage again with an account that has SELECT.",
		dismiss,
	}
	return f
}
