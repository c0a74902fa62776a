package model

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Process is one thread of one node, as its process list shows it.
type Process struct {
	ID       uint64        `json:"id"`
	QueryID  Num           `json:"query_id"` // MariaDB; tells statements of one thread apart
	User     string        `json:"user"`
	Host     string        `json:"host"`
	DB       string        `json:"db,omitempty"`
	Command  string        `json:"command"`
	Time     time.Duration `json:"time_ns"` // in this command; some servers report only whole seconds
	State    string        `json:"state,omitempty"`
	Query    string        `json:"query,omitempty"`     // printable, one line, possibly truncated
	Cut      bool          `json:"query_cut,omitempty"` // Query is only the start of the statement, and an ellipsis
	Progress Real          `json:"progress"`            // percent of the present stage, where known
	Examined Num           `json:"rows_examined"`
	Sent     Num           `json:"rows_sent"`
	Memory   Num           `json:"memory_bytes"`
	// LongQuery has more of a Query that is Cut, once a filter or a lock has needed it. It ends in an ellipsis if it is
	// cut too. It is not stored.
	LongQuery string `json:"-"`
}

// Statement returns as much of the statement as was read.
func (p *Process) Statement() string { return cmp.Or(p.LongQuery, p.Query) }

// SystemUser is how servers name threads that belong to no client.
const SystemUser = "system user"

// System reports whether the thread belongs to the server, not to a client:
// appliers, the rollbacker, replication, the event scheduler.
func (p *Process) System() bool {
	return p.User == SystemUser || p.User == "event_scheduler" || p.Command == "Daemon" ||
		(p.Host == "" && p.User == "") || p.GroupModule()
}

// GroupModule reports whether the thread belongs to MySQL Group Replication. performance_schema shows it as a client.
func (p *Process) GroupModule() bool {
	return p.Command == "Connect" && strings.HasPrefix(p.State, "Group Replication Module")
}

// Idle reports whether a client thread is waiting for its client. One whose transaction Galera has rolled back
// meanwhile shows as Killed, until the client sends a statement.
func (p *Process) Idle() bool {
	return (p.Command == "Sleep" || (p.Command == "Killed" && p.State == "" && p.Query == "")) && !p.System()
}

// Active reports whether the thread is running a client's statement.
func (p *Process) Active() bool {
	return !p.System() && !p.Idle() && p.Command != "Binlog Dump" && p.Command != "Binlog Dump GTID"
}

// Processes is a node's process list, active and long-running threads first.
type Processes struct {
	Rows    []Process `json:"rows"`
	Total   int       `json:"total"`                 // threads seen, those left out included
	Idle    int       `json:"idle"`                  // of Total, idle clients
	Left    int       `json:"left_out"`              // of Total, not in Rows
	Glance  bool      `json:"glance,omitempty"`      // the cheap form of the list: statements are truncated at 100 characters
	OwnOnly bool      `json:"own_only"`              // the account sees only its own threads
	Grant   string    `json:"grant,omitempty"`       // the privilege needed to see all threads
	Error   string    `json:"error,omitempty"`       // why there is no list
	Own     []uint64  `json:"own_threads,omitempty"` // the IDs of the connections of the galeratop that read the list
	// Age is 0 unless the list is late. It was then asked for so long before the sample's status arrived.
	Age time.Duration `json:"age_ns,omitempty"`
}

// Complete reports whether a thread that is not among the rows did not exist.
func (p *Processes) Complete() bool { return p.Left == 0 && !p.OwnOnly && p.Error == "" }

// Count sets the totals of a list limited to bound rows. Omitted rows are estimated from the status counters, which may
// be a few threads off. A Glance list is read without a limit and truncated here, keeping the threads in first.
func (p *Processes) Count(bound int, first []uint64, s *Status) {
	system := 0
	p.Total, p.Idle, p.Left = len(p.Rows), 0, 0
	for i := range p.Rows {
		switch r := &p.Rows[i]; {
		case r.System():
			system++
		case r.Idle():
			p.Idle++
		}
	}
	if p.Glance {
		p.truncate(bound, first)
	}
	if p.Glance || len(p.Rows) < bound || p.OwnOnly || !s.ThreadsConnected.Known {
		return
	}
	p.Total = max(int(s.ThreadsConnected.V)+system, len(p.Rows))
	p.Left = p.Total - len(p.Rows)
	p.Idle = max(int(s.ThreadsConnected.V-s.ThreadsRunning.Or(0)), p.Idle)
}

// truncate limits a sorted list to bound rows, reserving room for the threads in first.
func (p *Processes) truncate(bound int, first []uint64) {
	kept := min(max(bound-len(first), 0), len(p.Rows))
	more := slices.DeleteFunc(p.Rows[kept:], func(r Process) bool { return !slices.Contains(first, r.ID) })
	p.Rows = p.Rows[:kept+len(more)]
	p.Left = p.Total - len(p.Rows)
}

// Continues reports whether p is still running the same statement as older. Either may come from a Glance list, which
// has no query ID and only the start of the text.
func (p *Process) Continues(older *Process) bool {
	if p.ID != older.ID || p.User != older.User {
		return false
	}
	if p.QueryID.Known && older.QueryID.Known {
		return p.QueryID == older.QueryID
	}
	a, b := strings.TrimSuffix(p.Query, "…"), strings.TrimSuffix(older.Query, "…")
	return p.Time+time.Second >= older.Time && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a)) && (a == "") == (b == "")
}

// Arrange removes the thread without and sorts the rest: active clients, system threads, then idle clients, each by
// time descending.
func (p *Processes) Arrange(without uint64) {
	p.Rows = slices.DeleteFunc(p.Rows, func(r Process) bool { return r.ID == without })
	rank := func(r *Process) int {
		switch {
		case r.Active():
			return 0
		case r.Idle():
			return 2
		}
		return 1
	}
	// Rows are large, so their places are sorted, and each row then moves once.
	from := make([]int, len(p.Rows))
	for i := range from {
		from[i] = i
	}
	slices.SortFunc(from, func(i, j int) int {
		a, b := &p.Rows[i], &p.Rows[j]
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Time, a.Time), cmp.Compare(i, j))
	})
	permute(p.Rows, from)
}

// permute moves rows[from[i]] to rows[i], one cycle at a time. It overwrites from.
func permute(rows []Process, from []int) {
	for start := range from {
		at := start
		for from[at] != start {
			next := from[at]
			rows[at], rows[next] = rows[next], rows[at]
			from[at], at = at, next
		}
		from[at] = at
	}
}

// Process returns the thread with the given ID, or nil.
func (n *Node) Process(id uint64) *Process {
	if n == nil || n.Sample == nil || id == 0 {
		return nil
	}
	rows := n.Sample.Processes.Rows
	for i := range rows { // slices.IndexFunc would copy every row
		if rows[i].ID == id {
			return &rows[i]
		}
	}
	return nil
}
