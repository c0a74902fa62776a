package ui

import (
	"errors"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
)

// acksMsg is the set of acknowledgements in force after one was added or removed.
type acksMsg struct {
	acks    []diagnosis.Ack
	message string
	err     error
}

func (s *shell) applyAcks(m acksMsg) {
	if m.err != nil {
		s.Notify("not acknowledged: " + m.err.Error())
		return
	}
	s.acks = m.acks
	if s.raw != nil {
		s.Latest = diagnosis.Acknowledged(s.raw, s.acks)
	}
	if !s.Paused {
		s.resume()
	}
	s.Notify(m.message)
}

// acksOf reads the acknowledgements for a snapshot. It may block, so do not call it from Update.
func acksOf(kept console.Acks, snap *model.Snapshot) []diagnosis.Ack {
	if kept == nil {
		return nil
	}
	return kept.Of(snap)
}

// whyNoAck returns why nothing can be acknowledged, or "".
func (s *shell) whyNoAck() string {
	switch {
	case s.Opt.Acks == nil:
		return "this is a recording"
	case s.Paused:
		return "the display is paused, z resumes"
	}
	if len(s.Snap.Findings) == 0 {
		return "no finding to acknowledge"
	}
	return ""
}

// toggleAck acknowledges a finding, or removes the acknowledgement.
func (s *shell) toggleAck(f *model.Finding) tea.Cmd {
	if f.Silenced() {
		s.Notify("nothing to acknowledge: config.toml silences this finding")
		return nil
	}
	acks, snap, about := s.Opt.Acks, s.raw, *f
	said := "acknowledged for " + ackSpan(f) + ": " + s.Redact(f.Title)
	if !f.Acknowledged.IsZero() {
		said = "acknowledgement removed: " + s.Redact(f.Title)
	}
	return func() tea.Msg {
		if ack := diagnosis.NewAck(snap, &about, snap.At); !ack.Covers(snap, &about) {
			return acksMsg{err: errors.New("this finding cannot be set aside")}
		}
		held, err := acks.Toggle(snap, &about)
		return acksMsg{held, said, err}
	}
}

// ackSpan formats how long a finding would stay acknowledged.
func ackSpan(f *model.Finding) string {
	lasts := diagnosis.AckDefault
	if f.Level == model.LevelCritical {
		lasts = diagnosis.AckCritical
	}
	return strconv.Itoa(int(lasts.Hours())) + "h"
}

func ackedUntil(f *model.Finding) string {
	if f.Acknowledged.IsZero() {
		return ""
	}
	until := "until " + f.Acknowledged.Local().Format("15:04")
	if name := f.Acknowledger(); name != "" {
		return "acknowledged by " + name + " " + until
	}
	return "acknowledged " + until
}
