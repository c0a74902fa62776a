package service

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// hostRow defines an operation on a node's host: its texts, preconditions, tasks and verification.
type hostRow struct {
	id    string // in the audit log
	name  string // in a menu: "Start"
	about string // one-line description
	title string // of a plan; {node} is filled in
	level actions.Level
	does  effect.Effect // its guards follow from this
	// dangerous, if set and true, raises the level to LevelCluster.
	dangerous func(*hostCase) bool
	// checks are what only this operation needs before its first task. The guards follow them, and then lastChecks.
	checks, lastChecks []hostCheck
	tasks              []task   // run in order
	prepares           []change // what the tasks change for the start
	// describe adds the effects, and the risks with the worst first. An operation that cannot hurt has no risks.
	describe func(*hostCase, *actions.Plan)
	unknowns []string
	verify   string
	undo     string
	// allHosts rereads every node's host before each task, not just this node's.
	allHosts   bool
	concurrent bool // see actions.Action
	replaces   bool // an SST replaces the node's data
	copies     bool // the first task keeps a copy of that
	drains     bool // the first task takes the node out at the load balancers
	recovers   bool // the first task recovers the position for a start
}

// task is one step of a row: one command, or several that belong together.
type task struct {
	// lines returns the command lines to show.
	lines func(*hostCase) ([]string, error)
	about string
	// checks run before this task. The first task uses the row's instead.
	checks []hostCheck
	run    func(ctx context.Context, w *hostWork) error
	// verify looks for the effect in the newest data. It is nil if run has seen that itself, and sets the result.
	verify  func(*hostCase) (actions.Stage, string)
	timeout time.Duration // for verify; the runner's if 0
	// cancellable marks a long task that cancelling interrupts.
	cancellable bool
	starts      bool // it starts the server
	joins       bool // it is the ordinary start of a stopped server
}

// hostRows lists every operation in menu order.
var hostRows = slices.Concat(serviceRows, fileRows, bootstrapRows)

// allRows also has those that no menu shows.
var allRows = slices.Concat(hostRows, []*hostRow{liftRow}, keptCopyRows)

func hostRowOf(id string) *hostRow {
	return lists.Find(allRows, func(r *hostRow) bool { return r.id == id })
}

// IsAction reports whether an action is an operation on a host.
func IsAction(id string) bool { return hostRowOf(id) != nil }

// The operations on hosts.
const (
	Start   = "start"
	Stop    = "service-stop" // through the service; "stop" is the one over SQL
	Restart = "restart"
	Upgrade = "upgrade"
	Kill    = "service-kill"

	RecoverPosition  = "recover-position"
	MarkSafe         = "mark-safe"
	CopyData         = "copy-data"
	ForceSST         = "force-sst"
	ForceSSTWithCopy = "force-sst-copy"
	ForceSSTAnew     = "force-sst-anew" // where the old files keep the server from starting
	ClearLeftovers   = "clear-leftovers"

	Bootstrap        = "bootstrap"
	MarkAndBootstrap = "mark-bootstrap"

	Hold     = "hold"
	LiftHold = "lift-hold"
)

// hostSubject is what a plan for a node's host works on.
type hostSubject struct {
	row     *hostRow
	order   actions.HostOrder
	before  *model.Node // when the plan was first made
	outside []string    // see actions.Plan
	members []string    // the IDs of the other nodes that were in a Primary Component then
	stamp   string      // planning time, used in the names of backups
	// announcedSST is set if the plan has said from the start that its node may get an SST.
	announcedSST bool
	byBackup     bool // that SST uses BackupMethod, and not the configured one
	moves        bool // the copy is made by renaming, which leaves the node without its data
	// noCopy is the failed check for which an ordinary start keeps no copy, or nil.
	noCopy *actions.Check
	// settings are those that a restart changes. Only its run uses them.
	settings actions.SettingChanges

	mutex       sync.Mutex
	readings    map[string]*inventory.Reading // the newest, by node
	initial     *inventory.Reading            // of the node, when the plan was first made
	begun       bool                          // a task has started
	joinsGroup  bool                          // that task has started the server to join a Primary Component
	trouble     string                        // what the watch of that task has found
	startedAt   time.Time                     // when the last command started
	failure     string                        // the last command's error
	mayStillRun bool                          // despite that error
	output      []string                      // the tail of its output
	evidence    string                        // what a result adds about the evidence of a hang
	locks       map[string]*operations.Lock   // those that the run holds, by node
}

func (h *hostSubject) Reading(id string) *inventory.Reading {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.readings[id]
}

func (h *hostSubject) addReadings(readings ...*inventory.Reading) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	for _, r := range readings {
		h.readings[r.Node] = h.withoutOwnLock(r).CarryOver(h.readings[r.Node])
	}
}

// running reports whether a task has started. From then on, the host is reread before each.
func (h *hostSubject) running() bool {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.begun
}

// hostCase is the input to a row's checks: a node, its snapshot and the host readings.
type hostCase struct {
	*nodes.Case
	node      *model.Node
	before    *model.Node // when the plan was first made
	declared  []string    // phrases typed to override preconditions
	startedAt time.Time   // when the last command started; only newer data verifies it
	subject   *hostSubject
	hosts     *inventory.Hosts
	task      int             // the next one to run
	arrival   actions.Arrival // set once a started node is Synced
}

// reading returns the node's own reading, or nil.
func (c *hostCase) reading() *inventory.Reading { return c.subject.Reading(c.node.ID) }

// state is valid only once hostRead is met.
func (c *hostCase) state() *host.State { return c.reading().State }

func init() {
	for _, r := range allRows {
		actions.Register(&actions.Action{
			ID: r.id, Replan: replan, Execute: execute, Verify: verify, Release: unlock,
			Exclusive: true, Concurrent: r.concurrent,
		})
	}
}
