package membership

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// primaryRules are about nodes without a Primary Component.
var primaryRules = []rule.Rule{
	{
		ID: "no-primary", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 1, Recover: true,
		Source: "PXC crash-recovery documentation",
		Find:   withLinks(findNoPrimary),
		Fixed:  rule.Outage, Remedy: model.EffectBootstrap,
	},
	{
		ID: "primary-unknown", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 1, Recover: true,
		Source: "unreachable means unknown, kubeblocks#3144",
		Find:   withLinks(findPrimaryUnknown),
		Remedy: model.EffectBootstrap,
	},
	{
		ID: "tunnel-broken", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 1, Clear: 1,
		Source: "a bastion whose sshd is stopped or restarted", Find: findBrokenTunnel,
	},
	{
		ID: "nobody-answers", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 1, Recover: true,
		Source: "a silent server is not a stopped one, and a lone garbd stays Primary",
		Find:   findNobody,
		Fixed:  rule.Outage, Remedy: model.EffectBootstrap,
	},
	{
		// Three rounds: a node that starts is non-Primary for a moment too.
		ID: "partition", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 3, Clear: 2, Recover: true,
		Source: "the joiner's trap",
		Find:   withLinks(findPartition),
		Routes: rule.RoutesHarmClients,
	},
	{
		ID: "not-joined", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 2, Recover: true,
		Source: "a server that starts is non-Primary until the group takes it in",
		Find:   findNotJoined,
	},
}

// cutOff returns the reachable non-Primary nodes, except joiners, which already have a conf_id.
func cutOff(v *rule.View) []string {
	return v.NodesWhere(func(n *model.Node) bool {
		s := n.Status()
		return n.InGroup() && !s.InPrimary() && (!s.ConfID.Known || s.ConfID.Undefined())
	})
}

func silentNodes(v *rule.View) []string {
	return v.NodesWhere(func(n *model.Node) bool { return !n.Up() })
}

// possibleMembers returns the unreachable nodes that may be in a group elsewhere.
func possibleMembers(v *rule.View) []string {
	return v.NodesWhere(func(n *model.Node) bool { return !n.Up() && !n.Defunct() })
}

// starting reports whether a server has just started and has not been Primary since, so that it has not lost quorum but
// has yet to join.
func starting(v *rule.View, id string) bool {
	n := v.Node(id)
	young := n.Status().Uptime.Known && n.Status().Uptime.V < int64(rule.RestartGrace.Seconds())
	return young && !v.Past.Node(id).LastPrimary.After(n.Restart) && !servedBefore(n)
}

// servedBefore reports whether the node's current instance has ever been Primary: only then is it in its own membership
// table.
func servedBefore(n *model.Node) bool {
	m, instance := n.Sample.Slow.Members, n.Status().GcommUUID
	return m != nil && instance != "" && slices.ContainsFunc(m.Rows, func(row model.Member) bool { return row.UUID == instance })
}

func findNotJoined(v *rule.View) []model.Finding {
	young := slices.DeleteFunc(cutOff(v), func(id string) bool { return !starting(v, id) })
	if len(young) == 0 || !v.AnyPrimary() {
		return nil
	}
	names := v.JoinNames(young)
	return []model.Finding{{
		Nodes: young, Evidence: statusEvidence(v, young),
		Title: names + humanize.Agree(len(young), " has", " have") + " just started and " + humanize.Agree(len(young), "is", "are") + " not in the Primary Component yet",
		Why:   "A starting server refuses queries until it has joined the group. If that takes long, it cannot reach the others.",
		Do: []string{
			"Wait a minute: a state transfer may be under way.",
			"If nothing changes, read its error log and check the network to the others, ports 4567 and 4568. Do not bootstrap it.",
		},
	}}
}

func findPartition(v *rule.View) []model.Finding {
	cut := slices.DeleteFunc(cutOff(v), func(id string) bool { return starting(v, id) })
	if len(cut) == 0 || !v.AnyPrimary() {
		return nil
	}
	inside := v.PrimaryIDs()
	names, rest := humanize.Some(v.SortedNames(cut)), v.JoinNames(inside)
	if len(inside) > readableNames {
		rest = "the other " + humanize.Count(len(inside), "node")
	}
	f := model.Finding{
		Nodes: cut, Evidence: statusEvidence(v, cut),
		Title: fmt.Sprintf("PARTITION: %s %s cut off from %s and %s all queries", names, humanize.Agree(len(cut), "is", "are"), rest, humanize.Agree(len(cut), "refuses", "refuse")),
		Why:   names + " lost the majority: clients there get error 1047 until the partition heals. The Primary Component is now " + rest + ".",
		Do: []string{
			"Send clients to " + rest + " only.",
			"Restore the network from " + names + " to " + rest + ", ports 4567 and 4568. The nodes then rejoin on their own.",
			"Do not bootstrap " + names + ": with a Primary Component elsewhere, that causes a split brain.",
		},
	}
	if len(cut) == 1 {
		f.Do = slices.Insert(f.Do, 2, "If the network works, look at the host of "+names+
			": a server that is paused or starved of CPU is cut off in the same way.")
		explainEviction(v, v.Node(cut[0]), &f)
	}
	return []model.Finding{f}
}

func findNoPrimary(v *rule.View) []model.Finding {
	cut := cutOff(v)
	if len(cut) == 0 || v.Discovering() || v.AnyPrimary() || len(possibleMembers(v)) > 0 || joining(v) {
		return nil
	}
	who := v.JoinNames(cut) + humanize.Agree(len(cut), " is", " are")
	if len(cut) > readableNames {
		who = "all " + humanize.Count(len(cut), "node") + " are"
	}
	f := model.Finding{
		Nodes: cut, Evidence: statusEvidence(v, cut),
		Title: "NO WRITES ANYWHERE: " + who + " non-Primary",
		Why: "No node has a majority, so all of them refuse queries with error 1047. " +
			"The group re-forms on its own only if enough of its last members can reach each other.",
		Do: []string{"First restore the network between the nodes, ports 4567 and 4568: if they can reach each other, they resume on their own."},
	}
	best, known := judge.MostAdvanced(v.NodesOf(cut))
	check := "Check that every cluster member is on this screen and that no arbitrator or node elsewhere is still in a Primary Component. " +
		"One you cannot see may still accept writes."
	switch {
	case v.Looking:
		f.Do = append(f.Do, check, "Do not bootstrap yet: the hosts are still being read.")
	case !known:
		f.Do = append(f.Do, check, "Do not bootstrap yet: the nodes have different histories or do not report their seqno, so the most advanced one is unknown.")
	default:
		if len(best) == len(cut) && len(cut) > 1 {
			f.Title += ", at the same seqno"
		} else {
			f.Title += "; " + v.JoinNames(best) + humanize.Agree(len(best), " is", " are") + " the most advanced"
		}
		f.Nodes = moveToFront(best[0], cut)
		first := v.NodesOf(best)[0]
		step.Add(&f, step.Step{Text: check},
			step.On(model.EffectBootstrap, "Only then make exactly one node Primary: "+
				dialect.SetProviderOption(first, "pc.bootstrap", 1)+" on "+first.Name+
				", which has the highest wsrep_last_committed. Never do it on two nodes.", first.ID),
			step.Then("Check wsrep_cluster_status there afterwards: the statement returns OK even if it did nothing."))
	}
	return []model.Finding{f}
}

func moveToFront(id string, all []string) []string {
	rest := slices.DeleteFunc(slices.Clone(all), func(other string) bool { return other == id })
	return append([]string{id}, rest...)
}

// joining reports whether a node is joining, which implies a Primary Component somewhere.
func joining(v *rule.View) bool {
	return slices.ContainsFunc(v.Nodes, func(n *model.Node) bool { return n.InGroup() && n.AwaitsState() })
}

func findPrimaryUnknown(v *rule.View) []model.Finding {
	cut, away := cutOff(v), possibleMembers(v)
	if len(cut) == 0 || v.Discovering() || v.AnyPrimary() || len(away) == 0 || joining(v) {
		return nil
	}
	unseen := slices.DeleteFunc(slices.Clone(away), func(id string) bool { return judge.Stopped(v.Snapshot, v.Node(id)) })
	names, gone := v.JoinNames(cut), v.JoinNames(unseen)
	f := model.Finding{
		Nodes: slices.Concat(cut, away), Evidence: append(statusEvidence(v, cut), connectionEvidence(v, away)...),
		Title: fmt.Sprintf("%s %s all queries; %s cannot be reached, and may still be Primary",
			names, humanize.Agree(len(cut), "refuses", "refuse"), gone),
		Why: "The nodes that answer have lost the majority. The others may have crashed, hung, or still be the Primary Component " +
			"behind a broken network; from here there is no way to know. Unreachable does not mean dead.",
		Do: []string{
			"Find out on their hosts whether " + gone + humanize.Agree(len(unseen), " runs", " run") +
				", and whether an arbitrator does. Check from another network too.",
			"Restore the network or start whatever is stopped; do not bootstrap anything.",
			useRecovery,
		},
		Rivals: whySilent(v, v.NodesOf(unseen)...),
	}
	if len(unseen) == 0 {
		f.Title = fmt.Sprintf("%s %s all queries; %s %s down", names, humanize.Agree(len(cut), "refuses", "refuse"),
			v.JoinNames(away), humanize.Agree(len(away), "is", "are"))
		f.Why = "The nodes that answer have lost the majority. The hosts of the others show no server."
		f.Do, f.Rivals = []string{useRecovery}, nil
	}
	addOutages(v, away, &f)
	return []model.Finding{f}
}

// readableNames is how many names leave room for the rest of a title.
const readableNames = 4

func findNobody(v *rule.View) []model.Finding {
	away := silentNodes(v)
	waiting := v.NodesWhere(func(n *model.Node) bool { return n.Link == model.LinkConnecting })
	locked := v.NodesWhere(LockedOut)
	if len(away) == 0 || len(away) < len(v.Nodes) || len(waiting) == len(away) || tunnelBroken(v) {
		return nil
	}
	f := model.Finding{
		Nodes: away, Evidence: connectionEvidence(v, away),
		Title: nobodyTitle(v),
		Why: "The cluster may be down or hung, or it may be serving its clients normally " +
			"behind a network that is broken only here.",
		Rivals: whySilent(v, v.NodesOf(away)...),
	}
	first := "Check from a cluster host or an application whether the database answers there."
	if everyNode(v, closedInPod) {
		f.Why = "In no pod does a server take connections, so the cluster serves no clients."
	}
	if everyNode(v, judge.Stopped) {
		f.Why = "Their hosts show that no server runs."
		first = "Check that every member of the cluster is on this screen."
	}
	f.Do = []string{
		first, "Check on every host, arbitrators included, whether the server is running, before you start anything.",
	}
	if v.Past.Arbitration.Now > 0 {
		f.Do = append(f.Do, stopArbitrator)
	}
	f.Do = append(f.Do,
		"If all are stopped, run galeratop recover: it finds the node with the newest data, which must start first.")
	addOutages(v, away, &f)
	if v.Past.Arbitration.Now > 0 {
		warnOfLoneArbitrator(&f, v.Past.Arbitration.Now)
	}
	if partial := v.Select(answersInPart); len(partial) > 0 {
		describePartial(partial[0], &f)
	}
	if len(locked) == len(away) {
		f.Level, f.Title = model.LevelWarning, "No node lets galeratop log in: the state of the cluster is unknown"
		var do []string
		for _, n := range v.Nodes {
			do = lists.AppendNew(do, lockedOut[n.Failure.Kind])
		}
		step.Set(&f, step.Harmless(do...))
	}
	if slices.ContainsFunc(v.Nodes, forwarded) && !everyNode(v, judge.Stopped) {
		f.Title = "The forwarded ports are closed: your tunnel has ended, or the servers are down"
		const reopen = "Start your tunnel again. With --via HOST, galeratop keeps one open by itself."
		step.Set(&f, append(step.Harmless(reopen), step.Of(&f)...))
	}
	return []model.Finding{f}
}

func forwarded(n *model.Node) bool { return n.Failure != nil && n.Failure.Forwarded }

func everyNode(v *rule.View, is func(*model.Snapshot, *model.Node) bool) bool {
	return !slices.ContainsFunc(v.Nodes, func(n *model.Node) bool { return !is(v.Snapshot, n) })
}

// nobodyTitle states that the cluster is down only if all hosts say so. Closed ports may be a firewall or a dead tunnel.
func nobodyTitle(v *rule.View) string {
	count, who := len(v.Nodes), v.JoinNames(model.IDs(v.Nodes))
	if count > 2 {
		who = "All " + humanize.Count(count, "node")
	}
	switch {
	case everyNode(v, judge.Stopped):
		return who + humanize.Agree(count, " is down", " are down")
	case everyNode(v, judge.CalledDown):
		return who + humanize.Agree(count, " seems to be down (port closed)", " seem to be down (ports closed)")
	}
	waiting := model.NodesWhere(v.Nodes, func(n *model.Node) bool { return runsUnready(v.OutageOf(n.ID)) })
	if len(waiting) > 0 {
		return "No node answers; " + v.JoinNames(model.IDs(waiting)) +
			humanize.Agree(len(waiting), " runs, but has", " run, but have") + " not joined a cluster"
	}
	return "No node can be reached; " + judge.Absence(v.Snapshot, v.Nodes)
}

// runsUnready reports whether the host shows a server that has not begun to take clients.
func runsUnready(o *model.Outage) bool {
	running := []model.OutageState{model.OutageRunning, model.OutageStuck, model.OutageRetrying, model.OutageStarting}
	return o != nil && slices.Contains(running, o.State) && !o.Ready && len(o.Unread) == 0
}

func statusEvidence(v *rule.View, ids []string) []model.Evidence {
	var out []model.Evidence
	for _, n := range v.NodesOf(ids) {
		s := n.Status()
		out = append(out, rule.Reported(n, "wsrep_cluster_status", s.ClusterStatus),
			rule.Reported(n, "wsrep_cluster_conf_id", rule.ConfID(s.ConfID)),
			rule.Reported(n, "wsrep_incoming_addresses", s.IncomingAddrs))
		if last := model.Seqno(s.LastCommitted); last.Known {
			out = append(out, rule.Reported(n, "wsrep_last_committed", humanize.Int(last.V)))
		}
	}
	return out
}

func connectionEvidence(v *rule.View, ids []string) []model.Evidence {
	nodes := v.NodesOf(ids)
	out := make([]model.Evidence, len(nodes))
	for i, n := range nodes {
		out[i] = rule.Reported(n, "connection", connectionText(n, v))
	}
	return out
}

func connectionText(n *model.Node, v *rule.View) string {
	text := string(n.Link)
	if n.Failure != nil {
		text = cmp.Or(mark.Message(strings.TrimSpace(n.Failure.Text)), string(n.Failure.Kind))
	}
	if lasted := v.At.Sub(n.Since); !n.Since.IsZero() && lasted > 0 {
		text += ", for " + humanize.Span(lasted)
	}
	return text
}
