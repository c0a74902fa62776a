package symptom

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

func rejects(s *model.Sample) bool { return judge.Rejects(&model.Node{Sample: s}) }

// closed reports whether a Galera node answers, but refuses its clients' statements.
func closed(n *model.Node) bool {
	_, refuses := judge.Refusal(n)
	return refuses && n.Up() && !n.WithoutGalera()
}

func serves(n *model.Node) bool { return n.Up() && !n.WithoutGalera() && !closed(n) }

func closedEvidence(nodes []*model.Node) (out []model.Evidence) {
	for _, n := range nodes {
		s := n.Status()
		text := s.ClusterStatus + ", " + cmp.Or(s.StateComment, s.State().String()) + ", wsrep_ready " + s.Ready.String()
		if rejects(n.Sample) {
			text += ", rejects queries (wsrep_reject_queries)"
		}
		out = append(out, rule.Reported(n, "wsrep_cluster_status", text))
	}
	return out
}

func findOutage(v *rule.View) []model.Finding {
	out := v.Select(closed)
	unknown := v.Select(func(n *model.Node) bool { return !n.Up() && !n.Defunct() })
	if len(unknown) > 0 && slices.ContainsFunc(out, judge.Joins) {
		return nil
	}
	if len(out) == 0 || v.Discovering() || slices.ContainsFunc(v.Nodes, serves) {
		return nil
	}
	who := humanize.Some(model.Names(out)) + humanize.Agree(len(out), " refuses", " refuse") + " all queries"
	f := model.Finding{
		Nodes: model.IDs(out), Evidence: closedEvidence(out), Title: "NO NODE SERVES: " + who,
		Why: "No node is in a Primary Component and ready, so every client gets an error, whichever node it is sent to.",
		Do: []string{
			"Use the guided recovery: it compares the nodes' positions and histories before it proposes a step.",
			"Do not bootstrap or wipe a node by hand: it may lack the newest writes, or hold their only copy.",
		},
	}
	if len(unknown) > 0 {
		f.Title = "No node that answers serves: " + who + "; no answer from " + humanize.Some(model.Names(unknown))
		f.Why = "Clients of these nodes get an error. The others may be down, or serve behind a broken network."
	}
	return []model.Finding{f}
}

func findClosed(v *rule.View) []model.Finding {
	out := v.Select(func(n *model.Node) bool { return closed(n) && !judge.Joins(n) && !v.Drained(n) })
	if len(out) == 0 || v.Discovering() { // the rest of the cluster decides what this means
		return nil
	}
	return []model.Finding{{
		Nodes: model.IDs(out), Evidence: closedEvidence(out),
		Title: humanize.Some(model.Names(out)) + humanize.Agree(len(out), " answers, but refuses", " answer, but refuse") + " queries",
		Why:   "Clients there get error 1047, and a load balancer that checks only the port keeps sending them.",
		Do:    []string{"Send clients to the nodes that serve.", "Read the end of the error log there."},
	}}
}

// findNoneFit adds up what is harmless on one node: each member is desynced, read-only or closed. A state transfer ends
// by itself, and a cluster that is a replica is read-only on purpose.
func findNoneFit(v *rule.View) []model.Finding {
	joining := slices.ContainsFunc(v.Transfers, func(t model.Transfer) bool { return t.Joiner != "" })
	members := v.Select(judge.IsMember)
	if joining || v.Discovering() || len(members) < 2 {
		return nil
	}
	f := model.Finding{Nodes: model.IDs(members)}
	var reasons []string
	for _, n := range members {
		reason := rule.Ruling(v).Reason(n.ID, model.PoolWrites)
		setAside := slices.Contains([]judge.Reason{judge.Donor, judge.ReadsOnly, judge.Rejecting, judge.Maintenance}, reason)
		if !setAside || (reason == judge.ReadsOnly && len(n.Links()) > 0) {
			return nil
		}
		f.Evidence = append(f.Evidence, rule.Reported(n, "for writes", reason.String()))
		reasons = lists.AppendNew(reasons, reason.String())
	}
	f.Title = "No node is Synced and open for writes: " + strings.Join(reasons, "; ")
	f.Why = "The usual health check passes none of them, so a load balancer may turn every client away."
	f.Do = []string{
		"Bring one node back first, the one with the shortest receive queue: the finding about that node says how.",
		"Ask what set them aside. A backup that was interrupted leaves its node desynced.",
	}
	return []model.Finding{f}
}

// listOverdue is the age from which a late process list no longer tells how the clients are.
const listOverdue = 20 * time.Second

// unseen returns why the symptoms of a node that answers cannot be judged, or "".
func unseen(n *model.Node) string {
	if !n.Up() {
		return ""
	}
	switch list := &n.Sample.Processes; {
	case list.OwnOnly:
		return "the account lacks " + list.Grant
	case list.Age >= listOverdue:
		return "no process list for " + humanize.Span(list.Age)
	case list.Error != "" && list.Age == 0:
		return mark.Message(list.Error)
	}
	if settings := n.Sample.Slow.Variables; settings != nil {
		return mark.Message(settings.Error)
	}
	return ""
}

func findUnseen(v *rule.View) []model.Finding {
	var f model.Finding
	for _, n := range v.Servers() {
		if why := unseen(n); why != "" {
			f.Nodes, f.Evidence = append(f.Nodes, n.ID), append(f.Evidence, rule.Reported(n, "not readable", why))
		} else if n.Up() && n.Sample.Processes.Error != "" { // its first list is on the way
			v.Suspect(model.LevelWarning)
		}
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	f.Title = "Not known whether clients are served on " + names(v, f.Nodes) + ": " + f.Evidence[0].Value
	f.Why = "Without the threads and the settings of a node, its clients could wait or be refused unnoticed."
	f.Do = []string{
		"Give galeratop's account the PROCESS privilege. If it has that, check the CPU and the disk of the host.",
	}
	return []model.Finding{f}
}
