package rule

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// This file adds up short waits: how many of a node's clients stand in one place on average, and for how long.

// QueueKind is what clients wait for.
type QueueKind uint8

// The kinds.
const (
	InState   QueueKind = iota // only their state is known
	InRowLock                  // no state shows it
	InCommit
	InWork // the CPU or the disk, if anything
	rest
)

// QueuePlace is where clients wait.
type QueuePlace struct {
	Kind  QueueKind
	State string // for the kind State
}

// Queue is the clients in one place, over the last process lists.
type Queue struct {
	QueuePlace
	Clients float64       // on average
	Wait    time.Duration // of one statement, roughly; at most the age of the oldest
	Seen    int           // in how many lists
	Example model.Process // from the newest list
	// Moves is true if its first client has nearly always passed by the next list.
	Moves bool
}

// Queues has the queues in a node's last process lists.
type Queues struct {
	at    time.Time
	lists []list // the oldest first
	kinds map[string]QueueKind
}

type list struct {
	statements, commits float64 // a second
	groups              []group
}

// group is the clients of one list in one place.
type group struct {
	QueuePlace
	clients int
	median  model.Process
	longest time.Duration
	first   uint64 // the thread that has waited longest
	moved   bool   // the first of the list before has passed
}

const (
	listsKept       = 6
	listExpiry      = time.Minute
	queueStatesKept = 256
)

// Add takes a node's newest process list.
func (m *Queues) Add(n *model.Node) {
	s := n.Sample
	if !s.At.After(m.at) || !n.Rates.Questions.Known {
		return
	}
	if s.At.Sub(m.at) > listExpiry {
		m.lists = nil
	}
	if len(m.lists) == listsKept {
		m.lists = slices.Delete(m.lists, 0, 1)
	}
	next := list{statements: n.Rates.Questions.V, commits: n.Rates.LocalCommits.V}
	if n.WithoutGalera() {
		next.commits = next.statements // at most
	}
	for place, clients := range m.byPlace(s) {
		if place.Kind != InCommit || next.commits > 0 { // commits that stand still are no queue
			next.groups = append(next.groups, group{
				place, len(clients), *clients[len(clients)/2], clients[0].Time, clients[0].ID, m.hasMoved(place, clients),
			})
		}
	}
	m.at, m.lists = s.At, append(m.lists, next)
}

// hasMoved reports whether the first client of a place in the last list has passed. If the list shows no change, it may
// be the same one again, and the last answer stands.
func (m *Queues) hasMoved(place QueuePlace, clients []*model.Process) bool {
	if len(m.lists) == 0 {
		return false
	}
	for _, old := range m.lists[len(m.lists)-1].groups {
		stays := func(p *model.Process) bool { return p.ID == old.first && p.Time >= max(old.longest, 1) }
		switch {
		case old.QueuePlace != place:
		case old.first == clients[0].ID && old.longest == clients[0].Time:
			return old.moved
		default:
			return !slices.ContainsFunc(clients, stays)
		}
	}
	return false
}

// byPlace keeps the order of the list, which has the longest statements first.
func (m *Queues) byPlace(s *model.Sample) map[QueuePlace][]*model.Process {
	places := map[QueuePlace][]*model.Process{}
	locked := s.Status.RowLockWaits.V
	for i := range s.Processes.Rows {
		p := &s.Processes.Rows[i]
		if !p.Active() || p.Command == "Killed" || threads.OwnThread(p, s) {
			continue
		}
		state, _, _ := strings.Cut(p.State, " (") // a seqno follows
		place := QueuePlace{Kind: m.kindOf(state)}
		switch {
		case place.Kind == rest:
			continue
		case place.Kind == InState:
			place.State = cmp.Or(state, p.Command)
		case place.Kind == InWork && locked > 0 && MayLockRows(p):
			place.Kind = InRowLock
			locked--
		}
		places[place] = append(places[place], p)
	}
	return places
}

func (m *Queues) kindOf(state string) QueueKind {
	kind, known := m.kinds[state]
	if known {
		return kind
	}
	switch phase := threads.PhaseOf(state, false); {
	case threads.Rests(state):
		kind = rest
	case phase >= threads.PhaseFlow && phase <= threads.PhaseCommitting:
		kind = InCommit
	case threads.Works(state):
		kind = InWork
	}
	if m.kinds == nil || len(m.kinds) >= queueStatesKept {
		m.kinds = map[string]QueueKind{}
	}
	m.kinds[state] = kind
	return kind
}

// MayLockRows is false only for a statement that is certainly a plain read.
func MayLockRows(p *model.Process) bool {
	if p.Cut || !threads.Begins(p.Query, []string{"SELECT"}) {
		return true
	}
	return humanize.ContainsFold(p.Query, "for update") || humanize.ContainsFold(p.Query, " share")
}

// Lists returns how many process lists are remembered.
func (m *Queues) Lists() int { return len(m.lists) }

// Queues returns those that the newest list still has, the longest first.
func (m *Queues) Queues() (out []Queue) {
	if len(m.lists) == 0 {
		return nil
	}
	for _, newest := range m.lists[len(m.lists)-1].groups {
		q := m.sum(newest.QueuePlace)
		q.Example = newest.median
		out = append(out, q)
	}
	slices.SortFunc(out, func(a, b Queue) int {
		return cmp.Or(cmp.Compare(b.Clients, a.Clients), cmp.Compare(a.Example.ID, b.Example.ID))
	})
	return out
}

// sum has two ways to the wait, and each can be too short. By Little's law it is the clients over the rate at which
// they pass, but not all statements pass here. And the median client is half way through, but lists may round down.
// Both assume a queue that moves. In one that stands still they are too long, so the oldest statement is the limit.
func (m *Queues) sum(place QueuePlace) Queue {
	q := Queue{QueuePlace: place}
	var passed float64
	var moves int
	var ages, longest time.Duration
	for _, l := range m.lists {
		if place.Kind == InCommit {
			passed += l.commits
		} else {
			passed += l.statements
		}
		for i := range l.groups {
			if g := &l.groups[i]; g.QueuePlace == place {
				q.Seen++
				if g.moved {
					moves++
				}
				q.Clients += float64(g.clients)
				ages += g.median.Time
				longest = max(longest, cmp.Or(g.longest, time.Second)) // in whole seconds, 0 is anything below one
			}
		}
	}
	q.Wait = time.Duration(q.Clients / max(passed, 1) * float64(time.Second))
	if place.Kind != InCommit { // there the age includes the statement's work
		q.Wait = max(q.Wait, 2*ages/time.Duration(q.Seen))
	}
	q.Wait, q.Moves = min(q.Wait, longest), moves >= 2 && 3*moves >= 2*q.Seen
	q.Clients /= float64(len(m.lists))
	return q
}
