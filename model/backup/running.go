package backup

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// stageModes are the locks of MariaDB's BACKUP STAGE. Writers and FLUSH TABLES hold a backup lock too, in other modes.
var stageModes = []string{"BACKUP_START", "BACKUP_FLUSH", "BACKUP_WAIT_FLUSH", "BACKUP_WAIT_DDL", "BACKUP_WAIT_COMMIT"}

// Session is the connection of a backup that runs.
type Session struct {
	ID     uint64
	Thread *model.Process // nil if it is not in the process list
	Lock   string         // the mode of its backup lock; "" if it is known by its statement
	Age    time.Duration  // it has run for at least this long
}

// Running reports whether a backup is seen on a node, by its statement or its lock. An SST by a backup tool looks the same.
func Running(n *model.Node) bool { return SessionOn(n) != nil }

// SessionOn returns the backup that Running sees, or nil.
func SessionOn(n *model.Node) *Session {
	if !n.Up() {
		return nil
	}
	var locks []model.Lock
	if list := n.Sample.Slow.Locks; threads.Fresh(list, n.Sample.At) {
		locks = list.Known
	}
	s := &Session{}
	rows := n.Sample.Processes.Rows
	if i := slices.IndexFunc(locks, isBackupLock); i >= 0 {
		s.ID, s.Lock = locks[i].Thread, locks[i].Mode
	} else if i := slices.IndexFunc(rows, runsBackupStatement); i >= 0 {
		s.ID = rows[i].ID
	} else {
		return nil
	}
	s.Thread = n.Process(s.ID)
	if s.Thread != nil {
		s.Age = s.Thread.Time
	}
	if t := threads.OpenTransaction(n, s.ID); t != nil {
		s.Age = max(s.Age, t.Age)
	}
	for i := range locks {
		if locks[i].Thread == s.ID {
			s.Age = max(s.Age, locks[i].Age)
		}
	}
	return s
}

func isBackupLock(l model.Lock) bool {
	const lockInstance = "SHARED" // MySQL's LOCK INSTANCE FOR BACKUP
	return l.Kind == model.LockBackup && (l.Mode == lockInstance || slices.Contains(stageModes, l.Mode))
}

func runsBackupStatement(p model.Process) bool {
	return threads.DumpsRows(&p) || strings.HasPrefix(p.Query, "BACKUP STAGE")
}
