package pager

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
)

const (
	// briefGap is the longest time without a finding that still counts as one stretch of trouble.
	briefGap = 10 * time.Second
	// restartGap is the same across a restart of galeratop, whose time then counts as trouble too.
	restartGap = 20 * time.Second
	// changeTime is for how long a problem can change its finding. After that, a new finding is a new problem.
	changeTime = 10 * time.Minute
	// spellMemory is for how long a spell of trouble counts towards the next.
	spellMemory = 3 * time.Minute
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
	held    bool    // back by another, so its spells do not count towards the next
	present bool    // in this snapshot
	resumed bool    // an earlier process saw it to its end, and this one has not yet
	spells  []spell // while it is pending
	Clocks
}

// Clocks are the times that decide when a problem worsens and ends. Their JSON form is stored.
type Clocks struct {
	// Calm is the time since it was last present, as far as the cluster was seen.
	Calm time.Duration `json:"calm_ns"`
	// Critical is how long it has been critical, and LastCritical when.
	Critical     time.Duration `json:"critical_ns"`
	LastCritical time.Time     `json:"last_critical"`
}

// spell is one stretch of trouble. Its JSON form is stored.
type spell struct {
	Began  time.Time     `json:"began"`
	Ended  time.Time     `json:"ended"`
	Lasted time.Duration `json:"lasted_ns"`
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
	seen := showsCluster(s)
	t.problems = slices.DeleteFunc(t.problems, func(p *tracked) bool {
		switch {
		case p.present:
			return false
		case !p.firing:
			return p.held || s.At.Sub(p.Last) > spellMemory
		case !seen, hidesNodesOf(s, &p.Latest):
			return false
		}
		if p.Calm += elapsed; p.Calm < policy.Quiet {
			return false
		}
		tell(Ended, p)
		return true
	})
	return messages
}

// match gives each finding that is trouble its problem, and returns those in the order of the findings.
func (t *Tracker) match(s *model.Snapshot) []*tracked {
	findings := t.troubleIn(s)
	for _, p := range t.problems {
		p.present = false
	}
	matched := make([]*tracked, len(findings))
	for _, firing := range []bool{true, false} { // a pending problem must not take a finding from one that has paged
		for _, fits := range claims(s) {
			for i, f := range findings {
				if matched[i] != nil || (!firing && t.stops.excuse(s, f)) {
					continue
				}
				takes := func(p *tracked) bool { return p.firing == firing && !p.present && fits(&p.Problem, f) }
				if at := slices.IndexFunc(t.problems, takes); at >= 0 {
					matched[i] = t.problems[at]
					matched[i].take(s, f)
				}
			}
		}
	}
	for i, f := range findings {
		if matched[i] == nil && !f.Blame.Fading && !t.stops.excuse(s, f) {
			matched[i] = &tracked{Problem: Problem{First: s.At, Latest: *f}}
			matched[i].take(s, f)
			t.problems = append(t.problems, matched[i])
		}
	}
	return slices.DeleteFunc(matched, func(p *tracked) bool { return p == nil })
}

// troubleIn returns the findings that can page, in the order in which they may fire.
func (t *Tracker) troubleIn(s *model.Snapshot) (findings []*model.Finding) {
	for i := range s.Findings {
		if f := t.stops.unlowered(&s.Findings[i]); f.Level >= model.LevelWarning && !f.Blame.Past {
			findings = append(findings, f)
		}
	}
	slices.SortStableFunc(findings, func(a, b *model.Finding) int {
		return lists.FalseFirst(isAboutMargin(a), isAboutMargin(b)) // an absence fires first, and holds those back
	})
	return findings
}

// claims returns the reasons for which a problem takes a finding, the strongest first. A finding that only lingers
// comes last, so that it does not keep its problem from its successor.
func claims(s *model.Snapshot) []func(*Problem, *model.Finding) bool {
	isOwn := func(p *Problem, f *model.Finding) bool { return p.Latest.ID() == f.ID() }
	isOwnAndFound := func(p *Problem, f *model.Finding) bool { return isOwn(p, f) && !f.Blame.Fading }
	wasOwn := func(p *Problem, f *model.Finding) bool { return slices.Contains(p.Earlier, f.ID()) && !f.Blame.Fading }
	succeeds := func(p *Problem, f *model.Finding) bool {
		inTime := s.At.Sub(p.Last) <= briefGap && s.At.Sub(p.First) < changeTime
		return inTime && !f.Blame.Fading && continues(s, p, f)
	}
	return []func(*Problem, *model.Finding) bool{isOwnAndFound, wasOwn, succeeds, isOwn}
}

// take lets a finding stand for the problem.
func (p *tracked) take(s *model.Snapshot, f *model.Finding) {
	switch before := p.Latest.ID(); {
	case isFault(&p.Latest) && !isFault(f) && before != f.ID():
		p.Earlier = nil // clients are served again, so a fault that comes back gets a page of its own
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
	critical := elapsed
	wentOn := now.Sub(p.Last) <= restartGap || !p.Latest.Since.After(p.Last)
	if p.resumed && wentOn {
		elapsed = max(now.Sub(p.Last), 0)
		if p.LastCritical.Equal(p.Last) {
			critical = elapsed
		}
	}
	p.resumed = false
	if p.Latest.Level == model.LevelCritical {
		p.Critical, p.LastCritical = p.Critical+critical, now
	}
	isNew := len(p.spells) == 0 || now.Sub(p.Last) > max(briefGap, elapsed)
	p.Last, p.Calm = now, 0
	if p.firing {
		return
	}
	if isNew {
		p.spells = append(p.spells, spell{Began: now})
	}
	last := &p.spells[len(p.spells)-1]
	last.Ended, last.Lasted = now, last.Lasted+elapsed
	p.spells = slices.DeleteFunc(p.spells, func(x spell) bool { return now.Sub(x.Ended) > spellMemory })
	p.First = p.spells[0].Began
}

// hasLasted reports whether a pending problem has lasted long enough in all, or half as long in three spells.
func (p *tracked) hasLasted(after time.Duration) bool {
	const often = 3
	var all time.Duration
	for _, x := range p.spells {
		all += x.Lasted
	}
	return all >= after || (len(p.spells) >= often && all >= after/2)
}

// mayBeBlip reports whether a pending problem is a stop of the writes that is too young to page, whatever its cause.
func (p *tracked) mayBeBlip(after time.Duration) bool {
	return !p.firing && progress.StallsClients(p.Latest.Rule) && !p.hasLasted(after/2)
}

// judge returns the change of a problem that is present, or "".
func (t *Tracker) judge(s *model.Snapshot, p *tracked, policy Policy) Change {
	urgent := isUrgent(s, &p.Latest) && !p.mayBeBlip(policy.After)
	if p.Latest.Level < model.LevelCritical && s.At.Sub(p.LastCritical) >= max(policy.Quiet, briefGap) {
		p.Critical = 0
		if p.Finding.Level == model.LevelCritical { // so that it is told if it worsens again
			p.Finding = p.Latest
		}
	}
	p.held = !p.firing && t.holdsBack(s, p)
	switch {
	case p.held:
	case !p.firing && (urgent || p.hasLasted(policy.After)):
		p.Key, p.Finding, p.firing, p.spells = t.freeKey(&p.Latest), p.Latest, true, nil
		return Began
	case p.firing && p.Latest.Level > p.Finding.Level && (urgent || p.Critical >= policy.After):
		p.Finding = p.Latest
		p.Worsenings++
		return Worsened
	}
	return ""
}

// holdsBack reports whether a pending problem follows from absences that are paged already. That includes their quiet
// time, in which the nodes come back one by one.
func (t *Tracker) holdsBack(s *model.Snapshot, pending *tracked) bool {
	began := pending.spells[len(pending.spells)-1].Began
	var pagedNodes []string
	for _, p := range t.problems {
		if p.firing && began.Sub(p.Last) <= briefGap && !isWorse(s, &pending.Latest, &p.Problem) {
			pagedNodes = append(pagedNodes, p.Out...)
		}
	}
	isExpectedOut := func(id string) bool { return slices.Contains(pagedNodes, id) || t.stops.has(id) }
	ofPlannedNode := t.stops.has(pending.Latest.About) // it is not excused, so it is a failure of its own
	return len(pagedNodes) > 0 && !ofPlannedNode && followsFromAbsence(s, &pending.Latest, isExpectedOut)
}

// freeKey returns the key for a finding. An older problem may have that key, if its finding has changed since.
func (t *Tracker) freeKey(f *model.Finding) string {
	base := strings.TrimRight(f.Rule+"/"+f.About+"/"+f.Cluster, "/")
	key := base
	isTaken := func(p *tracked) bool { return p.firing && p.Key == key }
	for i := 2; slices.ContainsFunc(t.problems, isTaken); i++ {
		key = fmt.Sprint(base, "#", i)
	}
	return key
}
