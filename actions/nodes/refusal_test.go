package nodes

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

// refusals lists why each action is refused, in the form that actiontest.RefusedFor takes.
var refusals = []struct {
	id, value string
	change    func(w actiontest.World)
	reason    string
}{
	{"desync", "", func(w actiontest.World) { w.Silence(1) }, "unreachable: db1"},
	{"desync", "", func(w actiontest.World) { w.Nodes[0].Age = 9 * time.Second }, "stale: db1 9s"},
	{"desync", "", func(w actiontest.World) { w.On(1).Slow.Variables = nil }, "settings-unread: wsrep_desync db1"},
	{"desync", "", func(w actiontest.World) { w.Set(1, "wsrep_desync", "ON") }, "nothing-to-do: wsrep_desync db1 ON"},
	{"desync", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "3") }, "not-synced: db1 Joined"},
	{"trace", "", func(w actiontest.World) { w.Set(1, "sql_error_log_rate", "1") }, "errors-logged: db1"},
	{"trace", "", func(w actiontest.World) { w.FullDisks = []model.FullDisk{{Node: "db1"}} }, "no-trace-file: db1"},
	{"list-locks", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "2") }, "server-locked: db1"},
	{"resync", "", func(actiontest.World) {}, "not-desynced: db1 OFF"},
	{"desync", "", func(w actiontest.World) { w.Status(2, "wsrep_local_state", "2"); w.Silence(3) }, "last-synced"},
	{"desync", "", func(w actiontest.World) { w.Nodes = w.Nodes[:1]; alone(w) }, "last-synced"},
	{"desync", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "2", "wsrep_desync_count", "1") }, "not-synced: db1 Donor/Desynced"},
	{"resync", "", func(w actiontest.World) {
		w.Set(1, "wsrep_desync", "ON")
		w.Status(1, "wsrep_cluster_status", "non-Primary")
	}, "not-primary: db1 non-Primary"},
	{"drain", "", func(w actiontest.World) { w.Set(1, "wsrep_desync", "ON") }, "nothing-to-do: wsrep_desync db1 ON"},
	{"drain", "", func(w actiontest.World) { w.Silence(1) }, "unreachable: db1"},
	{"undrain", "", func(w actiontest.World) {
		w.Set(1, "wsrep_desync", "ON")
		w.Status(1, "wsrep_local_state", "2", "wsrep_local_recv_queue", "5000")
	}, "lagging: db1 5000"},
	{"undrain", "", func(w actiontest.World) {
		w.Set(1, "wsrep_reject_queries", "ALL")
		w.Status(1, "wsrep_local_state", "3")
	}, "not-synced: db1 Joined"},
	{"drain", "", func(w actiontest.World) { w.Set(2, "wsrep_reject_queries", "ALL"); w.Silence(3) }, "last-serving"},
	{"drain-kill", "", func(w actiontest.World) { w.Silence(2); w.Silence(3) }, "last-serving"},
	{"undrain", "", func(actiontest.World) {}, "nothing-to-do: wsrep_reject_queries db1 NONE"},
	{"undrain", "", func(w actiontest.World) {
		w.Set(1, "wsrep_reject_queries", "ALL")
		w.Status(1, "wsrep_cluster_status", "non-Primary")
	}, "not-primary: db1 non-Primary"},
	{"fc-limit", "16", func(actiontest.World) {}, "nothing-to-do: gcs.fc_limit db1 16"},
	{"fc-limit", "", func(actiontest.World) {}, "no-value"},
	{"fc-factor", "1", func(actiontest.World) {}, "nothing-to-do: gcs.fc_factor db1 1.0"},
	{"appliers", "4", func(actiontest.World) {}, "nothing-to-do: wsrep_slave_threads db1 4"},
	{"weight", "0", func(w actiontest.World) {
		w.Set(2, "wsrep_provider_options", "pc.weight = 0")
		w.Set(3, "wsrep_provider_options", "pc.weight = 0")
		for i := range w.Nodes {
			w.Status(i+1, "wsrep_cluster_weight", "1")
		}
	}, "zero-weight"},
	{"weight", "3", func(w actiontest.World) { w.LoseQuorum() }, "not-primary: db1 non-Primary"},
	{"weight", "3", func(w actiontest.World) { w.Status(1, "wsrep_evs_state", "GATHER") }, "unstable: GATHER"},
	{"weight", "3", func(w actiontest.World) {
		for i := range w.Nodes {
			w.Status(i+1, "wsrep_cluster_weight", "9")
		}
	}, "weights-unknown"},
	{"reconnect", "", func(w actiontest.World) { w.Set(1, "wsrep_cluster_address", "gcomm://") }, "would-bootstrap: gcomm://"},
	{"reconnect", "", func(w actiontest.World) { w.Silence(2); w.Silence(3) }, "last-primary: db1"},
	{"stop", "", func(w actiontest.World) {
		for _, other := range []int{2, 3} {
			w.Set(other, "max_connections", "10")
		}
	}, "last-serving: max_connections"},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "0", "wsrep_last_committed", "990",
			"wsrep_incoming_addresses", "db1:3306", "wsrep_local_state_uuid", w.Nodes[1].Status().ClusterStateUUID)
	}, "disconnected"},
	{"reconnect", "", func(w actiontest.World) { w.SplitBrain() }, "split-brain: db2 db3; db1; SST never IST"},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "-1", "wsrep_incoming_addresses", "db1:3306", "wsrep_last_committed", "1007")
	}, "ahead: db2 1007 1000 SST"},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5", "wsrep_incoming_addresses", "")
	}, "inconsistent: db1"},
	{"reconnect", "", func(w actiontest.World) { w.Status(1, "wsrep_last_committed", "50") }, "needs-sst: 57"},
	{"reconnect", "", func(w actiontest.World) {
		for i := range w.Nodes {
			w.On(i + 1).Status.CachedDownto = model.Num{}
		}
	}, "ist-unknown: gcache"},
	{"reconnect", "", func(w actiontest.World) {
		parted(w)
	}, "diverged: db1"},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state_uuid", "ffff", "wsrep_incoming_addresses", "db1:3306", "wsrep_cluster_state_uuid", "0000-00")
	}, "other-history: ffff db2 4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77 SST"},
	{"unevict", "", func(actiontest.World) {}, "no-evictions"},
	{"evict", "", func(actiontest.World) {}, "healthy"},
	{"evict", "", func(w actiontest.World) { w.Silence(1); w.Silence(2) }, "quorum-lost: 1 3"},
	{"evict", "", func(w actiontest.World) { w.Silence(1); w.On(1).Status.GcommUUID = "" }, "uuid-unknown"},
	{"evict", "", func(w actiontest.World) { w.Silence(1); w.On(1).Status.GcommUUID = "x'; DROP" }, "uuid-unknown"},
	{"evict", "", func(w actiontest.World) {
		w.Silence(1)
		for _, n := range []int{2, 3} {
			w.Status(n, "wsrep_cluster_size", "2", "wsrep_cluster_weight", "2", "wsrep_incoming_addresses", "db2:3306,db3:3306")
		}
	}, "not-listed"},
	{"stop", "", func(w actiontest.World) { w.Silence(2) }, "quorum-lost: 2 3 db2"},
	{"stop", "", func(w actiontest.World) {
		w.Set(1, "wsrep_provider_options", "pc.weight = 1")
		for _, n := range []int{2, 3} {
			w.Set(n, "wsrep_provider_options", "pc.weight = 0")
		}
		for i := range w.Nodes {
			w.Status(i+1, "wsrep_cluster_weight", "1")
		}
	}, "quorum-lost: 0 1"},
	{"stop", "", func(w actiontest.World) { w.Nodes = w.Nodes[:1]; alone(w) }, "last-member: db1"},
	{"stop", "", func(w actiontest.World) { w.Status(2, "wsrep_local_state", "3") }, "others-not-synced: db2 Joined"},
	{"stop", "", func(w actiontest.World) {
		for _, n := range []int{2, 3} {
			w.Set(n, "wsrep_desync", "ON")
			w.Status(n, "wsrep_local_state", "2", "wsrep_desync_count", "1")
		}
	}, "last-synced"},
	{"stop", "", func(w actiontest.World) {
		w.Set(2, "wsrep_reject_queries", "ALL")
		w.Set(3, "wsrep_reject_queries", "ALL")
	}, "last-serving"},
	{"stop", "", func(w actiontest.World) { w.SplitBrain() }, "split-brain: db2 db3; db1"},
	{"stop", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "2", "wsrep_desync_count", "1") }, "donor: db1"},
	{"stop", "", func(w actiontest.World) { w.LoseQuorum() }, "no-primary"},
	{"make-primary", "", func(actiontest.World) {}, "already-primary: db1"},
	{"make-primary", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "-1", "wsrep_incoming_addresses", "db1:3306")
	}, "primary-exists: db2 db3"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Silence(3) }, "member-unreachable: db3"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Looking = true }, "discovering"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(3, "wsrep_last_committed", "1002") }, "behind: db1 1000 db3 1002 db3"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(3, "wsrep_cluster_state_uuid", "ffff") }, "other-history: db1 4a9c1f6e db3 ffff"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(3, "wsrep_local_recv_queue", "9") }, "queue-not-empty: db3 9"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(1, "wsrep_incoming_addresses", "db1:3306,db9:3306") }, "member-unknown: db9:3306"},
	{"make-primary", "", func(w actiontest.World) {
		w.LoseQuorum()
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF")
	}, "disconnected"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(1, "wsrep_evs_state", "GATHER") }, "unstable: GATHER"},
	{"start-replication", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "link-running"},
	{"start-replication", "", func(actiontest.World) {}, "unsupported: db1"},
	{"start-replication", "", func(w actiontest.World) {
		follows(w, 1, model.Off, model.Off)
		follows(w, 2, model.On, model.On)
	}, "taken-over: db2 old"},
	{"take-over-replication", "", func(w actiontest.World) {
		follows(w, 1, model.Off, model.Off)
		follows(w, 2, model.On, model.On)
	}, "other-replicates: db2"},
	{"take-over-replication", "", func(w actiontest.World) { follows(w, 1, model.Off, model.Off) }, "position-unknown: MariaDB GTID"},
	{"stop-replication", "", func(w actiontest.World) { follows(w, 1, model.Off, model.Off) }, "link-stopped"},
	{"stop-replication", "", func(w actiontest.World) {
		follows(w, 1, model.On, model.On)
		w.On(1).Slow.Replication.Error = "the account lacks SLAVE MONITOR"
	}, "links-unreadable: SLAVE MONITOR"},
	{"read-only", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "unsupported: db1"},
	{"writable", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "unsupported: db1"},
	{"start-link", "applying from old", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "link-running"},
	{"stop-link", "applying from old", func(w actiontest.World) { follows(w, 1, model.Off, model.Off) }, "link-stopped"},
	{"move-replica", "db2", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "same-cluster: db2"},
	{"skip-transaction", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "no-error"},
	{"skip-transaction", "", func(w actiontest.World) { stoppedAt(w, 1, 1205, "0-1-7") }, "not-data-error: 1205"},
	{"skip-transaction", "", func(w actiontest.World) {
		stoppedAt(w, 1, 1062, "0-1-7,5-1-2")
		w.Set(1, "slave_parallel_threads", "4")
	}, "parallel-domains: 2"},
	{"skip-transaction", "", func(w actiontest.World) {
		stoppedAt(w, 1, 1062, "0-1-7,5-1-2")
		w.Set(1, "slave_parallel_threads", "0")
	}, "parallel-domains: 2"},
	{"end-replication", "", func(w actiontest.World) {
		follows(w, 1, model.On, model.On)
		l := &w.On(1).Slow.Replication.Sources[0]
		l.GTID, l.DoneGTID, l.GotGTID = true, "0-1-7", "0-1-9"
	}, "unapplied: 2 old"},
	{"dance", "", func(actiontest.World) {}, "unknown-action: dance"},
}

// follows makes a node replicate from a server outside of the cluster.
func follows(w actiontest.World, node int, receives, applies model.Flag) {
	for i := range w.Nodes {
		if w.On(i+1).Slow.Replication == nil {
			w.On(i + 1).Slow.Replication = &model.Replication{}
		}
	}
	w.On(node).Slow.Replication = &model.Replication{Sources: []model.Source{{Host: "old", Port: model.N(3306), Receives: receives, Applies: applies}}}
}

// stoppedAt makes the applier of a node stop with an error, after parallel appliers.
func stoppedAt(w actiontest.World, node int, code int64, done string) {
	follows(w, node, model.On, model.Off)
	l := &w.On(node).Slow.Replication.Sources[0]
	l.SQLError, l.GTID, l.DoneGTID, l.RelayPos = model.ReplicationError{Code: code, Text: "it failed"}, true, done, model.N(4)
}

func alone(w actiontest.World) {
	w.Status(1, "wsrep_cluster_size", "1", "wsrep_cluster_weight", "1", "wsrep_incoming_addresses", "db1:3306")
}

func TestActionsOnANodeAreRefusedWithTheReason(t *testing.T) {
	for _, c := range refusals {
		w := actiontest.Group(model.FlavourMariaDB)
		c.change(w)
		if p := planned(w, actions.Session{}, c.id, c.value); !actiontest.RefusedFor(p, c.reason) {
			t.Errorf("%s: refused with %q, not %q", c.id, actiontest.RefusalText(p), c.reason)
		}
	}
}

func TestAReadOnlyConsoleAndAServerWithoutGaleraRefuseEveryActionOnANode(t *testing.T) {
	for _, row := range nodeRows {
		w := actiontest.Group(model.FlavourMariaDB)
		if p := planned(w, actions.Session{ReadOnly: true}, row.id, "2"); p.Refusal() != actions.ReadOnly || p.Waivers() != nil {
			t.Errorf("%s, read-only: %q", row.id, p.Refusal())
		}
		w.On(1).Server.Flavour = model.FlavourPlain
		if p := planned(w, actions.Session{}, row.id, "2"); !actiontest.RefusedFor(p, "unsupported: db1") {
			t.Errorf("%s, no Galera: %q", row.id, actiontest.RefusalText(p))
		}
	}
}

func TestANodeThatIsGoneRefusesEveryActionOnIt(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	for _, row := range nodeRows {
		if p := Plan(w.Snapshot, actions.Session{}, "db7", row.id, "2"); !actiontest.RefusedFor(p, "node-gone") {
			t.Errorf("%s: %q", row.id, actiontest.RefusalText(p))
		}
	}
}

func TestEveryActionOnANodeIsRefusedForSomething(t *testing.T) {
	for _, row := range nodeRows {
		found := false
		for _, c := range refusals {
			found = found || c.id == row.id
		}
		if !found {
			t.Errorf("no refusal of %s is tested", row.id)
		}
	}
}

func TestASettingThatSomebodyElseChangedStopsThePlan(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	p := planned(w, actions.Session{}, "fc-limit", "64")
	next := w.Later(3 * time.Second)
	next.Set(1, "wsrep_provider_options", "gcs.fc_limit = 200; pc.weight = 1")
	galera.Complete(next.Snapshot)
	if got := actions.Replan(next.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "changed-by-other: gcs.fc_limit db1 200 16") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestAStepThatWasLeftOutAndIsNeededNowStopsThePlan(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.Set(1, "wsrep_desync", "ON") // as it was before a resync
	p := planned(w, actions.Session{}, "drain-kill", "")
	if p.Refusal() != "" || len(p.Steps) != 1 {
		t.Fatal(actiontest.PlanText(p))
	}
	next := w.Later(time.Second)
	next.Set(1, "wsrep_desync", "OFF")
	galera.Complete(next.Snapshot)
	got := actions.Replan(next.Snapshot, actions.Session{}, p)
	if !actiontest.RefusedFor(got, "changed-by-other: wsrep_desync db1 OFF ON") {
		t.Error(actiontest.PlanText(got))
	}
}

func TestAStoppedMemberNeedNotBeDeclaredDeadButItsWritesAreGivenUpByWord(t *testing.T) {
	for name, c := range map[string]struct {
		change        func(r *inventory.Reading)
		reason, words string
	}{
		"it is behind":               {func(*inventory.Reading) {}, "", ""},
		"it is ahead":                {func(r *inventory.Reading) { r.Recovered.Seqno = 1003 }, "stopped-has-writes: db3 1003", "db3 is dead"},
		"where it is, is not known":  {func(r *inventory.Reading) { r.Recovered = nil }, "stopped-has-writes: db3 unknown", "db3 is dead"},
		"it has another history":     {func(r *inventory.Reading) { r.Recovered.UUID = "ffff" }, "stopped-has-writes: db3 ffff", "db3 is dead"},
		"it has none":                {func(r *inventory.Reading) { r.Recovered, r.State.Grastate.Value = nil, nil }, "", ""},
		"it runs":                    {func(r *inventory.Reading) { r.State.Server.Value = host.Server{Running: true, PID: "7"} }, "member-running: db3 7", ""},
		"whether it runs is unknown": {func(r *inventory.Reading) { r.State.Server.Unknown = "hidden" }, "member-unreachable: db3", "db3 is dead"},
		"it was read long ago":       {func(r *inventory.Reading) { r.At = r.At.Add(-3 * time.Minute) }, "member-unreachable: db3", "db3 is dead"},
		"its host is out of reach":   {func(r *inventory.Reading) { r.Err = errors.New("no route") }, "member-unreachable: db3", "db3 is dead"},
	} {
		w := actiontest.Group(model.FlavourMariaDB)
		w.LoseQuorum()
		w.Silence(3)
		galera.Complete(w.Snapshot)
		r := actiontest.CrashedReading()
		r.Node, r.At, r.Recovered = "db3", w.At, &history.Position{UUID: w.On(1).Status.ClusterStateUUID, Seqno: 990}
		c.change(r)
		p := Plan(w.Snapshot, actions.Session{}, "db1", "make-primary", "", r)
		words := ""
		if open := p.Waivers(); len(open) > 0 {
			words = open[0].Words
		}
		if !actiontest.RefusedFor(p, c.reason) || words != c.words {
			t.Errorf("%s: refused with %q, asks for %q", name, actiontest.RefusalText(p), words)
		}
	}
}

func TestMakingANodePrimaryWantsEveryFormerMember(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.LoseQuorum()
	galera.Complete(w.Snapshot)
	former := []model.Member{{Name: "db1", Address: "db1:3306"}, {Name: "db2", Address: "db2:3306"}, {Name: "db3", Address: "db3:3306"}}
	for name, c := range map[string]struct {
		read   *lastMembers
		reason string
	}{
		"all are here":         {&lastMembers{rows: former}, ""},
		"no such table":        {nil, ""},
		"the table is denied":  {&lastMembers{err: "SELECT command denied"}, "members-unreadable: mysql.wsrep_cluster_members SELECT command denied"},
		"a member is not seen": {&lastMembers{rows: append(slices.Clone(former), model.Member{Name: "db4", Address: "db4:3306"})}, "member-unknown: db4 db4:3306"},
		"an arbitrator":        {&lastMembers{rows: append(slices.Clone(former), model.Member{Name: "garb"})}, "member-unknown: arbitrator"},
		"two arbitrators":      {&lastMembers{rows: append(slices.Clone(former), model.Member{Name: "garb"}, model.Member{Name: "garb"})}, "member-unknown: 2 arbitrators"},
	} {
		subject := &nodeSubject{row: rowOf("make-primary"), node: "db1"}
		c0 := &Case{Snapshot: w.Snapshot, node: w.Nodes[0], final: true, members: c.read}
		if got := (&rowCase{c0, subject.row}).plan(actions.Session{}, subject, nil, 0); !actiontest.RefusedFor(got, c.reason) {
			t.Errorf("%s: %q", name, actiontest.RefusalText(got))
		}
	}
}

func TestTypedValuesAreChecked(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	const asked = "gcs.fc_limit on db1: a whole number from 1 to 1000000, now 16 (in effect 28)"
	q := QuestionOf(w.Snapshot, actions.Session{}, "db1", "fc-limit")
	if q == nil || q.Text != asked || q.Current != "16" {
		t.Errorf("%+v", q)
	}
	if q := QuestionOf(w.Snapshot, actions.Session{}, "db1", "desync"); q != nil {
		t.Errorf("%+v", q)
	}
	for _, c := range [][3]string{
		{"fc-limit", " 64 ", "64"},
		{"fc-limit", "0", ""},
		{"fc-limit", "1.5", ""},
		{"fc-limit", "64'; DROP", ""},
		{"fc-limit", "NaN", ""},
		{"fc-factor", "0.50", "0.5"},
		{"fc-factor", "1.1", ""},
		{"weight", "255", "255"},
		{"weight", "256", ""},
		{"weight", "-1", ""},
		{"appliers", "1e2", "100"},
	} {
		got, err := ValueOf(w.Snapshot, "db1", c[0], c[1])
		if got != c[2] || (err == nil) != (c[2] != "") {
			t.Errorf("%s %q: %q, %v", c[0], c[1], got, err)
		}
	}
}

func TestProductionRaisesTheLevelOfActionsOnNodes(t *testing.T) {
	for _, choice := range Choices(actiontest.Group(model.FlavourMariaDB).Snapshot, actions.Session{Production: true}, "db1") {
		if want := min(rowOf(choice.ID).level+1, actions.LevelCluster); choice.Level != want {
			t.Errorf("%s: level %d, not %d", choice.ID, choice.Level, want)
		}
	}
}

func TestTheUndoOfATunedValueIsTheOldValue(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	p := planned(w, actions.Session{}, "fc-limit", "64")
	w.Set(1, "wsrep_provider_options", "gcs.fc_limit = 64; pc.weight = 1")
	galera.Complete(w.Snapshot)
	undo := actions.Undo(w.Snapshot, actions.Session{}, p)
	if undo == nil || undo.Refusal() != "" || undo.Steps[0].Text != "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=16'" {
		t.Errorf("%+v", undo)
	}
	for _, id := range []string{"stop", "evict", "unevict", "reconnect", "make-primary"} {
		if actions.Undo(w.Snapshot, actions.Session{}, planned(w, actions.Session{}, id, "")) != nil {
			t.Errorf("%s has an undo", id)
		}
	}
	w.Nodes[0].Sample = nil
	w.Silence(1)
	if actions.Undo(w.Snapshot, actions.Session{}, planned(w, actions.Session{}, "fc-limit", "64")) != nil {
		t.Error("there is an undo without an old value")
	}
}

func TestWhatSomebodyElseChangedSinceIsNotUndone(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	p := planned(w, actions.Session{}, "fc-limit", "64")
	w.Set(1, "wsrep_provider_options", "gcs.fc_limit = 200; pc.weight = 1")
	galera.Complete(w.Snapshot)
	if got := actions.Undo(w.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "changed-by-other: gcs.fc_limit db1 200 64") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestANodeThatJoinedAnewStopsThePlan(t *testing.T) {
	for _, id := range []string{"stop", "reconnect", "desync"} {
		w := actiontest.Group(model.FlavourMariaDB)
		p := planned(w, actions.Session{}, id, "")
		next := w.Later(time.Second)
		next.Status(1, "wsrep_gcomm_uuid", "ffffffff-0009")
		galera.Complete(next.Snapshot)
		if got := actions.Replan(next.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "rejoined: db1") {
			t.Errorf("%s: %q", id, actiontest.RefusalText(got))
		}
	}
}

func TestAChangedComponentStopsMakePrimary(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.LoseQuorum()
	p := planned(w, actions.Session{}, "make-primary", "")
	next := w.Later(time.Second)
	for _, n := range []int{1, 2} {
		next.Status(n, "wsrep_cluster_size", "2", "wsrep_incoming_addresses", "db1:3306,db2:3306")
	}
	galera.Complete(next.Snapshot)
	if got := actions.Replan(next.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "component-changed: db1 db2") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestTheLosingSideOfASplitBrainIsStoppedOnceAPersonSaysThatItIs(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.SplitBrain()
	p := planned(w, actions.Session{}, "stop", "")
	open := p.Waivers()
	if len(open) != 1 || open[0].Words != "db1 is on the losing side" || !strings.Contains(open[0].Risk, "lost for good if that is the side to keep") {
		t.Fatalf("%+v, %s", open, actiontest.PlanText(p))
	}
	p, err := actions.Declare(w.Snapshot, actions.Session{}, p, open[0].Words)
	if err != nil || p.Refusal() != "" {
		t.Errorf("%v %s", err, actiontest.PlanText(p))
	}
}

// parted records that db1 diverged before the group merged again.
func parted(w actiontest.World) {
	w.Partings = []model.Parting{{Since: actiontest.Noon, Known: model.PartingLogged, Sides: []model.PartedSide{{Nodes: []string{"db1"}}, {Nodes: []string{"db2", "db3"}}}}}
}

func TestReconnectingADivergedNodeNeedsAWaiver(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	parted(w)
	p := planned(w, actions.Session{}, "reconnect", "")
	p, err := actions.Declare(w.Snapshot, actions.Session{}, p, "db1 has the right data")
	if err != nil || p.Refusal() != "" {
		t.Errorf("%v %s", err, actiontest.PlanText(p))
	}
}

func TestAPlanMadeBeforeTheFirstSampleStaysRefused(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.Nodes[0].Sample = nil
	w.Silence(1)
	p := planned(w, actions.Session{}, "stop", "")
	if got := actions.Replan(actiontest.Group(model.FlavourMariaDB).Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "nothing-to-do") {
		t.Error(actiontest.RefusalText(got))
	}
}
