package console

import (
	"context"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// Console is what panes, dialogs and procedures share: the frame on the screen, the newest
// snapshot, what is open, and what can be done.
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
	Explain  func() // the verdict

	Interval time.Duration
	Latest   *model.Snapshot
	Arrived  time.Time // of snap, by the clock here: a recording has its own
	Newest   time.Time // of latest
	Paused   bool
	Rewound  bool // the screen shows the past
	Ended    bool
	Said     string
	Runner   PlanRunner // nil: nothing can be changed
	Runs     []*Running // the newest last
	Desk     HostReadings

	Width, Height int
	Doing         string // what to name if it panics
}

// Refresh lets the visible pane take over what changed.
func (s *Console) Refresh() {
	s.Doing = "pane " + strings.ToLower(s.Names[s.Current])
	s.Pane().Refresh()
}

// Pane is the visible pane.
func (s *Console) Pane() Pane { return s.Panes[s.Current] }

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
	if s.meets(id) {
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

// Say shows a line in the footer until the next key.
func (s *Console) Say(text string) { s.Said = text }

// Late says how long the feed has been silent, if that is too long; empty when it
// is not.
func (s *Console) Late() string {
	if s.Paused {
		return ""
	}
	return s.Silence()
}

// Silence is how long the feed has been silent, if that is longer than it should
// be, frozen frame or not.
func (s *Console) Silence() string {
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
			s.Say(a.Binding.Help().Key + ": " + why)
			return nil, true
		}
		return a.Run(s), true
	}
	return nil, false
}

// Hide turns privacy on or off.
func (s *Console) Hide() {
	s.Privacy = !s.Privacy
	if s.Snap.Private {
		s.Say("recorded with privacy on: there is nothing to reveal")
	}
	s.Refresh()
}

// ShowsPast is why nothing can be changed while the screen shows the past.
const ShowsPast = "the screen shows the past, z returns to the present"

// Powerless is why this console cannot change anything; empty when it can.
func (s *Console) Powerless() string {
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

// Present is the newest snapshot, also while an older one is on the screen.
func (s *Console) Present() *model.Snapshot {
	if s.Latest != nil {
		return s.Latest
	}
	return s.Snap
}

// Session is what actions need to know of this console.
func (s *Console) Session() actions.Session {
	return actions.Session{Cluster: s.Present().Cluster, Production: s.Opt.Production, ReadOnly: s.Opt.ReadOnly}
}
