package threads

import "github.com/galeratop/galeratop/model"

// rollbackerStates are the states in which the rollbacker waits for work. While it works, it cannot be told from an applier.
var rollbackerStates = []string{"wsrep aborter idle", "wsrep: aborter idle", "wsrep: rollbacker idle", "wsrep: in rollback thread"}

// IsRollbacker reports whether a thread is the one that rolls back the victims of brute-force aborts.
func IsRollbacker(p *model.Process) bool {
	return p.User == model.SystemUser && inState(p, rollbackerStates)
}
