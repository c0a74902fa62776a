package group

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// apartRules are about what a split brain leaves behind.
var apartRules = []rule.Rule{{
	ID: "apart", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 1, Clear: 1, Recover: true,
	Source: "isolate, pc.bootstrap, write on both sides, heal, restart: the loser got IST and said Synced with other rows",
	Find:   findApart,
}}

func findApart(v *rule.View) []model.Finding {
	var out []model.Finding
	for i := range v.Partings {
		if p := &v.Partings[i]; !splitNow(v, p) {
			out = append(out, divergenceFinding(v, p))
		}
	}
	return out
}

// splitNow reports whether several sides are still Primary, which splitRules report.
func splitNow(v *rule.View, p *model.Parting) bool {
	primary := 0
	for i := range v.Components {
		c := &v.Components[i]
		if c.Primary && slices.ContainsFunc(c.Nodes, func(id string) bool { return p.Side(id) >= 0 }) {
			primary++
		}
	}
	return primary > 1
}

func divergenceFinding(v *rule.View, p *model.Parting) model.Finding {
	sides := make([]string, len(p.Sides))
	var all, inside, outside []string
	serving := 0
	for i := range p.Sides {
		nodes := p.Sides[i].Nodes
		sides[i] = strings.Join(v.SortedNames(nodes), "+")
		all = append(all, nodes...)
		members := slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { n := v.Node(id); return !n.Up() || !n.Status().InPrimary() })
		if len(members) > 0 {
			serving++
			inside = append(inside, nodes...)
		} else {
			outside = append(outside, nodes...)
		}
	}
	f := model.Finding{About: p.Sides[len(p.Sides)-1].Nodes[0], Nodes: all, Evidence: slices.Clone(p.Proof)}
	f.Since = p.Since
	for _, n := range v.NodesOf(all) {
		if n.Up() {
			f.Evidence = append(f.Evidence, rule.Reported(n, "wsrep_cluster_status", n.Status().ClusterStatus+", "+n.Status().State().String()))
		}
	}
	choose := "Decide whose writes to keep. Neither node count nor seqno answers that: compare the data on each side."
	save := "Save what only the other side has, with a dump or a copy of its data directory, before it is overwritten."
	rebuild := "Rebuild each node of the other side by SST: stop it, move its grastate.dat, gvwstate.dat and galera.cache away, and start it. A normal start gives it IST, which keeps its rows."
	switch {
	case serving > 1:
		f.Title = "DIFFERENT DATA: " + strings.Join(sides, " and ") + " diverged, but are one cluster again"
		f.Why = "Galera compared only their seqnos, let them rejoin and reports Synced. Rows written on each side " +
			"are still missing or different on the other, and a write-set that touches such a row can get a node expelled."
		f.Do = []string{
			"Send clients to the nodes of one side only: take the others out of the load balancer.",
			"Run galeratop verify: it shows which rows differ. If none do, it can end this warning.", choose, save, rebuild,
		}
	case serving == 1:
		f.Title = sideLabel(v, outside) + " diverged from " + sideLabel(v, inside) + ": a normal start would mix their data"
		f.Why = "Both sides share one history and continued from the same seqno. A node of the other side may therefore get IST: it then keeps its own rows and reports Synced. " +
			"That " + sideLabel(v, inside) + " " + phrase.Agree(len(inside), "is", "are") + " Primary now does not make " + phrase.Agree(len(inside), "its", "their") + " writes the right ones to keep."
		f.Do = []string{"Do not start " + sideLabel(v, outside) + " normally, and remove nothing there yet.", choose, save, rebuild}
	default:
		f.Title = strings.Join(sides, " and ") + " diverged: only one side's writes can be kept"
		f.Why = "They share one history and continued from the same seqno, so their positions cannot be compared: the highest seqno is not the newest data."
		f.Do = []string{choose, save, "Bootstrap from a node of the side to keep.", rebuild}
	}
	if p.Known == model.PartingDeclared {
		f.Why += " It was declared lost, or abandoned, when it may have had writes that the others lack."
	}
	return f
}

func sideLabel(v *rule.View, ids []string) string { return strings.Join(v.SortedNames(ids), "+") }
