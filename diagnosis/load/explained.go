package load

import (
	"slices"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
)

// A rule steps aside only for a finding that the same snapshot gives, never for a sign that another rule may speak.

// explained reports whether another finding accounts for a node's stall, so that it is not hung.
func explained(v *rule.View, n *model.Node) bool {
	if s := currentStop(v); s != nil && len(s.causes) > 0 {
		return true
	}
	return names(rule.Once(v, findExplanations), n)
}

// explanations are the findings that say why a node stands still.
type explanations []model.Finding

func findExplanations(v *rule.View) explanations {
	out := slices.Concat(diskFull(v), readLocked(v), ddlStall(v), longWriteSets(v))
	for _, f := range flowControl(v, heavyOnly) {
		if hasCause(&v.Flow.Brakes()[0]) {
			out = append(out, f)
		}
	}
	return out
}

// hasCause reports whether something was seen that holds a node back, as opposed to inferred from its rates.
func hasCause(b *model.FlowNode) bool {
	return !slices.Contains([]model.Reason{model.BecauseSlow, model.BecauseAppliers, model.BecauseUnknown, model.BecauseStuck}, b.Reason)
}

// stopsAll reports whether a finding about the whole cluster's writes blames the node.
func stopsAll(v *rule.View, n *model.Node) bool {
	if s := currentStop(v); s != nil && len(s.causes) > 0 && slices.Contains(s.causes[0].nodes, n.ID) {
		return true
	}
	return names(flowControl(v, heavyOnly), n)
}

func heavyOnly(share float64) model.Level {
	if share < HeavyPauses {
		return model.LevelOK
	}
	return model.LevelWarning
}

// names reports whether one of the findings is about the node.
func names(findings []model.Finding, n *model.Node) bool {
	return slices.ContainsFunc(findings, func(f model.Finding) bool { return slices.Contains(f.Nodes, n.ID) })
}
