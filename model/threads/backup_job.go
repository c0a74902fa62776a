package threads

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// This file finds the sessions of a backup. mariadb-backup and mydumper hold their lock in one session, and work in
// others.

// DumpsRows reports whether a thread reads a table for mariadb-dump, mysqldump or mydumper.
func DumpsRows(p *model.Process) bool {
	return strings.HasPrefix(p.Query, "SELECT /*!40001 SQL_NO_CACHE */")
}

// BackupOf returns the sessions of the backup that a thread belongs to, the oldest connection first, or nil if nothing
// shows one. Where a backup shares its account with the application, that is only the thread itself.
func BackupOf(on *model.Sample, p *model.Process) []*model.Process {
	if peers := peersOf(on, p); isNamedForBackups(p.User) && isBackup(on, peers) {
		return peers
	}
	if DumpsRows(p) || strings.HasPrefix(p.Query, "BACKUP STAGE") {
		return []*model.Process{p}
	}
	return nil
}

// BackupOfServerLock is Of for the holder of a lock on the whole server. Only that lock shows that local sessions are
// those of mariadb-backup, or that an idle one belongs to the workers of a parallel dump.
func BackupOfServerLock(on *model.Sample, holder *model.Process) []*model.Process {
	if peers := peersOf(on, holder); mayBeBackup(on, holder) && isBackup(on, peers) && slices.Contains(peers, holder) {
		return peers
	}
	if sessions := BackupOf(on, holder); sessions != nil {
		return sessions
	}
	all := slices.DeleteFunc(peersOf(on, holder), func(p *model.Process) bool { return p != holder && !DumpsRows(p) })
	if len(all) < 2 {
		return nil
	}
	return all
}

// BackupLockSession returns the session with which a backup would lock the whole server, or nil unless there is exactly
// one.
func BackupLockSession(on *model.Sample) (found *model.Process) {
	asked := map[[2]string]bool{}
	for i := range on.Processes.Rows {
		p := &on.Processes.Rows[i]
		client := [2]string{p.User, model.WithoutPort(p.Host)}
		isSuspect := DumpsRows(p) || mayBeBackup(on, p)
		if asked[client] || !isSuspect {
			continue
		}
		asked[client] = true
		switch session := lockSessionAmong(on, peersOf(on, p)); {
		case session == nil:
		case found != nil:
			return nil
		default:
			found = session
		}
	}
	return found
}

// lockSessionAmong takes a tool's first connection, or the only one beside the workers of a parallel dump.
func lockSessionAmong(on *model.Sample, peers []*model.Process) *model.Process {
	if isBackup(on, peers) {
		return peers[0]
	}
	rest := slices.DeleteFunc(slices.Clone(peers), DumpsRows)
	if workers := len(peers) - len(rest); workers < 2 || len(rest) != 1 || !rest[0].Idle() {
		return nil
	}
	return rest[0]
}

// peersOf returns the sessions of a thread's account and host.
func peersOf(on *model.Sample, p *model.Process) (peers []*model.Process) {
	host := model.WithoutPort(p.Host)
	for i := range on.Processes.Rows {
		o := &on.Processes.Rows[i]
		if o.User == p.User && model.WithoutPort(o.Host) == host && !slices.Contains(on.Processes.Own, o.ID) {
			peers = append(peers, o)
		}
	}
	slices.SortFunc(peers, func(a, b *model.Process) int { return cmp.Compare(a.ID, b.ID) })
	if mayBeBackup(on, p) && !isNamedForBackups(p.User) && len(peers) > sessionsOfMariaBackup {
		return openedTogether(peers)
	}
	return peers
}

const sessionsOfMariaBackup = 3

// openedTogether returns the longest run of sessions whose IDs are close. That leaves out the administrator who is
// logged in on the socket beside the backup.
func openedTogether(sessions []*model.Process) (longest []*model.Process) {
	const widestGap = 5
	start := 0
	for i, p := range sessions {
		if i > 0 && p.ID-sessions[i-1].ID > widestGap {
			start = i
		}
		if run := sessions[start : i+1]; len(run) >= len(longest) {
			longest = run
		}
	}
	return longest
}

// isBackup reports whether some peers are all a backup's: their account is named for backups, or they look like
// mariadb-backup since 10.11.8, which opens several local sessions without a schema.
func isBackup(on *model.Sample, peers []*model.Process) bool {
	isOtherWork := func(p *model.Process) bool { return !mayBeBackup(on, p) || doesOtherWork(p) }
	if len(peers) == 0 || slices.ContainsFunc(peers, isOtherWork) {
		return false
	}
	return isNamedForBackups(peers[0].User) || len(peers) >= sessionsOfMariaBackup
}

func mayBeBackup(on *model.Sample, p *model.Process) bool {
	local := p.Host == "localhost" && p.DB == "" && p.User != on.Server.User
	return isNamedForBackups(p.User) || (local && on.Status.BackupStatements.V > 0)
}

func isNamedForBackups(user string) bool {
	user = strings.ToLower(user)
	return strings.Contains(user, "backup") || strings.Contains(user, "dump") || strings.Contains(user, "bkp")
}

// doesOtherWork reports whether a session writes rows, or runs a long SELECT that is no dump's.
func doesOtherWork(p *model.Process) bool {
	verb, _, _ := strings.Cut(strings.ToUpper(p.Query[:min(len(p.Query), 8)]), " ")
	if verb == "SELECT" {
		return !DumpsRows(p) && p.Time >= 3*time.Second
	}
	return slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "REPLACE"}, verb)
}
