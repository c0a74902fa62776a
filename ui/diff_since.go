package ui

import (
	"iter"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// defaultDiffSpan is how far back the comparison starts if no change was seen and the user has never rewound.
const defaultDiffSpan = 5 * time.Minute

// faultLead is how long before its finding a fault may have begun.
const faultLead = 5 * time.Second

// openDiff compares across the moment shown. From the present, it asks for the moment.
func (s *shell) openDiff(*console.Console) tea.Cmd {
	if s.Paused {
		s.Mode = &diffMode{of: s, from: s.Snap.At}
		return nil
	}
	now, past := s.Snap.At, s.past.Clone()
	m := &sinceMode{timeMode: timeMode{of: s}, preset: s.visited}
	if m.preset.IsZero() {
		m.preset = now.Add(-min(defaultDiffSpan, now.Sub(past.Time(0))/2))
	}
	isNewFault := func(f model.Finding) bool { return f.Kind == model.KindFault && f.Since.After(past.Time(0)) }
	if i := slices.IndexFunc(s.Snap.Findings, isNewFault); i >= 0 {
		m.preset, m.beforeFault = s.Snap.Findings[i].Since.Add(-faultLead), true
	}
	s.Mode = m
	return func() tea.Msg {
		edits := changes.Edits(snapshotsOf(past)(time.Time{}, now))
		return diffMsg(func() {
			explainsFault := len(edits) > 0 && edits[0].To.After(m.preset.Add(-defaultDiffSpan))
			if explainsFault || (len(edits) > 0 && !m.beforeFault) {
				m.preset, m.last = edits[0].From, &edits[0]
			}
		})
	}
}

// diffMsg applies the result of work that was done in the background.
type diffMsg func()

func snapshotsOf(past *record.Memory) changes.Past {
	return func(after, until time.Time) iter.Seq[*model.Snapshot] {
		return func(yield func(*model.Snapshot) bool) {
			for i := past.Find(after); i < past.Len() && !past.Time(i).After(until); i++ {
				if past.Time(i).After(after) && !yield(past.At(i).Snapshot) {
					return
				}
			}
		}
	}
}

// sinceMode asks for the moment to compare across.
type sinceMode struct {
	timeMode
	preset time.Time    // what Enter alone chooses
	last   *changes.Row // the change that preset is the time of, if any
	// beforeFault says that preset is just before the trouble that lasts now.
	beforeFault bool
	tooEarly    bool // the time that was typed is before all that is remembered
}

// Press edits or submits the time.
func (m *sinceMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "esc":
		s.Mode = nil
	case "enter":
		at := m.preset
		if len(m.Text) > 0 {
			at = m.typed()
		}
		oldest := m.of.past.Time(0)
		if s.Opt.History != nil {
			oldest = time.Time{}.Add(1)
		}
		m.tooEarly = !at.IsZero() && at.Before(oldest)
		m.wrong = at.Before(oldest) || !at.Before(s.Present().At)
		if !m.wrong {
			s.Mode = &diffMode{of: m.of, from: at}
		}
	default:
		m.wrong = false
		m.Input.Press(k)
	}
	return nil
}

// Footer renders the prompt.
func (m *sinceMode) Footer(s *console.Console, l *draw.Line) {
	m.Draw(s.Kit, l.To(1).Put(s.St.Key, "Changes since ")).Fill("", " ", 2)
	preset := "Enter: " + m.preset.Local().Format(time.TimeOnly)
	switch {
	case m.wrong && m.tooEarly:
		oldest := m.of.past.Time(0).Local().Format(time.TimeOnly)
		l.Clip(s.St.Crit, "nothing is remembered before "+oldest+": galeratop record keeps 90 days", l.Left())
	case m.wrong:
		l.Put(s.St.Crit, "not a past time: try 14:32 or 3m")
	case len(m.Text) > 0:
		l.Put(s.St.Dim, "14:32, a date, 3m or 7d, and Enter; Esc cancels")
	case m.last != nil:
		word, name, _ := describeChange(&s.Env, m.last)
		l.Clip(s.St.Dim, "14:32 or 3m; "+preset+", "+word+": "+name, l.Left())
	case m.beforeFault:
		l.Put(s.St.Dim, "14:32 or 3m; "+preset+", before the trouble")
	default:
		l.Put(s.St.Dim, "14:32 or 3m; "+preset+"; no change was seen")
	}
}
