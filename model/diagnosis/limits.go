package diagnosis

import (
	"cmp"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/headroom"
)

// Limited has d lower or silence rules, and returns it.
func (d *Diagnosis) Limited(limits model.Limits) *Diagnosis {
	d.limits = limits
	return d
}

// setAccepted puts the site's own shares and accepted tables on the nodes, where the rules and the meters find them.
func (d *Diagnosis) setAccepted(s *model.Snapshot) {
	shares, tables := d.limits[headroom.Rule].Shares, d.limits["writes-stay"].For
	for _, n := range s.Nodes {
		if shares != nil {
			n.Found.Shares = *shares
		}
		if tables != nil {
			n.Found.OwnTables = slices.Collect(maps.Keys(*tables))
		}
	}
}

// onlyNode returns the name of the node for which a finding can be accepted, or "".
func onlyNode(r *rule.Rule, v *rule.View, f *model.Finding) string {
	aboutTable := f.Blame.Subject != "" && f.Blame.Subject == f.About // its node has only read it
	if r.Fixed != "" || len(f.Nodes) != 1 || aboutTable {
		return ""
	}
	if n := cmp.Or(v.Node(f.Nodes[0]), v.Whole.Node(f.Nodes[0])); n != nil {
		return n.Name
	}
	return ""
}

// WhyFixed says why a rule can be neither lowered nor silenced, or returns "".
func WhyFixed(id string) string {
	if stake := cmp.Or(rule.ByID(id).Fixed, stakesWithoutRule[id]); stake != "" {
		return "it reports " + string(stake)
	}
	return ""
}

// stakesWithoutRule are of the findings that verify and the diagnosis itself make.
var stakesWithoutRule = map[string]rule.Stake{
	"rows-differ": rule.DifferentData, "definition-differs": rule.DifferentData,
	notJudged: "that galeratop may miss any problem",
}

// heard returns a snapshot's sorted findings without the silenced ones, which come last.
func heard(all []model.Finding) []model.Finding {
	if i := slices.IndexFunc(all, func(f model.Finding) bool { return f.Silenced() }); i >= 0 {
		return all[:i]
	}
	return all
}

// heardState is the state of the nodes as a verdict. A donor, a joiner or a desynced node makes it a warning only as
// long as nothing explains that, and a silenced finding does: silencing must not make the verdict worse.
func heardState(s *model.Snapshot) model.Headline {
	h, silenced := headline(s), s.Findings[len(heard(s.Findings)):]
	if h.Level != model.LevelWarning || len(silenced) == 0 {
		return h
	}
	explained := false
	for _, n := range s.Members().Nodes {
		if n.Synced() {
			continue
		}
		explained = slices.ContainsFunc(silenced, func(f model.Finding) bool { return slices.Contains(f.Nodes, n.ID) })
		if !explained || outOfService(s, n) {
			return h
		}
	}
	if explained {
		h.Level = model.LevelOK
	}
	return h
}
