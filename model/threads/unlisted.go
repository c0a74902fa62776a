package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

var kindByVerb = map[string]model.LockKind{
	"FLUSH ": model.LockGlobal, "BACKUP ": model.LockBackup, "LOCK TABLE": model.LockTable,
}

// unlisted completes a wait on a server that lists no metadata locks. The holder follows by exclusion, or is guessed.
func (f *metadataFinder) unlisted(r *request, w model.LockWait) model.LockWait {
	// A strong request also waits for the server's own purge, and a state transfer takes global locks without a client.
	if r.kind == model.LockMetadata && !r.strong() {
		if holder := cmp.Or(f.soleOpener(r), f.sole()); holder != nil {
			w.Blocker, w.Inferred = holder.ID, false
			return w
		}
	}
	if p := f.guess(); p != nil && p.ID != r.p.ID {
		w.Blocker, w.Guessed = p.ID, true
		for verb, kind := range kindByVerb {
			forBackup := kind == model.LockTable && r.global() // LOCK TABLES FOR BACKUP begins as LOCK TABLES does
			if Begins(p.Query, []string{verb}) && !forBackup {
				w.Kind = kind
			}
		}
	}
	return w
}

// soleOpener returns the only thread that has the table of an ordinary request open, or nil. Between its statements,
// the server shows that it has locked the table; during one, it does not.
func (f *metadataFinder) soleOpener(r *request) (sole *model.Process) {
	if len(f.strong) > 0 || r.p.Time < f.since {
		return nil
	}
	for _, l := range f.grantedFor(r.kind) {
		if l.Kind != model.LockMetadata || !slices.Contains(r.objects, l.Object) || l.Thread == r.p.ID {
			continue
		}
		if l.Mode != "SHARED_WRITE" || (sole != nil && sole.ID != l.Thread) { // anybody may read beside LOCK TABLES READ
			return nil
		}
		sole = f.threads[l.Thread]
	}
	return sole
}

// soleCandidate returns the only thread that can keep ordinary statements from a table, or nil. One that waits for such
// a lock itself has not locked any tables. A session that only looks like a monitor may have.
func (f *metadataFinder) soleCandidate() (sole *model.Process) {
	if list := &f.n.Sample.Processes; !list.Complete() || list.OwnOnly || len(f.strong) > 0 {
		return nil
	}
	for _, p := range f.rows {
		switch {
		case p.System() && ChangesSchema(p):
			return nil
		case !p.Active() && !p.Idle(), OwnThread(p, f.n.Sample), WaitKind(p) == model.LockMetadata:
		case sole != nil:
			return nil
		default:
			sole = p
		}
	}
	return sole
}

// statementAhead returns the oldest running statement that a request must wait for, or nil. That needs no list of
// locks: a statement has its tables open until it ends.
func (f *metadataFinder) statementAhead(r *request) (ahead *model.Process) {
	if !r.strong() && r.p.State != tableFlushWait {
		return nil
	}
	for _, p := range f.working() {
		if p.Time >= r.p.Time && p != r.p && f.keepsFrom(p, r) {
			ahead = Longer(ahead, p)
		}
	}
	return ahead
}

const tableFlushWait = "Waiting for table flush"

// workingClients returns those whose statement has run for a while, and waits neither for a table nor for the group.
func (f *metadataFinder) workingClients() []*model.Process {
	return slices.DeleteFunc(slices.Clone(f.rows), func(p *model.Process) bool {
		return !stands(p, f.n.Sample) || WaitKind(p) != "" || PhaseOf(p.State, false) != PhaseNone || RunsDDL(p)
	})
}

// keepsFrom reports whether a running statement conflicts with a request.
func (f *metadataFinder) keepsFrom(p *model.Process, r *request) bool {
	has, wanted := f.tables.entry(p), r.objects
	if Begins(r.p.Query, []string{"CREATE ", "ALTER "}) { // the other tables are only read
		wanted = wanted[:min(len(wanted), 1)]
	}
	isWanted := func(table string) bool { return namesTable(wanted, table) }
	switch {
	case r.global():
		return len(has.tables) > 0 && has.mode == "SHARED_WRITE"
	case r.p.State == tableFlushWait:
		return slices.ContainsFunc(has.tables, isWanted) || (len(wanted) == 0 && len(has.tables) > 0)
	}
	return slices.ContainsFunc(has.tables, isWanted) && metadataConflict(r.mode, has.mode)
}

// namesTable takes a name without a schema for that of any: an applier does not show its client's current one.
func namesTable(names []string, object string) bool {
	_, table, _ := strings.Cut(object, ".")
	return slices.Contains(names, object) || slices.Contains(names, table)
}

// lockVerbs begin statements that take locks which appliers cannot break.
var lockVerbs = []string{"FLUSH ", "LOCK TABLE", "BACKUP ", "LOCK INSTANCE", "LOCK BINLOG"}

// likelyHolder guesses which client blocks the others, by a sign of its own: its statement, its transaction or its
// account for backups. It returns nil if no client has the best sign alone. How long one has been idle is no sign,
// since a pool's sessions are idle for any time. Neither is an account of its own, which any bystander may have.
func likelyHolder(n *model.Node, rows []*model.Process) *model.Process {
	waited := longestWait(n.Sample.Processes.Rows)
	clients := slices.DeleteFunc(slices.Clone(rows), func(p *model.Process) bool {
		return p.System() || WaitsForLock(p) || OfConsole(p, n.Sample)
	})
	sleeps := func(p *model.Process) bool { return p.Idle() && p.Time+time.Second >= waited }
	backsUp := func(p *model.Process) bool { return sleeps(p) && BackupOf(n.Sample, p) != nil }
	standsOut := cmp.Or(only(clients, backsUp), onlyClientLeft(clients, sleeps))
	if slices.ContainsFunc(rows, waitsForServerLock) { // taking that lock ends a transaction, so an open one is no sign
		flushed := only(clients, func(p *model.Process) bool { return sleeps(p) && hasFlushed(n, p) })
		return cmp.Or(BackupLockSession(n.Sample), flushed, only(clients, takesLocks), standsOut)
	}
	locks := func(p *model.Process) bool { return takesLocks(p) && !readsSnapshot(n, p) }
	keepsTables := func(p *model.Process) bool { return sleeps(p) && hasLockedTables(n, p) }
	inTransaction := func(p *model.Process) bool { return sleeps(p) && OpenTransaction(n, p.ID) != nil }
	signs := []*model.Process{only(clients, locks), queuedChange(n), only(clients, keepsTables)}
	if waitsForTransactions(n) && slices.ContainsFunc(clients, inTransaction) {
		return cmp.Or(cmp.Or(signs...), only(clients, inTransaction))
	}
	return cmp.Or(cmp.Or(signs...), standsOut)
}

// onlyClientLeft returns the one client that does not wait for the group, if it sleeps.
func onlyClientLeft(clients []*model.Process, sleeps func(*model.Process) bool) *model.Process {
	p := only(clients, func(p *model.Process) bool { return PhaseOf(p.State, false) == PhaseNone })
	if p == nil || !sleeps(p) {
		return nil
	}
	return p
}

// only returns the thread that has a sign, or nil if several or none have.
func only(rows []*model.Process, has func(*model.Process) bool) *model.Process {
	at := slices.IndexFunc(rows, has)
	if at < 0 || slices.ContainsFunc(rows[at+1:], has) {
		return nil
	}
	return rows[at]
}

// readsSnapshot tells a dump with --single-transaction, which locks no table.
func readsSnapshot(n *model.Node, p *model.Process) bool {
	t := OpenTransaction(n, p.ID)
	return DumpsRows(p) && t != nil && t.Age > p.Time+2*time.Second
}

func hasFlushed(n *model.Node, p *model.Process) bool {
	locks := n.Sample.Slow.Locks
	return locks != nil && slices.Contains(locks.Flushed, p.ID)
}

func hasLockedTables(n *model.Node, p *model.Process) bool {
	list := n.Sample.Slow.Transactions
	return list != nil && slices.Contains(list.LockTables, p.ID)
}

// waitsForTransactions reports whether a request waits that an ordinary transaction can hold up. It holds up no other
// ordinary statement, and a schema change in total order aborts it.
func waitsForTransactions(n *model.Node) bool {
	return slices.ContainsFunc(n.Sample.Processes.Rows, func(p model.Process) bool {
		if kindByState(&p) != model.LockMetadata {
			return false
		}
		if Begins(p.Query, ddlVerbs) {
			return !replicates(&n.Sample.Server) || (!p.System() && n.Status().State() == model.StateDonor)
		}
		return Begins(p.Query, lockVerbs)
	})
}

// queuedChange returns a client's schema change that has long waited for its turn behind another, or nil. In the
// cut-over of gh-ost, its session holds the lock that the other waits for.
func queuedChange(n *model.Node) (queued *model.Process) {
	const long = 10 * time.Second
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if p.Time < long || !RunsDDL(p) || !WaitsForTOI(p) {
			continue
		}
		if Longer(queued, p) == p && !changesNow(n, p) {
			queued = p
		}
	}
	return queued
}

func takesLocks(p *model.Process) bool {
	return p.Active() && (DumpsRows(p) || Begins(p.Query, lockVerbs))
}

func waitsForServerLock(p *model.Process) bool {
	kind := kindByState(p)
	return kind == model.LockBackup || kind == model.LockGlobal
}

func longestWait(rows []model.Process) time.Duration {
	var waited time.Duration
	for i := range rows {
		if WaitsForLock(&rows[i]) && rows[i].Query != "" {
			waited = max(waited, rows[i].Time)
		}
	}
	return waited
}
