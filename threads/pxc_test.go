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
	ID: 7, User: "app", Host: "h:1", Command: "Query", State: "altering table", Query: "ALTER TABLE t ADD b INT", Time: time.Minute,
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
