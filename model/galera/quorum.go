package galera

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// quorumOf returns nil for a non-Primary component, or if the known weights contradict its total.
func quorumOf(c *model.Component, s *model.Snapshot) *model.Quorum {
	if !c.Primary || c.Size.Or(0) <= 0 {
		return nil
	}
	votes, unread := votesOf(c, s.Nodes)
	assumed, ok := inferWeights(votes, unread, c.Weight)
	if !ok {
		return nil
	}
	slices.SortStableFunc(votes, byName)
	q := model.NewQuorum(votes)
	q.Assumed = assumed
	q.Sites = sitesOf(q, c.Segments)
	return q.WithLinksDown(linksDown(q, s.PeerLinks))
}

// linksDown returns the ends of the links between the voters that carry nothing.
func linksDown(q *model.Quorum, links []model.PeerLink) (down [][2]string) {
	for i := range links {
		l := &links[i]
		inside := q.Vote(l.Ends[1]) != nil || l.Ends[1] == model.ArbitratorName
		if l.Down() && inside && q.Vote(l.Ends[0]) != nil {
			down = append(down, l.Ends)
		}
	}
	return down
}

// byName sorts votes naturally, arbitrators last.
func byName(a, b model.Vote) int {
	return cmp.Or(lists.FalseFirst(a.Arbitrator, b.Arbitrator), humanize.CompareNatural(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
}

// votesOf returns the members' votes, and the indices of those whose weight was not read.
func votesOf(c *model.Component, nodes []*model.Node) (votes []model.Vote, unread []int) {
	add := func(v model.Vote, known bool) {
		if !known {
			unread = append(unread, len(votes))
		}
		votes = append(votes, v)
	}
	listed := make(map[string]bool, len(c.Members))
	for _, m := range c.Members {
		i := slices.IndexFunc(nodes, func(n *model.Node) bool { return n.IsMember(m) })
		if i < 0 {
			add(model.Vote{Name: m}, false)
			continue
		}
		n := nodes[i]
		weight, known := WeightOf(n)
		listed[n.ID] = true
		add(model.Vote{Node: n.ID, Name: n.Name, Weight: weight}, known)
	}
	// Members without an address in the view.
	for _, id := range c.Nodes {
		i := slices.IndexFunc(nodes, func(n *model.Node) bool { return n.ID == id })
		if int64(len(votes)+c.Arbitrators) < c.Size.V && i >= 0 && !listed[id] {
			weight, known := WeightOf(nodes[i])
			add(model.Vote{Node: id, Name: nodes[i].Name, Weight: weight}, known)
		}
	}
	for int64(len(votes)+c.Arbitrators) < c.Size.V {
		add(model.Vote{Name: "a member without an address"}, false)
	}
	for range c.Arbitrators {
		add(model.Vote{Name: model.ArbitratorName, Arbitrator: true}, false)
	}
	return votes, unread
}

// inferWeights assigns the remaining weight to the unread votes. If there are several, each gets 1, provided that adds
// up.
func inferWeights(votes []model.Vote, unread []int, weight model.Num) (assumed, ok bool) {
	rest := weight.V
	for i := range votes {
		rest -= votes[i].Weight
	}
	even := int64(len(unread))
	switch {
	case !weight.Known || weight.V <= 0:
		assumed = even > 0
	case rest == even:
		assumed = even > 1
	case even == 1 && rest >= 0:
		votes[unread[0]].Weight = rest
		return false, true
	default:
		return false, false
	}
	for _, i := range unread {
		votes[i].Weight = 1
	}
	return assumed, true
}

// WeightOf returns the node's pc.weight, or false if it has not been read.
func WeightOf(n *model.Node) (int64, bool) {
	if n.Sample == nil || n.Sample.Slow.Variables == nil {
		return 0, false
	}
	// The options are long and this runs on every tick, so do not split them.
	_, rest, found := strings.Cut(n.Sample.Slow.Variables.Values["wsrep_provider_options"], "pc.weight")
	if !found {
		return 0, false
	}
	value, _, _ := strings.Cut(rest, ";")
	w, err := strconv.ParseInt(strings.Trim(value, " ="), 10, 64)
	return max(w, 0), err == nil && w >= 0
}

// sitesOf groups the votes by segment. It returns nil unless there are several and every server's is known. Arbitrators
// do not report theirs and are assumed to be at a separate site.
func sitesOf(q *model.Quorum, segments map[string]int64) []model.Site {
	var sites []model.Site
	for i := range q.Votes {
		v := &q.Votes[i]
		if v.Arbitrator {
			continue
		}
		segment, known := segments[v.Node]
		if !known {
			return nil
		}
		at := slices.IndexFunc(sites, func(s model.Site) bool { return s.Segment == segment })
		if at < 0 {
			at, sites = len(sites), append(sites, model.Site{Segment: segment})
		}
		sites[at].Nodes = append(sites[at].Nodes, v.Node)
		sites[at].Weight += v.Weight
	}
	if len(sites) < 2 {
		return nil
	}
	slices.SortFunc(sites, func(a, b model.Site) int { return cmp.Compare(a.Segment, b.Segment) })
	for i := range sites {
		s := &sites[i]
		s.LossKeeps, s.Alone = model.KeepsQuorum(q.Total, q.Total-s.Weight, 0), model.KeepsQuorum(q.Total, s.Weight, 0)
	}
	return sites
}
