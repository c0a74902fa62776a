package group

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// loadState reads the saved state, as a starting provider does, and bootstraps if told to. It reports whether the
// server should go on to join a group.
func (n *Node) loadState() bool {
	if n.loaded || n.Arbitrator {
		return true
	}
	n.loaded = true
	if file, set := n.Disk.options["wsrep_provider"]; set && file != n.Engine.Profile.Variable("wsrep_provider").Initial(n) {
		n.Log.Errorf("WSREP: wsrep_load(): dlopen(): %s: cannot open shared object file: No such file or directory", file)
		n.giveUp()
		return false
	}
	n.Disk.Files[n.Disk.DataPath("galera.cache")] = File{Size: gcacheBytes}
	g := n.Disk.ReadGrastate()
	if !n.Disk.Has(GrastateFile) {
		n.Log.warn("WSREP: Could not open state file for reading: '%s'", n.Disk.DataPath("/"+GrastateFile))
	}
	n.Log.note("WSREP: Found saved state: %s:%d, safe_to_bootstrap: %d", OrNil(g.uuid), g.seqno, map[bool]int{true: 1}[g.Safe])
	// A recovered position only counts if its UUID matches.
	n.blank = g.uuid == "" || g.uuid != n.History
	n.Log.note("WSREP: Setting GCS initial position to %s", n.joinPosition())
	first := n.NewCluster || n.peers() == EmptyAddress
	n.Log.note("WSREP: Connecting with bootstrap option: %d", map[bool]int{true: 1}[first])
	if first && !g.Safe {
		n.Log.Errorf("WSREP: It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the cluster " +
			"and may not contain all the updates. To force cluster bootstrap with this node, edit the grastate.dat file manually and " +
			"set safe_to_bootstrap to 1 .")
		n.giveUp()
		return false
	}
	if n.Disk.Has(gvwstateFile) {
		n.Log.note("WSREP: restore pc from disk successfully")
	} else {
		n.identity++
		n.Log.note("WSREP: restore pc from disk failed")
	}
	if first {
		n.Log.note("WSREP: gcomm: bootstrapping new group '%s'", ClusterName)
		n.bootstrapAlone()
		n.variables["wsrep_cluster_address"] = n.peers()
		return false
	}
	n.Log.note("WSREP: gcomm: connecting to group '%s', peer '%s'", ClusterName, n.peers())
	return true
}

// giveUp aborts a server that cannot connect. gvwstate.dat stays, since no new view has replaced it.
func (n *Node) giveUp() {
	n.Log.Errorf("WSREP: wsrep::connect(%s) failed: 7", n.peers())
	n.Log.Errorf("Aborting")
	if n.Engine.Profile.Flavour == PXC {
		n.Log.note("%s: Shutdown complete", n.Engine.Profile.Program)
	}
	n.Failed = true
	view, saved := n.Disk.Files[n.Disk.DataPath(gvwstateFile)]
	n.Quit(true)
	if saved {
		n.Disk.Files[n.Disk.DataPath(gvwstateFile)] = view
	}
}

// bootstrapAlone makes a starting server a Primary Component of one. Without a saved UUID it starts a new history,
// whatever its tables hold, and so becomes a different cluster.
func (n *Node) bootstrapAlone() {
	if !n.Disk.Has(TablesFile) { // as on hosts that initialize an empty directory
		n.Disk.fill()
	}
	if n.blank {
		n.History, n.Committed, n.CachedDownto, n.Rows = n.Engine.rng.uuid(), 0, 1, n.Engine.rebase(n.Rows)
		n.blank = false
	}
	n.Life, n.RestartAt = LifeRunning, 0
	n.Engine.formPrimary(n)
	n.Log.note("WSREP: Synchronized with group, ready for connections")
	n.Log.note("%s: ready for connections.", n.Engine.Profile.Program)
}

// awaitPrimary handles a server that finds no Primary Component. With a saved view it waits for those members, its port
// closed; without one it times out.
func (n *Node) awaitPrimary() {
	e := n.Engine
	if n.Life == LifeRunning { // reconnecting: retry until the deadline
		if n.connectAt = 0; e.Now < n.giveUpAt {
			n.connectAt = e.Now + time.Second
		}
		return
	}
	if conf, last := n.Disk.savedView(e.known); last != nil && !n.Arbitrator {
		n.UUID, n.connectAt = n.registerUUID(nextIncarnation(n.UUID)), 0
		v := &view{Conf: conf, Seqno: n.Committed, last: last, branch: n.Rows.newest(), Members: []*Node{n}}
		v.Primary = len(last) == 1 && last[0].node == n
		e.install(v)
		if v.Primary {
			n.resume(v.Seqno - 1)
		}
		return
	}
	if e.Now-n.Started >= waitPrimary && !n.Arbitrator {
		n.Log.Errorf("WSREP: failed to open gcomm backend connection: 110: failed to reach primary view\n\t at ./gcomm/src/pc.cpp:connect():160")
		n.Log.Errorf("WSREP: ./gcs/src/gcs.cpp:gcs_open():1701: Failed to open channel '%s' at '%s': -110 (Connection timed out)", ClusterName, n.peers())
		n.Log.Errorf("WSREP: gcs connect failed: Operation timed out")
		n.giveUp()
		return
	}
	n.connectAt = e.Now + time.Second
}

// open opens the SQL port.
func (n *Node) open() {
	if n.Life == LifeRunning {
		return
	}
	n.Life = LifeRunning
	n.Threads.fill()
	n.Log.note("%s: ready for connections.", n.Engine.Profile.Program)
}

// abortIfAhead aborts a server that is ahead of the group in the same history, and reports whether it did.
func (n *Node) abortIfAhead(history string, group int64) bool {
	if n.blank || n.History != history || n.Committed <= group {
		return false
	}
	n.Engine.Narrate(n.Name + ": is ahead of the group (reversing history) and aborts")
	n.Log.Errorf("WSREP: Reversing history: %d -> %d, this member has applied %d more events than the primary component."+
		"Data loss is possible. Must abort.", n.Committed, group, n.Committed-group)
	n.Failed = true
	n.Quit(true)
	return true
}

// registerUUID records the node as the owner of a gcomm UUID, and returns the UUID.
func (n *Node) registerUUID(uuid string) string {
	n.Engine.known[uuid] = vote{n, n.weight, n.identity}
	return uuid
}

// voteOutDiverged votes out a member whose rows differ from the majority's, once a write hits a missing row.
func (e *Engine) voteOutDiverged() {
	for _, v := range e.Views {
		if !v.Primary || v.frozen || v.SuspectSince > 0 {
			continue
		}
		for _, n := range v.Members {
			if n.Arbitrator || n.State != model.StateSynced || e.agreeing(v, n)*2 >= e.dataNodes(v) {
				n.divergedAt = 0
				continue
			}
			if n.divergedAt == 0 {
				n.divergedAt = e.Now
			}
			if e.Now-n.divergedAt >= VoteOutAfter && e.Pace > 0 {
				n.divergedAt = 0
				e.VoteOut(n)
				return
			}
		}
	}
}

// VoteOutAfter is how long a diverged node goes without an apply error: most writes touch rows that are equal
// everywhere.
const VoteOutAfter = 5 * time.Minute

func (e *Engine) dataNodes(v *view) (count int) {
	for _, m := range v.Members {
		if !m.Arbitrator {
			count++
		}
	}
	return count
}

func (e *Engine) agreeing(v *view, n *Node) (count int) {
	for _, m := range v.Members {
		if !m.Arbitrator && n.SameRows(m) {
			count++
		}
	}
	return count
}
