package membership

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// memberRules cover the membership problems of single nodes.
var memberRules = []rule.Rule{
	{
		ID: "evicted", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2, Recover: true,
		Source: "PXC-4298, PXC-4683",
		Find:   each(evicted),
		Fixed:  rule.DifferentData, Routes: rule.RoutesHarmClients, Remedy: model.EffectRebuild,
	},
	{
		ID: "silent", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 2, Recover: true,
		Source: "a joiner under SST has no SQL port; seen on MariaDB 10.11 with Galera 26.4",
		Find:   each(unreachableNode),
		Routes: rule.RoutesAreEvidence, Remedy: model.EffectStart,
	},
	{
		ID: "dropped", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3, Recover: true,
		Source: "a server that resumes after a hang; seen on MariaDB 10.11",
		Find:   each(droppedUnawares), Covers: []string{"slow-answer"},
		Label: "dropped", Routes: rule.RoutesAreEvidence,
	},
	{
		ID: "disconnected", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 2, Recover: true,
		Source: "stopped, or refused to bootstrap",
		Find:   each(disconnected),
		Routes: rule.RoutesAreEvidence, Remedy: model.EffectRestart,
	},
	{
		ID: "lone-founder", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 1,
		Source: "a configuration change that emptied wsrep_cluster_address", Find: each(loneFounder),
		Label: "own cluster", Fixed: rule.SplitBrain, Remedy: model.EffectStart,
	},
	{
		ID: "many-servers", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 3,
		Source: "an address that reaches a load balancer",
		Find:   each(manyServers),
		Label:  "load balancer",
	},
	{
		ID: "local-account", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 1,
		Source: "root as the packages of MariaDB set it up", Find: findLocalAccount,
	},
	{
		ID: "unreadable", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 1,
		Source: "a check that could not run never reads OK",
		Find:   each(unreadable),
	},
}

// each turns a per-node check into a rule's Find function.
func each(look func(*rule.View, *model.Node) *model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		var out []model.Finding
		for _, n := range v.Nodes {
			if f := look(v, n); f != nil {
				f.About = n.ID
				f.Nodes = append(f.Nodes, n.ID)
				out = append(out, *f)
			}
		}
		return out
	}
}

// evicted finds a node that reports Inconsistent. Only its error log shows whether it was voted out or was ahead of the
// group. After a split brain it may hold the majority's data, which must not be overwritten by the minority's.
func evicted(v *rule.View, n *model.Node) *model.Finding {
	if !n.Up() || n.Status().State() != model.StateInconsistent {
		return nil
	}
	s := n.Status()
	f := &model.Finding{
		Title: n.Name + " left the cluster as inconsistent; its data may differ from the others'",
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_local_state_comment", s.StateComment), rule.Reported(n, "wsrep_cluster_status", s.ClusterStatus),
			rule.Reported(n, "wsrep_local_state_uuid", s.LocalStateUUID),
		},
		Why: "Its port is still open, but it is no longer part of the cluster. Either the others voted it out, or it has more writes than the group it met, " +
			"as after a split brain: then its data may be the copy to keep.",
		Do: []string{
			v.TakeOut(n) + ".",
			"Read its error log. Until you know the cause, keep its data and start nothing there.",
		},
	}
	if n.Exit == nil {
		f.Rivals = []model.Rival{
			{Cause: "the others voted it out", Check: `its error log has "Inconsistent by consensus"`},
			{Cause: "it has writes that the cluster lacks", Check: `its error log has "Reversing history"`},
		}
		if logs, do := rule.TraceSpace(n, ""); do != nil { // a write-set also fails for lack of room
			f.Evidence = append(f.Evidence, logs...)
			f.Do = slices.Concat(f.Do, []string{"Check with df that its disk is not full: an SST would fail too."}, do)
		}
		return f
	}
	f.Evidence = append(f.Evidence, rule.Reported(n, "error log", mark.LogLine(n.Exit.Line)))
	switch {
	case n.Exit.Reason != model.ExitOutvoted:
		f.Title = n.Name + " cannot rejoin: " + exitWords[n.Exit.Reason]
		f.Why = "It was not voted out. Each side has writes that the other lacks, and neither node count nor seqno shows which are the right ones."
		step.Set(f, []step.Step{
			{Text: v.TakeOut(n) + "."},
			{Text: "Decide whose writes to keep, and save what only the other side has."},
			step.On(model.EffectRebuild, "Only then let the other side rejoin, by SST. A normal start may mix the data."),
		})
	case v.Divergence(n.ID) == nil:
		difference := "its data differs from the others'"
		f.Why = "A write-set failed on " + n.Name + " with a different result than on the majority, so the group expelled it. " +
			"Its port is still open, but it is no longer part of the cluster. The vote may have been wrong, so its data may be worth keeping."
		if o := v.OutageOf(n.ID); o.Explained() && !strings.Contains(n.Exit.Line, o.Line) { // more than the vote
			f.Evidence = append(outageEvidence(v, n, o), f.Evidence...)
			difference = cmp.Or(o.Difference, difference)
		}
		if judge.DiskFull(v.Snapshot, n) {
			difference = "a write-set failed there, and its disk is full"
		}
		f.Title = n.Name + " was voted out of the cluster: " + difference
		step.Set(f, []step.Step{
			{Text: v.TakeOut(n) + "."},
			{Text: "Read its error log: the lines about the vote name the table and the error. " +
				"Keep a copy of its data before the SST overwrites it."},
			step.On(model.EffectRebuild,
				"Stop it, remove grastate.dat and start it so that it rejoins by SST. IST would not fix the difference.", n.ID),
			{Text: "The nodes that stayed may differ too. galeratop recover compares that table first; " +
				"galeratop verify compares all."},
		})
	}
	return f
}

// exitWords describes the reasons for leaving the group without a vote.
var exitWords = map[model.ExitReason]string{
	model.ExitReversed: "it has writes that the cluster lacks",
	model.ExitConflict: "it met another Primary Component",
}

func othersInGroup(v *rule.View, n *model.Node) bool {
	return slices.ContainsFunc(v.Nodes, func(o *model.Node) bool { return o != n && o.InGroup() })
}

// failsToAnswer leaves out a node that is still being connected to, that refuses the login, or whose address leads to another.
func failsToAnswer(n *model.Node) bool {
	return !n.Up() && n.Link != model.LinkConnecting && !LockedOut(n) && !reachesOtherNode(n)
}

// unreachableNode finds a node that does not answer while a Primary Component does.
func unreachableNode(v *rule.View, n *model.Node) *model.Finding {
	if !failsToAnswer(n) || !v.AnyPrimary() {
		return nil
	}
	closedMember := judge.IsMember(n) && n.Failure != nil && n.Failure.Kind == model.FailRefused
	explained := v.OutageOf(n.ID).Explained()
	if closedMember && hasDonor(v, n) && !explained {
		return nil // the transfer rules report it
	}
	f := &model.Finding{Evidence: []model.Evidence{rule.Reported(n, "connection", connectionText(n, v))}}
	f.Rivals = whySilent(v, n)
	names := primaryNames(v)
	donor := likelyDonor(v, n)
	switch {
	case progress.Explains(n):
		describeWork(n, f)
	case judge.IsMember(n) && explained:
		f.Why = "The group still counts it as a member, but it serves no clients."
		explainOutage(v, n, f)
		warnIfDiverged(v, n, f)
	case answersInPart(n):
		describePartial(n, f)
	case closedMember && donor != "":
		f.Level = model.LevelNotice
		f.Title = fmt.Sprintf("%s probably receives an SST from %s: it is a member, but its port is closed", n.Name, donor)
		f.Why = "A joiner does not open its SQL port until the SST is complete."
		f.Do = []string{"Wait for the transfer. If it makes no progress for a long time, read the error logs of " + n.Name + " and " + donor + "."}
	case closedMember, podComesOrGoes(v, n):
		describeClosed(v, n, f)
	case judge.IsMember(n):
		describeListed(v, n, f)
	default:
		describeGone(v, n, f, names)
	}
	f.Evidence = append(f.Evidence, model.Evidence{Node: names, Variable: "wsrep_incoming_addresses", Value: listing(n)})
	return f
}

// describeWork completes the finding for a node whose host shows why it does not answer.
func describeWork(n *model.Node, f *model.Finding) {
	f.Title, f.Rivals = progress.Sentence(n), nil
	f.Why = "It makes progress. On a large server, this step takes many minutes."
	f.Do = []string{"Let it finish. galeratop recover shows its progress."}
	f.Evidence = append(f.Evidence, rule.Reported(n, "progress", strings.Join(progress.Figures(n.Found.Work), ", ")))
}

// signsOfService returns what shows that a server out of our reach has not crashed, and is not starting. The last
// refusal of one that has only just opened its port may be from before that.
func signsOfService(v *rule.View, n *model.Node) (signs []model.Evidence) {
	const retriedWithin = 15 * time.Second
	o := v.OutageOf(n.ID)
	if judge.ReceivesData(v.Snapshot, n) || (o != nil && v.At.Sub(o.Opened) < retriedWithin) {
		return nil
	}
	if rule.Ruling(v).StillCommits(n.ID) {
		signs = append(signs, rule.Reported(n, "its write-sets", "the other nodes receive them"))
	}
	if o != nil && o.Ready {
		signs = append(signs, rule.Reported(n, "server process", "runs, and has finished its start"))
	}
	return signs
}

// describeClosed completes the finding for a member whose port is closed.
func describeClosed(v *rule.View, n *model.Node, f *model.Finding) {
	if n.Pod != nil {
		describeClosedPod(n, f)
		return
	}
	if signs := signsOfService(v, n); signs != nil {
		f.Title = n.Name + " runs and is a member, but its port refuses galeratop: probably a firewall or bind-address"
		f.Why = "New clients may be refused too. Those that are connected, or come from another host, may still work."
		f.Do = []string{"Do not restart it: that would cut the clients that work."}
		if v.OutageOf(n.ID) == nil { // its host was not read
			f.Do = append(f.Do, bastionAdvice(n)...)
		}
		f.Rivals, f.Evidence = []model.Rival{rivalPath, rivalBindAddress}, append(f.Evidence, signs...)
		return
	}
	f.Title = n.Name + " has its port closed, but is still a member: " +
		"it may have just crashed, be starting, receive an SST, or be behind a firewall"
	f.Why = "The group still counts it as a member. After a crash the others take a few seconds to notice, and writes wait meanwhile."
	f.Do = []string{
		"Check on its host whether the server is running, and read its error log.",
		"Do not kill it until you are sure that no transfer is running.",
	}
	f.Do = append(f.Do, bastionAdvice(n)...) // a firewall may refuse too
}

// describeListed completes the finding for a member that still talks to the group, or did a moment ago.
func describeListed(v *rule.View, n *model.Node, f *model.Finding) {
	f.Kind = model.KindFault // writers may wait until the group evicts it
	f.Title = n.Name + " does not answer, but is still a member: it may hang, or be unreachable only from here"
	f.Why = "A member that hangs but stays in the group can block writes on all nodes. " +
		"If only new connections fail, its old clients still work."
	const noRestart = "Do not restart it before you know the cause: it may still serve clients."
	f.Do = []string{noRestart, useRecovery}
	switch bad := v.NetworkTroubled(); {
	case bad != nil && (bad.Shared == n.ID || (len(bad.Links) == 1 && bad.Links[0].Joins(n.ID))):
		f.Title, f.Do = n.Name+" does not answer, but is still a member", []string{noRestart}
		blameLinks(v, f, bad)
	case rule.Ruling(v).StillCommits(n.ID):
		f.Title = n.Name + " does not answer galeratop, but its clients still commit"
		f.Why = "The server works. New clients may be unable to log in, as galeratop is."
		f.Do = []string{"Do not restart it: that would cut the clients that work."}
		f.Do = append(f.Do, bastionAdvice(n)...)
		f.Evidence = append(f.Evidence, rule.Reported(n, "its write-sets", "the other nodes receive them"))
	case mute(n):
		f.Title = n.Name + " does not answer logins, but is still a member: it may wait for DNS, or hang"
	case neverReached(n):
		f.Title = n.Name + " is a member, but cannot be reached from here"
		f.Why = "The other members hear from it, and its SQL port has never answered here. " +
			"Usually a firewall is in between, or only some nodes have a tunnel."
		f.Do = append(bastionAdvice(n), noRestart)
	}
}

func hasDonor(v *rule.View, n *model.Node) bool {
	return slices.ContainsFunc(v.Transfers, func(t model.Transfer) bool { return t.JoinerID == n.ID && t.Donor != "" })
}

func listing(n *model.Node) string {
	if judge.IsMember(n) {
		return "lists " + n.Name
	}
	return "does not list " + n.Name
}

// describeGone completes the finding for a node that is no longer a member. It becomes critical if that lasts and the
// rest cannot survive another crash.
func describeGone(v *rule.View, n *model.Node, f *model.Finding, names string) {
	f.Title = n.Name + " does not answer and is no longer a member: it may hang, be down or be cut off"
	if judge.CalledDown(v.Snapshot, n) {
		f.Title = n.Name + " is down and is no longer a member"
	}
	if n.Pod != nil && n.Pod.Deleted {
		f.Title = n.Name + " is shutting down: its pod was deleted"
	}
	if !n.Belongs() {
		f.Title = n.Name + " never answered and is not a cluster member"
	}
	f.Evidence = append(f.Evidence, reportedByOthers(n)...)
	f.Why = "It left, crashed, or is cut off from both the group and this machine: from outside these look the same. The cluster runs on without it."
	f.Do = []string{
		`Check on its host whether the server is running, and read the end of its error log. If that shows "conflicting prims" or "Reversing history", its data has diverged from the group's: do not start it.`,
		startByRecovery(v, n),
	}
	if mute(n) && n.Belongs() { // its process is there, and answers neither clients nor the group
		f.Rivals = nil
		f.Evidence = append(f.Evidence, rule.Reported(n, "answers", "neither logins nor the group, although its port is open"))
		f.Why = "The group dropped it and runs on without it. If it wakes up, it rejoins on its own."
		step.Set(f, []step.Step{
			{Text: "Look at its host: a frozen process or virtual machine, a disk that does not answer, " +
				"memory that is swapped out."},
			step.On(model.EffectRestart,
				"If it stays like this, save stack traces and its error log, then restart the server normally, "+
					"never as a bootstrap.", n.ID),
		})
	}
	if explainOutage(v, n, f) {
		f.Why = "The cluster runs on without it."
		step.Add(f, startAdvice(v, n)...)
	}
	warnIfDiverged(v, n, f)
	if n.Sample == nil && !n.Expected {
		step.Add(f, step.Step{Text: forgetAdvice(n)})
	}
	c := v.SolePrimary()
	if c == nil || c.Quorum == nil || c.Quorum.Crashes > 0 {
		return
	}
	f.Evidence = append(f.Evidence, model.Evidence{Node: names, Variable: "further crashes survived", Value: "0"})
	f.Why += " After one more crash, though, no node would accept writes."
	if v.LongGone(n) {
		f.Level = model.LevelCritical
		f.Title += ", and one more crash could stop writes"
	}
}

func primaryNames(v *rule.View) string { return v.JoinNames(v.PrimaryIDs()) }

// likelyDonor returns the name of a member in state Donor that is not known to be desynced manually, or "".
func likelyDonor(v *rule.View, joiner *model.Node) string {
	for i := range v.Components {
		c := &v.Components[i]
		if !slices.Contains(c.Silent, joiner.ID) {
			continue
		}
		for _, n := range v.NodesOf(c.Nodes) {
			if n.Status().State() == model.StateDonor && model.ParseFlag(n.Setting("wsrep_desync")) != model.On {
				return n.Name
			}
		}
	}
	return ""
}

func disconnected(v *rule.View, n *model.Node) *model.Finding {
	s := n.Status()
	if !n.Up() || !strings.EqualFold(s.ClusterStatus, model.Disconnected) || s.State() == model.StateInconsistent || n.WithoutGalera() {
		return nil
	}
	f := &model.Finding{
		Title: n.Name + " is not in the cluster: it answers, but refuses queries",
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_cluster_status", s.ClusterStatus), rule.Reported(n, "wsrep_connected", s.Connected.String()), rule.Reported(n, "wsrep_ready", s.Ready.String()),
		},
		Why: "The provider is loaded but not connected to other members: the node is starting, has left, or refused to bootstrap.",
		Do: []string{
			"Read its error log to see why it does not join. If that shows \"conflicting prims\" or \"Reversing history\", its data has diverged from the group's: do not start it.",
			unlessFull(v, n,
				"Otherwise check wsrep_cluster_address and the network to the members, and start the server again."),
		},
	}
	explainOutage(v, n, f)
	explainEviction(v, n, f)
	return warnIfDiverged(v, n, f)
}

// warnIfDiverged replaces the advice for a node whose data has diverged: a normal start would use IST and keep its
// rows.
func warnIfDiverged(v *rule.View, n *model.Node, f *model.Finding) *model.Finding {
	exit := n.Exit != nil && n.Exit.Reason != model.ExitOutvoted
	if exit {
		f.Evidence = append(f.Evidence, rule.Reported(n, "error log", mark.LogLine(n.Exit.Line)))
		f.Title = n.Name + " cannot rejoin: " + exitWords[n.Exit.Reason]
	}
	switch p := v.Divergence(n.ID); {
	case !exit && p != nil && p.NewHistory:
		f.Why += " Its writes were given up, and the cluster has a new history. So it can join only by a full copy (SST)."
		f.Rivals = nil
		step.Set(f, step.Harmless(
			"If you need the rows that only "+n.Name+" has, copy its data directory before its server starts: "+
				"the SST overwrites it.",
			unlessFull(v, n, "Make sure that its host reaches the other nodes, and then start it. "+
				"Alone, it may make itself Primary again."),
		))
	case exit || p != nil:
		f.Why += " Its data has diverged from the group's."
		f.Rivals = nil // the advice is about that, whatever keeps it away
		f.Evidence = append(f.Evidence, rule.Reported(n, "its data", "has diverged"))
		step.Set(f, []step.Step{
			{Text: "Do not start " + n.Name + " normally: it may get IST, keep its own rows and report Synced."},
			step.On(model.EffectRebuild,
				"Decide whose writes to keep, save what only the other side has, and rebuild that side by SST."),
		})
	}
	return f
}

// reachesOtherNode reports whether the node's address leads to another known node.
func reachesOtherNode(n *model.Node) bool {
	return n.Failure != nil && n.Failure.Kind == model.FailOtherServer
}

func manyServers(_ *rule.View, n *model.Node) *model.Finding {
	if n.Elsewhere == 0 && !reachesOtherNode(n) {
		return nil
	}
	f := &model.Finding{
		Title: n.Address + " reaches different servers: probably a load balancer",
		Why:   "Readings from it come from one node, then another, so no rate or state shown for it can be trusted.",
		Do:    []string{"Give galeratop the addresses of the nodes themselves, not of a load balancer or a round-robin name."},
		Rivals: []model.Rival{
			{Cause: "a load balancer or a virtual IP", Check: "the name has one address, which is no node's own"},
			{Cause: "a round-robin name", Check: "it resolves to several addresses"},
		},
	}
	if queriedDirectly(n) {
		f.Level = model.LevelNotice
		f.Title = n.Aliases[len(n.Aliases)-1] + " reaches different servers; each node is read at its own address"
		f.Why = "It is probably a load balancer. The nodes behind it were found, so nothing here depends on where it leads."
	}
	if n.Elsewhere > 0 {
		f.Evidence = append(f.Evidence, rule.Reported(n, "another server answered", humanize.Count(n.Elsewhere, "time")))
	}
	if n.Failure != nil {
		f.Evidence = append(f.Evidence, rule.Reported(n, "connection", string(n.Failure.Kind)))
	}
	return f
}

// queriedDirectly reports whether a node first reached through a load balancer is now queried at its own incoming
// address.
func queriedDirectly(n *model.Node) bool {
	return n.Elsewhere > 0 && len(n.Aliases) > 0 && n.Sample != nil && n.Sample.Server.Incoming == n.Address
}

// lockedOut holds the advice for failures where the server may be running but galeratop cannot log in.
var lockedOut = map[model.FailureKind]string{
	model.FailAccess:      "Check the user, the password, and the host that the account may connect from.",
	model.FailTLS:         "Check the TLS mode and the certificates on both sides.",
	model.FailFull:        "Free connections on the node, or let galeratop in through extra_port or admin_port.",
	model.FailQuota:       "Raise the connection limit of galeratop's account, or close connections that it does not need.",
	model.FailBlocked:     "The server blocked this host after connection errors: find the cause, then flush the server's host cache.",
	model.FailNotAccepted: "If it is yours, accept it: press Enter on it in the console, or run galeratop accept with its address. If not, find out who joined your group.",
	model.FailHost:        "Check the host name and name resolution on this machine.",

	model.FailLookup:       "Check /etc/resolv.conf on this machine. Until it works, put the nodes into /etc/hosts.",
	model.FailOtherCluster: "If it has left this cluster, remove it from wsrep_cluster_address. If not, add it to this cluster's seeds.",
	model.FailTunnel:       "Check ssh to the bastion. galeratop logs in again by itself, unless ssh has to ask you something.",
	model.FailSSH:          "Try ssh and sudo on its host by hand. galeratop logs in again by itself.",
	model.FailOther:        "The server answers, but with an error. Read it: it usually names a limit or a setting, such as init_connect.",
}

// LockedOut reports whether the node may be healthy although galeratop cannot query it.
func LockedOut(n *model.Node) bool {
	if n.Up() || n.Failure == nil {
		return false
	}
	return lockedOut[n.Failure.Kind] != "" && (n.Failure.Kind != model.FailOther || n.Failure.Answered)
}

func unreadable(v *rule.View, n *model.Node) *model.Finding {
	if !LockedOut(n) || n.Failure.Kind == model.FailFull || n.Failure.Kind == model.FailQuota || n.RegisteredOnly() {
		return nil // connection limits and unseen replicas have their own rules
	}
	if refusesLocalAccount(v, n) || tunnelBroken(v) {
		return nil // one finding has all of these
	}
	f := &model.Finding{
		Title:    fmt.Sprintf("%s cannot be read: %s", n.Name, n.Failure.Kind),
		Evidence: append([]model.Evidence{rule.Reported(n, "connection", connectionText(n, v))}, reportedByOthers(n)...),
		Why:      "Nothing can be read from this node itself, so problems on it would go unnoticed. All that is known comes from the other nodes.",
		Do:       []string{lockedOut[n.Failure.Kind]},
	}
	if n.Failure.Kind == model.FailAccess && n.Pod == nil {
		f.Do = append(f.Do, "With ssh and sudo, no account is needed: "+access.Command("", n.Address))
	}
	if n.Failure.Kind == model.FailOther {
		f.Title = n.Name + " replies with an error: " + mark.Message(n.Failure.Reason)
	}
	if n.Failure.Kind == model.FailNotAccepted {
		f.Title = n.Name + " is a member known only from the group and not queried"
		f.Why = "It is in no address given here and in no trusted server's wsrep_cluster_address. Anyone who can reach the group's port can join it, and would be sent this account's password."
	}
	if n.Failure.Kind == model.FailLookup {
		f.Title = n.Name + " cannot be looked up: the name server (DNS) of this machine does not answer"
	}
	if n.Defunct() {
		f.Level = model.LevelNotice
		f.Title = n.Name + " is in wsrep_cluster_address, but its host name does not resolve"
		f.Why = "It was never seen here as a member, so it was probably decommissioned. If it is still one, problems on it would go unnoticed."
		f.Do = append(f.Do, forgetAdvice(n))
	}
	return f
}
