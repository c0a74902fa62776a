package group

import (
	"fmt"
	"net"
	"strconv"
	"time"
)

// upstream is the link of a node to a server outside of the cluster that it replicates
// from.
type upstream struct {
	Host   string
	Code   int // of the error that stopped it; 0: it runs
	Text   string
	since  time.Duration // when it stopped
	Halted bool          // by STOP REPLICA
	skips  bool          // the event that stopped it, with the next START
	Port   int
	GTID   string // that it has received and applied; "": it follows by position

	// From paced on, when it was late by so much, its lag grows by drift seconds a second.
	paced, late time.Duration
	drift       float64
}

// ErrNetwork stops what receives, all other errors what applies.
const ErrNetwork = 2003

// Errors that the simulator breaks links with, as servers write them.
var upstreamErrors = map[int]string{
	1062: "Could not execute Write_rows_v1 event on table shop.orders; Duplicate entry '4711' for key 'PRIMARY', Error_code: 1062; " +
		"handler error HA_ERR_FOUND_DUPP_KEY; the event's master log binlog.000042, end_log_pos 7341",
	ErrNetwork: "error reconnecting to master 'repl@old-master:3306' - retry-time: 60  maximum-retries: 100000  message: Can't connect to server on 'old-master' (111 \"Connection refused\")",
}

func (u *upstream) Receives() string {
	if u.Halted {
		return "No"
	}
	if u.Code == ErrNetwork {
		return "Connecting"
	}
	return "Yes"
}

func (u *upstream) Applies() string {
	if u.Halted || u.Code != 0 && u.Code != ErrNetwork {
		return "No"
	}
	return "Yes"
}

// AppliedUntil is up to when the node has what its source wrote.
func (u *upstream) AppliedUntil(now time.Duration) time.Duration {
	if u.Code == 0 && !u.Halted {
		return now - u.Behind(now)
	}
	return u.since
}

// Follows makes the node replicate from a server outside.
func (n *Node) Follows(host string) { n.Link = &upstream{Host: host, Port: 3306} }

// Behind is the lag of a link that runs.
func (u *upstream) Behind(now time.Duration) time.Duration {
	return max(0, u.late+time.Duration(u.drift*float64(now-u.paced)))
}

// Pace lets the link apply so many times as fast as its source writes.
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

// WriteErrant commits a transaction on a replica itself.
func (n *Node) WriteErrant() {
	n.variables["gtid_binlog_pos"] = fmt.Sprintf("0-%d-%d", n.Index+1, n.Engine.Nodes[0].Committed+1)
}

// BreakLink stops the replication from outside with an error.
func (n *Node) BreakLink(code int) {
	if n.Link == nil {
		n.Follows("old-master")
	}
	n.Link.Code, n.Link.Text, n.Link.since = code, upstreamErrors[code], n.Engine.Now
	if n.Link.Text == "" {
		n.Link.Text = "error " + strconv.Itoa(code)
	}
}

// Halt is STOP REPLICA, or START REPLICA, which goes on unless an error is in the way.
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
