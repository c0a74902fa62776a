package procedures

import (
	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// ChangeIndex opens the procedure for an index.
func (r *Rolling) ChangeIndex(s *console.Console, change *alter.Order) {
	if why := whyNoCluster(s, r != nil, ""); why != "" {
		s.Notify(why)
		return
	}
	if change.Before != nil {
		r.statement = sqltext.Normalise(change.Before.Example.Query)
	}
	r.request(s, rolling.Order{Drain: r.defaults.Drain, Index: change})
}

// resumeIndex shows the index change that runs here, or else the one that the journal has.
func (r *Rolling) resumeIndex(s *console.Console) tea.Cmd {
	if r.demand == alter.Demand && (r.unattended() || r.unseen) {
		r.show(s)
		return nil
	}
	if s.Opt.Runner == nil {
		s.Notify("not connected to a live cluster")
		return nil
	}
	o := s.Opt.Runner.Options
	return func() tea.Msg {
		h, err := o.Audit.History(o.Session.Cluster)
		_, change := alter.Unfinished(h)
		return Continuation(func(s *console.Console) tea.Cmd {
			switch {
			case err != nil:
				s.Notify(err.Error())
			case change == nil:
				s.Notify("no index change is unfinished; to start one, press e on a statement, then F")
			default:
				r.ChangeIndex(s, change)
			}
			return nil
		})
	}
}

func (w *Walkthrough) endKills(s *console.Console) tea.Cmd {
	for _, r := range dialogs.KillsOf(s, w.statement) {
		r.Job.Cancel()
		r.Seen = true
	}
	s.Mode, w.open = nil, false
	s.Notify("the statement is no longer held back")
	return nil
}
