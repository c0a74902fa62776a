package ddlimpact

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/threads"
)

// blockers returns what holds these tables now, on any node.
func (c *cluster) blockers(ctx context.Context, tables []ddl.Name, private bool) []Note {
	found := make([][]Note, len(c.nodes))
	c.each(func(i int, n *node) {
		if n.locks == nil {
			var err error
			if n.locks, err = read(ctx, n, readLocks, c.galera); err != nil {
				found[i] = []Note{note(LocksUnseen, Unknown, "its locks cannot be read: %v", err).on(n.Name)}
				return
			}
		}
		n.locks.private = private
		for _, b := range n.locks.on(tables) {
			found[i] = append(found[i], b.on(n.Name))
		}
	})
	return slices.Concat(c.general, slices.Concat(found...))
}

// locks is one reading of a server's locks, transactions and threads.
type locks struct {
	node       *model.Node
	totalOrder bool // Galera then aborts ordinary transactions, where any other change waits for them
	private    bool
	inUse      []string // where metadata locks are not visible: the tables that are open without a statement
}

const (
	listedRows = 1000
	// lingering is the age from which a transaction is not expected to end by itself. InnoDB counts whole seconds.
	lingering = 2 * time.Second
)

func readLocks(ctx context.Context, s *db.Session, totalOrder bool) (*locks, error) {
	sample := &model.Sample{Server: s.Server}
	for _, st := range []*db.Statement{db.Transactions, db.Locks, db.Processes} {
		if err := s.AskAll(ctx, st, sample, cmp.Or(st.Cadence.Rows, listedRows)); err != nil {
			return nil, err
		}
	}
	l := &locks{node: &model.Node{Sample: sample}, totalOrder: totalOrder}
	if sample.Slow.Locks.Metadata {
		return l, nil
	}
	var err error
	l.inUse, err = idleInUse(ctx, s)
	return l, err
}

// idleInUse finds the trace of LOCK TABLES. It looks several times, because every statement uses its tables for a moment.
func idleInUse(ctx context.Context, s *db.Session) (tables []string, err error) {
	for look := range 10 {
		var still []string
		err = s.Each(ctx, "SHOW OPEN TABLES WHERE In_use > 0", 4, func(r db.Row) {
			if name := r.Text(0, 64) + "." + r.Text(1, 64); look == 0 || slices.Contains(tables, name) {
				still = append(still, name)
			}
		})
		if err != nil || len(still) == 0 {
			return nil, err
		}
		sample := &model.Sample{Server: s.Server}
		if err := s.Ask(ctx, db.Processes, sample, listedRows); err != nil {
			return nil, err
		}
		for _, p := range sample.Processes.Rows {
			if !threads.WaitsForLock(&p) {
				used := threads.Tables(&p)
				still = slices.DeleteFunc(still, func(name string) bool { return slices.Contains(used, name) })
			}
		}
		tables = still
		time.Sleep(20 * time.Millisecond)
	}
	return tables, nil
}

// Lock modes by what they do to a replicated schema change, as seen on MariaDB 10.11. Holders of abortedModes get a
// deadlock error; any other lock on the table makes the change wait.
var (
	abortedModes = []string{"SHARED_READ", "SHARED_WRITE", "SHARED_WRITE_LOW_PRIO"}
	// passingModes are the global locks that any writing statement takes.
	passingModes = []string{
		"INTENTION_EXCLUSIVE", "BACKUP_DML", "BACKUP_TRANS_DML", "BACKUP_SYS_DML", "BACKUP_DDL", "BACKUP_ALTER_COPY", "BACKUP_COMMIT",
	}
)

func (l *locks) on(tables []ddl.Name) []Note {
	wanted := func(object string) bool {
		return slices.ContainsFunc(tables, func(n ddl.Name) bool { return strings.EqualFold(n.String(), object) })
	}
	var found []Note
	var holders []uint64
	var held []string
	for _, k := range l.node.Sample.Slow.Locks.Known {
		p := l.node.Process(k.Thread)
		switch {
		case k.Pending || k.Kind == model.LockRow || slices.Contains(passingModes, k.Mode) || (p != nil && p.System()):
		case k.Kind != model.LockMetadata:
			found = append(found, note(GlobalLock, Stalls, "%s holds a backup lock or the global read lock", l.thread(k.Thread)))
		case !wanted(k.Object):
		case slices.Contains(abortedModes, k.Mode):
			holders, held = append(holders, k.Thread), append(held, k.Object)
		default:
			found = append(found, note(TableLock, Stalls, "%s has locked %s: writes may stand still until it lets go", l.thread(k.Thread), k.Object))
		}
	}
	for _, name := range l.inUse {
		if wanted(name) {
			found = append(found, note(TableLock, Unknown, "%s stays in use without a statement, probably by LOCK TABLES", name))
		}
	}
	slices.Sort(held)
	using := l.transactions(holders, Stalls, "open on "+humanize.Some(slices.Compact(held)))
	return slices.Concat(slices.Compact(found), using, l.unseen(len(tables) > 0))
}

func (l *locks) unseen(hasTables bool) []Note {
	slow := &l.node.Sample.Slow
	switch {
	case !slow.Locks.Complete() || !slow.Transactions.Complete():
		return []Note{note(LocksUnseen, Unknown, "it has too many locks to read them all")}
	case slow.Locks.Metadata || !hasTables:
		return nil
	}
	var old []uint64
	for _, t := range slow.Transactions.Rows {
		if t.Age >= lingering {
			old = append(old, t.Thread)
		}
	}
	blind := note(LocksUnseen, Harmless, "backup locks and the tables of transactions are not seen (%s)", slow.Locks.Blind)
	return append(l.transactions(old, Unknown, "open, perhaps on this table"), blind)
}

func (l *locks) transactions(ids []uint64, ifLingering Verdict, where string) []Note {
	if len(ids) == 0 {
		return nil
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	oldest := slices.MaxFunc(ids, func(a, b uint64) int { return int((l.age(a) - l.age(b)).Milliseconds()) })
	verdict, effect := Harmless, "The change waits for those on its tables, and other clients wait behind it"
	if l.totalOrder {
		effect = "The change aborts those on its tables, with a deadlock error"
	} else if l.age(oldest) >= lingering {
		verdict = ifLingering
	}
	return []Note{note(Transaction, verdict, "%s %s; the oldest, %s, for %s. %s",
		humanize.Number(len(ids), "transaction is", "transactions are"), where, l.thread(oldest), humanize.Span(l.age(oldest)), effect)}
}

func (l *locks) age(thread uint64) time.Duration {
	for _, t := range l.node.Sample.Slow.Transactions.Rows {
		if t.Thread == thread {
			return t.Age
		}
	}
	if p := l.node.Process(thread); p != nil {
		return p.Time
	}
	return 0
}

func (l *locks) thread(id uint64) string {
	if p := l.node.Process(id); p != nil && !l.private {
		return fmt.Sprintf("thread %d of %s", id, p.User)
	}
	return fmt.Sprintf("thread %d", id)
}
