package recovery

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Evidence is everything known at one time.
type Evidence struct {
	Snapshot *model.Snapshot
	Stale    string // why the snapshot is too old to use; "" if it is fresh
	Session  actions.Session
	Hosts    *inventory.Hosts
	// Readings are the latest readings of hosts, by node ID. Old ones count as not read.
	Readings map[string]*inventory.Reading
	// Logs are what the error logs say about the nodes' data, by node ID.
	Logs map[string]*splitbrain.Log
	// Attempts are the starts that failed from this console, by node ID.
	Attempts map[string]*actions.Attempt
	// History is the journal; nil unless there are load balancers, or a node rejects its clients.
	History *actions.History
	Choices Choices

	listening []string           // IDs of the nodes whose group port is open, although nothing else of them can be read
	hindrance string             // why galeratop itself could not recover a position
	ownLines  map[string]ownLine // by node ID
	vote      afterVote
	// gaveUp has by node ID the reading at which the earlier log asked for a restart. It holds for no later one.
	gaveUp   map[string]*host.State
	progress map[string]stageSince        // by node ID
	garbds   map[string][]host.Arbitrator // by the host, for those of ArbitratorHosts that could be read
	left     actions.LeftList             // by the steps so far
	// endedLosses has the IDs of the lost writes that were restored or dismissed.
	endedLosses []string
}

// Choices holds the operator's answers and the outcome of earlier steps. The zero value is empty.
type Choices struct {
	// Words holds declarations by their phrase, such as "db3 is dead". They expire after an hour, or when their
	// node refutes them.
	Words map[string]Declaration
	// Keep is the ID of a node of the side to keep in a split brain.
	Keep string
	// Losers are the IDs of nodes of a side that was given up, as the snapshot has them.
	// They rejoin by SST only, no matter who is Primary later.
	Losers []string
	// Copied says by node ID when the data was copied for a pending SST.
	Copied map[string]time.Time
	// Way says by node ID how a node comes back if no log shows whether it wrote apart
	// from the others: wayIST or waySST.
	Way map[string]string
	// IgnoredStop holds the IDs of nodes that ignored a stop from this console.
	IgnoredStop map[string]bool
	// IgnoredBootstrap is set when pc.bootstrap had no effect.
	IgnoredBootstrap bool
	// StartFailed holds the IDs of nodes whose last start failed.
	StartFailed map[string]bool
	// Mended has by node ID the ID of the failed start whose cause is said to be dealt with.
	Mended map[string]string
	// OthersStopped is set when unmonitored members were declared stopped.
	OthersStopped bool
	// StoppedAt says by node ID when this console stopped the server.
	StoppedAt map[string]time.Time
	// Agreed are the steps that were confirmed together with an earlier one, and when.
	Agreed map[steps.Order]time.Time
	// Tried are the holds and the steps at load balancers that this console has run, and when, whatever came of them.
	Tried map[steps.Order]time.Time

	// contained has, by node ID, the positions of nodes whose writes are all in a history that this console has started.
	// It is nil if the console has started none.
	contained map[string]history.Position
	// seenStopped says by node ID since when its host has shown no server. A start from this console removes it.
	seenStopped map[string]time.Time
	// ownHolds has the IDs of nodes whose holds tell this console nothing new: it has placed them, or the operator has
	// chosen to keep these nodes.
	ownHolds map[string]bool
	// keptOutside has the IDs of the nodes that were kept beside the named one, while they were in no Primary Component.
	keptOutside []string
	// heldAtOnce has the IDs of nodes that were held beside a step, which saves none of their writes.
	heldAtOnce map[string]bool
	// everDead has the words of each member that was declared dead, even if that declaration has ended.
	everDead []string
}

// Declaration is something that the operator vouched for.
type Declaration struct {
	At   time.Time
	Dead bool // it declares a member dead, which outlasts a bootstrap

	seqno int64 // the highest that any node had shown by then
}

// declarationTTL is how long a declaration is valid. After that the incident has probably changed.
const declarationTTL = time.Hour

// declared reports whether the words were typed and are still valid.
func (w *world) declared(words string) bool {
	d, ok := w.Choices.Words[words]
	if !ok || w.At.Sub(d.At) > declarationTTL {
		return false
	}
	for _, n := range w.Nodes {
		if (words == nodes.DeadWords(n.Name) || words == nodes.DeadWords(n.Name+" at "+n.Address)) && d.isRefutedBy(n) {
			return false
		}
	}
	return true
}

// isRefutedBy reports whether a node that was declared dead answers, or has shown what the person did not know.
func (d Declaration) isRefutedBy(n *model.Node) bool {
	return d.hasNews(n) || (n.Up() && d.hasAnsweredSince(n))
}

func (d Declaration) hasAnsweredSince(n *model.Node) bool {
	return n.Since.After(d.At) && n.Sample != nil && n.Sample.At.After(d.At)
}

// hasNews reports whether a node has since been Primary, or has more writes. A link that only came and went is no news.
func (d Declaration) hasNews(n *model.Node) bool {
	return d.hasAnsweredSince(n) && (n.Status().InPrimary() || n.Status().LastCommitted.Or(-1) > d.seqno)
}

// stillAbandons reports whether a node was declared dead and has shown no news, although it may answer.
func (w *world) stillAbandons(n *node) bool {
	d, ok := w.Choices.Words[n.deadWords]
	return ok && w.At.Sub(d.At) <= declarationTTL && !d.hasNews(n.Node)
}

// readingTTL is how long decisions may rely on a host reading. A plan rereads the host before it acts.
const readingTTL = time.Minute

// world is the evidence, prepared for the situations.
type world struct {
	*Evidence
	*model.Snapshot
	members
	reach     *reach
	primaries []*model.Component
	open      *conflict // nil once every fate is decided
}

// members are all nodes of the cluster.
type members []*node

func newWorld(e *Evidence) *world {
	w := &world{Evidence: e, Snapshot: e.Snapshot}
	if w.Snapshot == nil {
		w.Snapshot = &model.Snapshot{}
	}
	w.Snapshot = w.Members()
	w.primaries = w.Primaries()
	for _, n := range actions.WithManagers(w.Nodes, w.freshReading) {
		if slices.ContainsFunc(w.Retired, func(r model.Retired) bool { return r.Node == n.ID }) {
			continue
		}
		if w.finding("no-member", n.ID) == nil { // otherwise its data may not be its own
			w.members = append(w.members, w.classify(n))
		}
	}
	for _, n := range w.members {
		onlyDeclared := n.parting != nil && n.parting.Known == model.PartingDeclared
		n.contained = n.contained || (onlyDeclared && w.precedesFounder(n))
	}
	w.reach = &reach{w.members, e.Hosts}
	w.setPositions()
	setFates(w)
	return w
}

// freshReading returns the reading of a node's host if decisions may rely on it, and else nil.
func (w *world) freshReading(id string) *inventory.Reading {
	if r := w.Readings[id]; r != nil && w.At.Sub(r.At) <= readingTTL && !w.Node(id).Since.After(r.At) {
		return r
	}
	return nil
}

// asShown returns the evidence with the readings that have only expired while a person was thinking about a question.
func (e *Evidence) asShown() *Evidence {
	for id, r := range e.Readings {
		n, oldest := e.Snapshot.Node(id), e.Snapshot.At.Add(-readingTTL)
		if n != nil && r.At.Before(oldest) && r.At.After(n.Since) {
			renewed := *r // readings are shared
			renewed.At, e.Readings[id] = oldest, &renewed
		}
	}
	return e
}

// where returns the nodes of which something is true.
func (ms members) where(is func(*node) bool) members {
	return slices.DeleteFunc(slices.Clone(ms), func(n *node) bool { return !is(n) })
}

// inState returns the nodes in any of the states, except those declared lost.
func (ms members) inState(places ...nodeState) []*node {
	return ms.where(func(n *node) bool { return !n.dead && slices.Contains(places, n.state) })
}

func (ms members) find(id string) *node {
	return lists.Find(ms, func(n *node) bool { return n.ID == id })
}

// deadIDs returns the IDs of the nodes declared lost.
func (ms members) deadIDs() []string { return ids(ms.where(func(n *node) bool { return n.dead })) }

// withIDs returns the nodes with these IDs.
func (ms members) withIDs(list []string) []*node {
	return ms.where(func(n *node) bool { return slices.Contains(list, n.ID) })
}

// isEmpty reports whether a node has no data that could be kept.
func (n *node) isEmpty() bool {
	return n.state == isStopped && (n.reading.IncompleteSST() || n.reading.State.Empty)
}

// hasHostAccess reports whether commands can be run on hosts.
func (e *Evidence) hasHostAccess() bool { return e.Hosts.Known() }

// accessCode returns the code of the error that has kept its host from being read, or "".
func (n *node) accessCode() string {
	if n.reading == nil {
		return ""
	}
	if e, ok := errors.AsType[*transport.Error](cmp.Or(n.reading.Err, n.reading.InstalledErr)); ok {
		return e.Code
	}
	return ""
}

// finding returns a finding of the rule, about the given node if any; nil if there is none.
func (w *world) finding(rule, about string) *model.Finding { return findingIn(w.Snapshot, rule, about) }

func findingIn(s *model.Snapshot, rule, about string) *model.Finding {
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Rule == rule && (about == "" || f.About == about) {
			return f
		}
	}
	return nil
}
