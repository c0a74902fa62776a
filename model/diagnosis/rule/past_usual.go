package rule

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Bounds of what is remembered of the cluster's statements.
const (
	periodLength = 10 * time.Second
	periodsKept  = 180
	formsKept    = 12 // of one period
	formsOpen    = 200
	nodesAtOnce  = 3 // a large cluster's nodes take turns, since statements are costly to normalise
)

// Usual is which statements the cluster's clients ran in the last half hour. It is kept for the whole cluster, so that
// load which moves to another node stays the same load.
type Usual struct {
	periods []period // the oldest first
	open    period
	turn    int
}

// period is some seconds of it. Its JSON form is stored.
type period struct {
	From      time.Time       `json:"from"`
	To        time.Time       `json:"to"`
	Glimpses  int             `json:"glimpses"`
	Sightings int             `json:"sightings"` // threads that were seen at work
	Rest      float64         `json:"rest"`      // no statement that was left out had more
	Forms     []formSightings `json:"forms"`
}

type formSightings struct {
	Form  string  `json:"form"`
	Count float64 `json:"count"`
}

func (u *Usual) update(p *Past, s *model.Snapshot) {
	if u.open.From.IsZero() {
		u.open.From = s.At
	}
	turns := max((len(s.Nodes)+nodesAtOnce-1)/nodesAtOnce, 1)
	for i := u.turn; i < len(s.Nodes); i += turns {
		if n := s.Nodes[i]; n.Up() {
			if all := p.Node(n.ID).Work.Glimpses; len(all) > 0 {
				u.open.add(&all[len(all)-1])
			}
		}
	}
	if u.turn = (u.turn + 1) % turns; u.turn == 0 && s.At.Sub(u.open.From) >= periodLength {
		u.close(s.At)
	}
}

func (p *period) add(g *Glimpse) {
	p.Glimpses++
	p.Sightings += g.Working
	for i := range g.some {
		form, count := g.some[i].normal(), float64(g.Working)/float64(len(g.some))
		switch at := slices.IndexFunc(p.Forms, func(f formSightings) bool { return f.Form == form }); {
		case at >= 0:
			p.Forms[at].Count += count
		case len(p.Forms) < formsOpen:
			p.Forms = append(p.Forms, formSightings{form, count})
		default:
			p.Rest += count
		}
	}
}

func (u *Usual) close(now time.Time) {
	p := u.open
	u.open = period{From: now}
	if p.Glimpses == 0 {
		return
	}
	if len(p.Forms) > formsKept {
		slices.SortStableFunc(p.Forms, func(a, b formSightings) int { return cmp.Compare(b.Count, a.Count) })
		p.Rest, p.Forms = p.Rest+p.Forms[formsKept].Count, slices.Clone(p.Forms[:formsKept])
	}
	p.To = now
	if u.periods = append(u.periods, p); len(u.periods) > periodsKept {
		u.periods = slices.Delete(u.periods, 0, 1)
	}
}

// count returns at most how often a statement was seen.
func (p *period) count(form string) (count float64) {
	for _, f := range p.Forms {
		if SameForm(f.Form, form) {
			count += f.Count
		}
	}
	return max(count, p.Rest)
}

// Earlier is the cluster's load from the oldest that is remembered until a statement rose.
type Earlier struct {
	From, Until time.Time
	Sightings   int     // of all statements
	Share       float64 // of the statement in these, at most
	Growth      float64 // of the whole load since then, as a factor
}

// Before returns the time in which a statement never had a part of the load that it has now. It is empty if the
// statement has been that busy from the start.
func (u *Usual) Before(form string, part float64) (e Earlier) {
	if len(u.periods) == 0 {
		return e
	}
	now := &u.periods[len(u.periods)-1]
	limit := part * now.count(form) / float64(now.Glimpses)
	count, glimpses := 0.0, 0
	for i := range u.periods {
		p := &u.periods[i]
		if p.count(form)/float64(p.Glimpses) >= limit {
			break
		}
		e.From, e.Until, e.Sightings = u.periods[0].From, p.To, e.Sightings+p.Sightings
		count, glimpses = count+p.count(form), glimpses+p.Glimpses
	}
	if e.Sightings > 0 {
		e.Share = count / float64(e.Sightings)
		e.Growth = float64(now.Sightings) / float64(now.Glimpses) / (float64(e.Sightings) / float64(glimpses))
	}
	return e
}
