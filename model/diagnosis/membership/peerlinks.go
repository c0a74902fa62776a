package membership

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// peerLinkRules need host access.
var peerLinkRules = []rule.Rule{
	{
		ID: "peer-link-troubled", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Gap: 2, Clear: 10,
		Source: "tcp(7); measured with Galera 26.4", Find: findTroubledLinks,
		Covers: []string{"latency", "delayed", "flapping", "unsteady-member"},
		Label:  "bad link",
	},
	{
		ID: "peer-link-down", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Gap: 1, Clear: 2,
		Source: "gcomm/src/gmcast.cpp, check_liveness; measured with Galera 26.4", Find: findLinksDown,
		Covers: []string{"delayed"},
		Label:  "link down",
	},
}

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

func findTroubledLinks(v *rule.View) []model.Finding {
	b := v.NetworkTroubled()
	if b == nil {
		return nil
	}
	fault, clause := b.Fault(v)
	return []model.Finding{{
		Title: capitalized(clause), Nodes: b.Nodes, Evidence: b.Evidence, Cause: model.CauseNetwork,
		Why: fault.Why, Do: []string{fault.Do},
	}}
}

func findLinksDown(v *rule.View) []model.Finding {
	b := v.NetworkDown()
	if b == nil {
		return nil
	}
	var relays []string
	for _, l := range b.Links {
		for _, id := range l.Via {
			relays = lists.AppendNew(relays, id)
		}
	}
	f := model.Finding{
		Title: capitalized(b.Subject(v)) + humanize.Agree(len(b.Links), " is down", " are down"),
		Nodes: b.Nodes, Evidence: b.Evidence,
		Why: "Galera passes their messages through a third member, so the status variables look normal. " +
			"Without such a member the cluster splits, even after a clean stop.",
	}
	if len(relays) > 2 {
		f.Title += ": other members relay"
	} else if relays != nil {
		f.Title += ": " + humanize.Or(v.MemberNames(relays...)) + " relays"
	}
	if c := v.SolePrimary(); c != nil && c.Quorum != nil {
		needed := slices.DeleteFunc(relays, func(id string) bool { return c.Quorum.RelaysFor(id) == nil })
		if len(needed) > 0 {
			names := humanize.Or(v.MemberNames(needed...))
			f.Do = []string{"Do not stop or restart " + names + " until this is fixed."}
		}
	}
	f.Do = append(f.Do, fmt.Sprintf("Check firewalls and routes between the hosts, for port %d in both directions. "+
		"The nodes reconnect on their own.", v.Node(b.Nodes[0]).GroupPort()))
	return []model.Finding{f}
}

// withLinks adds what the hosts show of the network to the findings about nodes without quorum.
func withLinks(find func(*rule.View) []model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		found := find(v)
		for i := range found {
			f := &found[i]
			if b := v.NetworkCut(); b != nil {
				f.Evidence = append(f.Evidence, b.Evidence...)
			}
			blameLinks(v, f, v.NetworkTroubled())
		}
		return found
	}
}

// blameLinks names troubled links, which may be nil, as the cause of a finding.
func blameLinks(v *rule.View, f *model.Finding, b *rule.NetworkBlame) {
	if b == nil {
		return
	}
	fault, clause := b.Fault(v)
	f.Title, f.Cause, f.Rivals = f.Title+"; "+clause, model.CauseNetwork, nil
	f.Evidence, f.Do = append(f.Evidence, b.Evidence...), slices.Insert(f.Do, 0, fault.Do)
}
