package diagnosis

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Ack is an operator's time-limited acknowledgement of a finding.
type Ack struct {
	Rule  string      `json:"rule"`
	About string      `json:"about,omitempty"` // the finding's About, with a node's name instead of its ID
	Nodes []string    `json:"nodes,omitempty"` // names
	Level model.Level `json:"level"`           // the level when acknowledged
	Since time.Time   `json:"since"`
	Until time.Time   `json:"until"`
	By    string      `json:"by,omitempty"` // user@machine
}

// How long an acknowledgement lasts. A critical finding must be acknowledged again every hour.
const (
	AckDefault  = 8 * time.Hour
	AckCritical = time.Hour
)

// NewAck acknowledges a finding of the snapshot as it is now.
func NewAck(s *model.Snapshot, f *model.Finding, now time.Time) Ack {
	lasts := AckDefault
	if f.Level == model.LevelCritical {
		lasts = AckCritical
	}
	about, nodes := ackNames(s, f)
	return Ack{Rule: f.Rule, About: about, Nodes: nodes, Level: f.Level, Since: now, Until: now.Add(lasts)}
}

// ackNames returns a finding's About and Nodes as names. IDs would not do: consoles may reach a node at different
// addresses.
func ackNames(s *model.Snapshot, f *model.Finding) (about string, nodes []string) {
	nodes = slices.Sorted(slices.Values(s.NamesOf(f.Nodes)))
	if about = s.NameOf(f.About); f.Cluster != "" { // node names may repeat across clusters
		about = f.Cluster + ": " + about
	}
	return about, slices.Compact(nodes)
}

// Covers reports whether the acknowledgement applies to f: it has not expired, and f is no worse and affects no further
// node. None applies to the finding that something could not be judged.
func (a *Ack) Covers(s *model.Snapshot, f *model.Finding) bool {
	if f.Rule == notJudged {
		return false
	}
	about, nodes := ackNames(s, f)
	other := slices.ContainsFunc(nodes, func(name string) bool { return !slices.Contains(a.Nodes, name) })
	return a.Rule == f.Rule && a.About == about && !other && f.Level <= a.Level && s.At.Before(a.Until)
}

// Acknowledged returns the snapshot with acks applied. Acknowledged findings are marked, moved down and count one level
// lower in the headline, which counts them without naming them.
func Acknowledged(s *model.Snapshot, acks []Ack) *model.Snapshot {
	out, known := *s, 0
	out.Findings = slices.Clone(s.Findings)
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Acknowledged, f.AcknowledgedBy = time.Time{}, ""
		for j := range acks {
			if !f.Silenced() && acks[j].Covers(s, f) && acks[j].Until.After(f.Acknowledged) {
				f.Acknowledged, f.AcknowledgedBy = acks[j].Until, model.Printable(acks[j].By, 64)
			}
		}
		if !f.Acknowledged.IsZero() {
			known++
		}
	}
	if known == 0 {
		return s
	}
	slices.SortStableFunc(out.Findings, func(a, b model.Finding) int { return headlineRank(&a) - headlineRank(&b) })
	out.Headline = verdictWithAcks(&out, known)
	return &out
}

// headlineRank sorts acknowledged findings after open ones and before standing ones. Silenced ones come last.
func headlineRank(f *model.Finding) int {
	switch {
	case f.Silenced():
		return 3
	case !f.Acknowledged.IsZero():
		return 1
	case f.Kind == model.KindStanding:
		return 2
	}
	return 0
}

// verdictWithAcks returns the verdict when some findings are acknowledged.
func verdictWithAcks(s *model.Snapshot, acked int) model.Headline {
	var h model.Headline
	for i := range s.Findings {
		level := s.Findings[i].Level
		if !s.Findings[i].Acknowledged.IsZero() && level > model.LevelNotice {
			level--
		}
		if s.Findings[i].Kind == model.KindStanding {
			level = min(level, model.LevelNotice)
		}
		h.Level = max(h.Level, level)
	}
	if lead := LeadOf(s.Findings); lead.Finding != nil {
		h.Text, h.Suffix = lead.Text(), lead.Suffix
		return atLeastTheState(s, h)
	}
	h.Level = atLeastTheState(s, h).Level
	h.Text = fmt.Sprintf("%s (%d acknowledged%s)", headline(s).Text, acked, byWhom(s.Findings))
	return h
}

// byWhom names those who have acknowledged findings, as in " by alice and bob". It is "" if that is not known.
func byWhom(findings []model.Finding) string {
	var names []string
	for i := range findings {
		if name := findings[i].Acknowledger(); name != "" {
			names = lists.AppendNew(names, name)
		}
	}
	if names == nil {
		return ""
	}
	return " by " + humanize.Some(names)
}
