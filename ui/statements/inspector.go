package statements

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

const inspectEvery = 3 * time.Second

// Results of the detail view's background requests.
type (
	// InspectedMsg is the result of inspecting a thread.
	InspectedMsg struct {
		d     *detail
		found *model.Inspection
		err   error
	}
	// ExplainedMsg is the result of an EXPLAIN.
	ExplainedMsg struct {
		d    *detail
		plan *model.Explanation
		err  error
	}
)

// Apply delivers the result to the view that requested it.
func (m InspectedMsg) Apply(s *console.Console) bool {
	m.d.storeInspection(m)
	return s.Mode == m.d
}

// Apply delivers the result to the view that requested it.
func (m ExplainedMsg) Apply(s *console.Console) bool {
	m.d.storePlan(m)
	return s.Mode == m.d
}

// whyNoInspect returns why threads cannot be inspected, or "".
func whyNoInspect(s *console.Console) string {
	if s.Opt.Inspector == nil {
		return "not available: this is a recording"
	}
	return ""
}

// Next inspects the thread again when due. At most one request is in flight.
func (d *detail) Next(s *console.Console) tea.Cmd {
	if d.advice.pending() && !d.planning {
		return d.advice.send(s)
	}
	if whyNoInspect(s) != "" || d.inspecting || d.planning || d.gone != "" || s.Paused {
		return nil
	}
	if !d.inspectedAt.IsZero() && s.Now().Sub(d.inspectedAt) < inspectEvery {
		return nil
	}
	d.inspecting, d.inspectedAt = true, s.Now()
	ctx, inspector, address, server, p := s.Ctx, s.Opt.Inspector, d.node.Address, d.node.Sample.Server, d.process
	return tea.Batch(d.askForClient(s), func() tea.Msg {
		found, err := inspector.Inspect(ctx, address, &server, p)
		return InspectedMsg{d, found, err}
	})
}

func (d *detail) storeInspection(msg InspectedMsg) {
	d.inspecting, d.failed = false, ""
	switch {
	case msg.err != nil:
		d.failed = msg.err.Error()
	case msg.found.Gone != "" && d.inspection != nil:
		d.failed = msg.found.Gone // keep the last known values
	default:
		d.inspection = msg.found
		if msg.found.Gone == "" {
			d.recordStatement(&msg.found.Process, msg.found.At)
		}
	}
}

// explain requests a plan. Further calls toggle between table and JSON.
func (d *detail) explain(s *console.Console) tea.Cmd {
	switch why := whyNoInspect(s); {
	case why != "":
		d.notice = "e: " + why
		return nil
	case d.planning:
		return nil
	case d.plan != nil || d.planFailed != "":
		d.json = !d.json
	}
	p := d.process
	p.Query, p.Cut = d.statement()
	d.planning = true
	if _, ok := s.Opt.Inspector.(alter.Adviser); ok && !d.json && !d.advice.pending() {
		d.advice = &consultation{question: indexadvice.Question{
			Node: d.node, Others: s.Present().Members().Nodes, Process: p, Awaits: true,
			Recalls: d.example && dialogs.HasQueryRule(s),
		}}
	}
	ctx, inspector, address, server, json := s.Ctx, s.Opt.Inspector, d.node.Address, d.node.Sample.Server, d.json
	return func() tea.Msg {
		plan, err := inspector.Explain(ctx, address, &server, p, json)
		return ExplainedMsg{d, plan, err}
	}
}

func (d *detail) storePlan(msg ExplainedMsg) {
	d.planning, d.planFailed = false, ""
	if msg.err != nil {
		d.plan, d.planFailed = nil, msg.err.Error()
		return
	}
	d.plan = msg.plan
}
