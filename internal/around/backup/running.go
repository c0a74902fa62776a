package backup

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// stageModes are the locks of MariaDB's BACKUP STAGE. Writers and FLUSH TABLES hold a backup lock too, in other modes.
var stageModes = []string{"BACKUP_START", "BACKUP_FLUSH", "BACKUP_WAIT_FLUSH", "BACKUP_WAIT_DDL", "BACKUP_WAIT_COMMIT"}

// Running reports whether a backup is seen on a node, by its statement or its lock. An SST by a backup tool looks the same.
func Running(n *model.Node) bool {
	if !n.Up() {
		return false
	}
	rows := n.Sample.Processes.Rows
	for i := range rows {
		if p := &rows[i]; threads.Dumps(p) || strings.HasPrefix(p.Query, "BACKUP STAGE") {
			return true
		}
	}
	locks := n.Sample.Slow.Locks
	return threads.Fresh(locks, n.Sample.At) && slices.ContainsFunc(locks.Known, func(l model.Lock) bool {
		const lockInstance = "SHARED" // MySQL's LOCK INSTANCE FOR BACKUP
		return l.Kind == model.LockBackup && (l.Mode == lockInstance || slices.Contains(stageModes, l.Mode))
	})
}
