package collector

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// This file alone decides that a node is no longer part of the cluster. Such a node is left out of the snapshots, but
// it is still polled, so that it is back as soon as it answers or joins.

// viewSlack allows for logs that count whole seconds, and for members that list a node a little longer than its view.
const viewSlack = 5 * time.Second

// retirement is the decision to leave a node out of the snapshots.
type retirement struct {
	model.Retired
	at time.Time
}

// isLeftOut reports whether the node is retired, and ends that at any sign of life.
func (n *node) isLeftOut() bool {
	if n.retired != nil && (!isSilent(n.link, n.failure) || n.member.After(n.retired.at)) {
		n.retired = nil
	}
	return n.retired != nil
}

func isSilent(link model.Link, f *model.Failure) bool {
	return link != model.LinkUp && f != nil && !f.Answered && !f.Mute
}

// fillRetired lists the retired nodes. One that no note names stays in the snapshots while the cluster runs: it may as
// well be a new member that was never listed, and has crashed or is being restarted.
func (a *assembler) fillRetired(s *model.Snapshot) {
	notes := a.logs.standingNotes()
	for _, n := range a.nodes {
		if n.retired != nil {
			s.Retired = append(s.Retired, n.retired.Retired)
			continue
		}
		view := s.Node(n.id)
		if view == nil || !a.mayBeRetired(s, view) {
			continue
		}
		a.seekNote(n, s.At)
		noted := slices.ContainsFunc(notes, func(note hostnotes.Note) bool {
			// Another member may have the address by now, as with a virtual IP.
			isBack := view.Member.After(note.At) || a.logs.showsMember(view.OwnName(), note.At)
			return note.Retired.Is(view) && !isBack
		})
		if !noted && !a.wasRetiredByHand(s, view) {
			continue
		}
		found := model.Retired{Node: n.id, Name: view.Name, Noted: noted}
		s.Retired = append(s.Retired, found)
		if !s.Looking && (noted || len(s.Primaries()) == 0) {
			n.retired, s.Looking = &retirement{found, s.At}, true // this snapshot's findings still count the node
			a.diagnosis.Note(s.At, view.Name+" is no longer expected: "+found.Why())
		}
	}
	for _, note := range notes { // the option files may still name a node that is forgotten here
		if !slices.ContainsFunc(s.Nodes, note.Retired.Is) {
			s.RetiredHosts = append(s.RetiredHosts, note.Retired.Hosts...)
		}
	}
}

// seekNote has the notes read again once a silent node is forgotten on this machine, as Retire does last.
func (a *assembler) seekNote(n *node, now time.Time) {
	a.rosterWorker.reloadSoon(now)
	wasForgotten := n.forgotten
	n.forgotten = a.isGone(n.address, "")
	for _, l := range a.logs.nodes {
		if n.forgotten && !wasForgotten {
			l.due = now
		}
	}
}

// standingNotes returns the notes of retirements after which no log shows the node as a member.
func (r *logReader) standingNotes() (notes []hostnotes.Note) {
	for _, l := range r.parsed() {
		for _, note := range l.Notes {
			if note.Retired != nil && !r.showsMember(note.Retired.Name, note.At) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

func (r *logReader) showsMember(name string, since time.Time) bool {
	for _, l := range r.parsed() {
		if l.LastViewWith(name).After(since) {
			return true
		}
	}
	return false
}

// parsed returns the logs that were readable at the last attempt, by node ID.
func (r *logReader) parsed() map[string]*splitbrain.Log {
	logs := map[string]*splitbrain.Log{}
	for id, l := range r.nodes {
		if l.log != nil {
			logs[id] = l.log
		}
	}
	return logs
}

// mayBeRetired reports whether a node's host has been tried, and nothing shows it alive or with writes of its own.
func (a *assembler) mayBeRetired(s *model.Snapshot, n *model.Node) bool {
	l := a.logs.nodes[n.ID]
	switch {
	case n.Expected, n.Listed, n.Pod != nil, !isSilent(n.Link, n.Failure):
		return false
	case l == nil, l.took == 0, l.host != nil && !l.host.Gone:
		return false
	case l.log != nil && (l.log.Unreplicated || l.log.ZeroUUIDView != nil):
		return false
	}
	return s.Divergence(n.ID) == nil && !s.GivenUp(n.ID)
}

// wasRetiredByHand reports whether the cluster has gone on without a former member, and none of the rest lists it.
func (a *assembler) wasRetiredByHand(s *model.Snapshot, n *model.Node) bool {
	if own := a.logs.nodes[n.ID].host; own != nil && (own.LastRun() == nil || own.LastRun().End != errorlog.EndStopped) {
		return false // it has crashed, and its host can be asked for its position
	}
	logs := a.logs.parsed()
	last := splitbrain.LatestView(logs)
	if last == nil || n.Named || n.Member.IsZero() || n.Member.After(last.At.Add(viewSlack)) {
		return false
	}
	stayed := model.NodesWhere(s.Nodes, func(o *model.Node) bool { return logs[o.ID] != nil && logs[o.ID].WasIn(last) })
	servers := slices.DeleteFunc(last.Names(), func(name string) bool {
		return name == model.ArbitratorName
	})
	wentOn := func(o *model.Node) bool { return !logs[o.ID].OutlivedBy(n.OwnName()) }
	if len(stayed) != len(servers) || !slices.ContainsFunc(stayed, wentOn) {
		return false
	}
	rest, complete := a.withListed(s, stayed)
	return complete && !slices.Contains(rest, n)
}

// withListed adds to some nodes all that they list in wsrep_cluster_address, and so on. It is not complete if a list is
// unknown, or has an entry that matches no node: that may be another name of any.
func (a *assembler) withListed(s *model.Snapshot, found []*model.Node) (all []*model.Node, complete bool) {
	for i := 0; i < len(found); i++ {
		entries := a.nodes.byAddress(found[i].Address).listEntries(found[i])
		if len(entries) == 0 {
			return nil, false
		}
		for _, names := range entries {
			listed := lists.Find(s.Nodes, func(n *model.Node) bool { return slices.ContainsFunc(names, n.IsPeer) })
			switch {
			case listed != nil:
				found = lists.AppendNew(found, listed)
			case !slices.Contains(a.garbds, names[0].String()):
				return nil, false
			}
		}
	}
	return found, true
}

// listEntries returns the entries of the node's wsrep_cluster_address, each by all its names.
func (n *node) listEntries(view *model.Node) (entries [][]model.Peer) {
	for _, p := range view.Peers() {
		entries = append(entries, []model.Peer{p})
	}
	if n.identity.told == nil {
		return entries
	}
	for _, m := range n.identity.told.Peers {
		names := []model.Peer{m.Peer}
		for _, name := range m.Names {
			names = append(names, model.Peer{Host: name, Port: m.Port})
		}
		entries = append(entries, names)
	}
	return entries
}
