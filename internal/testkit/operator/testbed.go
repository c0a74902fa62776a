package operator

import "context"

// Testbed is an initially healthy cluster of three or more nodes, with clients writing to all of them. Only Do may be
// called concurrently with other methods.
type Testbed interface {
	// Nodes returns the node names as galeratop shows them.
	Nodes() []string
	// Do applies an operation to a node and returns when it is done or has timed out. An operation that does not apply
	// has no effect.
	Do(ctx context.Context, d Operation, node string)
	// Type runs a command line on a node's host.
	Type(ctx context.Context, node, line string)
	// Console starts galeratop, with the state files of earlier runs.
	Console(ctx context.Context) (*Console, error)
	// Judge stops the clients, lets the nodes catch up and compares them.
	Judge(ctx context.Context, nodes []string) Outcome
}

// Operation is something that can be done to a node.
type Operation string

// The operations.
const (
	Kill           Operation = "kill"      // kill -9 of the server
	Stop           Operation = "stop"      // graceful shutdown
	Start          Operation = "start"     // normal start, without waiting
	NewCluster     Operation = "found"     // galera_new_cluster
	InterruptSST   Operation = "interrupt" // start it without grastate.dat, and kill it in the middle of its SST
	Hang           Operation = "hang"      // SIGSTOP
	Resume         Operation = "resume"    // SIGCONT
	Cut            Operation = "cut"       // make its host unreachable
	Heal           Operation = "heal"      // undo Cut
	Bootstrap      Operation = "declare"   // pc.bootstrap
	MarkSafe       Operation = "mark safe" // set safe_to_bootstrap: 1
	RemoveGrastate Operation = "forget"    // remove grastate.dat
	EmptyAddress   Operation = "empty"     // wsrep_cluster_address=gcomm:// in its option file
	RestoreAddress Operation = "correct"   // restore wsrep_cluster_address
	Destroy        Operation = "destroy"   // its host is lost for good
)

// Outcome is the state of the cluster after a round.
type Outcome struct {
	Broken string // why the nodes are not all Synced in one Primary Component; "": they are
	Differ string // how their rows differ; "": they are the same
	// Missing covers confirmed writes that a node lacks although they were on some disk when galeratop first started.
	// It lists each distinct set of nodes that had them.
	Missing [][]string
}
