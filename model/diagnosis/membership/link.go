package membership

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// linkRules cover flapping and delayed members.
var linkRules = []rule.Rule{
	{
		ID: "flapping", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 5,
		Source: "conf_id rising, PXC-3580; a joiner in a loop, galera#604",
		Find:   findFlapping,
		Label:  "flapping",
	},
	{
		ID: "delayed", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 3, Clear: 5,
		Source: "documentation of wsrep_evs_delayed",
		Find:   findDelayed,
	},
}

// flapLimit returns how many view changes within rule.FlapSpan count as flapping. A restart causes two.
func flapLimit(v *rule.View) int {
	restarts := 0
	for _, n := range v.Nodes {
		restarts += n.Found.Stops
	}
	return max(8, 2*len(v.Nodes)+4, 2*restarts+8)
}

// A node that drops out this often is not being restarted by hand: its link, host or server keeps failing. Twice proves
// nothing, since a hung server is evicted again when it resumes.
const (
	dropLimit = 3
	dropSpan  = 2 * time.Minute
)

// findDropping finds the node that keeps falling out of the group.
func findDropping(v *rule.View) []model.Finding {
	var worst *model.Node
	var times []time.Time
	for _, n := range v.Select(func(*model.Node) bool { return true }) {
		drops := slices.Clone(v.Past.Node(n.ID).Drops)
		drops = slices.DeleteFunc(drops, func(t time.Time) bool { return v.At.Sub(t) > dropSpan })
		if len(drops) >= dropLimit && len(drops) > len(times) {
			worst, times = n, drops
		}
	}
	if worst == nil {
		return nil
	}
	return []model.Finding{{
		About: worst.ID, Nodes: []string{worst.ID},
		Title: fmt.Sprintf("%s keeps leaving the cluster: %d times in %s", worst.Name, len(times), humanize.Span(v.At.Sub(times[0]))),
		Evidence: []model.Evidence{
			rule.Reported(worst, "dropped out of the Primary Component", humanize.Count(len(times), "time")),
			rule.Reported(worst, "connection", connectionText(worst, v)),
			rule.Reported(worst, "wsrep_cluster_conf_id", rule.ConfID(worst.Status().ConfID)),
		},
		Why: "Each time, all writers wait until the group gives up on it, and again while it rejoins.",
		Advice: []step.Step{
			{Text: "Check the network link of " + worst.Name + ": cable, switch port, interface errors. " +
				"Read its error log: a server that keeps restarting looks the same from here."},
			step.Cure(model.EffectStop,
				"Until it is fixed, shut "+worst.Name+" down cleanly if the others keep quorum without it; "+
					"writers then resume at once.", worst.ID),
		},
	}}
}

// flapQuietPeriod is how long the membership must be unchanged to count as stable.
const flapQuietPeriod = time.Minute

func findFlapping(v *rule.View) []model.Finding {
	inCrashLoop := func(n *model.Node) bool {
		return n.Pod != nil && n.Pod.LastEnd != nil && v.At.Sub(n.Pod.LastEnd.At) < dropSpan
	}
	if slices.ContainsFunc(v.Nodes, inCrashLoop) {
		return nil // its own finding says why
	}
	if found := findDropping(v); found != nil {
		return found
	}
	var worst *model.Node
	most := 0
	for _, n := range v.Select((*model.Node).Up) {
		changes := v.Past.Node(n.ID).ViewChanges
		if len(changes) > most && v.At.Sub(changes[len(changes)-1]) <= flapQuietPeriod {
			worst, most = n, len(changes)
		}
	}
	if worst == nil || most < flapLimit(v) {
		return nil
	}
	const settled = 15 * time.Second
	last := v.Past.Node(worst.ID).ViewChanges[most-1]
	return []model.Finding{{
		Blame: model.Blame{Past: v.At.Sub(last) > settled},
		Title: fmt.Sprintf("The membership is flapping: %d view changes in %s", most, humanize.Span(rule.FlapSpan)),
		Evidence: []model.Evidence{
			rule.Reported(worst, "changes of wsrep_cluster_conf_id", humanize.Int(int64(most))),
			rule.Reported(worst, "wsrep_cluster_conf_id", rule.ConfID(worst.Status().ConfID)),
		},
		Why: "Every view change briefly blocks all writes. Usually one node or link keeps failing, " +
			"or a joiner keeps failing and retrying.",
		Do: []string{"Find the node that comes and goes in the events, and read its error log."},
		Rivals: []model.Rival{
			{Cause: "a joiner fails and tries again", Check: "its log has one start after the other: galeratop logs says why"},
			{Cause: "a network link fails", Check: `the logs have "suspecting node", and no server has restarted`},
		},
	}}
}

// delay is a peer that other members report as delayed.
type delay struct {
	uuid, address string
	by            []model.Evidence
	nodes         []string
}

// findDelayed finds the peers that most members report as delayed. A node with a bad link reports all the others, so
// the one reported most is the suspect.
func findDelayed(v *rule.View) []model.Finding {
	delays := delays(v)
	if len(delays) == 0 {
		return nil
	}
	most := 0
	for _, d := range delays {
		most = max(most, len(d.by))
	}
	f := model.Finding{
		Why: "Messages to or from it took longer than evs.delay_margin. If this continues, the group suspects and expels it, and writes wait meanwhile.",
		Do: []string{
			"Check the network between it and the nodes that report it, and the load on its host.",
			"If only one node reports it, that node's own link may be the bad one.",
		},
	}
	var names []string
	for _, d := range delays {
		f.Evidence = append(f.Evidence, d.by...)
		f.Nodes = append(f.Nodes, d.nodes...)
		if len(d.by) < most {
			continue
		}
		name := d.address
		if strings.TrimPrefix(name, "tcp://") == "" {
			name = "an arbitrator"
		}
		if n := nodeByInstance(v, d.uuid); n != nil {
			name = n.Name
			f.Nodes = append(f.Nodes, n.ID)
		}
		names = append(names, name)
	}
	slices.SortFunc(names, humanize.CompareNatural)
	slices.Sort(f.Nodes)
	f.Nodes = slices.Compact(f.Nodes)
	f.Title = humanize.And(names) + humanize.Agree(len(names), " answers", " answer") + " the other nodes late"
	return []model.Finding{f}
}

// delays collects wsrep_evs_delayed from Primary nodes. On a non-Primary node every peer is late, which another rule
// reports.
func delays(v *rule.View) []*delay {
	var out []*delay
	for _, n := range v.Select((*model.Node).InGroup) {
		if !n.Status().InPrimary() || recentlyAbsent(v, n) {
			continue
		}
		for _, d := range parseDelayed(n.Status().EVSDelayed) {
			if recentlyAbsent(v, nodeByInstance(v, d.uuid)) {
				continue
			}
			i := slices.IndexFunc(out, func(x *delay) bool { return x.uuid == d.uuid })
			if i < 0 {
				i, out = len(out), append(out, &delay{uuid: d.uuid, address: d.address})
			}
			out[i].by = append(out[i].by, rule.Reported(n, "wsrep_evs_delayed", fmt.Sprintf("%s %s", d.address, humanize.Count(d.times, "time"))))
			out[i].nodes = append(out[i].nodes, n.ID)
		}
	}
	return out
}

// recentlyAbsent reports whether a peer is gone or was until recently. It then stays listed as delayed for half a
// minute (evs.delayed_keep_period), which says nothing about its link.
func recentlyAbsent(v *rule.View, n *model.Node) bool {
	const remembered = 45 * time.Second
	switch {
	case n == nil: // an unknown instance matters only if the group has unknown members
		return len(v.NodesWhere((*model.Node).InGroup)) < len(v.Nodes) || v.Nodes[0].Status().ClusterSize.V <= int64(len(v.Nodes))
	case !n.InGroup(), n.Status().Uptime.Known && n.Status().Uptime.V < int64(remembered/time.Second):
		return true
	}
	drops := v.Past.Node(n.ID).Drops
	return len(drops) > 0 && v.At.Sub(drops[len(drops)-1]) < remembered+flapQuietPeriod
}

// nodeByInstance returns the node with the given wsrep_gcomm_uuid, or nil.
func nodeByInstance(v *rule.View, uuid string) *model.Node {
	i := slices.IndexFunc(v.Nodes, func(n *model.Node) bool { return uuid != "" && n.Status().GcommUUID == uuid })
	if i < 0 {
		return nil
	}
	return v.Nodes[i]
}

// delayed is one entry of wsrep_evs_delayed.
type delayed struct {
	uuid, address string
	times         int
}

// parseDelayed reads "uuid:address:count,..."; the address holds colons itself.
func parseDelayed(text string) (out []delayed) {
	for part := range strings.SplitSeq(text, ",") {
		uuid, rest, ok := strings.Cut(strings.TrimSpace(part), ":")
		at := strings.LastIndexByte(rest, ':')
		if !ok || at < 0 {
			continue
		}
		times, err := strconv.Atoi(rest[at+1:])
		if err != nil || times <= 0 {
			continue
		}
		out = append(out, delayed{uuid, rest[:at], times})
	}
	return out
}
