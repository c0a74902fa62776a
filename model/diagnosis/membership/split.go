package membership

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/settings"
)

// splitRules cover several simultaneous Primary Components; compare decides which of the three applies.
var splitRules = []rule.Rule{
	{
		ID: "split-brain", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 3, Recover: true,
		Source: "isolate and pc.bootstrap; UUID, conf_id and seqno were all equal",
		Find:   findSplitBrain,
		Fixed:  rule.SplitBrain, Routes: rule.RoutesChooseSide,
	},
	{
		ID: "founded-alone", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 3, Recover: true,
		Source: "cubecos#1328; bitnami/charts#1459",
		Find:   findFoundedAlone,
		Label:  "own cluster", Fixed: rule.SplitBrain, Routes: rule.RoutesChooseSide,
	},
	{
		ID: "two-clusters", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 3,
		Source: "two real clusters, compare the seed hosts",
		Find:   findTwoClusters,
	},
}

// splitKind is the reason why there are several Primary Components.
type splitKind uint8

const (
	noSplit          splitKind = iota
	splitBrain                 // one cluster split into several
	loneBootstrap              // a member was bootstrapped on its own
	distinctClusters           // they never were one cluster
)

// side is one of several Primary Components.
type side struct {
	*model.Component
	nodes []*model.Node
}

func (s *side) firstValue(of func(*model.Node) string) string {
	for _, n := range s.nodes {
		if text := of(n); text != "" {
			return text
		}
	}
	return ""
}

func (s *side) uuid() string {
	return s.firstValue(func(n *model.Node) string { return n.Status().ClusterStateUUID })
}

func (s *side) clusterName() string {
	return s.firstValue(func(n *model.Node) string { return n.Sample.Server.ClusterName })
}

// sides returns the Primary Components if there are certainly several: each knows its members and has a node whose view
// predates this snapshot.
func sides(v *rule.View) []side {
	var out []side
	for _, c := range v.Primaries() {
		s := side{c, v.NodesOf(c.Nodes)}
		told := len(c.Members) > 0 || slices.ContainsFunc(s.nodes, func(n *model.Node) bool { return galera.Instances(n) != nil })
		stood := slices.ContainsFunc(s.nodes, func(n *model.Node) bool {
			changes := v.Past.Node(n.ID).ViewChanges
			return len(changes) == 0 || changes[len(changes)-1].Before(v.At)
		})
		if told && stood {
			out = append(out, s)
		}
	}
	if len(out) < 2 {
		return nil
	}
	return out
}

// compare classifies the sides; founder is the side that was bootstrapped on its own, if any.
func compare(sides []side) (what splitKind, founder *side) {
	if len(sides) < 2 {
		return noSplit, nil
	}
	if allDistinct(sides) {
		return distinctClusters, nil
	}
	components := make([]*model.Component, len(sides))
	for i := range sides {
		components[i] = sides[i].Component
	}
	at := slices.Index(components, judge.Founder(components))
	if at < 0 {
		return splitBrain, nil
	}
	return loneBootstrap, &sides[at]
}

// allDistinct reports whether no two sides were ever one cluster.
func allDistinct(sides []side) bool {
	for i := range sides {
		for j := range i {
			if !distinct(&sides[i], &sides[j]) {
				return false
			}
		}
	}
	return true
}

// distinct reports whether two sides have different cluster names, or have different histories and do not list each
// other.
func distinct(a, b *side) bool {
	if x, y := a.clusterName(), b.clusterName(); x != "" && y != "" && x != y {
		return true
	}
	forB, known := listsMemberOf(a, b)
	forA, too := listsMemberOf(b, a)
	if !historiesDiffer(a, b) || !known || !too {
		return false
	}
	// If both have several nodes, a one-way reference is a stale address whose host was reused.
	return !forA && !forB || forA != forB && len(a.nodes) > 1 && len(b.nodes) > 1
}

func historiesDiffer(a, b *side) bool {
	return a.uuid() != "" && b.uuid() != "" && a.uuid() != b.uuid()
}

// listsMemberOf reports whether a's cluster addresses include a member of b; known is false if they are unread or
// empty.
func listsMemberOf(a, b *side) (found, known bool) {
	for _, n := range a.nodes {
		for _, p := range n.Peers() {
			known = true
			found = found || slices.ContainsFunc(b.nodes, func(o *model.Node) bool { return o.IsPeer(p) })
		}
	}
	return found, known
}

// isKept reports whether a side, which may be nil, is the one to keep. A founder is only if a person has chosen it.
func isKept(v *rule.View, s *side) bool {
	kept, _ := rule.Ruling(v).Kept()
	return s != nil && slices.Contains(kept, s.nodes[0].ID)
}

func keptAdvice(v *rule.View) string {
	kept, by := rule.Ruling(v).Kept()
	if kept == nil {
		return ""
	}
	return keptSentence(v, kept, by) + " "
}

func keptSentence(v *rule.View, kept []string, by model.KeptBy) string {
	return "For now the data of " + sideLabel(v, kept) + " is kept: " + judge.Because(by) + "."
}

// sidesAtWork does not claim writes on a side that a person has closed, as the findings advise.
func sidesAtWork(sides []side) string {
	open := func(n *model.Node) bool { return !judge.Rejects(n) }
	does := " accept writes"
	if slices.ContainsFunc(sides, func(s side) bool { return !slices.ContainsFunc(s.nodes, open) }) {
		does = " run"
	}
	return joinSides(sides) + humanize.Agree(len(sides)-1, " both", " all") + does
}

func findSplitBrain(v *rule.View) []model.Finding {
	sides := sides(v)
	if what, founder := compare(sides); what != splitBrain && !isKept(v, founder) {
		return nil
	}
	why := "Each side accepts writes that the others never see, and the data diverges further every second. " +
		"Galera never merges them, not even once the network is back."
	if sharedHistory(sides) {
		why += " The sides share one state UUID, so a node of the wrong side that restarts may get IST and report Synced with different rows."
	}
	return []model.Finding{{
		Title: "SPLIT BRAIN: " + sidesAtWork(sides) + " as " + humanize.Cardinal(len(sides)) + " separate clusters",
		Why:   why, Evidence: sideEvidence(sides), Nodes: sideNodes(sides),
		Advice: []step.Step{
			{Text: keptAdvice(v) + "Choose the side to keep: the one whose writes you cannot lose. " +
				"Each side's writes per second and seqno help you decide."},
			{Text: "Stop application writes to every other side now, " +
				"at the load balancer or with wsrep_reject_queries=ALL_KILL on its nodes."},
			{Text: "Save what only the losing side has, with a dump or a copy of its data, " +
				"before you stop it for good."},
			step.On(model.EffectRebuild,
				"Stop the nodes of the losing side, make sure that their wsrep_cluster_address points to the side to "+
					"keep, and remove grastate.dat, gvwstate.dat and galera.cache on each."),
			step.Then("Start them one at a time, so that each rejoins BY SST ONLY. " +
				"Not by IST, not by a plain restart and not by setting wsrep_cluster_address: " +
				"IST trusts the seqno and skips what differs, and the node reports Synced with the wrong rows."),
		},
	}}
}

func findFoundedAlone(v *rule.View) []model.Finding {
	sides := sides(v)
	what, founder := compare(sides)
	if what != loneBootstrap || isKept(v, founder) {
		return nil
	}
	n := founder.nodes[0]
	var rest []string
	for i := range sides {
		if sides[i].Component != founder.Component {
			rest = append(rest, model.Names(sides[i].nodes)...)
		}
	}
	others := humanize.Some(rest)
	evidence := sideEvidence(sides)
	causes := "an empty gcomm:// in an option file, a bootstrap unit, or configuration management."
	cure := "Put the addresses of " + others + " into its wsrep_cluster_address"
	address := n.Setting("wsrep_cluster_address")
	if address != "" && !settings.IsBootstrapAddress(address) {
		causes = "a bootstrap by hand, a bootstrap unit, or a leftover wsrep_new_cluster."
		cure = "Remove what is left of that"
	}
	if address != "" {
		evidence = append([]model.Evidence{rule.Reported(n, "wsrep_cluster_address", address)}, evidence...)
	}
	return []model.Finding{{
		About: n.ID, Evidence: evidence, Nodes: sideNodes(sides), Action: rule.Drain(n),
		Title: "ACCIDENTAL BOOTSTRAP: " + n.Name + " started its own cluster; " + sidesAtWork(sides),
		Why: "This is not a network partition: " + n.Name + " was started as the first node of a cluster: its conf_id began at 1. " +
			"Its writes never reach " + others + ", and theirs never reach it.",
		Advice: []step.Step{
			{Text: "Stop application writes to " + n.Name + " now, " +
				"at the load balancer or with wsrep_reject_queries=ALL_KILL."},
			{Text: "Save the writes that only " + n.Name + " has, if clients have used it since it started. " +
				"If those are the ones to keep, keep its side and give up the other."},
			step.On(model.EffectRebuild,
				"Stop "+n.Name+" and find out what bootstrapped it: "+causes, n.ID),
			step.On(model.EffectRebuild, cure+", and remove grastate.dat, gvwstate.dat and galera.cache.", n.ID),
			step.Then("Start it normally, not as a bootstrap, so that it rejoins BY SST ONLY: " +
				"IST could leave its own writes in place and still report Synced."),
		},
	}}
}

func findTwoClusters(v *rule.View) []model.Finding {
	sides := sides(v)
	if what, _ := compare(sides); what != distinctClusters {
		return nil
	}
	return []model.Finding{{
		Title:    "Not one cluster: " + joinSides(sides) + " belong to " + humanize.Cardinal(len(sides)) + " different clusters",
		Evidence: sideEvidence(sides), Nodes: sideNodes(sides),
		Why: "The nodes have different cluster names or histories and do not list each other, so they were probably never one cluster. " +
			"While they are watched as one, everything shown here for the whole cluster is wrong.",
		Do: []string{
			"Check that the configured hosts belong together, and give each cluster its own entry in the configuration.",
			"If they should be one cluster, stop writes to one of them first and treat this as a split brain: the loser rejoins by SST only.",
		},
	}}
}

func sharedHistory(sides []side) bool {
	for i := range sides {
		if sides[i].uuid() == "" || sides[i].uuid() != sides[0].uuid() {
			return false
		}
	}
	return true
}

// mostNamed limits the names per side in a title, to leave room for the rest.
const mostNamed = 4

func joinSides(sides []side) string {
	names := make([]string, len(sides))
	for i := range sides {
		// Commas would obscure where one side ends.
		names[i] = strings.Join(model.Names(sides[i].nodes), "+")
		if n := len(sides[i].nodes); n > mostNamed {
			names[i] = fmt.Sprintf("%s+%d more", sides[i].nodes[0].Name, n-1)
		}
	}
	return strings.Join(names, " and ")
}

func sideNodes(sides []side) []string {
	var ids []string
	for i := range sides {
		for _, n := range sides[i].nodes {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// sideEvidence returns each side's status, as reported by its first node.
func sideEvidence(sides []side) []model.Evidence {
	var out []model.Evidence
	for i := range sides {
		s := &sides[i]
		n := s.nodes[0]
		out = append(out,
			rule.Reported(n, "wsrep_cluster_status", n.Status().ClusterStatus),
			rule.Reported(n, "wsrep_incoming_addresses", n.Status().IncomingAddrs),
			rule.Reported(n, "wsrep_cluster_state_uuid", s.uuid()),
			rule.Reported(n, "wsrep_cluster_conf_id", rule.ConfID(s.ConfID)))
		if name := s.clusterName(); name != "" {
			out = append(out, rule.Reported(n, "wsrep_cluster_name", name))
		}
		if last := model.Seqno(n.Status().LastCommitted); last.Known {
			out = append(out, rule.Reported(n, "wsrep_last_committed", humanize.Int(last.V)))
		}
		if writes := s.writes(); writes.Known {
			out = append(out, model.Evidence{Node: strings.Join(model.Names(s.nodes), ", "), Variable: "writes per second", Value: fmt.Sprintf("%.1f", writes.V)})
		}
	}
	return out
}

// writes returns the write-sets per second that originate on the side.
func (s *side) writes() (sum model.Real) {
	for _, n := range s.nodes {
		if r := n.Rates.Replicated; r.Known {
			sum = model.R(sum.V + r.V)
		}
	}
	return sum
}
