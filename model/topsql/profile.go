package topsql

import (
	"sort"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// profileStale is the age from which a profile counts as switched off.
const profileStale = 3 * time.Second

// profileOf returns a node's profile, unless that has ended or is no more frequent than the ticks.
func profileOf(s *model.Sample) *model.Profile {
	p := s.Slow.Profile
	if p == nil || len(p.Moments) == 0 || s.At.Sub(p.Moments[len(p.Moments)-1].At) > profileStale {
		return nil
	}
	return p
}

// momentsAfter returns the lists of running statements that a sample has for the time after last.
func momentsAfter(s *model.Sample, last time.Time, forms *sqltext.Forms) []model.Moment {
	if p := profileOf(s); p != nil {
		return p.Moments[sort.Search(len(p.Moments), func(i int) bool { return p.Moments[i].At.After(last) }):]
	}
	if !s.At.After(last) {
		return nil
	}
	tick := model.Moment{At: s.At, Calls: make([]model.Call, 0, activeThreads(s))}
	for i := range s.Processes.Rows {
		if p := &s.Processes.Rows[i]; p.Active() {
			tick.Calls = append(tick.Calls, callOf(p, forms))
		}
	}
	return []model.Moment{tick}
}

// activeThreads sizes a list of calls. In a pile-up, growing that list would make a fifth of all garbage.
func activeThreads(s *model.Sample) (count int) {
	for i := range s.Processes.Rows {
		if s.Processes.Rows[i].Active() {
			count++
		}
	}
	return count
}

// callOf gives a long statement the form that a profile would, if all of it was read. forms may be nil.
func callOf(p *model.Process, forms *sqltext.Forms) model.Call {
	c := model.Call{Process: *p, Whole: !p.Cut && sqltext.IsWhole(p.Query)}
	if forms != nil && p.LongQuery != "" && !strings.HasSuffix(p.LongQuery, "…") {
		c.Form, c.Query, c.Cut, c.Whole = forms.Of(p.LongQuery), p.LongQuery, false, true
	}
	return c
}

// addCalls samples the statements that have run since the last snapshot.
func (t *Top) addCalls(n *topNode, s *model.Sample) {
	switch {
	case profileOf(s) == nil:
		n.profiled, n.coarse = time.Time{}, false
	case n.profiled.IsZero():
		n.profiled, n.coarse = t.now, true
	case n.coarse && t.slot() > slotOf(n.profiled)+1:
		n.dropCoarse(t.slot())
	}
	waiting := waiters(s)
	for _, m := range momentsAfter(s, n.last, &t.forms) {
		t.scanThreads(n, s, m, waiting)
		n.last = m.At
	}
}

// dropCoarse empties the slots of before the profile: one of their samples outweighs a hundred of the newer ones.
func (n *topNode) dropCoarse(now int64) {
	n.coarse, n.glanced = false, time.Time{}
	drop := func(r *topRing) {
		r.forget(now)
		r.older = nil
		for slot := now - topWindow + 1; slot <= slotOf(n.profiled); slot++ {
			r.cells[slot%topWindow] = Measure{}
		}
	}
	drop(&n.cover)
	for _, u := range n.uses {
		drop(&u.ring)
	}
}

// takeOverCut lets a long statement be sampled if the server counts it in a cut digest, together with all others that
// begin alike. That digest is then hidden.
func (n *topNode) takeOverCut(u *topUse) {
	const shortestCut = sqltext.DigestLimit / 3 // digests have quotes and spaces that normal forms lack
	text := u.digest.text
	if u.counted || len(text) < shortestCut || sqltext.IsCut(text) {
		return
	}
	for _, o := range n.uses {
		start, cut := strings.CutSuffix(o.digest.text, sqltext.CutMark)
		if cut && o.counted && strings.HasPrefix(text, start) {
			u.part, o.split = true, true
		}
	}
}

// countedWithin returns how much of a long call was counted under other texts. While a routine or a trigger runs, the
// process list shows its inner statements, which have no digests.
func (n *topNode) countedWithin(call time.Duration) (counted time.Duration) {
	for _, u := range n.uses {
		if !u.counted && !u.part {
			paid := min(u.owed, call-counted)
			u.owed -= paid
			counted += paid
		}
	}
	return counted
}

// sampledAs reports whether the profile, which reads whole statements, last saw a thread run that one.
func (t *Top) sampledAs(n *model.Node, p *model.Process, form string) bool {
	seen, known := t.node(n).running[p.ID]
	sameCall := known && p.Time > profileStale && p.Continues(seen.Process)
	return sameCall && seen.use.digest.text == form
}
