package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Stall is clients of one node that have stood in the same place for too long.
type Stall struct {
	Clients []*model.Process // the longest wait first
	Longest time.Duration
	Lock    model.LockKind // what they wait for; "" if only their State is known
	State   string
	Object  string // of the lock
	// Holder is the thread at the head of the first client's chain of waits, or 0. Inferred is true if the server did not
	// name every link.
	Holder   uint64
	Inferred bool
}

// patience is how many clients must have stood for how long.
type patience []struct {
	clients int
	wait    time.Duration
}

var (
	whileWaiting = patience{{1, 5 * time.Second}, {3, 2 * time.Second}}
	// A standby may wait for a user lock for ever, on purpose.
	whileQueuing = patience{{3, 2 * time.Second}}
	// A state that we do not know may be work.
	whileUnclear = patience{{1, 30 * time.Second}, {2, 5 * time.Second}, {3, 3 * time.Second}}
	// A long report is no stall; a pile of them is.
	whileWorking = patience{{10, 10 * time.Second}}
)

// workStates are parts of the states in which a thread does its own work. All others count as waiting, so that one we
// have never seen does too.
var workStates = []string{
	"sending data", "executing", "sort", "tmp table", "temp table", "temporary", "updat", "delet", "insert", "searching", "removing",
	"copying", "converting", "statistics", "optimizing", "preparing", "filling", "fulltext", "repair", "enabling keys", "altering",
	"checking table", "checksum", "analyzing", "reading file", "creating", "rollback", "rolling back", "killed",
}

// ownStates are those in which a thread waits for its own client, or because it was told to.
var ownStates = []string{"user sleep", "to net", "from net", "to client", "from client", "waiting for insert"}

// patienceFor returns how long threads in a state may stand; nil for ever.
func patienceFor(p *model.Process) patience {
	has := func(parts []string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return humanize.ContainsFold(p.State, part) })
	}
	phase := PhaseOf(p.State, false)
	switch {
	case DumpsRows(p):
		return nil
	case phase >= PhaseReplicating && phase <= PhaseCommitting: // a large commit takes its time
		return whileUnclear
	case Rests(p.State):
		return nil
	case humanize.ContainsFold(p.State, "waiting"):
		return whileWaiting
	case has(workStates), RunsDDL(p), p.Evaluates():
		return whileWorking
	}
	return whileUnclear
}

// standing is the shortest wait that is looked at.
const standing = time.Second

func stands(p *model.Process, on *model.Sample) bool {
	return p.Time >= standing && p.Active() && !OwnThread(p, on)
}

// Stalls returns the clients of a node that wait, in whatever state, the largest group first. With ahead, it includes
// those that will if they stay as they are for that much longer.
func Stalls(n *model.Node, ahead time.Duration) []Stall {
	for i := range n.Sample.Processes.Rows {
		if stands(&n.Sample.Processes.Rows[i], n.Sample) {
			return stalls(n, factsOf(n).lockWaits(), ahead)
		}
	}
	return nil
}

// crowd collects the clients in one place.
type crowd struct {
	Stall
	patience patience
	members  []member
}

type member struct {
	*model.Process
	waited time.Duration
}

func stalls(n *model.Node, waits []model.LockWait, ahead time.Duration) (out []Stall) {
	index := byWaiter(waits)
	for _, c := range crowds(n, index) {
		if c.keepStalled(ahead) {
			c.findHolder(index)
			out = append(out, c.Stall)
		}
	}
	slices.SortStableFunc(out, func(a, b Stall) int { return cmp.Compare(len(b.Clients), len(a.Clients)) })
	return out
}

func crowds(n *model.Node, waits map[uint64]*model.LockWait) (out []*crowd) {
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !stands(p, n.Sample) {
			continue
		}
		place, waited := placeOf(p, waits[p.ID])
		if place.patience == nil {
			continue
		}
		at := slices.IndexFunc(out, func(c *crowd) bool {
			return c.Lock == place.Lock && c.State == place.State && slices.Equal(c.patience, place.patience)
		})
		if at < 0 {
			at, out = len(out), append(out, &crowd{Stall: place.Stall, patience: place.patience})
		}
		out[at].members = append(out[at].members, member{p, waited})
	}
	return out
}

// placeOf returns the empty crowd that a thread belongs in, and how long it has been there.
func placeOf(p *model.Process, w *model.LockWait) (place crowd, waited time.Duration) {
	switch {
	case w == nil:
		state, _, _ := strings.Cut(p.State, " (") // a seqno follows
		return crowd{Stall: Stall{State: cmp.Or(state, p.Command)}, patience: patienceFor(p)}, p.Time
	case w.Kind == model.LockUser:
		return crowd{Stall: Stall{Lock: w.Kind}, patience: whileQueuing}, p.Time
	}
	return crowd{Stall: Stall{Lock: w.Kind}, patience: whileWaiting}, min(w.Age, p.Time)
}

// keepStalled sorts the clients, and reports whether enough of them have waited long enough.
func (c *crowd) keepStalled(ahead time.Duration) bool {
	slices.SortStableFunc(c.members, func(a, b member) int { return cmp.Compare(b.waited, a.waited) })
	c.Clients, c.Longest = make([]*model.Process, len(c.members)), c.members[0].waited
	for i, m := range c.members {
		c.Clients[i] = m.Process
	}
	for _, limit := range c.patience {
		if len(c.Clients) >= limit.clients && c.members[limit.clients-1].waited+ahead >= limit.wait {
			return true
		}
	}
	return false
}

func (c *crowd) findHolder(waits map[uint64]*model.LockWait) {
	w := waits[c.Clients[0].ID]
	if w == nil {
		return
	}
	named := func(p *model.Process) bool { return waits[p.ID].Blocker == w.Blocker && !waits[p.ID].Inferred }
	if i := slices.IndexFunc(c.Clients, named); i >= 0 { // a cut list has only some of a queue
		w = waits[c.Clients[i].ID]
	}
	elsewhere := func(p *model.Process) bool { return waits[p.ID].Object != w.Object && waits[p.ID].Object != "" }
	if !slices.ContainsFunc(c.Clients, elsewhere) {
		c.Object = w.Object
	}
	for range waits { // bounded, since waits may form a cycle
		c.Holder, c.Inferred = w.Blocker, c.Inferred || w.Inferred
		if w = waits[w.Blocker]; w == nil {
			return
		}
	}
	c.Holder = 0
}

// userLockState is that of a thread in GET_LOCK.
const userLockState = "User lock"

// userLocks finds the waits in GET_LOCK. The holder is known if the statement has the name as a literal, or if only one
// such lock is held.
func (f *waitFinder) userLocks() {
	var held []*model.Lock
	for _, l := range f.known {
		if !l.Pending && strings.HasPrefix(l.Object, "GET_LOCK(") {
			held = append(held, l)
		}
	}
	for _, p := range f.rows {
		if p.State != userLockState {
			continue
		}
		w := model.LockWait{Waiter: p.ID, Kind: model.LockUser, Age: p.Time, Inferred: true}
		named := slices.IndexFunc(held, func(l *model.Lock) bool {
			return strings.Contains(p.Query, strings.TrimSuffix(strings.TrimPrefix(l.Object, "GET_LOCK("), ")"))
		})
		if named >= 0 || len(held) == 1 {
			l := held[max(named, 0)]
			w.Blocker, w.Object, w.Inferred = l.Thread, l.Object, named < 0
		}
		f.add(w)
	}
}
