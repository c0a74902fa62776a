// Package incident decides when the findings of a watched cluster are worth a page, and when that is over.
package incident

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/clue/progress"
	"github.com/galeratop/galeratop/model"
)

// Policy has the times that config.toml can set.
type Policy struct {
	After   time.Duration // for how long a warning or a guess must last
	Quiet   time.Duration // for how long all must be well before an incident ends
	Restart time.Duration // for how long a node may be away after an orderly stop
}

// Default pages for a crash within a minute, and leaves time for a reboot.
var Default = Policy{After: 30 * time.Second, Quiet: 2 * time.Minute, Restart: 3 * time.Minute}

// Settings are the parts of config.toml that a running watcher takes over when the file changes.
type Settings struct {
	Policy
	Limits    model.Limits
	OnFinding []string
}

// Change is what a snapshot does to the incident. Its values are part of the input of on_finding.
type Change string

// The changes. The zero value is none.
const (
	Began    Change = "began"
	Worsened Change = "worsened"
	Ended    Change = "ended"
)

// Incident is one that lasts, or has just ended.
type Incident struct {
	Finding     model.Finding // with which it began, or became critical
	First, Last time.Time     // of its trouble
}

// Tracker follows the snapshots of one cluster. The zero value is ready for use.
type Tracker struct {
	Incident
	open              bool
	previous          time.Time
	warning, critical meter
	stops             plannedStops
}

// Level returns that of the incident that lasts, or LevelOK.
func (t *Tracker) Level() model.Level {
	if !t.open {
		return model.LevelOK
	}
	return t.Finding.Level
}

// Next takes a snapshot. The same one may come again.
func (t *Tracker) Next(s *model.Snapshot, p Policy) Change {
	// A gap, as after a suspend, says nothing about the time in between.
	elapsed := min(max(s.At.Sub(t.previous), 0), 2*max(s.Interval, time.Second))
	t.previous = s.At
	t.stops.update(s, elapsed, p.Restart)
	worst, urgent := t.worstOf(s)
	t.warning.add(s.At, elapsed, worst != nil)
	t.critical.add(s.At, elapsed, worst != nil && worst.Level == model.LevelCritical)
	if worst == nil {
		return t.rest(s.At, p.Quiet)
	}
	t.Last = s.At
	lasted := t.warning.time >= p.After
	switch {
	case !t.open && (urgent || lasted):
		t.Finding, t.First, t.open = *worst, t.warning.since, true
		return Began
	case t.open && worst.Level > t.Level() && (urgent || t.critical.time >= p.After):
		t.Finding = *worst
		return Worsened
	}
	return ""
}

func (t *Tracker) rest(now time.Time, quiet time.Duration) Change {
	if !t.open || now.Sub(t.Last) < quiet {
		return ""
	}
	t.open, t.warning, t.critical = false, meter{}, meter{}
	return Ended
}

// worstOf returns the first finding of the highest level that is not planned, or nil. An urgent one is preferred.
func (t *Tracker) worstOf(s *model.Snapshot) (worst *model.Finding, urgent bool) {
	for i := range s.Findings {
		f := &s.Findings[i]
		if f.Level < model.LevelWarning || f.Blame.Past || t.stops.explain(s, f) {
			continue
		}
		if isUrgent(s, f) {
			return f, true
		}
		if worst == nil || f.Level > worst.Level {
			worst = f
		}
	}
	return worst, false
}

// isUrgent reports whether a finding is critical and proved. A pause of the writes has to last like a warning unless
// its cause is known, and is no work that ends by itself.
func isUrgent(s *model.Snapshot, f *model.Finding) bool {
	if f.Level < model.LevelCritical || f.Grade == model.GradePossible || f.Blame.Fading {
		return false
	}
	if !progress.StallsClients(f.Rule) {
		return !onlySomeAreOut(s, f)
	}
	endsByItself := f.Cause == model.CauseSchemaChange || f.Cause == model.CauseLarge || len(s.Transfers) > 0
	return f.Cause.Decided() && !endsByItself
}

// onlySomeAreOut reports whether a finding is about a member outside a safe quorum, which a blip brings about too.
func onlySomeAreOut(s *model.Snapshot, f *model.Finding) bool {
	isOut := func(id string) bool { return s.Node(id) != nil && !s.Node(id).Status().InPrimary() }
	return quorumIsSafe(s) && slices.ContainsFunc(f.Nodes, isOut)
}

// meter adds up the time of trouble. Calm takes it away at half that speed, so that trouble which keeps coming back
// counts, and a blip now and then does not.
type meter struct {
	time  time.Duration
	since time.Time // when it last rose from zero
}

func (m *meter) add(now time.Time, elapsed time.Duration, trouble bool) {
	switch {
	case !trouble:
		m.time = max(m.time-elapsed/2, 0)
	case m.time == 0:
		m.time, m.since = max(elapsed, 1), now
	default:
		m.time += elapsed
	}
}
