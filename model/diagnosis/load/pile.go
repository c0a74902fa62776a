package load

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

var pileRule = rule.Rule{
	ID: "clients-pile-up", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3, Covers: []string{"saturated"},
	Source: "measured on MariaDB 10.11", Find: findPiles,
	Label: "clients wait",
}

// findPiles names the bottleneck of a node whose clients pile up. Many busy clients alone are no fault, so it is silent
// without a cause; and where the node's own statements take its CPU, the finding that it is saturated says more.
func findPiles(v *rule.View) (out []model.Finding) {
	if len(v.Bottlenecks) == 0 {
		return nil
	}
	for _, n := range v.Nodes {
		b := v.Bottleneck(n)
		if !b.Clients || !b.Lasts || !b.Cause.Decided() || b.Cause == model.CauseStatements {
			continue
		}
		running := n.Status().ThreadsRunning
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Cause: b.Cause, Advice: step.Join(b.Do, b.Advice), Rivals: b.Rivals,
			Blame: model.Blame{Clients: int(running.V)},
			Title: "Clients pile up on " + n.Name + b.Clause(),
			Why:   "Their statements are slow, and each keeps a connection in use. " + b.Why,
			Evidence: append([]model.Evidence{
				rule.Reported(n, "Threads_running", fmt.Sprintf("%s, at %.0f statements a second", running.Text(), n.Rates.Questions.V)),
			}, b.Evidence...),
		})
	}
	return out
}

// slowNetwork is the finding about latency. A node that lacks CPU delays the group's messages just as a bad link does.
func slowNetwork(v *rule.View) []model.Finding {
	found := membership.Latency(v)
	if slices.ContainsFunc(v.Nodes, func(n *model.Node) bool { return mayWaitForNetwork(v, n) }) {
		v.Suspect(model.LevelNotice)
	}
	for i := range found {
		f := &found[i]
		f.Evidence = append(f.Evidence, rule.MainWriter(v).Evidence...)
		if starved := v.Select(func(n *model.Node) bool { return v.Bottleneck(n).DelaysMessages() }); len(starved) > 0 {
			n, b := starved[0], v.Bottleneck(starved[0])
			f.Title, f.Cause = "Commits wait for "+n.Name+b.Clause(), b.Cause
			step.Set(f, step.Join(b.Do, b.Advice))
			f.Rivals = nil
			f.Why = "A write-set is ordered only when all nodes have it, and " + n.Name + " is late to answer. " + b.Why
			f.Nodes, f.Evidence = []string{n.ID}, slices.Concat(f.Evidence, b.Evidence)
		} else if slow := v.Select(v.Sluggish); len(slow) == 1 {
			blameSluggish(slow[0], f)
		} else if busy := v.Select(func(n *model.Node) bool { return mayLackCPU(v, n) }); len(busy) > 0 {
			names := humanize.Some(model.Names(busy))
			f.Cause, f.Title = model.CauseUndecided, f.Title+"; "+names+" may be too busy to answer"
			f.Do = append([]string{"First rule out the CPU of " + names + ": a busy node delays messages as a bad link does."}, f.Do...)
		}
	}
	return found
}

// blameSluggish names the node that is slow to answer galeratop too. Those answers cross its link, so only its host
// tells a lack of CPU from a bad link.
func blameSluggish(n *model.Node, f *model.Finding) {
	f.Title = "Commits wait for " + n.Name + ", which may lack CPU or have a slow link: plain reads are slow there too"
	f.Cause, f.Kind, f.Nodes = model.CauseUndecided, model.KindFault, []string{n.ID}
	f.Do = []string{"Check the CPU of " + n.Name + " and its quota, and then its network."}
	link := model.Rival{Cause: "its link is saturated or loses packets", Check: "ping to it is slow, or shows a loss"}
	f.Rivals = []model.Rival{rule.LacksCPU(n.Name), link}
	host := n.HostUsage()
	if host.CPU.Known {
		f.Evidence = append(f.Evidence, rule.Reported(n, "CPU of its host", humanize.Percent(host.CPU.V)+" busy"))
	}
	switch {
	case n.Host == nil:
		f.Do = append(f.Do, "With --ssh, galeratop reads the CPU itself.")
	case rule.HasSpareCPU(host):
		f.Title = "Commits wait for " + n.Name + ", whose link may be slow or saturated: its host has CPU to spare"
		f.Do = []string{"Check the network of " + n.Name + ": its traffic, errors and retransmissions."}
		f.Rivals = []model.Rival{link, {Cause: "its host is short of memory", Check: "vmstat shows swapping"}}
	}
}

// mayWaitForNetwork reports whether a node's messages were late before we came, and it is too early to say if they still are.
func mayWaitForNetwork(v *rule.View, n *model.Node) bool {
	const often, late = 5, 0.02 // write-sets a second; seconds
	if n.Rates.Replicated.V < often {
		return false
	}
	delivery := &v.Past.Node(n.ID).Delivery
	if delivery.Last.Avg < late && delivery.Last.Max < 10*late {
		return false
	}
	_, known := delivery.Median()
	return !known
}

func mayLackCPU(v *rule.View, n *model.Node) bool {
	const clients, throttled = 8, 0.5
	b, lags := v.Bottlenecks[n.ID]
	working, _ := v.Past.Node(n.ID).Work.Threads()
	unmeasured := lags && !b.Clients && !n.HostUsage().CPU.Known
	return n.Up() && (unmeasured || working >= clients || n.HostUsage().Throttled.V >= throttled)
}
