package dialogs

import (
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// hosting is an operation on a node's host awaiting confirmation.
type hosting struct {
	desk     *console.HostReadings
	hosts    *actions.Hosts
	node, id string
	all      bool // the plan needs the hosts of all nodes
	session  actions.Session
	news     *console.HostNews // the basis of the plan; nil until read
	first    *actions.Plan
	last     *actions.Plan
	shown    []actions.Check // from the first plan
	waits    string
}

var (
	_ reader   = (*hosting)(nil)
	_ declarer = (*hosting)(nil)
)

// Maximum ages of a host reading. A new plan needs a fresh one, as does a refused plan, which the next reading may
// allow. A runnable plan keeps its reading longer, so that it is confirmed as shown.
const (
	freshReadings   = 10 * time.Second
	plannedReadings = 90 * time.Second
)

func (h *hosting) oldest() time.Duration {
	if h.news == nil || h.last.Refuse() != "" {
		return freshReadings
	}
	return plannedReadings
}

// Next reads the hosts if the cached reading is stale.
func (h *hosting) Next(s *console.Console) tea.Cmd { return s.Desk.Read(s, h.node, h.all, h.oldest()) }

func (h *hosting) Demand() model.Subject { return ActionDemand }

func (h *hosting) Pending() string { return h.waits }

func (h *hosting) Plan(now *model.Snapshot) (*actions.Plan, []string) {
	p := h.work(now)
	h.last = p
	return p, Turned(h.shown, p.Checks)
}

// build updates the plan, starting from scratch if a newer reading is both available and needed.
func (h *hosting) work(now *model.Snapshot) *actions.Plan {
	news := h.desk.Of(h.node, h.all)
	node := now.Node(h.node)
	wanted := h.news == nil || h.last.Refuse() != "" || !h.desk.Fresh(h.news, node, plannedReadings)
	if news == nil || h.news == nil && !h.desk.Fresh(news, node, freshReadings) {
		news, wanted = h.news, false
	}
	if wanted && news != h.news {
		return h.anew(now, news)
	}
	if h.first != nil {
		p := actions.Replan(now, h.session, h.first)
		p.Title = h.first.Title
		return p
	}
	h.waits = ""
	if h.hosts.Known() {
		h.waits = h.desk.Reading(now, h.node, h.all) + "; this changes nothing"
	}
	return service.Plan(now, h.session, actions.HostOrder{ID: h.id, Node: h.node, Hosts: h.hosts})
}

// planFrom builds the plan from a new reading, keeping the overrides if they still apply.
func (h *hosting) anew(now *model.Snapshot, news *console.HostNews) *actions.Plan {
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
	h.news, h.first, h.waits = news, p, ""
	if h.shown == nil {
		h.shown = p.Checks
	}
	return p
}

// Declare overrides the precondition that the typed words belong to.
func (h *hosting) Declare(now *model.Snapshot, words string) error {
	p, err := actions.Declare(now, h.session, h.last, words)
	if err == nil {
		h.first = p
	}
	return err
}

// Run starts the plan and returns to where the menu was opened.
func (h *hosting) Run(s *console.Console, p *actions.Plan) tea.Cmd {
	s.Mode = surface(s.Mode)
	s.Desk.Forget(h.node)
	cmd := Start(s, p)
	s.Runs[len(s.Runs)-1].Talks = true
	return cmd
}
