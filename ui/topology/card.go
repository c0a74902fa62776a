package topology

import (
	"slices"
	"strconv"
	"sync"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// Card is a server, an arbitrator, or several equal servers folded into one.
type Card struct {
	ID        string // "" unless it is one node of the snapshot
	Name      string
	Condition console.Condition
	Rank      Rank
	Answers   bool
	Pauses    bool // it has asked the group to pause within the last few ticks
	Standing  Standing
	Meters    []Meter
	Notes     []string // below the meters
	Folded    []string // the names of the servers that it stands for
	// State is the condition without its age: cards are equal if this is.
	State string
}

// strained returns the meter that is nearest to its limit, or nil if none is near.
func (c *Card) strained() (worst *Meter) {
	for i := range c.Meters {
		if m := &c.Meters[i]; m.Level > model.LevelOK && (worst == nil || m.Level > worst.Level) {
			worst = m
		}
	}
	return worst
}

// Rank is a card's claim to a place of its own.
type Rank int

// Cards up to Marked may be folded away; the others are unusual.
const (
	Ordinary Rank = iota
	Marked        // healthy, but it takes most writes or has a link
	Noticed
	Warned
	Critical
)

func rankOf(l model.Level) Rank {
	return [...]Rank{Ordinary, Noticed, Warned, Critical}[min(l, model.LevelCritical)]
}

// carder makes the cards of one snapshot.
type carder struct {
	e                       *console.Env
	nodes                   map[string]*model.Node
	badLinks                []model.PeerLink
	inComponent, feeds, fed map[string]bool
	shares                  map[string]model.Real // of the writes of the node's cluster
	ruling                  func() *judge.Ruling  // only for balancers and split brains
}

func newCarder(e *console.Env, p *Picture) *carder {
	c := &carder{
		e: e, nodes: map[string]*model.Node{}, shares: writeShares(e), badLinks: p.BadLinks,
		inComponent: map[string]bool{}, feeds: map[string]bool{}, fed: map[string]bool{},
		ruling: sync.OnceValue(func() *judge.Ruling { return judge.Of(e.Snap) }),
	}
	for _, n := range e.Snap.Nodes {
		c.nodes[n.ID] = n
	}
	for i := range e.Snap.Components {
		for _, id := range slices.Concat(e.Snap.Components[i].Nodes, e.Snap.Components[i].Silent) {
			c.inComponent[id] = true
		}
	}
	for i := range p.Links {
		c.feeds[p.Links[i].FromID], c.fed[p.Links[i].To.ID] = true, true
	}
	return c
}

func (c *carder) card(n *model.Node) Card {
	cond := c.e.Condition(n)
	card := Card{ID: n.ID, Name: n.Name, Condition: cond, State: cond.Word, Rank: rankOf(cond.Level), Answers: n.Up(), Pauses: c.pauses(n)}
	if t := c.e.TransferTo(n.ID); t != nil {
		card.Meters, card.Notes = joining(c.e, t)
	} else if n.Up() {
		card.Meters = c.meters(n)
	} else {
		c.describeAbsent(&card, n)
	}
	if restarts := console.Restarts(n); restarts != "" {
		card.Notes = slices.Insert(card.Notes, 0, restarts)
	}
	for _, m := range card.Meters {
		card.Rank = max(card.Rank, rankOf(m.Level))
	}
	if card.Pauses {
		card.Rank = max(card.Rank, Warned)
	}
	card.Standing = StandingOf(c.e, n)
	if card.Standing.Out || slices.ContainsFunc(c.badLinks, func(l model.PeerLink) bool { return l.Joins(n.ID) }) {
		card.Rank = max(card.Rank, Noticed)
	}
	if c.feeds[n.ID] || c.fed[n.ID] || c.shares[n.ID].V > 0.5 {
		card.Rank = max(card.Rank, Marked)
	}
	return card
}

// pauseTicks is how long the mark stays: pauses come in bursts, and a mark that blinks cannot be read.
const pauseTicks = 5

func (c *carder) pauses(n *model.Node) bool {
	asked := func(v model.Real) bool { return v.V > 0 }
	return n.Pauses() || n.Up() && slices.ContainsFunc(c.e.History(n.ID, metrics.PauseCaused, pauseTicks), asked)
}

// describeAbsent says what is known of a node that does not answer. One that the group still lists need not be dead:
// it may be hung, or unreachable only from here.
func (c *carder) describeAbsent(card *Card, n *model.Node) {
	if c.inComponent[n.ID] {
		card.Condition.Symbol = "?"
	}
	switch why := c.e.Absence(n); {
	case n.Link == model.LinkStale:
		card.State = "stale"
	case why != "" && card.Condition.Level == model.LevelCritical:
		card.Condition.Word = why
	case why != "":
		card.Notes = append(card.Notes, why)
	}
	if judge.IsMember(n) {
		card.Notes = append(card.Notes, "the cluster lists it")
	}
	if s := n.Status(); s.Galera() {
		card.Notes = append(card.Notes, "was "+s.State().String(), "at seqno "+draw.Seqno(s.LastCommitted))
	}
}

// joining describes the transfer that a node receives.
func joining(e *console.Env, t *model.Transfer) (meters []Meter, notes []string) {
	if t.Progress.Known {
		share := model.R(t.Progress.V / 100)
		meters = []Meter{{Label: "copied", Share: share, Value: draw.Percent(share)}}
	}
	if t.Donor != "" {
		notes = append(notes, "from "+t.Donor)
	}
	if left, known := t.Copying.Left(); known {
		notes = append(notes, draw.Duration(left)+" left, "+draw.BytesPerSecond(t.Copying.Pace))
	} else if ago := e.Ago(t.Since); ago != "" {
		notes = append(notes, "for "+ago)
	}
	return meters, notes
}

// unpolled returns the members that are no nodes of the snapshot: arbitrators, joiners that are known only by the name
// under which they joined, and the rest of the view.
func (c *carder) unpolled(of *model.Component) (cards []Card) {
	e := c.e
	add := func(level model.Level, symbol, name, word string) *Card {
		cond := console.Condition{Symbol: symbol, Word: word, St: e.St.Level(level), Level: level}
		cards = append(cards, Card{Name: name, Condition: cond, State: word, Rank: rankOf(level)})
		return &cards[len(cards)-1]
	}
	for range of.Arbitrators {
		add(model.LevelNotice, e.G.Arbitrator, "garbd", "arbitrator").Notes = []string{"votes, holds no data"}
	}
	hidden := int(of.Size.Or(0)) - len(of.Nodes) - len(of.Silent) - of.Arbitrators
	for i := range e.Snap.Transfers {
		t := &e.Snap.Transfers[i]
		if hidden > 0 && t.JoinerID == "" && t.Joiner != "" && slices.Contains(of.Nodes, t.DonorID) {
			card := add(model.LevelNotice, e.G.State[model.StateJoining], t.Joiner, console.TransferWord("Joining", t))
			card.Meters, card.Notes = joining(e, t)
			hidden--
		}
	}
	switch more := strconv.Itoa(hidden) + " more"; {
	case hidden <= 0:
	case of.MayInclude != nil:
		perhaps := "perhaps " + humanize.Or(e.Snap.MemberNames(of.MayInclude...))
		add(model.LevelWarning, "?", more, "unknown").Notes = []string{perhaps}
	default:
		add(model.LevelWarning, "?", more, "not seen here")
	}
	return cards
}
