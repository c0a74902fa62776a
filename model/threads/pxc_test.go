package threads

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func pxcNode(rows ...model.Process) *model.Node {
	server := model.Server{Flavour: model.FlavourPXC, Release: 80042, Provider: "/usr/lib/galera4/libgalera_smm.so"}
	return &model.Node{Sample: &model.Sample{Server: server, Processes: model.Processes{Rows: rows}}}
}

func systemThread(command, state string) model.Process {
	return model.Process{ID: 2, User: model.SystemUser, Command: command, State: state, Time: time.Minute}
}

func TestTheAppliersOfPXCRestInManyStates(t *testing.T) {
	for _, state := range []string{
		"wsrep: applier idle", "wsrep: committed write set", "wsrep: TOI committed write set", "wsrep: rolled back",
		"innobase_commit_low (-1)",
	} {
		resting := systemThread("Sleep", state)
		if !AppliersIdle(pxcNode(resting)) {
			t.Errorf("%q is taken for work", state)
		}
		for _, work := range []string{"wsrep: deleting rows", "Applying batch of row changes (update)", "altering table"} {
			if AppliersIdle(pxcNode(resting, systemThread("Query", work))) {
				t.Errorf("%q is taken for rest", work)
			}
		}
	}
}

func TestTheWorkerOfALinkIsNoApplierOfPXC(t *testing.T) {
	receiver := systemThread("Connect", "Waiting for source to send event")
	for state, want := range map[string]bool{"Waiting for table metadata lock": false, "wsrep: applying write set": true} {
		p := systemThread("Query", state)
		if got := Applies(pxcNode(receiver, p).Sample, &p); got != want {
			t.Errorf("%q: %t", state, got)
		}
	}
}

var pxcAlter = model.Process{
	ID: 7, User: "app", Host: "h:1", Command: "Query", State: "altering table", Query: "ALTER TABLE t ADD b INT",
	Time: time.Minute,
}

func TestASchemaChangeBesideWhichPXCCommitsBlocksNobodyAndIsProtected(t *testing.T) {
	n := pxcNode(pxcAlter)
	if RunningDDL(n) == nil {
		t.Error("in total order, it is not found")
	}
	n.Rates = model.Rates{Interval: time.Second, Committed: model.Real{V: 100, Known: true}}
	if RunningDDL(n) != nil || Protected(&pxcAlter, n.Sample) == "" {
		t.Error("with NBO, it is blamed or may be killed")
	}
}

func TestASchemaChangeOnPXCWithoutAProviderMayBeKilled(t *testing.T) {
	n := pxcNode(pxcAlter)
	n.Sample.Server.Provider = "none"
	if why := Protected(&pxcAlter, n.Sample); why != "" {
		t.Error(why)
	}
}

func TestTheStatesOfPXC57HaveTheirPhases(t *testing.T) {
	for _, c := range []struct {
		state  string
		system bool
		want   Phase
	}{
		{"wsrep: initiating replication for write set (-1)", false, PhaseReplicating},
		{"wsrep: initiating pre-commit for write set (12)", false, PhaseReplicating},
		{"wsrep: aborter idle", true, PhaseStandby},
		{"wsrep: applier idle", true, PhaseStandby},
		{"wsrep: writing row for write-set (12)", true, PhaseApplying},
		{"wsrep: committing write set (12)", true, PhaseCommitting},
		{"wsrep: committed write set (12)", true, PhaseApplied},
	} {
		if got := PhaseOf(c.state, c.system); got != c.want {
			t.Errorf("%s: got %q, want %q", c.state, got, c.want)
		}
	}
}

func pxc57Node(locks *model.Locks, rows ...model.Process) *model.Node {
	n := busyNode("db1", locks, rows...)
	n.Sample.Server = model.Server{Flavour: model.FlavourPXC, Release: 50718, Provider: "libgalera_smm.so"}
	return n
}

func TestTheBusyAppliersOfPXC57SaySleep(t *testing.T) {
	resting := lockApplies(2, 9, "wsrep: committed write set (11)", "")
	writing := lockApplies(3, 9, "wsrep: writing row for write-set (12)", "")
	altering := lockApplies(3, 9, "copy to tmp table", "alter table orders add g int")
	if !AppliersIdle(pxc57Node(nil, resting)) {
		t.Error("a resting applier is taken for busy")
	}
	for _, busy := range []model.Process{writing, altering} {
		if AppliersIdle(pxc57Node(nil, resting, busy)) {
			t.Errorf("%q is taken for rest", busy.State)
		}
	}
	if change := RunningDDL(pxc57Node(nil, resting, altering)); change == nil || change.ID != altering.ID {
		t.Errorf("got %+v, want the applier's schema change", change)
	}
}

func TestEachBackupLockOfPXCHasItsOwnHolder(t *testing.T) {
	const ofTables, ofBinlog = 40, 41
	for want, applier := range map[uint64]model.Process{
		ofTables: lockApplies(2, 9, "Waiting for backup lock", "alter table w add x int"),
		ofBinlog: lockApplies(2, 9, "Waiting for binlog lock", ""),
	} {
		locks := &model.Locks{Metadata: true, Known: []model.Lock{
			{Thread: ofTables, Kind: model.LockBackup, Mode: "SHARED"},
			{Thread: ofBinlog, Kind: model.LockBackup, Object: model.BinlogLock, Mode: "SHARED"},
			// The applier's own locks have no process list ID.
			{Kind: model.LockGlobal, Mode: "INTENTION_EXCLUSIVE"},
			{Kind: model.LockBackup, Mode: "INTENTION_EXCLUSIVE", Pending: true},
		}}
		n := pxc57Node(locks, applier, lockSleeps(ofTables, 30), lockSleeps(ofBinlog, 30))
		if got := LockOwner(n); got == nil || got.ID != want {
			t.Errorf("%s: got %+v, want thread %d", applier.State, got, want)
		}
	}
}
