package exporter

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/model/judge"
)

func nodeFamilies() []family {
	return []family{
		{
			name: "node_up", labels: []string{"node", "role"},
			help:    "1 if the server answers galeratop. Its role is member, replica, source or linked.",
			collect: collectReachable,
		},
		{
			name: "node_sample_timestamp_seconds", labels: []string{"node"},
			help:    "When the server last answered, as Unix time.",
			collect: collectSampled,
		},
		{
			name: "node_state", labels: []string{"node", "state"},
			help:    "1 for the state of a member: synced, donor, joined, joining, non_primary, inconsistent or disconnected.",
			collect: collectStates,
		},
		{
			name: "node_standing", labels: []string{"node", "standing"},
			help: "1 for where a member stands, also if it does not answer: serving, joining, closed, silent, dropped, " +
				"evicted, outside, stopped, gone or unknown.",
			collect: collectStandings,
		},
		{
			name: "node_component", labels: []string{"node"},
			help:    "The number of the member's component, counted from 1: Primary ones first, then by size.",
			collect: collectComponents,
		},
		{
			name: "node_limit_used_ratio", labels: []string{"node", "resource", "directory"},
			help:    "The part of a limit that is in use. Of accounts and of tables, only the tightest counts.",
			collect: collectLimits,
		},
		{
			name: "node_source_complete", labels: []string{"node", "source"},
			help:    "1 if a source of the checks was read in full, 0 if it is cut, pending, denied or has failed.",
			collect: collectSources,
		},
		{
			name: "node_ist_window_writesets", labels: []string{"node"},
			help:    "How many write-sets a Synced member may miss and still return by IST. It grows until the gcache is full.",
			collect: perWindow(func(w galera.Window) model.Real { return model.R(float64(w.Writesets)) }),
		},
		{
			name: "node_ist_window_seconds", labels: []string{"node"},
			help: "How long those last at the write rate of the last interval. Left out while nothing is written.",
			collect: perWindow(func(w galera.Window) model.Real {
				return model.Real{V: w.Span.Seconds(), Known: w.Rate.Known && !w.Endless}
			}),
		},
	}
}

// collectReachable leaves out a node whose first answer is still to come.
func collectReachable(v *view, add adder) {
	linked := v.LinkedClusters()
	for _, n := range v.Nodes {
		role := "member"
		switch {
		case n.RegisteredOnly() || n.Connecting():
			continue
		case linked[n.ID] != "":
			role = "linked"
		case v.IsReplica(n):
			role = "replica"
		case v.IsExternalSource(n):
			role = "source"
		}
		add(truth(n.Up()), n.Name, role)
	}
}

func collectLimits(v *view, add adder) {
	for _, n := range v.Nodes {
		seen := map[[2]string]bool{}
		for _, l := range headroom.Of(n) {
			if labels := [2]string{string(l.Of), l.In.Variable}; l.Most > 0 && !seen[labels] {
				seen[labels] = true
				add(model.R(l.Share()), n.Name, labels[0], labels[1])
			}
		}
	}
}

func collectSources(v *view, add adder) {
	for _, n := range v.Nodes {
		for _, r := range n.Found.Readings {
			add(truth(r.State == model.Complete), n.Name, r.Source)
		}
	}
}

func collectSampled(v *view, add adder) {
	for _, n := range v.Nodes {
		if n.Sample != nil {
			add(timestamp(n.Sample.At), n.Name)
		}
	}
}

// answering returns the members whose status is current.
func (v *view) answering() []*model.Node {
	if v.PlainOnly() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.members.Nodes), func(n *model.Node) bool { return !n.Up() || v.RolePending(n) })
}

func collectStates(v *view, add adder) {
	states := []string{"synced", "donor", "joined", "joining", "non_primary", "inconsistent", "disconnected"}
	for _, n := range v.answering() {
		oneOf(add, stateOf(n), states, n.Name)
	}
}

func collectStandings(v *view, add adder) {
	places := make([]string, len(model.Places))
	for i, place := range model.Places {
		places[i] = string(place)
	}
	for _, n := range v.members.Nodes {
		if !v.PlainOnly() && !v.RolePending(n) {
			oneOf(add, string(judge.StandingOf(n).Place), places, n.Name)
		}
	}
}

// stateOf combines wsrep_local_state with wsrep_cluster_status, so that no node outside a Primary Component reads as synced.
func stateOf(n *model.Node) string {
	switch state := n.Status().State(); {
	case state == model.StateInconsistent:
		return "inconsistent"
	case !n.InGroup():
		return "disconnected"
	case !judge.IsMember(n):
		return "non_primary"
	case state == model.StateSynced:
		return "synced"
	case state == model.StateDonor:
		return "donor"
	case state == model.StateJoined:
		return "joined"
	}
	return "joining"
}

func collectComponents(v *view, add adder) {
	for i := range v.members.Components {
		for _, id := range v.members.Components[i].Nodes {
			add(count(i+1), v.nodeName(id))
		}
	}
}

// perWindow gives nothing for a cluster that is or was split: a node may change sides by SST only.
func perWindow(value func(galera.Window) model.Real) func(*view, adder) {
	return func(v *view, add adder) {
		if v.members.SolePrimary() == nil || len(v.Partings) > 0 {
			return
		}
		for _, w := range galera.Windows(v.members, galera.GroupRate(v.members)) {
			add(value(w), v.nodeName(w.Node))
		}
	}
}
