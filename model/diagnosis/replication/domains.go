package replication

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// gtidDomains finds GTID settings that prevent moving replication between members. They are harmless in a cluster
// without asynchronous links.
func gtidDomains(v *rule.View) []model.Finding {
	var members, linked []*model.Node
	for _, n := range v.Nodes {
		if !n.Up() || !n.InGroup() || n.Setting("wsrep_gtid_mode") == "" {
			continue
		}
		members = append(members, n)
		if len(n.Links()) > 0 || v.Whole.Feeds(n) || n.Sample.Dumps() > 0 {
			linked = append(linked, n)
		}
	}
	if len(linked) == 0 {
		return nil
	}
	name, one := "wsrep_gtid_mode", model.ParseFlag(members[0].Setting("wsrep_gtid_mode")) == model.On
	if one && sameSetting(members, name) {
		name = "wsrep_gtid_domain_id"
	}
	if !sameSetting(members, name) {
		return []model.Finding{{
			Nodes: model.IDs(members), Evidence: settingEvidence(members, name),
			Title: "Members assign different GTIDs to the same transaction: " + name + " differs",
			Why: "Replication into the cluster or out of it runs through " + humanize.And(model.Names(linked)) + ". If it has to move to another member, " +
				"its GTIDs mean something else there: transactions are lost or applied twice.",
			Do: []string{
				"Set " + name + " to the same value on all members, in their option files too.",
				"Until then, do not move replication to another member by GTID.",
			},
		}}
	}
	if f := sharedDomain(v, members); f != nil || !one {
		return f
	}
	return ownDomains(v, members)
}

// sharedDomain finds sources that write in the GTID domain of the cluster they feed.
func sharedDomain(v *rule.View, members []*model.Node) []model.Finding {
	for _, n := range members {
		links := n.Links()
		for i := range links {
			from := v.Whole.SourceOf(&links[i])
			if !links[i].GTID || from == nil || !from.Up() || from.Sample.Slow.Replication == nil || !from.WithoutGalera() {
				continue
			}
			own := "gtid_domain_id"
			if model.ParseFlag(n.Setting("wsrep_gtid_mode")) == model.On {
				own = "wsrep_gtid_domain_id"
			}
			there, here := from.Sample.Slow.Replication.Domain, model.ParseNum(n.Setting(own))
			if !there.Known || there != here {
				continue
			}
			return []model.Finding{{
				About: n.ID, Nodes: []string{n.ID}, Level: model.LevelNotice,
				Title: "The cluster and " + from.Name + " write in the same GTID domain, " + there.Text(),
				Why: "The members' binary logs do not show what came from " + from.Name + ". If " + n.Name +
					" fails, no other member can take over its replication by GTID.",
				Do:       []string{"Give " + from.Name + " a gtid_domain_id that no member uses, in its option file too. It applies to new sessions."},
				Evidence: []model.Evidence{rule.Reported(from, "gtid_domain_id", there.Text()), rule.Reported(n, own, here.Text())},
			}}
		}
	}
	return nil
}

// ownDomains finds members whose local-only writes get GTIDs that other members also assign. This matters to replicas
// that use GTIDs.
func ownDomains(v *rule.View, members []*model.Node) []model.Finding {
	follows := func(n *model.Node) bool {
		return n.WithoutGalera() && slices.ContainsFunc(n.Links(), func(l model.Source) bool { return l.GTID && slices.Contains(members, v.Whole.SourceOf(&l)) })
	}
	if !slices.ContainsFunc(v.Whole.Nodes, follows) {
		return nil
	}
	taken := map[string]bool{members[0].Setting("wsrep_gtid_domain_id"): true}
	for _, n := range members {
		own := n.Setting("gtid_domain_id")
		if own == "" || !taken[own] {
			taken[own] = true
			continue
		}
		return []model.Finding{{
			Nodes: model.IDs(members), Level: model.LevelNotice, Evidence: append(settingEvidence(members, "gtid_domain_id"), settingEvidence(members[:1], "wsrep_gtid_domain_id")...),
			Title: "Writes that stay on " + n.Name + " get GTIDs that other members use too",
			Why: "Writes that stay on one member (wsrep_on=OFF, tables that Galera does not replicate) are numbered in its gtid_domain_id. " +
				"A replica that moves to another member mistakes that member's local transactions for them, and skips those.",
			Do: []string{"Give each member a gtid_domain_id of its own, different from wsrep_gtid_domain_id, in its option file too."},
		}}
	}
	return nil
}

func sameSetting(nodes []*model.Node, name string) bool {
	return !slices.ContainsFunc(nodes, func(n *model.Node) bool { return n.Setting(name) != nodes[0].Setting(name) })
}

func settingEvidence(nodes []*model.Node, name string) []model.Evidence {
	out := make([]model.Evidence, len(nodes))
	for i, n := range nodes {
		out[i] = rule.Reported(n, name, n.Setting(name))
	}
	return out
}
