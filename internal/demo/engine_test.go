package demo

import (
	"fmt"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo/answer"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
)

// lab is an engine without sockets, stepped by the test.
type lab struct {
	*group.Engine
	t *testing.T
}

func newLab(t *testing.T, o Options) *lab {
	t.Helper()
	if err := o.defaults(); err != nil {
		t.Fatal(err)
	}
	e := o.simulate(time.Unix(1_790_000_000, 0), func(n *group.Node) string { return fmt.Sprintf("10.0.0.%d:3306", n.Index+1) })
	return &lab{e, t}
}

func (l *lab) after(d time.Duration) *lab {
	for range d / group.StepTime {
		l.Step()
	}
	return l
}

func (l *lab) do(v Verb, node string) *lab {
	l.t.Helper()
	return l.act(Action{Do: v, Node: node})
}

func (l *lab) act(a Action) *lab {
	l.t.Helper()
	if err := act(l.Engine, a); err != nil {
		l.t.Fatal(err)
	}
	return l
}

// wantStatus checks status variables, given as name, value pairs.
func (l *lab) wantStatus(node string, pairs ...string) *lab {
	l.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := l.status(node, pairs[i]); got != pairs[i+1] {
			l.t.Errorf("%s: %s is %q, want %q", node, pairs[i], got, pairs[i+1])
		}
	}
	return l
}

func (l *lab) status(node, name string) string {
	l.t.Helper()
	text, ok := answer.Status(l.Node(node), name)
	if !ok {
		l.t.Fatalf("no status variable %s", name)
	}
	return text
}

const (
	clusterStatus = "wsrep_cluster_status"
	clusterSize   = "wsrep_cluster_size"
	confID        = "wsrep_cluster_conf_id"
	readiness     = "wsrep_ready"
	comment       = "wsrep_local_state_comment"
	evs           = "wsrep_evs_state"
)

func TestACrashIsNoticedAfterTheSuspectTimeoutWhileWritesHang(t *testing.T) {
	l := newLab(t, Options{Seed: 1}).after(time.Second)
	l.do(Crash, "db2").after(2 * time.Second)
	before := l.status("db1", "wsrep_last_committed")
	l.wantStatus("db1", clusterStatus, "Primary", clusterSize, "3", comment, "Synced", readiness, "ON", evs, "OPERATIONAL")
	l.after(3200 * time.Millisecond)
	l.wantStatus("db1", clusterSize, "3", evs, "GATHER", "wsrep_last_committed", before)
	l.after(2 * time.Second)
	l.wantStatus("db1", clusterStatus, "Primary", clusterSize, "2", comment, "Synced", evs, "OPERATIONAL")
	if l.status("db1", "wsrep_last_committed") == before {
		t.Error("writes still hang after the new view")
	}
}

// Nor may the crashed node be part of a view that was installed while it was down.
func TestNobodyJoinsAGroupThatHasYetToNoticeACrash(t *testing.T) {
	l := newLab(t, Options{Seed: 1, Respawn: true}).after(time.Second)
	l.do(Stop, "db1").after(time.Second).do(Launch, "db1").after(1950 * time.Millisecond)
	l.do(Crash, "db2").after(5 * time.Second)
	l.wantStatus("db3", clusterSize, "2").after(20 * time.Second)
	l.wantStatus("db3", clusterSize, "3").wantStatus("db2", readiness, "ON")
}

func TestTheMinorityOfAPartitionLosesThePrimaryComponent(t *testing.T) {
	l := newLab(t, Options{Seed: 2}).after(time.Second)
	history := l.status("db1", "wsrep_cluster_state_uuid")
	l.act(Action{Do: Partition, Nodes: []string{"db3"}}).after(8 * time.Second)
	l.wantStatus("db3", clusterStatus, "non-Primary", clusterSize, "1", confID, "18446744073709551615", readiness, "OFF",
		"wsrep_local_state", "0", comment, "Initialized", "wsrep_connected", "ON", "wsrep_cluster_weight", "0",
		"wsrep_cluster_state_uuid", history)
	l.wantStatus("db1", clusterStatus, "Primary", clusterSize, "2", readiness, "ON")
	if rows := l.Node("db3").Members; len(rows) != 3 {
		t.Errorf("the minority's member table has %d rows, want the 3 of the last Primary view", len(rows))
	}
	l.do(Heal, "").after(12 * time.Second)
	l.wantStatus("db3", clusterStatus, "Primary", clusterSize, "3", comment, "Synced", confID, l.status("db1", confID))
}

func TestACleanShutdownReformsTheGroupAtOnceDownToOneNode(t *testing.T) {
	l := newLab(t, Options{Seed: 3}).after(time.Second)
	l.do(Stop, "db3").wantStatus("db1", clusterStatus, "Primary", clusterSize, "2")
	l.do(Stop, "db2").wantStatus("db1", clusterStatus, "Primary", clusterSize, "1", comment, "Synced")
}

func TestTwoNodesLoseQuorumWhenOneCrashesAndBootstrapRestoresIt(t *testing.T) {
	l := newLab(t, Options{Nodes: 2, Seed: 4}).after(time.Second)
	l.do(Crash, "db2").after(7 * time.Second)
	l.wantStatus("db1", clusterStatus, "non-Primary", readiness, "OFF", clusterSize, "1")
	l.do(Bootstrap, "db1").after(time.Second)
	// pc.bootstrap does not reset conf_id.
	l.wantStatus("db1", clusterStatus, "Primary", readiness, "ON", confID, "26", comment, "Synced")
}

func TestAnArbitratorVotesAndHasAnEmptyAddress(t *testing.T) {
	l := newLab(t, Options{Nodes: 2, Arbitrator: true, Seed: 5}).after(time.Second)
	l.wantStatus("db1", clusterSize, "3", "wsrep_cluster_weight", "3")
	if s := (model.Status{IncomingAddrs: l.status("db1", "wsrep_incoming_addresses")}); true {
		if members, empty := s.Members(); len(members) != 2 || empty != 1 {
			t.Errorf("addresses %q", s.IncomingAddrs)
		}
	}
	l.do(Crash, "db2").after(7*time.Second).wantStatus("db1", clusterStatus, "Primary", clusterSize, "2")
}

func TestSeqnosAreTheGroupsAndNeverFall(t *testing.T) {
	l := newLab(t, Options{Seed: 6, Scenario: "calm"})
	last := int64(0)
	for range 100 {
		l.after(100 * time.Millisecond)
		v := l.Views[0]
		if v.Seqno < last {
			t.Fatalf("seqno fell from %d to %d", last, v.Seqno)
		}
		last = v.Seqno
		for _, n := range l.Nodes {
			if n.Committed+n.Flow.Queue != v.Seqno {
				t.Fatalf("%s: committed %d with %d queued, the group is at %d", n.Name, n.Committed, n.Flow.Queue, v.Seqno)
			}
		}
	}
	a, b, c := &l.Nodes[0].Count, &l.Nodes[1].Count, &l.Nodes[2].Count
	if a.Replicated == 0 || b.Replicated == 0 || c.Replicated == 0 {
		t.Error("somebody never wrote")
	}
}

func TestTheSameSeedGivesTheSameCluster(t *testing.T) {
	run := func() string {
		l := newLab(t, Options{Seed: 7}).after(3*time.Second).do(Crash, "db1").after(10 * time.Second)
		return fmt.Sprint(l.Node("db2").Count, l.Node("db2").Committed, l.Node("db3").Load.Digests, len(l.Node("db3").Threads.Clients))
	}
	if a, b := run(), run(); a != b {
		t.Errorf("two runs differ:\n%s\n%s", a, b)
	}
}

func TestASlowNodePausesTheGroupAndLetsGo(t *testing.T) {
	l := newLab(t, Options{Seed: 8}).after(time.Second)
	sent, received := l.Node("db3").Count.FCSent, l.Node("db1").Count.FcRecv
	l.act(Action{Do: Slow, Node: "db3", Value: 0.01}).after(10 * time.Second)
	if l.Node("db3").Count.FCSent == sent || l.Node("db1").Count.FcRecv == received {
		t.Fatal("nobody was paused")
	}
	paused := l.Node("db1").Count.Paused
	l.after(5 * time.Second)
	if share := (l.Node("db1").Count.Paused - paused).Seconds() / 5; share < 0.3 {
		t.Errorf("paused share %.2f, want a storm", share)
	}
	if queue := l.Node("db3").Flow.Queue; queue > 300 {
		t.Errorf("the queue grew to %d in spite of flow control", queue)
	}
	l.act(Action{Do: Slow, Node: "db3", Value: 1}).after(3 * time.Second)
	paused = l.Node("db1").Count.Paused
	l.after(2*time.Second).wantStatus("db3", "wsrep_flow_control_requested", "false")
	if l.Node("db1").Count.Paused != paused {
		t.Error("still paused after the disk recovered")
	}
}

func TestFlowControlHasTwoThresholds(t *testing.T) {
	l := newLab(t, Options{Seed: 9})
	n := l.Node("db3")
	n.Options["gcs.fc_limit"], n.Options["gcs.fc_factor"] = "100", "0.5"
	v := n.View // 100·√3 = 173, half of it 86
	for _, c := range []struct {
		queue int64
		want  bool
	}{{173, false}, {174, true}, {90, true}, {86, false}, {150, false}} {
		n.Flow.Queue = c.queue
		n.Flow.Control(v)
		if n.Flow.Requested != c.want {
			t.Errorf("at %d: requested is %v", c.queue, n.Flow.Requested)
		}
	}
}

func TestADesyncedNodeLagsWithoutPausingAnyone(t *testing.T) {
	l := newLab(t, Options{Seed: 10}).after(time.Second)
	sent := l.Node("db3").Count.FCSent
	l.do(Desync, "db3").act(Action{Do: Slow, Node: "db3", Value: 0.01}).after(10 * time.Second)
	l.wantStatus("db3", comment, "Donor/Desynced", "wsrep_desync_count", "1", clusterStatus, "Primary", readiness, "ON")
	if n := l.Node("db3"); n.Flow.Queue < 500 || n.Count.FCSent != sent || n.Flow.Requested {
		t.Errorf("queue %d, requested %v", n.Flow.Queue, n.Flow.Requested)
	}
	l.act(Action{Do: Slow, Node: "db3", Value: 1}).do(Resync, "db3").wantStatus("db3", comment, "Joined")
	l.after(5*time.Second).wantStatus("db3", comment, "Synced", "wsrep_desync_count", "0")
}

func TestACrashedNodeComesBackByIST(t *testing.T) {
	l := newLab(t, Options{Seed: 11, Flavour: model.FlavourPXC}).after(time.Second)
	l.do(Crash, "db2").after(10 * time.Second)
	l.do(Launch, "db2").after(4500 * time.Millisecond)
	if j := l.Node("db2").Join; j == nil || j.SST {
		t.Fatalf("no IST: %+v", j)
	}
	l.wantStatus("db2", clusterStatus, "non-Primary", comment, "Joining", readiness, "OFF", clusterSize, "3", confID, l.status("db1", confID))
	if !l.Node("db2").Listening() {
		t.Error("the port is closed during IST")
	}
	if got := l.status("db2", "wsrep_ist_receive_status"); got == "" {
		t.Error("no wsrep_ist_receive_status")
	}
	l.after(15*time.Second).wantStatus("db2", clusterStatus, "Primary", comment, "Synced", readiness, "ON")
}

func TestANodeWithoutAPositionGetsAnSSTWithItsPortShut(t *testing.T) {
	l := newLab(t, Options{Seed: 12}).after(time.Second)
	l.do(Stop, "db2").do(Wipe, "db2").do(Launch, "db2").after(6 * time.Second)
	n := l.Node("db2")
	if n.Join == nil || !n.Join.SST || n.Listening() {
		t.Fatalf("join %+v, listening %v", n.Join, n.Listening())
	}
	donor := n.Join.Donor.Name
	l.wantStatus(donor, comment, "Donor/Desynced", "wsrep_desync_count", "1", clusterSize, "3", clusterStatus, "Primary")
	l.after(30*time.Second).wantStatus("db2", comment, "Synced").wantStatus(donor, comment, "Synced", "wsrep_desync_count", "0")
}

func TestANewNodeJoins(t *testing.T) {
	l := newLab(t, Options{Seed: 13}).after(time.Second)
	l.do(AddNode, "").after(40*time.Second).wantStatus("db4", comment, "Synced", clusterSize, "4")
}

func TestAHungNodeIsDroppedAndFindsItsWayBack(t *testing.T) {
	l := newLab(t, Options{Seed: 14}).after(time.Second)
	l.do(Hang, "db2").after(8*time.Second).wantStatus("db1", clusterSize, "2", clusterStatus, "Primary")
	l.do(Resume, "db2").wantStatus("db2", clusterStatus, "non-Primary")
	l.after(15*time.Second).wantStatus("db2", clusterStatus, "Primary", comment, "Synced", clusterSize, "3")
}

func TestAllMembersOfTheLastPrimaryReformItWithoutBootstrap(t *testing.T) {
	l := newLab(t, Options{Nodes: 4, Seed: 15}).after(time.Second)
	l.act(Action{Do: Partition, Nodes: []string{"db3", "db4"}}).after(8 * time.Second)
	for _, n := range []string{"db1", "db3"} {
		l.wantStatus(n, clusterStatus, "non-Primary", clusterSize, "2")
	}
	l.do(Heal, "").after(10 * time.Second)
	for _, n := range []string{"db1", "db2", "db3", "db4"} {
		l.wantStatus(n, clusterStatus, "Primary", clusterSize, "4", comment, "Synced")
	}
}

func TestBootstrapOnBothSidesIsASplitBrainThatHealingDoesNotEnd(t *testing.T) {
	l := newLab(t, Options{Nodes: 4, Seed: 16}).after(time.Second)
	l.act(Action{Do: Partition, Nodes: []string{"db3", "db4"}}).after(8 * time.Second)
	l.do(Bootstrap, "db1").do(Bootstrap, "db3").after(2 * time.Second)
	l.do(Heal, "").after(10 * time.Second)
	l.wantStatus("db1", clusterStatus, "Primary", clusterSize, "2").wantStatus("db3", clusterStatus, "Primary", clusterSize, "2")
	if l.status("db1", "wsrep_cluster_state_uuid") != l.status("db3", "wsrep_cluster_state_uuid") {
		t.Error("the halves must share the history")
	}
}

func TestAnEmptyGcommBootstrapsANewCluster(t *testing.T) {
	l := newLab(t, Options{Seed: 22}).after(time.Second)
	l.do(Stop, "db3").do(NewCluster, "db3").after(2 * time.Second)
	l.wantStatus("db3", clusterStatus, "Primary", clusterSize, "1", confID, "1", comment, "Synced")
	l.wantStatus("db1", clusterStatus, "Primary", clusterSize, "2")
	const uuid = "wsrep_cluster_state_uuid"
	if l.status("db3", uuid) != l.status("db1", uuid) {
		t.Error("old data keeps its history")
	}
	l.do(Stop, "db3").do(Wipe, "db3").do(NewCluster, "db3").after(time.Second)
	if l.status("db3", uuid) == l.status("db1", uuid) {
		t.Error("an empty node must begin a new history")
	}
}

func TestAVotedOutNodeSaysSo(t *testing.T) {
	l := newLab(t, Options{Seed: 17}).after(time.Second)
	l.do(Evict, "db3").after(time.Second)
	l.wantStatus("db3", clusterStatus, "Disconnected", "wsrep_local_state", "5", comment, "Inconsistent",
		"wsrep_local_state_uuid", group.NilUUID, "wsrep_last_committed", "-1", clusterSize, "0", "wsrep_connected", "OFF")
	l.wantStatus("db1", clusterStatus, "Primary", clusterSize, "2")
}

func TestARunawayAndALockHolderPileUpThreads(t *testing.T) {
	l := newLab(t, Options{Seed: 18, Threads: 120}).after(time.Second)
	l.do(Runaway, "db1").do(LockRows, "db1").after(20 * time.Second)
	_, _, waiting := l.Node("db1").Threads.Counts()
	if waiting < 5 {
		t.Errorf("%d threads wait for row locks", waiting)
	}
	l.do(Calm, "db1").after(5 * time.Second)
	if _, _, waiting = l.Node("db1").Threads.Counts(); waiting != 0 {
		t.Errorf("%d threads still wait", waiting)
	}
}

func TestFlowControlMakesClientThreadsWait(t *testing.T) {
	l := newLab(t, Options{Seed: 19}).after(5 * time.Second)
	l.act(Action{Do: Slow, Node: "db3", Value: 0.001}).after(10 * time.Second)
	waiting := 0
	for _, c := range l.Node("db1").Threads.Clients {
		if c.State == "Waiting for certification" {
			waiting++
		}
	}
	if waiting < 5 {
		t.Errorf("%d threads wait for flow control", waiting)
	}
}

func TestEveryScenarioBeginsCalmAndRepeats(t *testing.T) {
	testkit.SkipIfShort(t)
	for _, s := range testkit.ShortSample(Scenarios()) {
		t.Run(s.Name, func(t *testing.T) {
			l := newLab(t, Options{Seed: 20, Scenario: s.Name})
			l.after(5 * time.Second)
			l.wantHealthy()
			if s.Name != "calm" && s.Steps[0].At > 10*time.Second {
				t.Error("the incident takes too long to start")
			}
			wait, want := 2*s.Every+s.Steps[0].At, 3
			if s.Every == 0 { // runs once
				wait, want = 3*time.Minute, 1
			}
			l.after(wait)
			told := 0
			for _, line := range l.Narration {
				if line.Text == s.Steps[0].Narration {
					told++
				}
			}
			if told < want || s.Every == 0 && told > want {
				t.Errorf("the first step happened %d times, want %d", told, want)
			}
		})
	}
}

func TestCountersNeverFallInAnyScenario(t *testing.T) {
	for _, s := range testkit.ShortSample(Scenarios()) {
		l := newLab(t, Options{Seed: 21, Scenario: s.Name})
		before := make(map[string]group.Counters)
		started := make(map[string]time.Duration)
		for range 80 {
			l.after(time.Second)
			for _, n := range l.Nodes {
				was, now := before[n.Name], n.Count
				if n.Started == started[n.Name] && (now.Received < was.Received || now.Replicated < was.Replicated ||
					now.Questions < was.Questions || now.Commits < was.Commits) {
					t.Fatalf("%s: %s: %+v after %+v", s.Name, n.Name, now, was)
				}
				before[n.Name], started[n.Name] = now, n.Started
			}
		}
	}
}

func BenchmarkStep(b *testing.B) {
	for _, size := range []struct{ nodes, threads int }{{3, 40}, {100, 1000}} {
		b.Run(fmt.Sprintf("%dx%d", size.nodes, size.threads), func(b *testing.B) {
			o := Options{Nodes: size.nodes, Threads: size.threads}
			_ = o.defaults()
			e := o.simulate(time.Unix(0, 0), func(*group.Node) string { return "10.0.0.1:3306" })
			b.ReportAllocs()
			for b.Loop() {
				e.Step()
			}
		})
	}
}

func BenchmarkAnswer(b *testing.B) {
	o := Options{Threads: 1000}
	_ = o.defaults()
	e := o.simulate(time.Unix(0, 0), func(*group.Node) string { return "10.0.0.1:3306" })
	for range 200 {
		e.Step()
	}
	s := &answer.Session{Node: e.Nodes[0], Thread: &group.Thread{Node: e.Nodes[0]}}
	for name, sql := range statementsOf(model.FlavourMariaDB) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := s.Answer(sql); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
