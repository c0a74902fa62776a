package membership

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/judge"
)

// survivorRules rank above memberRules: a last survivor matters more than each missing node.
var survivorRules = []rule.Rule{
	{
		ID: "last-survivor", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 2, Recover: true,
		Source: "the legitimate last survivor, whose peers are down",
		Find:   withQuorum(lastSurvivor),
		Label:  "last one left", Remedy: model.EffectStart,
	},
}

// quorumRules predict the effect of the next failure. They find nothing while the membership changes or there are
// several Primary Components.
var quorumRules = []rule.Rule{
	{
		ID: "arbitrator-gone", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 3, Clear: 2,
		Covers: []string{"even-split"},
		Source: "a lost arbitrator leaves an even number; commits wait until a lost member is given up, not for one that leaves",
		Find:   withQuorum(arbitratorGone),
	},
	{
		ID: "stop-loses-quorum", Level: model.LevelWarning, Kind: model.KindForecast, Confirm: 3, Clear: 2,
		Source: "graceful leaves re-base at once, unless nobody else has any weight",
		Find:   withQuorum(stopLoses),
	},
	{
		ID: "no-crash-survived", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 3, Clear: 2,
		Source: "keep iff 2·present + left > total",
		Find:   withQuorum(noCrashSurvived),
		Remedy: model.EffectStart,
	},
	{
		ID: "even-split", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 3, Clear: 2,
		Source: "equality is a split-brain condition",
		Find:   withQuorum(evenSplit),
	},
	{
		ID: "site-loss", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 3, Clear: 2,
		Source: "even per-site halves tie; of two sites the heavier survives",
		Find:   withQuorum(siteLoss),
	},
}

// withQuorum turns a check into a Find function that runs only if there is one Primary Component with known weights.
func withQuorum(look func(*rule.View, *model.Component) *model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		c := v.SolePrimary()
		if c == nil || c.Quorum == nil {
			return nil
		}
		f := look(v, c)
		if f == nil {
			return nil
		}
		f.Evidence = append(f.Evidence, weightEvidence(c.Quorum)...)
		f.Nodes = slices.Clone(c.Nodes)
		return []model.Finding{*f}
	}
}

func weightEvidence(q *model.Quorum) []model.Evidence {
	total := humanize.Int(q.Total)
	if q.Assumed {
		total += ", assuming 1 where pc.weight could not be read"
	}
	out := make([]model.Evidence, 0, 1+len(q.Votes))
	out = append(out, model.Evidence{Variable: "weight of the component", Value: total})
	for i := range q.Votes {
		out = append(out,
			model.Evidence{Node: q.Votes[i].Name, Variable: "pc.weight", Value: humanize.Int(q.Votes[i].Weight)})
	}
	return out
}

// servers returns the votes without the arbitrators.
func servers(q *model.Quorum) (out []model.Vote) {
	for i := range q.Votes {
		if !q.Votes[i].Arbitrator {
			out = append(out, q.Votes[i])
		}
	}
	return out
}

func lastSurvivor(v *rule.View, c *model.Component) *model.Finding {
	gone := v.NodesWhere(func(n *model.Node) bool {
		return judge.IsAway(n) && !reachesOtherNode(n) && !n.Defunct() && n.Link != model.LinkConnecting
	})
	unreal := len(v.NodesWhere((*model.Node).Defunct))
	if len(servers(c.Quorum)) != 1 || len(c.Nodes) != 1 || len(gone) == 0 || len(gone) != len(v.Nodes)-1-unreal {
		return nil
	}
	name := v.JoinNames(c.Nodes)
	level := model.LevelWarning
	if !slices.ContainsFunc(v.NodesOf(gone), func(n *model.Node) bool { return !v.LongGone(n) }) {
		level = model.LevelCritical
	}
	f := &model.Finding{
		Level:    level,
		Title:    name + " is the only node left; " + judge.Absence(v.Snapshot, v.NodesOf(gone)),
		Evidence: append(statusEvidence(v, c.Nodes), connectionEvidence(v, gone)...),
		Why: "All writes depend on one node. If it fails, the cluster is down and must be recovered by hand; " +
			"if a silent node is still running somewhere as a separate cluster, it cannot be seen from here.",
		Do: []string{
			"Do not stop or restart " + name + ".",
			"Check on their hosts what " + v.JoinNames(gone) + humanize.Agree(len(gone), " is", " are") + " doing.",
			startByRecovery(v, v.Node(c.Nodes[0])),
		},
	}
	if cause := addOutages(v, gone, f); cause != "" && len(gone) == 1 {
		f.Title = name + " is the only node left; " + cause
	}
	return f
}

func stopLoses(v *rule.View, c *model.Component) *model.Finding {
	if len(c.Quorum.Votes) < 2 {
		return nil
	}
	for i := range c.Quorum.Votes {
		if vote := &c.Quorum.Votes[i]; vote.Weight == c.Quorum.Total {
			weigh := dialect.SetProviderOption(v.Whole.Node(c.Nodes[0]), "pc.weight", 1)
			return &model.Finding{
				Title: "Even a clean stop of " + vote.Name + " would stop all writes: it holds all the weight",
				Why:   "All other members have pc.weight 0, so none of them can keep quorum without it.",
				Do: []string{
					"Give another member weight while the cluster is Primary: " + weigh + " on it.",
					"Do not stop " + vote.Name + " until then.",
				},
			}
		}
	}
	return nil
}

func noCrashSurvived(v *rule.View, c *model.Component) *model.Finding {
	q := c.Quorum
	if q.LinksDown != nil {
		q = model.NewQuorum(slices.Clone(q.Votes)) // peer-link-down says what the links add
	}
	if q.Crashes > 0 || len(q.Votes) < 2 {
		return nil
	}
	var fatal []string
	for i := range q.Votes {
		if !q.Votes[i].CrashKeeps {
			fatal = append(fatal, q.Votes[i].Name)
		}
	}
	f := &model.Finding{
		Title:    "The crash of " + humanize.Or(fatal) + " would stop all writes",
		Evidence: []model.Evidence{{Variable: "crashes survived", Value: "0"}},
		Why: "The rest would not have more than half of the weight, so it could not tell a crash from a network partition and would refuse all queries. " +
			"A clean stop is different: the others keep working.",
		Do: []string{"Add a member at a separate site, a node or an arbitrator (garbd), so that the total weight is odd and no member has half of it."},
	}
	if len(fatal) < len(q.Votes) {
		f.Do = []string{"Lower pc.weight of " + humanize.Or(fatal) + ", or raise that of the others, so that no member has half of the weight."}
	}
	away := v.NodesWhere(func(n *model.Node) bool { return judge.IsAway(n) && !reachesOtherNode(n) && !n.Defunct() })
	away = append(away, cutOff(v)...)
	expelled := v.NodesWhere(func(n *model.Node) bool { return n.Up() && n.Status().Galera() && !n.InGroup() })
	switch {
	case len(expelled) > 0:
		f.Level, f.Kind = model.LevelWarning, model.KindExposed
		f.Do = []string{"Bring " + v.JoinNames(append(away, expelled...)) + " back into the group. The other findings say how."}
	case len(away) > 0:
		f.Level, f.Kind = model.LevelWarning, model.KindExposed
		f.Do = []string{
			"Bring " + v.JoinNames(away) + " back into the group. Restore the network of a node that is cut off.",
			startByRecovery(v, v.Node(away[0])),
		}
	}
	return f
}

func evenSplit(_ *rule.View, c *model.Component) *model.Finding {
	q := c.Quorum
	// With two equal members every crash is an even split, which no-crash-survived reports.
	if !q.EvenSplit || q.Crashes == 0 || len(servers(q)) < 2 {
		return nil
	}
	f := &model.Finding{
		Title: fmt.Sprintf("%d members and no arbitrator: an even network split would stop writes on both sides", len(q.Votes)),
		Why: "The weights can split into two equal halves. Neither half then has a majority, and both refuse all queries. " +
			"An even number of members survives no more crashes than one fewer would.",
		Do: []string{"Add an arbitrator (garbd) at a third site, or raise pc.weight of one member by 1."},
	}
	if c.Arbitrators > 0 {
		f.Title = fmt.Sprintf("%d members of even weight: an even network split would stop writes on both sides", len(q.Votes))
		f.Do = []string{"Remove an arbitrator that only makes the number even, or raise pc.weight of one member by 1."}
	}
	return f
}

func siteLoss(v *rule.View, c *model.Component) *model.Finding {
	for i := range c.Quorum.Sites {
		site := &c.Quorum.Sites[i]
		if site.LossKeeps {
			continue
		}
		f := &model.Finding{
			Title: fmt.Sprintf("The loss of segment %d (%s) would stop writes at all other sites", site.Segment, v.JoinNames(site.Nodes)),
			Evidence: []model.Evidence{{
				Variable: "weight of segment " + humanize.Int(site.Segment),
				Value:    fmt.Sprintf("%d of %d", site.Weight, c.Quorum.Total),
			}},
			Why: "The other sites together have no more than half of the weight. If this site is lost or cut off, they refuse all queries.",
			Do:  []string{"Put an arbitrator (garbd) or a node at a third site, so that no site has half of the weight."},
		}
		if !site.Alone {
			f.Title = fmt.Sprintf("Segment %d (%s) has half of the weight: if the sites lose contact, all writes stop",
				site.Segment, v.JoinNames(site.Nodes))
		}
		return f
	}
	return nil
}
