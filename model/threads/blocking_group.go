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
	thread *vertex
	kind   model.LockKind
	object string
}

// linkGroupWaits puts the clients that wait for Galera behind the schema change or the node that holds them up.
func (f *forest) linkGroupWaits() {
	pause, causes := f.pause(), map[*model.Node]*groupCause{}
	for n := range f.byID {
		causes[n] = f.changeOn(n)
		takesPart := func(in model.FlowNode) bool { return in.ID == n.ID }
		if causes[n] == nil && pause != nil && slices.ContainsFunc(f.snapshot.Flow.Nodes, takesPart) {
			causes[n] = pause
		}
	}
	waits := make([]model.LockWait, len(f.all))
	for i, v := range f.all {
		cause := causes[v.Node]
		if cause == nil || !v.Active() || !v.WaitsForGroup() {
			continue
		}
		if v.hasBlocker() || f.leadsTo(cause.thread, v) {
			continue
		}
		waits[i] = model.LockWait{Waiter: v.ID, Kind: cause.kind, Object: cause.object, Age: v.Time, Inferred: true}
		v.Wait, v.blocker = &waits[i], cause.thread
	}
}

// linkBlockedChanges corrects the wait of a schema change that has its turn, but shows that it waits for it. It waits
// for LOCK TABLES on its own node, perhaps of a session whose next change is queued behind it.
func (f *forest) linkBlockedChanges() {
	for n, byID := range f.byID {
		change := BlockedChange(f.snapshot, n)
		if change == nil || !WaitsForTOI(change) {
			continue
		}
		v := byID[change.ID]
		if v.Wait == nil || v.Wait.Blocker != 0 {
			continue
		}
		v.Wait = new(*v.Wait)
		v.Wait.Kind = model.LockTable
		if queued := queuedChange(n); queued != nil && queued != change {
			holder := byID[queued.ID]
			v.Wait.Blocker, v.Wait.Guessed, v.blocker = queued.ID, true, holder
			holder.Wait = &model.LockWait{
				Waiter: queued.ID, Blocker: change.ID, Kind: model.LockTOI, Age: queued.Time, Inferred: true,
			}
			holder.blocker = v
		}
	}
}

// hasBlocker reports whether more is known of a thread's wait than that an applier runs a schema change.
func (v *vertex) hasBlocker() bool {
	if v.Wait == nil || v.Wait.Blocker == 0 {
		return false
	}
	return v.Wait.Kind != model.LockTOI || v.blocker.Wait != nil
}

// leadsTo reports whether a thread is another, or waits for it. An inferred wait must not make up a deadlock.
func (f *forest) leadsTo(from, to *vertex) bool {
	for steps := len(f.all); steps > 0 && from != to && from.blocker != nil; steps-- {
		from = from.blocker
	}
	return from == to
}

// changeOn returns the schema change that keeps a node from committing: its thread there if that waits for a lock,
// and otherwise the client that has sent it.
func (f *forest) changeOn(n *model.Node) *groupCause {
	if f.changes == nil {
		return nil
	}
	var oldest *vertex
	runs, blocked := RunningDDL(n) != nil, BlockedChange(f.snapshot, n)
	for _, v := range f.changes {
		if v.Node != n || !ChangesSchema(v.Process) {
			continue
		}
		hasTurn := v.Process == blocked || WaitsForLock(v.Process) || (runs && !WaitsForTOI(v.Process))
		if hasTurn && (oldest == nil || v.Time > oldest.Time) {
			oldest = v
		}
	}
	if oldest == nil {
		return nil
	}
	sent := func(v *vertex) bool {
		return v.Active() && !WaitsForTOI(v.Process) && SameStatement(v.Query, oldest.Query)
	}
	if oldest.System() && !WaitsForLock(oldest.Process) {
		oldest = cmp.Or(lists.Find(f.changes, sent), oldest)
	}
	return &groupCause{oldest, model.LockTOI, first(Tables(oldest.Process))}
}

// pause returns who pauses the writers, as the verdict names it, or nil.
func (f *forest) pause() *groupCause {
	flow := f.snapshot.Flow
	if flow == nil || len(flow.Nodes) == 0 {
		return nil
	}
	sender := &flow.Nodes[0]
	culprit := f.snapshot.Node(sender.ID)
	if sender.Brake == "" || culprit == nil || !culprit.Up() {
		return nil
	}
	if change := f.changeOn(culprit); change != nil {
		return change
	}
	return &groupCause{thread: f.brakeOn(culprit, sender.Holder), kind: model.LockFlow}
}

// brakeOn returns the thread that keeps a node from applying: the holder of a lock, if that is known, or else an
// applier that waits for one. An applier has no default schema, so its own wait often lacks the holder until here.
func (f *forest) brakeOn(n *model.Node, holder uint64) *vertex {
	brake := f.thread(n, cmp.Or(holder, flowRoot))
	for _, v := range f.all {
		if v.Node != n || !v.System() || !WaitsForLock(v.Process) {
			continue
		}
		if holder == 0 {
			return v
		}
		if v.Wait != nil && v.Wait.Blocker == 0 && !f.leadsTo(brake, v) {
			wait := *v.Wait
			wait.Blocker, wait.Inferred = holder, true
			v.Wait, v.blocker = &wait, brake
		}
	}
	return brake
}
