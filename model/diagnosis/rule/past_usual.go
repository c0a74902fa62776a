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

type period struct {
	from, to  time.Time
	glimpses  int
	sightings int     // threads that were seen at work
	rest      float64 // no statement that was left out had more
	forms     []formSightings
}

type formSightings struct {
	form  string
	count float64
}

func (u *Usual) update(p *Past, s *model.Snapshot) {
	if u.open.from.IsZero() {
		u.open.from = s.At
	}
	turns := max((len(s.Nodes)+nodesAtOnce-1)/nodesAtOnce, 1)
	for i := u.turn; i < len(s.Nodes); i += turns {
		if n := s.Nodes[i]; n.Up() {
			if all := p.Node(n.ID).Work.Glimpses; len(all) > 0 {
				u.open.add(&all[len(all)-1])
			}
		}
	}
	if u.turn = (u.turn + 1) % turns; u.turn == 0 && s.At.Sub(u.open.from) >= periodLength {
		u.close(s.At)
	}
}

func (p *period) add(g *Glimpse) {
	p.glimpses++
	p.sightings += g.Working
	for i := range g.some {
		form, count := g.some[i].normal(), float64(g.Working)/float64(len(g.some))
		switch at := slices.IndexFunc(p.forms, func(f formSightings) bool { return f.form == form }); {
		case at >= 0:
			p.forms[at].count += count
		case len(p.forms) < formsOpen:
			p.forms = append(p.forms, formSightings{form, count})
		default:
			p.rest += count
		}
	}
}

func (u *Usual) close(now time.Time) {
	p := u.open
	u.open = period{from: now}
	if p.glimpses == 0 {
		return
	}
	if len(p.forms) > formsKept {
		slices.SortStableFunc(p.forms, func(a, b formSightings) int { return cmp.Compare(b.count, a.count) })
		p.rest, p.forms = p.rest+p.forms[formsKept].count, slices.Clone(p.forms[:formsKept])
	}
	p.to = now
	if u.periods = append(u.periods, p); len(u.periods) > periodsKept {
		u.periods = slices.Delete(u.periods, 0, 1)
	}
}

// count returns at most how often a statement was seen.
func (p *period) count(form string) (count float64) {
	for _, f := range p.forms {
		if SameForm(f.form, form) {
			count += f.count
		}
	}
	return max(count, p.rest)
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
	limit := part * now.count(form) / float64(now.glimpses)
	count, glimpses := 0.0, 0
	for i := range u.periods {
		p := &u.periods[i]
		if p.count(form)/float64(p.glimpses) >= limit {
			break
		}
		e.From, e.Until, e.Sightings = u.periods[0].from, p.to, e.Sightings+p.sightings
		count, glimpses = count+p.count(form), glimpses+p.glimpses
	}
	if e.Sightings > 0 {
		e.Share = count / float64(e.Sightings)
		e.Growth = float64(now.sightings) / float64(now.glimpses) / (float64(e.Sightings) / float64(glimpses))
	}
	return e
}
