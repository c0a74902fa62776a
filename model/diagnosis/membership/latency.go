package membership

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// Latency thresholds. A distant site is slow too, but evenly; on a bad link most messages take many times as long as
// the fastest.
const (
	delayNotice, delayWarning = 0.05, 1.0 // seconds, on average
	// Below this, an even delay is what distant sites have, and the state of the nodes comes first.
	delayLeads = 0.3

	unevenFrom = 0.05 // seconds
	uneven     = 20   // times the fastest
)

// Latency finds a slow or a bad network; it is one finding for the group, since the
// slowest path is part of every node's commits.
func Latency(v *rule.View) []model.Finding {
	f := model.Finding{Level: model.LevelNotice}
	worst, bad := 0.0, false
	for _, n := range v.Nodes {
		past := &v.Past.Node(n.ID).Delivery
		mean, ok := past.Median()
		if !n.Up() || !ok {
			continue
		}
		rough := mean >= unevenFrom && mean >= uneven*past.Last.Min
		if !rough && mean < delayNotice {
			continue
		}
		worst, bad = max(worst, mean), bad || rough
		f.Nodes = append(f.Nodes, n.ID)
		f.Evidence = append(f.Evidence,
			rule.Reported(n, "messages to the group", fmt.Sprintf("%s on average in the last few seconds, fastest %s", humanize.Millis(mean), humanize.Millis(past.Last.Min))),
			rule.Reported(n, "wsrep_evs_repl_latency", n.Status().EVSReplLatency))
		if waits, writes := inCommit(n); writes > 0 {
			f.Evidence = append(f.Evidence, rule.Reported(n, "writers waiting in COMMIT", fmt.Sprintf("%d of %d", waits, writes)))
		}
	}
	// All nodes wait while a member is being evicted; another rule reports that.
	if f.Nodes == nil || !allAnswer(v) {
		return nil
	}
	if worst >= delayWarning || bad {
		f.Level = model.LevelWarning
	} else if worst < delayLeads {
		f.Kind = model.KindForecast
	}
	f.Why = "A write-set is ordered only when all nodes have it, so the slowest path between any two of them is part of every commit."
	where := "Every commit"
	if len(f.Nodes) == 1 {
		where += " on " + v.Names(f.Nodes)[0]
	}
	f.Title = where + " waits " + humanize.Millis(worst) + " for "
	nameDelay(v, &f)
	f.Do = []string{
		"Compare the nodes to see which path is slow, and check that network: errors, retransmissions, a saturated link.",
		"If a node is meant to be far away, write at one site only and give each site its own segment (gmcast.segment).",
	}
	if bad {
		badLink(v, &f)
	}
	return []model.Finding{f}
}

// nameDelay ends the title with what the commits wait for, and sets the cause.
func nameDelay(v *rule.View, f *model.Finding) {
	if slices.ContainsFunc(v.NodesOf(f.Nodes), func(n *model.Node) bool { return v.NetworkShown(n) }) {
		f.Title, f.Cause = f.Title+"the network", model.CauseNetwork
		return
	}
	f.Title, f.Cause = f.Title+"the other nodes", model.CauseUndecided
	f.Rivals = []model.Rival{
		rule.LacksCPU("a node"), {Cause: "a link is slow or loses packets", Check: "ping shows that"},
	}
}

// badLink completes the finding for uneven latency: a link drops packets or one end is overloaded. The link can be
// identified only through wsrep_evs_delayed.
func badLink(v *rule.View, f *model.Finding) {
	if blameCrowd(v, f) {
		return
	}
	link := "a link between the nodes"
	if suspects := lateNodes(v); len(suspects) == 1 || len(suspects) == 2 && len(v.Nodes) > 2 {
		link = "the link of " + suspects[0]
		if len(suspects) == 2 {
			link = "the link between " + humanize.And(suspects)
		}
	}
	rival := " or be overloaded"
	if f.Cause != model.CauseNetwork {
		rival = ", or a node may lack CPU"
	}
	f.Title += ": " + link + " may lose packets" + rival
	f.Why += " Here most messages take many times as long as the fastest, which distance cannot explain."
	f.Do = []string{"Compare all hosts: the one that differs most has the bad link."}
	f.Rivals = []model.Rival{
		{Cause: "a link loses packets", Check: "ss -ti 'dport = 4567' shows retransmissions, or ip -s link shows errors"},
		{Cause: "a link or a host is overloaded", Check: "its traffic or its CPU is at the limit, often for a backup"},
	}
}

// lateNodes returns the names of the nodes most often reported as delayed.
func lateNodes(v *rule.View) []string {
	var names []string
	most := 0
	for _, d := range delays(v) {
		if n := nodeByInstance(v, d.uuid); n != nil && len(d.by) >= most {
			if len(d.by) > most {
				names, most = nil, len(d.by)
			}
			names = append(names, n.Name)
		}
	}
	slices.SortFunc(names, humanize.CompareNatural)
	return names
}

// inCommit counts a node's clients that wait in COMMIT, and all its writing clients.
func inCommit(n *model.Node) (waits, writes int) {
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if p.System() || !p.Active() {
			continue
		}
		switch {
		case strings.EqualFold(p.State, "Commit"), strings.HasPrefix(p.State, "wsrep: "), strings.HasPrefix(p.State, "Waiting for certification"):
			waits++
			writes++
		case threads.ChangedTable(p.Query) != "":
			writes++
		}
	}
	return waits, writes
}

// allAnswer reports whether every listed member is reachable.
func allAnswer(v *rule.View) bool {
	return !slices.ContainsFunc(v.Nodes, judge.IsUnreadMember)
}

// blameCrowd prefers a storm to a guess about the network, from its first process list on. It reports whether it did.
func blameCrowd(v *rule.View, f *model.Finding) bool {
	for _, n := range v.Nodes {
		if looks, _ := v.Past.Node(n.ID).Work.Crowded(stall.Crowd); looks > 0 && n.Up() && f.Rivals != nil {
			f.Title += ", while many clients work on " + n.Name
			f.Rivals[0], f.Do = rule.LacksCPU(n.Name), []string{"Look in Top queries at what loads " + n.Name + "."}
			return true
		}
	}
	return false
}
