package membership

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// plainRules cover servers that run without Galera next to a group. A member with wsrep off must not take writes,
// whereas an asynchronous replica is fine, and the fix for the former would destroy the latter.
var plainRules = []rule.Rule{
	{
		ID: "unreplicated", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "wsrep_on=OFF, provider none; seen on MariaDB 10.11, also set at runtime",
		Find:   each(unreplicated),
		Label:  "not replicated", Fixed: rule.SplitBrain, Routes: rule.RoutesHarmClients,
	},
	{
		ID: "no-member", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 2,
		Source: "a replica or a server of its own among the addresses of a cluster",
		Find:   each(noMember),
		Routes: rule.RoutesHarmClients,
	},
}

// unreplicated finds a member with Galera switched off, whose writes therefore stay local.
func unreplicated(v *rule.View, n *model.Node) *model.Finding {
	if n.Up() && WsrepOff(n) {
		return switchedOff(v, n)
	}
	if !n.Up() || !n.WithoutGalera() || v.RolePending(n) || !othersInGroup(v, n) {
		return nil
	}
	belongs, isMember := membershipEvidence(v, n)
	if !isMember {
		return nil
	}
	f := &model.Finding{
		Title:    n.Name + " runs without Galera: its writes reach no other node",
		Evidence: append(wsrepEvidence(n), belongs...),
		Why: "The server answers normally, but does not replicate. Its clients read stale data, " +
			"and every write to it makes it diverge from the cluster.",
		Advice: []step.Step{
			{Text: v.TakeOut(n) + ", or set read_only=ON there."},
			{Text: "Find and save what was written to it since it started."},
			step.On(model.EffectRebuild,
				"Stop it, set wsrep_on=ON and wsrep_provider in its option file, remove grastate.dat, "+
					"and start it so that it rejoins by SST, not IST.", n.ID),
		},
	}
	if n.Replicates() == model.Unknown {
		first := "First make sure that it is not an asynchronous replica: " + replicaStatusSQL(n) +
			" on it must be empty, which could not be checked from here. Leave a replica as it is."
		f.Advice = append(step.Harmless(first), f.Advice...)
	}
	if judge.ReadOnly(n) == model.On {
		f.Level, f.Kind = model.LevelWarning, model.KindExposed
		f.Title = n.Name + " runs without Galera, read-only: it falls behind the cluster"
	}
	return f
}

// WsrepOff reports whether wsrep was switched off on a node that is still a member. Such a server omits
// wsrep_local_state.
func WsrepOff(n *model.Node) bool {
	s := n.Status()
	wsrep, known := n.Variable("wsrep_on")
	return s.InPrimary() && !s.LocalState.Known && (model.ParseFlag(wsrep) == model.Off || !known && n.Sample.Server.WsrepOn == model.Off)
}

func switchedOff(v *rule.View, n *model.Node) *model.Finding {
	return &model.Finding{
		Title: n.Name + " has wsrep_on=OFF: its clients' writes reach no other node",
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_on", "OFF"), rule.Reported(n, "wsrep_cluster_status", n.Status().ClusterStatus), rule.Reported(n, "wsrep_local_state", "not reported"),
		},
		Why: "The node is still a member and applies the others' writes, but sessions opened since it was turned off commit only locally. " +
			"Its rows diverge, and a later write to one of them can get it voted out.",
		Advice: []step.Step{
			{Text: v.TakeOut(n) + ", then SET GLOBAL wsrep_on=ON on it and have its clients reconnect."},
			{Text: "Find out who wrote to it in the meantime, and save those rows."},
			step.On(model.EffectRebuild,
				"If anyone did, rebuild it from another node by SST, while the others keep quorum without it.", n.ID),
		},
	}
}

// noMember finds servers that run without Galera and that may not, or do not,
// belong to the cluster. It advises nothing that would hurt a replica.
func noMember(v *rule.View, n *model.Node) *model.Finding {
	if !n.Up() || !n.WithoutGalera() || v.RolePending(n) || !othersInGroup(v, n) {
		return nil
	}
	belongs, isMember := membershipEvidence(v, n)
	if isMember {
		return nil
	}
	replicates := n.Replicates()
	f := &model.Finding{Evidence: append(wsrepEvidence(n), belongs...)}
	const leave = "If it is a replica, leave it as it is: wsrep_on, grastate.dat and an SST are for members, and would stop its replication and overwrite its data."
	switch replicates {
	case model.On:
		f.Title = n.Name + " replicates from " + rule.OrNone(humanize.And(v.SourceNames(n))) + ", but also has a cluster address: a replica, or a member with Galera off"
		f.Why = "Both look like this. A replica receives the cluster's writes; a member without Galera accepts writes that reach no other node."
		f.Do = []string{leave, "Then remove wsrep_cluster_address from its option file, so that nobody turns it into a member by mistake.", "If it should be a member, send it no writes and find out who turned Galera off."}
	case model.Unknown:
		f.Title = n.Name + " runs without Galera: an asynchronous replica, or a server with writes of its own"
		f.Why = "This account may not check whether it replicates from the cluster. If it does, all is well; if not, writes to it reach no other node."
		f.Do = []string{"Look at " + replicaStatusSQL(n) + " on it, or give galeratop's account the privilege to check.", leave}
	default:
		f.Title = n.Name + " is not a cluster member: it runs without Galera and replicates from nowhere"
		f.Why = "The cluster's writes do not reach it, and its writes do not reach the cluster."
		f.Do = []string{
			"If it has nothing to do with this cluster, remove its address from those you give galeratop.",
			"If it receives clients of the cluster, take it out of the load balancer.",
			"If it should be a member, check its wsrep settings: its option file may have been overwritten.",
		}
	}
	return f
}

func replicaStatusSQL(n *model.Node) string {
	return dialect.Of(&n.Sample.Server).Status
}

// membershipEvidence returns the evidence that a server is meant to be a member, and whether it is conclusive. A
// cluster address proves nothing on a replica, which may share the members' option file.
func membershipEvidence(v *rule.View, n *model.Node) (out []model.Evidence, isMember bool) {
	if served := v.Past.Node(n.ID).LastPrimary; !served.IsZero() {
		out = append(out, rule.Reported(n, "was a member", humanize.Span(v.At.Sub(served))+" ago"))
		isMember = true
	}
	if address := strings.TrimSpace(n.Setting("wsrep_cluster_address")); address != "" {
		out = append(out, rule.Reported(n, "wsrep_cluster_address", address))
		isMember = isMember || n.Replicates() != model.On
	}
	for _, o := range v.Select((*model.Node).InGroup) {
		// Skip entries that refer to a member on the same host.
		if at := slices.IndexFunc(o.Peers(), func(p model.Peer) bool {
			return n.IsPeer(p) && !slices.ContainsFunc(v.Nodes, func(m *model.Node) bool { return m.InGroup() && m.IsPeer(p) })
		}); at >= 0 {
			return append(out, rule.Reported(o, "wsrep_cluster_address", o.Setting("wsrep_cluster_address"))), true
		}
	}
	return out, isMember
}

// wsrepEvidence returns the server's wsrep and replication status as evidence.
func wsrepEvidence(n *model.Node) []model.Evidence {
	server := &n.Sample.Server
	replicates := n.Replicates().String()
	if r := n.Sample.Slow.Replication; r != nil && r.Error != "" && n.Replicates() == model.Unknown {
		replicates = mark.Message(r.Error)
	}
	return []model.Evidence{
		rule.Reported(n, "wsrep_on", server.WsrepOn.String()), rule.Reported(n, "wsrep_provider", rule.OrNone(server.Provider)),
		rule.Reported(n, "wsrep_cluster_status", rule.OrNone(n.Status().ClusterStatus)), rule.Reported(n, "asynchronous replication", replicates),
	}
}
