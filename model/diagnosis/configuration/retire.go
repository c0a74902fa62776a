package configuration

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

var halfRetired = rule.Rule{
	ID: "retire-unfinished", Level: model.LevelWarning, Kind: model.KindExposed, Covers: []string{"held"},
	Source: "galeratop's journal", Find: findHalfRetired, Reads: []string{"retire-left"},
}

func findHalfRetired(v *rule.View) (out []model.Finding) {
	for _, n := range model.NodesWhere(v.Nodes, func(n *model.Node) bool { return n.Found.RetireLeft }) {
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Action: model.Retire, Title: "The retirement of " + n.Name + " is unfinished",
			Why:      "It may be drained, stopped and held, while colleagues still expect it and a recovery would start it.",
			Do:       []string{"Choose Retire again. It reads what is there, and does the rest."},
			Evidence: []model.Evidence{rule.Reported(n, "last action", "retire, interrupted")},
		})
	}
	return out
}
