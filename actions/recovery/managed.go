package recovery

import (
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// managers hands steps over to Pacemaker or an operator. It has no planner, and so cannot act beside them.
type managers struct {
	members
	reach      *reach
	snapshot   *model.Snapshot
	open       *conflict
	anyPrimary bool

	askSide        func(*conflict) *steps.Move
	requireMembers func() *steps.Move
}

func newManagers(w *world) *managers {
	return &managers{w.members, w.reach, w.Snapshot, w.open, len(w.primaries) > 0, w.askSide, newCrash(w).requireMembers}
}

// throughManager turns a step that only a node's manager may take into that manager's commands. The situations know nothing
// of managers: they say what is due, and this says who does it.
func (g *managers) throughManager(m *steps.Move) *steps.Move {
	if m.Kind == steps.Done {
		g.remind(m)
		return m
	}
	if m.Instead != nil {
		if n, task, ok := g.managersTask(m.Instead); ok {
			m.Instead, m.Found = nil, append(m.Found, g.managerRows([]*node{n})...)
			m.Offer(playbook.Look, n.Node)
			m.Offer(task, n.Node)
		}
	}
	n, task, ok := g.managersTask(m)
	switch {
	case !ok:
		return m
	case !g.anyPrimary:
		return g.compareForManager()
	}
	return g.handOver(m, n, task)
}

// managersTask returns what a step comes to, and for which node, if it has to be left to the manager.
func (g *managers) managersTask(m *steps.Move) (n *node, task playbook.Task, ok bool) {
	order, ok := g.orderOf(m)
	if n = g.find(order.Node); !ok || n == nil {
		return nil, 0, false
	}
	switch task = service.TaskOf(order.Action); {
	case order.Action == opReconnect:
		task = playbook.Restart
	case order.Action == service.RecoverPosition:
		task = playbook.Start
	case task == playbook.Hold || task == playbook.Restart:
		task = playbook.Restart
		if n.fate.GivenUp || n.fate.Rebuild != "" {
			task = playbook.Hold
		}
	}
	return n, task, true
}

// orderOf returns the order that a step has, prepares or describes, if a manager refuses it.
func (g *managers) orderOf(m *steps.Move) (o steps.Order, refused bool) {
	if m.Plan != nil {
		return *m.Order, m.Plan.RefusalCode() == actions.CodeManaged
	}
	ids := []string{m.Node}
	if q := m.Question; q != nil {
		ids = q.Nodes
		if q.Need == steps.NeedPosition {
			o.Action = service.RecoverPosition
		}
	} else {
		o.Action = map[string]string{
			"bootstrap-by-hand": service.Bootstrap, "start-by-hand": service.Start, "stop-by-hand": service.Stop, "sst-by-hand": service.ForceSST,
		}[m.Code]
	}
	if m.Node == "" && len(m.ByHand) > 0 {
		// The first command says whose server it is. A bootstrap concerns the managers of all.
		at := slices.IndexFunc(g.members, func(n *node) bool { return n.Name == m.ByHand[0].Node })
		ids = []string{g.members[max(at, 0)].ID}
	}
	for i := 0; i < len(ids) && o.Action != "" && !refused; i++ {
		c, ok := service.ManagerCheck(o.Action, ids[i], modelNodes(g.members), g.reach.hosts)
		o.Node, refused = ids[i], ok && c.Verdict != actions.Met
	}
	return o, refused
}

// handOver refuses a step in a cluster that has a Primary Component, and gives the manager's commands for it.
func (g *managers) handOver(m *steps.Move, n *node, task playbook.Task) *steps.Move {
	who, about := n.Manager.Kind.Name(), []*node{n}
	out := &steps.Move{
		Kind: steps.Refused, Code: actions.CodeManaged, Node: n.ID, Sides: m.Sides,
		Found: slices.Concat(m.Found, g.managerRows(about)),
		Means: "Nothing is started, stopped or changed beside " + who +
			", which would treat that as a failure, or do the same concurrently.",
		Will: []string{"This recovery continues when the commands have taken effect."},
	}
	if task == playbook.Hold || task == playbook.Rebuild && n.Manager.Kind != model.ManagerPacemaker {
		// All at once: one that is left might become the donor of another.
		about = slices.DeleteFunc(g.withIDs(append(g.losers(), n.ID)), func(o *node) bool {
			return !playbook.Applies(o.Manager)
		})
	}
	if playbook.Commands(task, n.Node) == nil {
		task = playbook.Rebuild // a pod cannot be kept stopped
	}
	if n.Manager.Suspended && !playbook.OwnsFiles(n.Manager) {
		out.Means = who + " is suspended, but does not run the server as a service: only it knows how to start and stop it."
		out.Tell(playbook.Resume, n.Node)
	}
	switch task {
	case playbook.Start:
		out.Title = "Have " + who + " start " + n.Name
		out.Tell(task, n.Node)
		out.Offer(playbook.Release, n.Node)
	case playbook.Restart:
		out.Title = "Have " + who + " restart " + n.Name
		out.Tell(task, n.Node)
	case playbook.Hold:
		out.Title = "Have " + who + " stop " + names(about) + ", whose writes are given up"
		out.Lost, out.Lossless = nil, true
		out.Will = slices.Insert(out.Will, 0, dataStays(names(about)))
		out.Tell(task, modelNodes(about)...)
	default:
		out.Title, out.GivesUp, out.Means = "Have "+who+" bring "+names(about)+" back by SST", ids(about), copyMeans+" "+out.Means
		for _, o := range about {
			out.Lost = append(out.Lost, o.uniqueWrites(g.snapshot.Partings)+" The SST overwrites them.")
		}
		out.Tell(task, modelNodes(about)...)
		fillDataDir(out, n)
	}
	out.Offer(playbook.Look, n.Node)
	return out
}

func fillDataDir(m *steps.Move, n *node) {
	dir, _ := n.Running("datadir")
	if n.reading != nil && n.reading.State != nil && n.reading.State.DataDir.Known() {
		dir = n.reading.State.DataDir.Value.Path
	}
	for i := 0; i < len(m.ByHand) && strings.HasPrefix(dir, "/") && dir == model.Printable(dir, 300); i++ {
		m.ByHand[i].Line = strings.Replace(m.ByHand[i].Line, "cd "+playbook.DataDir, quote.ShellLine([]string{"cd", dir}), 1)
	}
}

// remind adds to the last step that a suspended manager should get control back, and that a forced bootstrap must be undone.
func (g *managers) remind(m *steps.Move) {
	rests := func(n *node) bool { return playbook.Applies(n.Manager) && idle(n.Manager) }
	if i := slices.IndexFunc(g.members, rests); i >= 0 {
		m.Title += "; " + g.members[i].Manager.Kind.Name() + " does nothing until you give control back"
		m.Tell(playbook.Resume, g.members[i].Node)
	}
	for _, n := range g.members {
		if n.Pod != nil && n.Pod.ForcedBootstrap != "" {
			m.Title += "; " + n.Pod.ForcedBootstrap + " is still set"
			m.Tell(playbook.Unforce, n.Node)
		}
	}
}

// managerRows returns what the nodes' managers say of them.
func (g *managers) managerRows(nodes []*node) (out []model.Evidence) {
	for _, n := range nodes {
		if !playbook.Applies(n.Manager) {
			continue
		}
		r, text := n.record(), n.Manager.Evidence
		switch at, noted := n.noted(); {
		case noted:
			text = "its position is " + at.String()
		case r.Seqno.Known:
			text = "has recorded seqno " + strconv.FormatInt(r.Seqno.V, 10)
		case n.Manager.Member != "" && !g.anyPrimary && playbook.Elects(n.Manager):
			text = "has recorded no position"
		}
		if r.Safe {
			text += ", safe to bootstrap"
		}
		if r.Chosen {
			text += ", chosen to start first"
		}
		if text != "" {
			out = append(out, row(n.Name, n.Manager.Kind.Name(), text))
		}
	}
	return out
}
