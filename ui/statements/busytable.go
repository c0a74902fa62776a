package statements

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// BusyRow is a running client statement, or an idle client that blocks others.
type BusyRow struct {
	threads.Thread
	Waiters int  // threads it has blocked for a second or more, directly or indirectly
	Folded  bool // it waits for another row, which counts it, or for flow control
}

// Notable reports whether the row is listed by default. Sub-second statements are noise, and a long queue behind one
// thread would hide everything else.
func (b *BusyRow) Notable() bool {
	return b.Waiters > 0 || !b.Folded && b.Time >= time.Second
}

// Short reports whether the row is a statement of less than a second that blocks nobody.
func (b *BusyRow) Short() bool { return !b.Notable() && !b.Folded }

// Busy holds the statements that the Overview lists and counts of those it omits.
type Busy struct {
	Rows         []BusyRow
	Idle, System int
	Unread       int      // running, and beyond the row limit
	Folded, Held int      // rows that wait for another one, and for flow control
	Certifying   int      // rows awaiting certification, except each node's longest
	Own          []string // nodes where only the account's own threads show
	Grant        string
	Failed       []string // nodes without a process list, and why
}

// NewBusy collects the running statements of all nodes that answer.
func NewBusy(s *model.Snapshot) Busy {
	listed := 0
	for _, n := range s.Nodes {
		if n.Up() {
			listed += len(n.Sample.Processes.Rows)
		}
	}
	b := Busy{Rows: make([]BusyRow, 0, listed)} // growing it would make four times the garbage
	waits := threads.WaitIndexOf(s)
	for place, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		p := &n.Sample.Processes
		if p.Error != "" {
			b.Failed = append(b.Failed, n.Name+": "+p.Error)
		}
		b.Idle += p.Idle
		b.Unread += unreadRunning(n.Sample)
		if p.OwnOnly {
			b.Own = append(b.Own, n.Name)
			b.Grant = cmp.Or(b.Grant, p.Grant)
		}
		b.add(n, place, waits)
	}
	b.Rows = slices.DeleteFunc(b.Rows, func(r BusyRow) bool { return r.Idle() && r.Waiters == 0 })
	return b
}

// unreadRunning estimates how many of the threads beyond the row limit run a statement. The list has those first, so
// mostly none do.
func unreadRunning(s *model.Sample) int {
	p, all := &s.Processes, s.Status.OthersRunning()
	if p.Left == 0 || !all.Known {
		return p.Left
	}
	return min(max(int(all.V)-len(p.Rows), 0), p.Left)
}

// add adds a node's threads. Lock waits are resolved only if the sample shows any.
func (b *Busy) add(n *model.Node, place int, waits threads.WaitIndex) {
	var waiting []threads.Thread
	if threads.ShowsWaits(n.Sample) {
		waiting = threads.Of(n)
	}
	from := len(b.Rows)
	for i := range n.Sample.Processes.Rows {
		t := threads.Thread{Process: &n.Sample.Processes.Rows[i]}
		if waiting != nil {
			t = waiting[i]
		}
		t.Node, t.Place = n, place
		waits.Complete(&t)
		switch {
		case t.Active() || t.Idle() && t.Blocks > 0:
			b.Rows = append(b.Rows, BusyRow{Thread: t})
		case !t.Idle():
			b.System++
		}
	}
	b.foldCommits(b.Rows[from:])
	if waiting != nil {
		b.Folded += fold(b.Rows[from:], threads.Queues(waiting))
	}
	for i := from; i < len(b.Rows); i++ {
		if r := &b.Rows[i]; waits[r.Process] != nil {
			r.Waiters = r.Blocks
		}
	}
}

// foldCommits folds a node's threads that wait for the group, since they are victims. The longest certification wait
// stays listed: it may be the only sign of the problem.
func (b *Busy) foldCommits(rows []BusyRow) {
	var longest *BusyRow
	for i := range rows {
		r := &rows[i]
		if r.Time < time.Second {
			continue
		}
		switch r.Phase() {
		case threads.PhaseFlow:
			r.Folded = true
			b.Held++
		case threads.PhaseTOI:
			if r.Wait != nil {
				r.Folded = true
				b.Folded++
			}
		case threads.PhaseCertifying, threads.PhaseReplicating:
			if r.Folded = true; longest == nil || r.Time > longest.Time {
				longest = r
			}
			b.Certifying++
		}
	}
	if longest != nil {
		longest.Folded = false
		b.Certifying--
	}
}

// fold folds a node's waiting rows into their root blocker and returns their number.
func fold(rows []BusyRow, queues map[threads.ThreadKey]threads.ThreadKey) (folded int) {
	at := make(map[threads.ThreadKey]*BusyRow, len(rows))
	for i := range rows {
		at[rows[i].Key()] = &rows[i]
	}
	for i := range rows {
		r := &rows[i]
		if by, waits := queues[r.Key()]; waits && at[by] != nil && r.Time >= time.Second && !r.Folded {
			r.Folded, r.Waiters = true, r.Blocks
			at[by].Waiters++
			folded++
		}
	}
	return folded
}

// NewBusyTable returns the table of the cluster's longest-running statements.
func NewBusyTable(e *console.Env) *table.Table[BusyRow] {
	t := &table.Table[BusyRow]{
		Columns: busyColumns(e),
		Prefs:   e.PrefsFor("running"),
		Sort:    "time",
		Key:     func(b *BusyRow) table.RowKey { return table.RowKey{Node: b.Node.ID, Thread: b.ID} },
		Tie:     func(a, b *BusyRow) int { return cmp.Or(cmp.Compare(a.Place, b.Place), cmp.Compare(a.ID, b.ID)) },
	}
	t.Match = func(f *table.Filter, b *BusyRow) bool {
		return matchThread(f, &b.Thread)
	}
	return t
}

func textColumn(e *console.Env, title, about string, limit, priority int, of func(*BusyRow) string) table.Column[BusyRow] {
	return table.Column[BusyRow]{
		Title: title, About: about, Min: len(title), Max: limit, Priority: priority, Sparse: priority > 1,
		Cell:    textCell(e, of),
		Compare: func(a, b *BusyRow) int { return strings.Compare(of(a), of(b)) },
	}
}

func busyColumns(e *console.Env) []table.Column[BusyRow] {
	return []table.Column[BusyRow]{
		textColumn(e, "node", "", 16, 0, func(b *BusyRow) string { return b.Node.Name }),
		textColumn(e, "user", "", 16, 2, func(b *BusyRow) string { return e.User(b.User) }),
		textColumn(e, "host", "client address", 21, 6, func(b *BusyRow) string { return e.Host(b.Host) }),
		textColumn(e, "db", "", 16, 4, func(b *BusyRow) string { return b.DB }),
		{
			Title: "thread", About: "the connection ID on its node", Min: 6, Max: 10, Right: true,
			Cell:    func(b *BusyRow) (string, draw.Style) { return strconv.FormatUint(b.ID, 10), e.St.Dim },
			Compare: func(a, b *BusyRow) int { return cmp.Compare(a.ID, b.ID) },
		},
		{
			Title: "time", About: "how long it has been running", Min: 6, Max: 6, Right: true,
			Cell: func(b *BusyRow) (string, draw.Style) { return draw.Duration(b.Time), e.DurationStyle(b.Time) },
			// Blockers sort first. Times are compared in whole seconds so that short statements do not swap places on
			// every tick.
			Compare: func(a, b *BusyRow) int {
				return cmp.Or(cmp.Compare(a.blockerRank(), b.blockerRank()), cmp.Compare(a.Time/time.Second, b.Time/time.Second))
			}, Descending: true,
		},
		textColumn(e, "state", "what the server is doing", 22, 3, func(b *BusyRow) string {
			if b.Idle() {
				return "idle"
			}
			return Stage(e, &b.Thread)
		}),
		{
			Title: "query", About: "start of the statement; Enter shows all details", Min: 30, Share: 45,
			Cell: func(b *BusyRow) (string, draw.Style) {
				switch {
				case b.Waiters > 0 && b.Idle():
					return "blocks " + humanize.Count(b.Waiters, "thread") + ", " + idleHolder(&b.Thread), e.St.Crit
				case b.Waiters > 0:
					return "blocks " + humanize.Count(b.Waiters, "thread") + ": " + e.Query(b.Query), e.St.Crit
				case b.Idle() && threads.OpenTransaction(b.Node, b.ID) == nil:
					return "idle, and may hold a lock", e.St.Warn
				case b.Idle():
					return "idle in a transaction: others may wait for its locks", e.St.Warn
				case b.Query == "":
					return b.Command, e.St.Dim
				}
				return e.Query(b.Query), e.St.Text
			},
		},
	}
}

// blockerRank returns 1 for a thread that blocks others or might, and 0 otherwise.
func (b *BusyRow) blockerRank() int {
	if b.Waiters > 0 || b.Idle() {
		return 1
	}
	return 0
}

// Stage returns a thread's state as the Queries pane shows it.
func Stage(e *console.Env, t *threads.Thread) string { return threadState(e, t, t.Phase()) }

// OpenBusy opens the detail view of a row's thread.
func OpenBusy(s *console.Console, b *BusyRow) {
	openThread(s, b.Thread)
}

// OpenDigest lists the threads that run a normalised statement, until the user goes back.
func OpenDigest(s *console.Console, form string) {
	if i := threadsPane(s); i >= 0 {
		s.Previous = append(s.Previous, s.Current)
		s.Panes[i].(DigestShower).ShowDigest(form)
		s.Show(i)
	}
}
