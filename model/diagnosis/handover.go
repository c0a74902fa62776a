package diagnosis

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

// Handover is what a diagnosis has seen, and no server shows any more. The next process starts from it, so that a
// restart of galeratop changes no answer. Its JSON form is stored.
type Handover struct {
	At       time.Time         `json:"time"`
	Group    SavedGroup        `json:"group"`
	Recent   rule.SavedRecent  `json:"recent"`
	Current  rule.SavedCurrent `json:"current"`
	Findings []heldFinding     `json:"findings,omitempty"`
}

// SavedGroup is what was known of the members in one view.
type SavedGroup struct {
	Members rule.SavedGroup   `json:"members"`
	Judged  judge.SavedMemory `json:"judged"`
}

// heldFinding is a finding that was confirmed. It has no text, since that may quote a client.
type heldFinding struct {
	Rule    string    `json:"rule"`
	About   string    `json:"about,omitempty"`
	Cluster string    `json:"cluster,omitempty"`
	Since   time.Time `json:"since"`
}

// shortPause is for how long after a handover a fault that is found again counts as the same one.
const shortPause = 2 * time.Minute

// Handover returns what the next process needs, as of the last snapshot. It shares no memory with the diagnosis.
func (d *Diagnosis) Handover(now time.Time) *Handover {
	h := &Handover{At: now, Group: SavedGroup{Judged: d.memory.Save()}}
	h.Group.Members, h.Recent, h.Current = d.past.Save()
	if d.earlier != nil { // no node has shown yet whether it still holds
		h.Group = d.earlier.Group
	}
	for id, x := range d.seen {
		if x.confirmed && x.missing == 0 {
			h.Findings = append(h.Findings, heldFinding{id.Rule, id.About, id.Cluster, x.Since})
		}
	}
	return h
}

// Baselines returns how often the symptoms usually happen.
func (d *Diagnosis) Baselines() []model.Baseline {
	return slices.Concat(d.past.Failures.All(), d.past.Cuts.All())
}

// Resume takes over from an earlier process. Call it at most once, and early.
func (d *Diagnosis) Resume(h *Handover, now time.Time) {
	d.earlier, d.resumed = h, now
	d.past.ResumeRecent(h.Recent)
	if !d.followsClosely() {
		return
	}
	d.past.ResumeCurrent(h.Current)
	d.held = map[model.FindingID]time.Time{}
	for _, f := range h.Findings {
		d.held[model.FindingID{Rule: f.Rule, About: f.About, Cluster: f.Cluster}] = f.Since
	}
}

func (d *Diagnosis) followsClosely() bool { return d.resumed.Sub(d.earlier.At).Abs() <= shortPause }

// heldFor is how long a rule may take to find a held finding again.
const heldFor = 10 * time.Second

// takeOver applies what was known of the members, as soon as a snapshot shows whether that still holds.
func (d *Diagnosis) takeOver(s *model.Snapshot) {
	if s.At.Sub(d.resumed) > heldFor {
		d.held = nil
	}
	if d.earlier == nil {
		return
	}
	group := &d.earlier.Group
	switch fit := group.Judged.Fit(s); {
	case fit == judge.Fits, fit == judge.NoWitness && d.followsClosely():
		d.earlier = nil
		d.memory.Resume(group.Judged)
		d.past.ResumeGroup(group.Members)
	case fit == judge.Outdated:
		d.earlier = nil
	}
}

// isHeld reports whether the earlier process had confirmed a finding of a rule that this one has not found again yet.
func (d *Diagnosis) isHeld(rule, cluster string) bool {
	for id := range d.held {
		if id.Rule == rule && id.Cluster == cluster {
			return true
		}
	}
	return false
}

// Changes grows with each change of a finding or of a node's state.
func (d *Diagnosis) Changes() uint64 { return d.number }

// KeepLeaves adds the orderly stops that another process has seen in the same view, and this one has missed.
func (h *Handover) KeepLeaves(other *Handover) {
	ours, theirs := &h.Group, &other.Group
	if !ours.Judged.SameView(&theirs.Judged) {
		return
	}
	stopped := maps.Collect(maps.All(theirs.Members.Stopped))
	maps.Copy(stopped, ours.Members.Stopped)
	ours.Members.Stopped = stopped
}
