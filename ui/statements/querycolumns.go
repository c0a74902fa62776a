package statements

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

type threadColumn = table.Column[threads.Thread]

func newThreadTable(e *console.Env) *table.Table[threads.Thread] {
	return &table.Table[threads.Thread]{
		Columns: threadColumns(e, func(*threads.Thread) []bool { return nil }, func() bool { return true }),
		Prefs:   e.PrefsFor("queries"),
		Sort:    "time",
		Key:     func(t *threads.Thread) table.RowKey { return table.RowKey{Node: t.Node.ID, Thread: t.ID} },
		Tie: func(a, b *threads.Thread) int {
			return cmp.Or(cmp.Compare(a.Place, b.Place), cmp.Compare(a.ID, b.ID))
		},
		Frozen:   2,
		Spaced:   true,
		Identity: func(t *threads.Thread) string { return t.User + "@" + t.Host },
	}
}

// threadColumns takes the Ancestry of a tree, and whether idle clients are sorted by their time like the others.
func threadColumns(e *console.Env, ancestry func(*threads.Thread) []bool, sortsIdle func() bool) []threadColumn {
	return []threadColumn{
		wordColumn(e, "node", "", 16, 0, func(t *threads.Thread) string { return t.Node.Name }),
		{
			Title: "id", About: "connection ID on its node", Min: 6, Max: 10, Right: true,
			Cell: func(t *threads.Thread) (string, draw.Style) { return strconv.FormatUint(t.ID, 10), e.St.Dim },
			Rank: func(t *threads.Thread) float64 { return float64(t.ID) },
		},
		wordColumn(e, "user", "", 16, 2, func(t *threads.Thread) string { return e.User(t.User) }),
		wordColumn(e, "host", "client host", 21, 6, func(t *threads.Thread) string { return e.Host(t.Host) }),
		wordColumn(e, "db", "the default database", 16, 8, func(t *threads.Thread) string { return t.DB }),
		wordColumn(e, "command", "Query, Execute, Sleep, ...", 12, 10, func(t *threads.Thread) string { return t.Command }),
		timeColumn(e, sortsIdle),
		costColumn(e, "cpu", "share of one core", draw.Percent, func(t model.HostThread) model.Real { return t.CPU }),
		costColumn(e, "io/s", "bytes read from disk and written", byteRate, model.HostThread.IO),
		trxColumn(e),
		waitColumn(e),
		{
			Title: "blocks", About: "threads waiting for it, directly or indirectly", Min: 6, Max: 6, Right: true, Priority: 4, Sparse: true,
			Cell: func(t *threads.Thread) (string, draw.Style) {
				if t.Blocks == 0 {
					return "", ""
				}
				return strconv.Itoa(t.Blocks), e.St.Crit
			},
			Rank: func(t *threads.Thread) float64 { return float64(t.Blocks) }, Descending: true,
		},
		numberColumn(e, "examined", "rows read by the statement; not for SELECT on MariaDB", 9, draw.ShortCount,
			func(t *threads.Thread) model.Num { return examined(t.Node, t.Process) }),
		numberColumn(e, "sent", "rows sent to the client", 11, draw.ShortCount, func(t *threads.Thread) model.Num { return t.Sent }),
		numberColumn(e, "changed", "rows changed by the open transaction: what a rollback has to undo", 5, draw.ShortCount, (*threads.Thread).Changed),
		numberColumn(e, "locked", "rows locked by the open transaction, estimate", 12, draw.ShortCount, (*threads.Thread).Locked),
		numberColumn(e, "memory", "memory used by the thread", 13, size, func(t *threads.Thread) model.Num { return t.Memory }),
		stateColumn(e),
		{
			Title: "query", About: "start of the statement; for an idle client, the last one that was seen", Min: 32, Share: 55,
			Cell: func(t *threads.Thread) (string, draw.Style) {
				text, st := statementCell(e, t)
				return treeLines(e.G, ancestry(t)) + text, st
			},
			Word: func(t *threads.Thread) string { return e.Query(t.Query) },
		},
	}
}

func statementCell(e *console.Env, t *threads.Thread) (string, draw.Style) {
	if t.Query != "" && t.Blocks > 0 {
		return fmt.Sprintf("blocks %d: %s", t.Blocks, e.Query(t.Query)), e.St.Warn
	}
	if t.Query != "" {
		return e.Query(t.Query), e.St.Text
	}
	text, st := idleWord(t), e.St.Dim
	if t.Blocks > 0 {
		st = e.St.Warn
	}
	// While the screen is paused or rewound, what is remembered may lie in its future.
	if last, _ := e.Top.LastRun(t.Node, t.ID); t.Idle() && last != "" && e.Behind == 0 {
		text += "; seen earlier: " + e.Query(last)
	}
	return text, st
}

// idleWord is shown in place of a statement. On small screens it is the only
// sign of a client that blocks others.
func idleWord(t *threads.Thread) string {
	switch {
	case t.Idle() && t.Blocks > 0:
		return fmt.Sprintf("blocks %d, %s", t.Blocks, idleHolder(t))
	case t.Idle() && t.Trx != nil:
		return "idle in an open transaction"
	case t.Idle():
		return "idle"
	}
	return t.Command
}

// idleHolder describes an idle thread that others wait for. LOCK TABLES needs no transaction.
func idleHolder(t *threads.Thread) string {
	switch {
	case t.Trx == nil:
		return "idle with a lock"
	case t.Time < time.Second:
		return "between two statements of a transaction"
	}
	return "idle in a transaction"
}

// examined returns the rows a statement has read. MariaDB reports 0 for every SELECT, so 0 means unknown there.
func examined(n *model.Node, p *model.Process) model.Num {
	if n.Sample != nil && n.Sample.Server.Flavour == model.FlavourMariaDB && p.Examined.V == 0 {
		return model.Num{}
	}
	return p.Examined
}

func wordColumn(e *console.Env, title, about string, limit, priority int, of func(*threads.Thread) string) threadColumn {
	return threadColumn{
		Title: title, About: about, Min: len(title), Max: limit, Priority: priority, Sparse: priority > 1,
		Word: of, Cell: textCell(e, of),
	}
}

// textCell shows an empty text as unknown.
func textCell[T any](e *console.Env, of func(*T) string) func(*T) (string, draw.Style) {
	return func(row *T) (string, draw.Style) {
		if text := of(row); text != "" {
			return text, e.St.Text
		}
		return draw.Unknown, e.St.Dim
	}
}

func numberColumn[T any](
	e *console.Env, title, about string, priority int, write func(model.Num) string, of func(*T) model.Num,
) table.Column[T] {
	width := max(5, len(title))
	return table.Column[T]{
		Title: title, About: about, Min: width, Max: width, Right: true, Priority: priority, Sparse: true,
		Cell: func(row *T) (string, draw.Style) {
			switch n := of(row); {
			case !n.Known:
				return draw.Unknown, e.St.Dim
			case n.V == 0:
				return "0", e.St.Dim
			default:
				return write(n), e.St.Text
			}
		},
		Rank: func(row *T) float64 { return rankOf(of(row)) }, Descending: true,
	}
}

// rankOf sorts unknown values last.
func rankOf(n model.Num) float64 {
	if !n.Known {
		return -1
	}
	return float64(n.V)
}

func size(n model.Num) string { return draw.Bytes(float64(n.V)) }

func timeColumn(e *console.Env, sortsIdle func() bool) threadColumn {
	return threadColumn{
		Title: "time", About: "time in the current command", Min: 6, Max: 6, Right: true,
		Cell: func(t *threads.Thread) (string, draw.Style) {
			if !t.Active() {
				return draw.Duration(t.Time), e.St.Dim
			}
			return draw.Duration(t.Time), e.DurationStyle(t.Time)
		},
		// Rank by whole seconds, as displayed, so that short statements do not swap places on every tick.
		Rank: func(t *threads.Thread) float64 {
			if harmlessIdle(t) && !sortsIdle() {
				return -float64(idleRank(e, t)) // last, and in a steady order
			}
			return float64(t.Time / time.Second)
		}, Descending: true,
	}
}

func costOf(t *threads.Thread) threads.Cost {
	if t.Node.Sample == nil {
		return threads.Cost{}
	}
	return threads.CostOf(t.Node, t.Process, t.Node.Sample.Slow.OSThreads)
}

func byteRate(r model.Real) string { return draw.Bytes(r.V) }

// costColumn shows a figure that hosts measure by thread. It is there only while one of them does.
func costColumn(
	e *console.Env, title, about string, write func(model.Real) string, of func(model.HostThread) model.Real,
) threadColumn {
	measures := func(n *model.Node) bool {
		all := n.HostUsage().Threads
		named := n.Up() && n.Sample.Slow.OSThreads != nil && len(n.Sample.Slow.OSThreads.Of) > 0
		return named && all != nil && slices.ContainsFunc(*all, func(t model.HostThread) bool { return of(t).Known })
	}
	return threadColumn{
		Title: title, About: about + "; ~ includes earlier statements", Min: 6, Max: 6, Right: true, Priority: 3,
		When: func() bool { return e.Snap != nil && slices.ContainsFunc(e.Snap.Nodes, measures) },
		Cell: func(t *threads.Thread) (string, draw.Style) {
			cost := costOf(t)
			switch value := of(cost.HostThread); {
			case !value.Known:
				return draw.Unknown, e.St.Dim
			case value.V == 0:
				return "0", e.St.Dim
			case cost.Guessed:
				return "~" + write(value), e.St.Dim
			default:
				return write(value), e.St.Text
			}
		},
		Rank:       func(t *threads.Thread) float64 { return of(costOf(t).HostThread).Or(-1) },
		Descending: true,
	}
}

func trxColumn(e *console.Env) threadColumn {
	return threadColumn{
		Title: "trx", About: "age of its open transaction; blank: none", Min: 6, Max: 6, Right: true,
		Priority: 2, Sparse: true,
		Cell: func(t *threads.Thread) (string, draw.Style) {
			switch {
			case t.Trx != nil:
				return draw.Duration(t.Trx.Age), e.DurationStyle(t.Trx.Age)
			case !t.Changed().Known:
				return draw.Unknown, e.St.Dim
			}
			return "", ""
		},
		Rank: func(t *threads.Thread) float64 {
			if t.Trx == nil {
				return -1
			}
			return float64(t.Trx.Age / time.Second)
		}, Descending: true,
	}
}

// waitColumn names the thread that this one waits for.
func waitColumn(e *console.Env) threadColumn {
	blocker := func(t *threads.Thread) float64 {
		if t.Wait == nil {
			return -1
		}
		return float64(t.Wait.Blocker)
	}
	return threadColumn{
		Title: "blocked by", About: "thread on the same node that it waits for, and the type of lock; ~ is inferred",
		Min: 10, Max: 22, Priority: 1, Sparse: true,
		Cell: func(t *threads.Thread) (string, draw.Style) {
			if t.Wait == nil {
				return "", ""
			}
			if t.Wait.Kind == model.LockUnknown && t.WaitsForGroup() {
				return "Galera", e.St.Warn
			}
			return blockedBy(t.Wait), e.St.Warn
		},
		Rank: blocker, Descending: true,
	}
}

// groupWaitWords name the waits for which the node need not have a blocker.
var groupWaitWords = map[model.LockKind]string{
	model.LockFlow: "flow control", model.LockTOI: "schema change", model.LockUnknown: "unknown",
}

func blockedBy(w *model.LockWait) string {
	if w.Blocker == 0 {
		return cmp.Or(groupWaitWords[w.Kind], "? ("+string(w.Kind)+")")
	}
	who := strconv.FormatUint(w.Blocker, 10)
	if w.Inferred {
		who = "~" + who
	}
	return who + " (" + string(w.Kind) + ")"
}

// stateColumn shows a thread's replication phase, falling back to the server's thread state.
func stateColumn(e *console.Env) threadColumn {
	return threadColumn{
		Title: "state", About: "replication stage (certifying, held by flow control, ...), else the server's thread state; with percent where known",
		Min: 5, Max: 26, Priority: 3, Sparse: true,
		Cell: func(t *threads.Thread) (string, draw.Style) {
			p := t.Phase()
			switch text := threadState(e, t, p); {
			case p == threads.PhaseFlow || p == threads.PhaseTOI || p == threads.PhaseLocked:
				return text, e.St.Warn
			case text == "":
				return draw.Unknown, e.St.Dim
			default:
				return text, e.St.Text
			}
		},
		Word: func(t *threads.Thread) string { return threadState(e, t, t.Phase()) },
	}
}

func threadState(e *console.Env, t *threads.Thread, p threads.Phase) string {
	text := p.String()
	if p == threads.PhaseNone {
		text = e.State(t.State)
	}
	if t.Progress.Known && t.Progress.V > 0 {
		return strconv.Itoa(int(t.Progress.V)) + "% " + text
	}
	return text
}
