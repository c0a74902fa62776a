package diagnosis

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Ack is somebody's word that a finding is known and cared for, until some time.
type Ack struct {
	Rule  string      `json:"rule"`
	About string      `json:"about,omitempty"` // as the finding's, a node by its name
	Nodes []string    `json:"nodes,omitempty"` // names
	Level model.Level `json:"level"`           // as bad as it was then
	Since time.Time   `json:"since"`
	Until time.Time   `json:"until"`
}

// How long a finding can be acknowledged for. Of what is critical somebody has to
// say again every hour that it is looked at.
const (
	AckUsual    = 8 * time.Hour
	AckCritical = time.Hour
)

// NewAck acknowledges a finding of the snapshot as it is now.
func NewAck(s *model.Snapshot, f *model.Finding, now time.Time) Ack {
	lasts := AckUsual
	if f.Level == model.LevelCritical {
		lasts = AckCritical
	}
	about, nodes := ackNames(s, f)
	return Ack{Rule: f.Rule, About: about, Nodes: nodes, Level: f.Level, Since: now, Until: now.Add(lasts)}
}

// ackNames are the node that a finding is about and all that it concerns, by their names:
// consoles may reach a node at different addresses, and know it by different IDs.
func ackNames(s *model.Snapshot, f *model.Finding) (about string, nodes []string) {
	name := func(id string) string {
		if n := s.Node(id); n != nil {
			return n.Name
		}
		return id
	}
	for _, id := range f.Nodes {
		nodes = append(nodes, name(id))
	}
	slices.Sort(nodes)
	if about = name(f.About); f.Cluster != "" { // its nodes may be called like those here
		about = f.Cluster + ": " + about
	}
	return about, slices.Compact(nodes)
}

// Covers reports whether the word holds for a finding of the snapshot: it is not over,
// the finding is no worse than it was, and concerns no other node.
func (a *Ack) Covers(s *model.Snapshot, f *model.Finding) bool {
	about, nodes := ackNames(s, f)
	other := slices.ContainsFunc(nodes, func(name string) bool { return !slices.Contains(a.Nodes, name) })
	return a.Rule == f.Rule && a.About == about && !other && f.Level <= a.Level && s.At.Before(a.Until)
}

// Acknowledged is the snapshot with what was acknowledged: those findings are marked,
// come after all others, and count one level less for the verdict. None is left out.
func Acknowledged(s *model.Snapshot, acks []Ack) *model.Snapshot {
	out, known := *s, 0
	out.Findings = slices.Clone(s.Findings)
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Acknowledged = time.Time{}
		for j := range acks {
			if acks[j].Covers(s, f) && acks[j].Until.After(f.Acknowledged) {
				f.Acknowledged = acks[j].Until
			}
		}
		if !f.Acknowledged.IsZero() {
			known++
		}
	}
	if known == 0 {
		return s
	}
	slices.SortStableFunc(out.Findings, func(a, b model.Finding) int { return rank(&a) - rank(&b) })
	out.Headline = verdictBeside(&out)
	return &out
}

// rank orders findings where some are acknowledged: they come after what nobody takes
// care of, and before what was there all along.
func rank(f *model.Finding) int {
	switch {
	case !f.Acknowledged.IsZero():
		return 1
	case f.Kind == model.KindStanding:
		return 2
	}
	return 0
}

// verdictBeside returns the verdict when some findings are acknowledged.
func verdictBeside(s *model.Snapshot) model.Headline {
	h := model.Headline{Text: LeadOf(s.Findings).Text()}
	for i := range s.Findings {
		level := s.Findings[i].Level
		if !s.Findings[i].Acknowledged.IsZero() && level > model.LevelNotice {
			level--
		}
		h.Level = max(h.Level, level)
	}
	return h
}
