package topology

import (
	"cmp"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Picture is what there is to draw. Its texts are untrusted, and already masked in privacy mode.
type Picture struct {
	Routes    []Route
	Groups    []Group // from left to right
	Transfers []model.Transfer
	Links     []Link // the worst first
	Partings  []model.Parting
	BadLinks  []model.PeerLink
}

// Kind is what the nodes of a group have in common.
type Kind int

// The kinds of groups.
const (
	Primary    Kind = iota // a Primary Component
	NonPrimary             // any other component
	Scattered              // many non-Primary components of one node each
	Outside                // members that are in no component
	Plain                  // servers without Galera, except replicas that feed nobody: those are the ends of links
)

// Group is a box on the screen.
type Group struct {
	Kind      Kind
	Component *model.Component // nil unless Primary or NonPrimary
	Cluster   string           // set if several clusters are monitored
	Segments  []Segment        // at least one
	// Cut is true if the group before it is another component of the same cluster.
	Cut bool
	// Unsure is true if that one may also be the same component.
	Unsure bool
	// Split is true if its cluster has several Primary Components. Then none of them is healthy.
	Split bool
	// Kept is true for the one of them whose data is kept.
	Kept bool
	// Position is set if its cluster has other components to compare it with.
	Position *Position
	// Sites are the segments of its members, if the cluster has several and the group draws no box for each.
	Sites []string
}

// Segment is the members of a component that have the same gmcast.segment.
type Segment struct {
	Number int64
	Cards  []Card
}

// Position is where a component stands in its history.
type Position struct {
	Seqno   model.Num
	Writes  model.Real // write-sets per second
	History string     // the state UUID; "" if all components of the cluster share it
}

// Cards returns the cards of all segments.
func (g *Group) Cards() (cards []Card) {
	for i := range g.Segments {
		cards = append(cards, g.Segments[i].Cards...)
	}
	return cards
}

// Of returns the picture of the displayed snapshot.
func Of(e *console.Env) *Picture {
	s := e.Snap
	p := &Picture{Transfers: s.Transfers, Links: links(e), Partings: s.Partings, BadLinks: BadLinks(s)}
	c := newCarder(e, p)
	var plain, outside []Card
	plainOnly := s.PlainOnly()
	for _, n := range s.Nodes {
		switch {
		case c.inComponent[n.ID]:
		case !plainOnly && !s.IsReplica(n) && !s.IsExternalSource(n):
			outside = append(outside, c.card(n))
		case c.feeds[n.ID] || !c.fed[n.ID]:
			plain = append(plain, c.card(n))
		default:
			p.endAt(n.ID)
		}
	}
	slices.SortStableFunc(plain, byName)
	slices.SortStableFunc(outside, byName)
	if len(plain) > 0 {
		p.Groups = append(p.Groups, Group{Kind: Plain, Segments: []Segment{{Cards: plain}}})
	}
	p.Groups = append(p.Groups, gathered(c.components())...)
	if len(outside) > 0 {
		p.Groups = append(p.Groups, Group{Kind: Outside, Segments: []Segment{{Cards: outside}}})
	}
	p.Routes = c.routes()
	if len(sitesOf(s.Nodes)) > 1 {
		p.nameSites(c.nodes)
	}
	return p
}

// nameSites says which site a box is, as after a cut between the sites.
func (p *Picture) nameSites(nodes map[string]*model.Node) {
	for i := range p.Groups {
		g := &p.Groups[i]
		if len(g.Segments) > 1 {
			continue
		}
		var members []*model.Node
		for _, card := range g.Cards() {
			if n := nodes[card.ID]; n != nil {
				members = append(members, n)
			}
		}
		g.Sites = sitesOf(members)
	}
}

func sitesOf(nodes []*model.Node) (sites []string) {
	for _, n := range nodes {
		if segment := n.Segment(); segment.Known {
			sites = lists.AppendNew(sites, segment.Text())
		}
	}
	slices.SortFunc(sites, humanize.CompareNatural)
	return sites
}

// endAt marks the links that lead to a replica without a card.
func (p *Picture) endAt(id string) {
	for i := range p.Links {
		if p.Links[i].To.ID == id {
			p.Links[i].Leaf = true
		}
	}
}

// components returns a group for each component, cluster by cluster.
func (c *carder) components() []Group {
	all := c.e.Snap.Components
	groups := make([]Group, len(all))
	first, count, primaries := map[string]int{}, map[string]int{}, map[string]int{}
	for i := range all {
		g := Group{Kind: NonPrimary, Component: &all[i], Cluster: c.e.ClusterOf(&all[i]), Segments: c.segments(&all[i])}
		if all[i].Primary {
			g.Kind = Primary
			primaries[g.Cluster]++
		}
		if count[g.Cluster]++; count[g.Cluster] == 1 {
			first[g.Cluster] = i
		}
		groups[i] = g
	}
	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Compare(first[a.Cluster], first[b.Cluster]) })
	for i := range groups {
		g := &groups[i]
		g.Cut = i > 0 && groups[i-1].Cluster == g.Cluster
		g.Unsure = g.Cut && slices.Contains(g.Component.MayInclude, groups[i-1].Component.Nodes[0])
		g.Split = primaries[g.Cluster] > 1
		if g.Split && !slices.ContainsFunc(c.e.Snap.Findings, func(f model.Finding) bool { return f.Rule == "two-clusters" }) {
			kept, _ := c.ruling().Kept()
			g.Kept = slices.Contains(kept, g.Component.Nodes[0])
		}
		if count[g.Cluster] > 1 {
			g.Position = c.position(g.Component)
		}
	}
	dropSharedHistories(groups)
	return groups
}

func (c *carder) position(of *model.Component) *Position {
	p := &Position{}
	for _, id := range of.Nodes {
		n := c.nodes[id]
		s := n.Status()
		if s.LastCommitted.Known && !s.LastCommitted.Undefined() {
			p.Seqno = model.N(max(p.Seqno.V, s.LastCommitted.V))
		}
		if n.Rates.Replicated.Known {
			p.Writes = model.R(p.Writes.V + n.Rates.Writes().V)
		}
		p.History = cmp.Or(p.History, s.ClusterStateUUID)
	}
	return p
}

// dropSharedHistories keeps the state UUID only where it tells components apart.
func dropSharedHistories(groups []Group) {
	seen, differs := map[string]string{}, map[string]bool{}
	for _, g := range groups {
		if g.Position != nil && g.Position.History != "" {
			seen[g.Cluster] = cmp.Or(seen[g.Cluster], g.Position.History)
			differs[g.Cluster] = differs[g.Cluster] || seen[g.Cluster] != g.Position.History
		}
	}
	for _, g := range groups {
		if g.Position != nil && !differs[g.Cluster] {
			g.Position.History = ""
		}
	}
}

// mostAlone is how many lone non-Primary nodes get a box each.
const mostAlone = 3

// gathered puts the lone non-Primary nodes of a cluster into one group if there are many.
func gathered(groups []Group) (out []Group) {
	alone := func(g *Group) bool { return g.Kind == NonPrimary && len(g.Cards()) == 1 }
	count, at := map[string]int{}, map[string]int{}
	for i := range groups {
		if alone(&groups[i]) {
			count[groups[i].Cluster]++
		}
	}
	for _, g := range groups {
		if !alone(&g) || count[g.Cluster] <= mostAlone {
			out = append(out, g)
			continue
		}
		if _, begun := at[g.Cluster]; !begun {
			at[g.Cluster] = len(out)
			out = append(out, Group{Kind: Scattered, Cluster: g.Cluster, Cut: g.Cut, Segments: []Segment{{}}})
		}
		all := &out[at[g.Cluster]].Segments[0]
		card := g.Cards()[0] // it neither writes nor applies; what matters is which is the most advanced
		card.Meters = slices.DeleteFunc(card.Meters, func(m Meter) bool { return m.Level == model.LevelOK })
		card.Notes = append(card.Notes, "seqno "+draw.Seqno(g.Position.Seqno))
		all.Cards = append(all.Cards, card)
		slices.SortStableFunc(all.Cards, byName)
	}
	return out
}

// segments returns the members of a component. If there are several segments, those of which only the view tells are
// in none of them.
func (c *carder) segments(of *model.Component) []Segment {
	cards := map[int64][]Card{}
	for _, id := range slices.Concat(of.Nodes, of.Silent) {
		if n := c.nodes[id]; n != nil {
			number := n.Segment().Or(UnknownSegment)
			cards[number] = append(cards[number], c.card(n))
		}
	}
	unknown := cards[UnknownSegment]
	delete(cards, UnknownSegment)
	if len(cards) <= 1 && unknown != nil { // a single site is not labelled
		only := cmp.Or(slices.Collect(maps.Keys(cards))...)
		cards[only], unknown = append(cards[only], unknown...), nil
	}
	segments := make([]Segment, 0, len(cards)+1)
	for _, number := range slices.Sorted(maps.Keys(cards)) {
		slices.SortStableFunc(cards[number], byName)
		segments = append(segments, Segment{number, cards[number]})
	}
	rest := slices.Concat(unknown, c.unpolled(of))
	if len(segments) == 1 {
		segments[0].Cards = append(segments[0].Cards, rest...)
	} else if len(rest) > 0 || len(segments) == 0 {
		segments = append(segments, Segment{UnknownSegment, rest})
	}
	return segments
}

func byName(a, b Card) int { return humanize.CompareNatural(a.Name, b.Name) }

// UnknownSegment is the number of the members that cannot be asked for theirs.
const UnknownSegment = -1

// Unusual returns the ID of the node that most deserves a look, or else of the first; "" if there is none.
func (p *Picture) Unusual() (id string) {
	worst := Rank(-1)
	for i := range p.Groups {
		for _, c := range p.Groups[i].Cards() {
			if c.ID != "" && c.Rank > worst {
				id, worst = c.ID, c.Rank
			}
		}
	}
	if len(p.Links) > 0 && (id == "" || rankOf(p.Links[0].Condition.Level) > max(worst, Noticed)) {
		return p.Links[0].To.ID
	}
	return id
}
