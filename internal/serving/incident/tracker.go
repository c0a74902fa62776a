package incident

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

const (
	// handover is how soon one finding must follow another to be the same trouble.
	handover = 10 * time.Second
	// young is for how long a problem can change its finding. After that, a new finding is news.
	young = 10 * time.Minute
	// remembered is for how long a spell of trouble counts towards the next.
	remembered = 3 * time.Minute
)

// Tracker follows the snapshots of one cluster. Each problem is pending, fires, and is resolved by itself. The zero
// value is ready for use.
type Tracker struct {
	problems []*tracked
	previous time.Time
	stops    plannedStops
}

type tracked struct {
	Problem
	firing  bool
	present bool          // in this snapshot
	spells  []spell       // while it is pending
	calm    time.Duration // since it was last present, as far as the cluster was seen
	// critical is how long it has been critical, and lastCritical when.
	critical     time.Duration
	lastCritical time.Time
}

// spell is one stretch of trouble.
type spell struct {
	began, ended time.Time
	lasted       time.Duration
}

// Resume takes over the problems that an earlier tracker has left firing.
func (t *Tracker) Resume(firing []Problem) {
	for _, p := range firing {
		t.problems = append(t.problems, &tracked{Problem: p, firing: true, lastCritical: p.Last})
	}
}

// Firing returns the problems that fire, the oldest first.
func (t *Tracker) Firing() (firing []Problem) {
	for _, p := range t.problems {
		if p.firing {
			firing = append(firing, p.Problem)
		}
	}
	return firing
}

// Next takes a snapshot, and returns what is to be told. The same snapshot may come again.
func (t *Tracker) Next(s *model.Snapshot, policy Policy) (messages []Message) {
	// A gap, as after a suspend, says nothing about the time in between.
	elapsed := min(max(s.At.Sub(t.previous), 0), 2*max(s.Interval, time.Second))
	t.previous = s.At
	t.stops.update(s, elapsed, policy.Restart)
	tell := func(change Change, p *tracked) {
		messages = append(messages, Message{change, p.Problem, s.At, s.Cluster, s.Headline.Text})
	}
	for _, p := range t.match(s) {
		p.note(s.At, elapsed)
		if change := t.judge(s, p, policy); change != "" {
			tell(change, p)
		}
	}
	seen := isSeen(s)
	t.problems = slices.DeleteFunc(t.problems, func(p *tracked) bool {
		switch {
		case p.present:
			return false
		case !p.firing:
			return s.At.Sub(p.Last) > remembered
		case !seen:
			return false
		}
		if p.calm += elapsed; p.calm < policy.Quiet {
			return false
		}
		tell(Ended, p)
		return true
	})
	return messages
}

// match gives each finding that is trouble its problem, and returns those in the order of the findings.
func (t *Tracker) match(s *model.Snapshot) []*tracked {
	var findings []*model.Finding
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Level >= model.LevelWarning && !f.Blame.Past {
			findings = append(findings, f)
		}
	}
	slices.SortStableFunc(findings, func(a, b *model.Finding) int {
		return lists.FalseFirst(isAboutMargin(a), isAboutMargin(b)) // an absence fires first, and holds those back
	})
	for _, p := range t.problems {
		p.present = false
	}
	matched := make([]*tracked, len(findings))
	offer := func(fits func(*tracked, *model.Finding) bool) {
		for i, f := range findings {
			isFree := func(p *tracked) bool { return !p.present && fits(p, f) && (p.firing || !t.stops.excuse(s, f)) }
			if at := slices.IndexFunc(t.problems, isFree); at >= 0 && matched[i] == nil {
				matched[i] = t.problems[at]
				matched[i].take(s, f)
			}
		}
	}
	// A finding that only lingers must not keep its problem from the finding that follows it.
	offer(func(p *tracked, f *model.Finding) bool { return p.Latest.ID() == f.ID() && !f.Blame.Fading })
	offer(func(p *tracked, f *model.Finding) bool { return slices.Contains(p.Earlier, f.ID()) && !f.Blame.Fading })
	offer(func(p *tracked, f *model.Finding) bool {
		follows := s.At.Sub(p.Last) <= handover && s.At.Sub(p.First) < young
		return follows && !f.Blame.Fading && continues(s, &p.Problem, f)
	})
	offer(func(p *tracked, f *model.Finding) bool { return p.Latest.ID() == f.ID() })
	for i, f := range findings {
		if matched[i] == nil && !f.Blame.Fading && !t.stops.excuse(s, f) {
			matched[i] = &tracked{Problem: Problem{First: s.At, Latest: *f}}
			matched[i].take(s, f)
			t.problems = append(t.problems, matched[i])
		}
	}
	return slices.DeleteFunc(matched, func(p *tracked) bool { return p == nil })
}

// take lets a finding stand for the problem.
func (p *tracked) take(s *model.Snapshot, f *model.Finding) {
	switch before := p.Latest.ID(); {
	case isFault(&p.Latest) && !isFault(f) && before != f.ID():
		p.Earlier = nil // clients are served again, so the next fault is a new one
	case before != f.ID() && !slices.Contains(p.Earlier, before):
		p.Earlier = append(slices.Clip(p.Earlier), before)
	}
	if !f.Blame.Fading {
		p.Out = nodesOut(s, f)
	}
	p.Latest, p.present = *f, true
}

// note adds the time since the last snapshot to a problem that is present.
func (p *tracked) note(now time.Time, elapsed time.Duration) {
	if p.Latest.Level == model.LevelCritical {
		p.critical, p.lastCritical = p.critical+elapsed, now
	}
	isNew := len(p.spells) == 0 || now.Sub(p.Last) > max(handover, elapsed)
	p.Last, p.calm = now, 0
	if p.firing {
		return
	}
	if isNew {
		p.spells = append(p.spells, spell{began: now})
	}
	last := &p.spells[len(p.spells)-1]
	last.ended, last.lasted = now, last.lasted+elapsed
	p.spells = slices.DeleteFunc(p.spells, func(x spell) bool { return now.Sub(x.ended) > remembered })
	p.First = p.spells[0].began
}

// hasLasted reports whether a pending problem has lasted long enough in all, or half as long in three spells.
func (p *tracked) hasLasted(after time.Duration) bool {
	const often = 3
	var all time.Duration
	for _, x := range p.spells {
		all += x.lasted
	}
	return all >= after || (len(p.spells) >= often && all >= after/2)
}

// judge returns the change of a problem that is present, or "".
func (t *Tracker) judge(s *model.Snapshot, p *tracked, policy Policy) Change {
	urgent := isUrgent(s, &p.Latest)
	if p.Latest.Level < model.LevelCritical && s.At.Sub(p.lastCritical) >= max(policy.Quiet, handover) {
		p.critical = 0
		if p.Finding.Level == model.LevelCritical { // so that it is told if it worsens again
			p.Finding = p.Latest
		}
	}
	switch {
	case !p.firing && (urgent || p.hasLasted(policy.After)) && !t.holdsBack(s, p):
		p.Key, p.Finding, p.firing, p.spells = t.freeKey(&p.Latest), p.Latest, true, nil
		return Began
	case p.firing && p.Latest.Level > p.Finding.Level && (urgent || p.critical >= policy.After):
		p.Finding = p.Latest
		return Worsened
	}
	return ""
}

// holdsBack reports whether a pending problem follows from absences that are paged already. That includes their quiet
// time, in which the nodes come back one by one. The diagnosis has left out the other findings that have a cause.
func (t *Tracker) holdsBack(s *model.Snapshot, pending *tracked) bool {
	began := pending.spells[len(pending.spells)-1].began
	var paged []string
	for _, p := range t.problems {
		if p.firing && began.Sub(p.Last) <= handover && !isWorse(&pending.Latest, &p.Problem) {
			paged = append(paged, p.Out...)
		}
	}
	known := func(id string) bool { return slices.Contains(paged, id) || t.stops.has(id) }
	ofPlannedNode := t.stops.has(pending.Latest.About) // it is not excused, so it is a failure of its own
	return len(paged) > 0 && !ofPlannedNode && followsFromAbsence(s, &pending.Latest, known)
}

// freeKey returns the key for a finding. A problem that began with the same finding may still fire for another.
func (t *Tracker) freeKey(f *model.Finding) string {
	base := strings.TrimRight(f.Rule+"/"+f.About+"/"+f.Cluster, "/")
	key := base
	isTaken := func(p *tracked) bool { return p.firing && p.Key == key }
	for i := 2; slices.ContainsFunc(t.problems, isTaken); i++ {
		key = fmt.Sprint(base, "#", i)
	}
	return key
}
