package threads

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// protection is a class of threads that must not be killed.
type protection struct {
	matches func(*model.Process, *model.Sample) bool
	reason  string
}

// protections are checked in order. Servers do not protect all of these themselves: MariaDB readily kills its event
// scheduler and binlog dump threads.
var protections = []protection{
	{OwnThread, "this console's own connection"},
	{userIs("mysql.pxc.internal.session"), "an internal session of the cluster software"},
	{userIs("mysql.pxc.sst.user"), "it belongs to a state transfer"},
	{userIs("event_scheduler"), "the event scheduler"},
	{commandIs("Daemon"), "an internal server thread"},
	{commandIs("Binlog Dump", "Binlog Dump GTID"), "it sends the binary log to a replica"},
	{func(p *model.Process, _ *model.Sample) bool { return p.GroupModule() }, "a thread of MySQL Group Replication"},
	{applierState, "an applier or the rollbacker: killing it breaks replication on this node"},
	{userIs(model.SystemUser), "a system thread: an applier, the rollbacker or replication"},
	{userIs(""), "a system thread: it has no user"},
	{func(p *model.Process, _ *model.Sample) bool { return p.Host == "" }, "a system thread: it has no client"},
	{inTOI, "a statement in total order isolation: it runs on every node and blocks every node's commits until it ends; " +
		"killing it on one node leaves the nodes different. Kill the sessions that block it instead"},
}

// Protected returns why a thread must not be killed, or "".
func Protected(p *model.Process, on *model.Sample) string {
	for i := range protections {
		if protections[i].matches(p, on) {
			return protections[i].reason
		}
	}
	return ""
}

// OwnThread reports whether the thread is one of this console's connections.
func OwnThread(p *model.Process, on *model.Sample) bool {
	return slices.Contains(on.Processes.Own, p.ID) || p.Query == CausalRead // that of another console may hang, and is no client
}

// CausalRead is the statement with which galeratop measures how long a causal read waits.
const CausalRead = "SELECT 1 AS galeratop_causal_read"

func userIs(name string) func(*model.Process, *model.Sample) bool {
	return func(p *model.Process, _ *model.Sample) bool { return p.User == name }
}

func commandIs(names ...string) func(*model.Process, *model.Sample) bool {
	return func(p *model.Process, _ *model.Sample) bool { return slices.Contains(names, p.Command) }
}

// applierStates are the states that only appliers and the rollbacker are in.
var applierStates = []string{
	"wsrep applier committed", "applied write set", "wsrep aborter idle", "wsrep: in rollback thread",
	"wsrep: applied write-set", "wsrep: applying write-set", "wsrep: committed write set", "wsrep: aborter idle",
}

func applierState(p *model.Process, _ *model.Sample) bool { return inState(p, applierStates) }

// definitions begin statements that change the schema or accounts, which Galera
// replicates in total order isolation.
var definitions = []string{
	"ALTER ", "CREATE ", "DROP ", "TRUNCATE ", "RENAME ", "OPTIMIZE ", "ANALYZE TABLE", "REPAIR ", "GRANT ", "REVOKE ",
	"SET PASSWORD",
}

// RunsDDL reports whether the thread changes the schema or accounts. Temporary tables are not replicated and do not
// count.
func RunsDDL(p *model.Process) bool {
	return p.Active() && Begins(p.Query, definitions) && !Begins(p.Query, []string{"CREATE TEMPORARY", "DROP TEMPORARY"})
}

// inTOI reports whether the thread's statement runs, or waits to run, in total
// order isolation. wsrep_OSU_method and wsrep_on can be set per session, which
// cannot be seen from outside; a change of the schema counts as replicated.
func inTOI(p *model.Process, on *model.Sample) bool {
	return inState(p, turnStates) || replicates(&on.Server) && RunsDDL(p)
}

// replicates reports whether a server's sessions start with wsrep_on. PXC has no global value: it is on with a provider.
func replicates(s *model.Server) bool {
	if s.WsrepOn == model.On || s.WsrepOn == model.Off {
		return s.WsrepOn == model.On
	}
	return (s.Flavour == model.FlavourPXC || s.Flavour == model.FlavourMySQL) && !strings.EqualFold(s.Provider, "none")
}
