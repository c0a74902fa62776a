package recovery

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

// A console remembers a list of what the operator has answered, and of what has happened since. Choices are computed
// from that list, and nothing else changes them.

// entry is one item of that list.
type entry struct {
	at time.Time
	event
}

// event is an answer, the end of a step, or an observation that ends answers.
type event interface {
	apply(c *Choices, at time.Time)
}

// choicesOf goes by the times of the entries, not by their order.
func choicesOf(entries []entry) Choices {
	c := Choices{
		Words: map[string]Declaration{}, Copied: map[string]time.Time{}, Way: map[string]string{},
		IgnoredStop: map[string]bool{}, StartFailed: map[string]bool{}, Mended: map[string]string{},
		StoppedAt: map[string]time.Time{}, Agreed: map[steps.Order]time.Time{}, Tried: map[steps.Order]time.Time{},
		seenStopped: map[string]time.Time{}, ownHolds: map[string]bool{}, heldAtOnce: map[string]bool{},
	}
	for _, e := range slices.SortedStableFunc(slices.Values(entries), func(a, b entry) int { return a.at.Compare(b.at) }) {
		e.apply(&c, e.at)
	}
	return c
}

// declared is a phrase that was typed.
type declared struct {
	words string
	dead  bool
	seqno int64 // see Declaration
}

func (e declared) apply(c *Choices, at time.Time) {
	c.Words[e.words] = Declaration{At: at, Dead: e.dead, seqno: e.seqno}
	if e.dead {
		c.everDead = append(c.everDead, e.words)
	}
}

// choseWay says how a node comes back.
type choseWay struct{ node, way string }

func (e choseWay) apply(c *Choices, _ time.Time) { c.Way[e.node] = e.way }

// fixedStart says that the cause of a failed start is gone.
type fixedStart struct{ node, attempt string }

func (e fixedStart) apply(c *Choices, _ time.Time) { c.Mended[e.node] = e.attempt }

// lookedAgain follows a refusal: what kept the node from starting may have been corrected.
type lookedAgain struct{ node string }

func (e lookedAgain) apply(c *Choices, _ time.Time) { delete(c.StartFailed, e.node) }

// choseSide says whose data is kept. Who is given up is stored for all consoles, and comes with the snapshot.
type choseSide struct {
	named        string
	kept, losers []string
	outside      []string // see Choices
}

func (e choseSide) apply(c *Choices, at time.Time) {
	c.Keep, c.keptOutside = e.named, e.outside
	clear(c.Tried)
	for _, id := range e.kept {
		c.Agreed[steps.Order{Node: id, Action: opHold}], c.ownHolds[id] = at, true
	}
	for _, id := range e.losers { // as the question says
		for _, action := range []string{service.Stop, opHold, traffic.DrainKill} {
			c.Agreed[steps.Order{Node: id, Action: action}] = at
		}
	}
}

// heldAtOnce is a hold that is placed beside the steps.
type heldAtOnce struct {
	node    string
	ownHold bool // see stepEnded
}

func (e heldAtOnce) apply(c *Choices, _ time.Time) {
	c.ownHolds[e.node], c.heldAtOnce[e.node] = c.ownHolds[e.node] || e.ownHold, true
}

// notHeldAtOnce says that it has failed.
type notHeldAtOnce struct{ node string }

func (e notHeldAtOnce) apply(c *Choices, _ time.Time) { delete(c.heldAtOnce, e.node) }

// startedHistory has the positions of the nodes whose writes are all in a history that this console starts.
type startedHistory struct{ contained map[string]history.Position }

func (e startedHistory) apply(c *Choices, _ time.Time) { c.contained = e.contained }

// stepEnded is the result of a step.
type stepEnded struct {
	steps.Order
	name    string // of its node
	copyDir string // that it has removed
	covers  []steps.Order
	result  actions.Result
	copies  bool // its first task was a copy of the data
	givenUp bool // its node was, when it ended
	ownHold bool // if its node is held now, this step has done that, and not because a choice was open
}

func (e stepEnded) apply(c *Choices, at time.Time) {
	delete(c.Agreed, e.Order) // valid once: after a failure the operator decides
	e.noteTried(c, at)
	ignored := e.result.Stage == actions.NotYet && e.result.Code != service.CodeLostMeanwhile
	switch {
	case e.Action == service.Stop:
		c.IgnoredStop[e.Node], c.StoppedAt[e.Node] = ignored, at
	case e.Action == opMakePrimary:
		c.IgnoredBootstrap = ignored
	case replaces(e.Order), e.Action == service.Start:
		c.StartFailed[e.Node] = failedToStart(e.result)
	}
	if slices.Contains(returns, e.Action) {
		delete(c.seenStopped, e.Node)
		delete(c.heldAtOnce, e.Node)
		delete(c.Words, nowWord)
	}
	// The copy counts even if a later task has failed.
	if done := e.result.Steps; e.copies && len(done) > 0 && done[0].Stage == actions.Done {
		c.Copied[e.Node] = at
	}
	c.ownHolds[e.Node] = c.ownHolds[e.Node] || e.ownHold
	if e.Action == service.RemoveCopy { // after a failure too, or it would be tried again and again
		delete(c.Words, removalWords(e.copyDir))
	}
	if e.result.Stage == actions.Done {
		e.noteDone(c, at)
	}
}

// noteTried remembers a node's last step at the balancers, and its hold. The stop of a node that is given up has one.
func (e stepEnded) noteTried(c *Choices, at time.Time) {
	if e.Action == opHold || (e.Action == service.Stop && e.givenUp) {
		c.Tried[steps.Order{Node: e.Node, Action: opHold}] = at
	}
	if e.Action == service.LiftHold {
		c.Tried[e.Order] = at
		delete(c.heldAtOnce, e.Node)
	}
	if movesClients(e.Order) {
		maps.DeleteFunc(c.Tried, func(o steps.Order, _ time.Time) bool { return o.Node == e.Node })
		c.Tried[e.Order] = at
	}
}

// noteDone ends the answers that were given for this step.
func (e stepEnded) noteDone(c *Choices, at time.Time) {
	for _, o := range e.covers {
		c.Agreed[o] = at
	}
	switch {
	case replaces(e.Order):
		delete(c.Words, service.DiscardWords(e.name))
		delete(c.Words, service.UnsavedWords(e.name))
		delete(c.Copied, e.Node)
		delete(c.Way, e.Node)
	case e.Action == service.TakeBack:
		delete(c.Copied, e.Node)
		delete(c.StartFailed, e.Node)
	case founds(e.Order): // declarations about the cluster apply to this crash only
		c.IgnoredBootstrap = false
		c.OthersStopped = c.OthersStopped || !c.Words[allStoppedWords].At.IsZero()
		maps.DeleteFunc(c.Words, func(_ string, d Declaration) bool { return !d.Dead })
	case e.Action == service.Start:
		delete(c.Words, service.DiscardWords(e.name))
		delete(c.Copied, e.Node)
		delete(c.Way, e.Node)
		delete(c.IgnoredStop, e.Node)
		delete(c.Words, service.LiftWords)
	}
}

// failedToStart reports whether only the last step of an SST failed: the start, after the copy
// and all other preparations were done.
func failedToStart(r actions.Result) bool {
	last := len(r.Steps) - 1
	return last >= 0 && r.Steps[last].Stage == actions.Wrong &&
		!slices.ContainsFunc(r.Steps[:last], func(p actions.Progress) bool { return p.Stage != actions.Done })
}

// seenStopped is a reading of a host without a server.
type seenStopped struct{ node string }

func (e seenStopped) apply(c *Choices, at time.Time) { c.seenStopped[e.node] = at }

// seenListed is a node in the view of a Primary Component, which is not dead, whatever was typed.
type seenListed struct{ name, address string }

func (e seenListed) apply(c *Choices, _ time.Time) {
	delete(c.Words, nodes.DeadWords(e.name))
	delete(c.Words, nodes.DeadWords(e.name+" at "+e.address))
}

// seenSynced ends the answers about an outage. After steps by hand, no run does that.
type seenSynced struct {
	node  string
	since time.Time // it has answered
}

func (e seenSynced) apply(c *Choices, _ time.Time) {
	delete(c.Way, e.node)
	if !c.heldAtOnce[e.node] { // a node that is given up stays Synced until it is stopped
		delete(c.ownHolds, e.node)
	}
	if said, ok := c.Words[allStoppedWords]; ok && e.since.After(said.At) {
		c.OthersStopped = true
		delete(c.Words, allStoppedWords)
	}
}

// withObserved returns the entries with what a snapshot shows. s may be nil.
func withObserved(entries []entry, s *model.Snapshot) []entry {
	for i := 0; s != nil && i < len(s.Nodes); i++ {
		n := s.Nodes[i]
		if judge.IsMember(n) {
			entries = withObservation(entries, entry{s.At, seenListed{n.Name, n.Address}})
		}
		if n.Synced() {
			entries = withObservation(entries, entry{n.Sample.At, seenSynced{n.ID, n.Since}})
		}
	}
	return entries
}

// withObservation returns a list in which an observation stands once, with its latest time.
func withObservation(entries []entry, seen entry) []entry {
	i := slices.IndexFunc(entries, func(e entry) bool { return e.event == seen.event })
	if i < 0 {
		return append(slices.Clip(entries), seen)
	}
	if seen.at.After(entries[i].at) {
		entries = slices.Clone(entries)
		entries[i] = seen
	}
	return entries
}
