package replication

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// unwatchedReplicas finds replicas that are not queried because they were not accepted or their addresses are unknown.
func unwatchedReplicas(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		var names, addresses []string
		for _, r := range v.Whole.UnseenReplicas(n) {
			if r.Failure != nil && r.Failure.Kind == model.FailNotAccepted {
				names, addresses = append(names, r.Name), append(addresses, r.Address)
			}
		}
		count := max(v.Whole.Unwatched(n)-len(v.Whole.UnseenReplicas(n))+len(names), len(names))
		if count == 0 {
			continue
		}
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Title: humanize.Count(count, "replica") + " of " + n.Name + " " + humanize.Agree(count, "is", "are") + " not watched here",
			Why: "Lag and errors there go unnoticed.",
		}
		if n.Up() {
			f.Evidence = append(f.Evidence, rule.Reported(n, "clients that read its binary log", humanize.Int(int64(n.Sample.Dumps()))))
		}
		if len(names) > 0 {
			shown := names[:min(len(names), 3)]
			if rest := count - len(shown); rest > 0 {
				shown = append(slices.Clone(shown), humanize.Int(int64(rest))+" more")
			}
			f.Title += ": " + humanize.And(shown)
			f.Why += " Only " + n.Name + " names " + humanize.Agree(len(names), "it", "them") + ", and any account that may replicate can register there under any address. So this account's password was not sent there."
			f.Do = []string{
				"Accept what is yours, and nothing else: press Enter on it in the console, or run: galeratop accept " + addresses[0],
				"Hide what is not a server, or does not matter: galeratop forget " + addresses[0],
			}
			f.Evidence = append(f.Evidence, rule.Reported(n, "registered replicas", strings.Join(addresses, ", ")))
		}
		if rest := count - len(names); rest > 0 {
			whose := humanize.Agree(rest, "its address", "their addresses")
			if len(names) > 0 {
				whose = "the addresses of the others"
			}
			f.Do = append(f.Do, "Give galeratop "+whose+discoveryHint(n)+".")
		}
		out = append(out, f)
	}
	return out
}

// discoveryHint returns a clause on how to make the source report its replicas' addresses, or "".
func discoveryHint(n *model.Node) string {
	r := n.Sample.Slow.Registry
	switch {
	case r == nil:
		return ""
	case r.Grant != "":
		return ", or grant its account " + r.Grant + " on " + n.Name
	case slices.ContainsFunc(r.Rows, func(row model.Registered) bool { return row.Host == "" }):
		return ", or set report_host there"
	}
	return ""
}

// unreachedReplicas finds accepted replicas that never answered here, while their source feeds them.
func unreachedReplicas(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		by := v.Whole.Node(n.FedBy)
		if !n.RegisteredOnly() || by == nil || n.Failure == nil || n.Failure.Kind == model.FailNotAccepted {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Title: n.Name + ", a replica of " + by.Name + ", cannot be read from here: " + string(n.Failure.Kind),
			Why: "It replicates, according to its source, but lag and errors on it go unnoticed.",
			Do:  []string{"Check the network from this machine to it, and its account for galeratop."},
			Evidence: []model.Evidence{
				rule.Reported(n, "connection", mark.Message(n.Failure.Text)), rule.Reported(by, "lists as its replica", n.Address),
			},
		})
	}
	return out
}
