package threads

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// monitorIdle is the longest that galeratop leaves a connection unused at its usual intervals.
const monitorIdle = 30 * time.Second

// Connections splits a server's connections, leaving out this process's own. monitors counts those that look like
// another galeratop: they use this account, have no default database, and were in use just now. No server marks them
// for certain, so callers must show both numbers.
func Connections(on *model.Sample) (clients model.Num, monitors int64) {
	if !on.Status.ThreadsConnected.Known {
		return model.Num{}, 0
	}
	for i := range on.Processes.Rows {
		if p := &on.Processes.Rows[i]; !OwnThread(p, on) && LikeMonitor(p, on.Server.User) {
			monitors++
		}
	}
	return model.N(max(on.Status.ThreadsConnected.V-int64(len(on.Processes.Own))-monitors, 0)), monitors
}

// LikeMonitor reports whether a thread looks like one of a galeratop that uses the account.
func LikeMonitor(p *model.Process, account string) bool {
	reads := p.Idle() || Begins(p.Query, []string{"SHOW ", "SELECT ", "SET SESSION ", "SET NAMES "})
	return account != "" && p.User == account && p.DB == "" && p.Time <= monitorIdle && reads
}

// ownStarts begin the statements by which a galeratop with another account is known.
var ownStarts = []string{
	"SELECT ID, QUERY_ID, USER, HOST, DB, COMMAND, ", "SELECT ID, NULL AS QUERY_ID, USER, HOST, ",
	"SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_backup',", CausalRead,
	"SHOW GLOBAL STATUS WHERE Variable_name IN ('Aborted_clients','Aborted_connects','Aborted_connects_p",
}

// OfConsole reports whether a thread is this galeratop's, or looks like another's. Anybody can look so, and therefore
// a statement that has run for a second never does. Short ones are often cut before they name a table.
func OfConsole(p *model.Process, on *model.Sample) bool {
	switch {
	case OwnThread(p, on):
		return true
	case p.Active() && p.Time >= time.Second:
		return false
	case p.DB == "" && Begins(p.Query, ownStarts):
		return true
	}
	return LikeMonitor(p, on.Server.User) && (p.Idle() || sqltext.IsMonitoring(p.Query) || len(Tables(p)) == 0)
}
