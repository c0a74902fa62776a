package procedures

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/model/access"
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
	return &Rolling{Walkthrough{guide: r}, r, usual}
}

// Keys returns the palette commands.
func (r *Rolling) Keys(s *console.Console) []console.Action {
	command := func(name, detail string, upgrade bool) console.Action {
		run := func(s *console.Console) tea.Cmd {
			o := r.defaults
			o.Upgrade = upgrade
			r.request(s, o)
			return nil
		}
		return console.Keyless(name, run).Detail(detail).Unless(func() string { return r.whyUnavailable(s) })
	}
	return []console.Action{
		command("rolling restart", "all servers, one after the other", false),
		command("rolling upgrade", "all servers, with the configured upgrade command while each is stopped", true),
		console.Keyless("rolling index", r.resumeIndex).Detail("return to an index that is being changed node by node").
			Unless(func() string { return whyNoCluster(s, r != nil, "") }),
	}
}

// RestartWith opens the restart that makes a setting take effect.
func (r *Rolling) RestartWith(s *console.Console, asked console.RestartWith) {
	if why := r.whyUnavailable(s); why != "" {
		s.Notify(why)
		return
	}
	if r.unattended() {
		s.Notify("nothing was changed: this procedure has to end first")
	}
	o := r.defaults
	o.Setting, o.Only = &asked.Edit, asked.Nodes
	r.request(s, o)
}

// request shows the procedure for an order, or the one that is running.
func (r *Rolling) request(s *console.Console, o rolling.Order) {
	if !r.unattended() {
		r.roller.Request(o)
		r.title, r.returnHint, r.demand = "Rolling restart", `":rolling restart" returns to it`, rolling.Demand
		if o.Index != nil {
			r.title, r.returnHint, r.demand = alter.Title(o.Index.IndexChange), `":rolling index" returns to it`, alter.Demand
		}
	}
	r.show(s)
}

// whyUnavailable returns why a rolling restart cannot be opened, or "".
func (r *Rolling) whyUnavailable(s *console.Console) string {
	if why := whyNoCluster(s, r != nil, ""); why != "" || s.Runner.Hosts().Known() {
		return why
	}
	return "no host access: " + access.UseSSH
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
