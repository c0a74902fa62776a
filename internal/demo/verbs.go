package demo

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/shell"
)

// Verb is what an Action does.
type Verb string

// The actions on a simulated cluster.
const (
	Crash      Verb = "crash"       // kill -9: connections are reset, the group has to find out
	Reboot     Verb = "reboot"      // a power failure: the server is killed, and its host boots at once
	Stop       Verb = "stop"        // a clean shutdown: the group re-forms at once
	Launch     Verb = "launch"      // start a stopped node; it joins by IST or SST
	Wipe       Verb = "wipe"        // empty a stopped node's data directory: the next start needs an SST
	Hang       Verb = "hang"        // SIGSTOP: ports stay open, nothing answers
	Resume     Verb = "resume"      // SIGCONT
	Partition  Verb = "partition"   // cut Nodes off from the others
	Unlink     Verb = "unlink"      // cut the link between the node and the one that Text names
	Heal       Verb = "heal"        // all networks work again
	Slow       Verb = "slow"        // the node's disk works at Value times its normal speed
	Desync     Verb = "desync"      // wsrep_desync=ON
	Resync     Verb = "resync"      // wsrep_desync=OFF
	Evict      Verb = "evict"       // the group votes the node out as inconsistent
	Bootstrap  Verb = "bootstrap"   // pc.bootstrap on a node outside of a Primary Component
	NewCluster Verb = "new cluster" // start a stopped node as a cluster of its own
	AddNode    Verb = "add node"    // an empty node joins by SST; Node may name it
	Runaway    Verb = "runaway"     // start a report that never ends
	HoldPurge  Verb = "hold purge"  // a reader sleeps in an old transaction
	LockRows   Verb = "lock rows"   // an open transaction keeps row locks and sleeps
	Calm       Verb = "calm"        // end the node's runaway and lock holders
	Load       Verb = "load"        // set the traffic to Value times normal
	Scatter    Verb = "scatter"     // cut every node off from every other
	Halve      Verb = "halve"       // cut the nodes into two halves
	StartAlone Verb = "start alone" // start a stopped node with an empty gcomm:// in its configuration
	Strand     Verb = "strand"      // kill -9 a joiner and leave its donor's SST script hanging
	Release    Verb = "release"     // end the donor's SST script
	Freeze     Verb = "freeze"      // FLUSH TABLES WITH READ LOCK by a backup
	LockTables Verb = "lock tables" // LOCK TABLES by a client that then sleeps
	Alter      Verb = "alter"       // ALTER TABLE in total order isolation
	Contend    Verb = "contend"     // Value is the share of write-sets that collide on hot rows
	Lag        Verb = "lag"         // the node's network delays messages by Value seconds
	Flush      Verb = "flush"       // FLUSH STATUS, replicated
	Leak       Verb = "leak"        // clients take connections up to Value times max_connections
	Set        Verb = "set"         // SET GLOBAL Text ("name=value")
	Follow     Verb = "follow"      // the node replicates from the external server Text
	HaltLink   Verb = "halt link"   // STOP REPLICA
	Feed       Verb = "feed"        // the external server Text replicates from the node
	Abandon    Verb = "abandon"     // undo Feed
	PaceLink   Verb = "pace link"   // the node's link applies Value times as fast as its source writes
	Demote     Verb = "demote"      // start a stopped node without Galera, as a replica of db1
	Errant     Verb = "errant"      // a client writes to that replica
	BreakLink  Verb = "break link"  // the node's link stops with error Value
	Configure  Verb = "configure"   // add Text ("name=value") to the option file; "name" removes it
	MarkSafe   Verb = "mark safe"   // safe_to_bootstrap: 1 in a stopped node's grastate.dat
	Age        Verb = "age"         // move a stopped node's position back by Value write-sets
	Stall      Verb = "stall"       // the donor drops a transfer and the joiner keeps waiting
	Unplug     Verb = "unplug"      // ssh to the node's host fails
	Plug       Verb = "plug"        // undo Unplug
	Lose       Verb = "lose"        // cut the node's host off completely
	ChainRows  Verb = "chain rows"  // a lock chain across two schemas
	ReadIdle   Verb = "read idle"   // a transaction that has read shop.orders sleeps
	AlterRSU   Verb = "alter here"  // ALTER TABLE on this node only (wsrep_OSU_method=RSU)
	Regain     Verb = "regain"      // undo Lose
	LockOut    Verb = "lock out"    // Value logins a second have a wrong password
	Fail       Verb = "fail"        // Value statements a second end in an error
	Stick      Verb = "stick"       // Value clients stand in the state Text
	WriteLocal Verb = "write local" // Value writes a second go to a MyISAM table
	DropIndex  Verb = "drop index"  // Value clients scan a table whose index is gone, until Calm
	Deadlock   Verb = "deadlock"    // Value transactions a second end in a deadlock
	Reconnect  Verb = "reconnect"   // the node's clients leave it if their balancer would now send them elsewhere
	Reload     Verb = "reload"      // the balancer Text forgets drains and maintenance
	Mute       Verb = "mute"        // the socket of the balancer Text stops answering
	Unmute     Verb = "unmute"      // undo Mute
)

// Action is something that happens to a simulated cluster.
type Action struct {
	Do    Verb     `json:"do"`
	Node  string   `json:"node,omitempty"`  // "!db1": all data nodes but db1
	Nodes []string `json:"nodes,omitempty"` // for Partition
	Value float64  `json:"value,omitempty"` // for Slow, Load, Contend, Lag and Leak
	Text  string   `json:"text,omitempty"`  // for Set
}

// verb is an action's precondition and effect.
type verb struct {
	anywhere bool // needs no node
	when     func(*group.Node) bool
	do       func(*group.Engine, *group.Node, Action)
}

func running(n *group.Node) bool         { return n.Life == group.LifeRunning && !n.Hung }
func member(n *group.Node) bool          { return running(n) && n.Primary() }
func receiving(n *group.Node) bool       { return n.Join != nil && n.Join.Donor != nil }
func linked(n *group.Node) bool          { return running(n) && n.Link != nil }
func stopped(n *group.Node) bool         { return n.Life == group.LifeStopped }
func stoppedWithData(n *group.Node) bool { return stopped(n) && n.History != "" }

var verbs = map[Verb]verb{
	Crash: {when: func(n *group.Node) bool { return !stopped(n) }, do: func(e *group.Engine, n *group.Node, _ Action) {
		if n.Crash(); e.Respawn {
			n.RestartAt = e.Now + group.RestartPause
		}
	}},
	Reboot: {do: func(_ *group.Engine, n *group.Node, _ Action) { shell.Reboot(n) }},
	Stop:   {when: running, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Quit(false) }},
	Launch: {when: stopped, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Start() }},
	Wipe:   {when: stopped, do: func(_ *group.Engine, n *group.Node, _ Action) { n.EmptyData() }},
	Hang:   {when: running, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Hung = true }},
	Resume: {when: func(n *group.Node) bool { return n.Hung }, do: func(e *group.Engine, n *group.Node, _ Action) { e.Resume(n) }},
	Partition: {anywhere: true, do: func(e *group.Engine, _ *group.Node, a Action) {
		cut := 0
		for _, n := range e.Nodes {
			cut = max(cut, n.Partition)
		}
		for _, n := range e.Nodes {
			if slices.Contains(a.Nodes, n.Name) {
				n.Partition = cut + 1
			}
		}
	}},
	Heal: {anywhere: true, do: func(e *group.Engine, _ *group.Node, _ Action) {
		for _, n := range e.Nodes {
			n.Partition, n.Isolated, n.Unlinked = 0, false, nil
		}
	}},
	Unlink:     {do: func(e *group.Engine, n *group.Node, a Action) { n.Unlinked = e.Node(a.Text) }},
	Slow:       {do: func(_ *group.Engine, n *group.Node, a Action) { n.Flow.Speed = a.Value }},
	Follow:     {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.ReplicateFrom(a.Text) }},
	HaltLink:   {when: running, do: func(e *group.Engine, n *group.Node, _ Action) { n.Link.Halt(true, e.Now) }},
	Feed:       {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.Threads.AddReplica(a.Text) }},
	Abandon:    {do: func(_ *group.Engine, n *group.Node, a Action) { n.Threads.RemoveReplica(a.Text) }},
	PaceLink:   {when: linked, do: func(e *group.Engine, n *group.Node, a Action) { n.Link.Pace(a.Value, e.Now) }},
	Demote:     {when: stopped, do: func(e *group.Engine, n *group.Node, _ Action) { n.Demote(e.Nodes[0]) }},
	Errant:     {when: linked, do: func(_ *group.Engine, n *group.Node, _ Action) { n.WriteErrant() }},
	BreakLink:  {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.BreakLink(int(a.Value)) }},
	Desync:     {when: (*group.Node).Ready, do: func(_ *group.Engine, n *group.Node, _ Action) { n.SetDesync(true) }},
	Resync:     {when: (*group.Node).Ready, do: func(_ *group.Engine, n *group.Node, _ Action) { n.SetDesync(false) }},
	Evict:      {when: (*group.Node).Ready, do: func(e *group.Engine, n *group.Node, _ Action) { e.VoteOut(n) }},
	Bootstrap:  {when: func(n *group.Node) bool { return n.Listening() && n.View != nil && !n.View.Primary }, do: func(e *group.Engine, n *group.Node, _ Action) { e.Bootstrap(n.View) }},
	NewCluster: {when: stopped, do: func(e *group.Engine, n *group.Node, _ Action) { e.BootstrapNew(n) }},
	AddNode:    {anywhere: true, do: func(e *group.Engine, _ *group.Node, a Action) { e.Add(a.Node) }},
	Runaway:    {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.Runaway() }},
	HoldPurge:  {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.HoldPurge() }},
	LockRows:   {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.LockRows() }},
	Calm:       {do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.EndIncidents() }},
	Load:       {anywhere: true, do: func(e *group.Engine, _ *group.Node, a Action) { e.LoadFactor = a.Value }},
	Scatter:    {anywhere: true, do: func(e *group.Engine, _ *group.Node, _ Action) { e.Scatter() }},
	Halve:      {anywhere: true, do: func(e *group.Engine, _ *group.Node, _ Action) { e.Halve() }},
	StartAlone: {when: stopped, do: func(e *group.Engine, n *group.Node, _ Action) { e.StartAlone(n) }},
	Strand:     {when: receiving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Join.Donor = nil; n.Crash() }},
	Release:    {when: func(n *group.Node) bool { return n.Donating > 0 }, do: func(_ *group.Engine, n *group.Node, _ Action) { n.ReleaseDonor() }},
	Freeze:     {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Freeze() }},
	ChainRows:  {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.ChainRows() }},
	ReadIdle:   {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.ReadIdle() }},
	AlterRSU:   {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.AlterRSU() }},
	LockTables: {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Threads.LockTables() }},
	Alter:      {when: (*group.Node).Serving, do: func(e *group.Engine, n *group.Node, _ Action) { e.Alter(n) }},
	Contend:    {anywhere: true, do: func(e *group.Engine, _ *group.Node, a Action) { e.Contention = a.Value }},
	Lag:        {do: func(_ *group.Engine, n *group.Node, a Action) { n.Lag = a.Value }},
	Flush:      {when: (*group.Node).Ready, do: func(_ *group.Engine, n *group.Node, _ Action) { n.FlushStatus() }},
	Leak:       {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, a Action) { n.Threads.Leak(a.Value) }},
	Configure:  {do: func(_ *group.Engine, n *group.Node, a Action) { n.Disk.Configure(a.Text) }},
	MarkSafe: {when: stoppedWithData, do: func(_ *group.Engine, n *group.Node, _ Action) {
		g := n.Disk.ReadGrastate()
		g.Safe = true
		n.Disk.WriteGrastate(g)
	}},
	Age:    {when: stoppedWithData, do: func(_ *group.Engine, n *group.Node, a Action) { n.Age(int64(a.Value)) }},
	Stall:  {when: receiving, do: func(_ *group.Engine, n *group.Node, _ Action) { n.Join.Stall() }},
	Unplug: {do: func(_ *group.Engine, n *group.Node, _ Action) { n.HostUnreachable = true }},
	Plug:   {do: func(_ *group.Engine, n *group.Node, _ Action) { n.HostUnreachable = false }},
	Lose: {do: func(_ *group.Engine, n *group.Node, _ Action) {
		n.Partition, n.HostUnreachable, n.SQLUnreachable = -1-n.Index, true, true
	}},
	Regain: {do: func(_ *group.Engine, n *group.Node, _ Action) {
		n.Partition, n.HostUnreachable, n.SQLUnreachable = 0, false, false
	}},
	LockOut:    {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.Mishaps.LockedOut = a.Value }},
	Fail:       {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.Mishaps.Failing = a.Value }},
	Stick:      {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.Threads.Stick(int(a.Value), a.Text) }},
	WriteLocal: {when: member, do: func(_ *group.Engine, n *group.Node, a Action) { n.Mishaps.Local = a.Value }},
	DropIndex:  {when: (*group.Node).Serving, do: func(_ *group.Engine, n *group.Node, a Action) { n.Threads.DropIndex(int(a.Value)) }},
	Deadlock:   {when: member, do: func(_ *group.Engine, n *group.Node, a Action) { n.Mishaps.Deadlocks = a.Value }},
	Set:        {when: running, do: func(_ *group.Engine, n *group.Node, a Action) { n.SetGlobal(a.Text) }},
	Reconnect:  {do: func(_ *group.Engine, n *group.Node, _ Action) { n.Reconnect() }},
	Reload:     onBalancer((*group.Balancer).Reload),
	Mute:       onBalancer(func(b *group.Balancer) { b.Mute = true }),
	Unmute:     onBalancer(func(b *group.Balancer) { b.Mute = false }),
}

// onBalancer returns a verb for the balancer that Action.Text names.
func onBalancer(do func(*group.Balancer)) verb {
	return verb{anywhere: true, do: func(e *group.Engine, _ *group.Node, a Action) {
		for _, b := range e.Proxies {
			if b.Name == a.Text {
				do(b)
			}
		}
	}}
}

// act applies an action, or returns why it does not apply.
func act(e *group.Engine, a Action) error {
	if but, ok := strings.CutPrefix(a.Node, "!"); ok {
		return actOnOthers(e, but, a)
	}
	v, ok := verbs[a.Do]
	if !ok {
		return fmt.Errorf("unknown action %q", a.Do)
	}
	n := e.Node(a.Node)
	switch {
	case v.anywhere:
	case n == nil:
		return fmt.Errorf("%s: no node %q", a.Do, a.Node)
	case v.when != nil && !v.when(n):
		return fmt.Errorf("%s: %s is in the wrong state", a.Do, a.Node)
	}
	v.do(e, n, a)
	return nil
}

func actOnOthers(e *group.Engine, but string, a Action) error {
	var err error
	for _, n := range slices.Clone(e.Nodes) {
		if !n.Arbitrator && n.Name != but {
			a.Node = n.Name
			err = errors.Join(err, act(e, a))
		}
	}
	return err
}
