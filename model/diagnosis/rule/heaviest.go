package rule

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/sqltext"
)

// StatementLoad is one statement's part in the recent work of a node's clients.
type StatementLoad struct {
	Form         string        // the normal form; it ends in sqltext.CutMark if only the start is known
	User, Schema string        // of one thread that ran it; "" if unknown
	Share        float64       // of the time that clients worked, 0..1
	Threads      float64       // busy with it, on average
	Longest      time.Duration // that one was seen to run; many process lists count whole seconds
	Digested     *Digested     // nil without digests
}

// Draft returns the statement for a finding, cut to a length in bytes; see package mark.
func (s *StatementLoad) Draft(length int) string {
	return mark.Statement(model.Printable(s.Form, length))
}

// Evidence gives the statement and its figures.
func (s *StatementLoad) Evidence(n *model.Node) []model.Evidence {
	load := fmt.Sprintf("%s of the clients' working time, %.1f threads on average", humanize.Percent(s.Share), s.Threads)
	if s.User != "" {
		load += ", run by " + mark.User(s.User)
	}
	out := []model.Evidence{Reported(n, "heaviest statement", s.Draft(300)), Reported(n, "its load", load)}
	if d := s.Digested; d != nil && d.Recent.Count > 0 {
		out = append(out, Reported(n, "one call", d.Recent.Describe()))
	}
	return out
}

// Describe gives the cost of one call.
func (c Calls) Describe() string {
	precision := time.Millisecond
	if c.Mean() < 10*time.Millisecond {
		precision = 10 * time.Microsecond
	}
	return fmt.Sprintf("%s, %s examined", c.Mean().Round(precision), humanize.Count(int(c.Rows()), "row"))
}

// A statement is named once it was seen at work leastSightings times, in leastGlimpses process lists.
const (
	leastGlimpses  = 2
	leastSightings = 3
	cutAt          = 100 // characters of a statement in the cheap process list
)

// Heaviest returns the statement that takes most of the time that a node's clients work; waits for locks, the group or
// the network do not count. Its Share may be small. It is false if too little was seen to tell.
//
// The process lists decide, since digests count waiting as work and lack statements that still run, and on MariaDB
// prepared ones. Digests add the cost of a call, and decide where statements are too short to be seen. Heaviest asks for
// them, so call it only on a suspicion, and for as long as that lasts.
func Heaviest(v *View, n *model.Node) (StatementLoad, bool) {
	if !n.Up() {
		return StatementLoad{}, false
	}
	w, digests := &v.Past.Node(n.ID).Work, DigestsOf(v, n)
	if w.hasLongTexts() {
		v.Want(n, model.SubjectProcesses)
	}
	if top, ok := w.heaviest(); ok {
		if top.Digested = digests.Find(top.Form); top.Digested != nil && sqltext.IsCut(top.Form) {
			top.Form = top.Digested.Form
		}
		return top, top.telling()
	}
	if _, waiting := w.Threads(); waiting >= 1 {
		return StatementLoad{}, false
	}
	return digests.heaviest()
}

func (w *Work) hasLongTexts() bool {
	return slices.ContainsFunc(w.Glimpses, func(g Glimpse) bool {
		return slices.ContainsFunc(g.some, func(r running) bool { return len(r.query) >= cutAt })
	})
}

// sighted is a statement with how often it was seen.
type sighted struct {
	StatementLoad
	times int
}

// Heaviest is the function of that name by the process lists alone. It asks the server for nothing.
func (w *Work) Heaviest() (StatementLoad, bool) {
	top, ok := w.heaviest()
	return top, ok && top.telling()
}

// telling reports whether enough is left of the statement to know it by.
func (s *StatementLoad) telling() bool {
	return !sqltext.IsCut(s.Form) || len(s.Form) >= shortestStart+len(sqltext.CutMark)
}

func (w *Work) heaviest() (StatementLoad, bool) {
	var top sighted
	for _, s := range w.statements() {
		if s.Threads > top.Threads {
			top = s
		}
	}
	return top.StatementLoad, len(w.Glimpses) >= leastGlimpses && top.times >= leastSightings
}

// statements sums the glimpses by statement.
func (w *Work) statements() (all []sighted) {
	working, _ := w.Threads()
	for _, g := range w.Glimpses {
		for i := range g.some {
			r := &g.some[i]
			form := r.normal()
			at := slices.IndexFunc(all, func(s sighted) bool { return s.Form == form })
			if at < 0 {
				at, all = len(all), append(all, sighted{StatementLoad: StatementLoad{Form: form}})
			}
			s := &all[at]
			s.times++
			s.User, s.Schema, s.Longest = r.user, r.schema, max(s.Longest, r.took)
			s.Threads += float64(g.Working) / float64(len(g.some)*len(w.Glimpses))
		}
	}
	all = shareOutCut(all)
	for i := range all {
		all[i].Share = min(all[i].Threads/working, 1)
	}
	return all
}

// shareOutCut divides what was seen only in part among the statements that begin so, in proportion. Those of an ORM all
// begin alike.
func shareOutCut(all []sighted) []sighted {
	for i := range all {
		cut := &all[i]
		if !sqltext.IsCut(cut.Form) {
			continue
		}
		var longer []*sighted
		var sum float64
		for j := range all {
			other := &all[j]
			goesOn := !sqltext.IsCut(other.Form) || len(other.Form) > len(cut.Form)
			if goesOn && other.times > 0 && SameForm(cut.Form, other.Form) {
				longer, sum = append(longer, other), sum+other.Threads
			}
		}
		for _, other := range longer {
			part := other.Threads / sum
			other.Threads += part * cut.Threads
			other.times += int(part * float64(cut.times))
			other.Longest = max(other.Longest, cut.Longest)
		}
		if longer != nil {
			cut.times = 0
		}
	}
	return slices.DeleteFunc(all, func(s sighted) bool { return s.times == 0 })
}

func (d *Digests) heaviest() (StatementLoad, bool) {
	var top *Digested
	var total time.Duration
	for i := range d.Rows {
		total += d.Rows[i].Recent.Time
		if top == nil || d.Rows[i].Recent.Time > top.Recent.Time {
			top = &d.Rows[i]
		}
	}
	if d.Span == 0 || total <= 0 {
		return StatementLoad{}, false
	}
	spent := top.Recent.Time.Seconds()
	return StatementLoad{
		Form: top.Form, Schema: top.Schema, Share: spent / total.Seconds(), Threads: spent / d.Span.Seconds(), Digested: top,
	}, true
}
