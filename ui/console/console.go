package console

import (
	"context"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// Console is the state that panes, dialogs and procedures share.
type Console struct {
	Env
	Ctx  context.Context
	Feed Feed
	Opt  Options
	Now  func() time.Time

	Panes    []Pane
	Names    []string // of the panes
	Current  int
	Previous []int  // panes to go back to
	Mode     Mode   // nil: keys go to the pane
	Explain  func() // opens the explanation of the verdict
	// Unbound is for a key that the mode has no use for: a pane's key opens it; of others it says where they work.
	Unbound func(tea.KeyPressMsg)
	// Zoom is a part of the first pane that is shown in its place; nil if there is none.
	Zoom Pane

	Interval  time.Duration
	Latest    *model.Snapshot
	Arrived   time.Time // when Snap arrived, by the local clock; a recording has its own
	Newest    time.Time // when Latest arrived
	Paused    bool
	Rewound   bool // the screen shows the past
	Ended     bool
	Message   string
	Runner    PlanRunner // nil: nothing can be changed
	Runs      []*Running // the newest last
	HostCache HostReadings

	Width, Height int
	Activity      string // the visible pane, as it is named after a panic
	launched      []*Running
	paneError     error // a panic in the last Refresh
}

// Refresh updates the visible pane.
func (s *Console) Refresh() {
	s.Activity = "pane " + strings.ToLower(s.Names[s.Current])
	s.paneError = safe.Try(s.Activity, s.Pane().Refresh)
}

// ViewPane draws the visible pane, or else its panic. It is tried again with each snapshot.
func (s *Console) ViewPane(width, height int) (lines []string) {
	err := s.paneError
	if err == nil {
		err = safe.Try(s.Activity, func() { lines = s.Pane().View(width, height) })
	}
	if err != nil {
		return s.AppendWrapped(nil, s.St.Crit, "This pane cannot be shown, but the others work: "+err.Error(), width)
	}
	return lines
}

// Pane returns the visible pane.
func (s *Console) Pane() Pane {
	if s.Zoomed() {
		return s.Zoom
	}
	return s.Panes[s.Current]
}

// Zoomed reports whether Zoom is visible.
func (s *Console) Zoomed() bool { return s.Zoom != nil && s.Current == 0 }

// Show makes a pane visible.
func (s *Console) Show(i int) {
	if i < 0 || i >= len(s.Panes) {
		return
	}
	s.Current = i
	s.Refresh()
}

// OpenNode goes to the Nodes pane for one node; Esc comes back.
func (s *Console) OpenNode(id string) {
	if s.askToAccept(id) {
		return
	}
	for i, p := range s.Panes {
		if n, ok := p.(NodeShower); ok {
			s.Previous = append(s.Previous, s.Current)
			s.Show(i)
			n.Choose(id)
		}
	}
}

// Notify shows a message in the footer until the next key press.
func (s *Console) Notify(text string) { s.Message = text }

// LiveDataAge is like StaleFor, but returns "" while paused.
func (s *Console) LiveDataAge() string {
	if s.Paused {
		return ""
	}
	return s.StaleFor()
}

// StaleFor returns the age of the latest snapshot if the next one is overdue, or "".
func (s *Console) StaleFor() string {
	if s.Newest.IsZero() {
		return ""
	}
	if age := s.Now().Sub(s.Newest); s.Ended || age > 2*s.Interval+time.Second {
		return draw.Duration(age)
	}
	return ""
}

// PressAction runs the action bound to the key, or says why it cannot.
func (s *Console) PressAction(k tea.KeyPressMsg, among []Action) (cmd tea.Cmd, found bool) {
	for _, a := range among {
		if !key.Matches(k, a.Binding) {
			continue
		}
		if why := a.Reason(); why != "" {
			s.Notify(a.Binding.Help().Key + ": " + why)
			return nil, true
		}
		return a.Run(s), true
	}
	return nil, false
}

// TogglePrivacy turns privacy mode on or off.
func (s *Console) TogglePrivacy() {
	s.Privacy = !s.Privacy
	if s.Opt.OnPrivacy != nil {
		s.Opt.OnPrivacy(s.Privacy)
	}
	if s.Snap.Private {
		s.Notify("recorded with privacy on: there is nothing to reveal")
	}
	s.Refresh()
}

// ShowsPast is the reason given for refusing changes while rewound.
const ShowsPast = "the screen shows the past, z returns to the present"

// WhyReadOnly returns why this console cannot change anything, or "" if it can.
func (s *Console) WhyReadOnly() string {
	switch {
	case s.Opt.ReadOnly:
		return "read-only mode"
	case s.Rewound:
		return ShowsPast
	case s.Runner == nil:
		return "not connected to a live cluster"
	}
	return ""
}

// Present returns the latest snapshot, even while an older one is displayed.
func (s *Console) Present() *model.Snapshot {
	if s.Latest != nil {
		return s.Latest
	}
	return s.Snap
}

// Session returns the console settings that actions depend on.
func (s *Console) Session() actions.Session {
	return actions.Session{Cluster: s.Present().Cluster, Production: s.Opt.Production, ReadOnly: s.Opt.ReadOnly}
}
