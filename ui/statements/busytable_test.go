package statements

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// pausedCluster has clients that wait in their commit on db1, while db2 pauses the group.
func pausedCluster(clients int, onFirst, onSecond []model.Process) *model.Snapshot {
	for i := range clients {
		onFirst = append(onFirst, model.Process{
			ID: uint64(100 + i), User: "app", Host: "web1:1", Command: "Query", Time: 9 * time.Second,
			State: "Waiting for certification", Query: "INSERT INTO log VALUES ()",
		})
	}
	node := func(name string, rows []model.Process) *model.Node {
		s := &model.Sample{Processes: model.Processes{Rows: rows}}
		s.Status.FCActive, s.Status.ThreadsRunning = model.On, model.N(int64(len(rows)))
		return &model.Node{ID: name, Name: name, Link: model.LinkUp, Sample: s}
	}
	return &model.Snapshot{
		Nodes: []*model.Node{node("db1", onFirst), node("db2", onSecond)},
		Flow:  &model.Flow{Paused: model.R(1), Nodes: []model.FlowNode{{ID: "db2", Brake: model.BrakeAsks}, {ID: "db1"}}},
	}
}

func TestOverviewGraphAndTreeAgreeOnWhatCommitsWaitFor(t *testing.T) {
	const clients = 40
	alter := model.Process{
		ID: 20, User: "dba", Host: "h:1", Command: "Query", Time: 10 * time.Second,
		State: "copy to tmp table", Query: "ALTER TABLE big ADD h INT",
	}
	applied := alter
	applied.ID, applied.User, applied.Host, applied.Command = 2, model.SystemUser, "", "Sleep"
	holder := model.Process{ID: 20, User: "dba", Host: "h:1", Command: "Sleep", Time: 10 * time.Second}
	locked := pausedCluster(clients, nil, []model.Process{holder})
	locked.Flow.Nodes[0].Holder = holder.ID

	for name, c := range map[string]struct {
		snapshot           *model.Snapshot
		phase              threads.Phase
		held, behindThread int
	}{
		"a schema change": {
			pausedCluster(clients, []model.Process{applied}, []model.Process{alter}), threads.PhaseTOI, 0, clients,
		},
		"a schema change that only the other node still runs": {
			pausedCluster(clients, nil, []model.Process{alter}), threads.PhaseTOI, 0, clients,
		},
		"a lock that stops the appliers": {locked, threads.PhaseFlow, clients, clients},
		"a slow node":                    {pausedCluster(clients, nil, nil), threads.PhaseFlow, clients, 0},
	} {
		t.Run(name, func(t *testing.T) {
			busy, inPhase, behindThread := NewBusy(c.snapshot), 0, 0
			for i := range busy.Rows {
				behindThread += busy.Rows[i].Waiters
				if busy.Rows[i].Phase() == c.phase {
					inPhase++
				}
			}
			if inPhase != clients || behindThread != c.behindThread {
				t.Errorf("%d threads are in the phase %q, and %d behind a thread", inPhase, c.phase, behindThread)
			}
			if busy.Held != c.held || busy.Folded != clients-c.held {
				t.Errorf("%d are held by flow control, and %d blocked", busy.Held, busy.Folded)
			}
			if load, _ := threads.LoadOf(c.snapshot.Nodes[0]); load[threads.WaitsForGalera] != clients {
				t.Errorf("the graph has %v", load)
			}
			if trees := threads.Forest(c.snapshot); len(trees) != 1 || trees[0].Holds != clients {
				t.Errorf("the trees are %+v", trees)
			}
		})
	}
}

func TestAnIdleClientIsListedOnlyOnceAnotherHasWaitedASecondForIt(t *testing.T) {
	for waited, want := range map[time.Duration]bool{0: false, 2 * time.Second: true} {
		s := pausedCluster(0, []model.Process{
			{ID: 1, User: "app", Host: "h:1", Command: "Query", State: "Updating", Query: "UPDATE t", Time: waited},
			{ID: 2, User: "app", Host: "h:2", Command: "Sleep", Time: 3 * time.Second},
		}, nil)
		sample := s.Nodes[0].Sample
		sample.Status.RowLockWaits = model.N(1)
		sample.Slow.Locks = &model.Locks{Waits: []model.LockWait{{Waiter: 1, Blocker: 2, Kind: model.LockRow}}}
		if rows := NewBusy(s).Rows; (len(rows) == 2) != want {
			t.Errorf("after %v: %+v", waited, rows)
		}
	}
}

// BenchmarkBusyUnderFlowControl is the part of a tick in which Overview builds the trees.
func BenchmarkBusyUnderFlowControl(b *testing.B) {
	s := pausedCluster(1500, nil, nil)
	b.ReportAllocs()
	for b.Loop() {
		NewBusy(s)
	}
}
