package group

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"
)

// upstream is a node's asynchronous replication link to its source.
type upstream struct {
	Host   string
	Code   int // error that stopped it; 0: none
	Text   string
	since  time.Duration // when it stopped
	Halted bool          // by STOP REPLICA
	skips  bool          // the next START skips the failed event
	Port   int
	GTID   string // last received and applied; "": replicates by position

	// The lag was late at time paced, and has grown by drift seconds per second since.
	paced, late time.Duration
	drift       float64
}

// ErrNetwork stops the I/O thread; all other errors stop the SQL thread.
const ErrNetwork = 2003

// upstreamErrors holds real servers' messages for the simulated errors.
var upstreamErrors = map[int]string{
	1062: "Could not execute Write_rows_v1 event on table shop.orders; Duplicate entry '4711' for key 'PRIMARY', Error_code: 1062; " +
		"handler error HA_ERR_FOUND_DUPP_KEY; the event's master log binlog.000042, end_log_pos 7341",
	ErrNetwork: "error reconnecting to master 'repl@old-master:3306' - retry-time: 60  maximum-retries: 100000  message: Can't connect to server on 'old-master' (111 \"Connection refused\")",
}

func (u *upstream) IORunning() string {
	if u.Halted {
		return "No"
	}
	if u.Code == ErrNetwork {
		return "Connecting"
	}
	return "Yes"
}

func (u *upstream) SQLRunning() string {
	if u.Halted || u.Code != 0 && u.Code != ErrNetwork {
		return "No"
	}
	return "Yes"
}

// AppliedUntil returns the time up to which the source's writes are applied.
func (u *upstream) AppliedUntil(now time.Duration) time.Duration {
	if u.Code == 0 && !u.Halted {
		return now - u.Behind(now)
	}
	return u.since
}

// ReplicateFrom makes the node a replica of an external server.
func (n *Node) ReplicateFrom(host string) { n.Link = &upstream{Host: host, Port: 3306} }

// Behind returns the lag of a running link.
func (u *upstream) Behind(now time.Duration) time.Duration {
	return max(0, u.late+time.Duration(u.drift*float64(now-u.paced)))
}

// Pace sets the apply rate as a multiple of the source's write rate.
func (u *upstream) Pace(speed float64, now time.Duration) {
	u.late, u.paced, u.drift = u.Behind(now), now, 1-speed
}

// Demote starts a stopped node without Galera, as a replica of a member.
func (n *Node) Demote(source *Node) {
	n.Disk.options["wsrep_on"] = "OFF"
	n.Start()
	host, port, _ := net.SplitHostPort(source.Address)
	n.Link = &upstream{Host: host, GTID: fmt.Sprintf("0-%d-%d", source.Index+1, source.Committed)}
	n.Link.Port, _ = strconv.Atoi(port)
}

// WriteErrant commits an errant transaction on a replica.
func (n *Node) WriteErrant() {
	n.variables["gtid_binlog_pos"] = fmt.Sprintf("0-%d-%d", n.Index+1, n.Engine.Nodes[0].Committed+1)
}

// BreakLink stops replication with an error.
func (n *Node) BreakLink(code int) {
	if n.Link == nil {
		n.ReplicateFrom("old-master")
	}
	n.Link.Code, n.Link.Text, n.Link.since = code, upstreamErrors[code], n.Engine.Now
	if n.Link.Text == "" {
		n.Link.Text = "error " + strconv.Itoa(code)
	}
}

// Halt runs STOP REPLICA or, if stop is false, START REPLICA. An error that was not skipped keeps the link stopped.
func (u *upstream) Halt(stop bool, now time.Duration) {
	if u == nil {
		return
	}
	if stop && !u.Halted {
		u.since = now
	}
	if u.Halted = stop; stop || u.skips {
		u.Code, u.skips = 0, false
	}
}

// AddReplica connects an external replica. All that the node sees of it is a Binlog Dump thread.
func (l *threadList) AddReplica(host string) {
	l.RemoveReplica(host)
	l.nextID++
	l.Dumps = append(l.Dumps, &Thread{
		Node: l.node, ID: l.nextID, User: "repl", Host: host + ":" + strconv.Itoa(40000+len(l.Dumps)), Role: RoleDump, Running: true,
		State: "Master has sent all binlog to slave; waiting for more updates", Since: l.node.Engine.Now, Opened: NoTransaction, Schema: host,
	})
}

// RemoveReplica disconnects an external replica.
func (l *threadList) RemoveReplica(host string) {
	l.Dumps = slices.DeleteFunc(l.Dumps, func(t *Thread) bool { return t.Schema == host })
}
