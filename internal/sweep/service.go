package sweep

import (
	"fmt"
	"math"
	"strconv"

	"github.com/galeratop/galeratop/model"
)

// Service is how the clients fare. Each figure is for one second, and for all nodes together.
type Service struct {
	Known bool

	Reads, Commits float64 // without those of the statements that the selector covers
	Refused        float64 // logins
	Waiting        float64 // clients with a statement under way, on average
	Failed         float64 // statements and connections that we have killed

	copies    float64 // of Waiting, those that the selector covers
	completed float64 // copies that have come to their end
	full      bool    // a node has no connection left
	seconds   float64 // the shortest time over which a node was measured
}

// Effect is what a step has done for the clients.
type Effect int

// The effects.
const (
	TooEarly Effect = iota
	Helped
	Gone       // nothing has matched for a while
	Unmeasured // the counters could not be read in time
	Partly     // the others are served better, but the overload is not over
	Unchanged
	Worse
	Failed // the kills cannot be sent
)

// effectOf judges a step by the service alone.
func effectOf(before, now *Service) Effect {
	c := comparison{before, now}
	// Copies that begin and end between two passes count as other work, and a request that is killed takes its later
	// statements with it. So a change by less than the rate of the copies proves nothing.
	doubt := before.completed
	shutsOut := c.exceeds(now.Refused, before.Refused, fallFactor)
	switch {
	case !before.Known || !now.Known:
		return Unmeasured
	case c.exceeds(before.Commits-doubt, now.Commits, fallFactor):
		return Worse
	case shutsOut && c.exceeds(before.Commits, now.Commits, fallFactor):
		return Worse
	case c.gains() && (now.refuses() || !c.relieved()):
		return Partly
	case c.gains():
		return Helped
	case shutsOut, c.exceeds(before.Reads-doubt, now.Reads, fallFactor):
		return Worse
	}
	return Unchanged
}

// A rate has changed if it has done so by these factors. Calm traffic varies by a fifth.
const (
	riseFactor = 1.3
	fallFactor = 1.5
	leapFactor = 3 // while the copies still crowd the node
)

type comparison struct{ before, now *Service }

// exceeds reports whether a rate is above another by a factor, and by more than chance.
func (c comparison) exceeds(high, low, factor float64) bool {
	chance := 2 * math.Sqrt((high+low)/2*(1/c.before.seconds+1/c.now.seconds))
	return high > factor*low && high-low > chance
}

// relieved reports whether at most half as many copies run as before. Those of a few clients do not crowd a node.
func (c comparison) relieved() bool { return c.now.copies <= max(c.before.copies/2, 1) }

// gains reports whether the other clients get more done, get in again, or wait less.
func (c comparison) gains() bool {
	const fewWaiting = 0.3
	before, now := c.before, c.now
	if !c.relieved() { // clients that retry at once also repeat the reads before their statement
		return c.exceeds(now.Commits, before.Commits, leapFactor)
	}
	if c.exceeds(now.Commits, before.Commits, riseFactor) {
		return true
	}
	if !now.refuses() && c.exceeds(now.Reads-before.completed, before.Reads, riseFactor) {
		return true
	}
	if c.exceeds(before.Refused, now.Refused, leapFactor) || (before.full && !now.refuses()) {
		return true
	}
	waited, wait := before.Waiting-before.copies, now.Waiting-now.copies
	return !now.refuses() && waited > 2*wait+fewWaiting
}

func (s *Service) refuses() bool { return s.Refused > 0 || s.full }

func (s *Service) String() string {
	const text = "%s commits, %s reads and %s refused logins a second, %.0f waiting"
	return fmt.Sprintf(text, Rate(s.Commits), Rate(s.Reads), Rate(s.Refused), s.Waiting)
}

// Rate formats a figure of a Service with two digits.
func Rate(v float64) string {
	return strconv.FormatFloat(model.R(math.Round(10*v)/10).Rounded(2).V, 'f', -1, 64)
}
