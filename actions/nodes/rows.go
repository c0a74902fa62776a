package nodes

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// nodeRow declares one action on a node: its texts, statements, preconditions and verification.
type nodeRow struct {
	id    string // in the audit log, and in model.Finding.Action
	name  string // in a menu: "Desync"
	about string // what it does and what for, in one line
	title string // of a plan; {node} and {value} are filled in
	level actions.Level
	does  effect.Effect // its guards follow from this
	// flavours limits the action to some servers; nil means all.
	flavours []model.Flavour
	// needsLinks limits the action to replicas. allowsPlain extends it to servers without Galera, and onlyPlain limits
	// it to them.
	needsLinks, allowsPlain, onlyPlain bool
	ask                                *question       // the input it needs, if any
	statements                         []statementSpec // what is sent, in this order
	checks                             []Check         // what only this action needs
	// risks say what is lost or at risk, the worst first, and effects say the rest. An action that cannot hurt has
	// no risks.
	risks, effects func(*Case) []string
	// unknownRisks are the unknowns on which the decision depends. They stand before the other risks.
	unknownRisks, unknowns []string
	verify                 string
	// checkEffect looks for the effect in a newer snapshot. If nil, the new values of the settings are enough.
	checkEffect      func(*Case) (actions.Stage, string)
	verifyTimeout    time.Duration // 0: the runner's default
	statementTimeout time.Duration // 0: the default
	// opposite is the ID of the action that undoes this one, given the old value if it takes one. If there is none,
	// undo describes the alternative.
	opposite string
	undo     string
	// undoWith returns the undo action and its value, if they depend on how far the run got.
	undoWith func(*Case) (id, value string)
	// atBalancers makes it an action that goes through the load balancers, and adds what depends on them to the plan.
	atBalancers func(*rowCase, *actions.Plan)
	// run, if set, takes the place of sending the statements, and returns a final outcome.
	run func(context.Context, *actions.Run, *Case, *actions.Link) actions.Outcome
	// What to reread just before running, besides this node: all nodes, the members of the last Primary Component, and
	// the start of the new source's binary log.
	rereadAll, rereadMembers, rereadLogs bool
}

// statementSpec declares one statement of an action.
type statementSpec struct {
	flavours []model.Flavour // nil: all
	setting  setting
	to       string // the new value; "" means the user's input
	sql      string // a literal statement, instead of a setting
	// compute derives the new value from the case.
	compute func(*Case) string
	// script returns statements to run in one session, instead of a setting.
	script func(*Case) []string
	// checkEffect verifies this statement alone, against freshly read servers. If nil, the row's is used.
	checkEffect func(*Case) (actions.Stage, string)
	// isCommand marks a one-off command, which has no value to compare or read back.
	isCommand bool
	// runOn returns the nodes to send the statement to, instead of the node itself.
	runOn func(*Case) []*model.Node
	// when limits the statement to some cases; nil means all.
	when func(*Case) bool
	// needsNoSender holds the statement back while a load balancer may send the node clients.
	needsNoSender bool
	// isSignal marks the setting that makes health checks take the node out.
	isSignal bool
}

// applies reports whether the statement is for this server and case.
func (t *statementSpec) applies(c *Case) bool {
	if c.node.Sample == nil || (t.flavours != nil && !slices.Contains(t.flavours, c.node.Sample.Server.Flavour)) {
		return false
	}
	return t.when == nil || t.when(c)
}

// nodeSection is a group of related actions.
type nodeSection struct {
	name string // the heading in the menu
	rows []*nodeRow
}

// nodeSections lists every action on a node, in menu order.
var nodeSections = []nodeSection{
	{"Flow control", desyncRows},
	{"Clients", slices.Concat(drainRows, traceRows, lockRows)},
	{"Settings", tuningRows},
	{"Replication", slices.Concat(replicationRows, threadRows, moveRows, endRows, skipRows)},
	{"Membership", slices.Concat(reconnectRows, evictRows, stopRows)},
	{"Primary Component", primaryRows},
}

// nodeRows are the rows of all sections.
var nodeRows = allNodeRows()

func allNodeRows() []*nodeRow {
	var out []*nodeRow
	for _, s := range nodeSections {
		out = append(out, s.rows...)
	}
	return out
}

func rowOf(id string) *nodeRow {
	return lists.Find(nodeRows, func(r *nodeRow) bool { return r.id == id })
}

// nodeSubject is the Subject of a plan for a node.
type nodeSubject struct {
	row   *nodeRow
	node  string // ID
	value string // what was typed
	// targets holds the settings as they were when the plan was first made. Steps refer to them by index.
	targets    []nodeTarget
	leftOut    []nodeTarget         // those that had their value already
	before     *model.Node          // when the plan was first made
	peers      string               // the other nodes of its component then
	sentAt     time.Time            // when the last statement was sent
	answeredAt time.Time            // when it was answered
	readings   []*inventory.Reading // recent readings of the members' hosts
	// readBack holds nodes as they were reread after a change, because snapshots refresh settings only occasionally.
	readBack map[string]*model.Node
	drain    drainState
}

// nodeTarget is one statement on one node.
type nodeTarget struct {
	spec     *statementSpec
	node     string // ID
	was      string // the old value; "" for a command
	to       string
	script   []string      // the statements of a script
	balancer *traffic.Step // if it goes to a load balancer instead
}

// rowCase is a Case together with the action being planned.
type rowCase struct {
	*Case
	row *nodeRow
}

func init() {
	for _, r := range nodeRows {
		actions.Register(&actions.Action{ID: r.id, Replan: replan, PlanAfresh: planAfresh, Undo: undo, Execute: execute, Verify: verify})
	}
}
