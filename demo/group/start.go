package group

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// loadState reads the saved state, as a starting provider does, and bootstraps if told to. It reports whether the
// server should go on to join a group.
func (n *Node) load() bool {
	if n.loaded || n.Arbitrator {
		return true
	}
	n.loaded = true
	g := n.Disk.ReadGrastate()
	if !n.Disk.Has(GrastateFile) {
		n.Log.warn("WSREP: Could not open state file for reading: '%s'", n.Disk.InData("/"+GrastateFile))
	}
	n.Log.note("WSREP: Found saved state: %s:%d, safe_to_bootstrap: %d", OrNil(g.uuid), g.seqno, map[bool]int{true: 1}[g.Safe])
	// A recovered position only counts if its UUID matches.
	n.blank = g.uuid == "" || g.uuid != n.History
	n.Log.note("WSREP: Setting GCS initial position to %s", n.claim())
	first := n.First || n.peers() == EmptyAddress
	n.Log.note("WSREP: Connecting with bootstrap option: %d", map[bool]int{true: 1}[first])
	if first && !g.Safe {
		n.Log.Fail("WSREP: It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the cluster " +
			"and may not contain all the updates. To force cluster bootstrap with this node, edit the grastate.dat file manually and " +
			"set safe_to_bootstrap to 1 .")
		n.giveUp()
		return false
	}
	if n.Disk.Has(gvwstateFile) {
		n.Log.note("WSREP: restore pc from disk successfully")
	} else {
		n.self++
		n.Log.note("WSREP: restore pc from disk failed")
	}
	if first {
		n.Log.note("WSREP: gcomm: bootstrapping new group '%s'", ClusterName)
		n.establish()
		n.variables["wsrep_cluster_address"] = n.peers()
		return false
	}
	n.Log.note("WSREP: gcomm: connecting to group '%s', peer '%s'", ClusterName, n.peers())
	return true
}

// giveUp aborts a server that cannot connect. gvwstate.dat stays, since no new view has replaced it.
func (n *Node) giveUp() {
	n.Log.Fail("WSREP: wsrep::connect(%s) failed: 7", n.peers())
	n.Log.Fail("Aborting")
	n.Failed = true
	view, saved := n.Disk.Files[n.Disk.InData(gvwstateFile)]
	n.Quit(true)
	if saved {
		n.Disk.Files[n.Disk.InData(gvwstateFile)] = view
	}
}

// bootstrapAlone makes a starting server a Primary Component of one. Without a saved UUID it starts a new history,
// whatever its tables hold, and so becomes a different cluster.
func (n *Node) establish() {
	if n.blank {
		n.History, n.Committed, n.DonatesFrom, n.Rows = n.Engine.rng.uuid(), 0, 1, n.Engine.renamed(n.Rows)
		n.blank = false
	}
	n.Life, n.Revives = LifeRunning, 0
	n.Engine.lead(n)
	n.Log.note("WSREP: Synchronized with group, ready for connections")
	n.Log.note("%s: ready for connections.", n.Engine.Face.Program)
}

// awaitPrimary handles a server that finds no Primary Component. With a saved view it waits for those members, its port
// closed; without one it times out.
func (n *Node) waitFor() {
	e := n.Engine
	if n.Life == LifeRunning { // reconnecting: retry until the deadline
		if n.wakes = 0; e.Now < n.gaveUp {
			n.wakes = e.Now + time.Second
		}
		return
	}
	if conf, last := n.Disk.savedView(e.known); last != nil && !n.Arbitrator {
		n.UUID, n.wakes = n.named(bumped(n.UUID)), 0
		v := &view{Conf: conf, Seqno: n.Committed, last: last, branch: n.Rows.newest(), Members: []*Node{n}}
		v.Primary = len(last) == 1 && last[0].node == n
		e.install(v)
		if v.Primary {
			n.resume(v.Seqno - 1)
		}
		return
	}
	if e.Now-n.Started >= waitPrimary && !n.Arbitrator {
		n.Log.Fail("WSREP: failed to open gcomm backend connection: 110: failed to reach primary view\n\t at ./gcomm/src/pc.cpp:connect():160")
		n.Log.Fail("WSREP: ./gcs/src/gcs.cpp:gcs_open():1701: Failed to open channel '%s' at '%s': -110 (Connection timed out)", ClusterName, n.peers())
		n.Log.Fail("WSREP: gcs connect failed: Operation timed out")
		n.giveUp()
		return
	}
	n.wakes = e.Now + time.Second
}

// open opens the SQL port.
func (n *Node) open() {
	if n.Life == LifeRunning {
		return
	}
	n.Life = LifeRunning
	n.Threads.fill()
	n.Log.note("%s: ready for connections.", n.Engine.Face.Program)
}

// abortIfAhead aborts a server that is ahead of the group in the same history, and reports whether it did.
func (n *Node) reverses(history string, group int64) bool {
	if n.blank || n.History != history || n.Committed <= group {
		return false
	}
	n.Engine.Say(n.Name + ": is ahead of the group (reversing history) and aborts")
	n.Log.Fail("WSREP: Reversing history: %d -> %d, this member has applied %d more events than the primary component."+
		"Data loss is possible. Must abort.", n.Committed, group, n.Committed-group)
	n.Failed = true
	n.Quit(true)
	return true
}

// registerUUID records the node as the owner of a gcomm UUID, and returns the UUID.
func (n *Node) named(uuid string) string {
	n.Engine.known[uuid] = vote{n, n.weight, n.self}
	return uuid
}

// voteOutDiverged votes out a member whose rows differ from the majority's, once a write hits a missing row.
func (e *Engine) audit() {
	for _, v := range e.Views {
		if !v.Primary || v.frozen || v.Trouble > 0 {
			continue
		}
		for _, n := range v.Members {
			if n.Arbitrator || n.State != model.StateSynced || e.agreeing(v, n)*2 >= e.data(v) {
				n.parted = 0
				continue
			}
			if n.parted == 0 {
				n.parted = e.Now
			}
			if e.Now-n.parted >= PartedFor && e.Pace > 0 {
				n.parted = 0
				e.VoteOut(n)
				return
			}
		}
	}
}

// VoteOutAfter is how long a diverged node goes without an apply error: most writes touch rows that are equal
// everywhere.
const PartedFor = 5 * time.Minute

func (e *Engine) data(v *view) (count int) {
	for _, m := range v.Members {
		if !m.Arbitrator {
			count++
		}
	}
	return count
}

func (e *Engine) agreeing(v *view, n *Node) (count int) {
	for _, m := range v.Members {
		if !m.Arbitrator && n.Same(m) {
			count++
		}
	}
	return count
}
