package threads

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

var kindByVerb = map[string]model.LockKind{
	"FLUSH ": model.LockGlobal, "BACKUP ": model.LockBackup, "LOCK TABLE": model.LockTable,
}

// unlisted completes a wait on a server that lists no metadata locks. The holder follows by exclusion, or is guessed.
func (f *metadataFinder) unlisted(r *request, w model.LockWait) model.LockWait {
	// A strong request also waits for the server's own purge, and a state transfer takes global locks without a client.
	if r.kind == model.LockMetadata && !r.strong() && f.sole() != nil {
		w.Blocker, w.Inferred = f.sole().ID, false
		return w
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

// lockVerbs begin statements that take locks which appliers cannot break.
var lockVerbs = []string{"FLUSH ", "LOCK TABLE", "BACKUP ", "LOCK INSTANCE", "LOCK BINLOG"}

// likelyHolder guesses which client blocks the others: one that dumps or runs a locking statement, else a queued schema
// change, else one idle in a transaction, else the last to go idle before the waits began. It returns nil if there are
// no candidates or too many. A process list does not show locks, so the result is never proof.
func likelyHolder(n *model.Node, rows []*model.Process) *model.Process {
	waited := longestWait(n.Sample.Processes.Rows)
	// The statements that lock the whole server end their session's transaction, so one that is open is no hint.
	global := slices.ContainsFunc(rows, waitsForServerLock)
	var locking, inside *model.Process
	var asleep []*model.Process
	for _, p := range rows {
		switch {
		case p.System() || WaitsForLock(p) || OfConsole(p, n.Sample):
		case takesLocks(p):
			locking = Longer(locking, p)
		case !p.Idle() || p.Time+time.Second < waited:
		case !global && OpenTransaction(n, p.ID) != nil:
			inside = Longer(inside, p)
		default:
			asleep = append(asleep, p)
		}
	}
	if len(asleep) > fewSleepers {
		asleep = outsidePools(asleep, rows)
	}
	var last *model.Process
	if len(asleep) > 0 && len(asleep) <= fewSleepers {
		last = slices.MinFunc(asleep, func(a, b *model.Process) int { return cmp.Compare(a.Time, b.Time) })
	}
	if global {
		return cmp.Or(locking, last)
	}
	return cmp.Or(locking, queuedChange(n), inside, last)
}

// outsidePools returns the sleepers that are the only session of their account, as that of a backup or a person is.
func outsidePools(asleep, rows []*model.Process) []*model.Process {
	sessions := map[string]int{}
	for _, p := range rows {
		sessions[p.User]++
	}
	return slices.DeleteFunc(asleep, func(p *model.Process) bool { return sessions[p.User] > 1 })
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

func takesLocks(p *model.Process) bool { return p.Active() && (Dumps(p) || Begins(p.Query, lockVerbs)) }

func waitsForServerLock(p *model.Process) bool {
	kind := kindByState(p)
	return kind == model.LockBackup || kind == model.LockGlobal
}

// fewSleepers is the most idle clients among which to pick a suspect.
const fewSleepers = 3

func longestWait(rows []model.Process) time.Duration {
	var waited time.Duration
	for i := range rows {
		if WaitsForLock(&rows[i]) && rows[i].Query != "" {
			waited = max(waited, rows[i].Time)
		}
	}
	return waited
}
