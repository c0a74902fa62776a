package threads

import (
	"cmp"
	"math"
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// flowRoot stands for the thread of a node that pauses the group, if no single thread is known to be the cause.
const flowRoot = math.MaxUint64

// WaitsForGroup reports whether a client waits for flow control, for certification, or for its turn in the total order.
func (t *Thread) WaitsForGroup() bool {
	phase := t.Phase()
	if phase >= PhaseIsolation && phase <= PhaseCertifying {
		return true
	}
	return t.Time >= standing && MayCertify(t.Node.Sample, t.Process)
}

// groupCause is what the commits of a node wait for.
type groupCause struct {
	ThreadKey
	kind   model.LockKind
	object string
}

// linkGroupWaits puts the clients that wait for Galera behind the schema change or the node that holds them up.
func (f *forest) linkGroupWaits(s *model.Snapshot) {
	keys, causes := sortedKeys(f, f.threads), map[string]*groupCause{}
	var changes []*Thread
	for _, k := range keys {
		if ChangesSchema(f.threads[k].Process) {
			changes = append(changes, f.threads[k])
		}
	}
	for id, place := range f.places {
		causes[id] = cmp.Or(changeOn(s, changes, s.Nodes[place]), pauseOf(s, changes, s.Nodes[place]))
	}
	for _, k := range keys {
		t, cause := f.threads[k], causes[k.Node]
		if cause == nil || !t.Active() || !t.WaitsForGroup() {
			continue
		}
		if f.hasBlocker(k) || f.leadsTo(cause.ThreadKey, k) {
			continue
		}
		f.parent[k] = cause.ThreadKey
		f.waits[k] = &model.LockWait{Waiter: k.Thread, Kind: cause.kind, Object: cause.object, Age: t.Time, Inferred: true}
	}
}

// hasBlocker reports whether more is known of a thread's wait than that an applier runs a schema change.
func (f *forest) hasBlocker(k ThreadKey) bool {
	w := f.waits[k]
	if w == nil || w.Blocker == 0 {
		return false
	}
	return w.Kind != model.LockTOI || f.waits[f.parent[k]] != nil
}

// leadsTo reports whether a thread is another, or waits for it. An inferred wait must not make up a deadlock.
func (f *forest) leadsTo(from, to ThreadKey) bool {
	for steps := len(f.waits); steps > 0 && from != to && f.waits[from] != nil; steps-- {
		from = f.parent[from]
	}
	return from == to
}

// changeOn returns the schema change that keeps a node from committing: its thread there if that waits for a lock,
// and otherwise the client that has sent it.
func changeOn(s *model.Snapshot, changes []*Thread, n *model.Node) *groupCause {
	if changes == nil {
		return nil
	}
	var oldest *Thread
	runs, blocked := RunningDDL(n) != nil, BlockedChange(s, n)
	for _, t := range changes {
		hasTurn := t.Process == blocked || WaitsForLock(t.Process) || (runs && !WaitsForTOI(t.Process))
		if t.Node == n && hasTurn && (oldest == nil || t.Time > oldest.Time) {
			oldest = t
		}
	}
	if oldest == nil {
		return nil
	}
	sent := func(t *Thread) bool {
		return t.Active() && !WaitsForTOI(t.Process) && SameStatement(t.Query, oldest.Query)
	}
	if oldest.System() && !WaitsForLock(oldest.Process) {
		oldest = cmp.Or(lists.Find(changes, sent), oldest)
	}
	return &groupCause{oldest.Key(), model.LockTOI, first(Tables(oldest.Process))}
}

// pauseOf returns who pauses a node's writers, as the verdict names it, or nil.
func pauseOf(s *model.Snapshot, changes []*Thread, n *model.Node) *groupCause {
	if s.Flow == nil || !slices.ContainsFunc(s.Flow.Nodes, func(f model.FlowNode) bool { return f.ID == n.ID }) {
		return nil
	}
	sender := &s.Flow.Nodes[0]
	culprit := s.Node(sender.ID)
	if sender.Brake == "" || culprit == nil || !culprit.Up() {
		return nil
	}
	if change := changeOn(s, changes, culprit); change != nil {
		return change
	}
	thread := cmp.Or(sender.Holder, flowRoot)
	locked := func(p model.Process) bool { return p.System() && WaitsForLock(&p) }
	if at := slices.IndexFunc(culprit.Sample.Processes.Rows, locked); at >= 0 && sender.Holder == 0 {
		thread = culprit.Sample.Processes.Rows[at].ID
	}
	return &groupCause{ThreadKey: ThreadKey{sender.ID, thread}, kind: model.LockFlow}
}
