package statements

import (
	"slices"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// TrueClientMsg is what the balancers know of a thread's client.
type TrueClientMsg struct {
	d           *detail
	client, via string
	err         error
}

// Apply delivers the result to the view that requested it.
func (m TrueClientMsg) Apply(s *console.Console) bool {
	m.d.trueClient = &m
	return s.Mode == m.d
}

// askForClient asks once: a balancer has to list all its sessions for it.
func (d *detail) askForClient(s *console.Console) tea.Cmd {
	if s.Opt.TrueClient == nil || d.clientAsked || d.process.System() {
		return nil
	}
	d.clientAsked = true
	ctx, ask, seenAs := s.Ctx, s.Opt.TrueClient, d.process.Host
	return func() tea.Msg {
		client, via, err := ask(ctx, seenAs)
		return TrueClientMsg{d, client, via, err}
	}
}

// clientFact has no value unless the balancers were asked.
func (d *detail) clientFact(e *console.Env) draw.Fact {
	f := draw.Fact{Name: "true client", St: e.St.Dim}
	switch found := d.trueClient; {
	case !d.clientAsked:
	case found == nil:
		f.Value = "asking the balancers" + e.G.Ellipsis
	case found.err != nil:
		f.Value, f.St = "unknown: "+e.RedactError(found.err.Error()), e.St.Warn
	case found.client == "":
		f.Value = "not known to any balancer"
	default:
		f.Value, f.St = e.Host(found.client)+" through "+found.via, e.St.Text
		multiplexes := func(b model.Balancer) bool { return b.Name == found.via && b.Kind == model.BalancerProxySQL }
		if slices.ContainsFunc(e.Snap.Balancers, multiplexes) {
			f.Value += ", when this was opened: its clients share connections"
		}
	}
	return f
}
