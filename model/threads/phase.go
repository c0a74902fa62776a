package threads

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Phase is a thread's stage in replicating or applying a write-set.
type Phase uint8

// The phases, in order.
const (
	PhaseNone Phase = iota // the state is unrelated to replication
	PhaseIsolation
	PhaseTOI
	PhaseFlow
	PhaseReplicating
	PhaseCertifying
	PhaseCommitting
	PhaseReplaying
	PhaseRollingBack
	PhaseApplying
	PhaseApplied
	PhaseStandby
	PhaseLocked // an applier blocked by a client's lock
)

var phaseWords = [...]string{
	"", "waits for its turn in TOI", "waits for DDL", "held by flow control", "sending write-set",
	"certifying", "committing", "replaying", "rolling back", "applying", "applied", "waits for work",
	"waits for a client's lock",
}

// String is the phase in words, "" for none.
func (p Phase) String() string { return phaseWords[p] }

// phases maps thread states to phases: MariaDB's first, then PXC's and MySQL's. The first case-insensitive substring
// match wins, since states may embed seqnos. The texts are the servers' stage names (PSI_stage_info) and the states set
// around provider calls.
var phases = []struct {
	text   string
	phase  Phase
	system bool // system threads only
}{
	{text: "waiting for flow control", phase: PhaseFlow},
	{text: "wsrep: initiating replication for write set", phase: PhaseReplicating},
	{text: "waiting for toi", phase: PhaseTOI},
	{text: "waiting to execute in isolation", phase: PhaseIsolation},
	{text: acquiresIsolation, phase: PhaseIsolation},
	{text: "wsrep: initiating toi", phase: PhaseIsolation},
	{text: "wsrep: preparing for to isolation", phase: PhaseIsolation},
	{text: "waiting for certification", phase: PhaseCertifying},
	{text: "replicating and certifying write set", phase: PhaseCertifying},
	{text: "wsrep: in pre-commit stage", phase: PhaseCertifying},
	{text: "wsrep: initiating pre-commit", phase: PhaseReplicating},
	{text: "replicating commit", phase: PhaseReplicating},
	{text: "pre-commit/certification passed", phase: PhaseCommitting},
	{text: "replicated and certified", phase: PhaseCommitting},
	{text: "wsrep: preparing for commit", phase: PhaseCommitting},
	{text: "waiting for handler commit", phase: PhaseCommitting},
	{text: "waiting for prior transaction to commit", phase: PhaseCommitting},
	{text: "replaying", phase: PhaseReplaying},
	{text: "wsrep: in rollback thread", phase: PhaseStandby, system: true},
	{text: "rollbacker idle", phase: PhaseStandby, system: true},
	{text: "aborter idle", phase: PhaseStandby, system: true},
	{text: "applier idle", phase: PhaseStandby, system: true},
	{text: "innobase_commit_low (-1)", phase: PhaseStandby, system: true}, // PXC: it has had no write-set yet
	{text: "closing tables", phase: PhaseStandby, system: true},           // MariaDB 10.5: the last it got was a change of membership
	{text: "aborter active", phase: PhaseRollingBack, system: true},
	{text: "rolling back", phase: PhaseRollingBack},
	{text: "rollback", phase: PhaseRollingBack},
	{text: "after apply log event", phase: PhaseApplied, system: true}, // MariaDB 10.5: the last it applied was a schema change
	{text: "applier committed", phase: PhaseApplied, system: true},
	{text: "committed write set", phase: PhaseApplied, system: true},
	{text: "applied write set", phase: PhaseApplied, system: true},
	{text: "wsrep: applied", phase: PhaseApplied, system: true},
	{text: "wsrep: rolled back", phase: PhaseApplied, system: true},
	{text: "wsrep: applying", phase: PhaseApplying, system: true},
	{text: "wsrep: writing rows", phase: PhaseApplying, system: true},
	{text: "wsrep: updating rows", phase: PhaseApplying, system: true},
	{text: "wsrep: deleting rows", phase: PhaseApplying, system: true},
	{text: "applying batch of row changes", phase: PhaseApplying, system: true},
	{text: "applying write", phase: PhaseApplying, system: true},
	{text: "_rows_log_event::", phase: PhaseApplying, system: true},
	{text: "for write-set (", phase: PhaseApplying, system: true}, // PXC: updating row for write-set (12)
	{text: "wsrep: committing", phase: PhaseCommitting},
	{text: "committing", phase: PhaseCommitting},
}

// commits must match exactly: the words also occur in other states.
var commits = []string{commitState, "commit", "Committing"}

// certifyState is where a client of MariaDB waits for the group.
const certifyState = "Waiting for certification"

// commitState is where a client of MariaDB before 10.7 waits for the group too: it has no states for that.
const commitState = "Commit"

// MayCertify reports whether a client may be waiting for the group in its commit, on a server that does not say so.
func MayCertify(on *model.Sample, p *model.Process) bool {
	old := on != nil && on.Server.Flavour == model.FlavourMariaDB && on.Server.Release < 100700
	return old && p.State == commitState && !p.System()
}

// Phase interprets the thread's state. No server reports flow control reliably: paused clients show "Waiting for
// certification" on MariaDB, and that they are replicating on PXC. On a node that is or was recently paused, these
// states count as flow control, unless Wait has another cause: a schema change or a lock fills the queues too.
func (t *Thread) Phase() Phase {
	if appliesIsolated(t.Process) {
		return PhaseLocked
	}
	p := PhaseOf(t.State, t.System())
	if p == PhaseCertifying && IsApplier(t.Process) { // it commits, or waits for its turn to; flow control never holds it
		return PhaseCommitting
	}
	if p == PhaseCertifying || p == PhaseReplicating || MayCertify(t.Node.Sample, t.Process) {
		return cmp.Or(t.heldBy(), p)
	}
	return p
}

// heldBy returns what holds up a client's commit, or PhaseNone if no phase names that.
func (t *Thread) heldBy() Phase {
	const much = 0.1
	if t.Wait == nil || t.Wait.Kind == model.LockUnknown {
		if t.Node.Status().FCActive == model.On || t.Node.Rates.Paused.V >= much {
			return PhaseFlow
		}
		return PhaseNone
	}
	switch t.Wait.Kind {
	case model.LockFlow:
		return PhaseFlow
	case model.LockTOI:
		return PhaseTOI
	}
	return PhaseNone
}

// Certifies reports whether a thread's commit waits for the provider: for flow control, its verdict or its turn.
func Certifies(p *model.Process) bool { return PhaseOf(p.State, p.System()) == PhaseCertifying }

// longestState is the width of the process list's state column. It bounds the cost of a hostile server's answer.
const longestState = 64

// PhaseOf reads the phase from what a process list says.
func PhaseOf(state string, system bool) Phase {
	switch state {
	case "":
		return PhaseNone
	case certifyState: // in a stall, thousands of threads have it, and each is asked about a dozen times a tick
		return PhaseCertifying
	}
	state = state[:min(len(state), longestState)]
	if slices.Contains(commits, state) {
		return PhaseCommitting
	}
	for i := range phases {
		if p := &phases[i]; (system || !p.system) && humanize.ContainsFold(state, p.text) {
			return p.phase
		}
	}
	return PhaseNone
}
