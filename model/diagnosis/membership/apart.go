package membership

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// apartRules are about what a split brain leaves behind.
var apartRules = []rule.Rule{{
	ID: "apart", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 1, Clear: 1, Recover: true,
	Source: "isolate, pc.bootstrap, write on both sides, heal, restart: the loser got IST and said Synced with other rows",
	Find:   findApart,
	Label:  "different data", Fixed: rule.DifferentData, Remedy: model.EffectRebuild,
}}

func findApart(v *rule.View) []model.Finding {
	var out []model.Finding
	for i := range v.Partings {
		// After a new history, no start can mix the data.
		if p := &v.Partings[i]; !splitNow(v, p) && !p.NewHistory {
			out = append(out, divergenceFinding(v, p))
		}
	}
	return out
}

// splitNow reports whether several sides are still Primary, which splitRules report.
func splitNow(v *rule.View, p *model.Parting) bool {
	primary := 0
	for _, c := range v.Primaries() {
		if slices.ContainsFunc(c.Nodes, func(id string) bool { return p.Side(id) >= 0 }) {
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
	at, by := rule.Ruling(v).KeptSide(p)
	kept := p.Sides[at].Nodes
	lost := slices.DeleteFunc(slices.Clone(all), func(id string) bool { return slices.Contains(kept, id) })
	f := model.Finding{About: lost[0], Nodes: all, Evidence: slices.Concat(p.Proof, statesOf(v, all)), Since: p.Since}
	choose := keptSentence(v, kept, by) + " Compare the data on each side, and confirm or change that in galeratop recover."
	losers := sideLabel(v, lost)
	if by == model.KeptByDefault { // a guess names nobody for rebuilding
		losers = "the side that you give up"
	}
	save := "Save what is only on " + losers + ", with a dump or a copy of the data directory, before it is overwritten."
	rebuild := step.On(model.EffectRebuild,
		"Then stop "+losers+", move grastate.dat, gvwstate.dat and galera.cache away there, and start one node "+
			"at a time, for an SST from the side that is kept. A normal start gives it IST, which keeps its rows.")
	switch {
	case serving > 1 && endsSST(v, p, lost):
		awaitRecord(&f, sideLabel(v, lost))
	case serving > 1:
		f.Title = "DIFFERENT DATA: " + strings.Join(sides, " and ") + " diverged, but are one cluster again"
		f.Why = "Galera compared only their seqnos, let them rejoin and reports Synced. Rows written on each side " +
			"are still missing or different on the other, and a write-set that touches such a row can get a node expelled."
		step.Set(&f, []step.Step{
			{Text: "Send clients to " + sideLabel(v, kept) + " only: " +
				"take " + sideLabel(v, lost) + " out of the load balancer."},
			{Text: "Run galeratop verify: it shows which rows differ. If none do, it can end this warning."},
			{Text: choose},
			{Text: save},
			rebuild,
		})
	case serving == 1:
		f.Title = sideLabel(v, lost) + " diverged from " + sideLabel(v, kept) + ": " + whatKeepsApart(v.NodesOf(lost))
		f.Why = "Both sides share one history and continued from the same seqno. A node of the other side may therefore get IST: it then keeps its own rows and reports Synced. " +
			"That " + sideLabel(v, inside) + " " + humanize.Agree(len(inside), "is", "are") + " Primary now does not make " + humanize.Agree(len(inside), "its", "their") + " writes the right ones to keep."
		if slices.Contains(outside, kept[0]) { // nobody could give the others the data that is kept
			rebuild = step.Step{Text: "Follow galeratop recover: " + sideLabel(v, kept) + " has to be Primary " +
				"before any node gets a new copy."}
		}
		step.Set(&f, []step.Step{
			{Text: "Do not start " + sideLabel(v, outside) + " normally, and remove nothing there yet."},
			{Text: choose},
			{Text: save},
			rebuild,
		})
	case p.Known == model.PartingDeclared && by == model.KeptByChoice: // as during the bootstrap that gives them up
		awaitBootstrap(&f, sideLabel(v, kept), sideLabel(v, lost))
	default:
		f.Title = strings.Join(sides, " and ") + " diverged: only one side's writes can be kept"
		f.Why = "They share one history and continued from the same seqno, so their positions cannot be compared: the highest seqno is not the newest data."
		step.Set(&f, []step.Step{
			{Text: choose},
			step.On(model.EffectBootstrap, "Bootstrap from a node of the side to keep."),
			{Text: save},
			rebuild,
		})
	}
	if p.Known == model.PartingDeclared {
		f.Why += " It was declared lost, or abandoned, when it may have had writes that the others lack."
	}
	return f
}

func awaitBootstrap(f *model.Finding, kept, lost string) {
	f.Title = "The cluster has to start from " + kept + ": " + lost + " may come back only by SST"
	f.Why = "A person has chosen whose data is kept."
	f.Do = []string{"Follow galeratop recover, or let its bootstrap finish.", "Do not start " + lost + " by hand."}
}

func awaitRecord(f *model.Finding, rebuilt string) {
	f.Title = "Checking that an SST has replaced the data of " + rebuilt
	f.Why = "That data was given up. If it is still there, the rows of the members differ."
	f.Do = []string{"Keep clients away from " + rebuilt + " until this finding ends."}
}

// endsSST reports whether those of some nodes that are members have only just come back, perhaps with new files. The
// record of the parting learns of an SST a few samples later.
func endsSST(v *rule.View, p *model.Parting, ids []string) bool {
	const recordedWithin = 5 * time.Second
	for _, n := range v.NodesOf(ids) {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		arriving := n.Status().State() == model.StateJoined || v.At.Sub(n.Since) < recordedWithin
		if !v.GivenUp(n.ID) || !arriving {
			return false
		}
		if files := n.Sample.Slow.Files; files != nil && files.Age.Or(math.MaxInt64) > int64(v.At.Sub(p.Since).Seconds()) {
			return false
		}
	}
	return true
}

func whatKeepsApart(lost []*model.Node) string {
	if slices.ContainsFunc(lost, func(n *model.Node) bool { return n.Hold == "" }) {
		return "a normal start would mix their data"
	}
	return "held until galeratop recover rebuilds it"
}

func statesOf(v *rule.View, ids []string) (out []model.Evidence) {
	for _, n := range v.NodesOf(ids) {
		if n.Up() {
			out = append(out, rule.Reported(n, "wsrep_cluster_status", n.Status().ClusterStatus+", "+n.Status().State().String()))
		}
	}
	return out
}

func sideLabel(v *rule.View, ids []string) string { return strings.Join(v.SortedNames(ids), "+") }
