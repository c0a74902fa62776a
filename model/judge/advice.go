package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Objection is why a step of advice must not be taken.
type Objection struct {
	Effect model.Effect
	Node   string // name; "" if the step leaves the choice to a person
	Thread uint64
	Why    string
}

var verbs = map[model.Effect]string{
	model.EffectPowerOff: "power off the host of", model.EffectRemove: "remove data from",
	model.EffectRelax: "stop syncing commits on",
}

func (o *Objection) String() string {
	target := cmp.Or(o.Node, "any node")
	if o.Thread != 0 {
		target = fmt.Sprintf("thread %d on %s", o.Thread, target)
	}
	text := "Do not " + cmp.Or(verbs[o.Effect], string(o.Effect)) + " " + target + " now: " + o.Why + "."
	if o.Effect == model.EffectRebuild || o.Effect == model.EffectBootstrap {
		text += " Keep all data directories: galeratop recover compares the nodes, and shows the next step."
	}
	return text
}

// Removes reports whether an effect takes a member out of its group.
func Removes(e model.Effect) bool {
	return e == model.EffectStop || e == model.EffectRestart || e == model.EffectPowerOff
}

// Threads is what the asker knows of the servers' threads, which the judge does not read.
type Threads struct {
	// Failing reports whether a node holds up the writers by itself.
	Failing func(id string) bool
	// Refusal returns why a thread must not be killed, or "".
	Refusal func(n *model.Node, thread uint64, local bool) string
}

// question is a step in its cluster.
type question struct {
	*Ruling
	step    *model.DraftStep
	threads Threads
}

// A check returns what speaks against a step on a node, or "". The node is nil if a person has to choose it.
type check func(*question, *model.Node) string

var ofLeaving = []check{ofMember(losesQuorum), ofMember(curesNothing)}

// checks has a row for each effect.
var checks = map[model.Effect][]check{
	model.EffectKill:      {sparesThread},
	model.EffectDesync:    {ofMember(leavesClients)},
	model.EffectRelax:     {ofMember(hasNoCopy)},
	model.EffectRemove:    {ofMember(losesQuorum)},
	model.EffectStart:     {ofMember(hasOtherRows), ofMember(hasNoRoom)},
	model.EffectRestart:   append([]check{ofMember(hasNoRoom)}, ofLeaving...),
	model.EffectStop:      ofLeaving,
	model.EffectPowerOff:  ofLeaving,
	model.EffectBootstrap: {makesSecondPrimary, ofMember(hasOtherRows), ofMember(lacksWrites), ofMember(hasNoRoom)},
	model.EffectRebuild:   {ofMember(holdsOnlyCopy), hasNoDonor, ofMember(losesQuorum), ofMember(hasNoRoom)},
}

// Advice returns nil if a step may be advised.
func Advice(s *model.Snapshot, step *model.DraftStep, threads Threads) *Objection {
	all, known := checks[step.Effect]
	if !known {
		return &Objection{Effect: step.Effect, Why: "galeratop cannot judge that"}
	}
	q, ids := &question{Of(s.Members()), step, threads}, step.Nodes
	if len(ids) == 0 {
		ids = []string{""}
	}
	for _, id := range ids {
		n := s.Whole().Node(id)
		for _, against := range all {
			if why := against(q, n); why != "" {
				return &Objection{Effect: step.Effect, Node: nameOf(n), Thread: step.Thread, Why: why}
			}
		}
	}
	return nil
}

// Cure returns the cure of a cause on a node if it may be advised, and else the objection and what is left of it.
func Cure(s *model.Snapshot, node string, effect model.Effect, cure, otherwise string) string {
	if effect == "" {
		return cure
	}
	step := &model.DraftStep{Step: model.Step{Effect: effect, Nodes: []string{node}}}
	if objection := Advice(s, step, Threads{}); objection != nil {
		return strings.TrimSpace(objection.String() + " " + otherwise)
	}
	return cure
}

func nameOf(n *model.Node) string {
	if n == nil {
		return ""
	}
	return n.Name
}

// ofMember limits a check to a named Galera node of the cluster.
func ofMember(against check) check {
	return func(q *question, n *model.Node) string {
		if n == nil || q.node(n.ID) == nil || n.WithoutGalera() {
			return ""
		}
		return against(q, n)
	}
}

// sparesThread leaves threads that a person chooses to the kill action, which checks each of them.
func sparesThread(q *question, n *model.Node) string {
	if q.step.Thread == 0 {
		return ""
	}
	return q.threads.Refusal(n, q.step.Thread, q.step.Local)
}

func leavesClients(q *question, n *model.Node) string {
	if len(q.Without(n.ID).To) > 0 {
		return ""
	}
	return "no other node could take its clients"
}

func hasNoCopy(q *question, n *model.Node) string {
	if len(q.Donors(n.ID)) > 0 {
		return ""
	}
	return "no other node is Synced, so a crash would lose commits"
}

func losesQuorum(q *question, n *model.Node) string {
	if q.step.Local || quorumStays(q.snapshot, n, q.step.Effect) {
		return ""
	}
	return "the others could lose quorum, and would then refuse reads too"
}

func curesNothing(q *question, n *model.Node) string {
	for _, other := range q.nodes {
		if q.step.Cures && other.Node != n && q.threads.Failing(other.ID) {
			return other.Name + " holds up the writes too, so they would not resume"
		}
	}
	return ""
}

func hasOtherRows(q *question, n *model.Node) string {
	if !q.HasDiverged(n.ID) {
		return ""
	}
	return "its rows are not the ones that are kept"
}

// DiskFull reports whether a node's host, or else its server, shows that its data directory has no room.
func DiskFull(s *model.Snapshot, n *model.Node) bool {
	onHost := func(d model.FullDisk) bool { return d.Node == n.ID }
	return slices.ContainsFunc(s.Whole().FullDisks, onHost) || n.Found.DataDirFull()
}

func hasNoRoom(q *question, n *model.Node) string {
	if !DiskFull(q.snapshot, n) {
		return ""
	}
	return "its disk is full, so a start or an SST would fail until you have made room"
}

func holdsOnlyCopy(q *question, n *model.Node) string {
	if !q.HoldsKeptWrites(n.ID) {
		return ""
	}
	return "it may have the only copy of writes that are kept"
}

func hasNoDonor(q *question, n *model.Node) string {
	id := ""
	if n != nil {
		id = n.ID
	}
	if len(q.Donors(id)) > 0 {
		return ""
	}
	return "no node is known to be Synced and able to give it the data"
}

// makesSecondPrimary allows to found anew a group that has no history: nothing else gives it one.
func makesSecondPrimary(q *question, n *model.Node) string {
	noHistory := func(member *node) bool { return member.Status().NoHistory() }
	for _, other := range q.nodes {
		primary := other.side != nil || (other.seen && Joins(other.Node))
		foundedAnew := n == nil && other.side != nil && other.side.has(noHistory)
		gone := other.Defunct() || q.snapshot.GivenUp(other.ID) || Stopped(q.snapshot, other.Node)
		switch {
		case primary && !foundedAnew:
			return other.Name + " is in a Primary Component, and a second one is a split brain"
		case other.mayRunUnseen() && !gone:
			return other.Name + " does not answer, and may still be Primary"
		}
	}
	return ""
}

func lacksWrites(q *question, n *model.Node) string {
	var kept []*model.Node
	for _, other := range q.nodes {
		if other.seen && !other.foreign && !q.HasDiverged(other.ID) {
			kept = append(kept, other.Node)
		}
	}
	if best, _ := MostAdvanced(kept); slices.Contains(best, n.ID) {
		return ""
	}
	return "it is not known to be the most advanced node"
}

// MostAdvanced returns the nodes with the highest seqno; known is false unless all share one history and report a
// seqno.
func MostAdvanced(nodes []*model.Node) (best []string, known bool) {
	highest, uuid := int64(-1), ""
	for i, n := range nodes {
		s := n.Status()
		last := model.Seqno(s.LastCommitted)
		if i == 0 {
			uuid = s.ClusterStateUUID
		}
		if !last.Known || s.ClusterStateUUID != uuid {
			return nil, false
		}
		switch {
		case last.V > highest:
			highest, best = last.V, append(best[:0], n.ID)
		case last.V == highest:
			best = append(best, n.ID)
		}
	}
	return best, len(best) > 0
}

// quorumStays counts the members that do not answer as lost too.
func quorumStays(s *model.Snapshot, n *model.Node, effect model.Effect) bool {
	primary, orderly := s.SolePrimary(), effect != model.EffectPowerOff
	if primary == nil || primary.Quorum == nil || primary.Quorum.Vote(n.ID) == nil {
		return orderly
	}
	var silent []string
	for _, o := range s.Nodes {
		if o != n && !o.Up() {
			silent = append(silent, o.ID)
		}
	}
	if !orderly {
		return primary.Quorum.AfterCrash(append(silent, n.ID)...)
	}
	alone := effect == model.EffectRestart && n.Status().ClusterSize.V == 1
	return alone || (primary.Quorum.AfterLeave(n.ID, silent...) && primary.Quorum.RelaysFor(n.ID) == nil)
}
