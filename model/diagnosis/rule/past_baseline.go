package rule

import (
	"maps"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Baseline is how often a symptom usually happens. A server's average since its start takes in a fault that lasts,
// so it is frozen once the symptom exceeds it.
type Baseline struct {
	Rule   string
	frozen map[string]model.Baseline // by node ID; a restart of the server does not end it
	// habit is the last average that excused the symptom. It also counts on a node that has only just got the clients.
	habit model.Average
}

// IsExceeded reports whether a node has the symptom far more often now than usually. ever is its own average.
func (b *Baseline) IsExceeded(node string, now, ever model.Average) bool {
	if frozen, ok := b.frozen[node]; ok {
		ever = frozen.Usual
	}
	return now.Exceeds(ever) && now.Exceeds(b.habit)
}

// Note takes the figures of a node on which the symptom is proven. It returns the baseline if they exceed it.
func (b *Baseline) Note(node string, at time.Time, now, ever model.Average) []model.Baseline {
	if !b.IsExceeded(node, now, ever) {
		if len(b.frozen) == 0 && !now.Exceeds(ever) {
			b.habit = ever
		}
		return nil
	}
	frozen, isFrozen := b.frozen[node]
	if !isFrozen {
		frozen = model.Baseline{Rule: b.Rule, Node: node, Usual: ever}
		// A rate that wavers around the threshold must not end the finding.
		frozen.Usual.Events = max(ever.Events, 0) * 2 / 3
	}
	frozen.Exceeded = at
	b.frozen[node] = frozen
	return []model.Baseline{frozen}
}

// update takes over what another process has frozen, and forgets what has expired.
func (b *Baseline) update(s *model.Snapshot) {
	for _, n := range s.Nodes {
		for _, stored := range n.Found.Baselines {
			if _, known := b.frozen[n.ID]; !known && stored.Rule == b.Rule {
				b.frozen[n.ID] = stored
			}
		}
	}
	maps.DeleteFunc(b.frozen, func(_ string, frozen model.Baseline) bool { return frozen.Expired(s.At) })
}

func newBaseline(rule string) Baseline {
	return Baseline{Rule: rule, frozen: map[string]model.Baseline{}}
}

// Shift is a statement that was shown to have become harmful. The digests and Usual get used to it, so the
// proof is kept.
type Shift struct {
	Form, Subject string
	Level         model.Level
	Threads       float64 // that ran it then
	Since         time.Time
	Evidence      []model.Evidence
}
