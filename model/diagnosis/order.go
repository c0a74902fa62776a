package diagnosis

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// orderByHarm lets the sorted findings of a level trade places, so that the one with the most clients comes first.
// Those whose clients are not counted keep their place: a split brain hurts everybody, although nobody waits.
func (d *Diagnosis) orderByHarm(all []model.Finding) {
	var places []int
	var counted []model.Finding
	for i := range all {
		if f := &all[i]; f.Blame.Clients > 0 && d.rule(f.Rule).Fixed == "" {
			places, counted = append(places, i), append(counted, *f)
		}
	}
	harm := func(f *model.Finding) int {
		if len(d.judged) > 0 && f.ID() == d.judged[0].ID() { // the verdict must not flip between two that are alike
			return f.Blame.Clients * 9 / 8
		}
		return f.Blame.Clients
	}
	slices.SortStableFunc(counted, func(a, b model.Finding) int {
		return cmp.Or(headlineRank(&a)-headlineRank(&b), cmp.Compare(b.Level, a.Level), harm(&b)-harm(&a))
	})
	for i, place := range places {
		all[place] = counted[i]
	}
}

// keepLead lets no guess lead while a finding of its level shows the same incident, or while the last verdict, which
// was shown to hurt clients, still holds. A mere risk gives way, since a node is down even if the reason is a guess.
func (d *Diagnosis) keepLead(all []model.Finding) {
	if len(all) == 0 || all[0].Rivals == nil {
		return
	}
	guess := all[0]
	at := slices.IndexFunc(all, func(f model.Finding) bool {
		if f.Rivals != nil || f.Level != guess.Level || f.Kind != guess.Kind || headlineRank(&f) != 0 {
			return false
		}
		if d.rule(guess.Rule).Fixed != "" {
			return f.Cause.Decided() && f.Cause == guess.Cause && slices.Index(guess.Nodes, f.About) == 0
		}
		return f.Blame.Clients > 0 && len(d.judged) > 0 && f.ID() == d.judged[0].ID()
	})
	if at > 0 {
		shown := all[at]
		copy(all[1:], all[:at])
		all[0] = shown
	}
}
