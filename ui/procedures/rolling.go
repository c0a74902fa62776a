package procedures

import (
	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/ui/console"
)

// Rolling restarts servers one after the other.
type Rolling struct {
	Walkthrough
	roller   console.Roller
	defaults rolling.Order // timeouts for clients and joiners
}

// NewRolling returns the rolling restart screen, or nil if r is nil.
func NewRolling(r console.Roller, usual rolling.Order) *Rolling {
	if r == nil {
		return nil
	}
	return &Rolling{Walkthrough{guide: r, title: "Rolling restart", escHint: "leave", returnHint: `":rolling restart" returns to it`}, r, usual}
}

// Keys returns the palette commands.
func (r *Rolling) Keys(s *console.Console) []console.Action {
	command := func(name, detail string, upgrade bool) console.Action {
		run := func(s *console.Console) tea.Cmd {
			o := r.defaults
			o.Upgrade = upgrade
			r.roller.Request(o)
			r.show(s)
			return nil
		}
		return console.Keyless(name, run).Detail(detail).Unless(func() string { return r.whyUnavailable(s) })
	}
	return []console.Action{
		command("rolling restart", "all servers, one after the other", false),
		command("rolling upgrade", "all servers, with the configured upgrade command while each is stopped", true),
	}
}

// whyUnavailable returns why a rolling restart cannot be opened, or "".
func (r *Rolling) whyUnavailable(s *console.Console) string {
	switch {
	case r == nil:
		return "not connected to a live cluster"
	case s.Rewound:
		return console.ShowsPast
	case s.Snap.PlainOnly():
		return console.NoCluster
	case !s.Runner.Hosts().Known():
		return "cannot run commands on hosts: set host_command in config.toml"
	}
	return ""
}

// UnfinishedMsg reports an unfinished rolling restart.
type UnfinishedMsg struct{}

// Apply shows the reminder unless the footer already has a message.
func (UnfinishedMsg) Apply(s *console.Console) bool {
	if s.Message == "" {
		s.Notify(`a rolling restart is unfinished: the command ":rolling restart" shows it`)
	}
	return true
}

// CheckUnfinished looks for an unfinished rolling restart at startup.
func (r *Rolling) CheckUnfinished() tea.Cmd {
	if r == nil {
		return nil
	}
	return func() tea.Msg {
		if p, err := r.roller.Unfinished(); err != nil || p == nil {
			return nil // a read error is reported when the procedure is opened
		}
		return UnfinishedMsg{}
	}
}
