package rule

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Baseline is how often a symptom usually happens. A server's own average takes in a fault that lasts, and starts over
// with each restart. So it is noted in calm times, and frozen once the symptom exceeds it.
type Baseline struct {
	Rule    string
	entries map[baselineKey]baselineEntry
}

type baselineKey struct {
	kind model.BaselineKind
	node string // ID
}

type baselineEntry struct {
	model.Baseline
	stored bool // it was seen in the file, so that a person can delete it there
}

func newBaseline(rule string) Baseline {
	return Baseline{Rule: rule, entries: map[baselineKey]baselineEntry{}}
}

// usual returns what a node is compared with. ever is its own average.
func (b *Baseline) usual(node string, ever model.Average) model.Average {
	for _, kind := range []model.BaselineKind{model.BaselineFrozen, model.BaselineCalm} {
		if entry, known := b.entries[baselineKey{kind, node}]; known {
			return entry.Usual
		}
	}
	return ever
}

// IsExceeded reports whether a node has the symptom far more often now than usually. ever is its own average.
func (b *Baseline) IsExceeded(node string, now, ever model.Average) bool {
	for key, entry := range b.entries {
		// The habit of one node also counts on another, which may only just have got the clients.
		if key.kind == model.BaselineHabit && !now.Exceeds(entry.Usual) {
			return false
		}
	}
	return now.Exceeds(b.usual(node, ever))
}

// Note takes the figures of a node on which the symptom is proven, and reports whether they exceed the baseline.
func (b *Baseline) Note(node string, at time.Time, now, ever model.Average) (exceeded bool) {
	usual := b.usual(node, ever)
	if !b.IsExceeded(node, now, ever) {
		if !b.isFrozen() && !now.Exceeds(usual) {
			b.put(model.BaselineHabit, node, usual, at)
		}
		return false
	}
	if _, isFrozen := b.entries[baselineKey{model.BaselineFrozen, node}]; !isFrozen {
		// A rate that wavers around the threshold must not end the finding.
		usual.Events = max(usual.Events, 0) * 2 / 3
	}
	b.put(model.BaselineFrozen, node, usual, at)
	return true
}

// WantsCalm reports whether it is time to note a node's average, if the node is calm.
func (b *Baseline) WantsCalm(node string, at time.Time) bool {
	const every = 10 * time.Minute
	return !b.isFrozen() && at.Sub(b.entries[baselineKey{model.BaselineCalm, node}].At) >= every
}

// NoteCalm takes the average of a node that lacks the symptom, or has it as usual. That of a server which has just
// restarted replaces none that covers more time.
func (b *Baseline) NoteCalm(node string, at time.Time, ever model.Average) {
	const enough = 24 * time.Hour
	if old := b.usual(node, ever); ever.Seconds < min(old.Seconds, enough.Seconds()) {
		ever = old
	}
	b.put(model.BaselineCalm, node, ever, at)
}

func (b *Baseline) isFrozen() bool {
	for key := range b.entries {
		if key.kind == model.BaselineFrozen {
			return true
		}
	}
	return false
}

func (b *Baseline) put(kind model.BaselineKind, node string, usual model.Average, at time.Time) {
	key := baselineKey{kind, node}
	next := model.Baseline{Rule: b.Rule, Kind: kind, Node: node, Usual: usual, At: at}
	b.entries[key] = baselineEntry{next, b.entries[key].stored}
}

// All returns its entries, to be stored.
func (b *Baseline) All() (all []model.Baseline) {
	for _, entry := range b.entries {
		all = append(all, entry.Baseline)
	}
	return all
}

// update takes over what other processes have stored, and forgets what has expired or was deleted.
func (b *Baseline) update(s *model.Snapshot) {
	for _, n := range s.Nodes {
		if n.Up() && n.Status().InPrimary() == n.Status().Galera() {
			b.follow(n)
		}
	}
	maps.DeleteFunc(b.entries, func(_ baselineKey, entry baselineEntry) bool { return entry.Expired(s.At) })
}

func (b *Baseline) follow(n *model.Node) {
	for _, kind := range []model.BaselineKind{model.BaselineFrozen, model.BaselineCalm, model.BaselineHabit} {
		key := baselineKey{kind, n.ID}
		own, known := b.entries[key]
		isIt := func(stored model.Baseline) bool { return stored.Rule == b.Rule && stored.Kind == kind }
		switch at := slices.IndexFunc(n.Found.Baselines, isIt); {
		case at < 0 && own.stored:
			delete(b.entries, key)
		case at >= 0 && known && own.At.After(n.Found.Baselines[at].At):
			b.entries[key] = baselineEntry{own.Baseline, true}
		case at >= 0:
			b.entries[key] = baselineEntry{n.Found.Baselines[at], true}
		}
	}
}

// Shift is a statement that was shown to have become harmful. The digests and Usual get used to it, so the
// proof is kept. Its JSON form is stored.
type Shift struct {
	Form     string           `json:"form"`
	Subject  string           `json:"subject"`
	Level    model.Level      `json:"level"`
	Threads  float64          `json:"threads"` // that ran it then
	Since    time.Time        `json:"since"`
	Evidence []model.Evidence `json:"evidence"`
}
