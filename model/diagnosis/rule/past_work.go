package rule

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// Bounds of what is remembered of a node's work.
const (
	glimpsesKept   = 8
	threadsKept    = 16          // of one glimpse
	glimpseExpires = time.Minute // at a slow refresh, or after a gap
	digestsKept    = 4           // readings
	digestsExpire  = 30 * time.Second
	statesKept     = 256
)

// Work is what a node's clients did lately.
type Work struct {
	Glimpses []Glimpse        // the oldest first
	digests  []*model.Digests // likewise; kept only while rules ask about the node's statements
	asked    time.Time

	firstCleared   time.Time // when the digests first showed nothing, until that counts
	acquitted      string
	acquittedUntil time.Time
	acquittedLoad  float64
}

// Glimpse is what one process list shows of the clients' work.
type Glimpse struct {
	At      time.Time
	Working int // clients that run a statement and, as far as can be seen, wait for nothing
	Waiting int // the other clients with a statement
	some    []running
}

// running is one working thread.
type running struct {
	query, user, schema string
	took                time.Duration
	form                string // once it was needed
}

func (r *running) normal() string {
	if r.form == "" {
		r.form = sqltext.Normalise(r.query)
	}
	return r.form
}

// workStates caches threads.Works.
type workStates map[string]bool

func (known workStates) works(state string) bool {
	works, ok := known[state]
	if !ok {
		if len(known) >= statesKept {
			clear(known)
		}
		works = threads.Works(state)
		known[state] = works
	}
	return works
}

func (w *Work) update(s *model.Sample, states workStates) {
	w.updateDigests(s)
	if len(w.Glimpses) > 0 && !s.At.After(w.Glimpses[len(w.Glimpses)-1].At) {
		return
	}
	if s.Processes.Error != "" || s.Processes.OwnOnly {
		w.Glimpses = nil
		return
	}
	var spare []running
	for len(w.Glimpses) >= glimpsesKept || len(w.Glimpses) > 0 && s.At.Sub(w.Glimpses[0].At) > glimpseExpires {
		spare = w.Glimpses[0].some
		w.Glimpses = slices.Delete(w.Glimpses, 0, 1)
	}
	clear(spare)
	w.Glimpses = append(w.Glimpses, glimpseOf(s, states, spare[:0]))
}

func glimpseOf(s *model.Sample, states workStates, room []running) Glimpse {
	g := Glimpse{At: s.At, some: room}
	rows := s.Processes.Rows
	active := 0
	for active < len(rows) && rows[active].Active() { // they come first
		active++
	}
	// The list is sorted by time, so the threads that are kept must be spread over it.
	stride := (active + threadsKept - 1) / threadsKept
	locked := int(s.Status.RowLockWaits.Or(0))
	for i := range active {
		switch p := &rows[i]; {
		case p.Query == "" || threads.OwnThread(p, s):
		case !states.works(p.State) && !p.Evaluates():
			g.Waiting++
		case locked > 0 && MayLockRows(p):
			locked--
			g.Waiting++
		default:
			if g.Working%stride == 0 {
				g.some = append(g.some, running{query: p.Query, user: p.User, schema: p.DB, took: p.Time})
			}
			g.Working++
		}
	}
	return g
}

func (w *Work) updateDigests(s *model.Sample) {
	next := s.Slow.Digests
	if next == nil || next.Error != "" || s.At.Sub(w.asked) > digestsExpire || s.At.Sub(next.At) > digestsExpire {
		w.digests = nil
		return
	}
	if len(w.digests) > 0 && !next.At.After(w.digests[len(w.digests)-1].At) {
		return
	}
	w.digests = append(w.digests, next)
	for len(w.digests) > digestsKept || next.At.Sub(w.digests[0].At) > digestsExpire {
		w.digests = slices.Delete(w.digests, 0, 1)
	}
}

// Threads returns how many clients worked and how many waited, on average.
func (w *Work) Threads() (working, waiting float64) {
	for i := range w.Glimpses {
		working += float64(w.Glimpses[i].Working)
		waiting += float64(w.Glimpses[i].Waiting)
	}
	count := float64(max(len(w.Glimpses), 1))
	return working / count, waiting / count
}

// Crowded returns in how many of the newest glimpses in a row at least so many clients worked, and how many did on
// average. An established row survives one glimpse with fewer.
func (w *Work) Crowded(least int) (glimpses int, working float64) {
	lulls := 0
	for i := len(w.Glimpses) - 1; i >= 0 && lulls < 2; i-- {
		if g := &w.Glimpses[i]; g.Working >= least {
			glimpses, working = glimpses+1, working+float64(g.Working)
		} else {
			lulls++
		}
	}
	const established = 3
	if glimpses == 0 || glimpses < established && w.Glimpses[len(w.Glimpses)-1].Working < least {
		return 0, 0
	}
	return glimpses, working / float64(glimpses)
}

// Acquit remembers, until a time, that the digests showed nothing wrong with a statement. That counts only once all
// readings are newer than the first such call: older ones may be from before the statement changed.
func (w *Work) Acquit(form string, until time.Time) {
	if w.asked.Sub(w.firstCleared) > 2*digestsExpire {
		w.firstCleared = w.asked
	}
	if len(w.digests) > 0 && w.digests[0].At.Before(w.firstCleared) {
		return
	}
	w.firstCleared = time.Time{}
	w.acquitted, w.acquittedUntil = form, until
	w.acquittedLoad, _ = w.Threads()
}

// Acquitted reports whether that still holds. It does not once the load has doubled.
func (w *Work) Acquitted(form string, now time.Time) bool {
	working, _ := w.Threads()
	return SameForm(form, w.acquitted) && now.Before(w.acquittedUntil) && working < 2*w.acquittedLoad
}
