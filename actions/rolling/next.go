package rolling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// Kind is the kind of a move.
type Kind int

// The kinds of moves.
const (
	Wait     Kind = iota // nothing to do yet; Why says what it waits for
	Act                  // Plan is to be run
	Stopped              // needs the operator: paused, or a step failed
	Refused              // it cannot continue as ordered
	Finished             // all nodes were restarted, or it was aborted
)

const (
	codeAborted   = "aborted"
	codeCompleted = "completed"
	codeDiverged  = "diverged"
	codeSettling  = "settling"
	codeStalled   = "clients-stalled"
	codeSSTRisk   = "sst-risk"
)

const whyDiverged = "the data of the members has diverged: a node that is stopped now may not rejoin by IST"

// Move is the next thing to do.
type Move struct {
	Kind Kind
	Code string        // identifies the reason; "" for Act
	Node string        // name of the current node, if any
	Plan *actions.Plan // set for Act
	Why  string        // for display
	Done []Outcome     // the nodes already restarted
	Left []string      // names of the remaining nodes, the current one first
	// Recover is set if the obstacle calls for a recovery: R in the console, or galeratop recover.
	Recover bool
	// Attempt is the failed start that has stopped the procedure, or nil. To continue is to say that its cause is mended.
	Attempt *actions.Attempt
	// Waiver is what the operator may declare instead of waiting, or nil.
	Waiver *actions.Waiver

	maySST   bool     // the restart was confirmed with ISTs, so this start needs a confirmation of its own
	standing []string // what stays out of service if it goes no further
	undo     *Move    // the next move to take that back, or nil
	// result is what else the end has to say, and unexpected are the settings that are not as foreseen.
	result     string
	unexpected []string
}

// Outcome is how a restarted node came back.
type Outcome struct {
	Node string // its name
	Came actions.Arrival
	Text string // for display: "it rejoined by IST"
}

func (o Outcome) String() string { return o.Node + ": " + o.Text }

// View is the input of Next.
type View struct {
	Snapshot *model.Snapshot
	Session  actions.Session
	History  *actions.History // of the journal
	Now      time.Time
	Hosts    *inventory.Hosts
	Readings []*inventory.Reading
	Others   *actions.Others
	Attempts map[string]*actions.Attempt // the runner's
	Logs     map[string]*splitbrain.Log  // the runner's
	Mended   string                      // ID of the failed start after which the operator said to continue
	Declared []string                    // the phrases that the operator has typed

	copies   alter.Copies  // the table of an index change
	atOnce   *alter.AtOnce // nil if there is no forecast
	onlooker bool          // the procedure was not confirmed in this process
}

// Next returns the next move of a procedure.
func Next(v *View, p *actions.Procedure) Move {
	o, err := OrderOf(p)
	if err != nil {
		return Move{Kind: Refused, Code: "bad-order", Why: err.Error()}
	}
	t := &progress{View: v, procedure: p, order: o}
	t.partition()
	m := t.move()
	if a := t.unmended(); a != nil && m.Kind != Finished && m.Kind != Refused {
		m = Move{Kind: Stopped, Code: service.CodeStartFailed, Node: t.member.Name, Attempt: a}
		m.Why = "The start of " + t.member.Name + " failed: " + a.Cause()
	}
	if back := t.needed(); back != nil && back.Kind == Act { // ahead of every wait, refusal and end
		m = *back
	}
	m.standing, m.undo = t.standing()
	if ends := m.Kind == Finished || m.Kind == Stopped || m.Kind == Refused; ends && len(m.standing) > 0 {
		m.Why = humanize.Join(append([]string{m.Why}, m.standing...)...)
	}
	m.Done, m.Left = t.done, t.left
	return m
}

// progress is the state of a procedure, derived from the journal.
type progress struct {
	*View
	procedure *actions.Procedure
	order     *Order
	runs      []actions.PastRun // of the procedure
	done      []Outcome
	left      []string
	member    Member      // the current member
	node      *model.Node // its node; nil if none is left or it is not in the snapshot
	last      *actions.PastRun
	urgent    bool // clients need the node
}

// partition splits the members into done and remaining.
func (t *progress) partition() {
	for i := range t.History.Runs {
		if r := &t.History.Runs[i]; r.Part == t.procedure.ID {
			t.runs = append(t.runs, *r)
		}
	}
	if len(t.runs) > 0 {
		t.last = &t.runs[len(t.runs)-1]
	}
	for _, member := range t.order.Nodes {
		if came, how, back := t.isBack(member); back {
			t.done = append(t.done, Outcome{member.Name, came, how})
			continue
		}
		t.left = append(t.left, member.Name)
		if len(t.left) == 1 {
			t.member, t.node = member, member.in(t.Snapshot)
		}
	}
}

// runsOf returns a member's runs of the given actions, newest last. A console started while the server was down knows
// it only by its address.
func (t *progress) runsOf(m Member, ids ...string) []actions.PastRun {
	return slices.DeleteFunc(slices.Clone(t.runs), func(r actions.PastRun) bool {
		return !slices.Contains(ids, r.Action) || len(r.Steps) == 0 || !r.Steps[0].RanOn(m.Name, m.Address)
	})
}

// isBack reports whether a node was stopped and started since the procedure began, according to the journal or, if that
// was interrupted, to the server's uptime.
func (t *progress) isBack(m Member) (came actions.Arrival, how string, back bool) {
	if x := t.order.Index; x != nil {
		n := m.in(t.Snapshot)
		if n != nil && t.passesOver(n) {
			return "", "is down, and gets the change when it rejoins", true
		}
		return "", "has the change", n != nil && t.copies.Has(n.ID, x.IndexChange)
	}
	stops, starts := t.runsOf(m, service.Stop), t.runsOf(m, service.Start)
	if len(stops) == 0 || (t.order.Upgrade && !t.wasUpgraded(m)) {
		return "", "", false
	}
	stop := stops[len(stops)-1]
	if len(starts) > 0 && starts[len(starts)-1].Stage == actions.Done.String() && starts[len(starts)-1].Began.After(stop.Began) {
		return starts[len(starts)-1].Came, starts[len(starts)-1].Text, true
	}
	n := m.in(t.Snapshot)
	if n == nil || !n.Synced() || !t.startedAfter(n, stop.Began) {
		return "", "", false
	}
	return "", "The node is Synced. How it rejoined was not observed.", true
}

func (t *progress) startedAfter(n *model.Node, moment time.Time) bool {
	up := n.Status().Uptime
	return up.Known && n.Sample.At.Add(-time.Duration(up.V)*time.Second).After(moment)
}

func (t *progress) wasUpgraded(m Member) bool {
	return slices.ContainsFunc(t.runsOf(m, service.Upgrade), func(r actions.PastRun) bool { return r.Stage == actions.Done.String() })
}

func (t *progress) move() Move {
	switch t.procedure.State {
	case Aborted:
		return Move{Kind: Finished, Code: codeAborted, Why: "aborted; " + t.remaining()}
	case Paused:
		return Move{Kind: Stopped, Code: "paused", Why: "paused; " + t.remaining()}
	}
	if t.order.Index != nil {
		return t.indexMove()
	}
	if m := t.giveBack(); m != nil {
		return *m
	}
	if m := t.reverted(); m != nil {
		return *m
	}
	if len(t.left) == 0 {
		return t.allRestarted()
	}
	if t.Session.ReadOnly {
		return Move{Kind: Refused, Code: "plan-refused", Node: t.left[0], Why: actions.ReadOnly}
	}
	if m, refused := t.besideManager(); refused {
		return m
	}
	if t.order.Upgrade && len(t.Hosts.Custom[operations.Upgrade]) == 0 {
		return Move{Kind: Refused, Code: "no-upgrade-command", Node: t.left[0], Why: "no upgrade command is configured: set upgrade under the cluster's service in config.toml"}
	}
	if t.node == nil {
		return Move{Kind: Refused, Code: actions.CodeNodeGone, Node: t.left[0], Why: t.left[0] + " is no longer on the screen"}
	}
	if t.mustRestore() {
		return t.fileAction(variables.RestoreFile)
	}
	if m := t.heldUp(); m != nil {
		return *m
	}
	if t.isDown() {
		return t.bringUp()
	}
	return t.takeDown()
}

func (t *progress) allRestarted() Move {
	why := "all nodes have been restarted"
	if len(t.order.Nodes) < len(t.Snapshot.Members().Nodes) && t.order.Setting != nil {
		why = "the restart is finished"
	}
	if stall := t.stallSince(t.procedure.At); stall != "" {
		why += ", but clients have stalled: " + stall
	}
	return t.withSettings(t.whenQuiet(Move{Kind: Finished, Code: codeCompleted, Why: why}))
}

// heldUp returns the move if a step has failed, or another console is at work; else nil.
func (t *progress) heldUp() *Move {
	if t.last != nil && t.hasFailed(t.last) {
		return &Move{Kind: Stopped, Code: "step-failed", Node: t.member.Name, Why: failureText(t.last)}
	}
	if t.Others != nil && len(t.Others.Busy) > 0 {
		return new(t.wait("busy", strings.Join(t.Others.Busy, "; ")))
	}
	return nil
}

// remaining says how far the restart has come.
func (t *progress) remaining() string {
	do, done := t.order.verb()
	if len(t.left) == 0 {
		return "all nodes have been " + done
	}
	return "still to " + do + ": " + humanize.And(t.left)
}

// hasFailed reports whether a step failed since the operator last resumed.
func (t *progress) hasFailed(r *actions.PastRun) bool {
	return r.Ended && r.Stage != actions.Done.String() && !r.Began.Before(t.procedure.At)
}

func failureText(r *actions.PastRun) string {
	return humanize.Join(fmt.Sprintf("%q did not succeed.", r.Title), r.Text, "Check it, then continue.")
}

func (t *progress) wait(code, why string) Move {
	return Move{Kind: Wait, Code: code, Node: t.member.Name, Why: why}
}

// waitForRecovery waits on a problem that will not clear by itself.
func (t *progress) waitForRecovery(code, why string) Move {
	const advice = ". If this persists, press R in the console or run galeratop recover. This continues afterwards"
	m := t.wait(code, why+advice)
	m.Recover = true
	return m
}

// isDown reports whether the node was stopped by this procedure and does not
// answer.
func (t *progress) isDown() bool { return !t.node.Up() && len(t.runsOf(t.member, service.Stop)) > 0 }

// unmended returns the failed start of the current node, unless the operator has continued since. The upgrade comes first:
// it may be the cure.
func (t *progress) unmended() *actions.Attempt {
	if t.node == nil || !t.isDown() || t.order.Upgrade && !t.wasUpgraded(t.member) {
		return nil
	}
	if t.mustRestore() || t.isRestored() {
		return nil
	}
	if a := service.Unmended(t.Snapshot, t.hostOrder(service.Start)); a != nil && a.ID != t.Mended {
		return a
	}
	return nil
}

// bringUp upgrades and starts the stopped node.
func (t *progress) bringUp() Move {
	id := service.Start
	if t.order.Upgrade && !t.wasUpgraded(t.member) {
		id = service.Upgrade
	} else if m := t.keepOut(); m != nil {
		return *m
	}
	m := t.hostAction(id)
	if m.Kind == Wait && m.Waiver == nil {
		return t.waitForRecovery(m.Code, m.Why)
	}
	m.maySST = m.Kind == Act && id == service.Start && t.mayNeedSST()
	return m
}

// mayNeedSST reports whether the stopped node may get an SST. Without a position, its start runs only for an IST.
func (t *progress) mayNeedSST() bool {
	return slices.ContainsFunc(t.Readings, func(r *inventory.Reading) bool {
		if r.Node != t.node.ID {
			return false
		}
		f := service.Forecast(t.Snapshot, t.node, r)
		if f.Kind == galera.ProspectUnknown {
			return r.Position().Exact()
		}
		return f.Kind == galera.ProspectSST || service.MayFallBack(f)
	})
}

// takeDown drains and stops the node, once all others are healthy.
func (t *progress) takeDown() Move {
	started := len(t.runsOf(t.member, service.Start, service.Upgrade)) > 0
	if started && !t.hasJoined(t.node) && !isOutside(t.node) {
		return t.wait("joining", t.node.Name+" is joining: it is "+t.node.Status().ClusterStatus+", "+t.node.Status().State().String())
	}
	if len(t.Snapshot.Partings) > 0 { // preflight would refuse every node, but a recovery can end that
		return t.whenQuiet(t.waitForRecovery(codeDiverged, whyDiverged))
	}
	calm := t.whenQuiet(Move{Kind: Act})
	// While this node is drained, the cluster is not as the others will find it.
	quiet := calm.Kind == Act && t.lastSent(drain) == nil
	if m := t.lookAhead(quiet); m != nil && (m.Kind == Refused || !calm.Recover) {
		return *m
	}
	if calm.Kind != Act {
		return calm
	}
	if m := cmp.Or(t.pauseAfterStall(), t.gate()); m != nil {
		return *m
	}
	if m := t.writeFile(); m != nil {
		return *m
	}
	if m := t.takeOut(); m != nil {
		return *m
	}
	return t.hostAction(service.Stop)
}

// isOutside reports whether a reachable node is neither in a Primary Component nor joining one.
func isOutside(n *model.Node) bool {
	return !n.Status().InPrimary() && n.Status().State() != model.StateJoining
}

// whenQuiet returns m once all nodes are Synced and caught up, no state transfer is running, and the last joiner has
// settled. Until then it waits.
func (t *progress) whenQuiet(m Move) Move {
	for _, n := range t.Snapshot.Members().Nodes {
		queue := n.Status().RecvQueue
		switch {
		case n.Defunct(), t.passesOver(n):
		case !n.Up():
			return t.waitForRecovery(actions.CodeUnreachable, n.Name+" does not answer: all nodes must be in the cluster before one is taken out")
		case isOutside(n):
			return t.waitForRecovery("outside", n.Name+" is outside the Primary Component: all nodes must be in the cluster before one is taken out")
		case !t.hasJoined(n):
			return t.wait("not-synced", n.Name+" is "+n.Status().ClusterStatus+", "+n.Status().State().String())
		case judge.LagOf(n) > judge.CaughtUp:
			return t.wait("lagging", fmt.Sprintf("%s has %d write-sets to apply", n.Name, queue.Or(0)))
		}
	}
	if t.Snapshot.LinksPending {
		return t.wait("links-pending", "reading the links between the nodes")
	}
	for i := range t.Snapshot.Transfers {
		return t.wait("transfer", t.Snapshot.Transfers[i].Donor+" is serving "+t.Snapshot.Transfers[i].Joiner)
	}
	for i := range slices.Backward(t.runs) {
		r := &t.runs[i]
		if r.Action != service.Start {
			continue
		}
		if rest := t.order.Settle - t.Now.Sub(r.Last); rest > 0 && m.Kind != Finished {
			const why = "%s has just joined and may become the next donor, so the next step waits for %s"
			return t.wait(codeSettling, fmt.Sprintf(why, r.Steps[0].Node, humanize.Span(rest)))
		}
		break
	}
	return m
}

// copyRefusals are the codes of a start whose copy of the data cannot be made, or would not be whole.
var copyRefusals = []string{"no-room-for-copy", "size-unknown", "data-unknown", "data-outside"}

// hostAction returns the move for an action on the node's host.
func (t *progress) hostAction(id string) Move {
	o := t.hostOrder(id)
	p := service.Plan(t.Snapshot, t.Session, o)
	if a := service.Unmended(t.Snapshot, o); a != nil && (a.ID == t.Mended || t.isRestored()) {
		if declared, err := actions.Declare(t.Snapshot, t.Session, p, actions.Fixed); err == nil {
			p = declared
		}
	}
	if slices.Contains(copyRefusals, p.RefusalCode()) {
		return t.actOrAsk(t.declare(p))
	}
	return t.act(p)
}

func (t *progress) hostOrder(id string) actions.HostOrder {
	return actions.HostOrder{
		ID: id, Node: t.node.ID, Hosts: t.Hosts, Readings: t.Readings, Others: t.Others, Attempts: t.Attempts, Logs: t.Logs,
	}
}

// act turns a plan into a move. A refused plan becomes a wait, since the obstacle may clear.
func (t *progress) act(p *actions.Plan) Move {
	p.Part = t.procedure.ID
	if why := p.Refusal(); why != "" {
		if t.Session.ReadOnly || (!t.Hosts.Known() && t.order.Index == nil) {
			return Move{Kind: Refused, Code: "plan-refused", Node: t.member.Name, Why: why}
		}
		return t.wait("plan-refused", p.Title+" must wait. "+humanize.Sentence(why))
	}
	return Move{Kind: Act, Node: t.member.Name, Plan: p, Why: p.Title}
}
