package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// Successor returns the finding that tells of the same incident as one that is no longer listed, or nil. That is its
// cause or its symptom according to the rules; or else one that came no earlier, concerns the same nodes and is at
// least as pressing. earlier lists what was reported when the lost finding was chosen.
func Successor(lost *model.Finding, earlier, now []model.Finding) *model.Finding {
	return successor(Rules(), lost, earlier, now)
}

func successor(rules []rule.Rule, lost *model.Finding, earlier, now []model.Finding) *model.Finding {
	covers := func(a, b *model.Finding) bool {
		return slices.ContainsFunc(rules, func(r rule.Rule) bool {
			explains := slices.Contains(r.Causes.Local, a.Rule) || slices.Contains(r.Causes.Group, a.Rule)
			return (r.ID == a.Rule && slices.Contains(r.Covers, b.Rule)) || (r.ID == b.Rule && explains)
		})
	}
	related := func(f *model.Finding) bool { return covers(f, lost) || covers(lost, f) }
	continues := func(f *model.Finding) bool {
		// A new finding may be dated back to when its cause began.
		isNew := !slices.ContainsFunc(earlier, func(o model.Finding) bool { return o.ID() == f.ID() })
		pressing := f.Kind == model.KindFault || (f.Kind == model.KindExposed && lost.Kind != model.KindFault)
		return pressing && (isNew || !f.Since.Before(lost.Since)) && sharesNodes(f, lost)
	}
	relatedHere := func(f *model.Finding) bool { return related(f) && sharesNodes(f, lost) }
	for _, fits := range []func(*model.Finding) bool{relatedHere, related, continues} {
		for i := range now {
			if f := &now[i]; f.Cluster == lost.Cluster && fits(f) {
				return f
			}
		}
	}
	return nil
}

// sharesNodes reports whether two findings concern a common node. One without nodes concerns all.
func sharesNodes(a, b *model.Finding) bool {
	return len(a.Nodes) == 0 || len(b.Nodes) == 0 || slices.ContainsFunc(a.Nodes, func(id string) bool { return slices.Contains(b.Nodes, id) })
}
