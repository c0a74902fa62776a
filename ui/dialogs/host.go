package dialogs

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// hostProposal is an operation on a node's host awaiting confirmation.
type hostProposal struct {
	cache         *console.HostReadings
	hosts         *inventory.Hosts
	node, id      string
	allHosts      bool // the plan needs the hosts of all nodes
	session       actions.Session
	reading       *console.HostReading // the basis of the plan; nil until read
	first         *actions.Plan
	last          *actions.Plan
	initialChecks []actions.Check // from the first plan
	pending       string
}

var (
	_ hostReader = (*hostProposal)(nil)
	_ declarer   = (*hostProposal)(nil)
)

// Maximum ages of a host reading. A new plan needs a fresh one, as does a refused plan, which the next reading may
// allow. A runnable plan keeps its reading longer, so that it is confirmed as shown.
const (
	freshMaxAge   = 10 * time.Second
	plannedMaxAge = 90 * time.Second
)

func (h *hostProposal) maxAge() time.Duration {
	if h.reading == nil || h.last.Refusal() != "" {
		return freshMaxAge
	}
	return plannedMaxAge
}

// Next reads the hosts if the cached reading is stale.
func (h *hostProposal) Next(s *console.Console) tea.Cmd {
	return s.HostCache.Read(s, h.node, h.allHosts, h.maxAge())
}

func (h *hostProposal) Demand() model.Subject { return PlanDemand | demandOf(h.id) }

// demandOf returns what an action needs beyond any plan.
func demandOf(action string) model.Subject {
	if action == service.Restart {
		return model.SubjectSettings
	}
	return 0
}

func (h *hostProposal) Pending() string { return h.pending }

func (h *hostProposal) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	p := h.build(now)
	h.last = p
	return p, ChangedChecks(h.initialChecks, p.Checks)
}

// build updates the plan, starting from scratch if a newer reading is both available and needed.
func (h *hostProposal) build(now *model.Snapshot) *actions.Plan {
	news := h.cache.Of(h.node, h.allHosts)
	node := now.Node(h.node)
	wanted := h.reading == nil || h.last.Refusal() != "" || !h.cache.Fresh(h.reading, node, plannedMaxAge)
	if news == nil || h.reading == nil && !h.cache.Fresh(news, node, freshMaxAge) {
		news, wanted = h.reading, false
	}
	if wanted && news != h.reading {
		return h.planFrom(now, news)
	}
	if h.first != nil {
		p := actions.Replan(now, h.session, h.first)
		p.Title = h.first.Title
		return p
	}
	h.pending = ""
	if h.hosts.Known() {
		h.pending = h.cache.Reading(now, h.node, h.allHosts) + "; this changes nothing"
	}
	return service.Plan(now, h.session, actions.HostOrder{ID: h.id, Node: h.node, Hosts: h.hosts})
}

// planFrom builds the plan from a new reading, keeping the overrides if they still apply.
func (h *hostProposal) planFrom(now *model.Snapshot, news *console.HostReading) *actions.Plan {
	order := news.Order
	order.ID = h.id
	p := service.Plan(now, h.session, order)
	if h.first != nil && len(h.first.Declared) > 0 {
		if again, err := actions.Declare(now, h.session, p, h.first.Declared...); err == nil {
			p = again
		}
	}
	if news.Err != nil {
		p.Refused = news.Err.Error()
	}
	h.reading, h.first, h.pending = news, p, ""
	if h.initialChecks == nil {
		h.initialChecks = p.Checks
	}
	return p
}

// Declare overrides the precondition that the typed words belong to.
func (h *hostProposal) Declare(now *model.Snapshot, words string) error {
	p, err := actions.Declare(now, h.session, h.last, words)
	if err == nil {
		h.first = p
	}
	return err
}

// Run starts the plan and returns to where the menu was opened.
func (h *hostProposal) Run(s *console.Console, p *actions.Plan) tea.Cmd {
	s.Mode = baseMode(s.Mode)
	s.HostCache.Forget(h.node)
	cmd := Start(s, p)
	s.Runs[len(s.Runs)-1].KeepOutput = true
	return cmd
}
