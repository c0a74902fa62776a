package membership

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

var evictionRules = []rule.Rule{{
	ID: "eviction-left", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1,
	Source: "measured on MariaDB 10.11", Find: findEvictionLeft,
}}

// findEvictionLeft finds lists of evictions that keep nobody out any more. They can only be emptied as a whole, so
// one entry that may still have a purpose is enough to leave them alone.
func findEvictionLeft(v *rule.View) []model.Finding {
	holders := v.Select(func(n *model.Node) bool {
		return n.Up() && n.Status().InPrimary() && n.Status().EVSEvictList != ""
	})
	if len(holders) == 0 || len(v.ArbitratorHosts) > v.Arbitrators {
		return nil
	}
	var evidence []model.Evidence
	for _, holder := range holders {
		list := holder.Status().EVSEvictList
		if slices.ContainsFunc(v.Nodes, func(n *model.Node) bool { return mayKeepOut(list, n) }) {
			return nil
		}
		evidence = append(evidence, rule.Reported(holder, "wsrep_evs_evict_list", list))
	}
	return []model.Finding{{
		Nodes: model.IDs(holders), Action: model.Unevict, Evidence: evidence,
		Title: "An old eviction is still listed: each restart of a node can stall all writes",
		Why: "The members remember an eviction after its node has come back under a new ID. " +
			"Until they forget it, even an orderly restart can hold up all commits for 5 to 8 s.",
		Do: []string{"Clear the list on all members, with the console's action Forget evictions or galeratop recover."},
	}}
}

// mayKeepOut reports whether a list of evictions has the ID of a node, or may have it because that ID is not known.
func mayKeepOut(list string, n *model.Node) bool {
	if n.Defunct() {
		return false
	}
	if id := n.Status().GcommUUID; history.IsSet(id) {
		return slices.Contains(strings.Split(list, ","), id)
	}
	return judge.StandingOf(n).Place == model.Evicted || (!n.Synced() && mayBeListed(n, list))
}

// droppedUnawares finds a node that the group has gone on without, and that still reports the view from before.
func droppedUnawares(v *rule.View, n *model.Node) *model.Finding {
	if !judge.IsUnawares(n) {
		return nil
	}
	members := v.Select(func(o *model.Node) bool { return o.Up() && judge.IsMember(o) })
	f := &model.Finding{
		Title: n.Name + " was dropped from the cluster, and has not noticed it yet",
		Why: "It did not answer the group for some seconds, as in a hang. Until it notices, it says Primary, " +
			"its readers get old data, and its writers wait.",
		Do: []string{
			"Look at its host: CPU and its quota, steal, swap, a snapshot of the machine, and the network link.",
			"Unless it was evicted, it rejoins by itself some seconds after it runs again.",
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_cluster_conf_id", rule.ConfID(n.Status().ConfID)+", older than that of the others"),
			{Node: humanize.Some(model.Names(members)), Variable: "wsrep_incoming_addresses", Value: listing(n)},
		},
	}
	if judge.StandingOf(n).Place == model.Evicted {
		f.Title = n.Name + " was evicted from the cluster, and has not noticed it yet"
		f.Why = "The members keep it out. Until it notices, it says Primary, its readers get old data, " +
			"and its writers wait."
		f.Do = []string{"Remove the reason for the eviction. Then galeratop recover brings " + n.Name + " back."}
	}
	return f
}

// explainEviction adds what the members' lists of evictions say about a node outside the group. The lists hold instance
// IDs, and outlast a restart of the evicted server. So only the node's own ID is proof.
func explainEviction(v *rule.View, n *model.Node, f *model.Finding) {
	witnesses := v.Select(func(o *model.Node) bool { return o.Synced() && o.Status().EVSEvictList != "" })
	if len(witnesses) == 0 || v.OutageOf(n.ID).Explained() {
		return
	}
	list, own := witnesses[0].Status().EVSEvictList, n.Status().GcommUUID
	isListed := slices.Contains(strings.Split(list, ","), own)
	proven := isListed || judge.StandingOf(n).Place == model.Evicted
	if !proven && history.IsSet(own) {
		return
	}
	f.Evidence = append(f.Evidence, rule.Reported(witnesses[0], "wsrep_evs_evict_list", list))
	if !proven && !mayBeListed(n, list) {
		return
	}
	if !proven {
		f.Title += "; the group may have evicted it"
		f.Rivals = append(f.Rivals, model.Rival{
			Cause: "the group has evicted it, by evs.auto_evict or by hand",
			Check: `its error log has "evicted"`,
		})
		return
	}
	f.Title, f.Rivals = n.Name+" was evicted from the cluster, and does not rejoin by itself", nil
	if isListed {
		f.Evidence = append(f.Evidence, rule.Reported(n, "wsrep_gcomm_uuid", own))
	}
	f.Why = "It answered late too often (evs.auto_evict), or somebody evicted it. The others now ignore its ID."
	step.Set(f, step.Harmless(
		"Unless it was evicted by hand, first check its link and the load of its host.", useRecovery))
}

// mayBeListed reports whether an ID of the list may be of the server that runs now: one that was made before its start
// is of an earlier server. Only after a crash does a server take its old ID again.
func mayBeListed(n *model.Node, list string) bool {
	const rounding = 2 * time.Second
	if !n.Up() || !n.Status().Uptime.Known {
		return true
	}
	started := n.Sample.At.Add(-time.Duration(n.Status().Uptime.V)*time.Second - rounding)
	if clock := n.Sample.Slow.Clock; clock != nil && clock.Error == "" {
		ahead, doubt := clock.Ahead()
		started = started.Add(ahead - doubt)
	}
	return slices.ContainsFunc(strings.Split(list, ","), func(id string) bool {
		made, known := madeAt(id)
		return !known || made.After(started)
	})
}

// madeAt returns the time in a UUID of version 1 (RFC 4122), as Galera makes them.
func madeAt(id string) (at time.Time, known bool) {
	const perSecond, secondsBefore1970 = 10_000_000, 12_219_292_800
	parts := strings.Split(strings.TrimSpace(id), "-")
	if len(parts) != 5 || !strings.HasPrefix(parts[2], "1") {
		return time.Time{}, false
	}
	ticks, err := strconv.ParseInt(parts[2][1:]+parts[1]+parts[0], 16, 64)
	return time.Unix(ticks/perSecond-secondsBefore1970, 0), err == nil
}
