package traffic

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// The IDs of the actions that go through the balancers.
const (
	Drain     = "drain"
	DrainKill = "drain-kill"
	Undrain   = "undrain"
)

// DefaultWait is how long clients get to leave a node.
const DefaultWait = 10 * time.Second

// refusedWait is for a node that answers each query with an error. Its clients have nothing to finish, and fail until they are cut.
const refusedWait = time.Second

// Order says for which node, and how.
type Order struct {
	Node string        // ID
	Part string        // see actions.Plan
	Wait time.Duration // until the clients that stay are cut; 0: DefaultWait
	// Patient puts that off for as long as slow transactions with changed rows run on the node.
	Patient bool
	// GivenUp means that whatever is written on the node will be lost, so it goes even if it is the last.
	GivenUp bool
	// Limited restricts a return to Places. Otherwise it ends whatever a person has ordered.
	Limited bool
	Places  []actions.Place
	Server  bool // a limited return also resets what a drain sets on the server
}

// Shift is the balancers' part of one drain or undrain, as of one snapshot.
type Shift struct {
	Order
	Steps []*Step

	change   balancer.Change
	snapshot *model.Snapshot
	name     string    // of the node
	changed  time.Time // when its run last took the node out or returned it
}

// Step is what one balancer is told.
type Step struct {
	Balancer    string
	Text, About string
	Undo        string   // "" if the step leaves nothing to undo
	Pools       []string // in which it takes the node out, or returns it

	purpose  purpose
	backends []model.Backend
	sent     bool
	seen     bool // a reading has shown its effect
}

type purpose int

const (
	takeOut   purpose = iota
	cutRest           // once the clients have had their time
	giveBack          // the node is returned
	cutBackup         // after a failback, the clients of another node
)

// New plans a change to a node at every balancer that can be told.
func New(s *model.Snapshot, change balancer.Change, o Order) *Shift {
	o.Wait = cmp.Or(o.Wait, DefaultWait)
	if n := s.Node(o.Node); n != nil && change == balancer.Drain && n.Up() && judge.Rejects(n) {
		o.Wait = min(o.Wait, refusedWait)
	}
	sh := &Shift{Order: o, change: change, snapshot: s, name: s.NameOf(o.Node)}
	first, then := sh.takeOut, sh.cutRest
	if change == balancer.Return {
		first, then = sh.giveBack, sh.cutBackups
	}
	// All balancers switch before any waits: as long as they disagree, two nodes take writes.
	for _, add := range []func(*model.Balancer){first, then} {
		for i := range s.Balancers {
			if b := &s.Balancers[i]; sh.obstacle(b) == "" {
				add(b)
			}
		}
	}
	return sh
}

// find returns a balancer that the snapshot is known to have.
func find(s *model.Snapshot, name string) *model.Balancer {
	return &s.Balancers[slices.IndexFunc(s.Balancers, func(b model.Balancer) bool { return b.Name == name })]
}

// ordered reports whether somebody keeps a server out. What an agent holds may come back at any time.
func ordered(b model.Backend) bool { return b.State.Held() && !b.Automatic }

func hasClients(b model.Backend) bool { return b.Connections.Or(1) > 0 }

func where(all []model.Backend, ok func(model.Backend) bool) []model.Backend {
	return slices.DeleteFunc(slices.Clone(all), func(b model.Backend) bool { return !ok(b) })
}

func (sh *Shift) add(b *model.Balancer, st *Step, changes ...balancer.Change) {
	if len(st.backends) > 0 {
		st.Balancer, st.Text = b.Name, commands(b.Kind, st.backends, changes...)
		sh.Steps = append(sh.Steps, st)
	}
}

func commands(kind model.BalancerKind, backends []model.Backend, changes ...balancer.Change) string {
	all := make([]string, 0, len(changes))
	for _, change := range changes {
		all = append(all, balancer.Commands(kind, change, backends)...)
	}
	return strings.Join(all, "; ")
}

func poolsOf(backends []model.Backend) []string {
	out := make([]string, len(backends))
	for i := range backends {
		out[i] = backends[i].Pool
	}
	return out
}

func (sh *Shift) takeOut(b *model.Balancer) {
	open := where(b.Of(sh.Node), func(be model.Backend) bool { return !ordered(be) })
	st := &Step{purpose: takeOut, backends: open, Pools: poolsOf(open), About: sh.name + " gets no new clients."}
	if sh.change == balancer.Cut {
		st.backends, st.About = sh.inUse(b), sh.name+" gets no new clients, and its connections are closed."
	}
	if len(open) > 0 {
		st.Undo = commands(b.Kind, open, balancer.Return)
	}
	sh.add(b, st, sh.change)
}

// inUse returns the node's backends, without those that somebody has emptied before.
func (sh *Shift) inUse(b *model.Balancer) []model.Backend {
	return where(b.Of(sh.Node), func(be model.Backend) bool { return !ordered(be) || hasClients(be) })
}

func (sh *Shift) cutRest(b *model.Balancer) {
	if sh.change == balancer.Drain {
		about := "This is sent only if " + sh.name + " still has clients after " + humanize.Span(sh.Wait) + "."
		if balancer.EndsDrainWithCut(b.Kind) {
			about = "This is sent when the clients of " + sh.name + " have left, or after " + humanize.Span(sh.Wait) + "."
		}
		sh.add(b, &Step{purpose: cutRest, backends: sh.inUse(b), About: about}, balancer.Cut)
	}
}

func (sh *Shift) giveBack(b *model.Balancer) {
	out := sh.toReturn(b)
	about := sh.name + " may get clients again."
	sh.add(b, &Step{purpose: giveBack, backends: out, Pools: poolsOf(out), About: about}, balancer.Return)
}

func (sh *Shift) toReturn(b *model.Balancer) []model.Backend {
	if !sh.Limited {
		return where(b.Of(sh.Node), ordered)
	}
	// A failed check may hide that it is held too.
	return where(b.Of(sh.Node), func(be model.Backend) bool { return !be.State.In() && covers(sh.Places, b, be) })
}

// covers reports whether a backend is among the places.
func covers(places []actions.Place, b *model.Balancer, be model.Backend) bool {
	return slices.ContainsFunc(places, func(p actions.Place) bool {
		return p.Balancer == b.Name && (p.Pool == be.Pool || hasOneState(b, be))
	})
}

// hasOneState reports whether a server has one state for all pools, between which a monitor may move it.
func hasOneState(b *model.Balancer, be model.Backend) bool {
	return b.Kind == model.BalancerMaxScale || (b.Kind == model.BalancerProxySQL && be.Check == model.CheckMonitor)
}

// cutBackups ends the two writers that a failback leaves: new clients go to the server that returns, and the others stay on
// the backup. That server may also be the donor of the node, which its check took out for a while.
func (sh *Shift) cutBackups(b *model.Balancer) {
	dismissal := balancer.Dismissal(b.Kind)
	for _, pool := range b.Pools() {
		returns := func(be model.Backend) bool { return be.Pool == pool[0].Pool }
		if len(dismissal) == 0 || !hasOneWriter(pool) || !slices.ContainsFunc(sh.toReturn(b), returns) {
			continue
		}
		for _, be := range pool {
			// At ProxySQL the drain has hidden the weight by which the writer is chosen.
			mayYield := be.Backup || b.Kind == model.BalancerProxySQL || slices.ContainsFunc(sh.toReturn(b), isPreferred)
			used := be.State == model.BackendActive || (be.State == model.BackendStandby && hasClients(be))
			if be.Node != sh.Node && mayYield && used {
				spare := cmp.Or(sh.snapshot.NameOf(be.Node), be.Name)
				about := "This is sent only if " + spare + ", as a spare, has clients after " +
					humanize.Span(sh.Wait) + "."
				sh.add(b, &Step{purpose: cutBackup, backends: []model.Backend{be}, About: about}, dismissal...)
			}
		}
	}
}

func isPreferred(b model.Backend) bool { return b.Role == model.PoolWrites && !b.Backup }

func hasOneWriter(pool []model.Backend) bool {
	active := where(pool, func(be model.Backend) bool { return be.State == model.BackendActive })
	return pool[0].Role == model.PoolWrites && len(active) == 1
}

// FailsBack returns the names of the balancers at which the start of a node can leave two writers: they return to the writer
// that they prefer, be it that node or its donor, and clients that keep their connections stay on the backup.
// An undrain ends that, so where the node is drained they do not count.
func FailsBack(s *model.Snapshot, node string) []string { return failsBack(s, node, false) }

func failsBack(s *model.Snapshot, node string, drainedToo bool) (names []string) {
	prefers := func(pool []model.Backend) bool {
		has := func(ok func(model.Backend) bool) bool { return slices.ContainsFunc(pool, ok) }
		return hasOneWriter(pool) &&
			has(func(be model.Backend) bool { return be.Node == node && (drainedToo || !ordered(be)) }) &&
			has(func(be model.Backend) bool { return be.Backup }) &&
			!has(func(be model.Backend) bool { return be.AsksServe || be.Sticky })
	}
	for i := range s.Balancers {
		if b := &s.Balancers[i]; b.Up() && len(balancer.Dismissal(b.Kind)) > 0 && slices.ContainsFunc(b.Pools(), prefers) {
			names = append(names, b.Name)
		}
	}
	return names
}

// Reaches reports whether a balancer that can be told has the node.
func (sh *Shift) Reaches() bool {
	return slices.ContainsFunc(sh.snapshot.Balancers, func(b model.Balancer) bool { return sh.obstacle(&b) == "" && len(b.Of(sh.Node)) > 0 })
}

// Complete reports whether every balancer that may send the node clients can be told. If not, the server has to show that
// it wants none.
func (sh *Shift) Complete() bool {
	return sh.Reaches() && !slices.ContainsFunc(sh.snapshot.Balancers, func(b model.Balancer) bool { return sh.obstacle(&b) != "" })
}

// Begun reports whether a balancer has been sent anything.
func (sh *Shift) Begun() bool {
	return slices.ContainsFunc(sh.Steps, func(st *Step) bool { return st.sent })
}

// Planned returns the places where the node is to be taken out or returned.
func (sh *Shift) Planned() []actions.Place { return sh.places(false) }

// Sent returns those of them that were told.
func (sh *Shift) Sent() []actions.Place { return sh.places(true) }

func (sh *Shift) places(onlySent bool) (out []actions.Place) {
	for _, st := range sh.Steps {
		for i := 0; i < len(st.Pools) && (st.sent || !onlySent); i++ {
			out = append(out, actions.Place{Balancer: st.Balancer, Pool: st.Pools[i]})
		}
	}
	return out
}
