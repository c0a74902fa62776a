package membership

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/repair"
)

// flawRules are about states of a node's data that outlast the evidence for them.
var flawRules = []rule.Rule{
	{
		ID: "damaged", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1, Recover: true,
		Source: "a node with overwritten pages says Synced, and an SST copies them; seen on MariaDB 11.8",
		Find:   each(damaged), Label: "damaged", Remedy: model.EffectRebuild,
	},
	{
		ID: "unequal", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1, Recover: true,
		Source: "galeratop verify", Find: each(unequal), Label: "rows differ", Remedy: model.EffectRebuild,
	},
	{
		ID: "held", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1, Recover: true,
		Source: "the drop-in of its unit", Find: each(held), Label: "held",
	},
}

func damaged(_ *rule.View, n *model.Node) *model.Finding {
	flaw := n.Flaw(model.FlawDamaged)
	if flaw == nil {
		return nil
	}
	line := flaw.At.Local().Format(time.DateTime) + " " + model.LogQuote + mark.LogLine(flaw.Proof)
	if fix := repair.On(n, flaw.Proof); fix != nil {
		return &model.Finding{
			Title: "A table on " + n.Name + " is damaged: keep a copy, and repair it",
			Why: "Queries that use it fail there. A repair drops the rows that it cannot read, and still says OK. " +
				"An SST would replace all rows that only this node has.",
			Do: []string{
				"Have " + n.Name + " write the table to its files: " + mark.Statement(fix.Flush),
				"Copy them, as root on its host: " + mark.Statement(fix.Copy),
				"Count the rows on " + n.Name + ", which can fail: " + mark.Statement(fix.Count),
				"Only if the copy has worked, run on " + n.Name + ": " + mark.Statement(fix.Repair),
				repair.Compare,
				"Then confirm the repair in galeratop recover, which ends this warning.",
			},
			Evidence: []model.Evidence{rule.Reported(n, "error log", line)},
		}
	}
	return &model.Finding{
		Title: "The data of " + n.Name + " is damaged: its server cannot read some of it",
		Why: "Queries that touch those pages fail there. As a donor it passes the damage on, " +
			"and a write to those rows can get it, or a sound node, voted out.",
		Do: []string{
			"Follow galeratop recover: it keeps a copy, and rebuilds " + n.Name + " from a node that is sound. " +
				"If none is, restore a backup.",
			"If you have repaired the table, and CHECK TABLE says OK on " + n.Name +
				", confirm that with galeratop equal, which ends this warning.",
		},
		Evidence: []model.Evidence{rule.Reported(n, "error log", line)},
	}
}

func unequal(_ *rule.View, n *model.Node) *model.Finding {
	flaw := n.Flaw(model.FlawUnequal)
	if flaw == nil {
		return nil
	}
	return &model.Finding{
		Title: "The rows of " + n.Name + " differ from those of other members, as a comparison has found",
		Why:   "Clients get different answers, and a write to such a row can get a node voted out.",
		Do: []string{
			"Follow galeratop recover to choose whose rows are kept.",
			"If you have corrected the rows, run galeratop verify on all tables. If they are equal, this warning ends.",
		},
		Evidence: []model.Evidence{rule.Reported(n, "differed at "+flaw.At.Local().Format(time.DateTime), flaw.Proof)},
	}
}

func held(_ *rule.View, n *model.Node) *model.Finding {
	if n.Hold == "" {
		return nil
	}
	return &model.Finding{
		Title: n.Name + " is held by galeratop: neither Puppet nor a reboot can start it",
		Why:   "A recovery has set it aside, because a start could overwrite its data, or mix it with the cluster's.",
		Advice: []step.Step{
			{Text: "Follow galeratop recover: it lifts the hold when it starts " + n.Name + "."},
			step.On(model.EffectRemove,
				"If you accept that risk, lift it on its host: rm "+n.Hold+" && systemctl daemon-reload", n.ID),
		},
		Evidence: []model.Evidence{rule.Reported(n, "drop-in of its unit", n.Hold)},
	}
}
