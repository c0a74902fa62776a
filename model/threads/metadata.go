package threads

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// request is a pending metadata lock, on a table or on the whole node.
type request struct {
	p       *model.Process
	kind    model.LockKind
	objects []string // candidates, as schema.table; empty for a global lock
	mode    string
	cut     bool // the statement may name more tables
}

func (r *request) global() bool { return r.kind == model.LockBackup || r.kind == model.LockGlobal }

// strong reports whether the request blocks later ones even while it is pending.
func (r *request) strong() bool {
	if r.global() {
		return Begins(r.p.Query, globalVerbs)
	}
	return r.mode == "EXCLUSIVE" || r.mode == "SHARED_NO_READ_WRITE" || r.mode == "SHARED_NO_WRITE"
}

// globalVerbs start statements that take a global lock.
var globalVerbs = []string{"FLUSH ", "BACKUP ", "LOCK INSTANCE", "LOCK TABLES FOR BACKUP", "LOCK BINLOG"}

// metadata finds the blockers of threads whose state says that they wait for a metadata
// lock. No server names the holder: it is the thread with a lock that
// conflicts with the request, or else an earlier request.
func (f *waitFinder) metadata() {
	pending := make(map[uint64]*model.Lock)
	m := metadataFinder{waitFinder: f, guess: sync.OnceValue(func() *model.Process { return likelyHolder(f.n, f.rows) })}
	m.sole, m.working = sync.OnceValue(m.soleCandidate), sync.OnceValue(m.workingClients)
	var requests []*request
	for _, l := range f.known {
		if l.Pending && l.Kind != model.LockRow {
			pending[l.Thread] = l
		}
	}
	for _, p := range f.rows {
		kind := WaitKind(p)
		if kind == "" || kind == model.LockTOI || f.done[p.ID] {
			continue
		}
		r := &request{p: p, kind: kind}
		if l := pending[p.ID]; l != nil {
			r.mode = l.Mode
			if l.Object != "" {
				r.objects = []string{l.Object}
			}
		}
		if !r.global() && len(r.objects) == 0 {
			r.objects, r.mode = f.tables.of(p), cmp.Or(r.mode, f.tables.entry(p).mode)
			r.cut = strings.HasSuffix(p.Statement(), "…")
		}
		if p.System() {
			r.objects = f.withSchemas(r.objects)
		}
		requests = append(requests, r)
	}
	if len(requests) == 0 {
		return
	}
	slices.SortStableFunc(requests, func(a, b *request) int { return cmp.Compare(b.p.Time, a.p.Time) })
	m.strong = slices.DeleteFunc(slices.Clone(requests), func(r *request) bool { return !r.strong() })
	m.granted = make(map[model.LockKind][]*model.Lock)
	for _, r := range requests {
		f.add(m.resolve(r))
	}
}

// withSchemas completes the tables of an applier, where only one locked table has such a name.
func (f *waitFinder) withSchemas(tables []string) []string {
	tables = slices.Clone(tables)
	for i, table := range tables {
		var locked []string
		for _, l := range f.known {
			if l.Kind == model.LockMetadata && namesTable([]string{table}, l.Object) {
				locked = lists.AppendNew(locked, l.Object)
			}
		}
		if len(locked) == 1 {
			tables[i] = locked[0]
		}
	}
	return tables
}

// metadataFinder has the few locks and requests that can block a request, however many wait.
type metadataFinder struct {
	*waitFinder
	strong  []*request                       // oldest first
	granted map[model.LockKind][]*model.Lock // for requests of a kind, the likeliest blocker first
	guess   func() *model.Process
	sole    func() *model.Process
	working func() []*model.Process
}

// resolve finds the blocker of one request.
func (f *metadataFinder) resolve(r *request) model.LockWait {
	w := model.LockWait{
		Waiter: r.p.ID, Kind: r.kind, Object: first(r.objects), Mode: r.mode, Age: r.p.Time,
		Inferred: true,
	}
	if h := f.holder(r); h != nil {
		w.Blocker, w.Object, w.Inferred = h.Thread, cmp.Or(h.Object, w.Object), false
		w.Kind = f.kindOf(r, h)
		return w
	}
	// No granted lock conflicts, so a pending strong request must be the blocker, even if it seems no older: MySQL
	// counts in whole seconds.
	for _, before := range f.strong {
		if before == r {
			break
		}
		if before.global() == r.global() && (r.global() || slices.Contains(r.objects, first(before.objects))) {
			w.Blocker = before.p.ID
			if !r.global() {
				w.Object = first(before.objects)
			}
			return w
		}
	}
	if ahead := f.statementAhead(r); ahead != nil {
		w.Blocker, w.Inferred = ahead.ID, false
		return w
	}
	if sole, found := f.soleBlocker(r, w); found {
		return sole
	}
	if f.locks.Metadata && len(f.locks.Known) > 0 {
		return w // the holder would be listed
	}
	return f.unlisted(r, w)
}

// holder returns the oldest conflicting lock, preferring threads that are not waiting themselves.
func (f *metadataFinder) holder(r *request) *model.Lock {
	for _, l := range f.grantedFor(r.kind) {
		// Without a list of all locks, one of a statement is known only for the moment in which it was read.
		outdated := !f.locks.Metadata && !explicit(l) && r.p.Time < f.since
		if l.Thread != r.p.ID && r.conflictsWith(l) && !outdated {
			return l
		}
	}
	return nil
}

func (f *metadataFinder) grantedFor(kind model.LockKind) []*model.Lock {
	if _, known := f.granted[kind]; !known {
		waits := make(map[uint64]bool, len(f.rows))
		for _, p := range f.rows {
			waits[p.ID] = WaitKind(p) == kind
		}
		held := slices.DeleteFunc(slices.Clone(f.known), func(l *model.Lock) bool { return l.Pending })
		f.granted[kind] = strongest(held, func(a, b *model.Lock) int {
			return cmp.Or(lists.FalseFirst(waits[a.Thread], waits[b.Thread]), byStrength(a, b))
		})
	}
	return f.granted[kind]
}

// soleBlocker completes the wait of a statement whose tables were not read, if only one thread keeps anybody from any
// table. That needs a whole list of locks from during the wait.
func (f *metadataFinder) soleBlocker(r *request, w model.LockWait) (_ model.LockWait, found bool) {
	listed := f.locks.Metadata && f.locks.Complete() && r.p.Time >= f.since
	if !r.cut || r.strong() || !listed {
		return w, false
	}
	var blockers []uint64
	for _, before := range f.strong[:min(len(f.strong), 2)] {
		blockers, w.Object = append(blockers, before.p.ID), first(before.objects)
	}
	for _, l := range f.grantedFor(r.kind) {
		onTable := l.Kind == model.LockMetadata && !strings.HasPrefix(l.Object, "GET_LOCK(")
		if onTable && metadataConflict("SHARED_WRITE", l.Mode) { // FOR UPDATE may be cut off too
			blockers = lists.AppendNew(blockers, l.Thread)
			w.Object, w.Kind, w.Inferred = l.Object, f.kindOf(r, l), false
		}
	}
	if len(blockers) != 1 {
		return w, false
	}
	w.Blocker = blockers[0]
	return w, true
}

func (r *request) conflictsWith(l *model.Lock) bool {
	switch {
	case l.Kind == model.LockRow:
		return false
	case r.global():
		if l.Kind != model.LockBackup && l.Kind != model.LockGlobal {
			return false
		}
		// MariaDB has one lock for the whole server. The others have one for each purpose, and the state says which.
		locksBinlog, wantsBinlog := l.Object == model.BinlogLock, r.p.State == binlogWait
		otherPurpose := l.Kind != r.kind || locksBinlog != wantsBinlog
		if !isMariaDBMode(l.Mode) && otherPurpose {
			return false
		}
		return strings.Contains(globalModes, " "+l.Mode+" ") != r.strong()
	}
	return l.Kind == model.LockMetadata && slices.Contains(r.objects, l.Object) && metadataConflict(r.mode, l.Mode)
}

// globalModes are the global lock modes that block statements: MariaDB's backup lock (sql/mdl.h) and other servers'
// global read lock. Requests for them wait for running statements.
const globalModes = " BACKUP_FTWRL1 BACKUP_FTWRL2 BACKUP_FLUSH BACKUP_WAIT_FLUSH BACKUP_WAIT_DDL BACKUP_WAIT_COMMIT" +
	" BACKUP_BLOCK_DDL SHARED EXCLUSIVE "

func isMariaDBMode(mode string) bool { return strings.HasPrefix(mode, "BACKUP_") }

// globalKind tells a backup's lock from a global read lock, which MariaDB lists as a mode of the same lock.
func globalKind(l *model.Lock) model.LockKind {
	switch {
	case strings.HasPrefix(l.Mode, "BACKUP_FTWRL"):
		return model.LockGlobal
	case isMariaDBMode(l.Mode):
		return model.LockBackup
	}
	return l.Kind
}

// kindOf refines the kind of a wait from the holder's lock.
func (f *waitFinder) kindOf(r *request, h *model.Lock) model.LockKind {
	if r.global() {
		if strings.Contains(globalModes, " "+h.Mode+" ") {
			return globalKind(h)
		}
		return r.kind
	}
	p := f.threads[h.Thread]
	if lockTablesModes[h.Mode] && (p == nil || !Begins(p.Query, ddlVerbs)) {
		return model.LockTable
	}
	return r.kind
}

// lockTablesModes are taken by LOCK TABLES, and briefly by ALTER TABLE.
var lockTablesModes = map[string]bool{"SHARED_READ_ONLY": true, "SHARED_NO_READ_WRITE": true}

// metadataConflicts are the granted modes that a request for a table has to wait
// for (sql/mdl.cc: the matrix of granted object locks); other requests wait for
// all.
var metadataConflicts = map[string]string{
	"SHARED":           " EXCLUSIVE ",
	"SHARED_HIGH_PRIO": " EXCLUSIVE ",
	"SHARED_READ":      " SHARED_NO_READ_WRITE EXCLUSIVE ",
	"SHARED_WRITE":     " SHARED_READ_ONLY SHARED_NO_WRITE SHARED_NO_READ_WRITE EXCLUSIVE ",
	"SHARED_READ_ONLY": " SHARED_WRITE SHARED_WRITE_LOW_PRIO SHARED_NO_READ_WRITE EXCLUSIVE ",
}

func metadataConflict(asked, has string) bool {
	against, known := metadataConflicts[asked]
	return !known || strings.Contains(against, " "+has+" ")
}

// modeOf is the metadata lock that a statement asks for.
func modeOf(query string) string {
	query = sqltext.MaskLiterals(sqlscan.Bare(query))
	switch {
	case Begins(query, ddlVerbs), Begins(query, []string{"FLUSH "}):
		return "EXCLUSIVE"
	case Begins(query, []string{"LOCK TABLE"}) && strings.Contains(strings.ToUpper(query), " WRITE"):
		return "SHARED_NO_READ_WRITE"
	case Begins(query, []string{"LOCK TABLE"}):
		return "SHARED_READ_ONLY"
	case Begins(query, []string{"SELECT", "("}) && !strings.Contains(strings.ToUpper(query), "FOR UPDATE"):
		return "SHARED_READ"
	}
	return "SHARED_WRITE"
}

// Tables returns the tables named in a thread's possibly truncated statement, in order, as schema.table.
func Tables(p *model.Process) (out []string) {
	for _, t := range sqltext.Tables(p.Statement()) {
		out = lists.AppendNew(out, qualified(cmp.Or(t.Schema, p.DB), t.Name))
	}
	return out
}

func qualified(schema, name string) string {
	if schema == "" {
		return name
	}
	return schema + "." + name
}
