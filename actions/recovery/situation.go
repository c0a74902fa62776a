package recovery

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
)

// Situation is one kind of trouble, and how to get out of it.
type Situation struct {
	ID   string
	Name string // for display
	// next returns the next step; nil if the situation does not apply.
	next func(*world) *steps.Move
}

const (
	readingID      = "reading"
	backupUnreadID = "backup-unread"
)

// Situations lists all recognised situations. The first match wins, so cluster-wide ones come before those of a single
// node.
var Situations = []Situation{
	{steps.Blind, "Not enough information to decide", blind},
	{"just-stopped", "A server has just stopped", justStopped},
	{"locked-out", "Servers are running but refuse the login", lockedOut},
	{"own-failure", "galeratop itself cannot continue", hindered},
	{"two-clusters", "These nodes are not one cluster", twoClusters},
	{service.CodeLocked, "Somebody else is working on a node", lockedByOther},
	{"rival", "Somebody else is working on the cluster", rival},
	{"stranded", "A node waits for a donor, and all members are closed", stranded},
	{"founded-alone", "A node was started as a separate cluster", bootstrappedAlone},
	{"split-brain", "Split brain: several Primary Components", splitBrain},
	{readingID, "The error logs of the hosts are being read", awaitLogs},
	{electionID, "No Primary Component, and a manager decides who starts first", election},
	{"set-aside", "A node's data was set aside for an SST that cannot come", takeBack},
	{"unheld", "Something else could start a node whose data differs", unheld},
	{backupUnreadID, "A backup was restored", backupUnread},
	{"nameless", "A cluster without a history: its members' data was not compared", nameless},
	{"parted", "Data has diverged after a split brain", differentData},
	{"contested", "The cluster continued without the writes of others", comparedFirst},
	{"unequal", "The rows of the members differ", unequal},
	{"held-member", "A member is still held", heldMember},
	{"stray-transfer", "A state transfer runs on a stopped server", strayTransfer},
	{"members-unknown", membersUnknown, unaccounted},
	{"full-crash", "Full crash: no node is in the cluster", fullCrash},
	{"no-primary", "No Primary Component: nodes are up but refuse queries", noPrimary},
	{"outdated", "A node has not noticed yet that the cluster continued", outdated},
	{"cannot-join", "A node cannot join", cannotJoin},
	{"joining", "A node is joining", joining},
	{"stuck-donor", "A donor has no joiner", stuckDonor},
	{"unread", "A node is down or does not answer", unreadHosts},
	{"leftovers", "A state transfer left files behind", leftovers},
	{"apart", "A node's data has diverged: it rejoins by SST only", diverged},
	{"cut-off", "A node runs outside the Primary Component", cutOff},
	{"stopped", "A node is down", stopped},
	{"held-up", "A node cannot rejoin until a problem is fixed", heldUp},
	{"pod-down", "A pod's server is down", podDown},
	{"hung", "A server is up but not responding", hung},
	{"silent", "A node does not answer, and its host does not say why", silent},
	{"damaged", damagedName, damagedMember},
	{"eviction-left", "The members still list an old eviction", evictionLeft},
	{"well", "One Primary Component", healthy},
}

// Next returns the single next step for the evidence. It never returns nil.
func Next(e *Evidence) *steps.Move {
	w := newWorld(e)
	situation, m := w.firstMove()
	if m == nil {
		return &steps.Move{
			Situation: steps.Blind, Name: Situations[0].Name, Kind: steps.Refused, Code: "unknown-state",
			Title: "The assistant does not recognize this cluster state", Found: rowsOf(w.members),
		}
	}
	if m.Code == codeDeclareLost {
		m = w.declareTogether(m, w.silentMembers())
	}
	m = w.beforeRejoin(w.beforeAChoice(m))
	m = w.unlessWritesStop(w.atWork(w.withoutHastyKill(w.withoutVainWait(m))))
	m = newBalancing(w).throughBalancers(situation.ID, newManagers(w).throughManager(m))
	view := outlook{w.members, len(w.primaries)}
	m.Situation, m.Name, m.Turns = situation.ID, cmp.Or(m.Name, situation.Name), view.turns(m)
	m.Then, m.Routine = view.ahead(m), append(m.Routine, w.routineRows()...)
	m.Found = slices.Concat(w.foreignStarts(), m.Found, w.voteRows(m), w.retiredRows())
	w.announceNote(m)
	w.locateEmptyAddress(m)
	w.nameDecider(m)
	w.reach.offerSSH(m)
	if m.Instead != nil {
		m.Instead.Situation, m.Instead.Name, m.Instead.Turns = m.Situation, m.Name, m.Turns
		m.Instead.Then = view.ahead(m.Instead)
		w.announceNote(m.Instead)
	}
	return m
}

// firstMove returns the first situation that applies, and its move; nil if none does.
func (w *world) firstMove() (*Situation, *steps.Move) {
	at, m := w.firstMoveFrom(0)
	if m == nil {
		return nil, nil
	}
	if Situations[at].ID == readingID {
		if later, next := w.firstMoveFrom(at + 1); next != nil && needsNoLogs(next) {
			at, m = later, next
		}
	}
	return &Situations[at], m
}

// needsNoLogs reports whether a move may go ahead while logs are being read. Each start has them read again, but those
// from before the bootstrap have proved the other starts that were confirmed with it.
func needsNoLogs(m *steps.Move) bool {
	if m.Kind == steps.Ask {
		return m.Question.Need == steps.NeedRead
	}
	return m.Kind == steps.Act && m.Agreed && m.Order.Action == service.Start
}

func (w *world) firstMoveFrom(first int) (int, *steps.Move) {
	for i := first; i < len(Situations); i++ {
		if m := Situations[i].next(w); m != nil {
			return i, m
		}
	}
	return 0, nil
}
