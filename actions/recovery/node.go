package recovery

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/judge"
)

// nodeState classifies a node by what is known about it.
type nodeState int

const (
	inPrimary    nodeState = iota // answers, member of a Primary Component
	isJoining                     // answers, is joining one
	nonPrimary                    // answers, connected to a group that is not Primary
	outside                       // answers, connected to no group, or voted out
	rejectsUs                     // runs, but rejects this console
	unread                        // does not answer; no recent host reading
	unreadable                    // does not answer; its host does not show whether it runs
	unresponsive                  // does not answer; its process runs
	isStopped                     // does not answer; proven stopped
)

// node is a node with what is known of its host.
type node struct {
	*model.Node
	state     nodeState
	reading   *inventory.Reading // fresh; nil: none
	fate      decide.Fate
	dead      bool   // does not answer and was declared lost
	abandoned bool   // was declared lost, and has shown no news; unlike a dead one, it may answer
	live      bool   // does not answer, but see inLiveView
	deadWords string // what to type to declare it lost
	// ignoredStop is set if it ignored a stop from this console.
	ignoredStop bool

	position    position
	log         *splitbrain.Log    // nil if it was not read
	outage      *model.Outage      // nil if it has none
	attempt     *actions.Attempt   // the last start of a stopped node, if it failed
	parting     *model.Parting     // the split brain that it took part in, or nil
	latest      *inventory.Reading // of whatever age; nil if its host was never read
	recent      *inventory.Reading // new enough for its disk and the size of its data; nil: none
	ownLine     ownLine
	way         string    // waySST or wayIST, if a person has chosen one
	seenStopped time.Time // since when its host has shown no server to this console

	reachable      bool // commands can be run on its host, as far as that has been tried
	chosenAgainst  bool // a person has kept other data. An input of the decision: steps go by the fate
	contained      bool // it needs an SST only because a recovery has started a new history
	copied         bool // this console has copied its data since it last answered
	startedByOther bool // it runs, although this console has seen it stopped and has not started it
	startFailed    bool // its last start from this console has
	fixed          bool // a person says that the cause of its attempt is gone
	holdTried      bool
	heldAtOnce     bool // see Choices
	needsRestart   bool // its log says that it will not join without one
}

func (n *node) isAbandoned() bool { return n.abandoned }

// stopping reports whether a running node was told to stop, according to systemd or else to this console's own
// attempts.
func (n *node) stopping() bool {
	if n.state != unresponsive || n.reading.Service == nil {
		return false
	}
	return n.reading.Service.Stopping || n.ignoredStop && n.reading.Service.Init != operations.Systemd
}

// needsKill reports whether a running node ignores a normal stop: it was already told to, or is frozen. systemd resumes
// a frozen server to stop it; other service managers would wait forever.
func (n *node) needsKill() bool {
	if n.loopsForEver() { // it ends by itself while the runtime waits, and is started again
		return true
	}
	if n.state != unresponsive || n.reading.Service == nil {
		return false
	}
	return n.stopping() || (n.reading.Service.Init != operations.Systemd && n.reading.State.Server.Value.Frozen)
}

// classify determines the state of a node.
func (w *world) classify(n *model.Node) *node {
	out := &node{Node: n, deadWords: nodes.DeadWords(n.Name), ignoredStop: w.Choices.IgnoredStop[n.ID]}
	if slices.ContainsFunc(w.Nodes, func(o *model.Node) bool { return o.ID != n.ID && o.Name == n.Name }) {
		out.deadWords = nodes.DeadWords(n.Name + " at " + n.Address)
	}
	out.reading = withRecord(w.freshReading(n.ID), n.Manager)
	if out.state = out.unreachableState(); n.Up() {
		out.state = reachableState(n)
	}
	out.live = w.inLiveView(out)
	out.dead = !out.live && w.isDead(out)
	out.abandoned = w.stillAbandons(out)
	out.addEvidence(w.Evidence, w.Snapshot)
	out.addChoices(&w.Choices)
	return out
}

// isDead reports whether a declaration holds. A node seen running is not dead, whatever was typed before. Once there is
// a Primary Component that is kept, a node seen stopped may come back, and one that a new history has left behind
// needs no new declaration.
func (w *world) isDead(n *node) bool {
	givenUp := func(id string) bool { return slices.Contains(w.Choices.Losers, id) }
	serves := func(o *model.Node) bool { return o.Up() && o.Status().InPrimary() && !givenUp(o.ID) }
	switch {
	case n.isUnaccepted():
		return w.declared(n.deadWords)
	case !slices.ContainsFunc(w.Nodes, serves):
		return slices.Contains([]nodeState{unread, unreadable, isStopped}, n.state) && w.declared(n.deadWords)
	case n.state == unreadable:
		leftBehind := func(p model.Parting) bool { return p.NewHistory && p.GaveUp(n.ID) }
		return w.declared(n.deadWords) || (slices.ContainsFunc(w.Partings, leftBehind) && n.hostIsSilent())
	}
	return n.state == unread && !w.hasHostAccess() && w.declared(n.deadWords)
}

func (n *node) isUnaccepted() bool {
	return n.state == rejectsUs && n.Failure.Kind == model.FailNotAccepted
}

// hostIsSilent is false if the host answers, and galeratop is only not let in or has reached another machine.
func (n *node) hostIsSilent() bool {
	answers := n.reading != nil && n.Pod == nil && (n.reading.Err == nil || hasContainer(n.reading))
	ourFault := n.accessCode() == access.CodeLoginRefused || n.accessCode() == access.CodeOtherMachine
	return !answers && !ourFault && refuseFailedCommand(n, nil) == nil
}

func (n *node) addEvidence(e *Evidence, s *model.Snapshot) {
	n.log, n.outage, n.ownLine = e.Logs[n.ID], s.OutageOf(n.ID), e.ownLines[n.ID]
	n.reachable = e.hasHostAccess() && n.accessCode() != access.CodeOtherHost
	n.parting, n.latest = s.Divergence(n.ID), e.Readings[n.ID]
	if n.latest != nil && s.At.Sub(n.latest.At) <= donorReadingTTL {
		n.recent = n.latest
	}
	if n.reading == nil || n.reading.State == nil {
		return
	}
	n.attempt = actions.LastAttempt(s, n.Node, n.reading, e.Attempts[n.ID])
	// Between two tries of systemd, the log is that of a process that has ended.
	if server := &n.reading.State.Server.Value; n.state != isStopped && !server.Awaited && !server.Recovering {
		asks, _ := asksForRestart(n.reading.State.Log.Value.Lines)
		n.needsRestart = asks || e.gaveUp[n.ID] == n.reading.State
	}
}

func (n *node) addChoices(c *Choices) {
	n.chosenAgainst = slices.Contains(c.Losers, n.ID)
	n.way, n.startFailed = c.Way[n.ID], c.StartFailed[n.ID]
	n.fixed = n.attempt != nil && c.Mended[n.ID] == n.attempt.ID
	_, n.holdTried = c.Tried[holdOrder(n)]
	n.heldAtOnce = c.heldAtOnce[n.ID]
	if at, ok := c.contained[n.ID]; ok {
		n.contained = n.state == isStopped && n.reading.Position() == at
	}
	if at, ok := c.Copied[n.ID]; ok {
		n.copied = n.Sample == nil || n.Sample.At.Before(at)
	}
	if at, ok := c.seenStopped[n.ID]; ok {
		answeredSince := n.Up() && n.Sample.At.After(at)
		n.seenStopped, n.startedByOther = at, n.state == unresponsive || answeredSince
	}
}

// reachableState returns the state of a node that answers.
func reachableState(n *model.Node) nodeState {
	switch {
	case n.AwaitsState():
		return isJoining
	case judge.IsMember(n):
		return inPrimary
	case n.InGroup() && n.Status().Connected != model.Off:
		return nonPrimary
	}
	return outside
}

// unreachableState returns the state of a node that does not answer, from its host reading.
func (n *node) unreachableState() nodeState {
	switch {
	case n.Failure != nil && rejections[n.Failure.Kind]:
		return rejectsUs
	case n.reading == nil:
		return unread
	case n.reading.Err != nil || n.reading.State == nil || !n.reading.State.Server.Known():
		return unreadable
	case n.reading.State.Server.Value.Running:
		return unresponsive
	}
	return isStopped
}

// rejections are the failures that mean a server runs but rejects this console.
var rejections = map[model.FailureKind]bool{
	model.FailAccess: true, model.FailTLS: true, model.FailFull: true, model.FailQuota: true, model.FailBlocked: true,
	model.FailNotReady:    true,
	model.FailNotAccepted: true, model.FailOtherCluster: true,
}
