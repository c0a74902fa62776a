package nodes

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/model"
)

// refusals lists why each action is refused, in the form that actiontest.RefusedFor takes.
var refusals = []struct {
	id, value string
	change    func(w actiontest.World)
	reason    string
}{
	{"desync", "", func(w actiontest.World) { w.Silence(1) }, "db1 answers; found: no answer; unreachable does not mean down"},
	{"desync", "", func(w actiontest.World) { w.Nodes[0].Age = 9 * time.Second }, "db1 answers; found: last sample is 9s old"},
	{"desync", "", func(w actiontest.World) { w.On(1).Slow.Variables = nil }, "the current wsrep_desync is known; found: the settings of db1 have not been read yet"},
	{"desync", "", func(w actiontest.World) { w.Set(1, "wsrep_desync", "ON") }, "wsrep_desync on db1 is already ON"},
	{"desync", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "3") }, "db1 is a Synced member of the Primary Component; found: it is Primary, Joined"},
	{"resync", "", func(actiontest.World) {}, "db1 was desynced by hand; found: its wsrep_desync is OFF"},
	{"desync", "", func(w actiontest.World) { w.Status(2, "wsrep_local_state", "2"); w.Silence(3) }, "another node stays Synced and can be a donor; found: no other node that answers is"},
	{"desync", "", func(w actiontest.World) { w.Nodes = w.Nodes[:1]; alone(w) }, "another node stays Synced"},
	{"desync", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "2", "wsrep_desync_count", "1") }, "db1 is a Synced member of the Primary Component; found: it is Primary, Donor/Desynced"},
	{"resync", "", func(w actiontest.World) {
		w.Set(1, "wsrep_desync", "ON")
		w.Status(1, "wsrep_cluster_status", "non-Primary")
	}, "db1 is in the Primary Component; found: it is non-Primary"},
	{"drain", "", func(w actiontest.World) { w.Set(1, "wsrep_reject_queries", "ALL") }, "wsrep_reject_queries on db1 is already ALL"},
	{"drain", "", func(w actiontest.World) { w.Set(2, "wsrep_reject_queries", "ALL"); w.Silence(3) }, "another node can take the clients; found: no other node that answers is Synced and accepts clients"},
	{"drain-kill", "", func(w actiontest.World) { w.Silence(2); w.Silence(3) }, "another node can take the clients"},
	{"undrain", "", func(actiontest.World) {}, "wsrep_reject_queries on db1 is already NONE"},
	{"undrain", "", func(w actiontest.World) {
		w.Set(1, "wsrep_reject_queries", "ALL")
		w.Status(1, "wsrep_cluster_status", "non-Primary")
	}, "db1 is in the Primary Component; found: it is non-Primary"},
	{"fc-limit", "16", func(actiontest.World) {}, "gcs.fc_limit on db1 is already 16"},
	{"fc-limit", "", func(actiontest.World) {}, "no value was given"},
	{"fc-factor", "1", func(actiontest.World) {}, "gcs.fc_factor on db1 is already 1.0"},
	{"appliers", "4", func(actiontest.World) {}, "wsrep_slave_threads on db1 is already 4"},
	{"weight", "0", func(w actiontest.World) {
		w.Set(2, "wsrep_provider_options", "pc.weight = 0")
		w.Set(3, "wsrep_provider_options", "pc.weight = 0")
		for i := range w.Nodes {
			w.Status(i+1, "wsrep_cluster_weight", "1")
		}
	}, "at least one member keeps a weight; found: the total weight would be 0"},
	{"weight", "3", func(w actiontest.World) { w.LoseQuorum() }, "db1 is in the Primary Component; found: it is non-Primary"},
	{"weight", "3", func(w actiontest.World) { w.Status(1, "wsrep_evs_state", "GATHER") }, "the membership is stable; found: wsrep_evs_state is GATHER"},
	{"weight", "3", func(w actiontest.World) {
		for i := range w.Nodes {
			w.Status(i+1, "wsrep_cluster_weight", "9")
		}
	}, "the weights of all members are known; found: they do not add up"},
	{"reconnect", "", func(w actiontest.World) { w.Set(1, "wsrep_cluster_address", "gcomm://") }, "it is gcomm://: that would bootstrap a second cluster"},
	{"reconnect", "", func(w actiontest.World) { w.Silence(2); w.Silence(3) }, "db1 is the last one that answers: if it leaves"},
	{"reconnect", "", func(w actiontest.World) { w.SplitBrain() }, "SPLIT BRAIN: there are several, one with db2 and db3; one with db1; the losing side must come back by SST, never by IST"},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "-1", "wsrep_incoming_addresses", "db1:3306", "wsrep_last_committed", "1007")
	}, "it is ahead of db2, at seqno 1007 against 1000: it took writes on its own and must come back by SST"},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5", "wsrep_incoming_addresses", "")
	}, "db1 was not voted out as inconsistent; found: its state is Inconsistent"},
	{"reconnect", "", func(w actiontest.World) { w.Status(1, "wsrep_last_committed", "50") }, "it can come back by IST; found: the group's gcache has moved past it by 57 write-sets: a running server cannot take an SST; stop it and start it instead"},
	{"reconnect", "", func(w actiontest.World) {
		for i := range w.Nodes {
			w.On(i + 1).Status.CachedDownto = model.Num{}
		}
	}, "it can come back by IST; found: no member reports what its gcache holds"},
	{"reconnect", "", func(w actiontest.World) {
		parted(w)
	}, "db1 took no writes on its own; found: it wrote apart from the others since "},
	{"reconnect", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_local_state_uuid", "ffff", "wsrep_incoming_addresses", "db1:3306", "wsrep_cluster_state_uuid", "0000-00")
	}, "its history is ffff, that of db2 is 4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77: it must come back by SST"},
	{"unevict", "", func(actiontest.World) {}, "there is an eviction to forget; found: wsrep_evs_evict_list is empty on every node that answers"},
	{"evict", "", func(actiontest.World) {}, "it answers and no member reports it as delayed; to take it out, stop it"},
	{"evict", "", func(w actiontest.World) { w.Silence(1); w.Silence(2) }, "the rest stays Primary without it; found: weight 1 of 3 remains"},
	{"evict", "", func(w actiontest.World) { w.Silence(1); w.On(1).Status.GcommUUID = "" }, "its wsrep_gcomm_uuid was never seen here"},
	{"evict", "", func(w actiontest.World) { w.Silence(1); w.On(1).Status.GcommUUID = "x'; DROP" }, "its group ID is known"},
	{"evict", "", func(w actiontest.World) {
		w.Silence(1)
		for _, n := range []int{2, 3} {
			w.Status(n, "wsrep_cluster_size", "2", "wsrep_cluster_weight", "2", "wsrep_incoming_addresses", "db2:3306,db3:3306")
		}
	}, "it is already out of the group"},
	{"stop", "", func(w actiontest.World) { w.Silence(2) }, "the rest stays Primary without it; found: weight 2 of 3 remains, and db2 does not answer and may be lost"},
	{"stop", "", func(w actiontest.World) {
		w.Set(1, "wsrep_provider_options", "pc.weight = 1")
		for _, n := range []int{2, 3} {
			w.Set(n, "wsrep_provider_options", "pc.weight = 0")
		}
		for i := range w.Nodes {
			w.Status(i+1, "wsrep_cluster_weight", "1")
		}
	}, "the rest stays Primary without it; found: weight 0 of 1 remains"},
	{"stop", "", func(w actiontest.World) { w.Nodes = w.Nodes[:1]; alone(w) }, "db1 is the last member: no Primary Component would be left"},
	{"stop", "", func(w actiontest.World) { w.Status(2, "wsrep_local_state", "3") }, "all other members are Synced; found: db2 is Primary, Joined"},
	{"stop", "", func(w actiontest.World) {
		for _, n := range []int{2, 3} {
			w.Set(n, "wsrep_desync", "ON")
			w.Status(n, "wsrep_local_state", "2", "wsrep_desync_count", "1")
		}
	}, "another node stays Synced and can be a donor; found: no other node that answers is"},
	{"stop", "", func(w actiontest.World) {
		w.Set(2, "wsrep_reject_queries", "ALL")
		w.Set(3, "wsrep_reject_queries", "ALL")
	}, "another node can take the clients"},
	{"stop", "", func(w actiontest.World) { w.SplitBrain() }, "SPLIT BRAIN: there are several, one with db2 and db3; one with db1"},
	{"stop", "", func(w actiontest.World) { w.Status(1, "wsrep_local_state", "2", "wsrep_desync_count", "1") }, "db1 is not serving a joiner"},
	{"stop", "", func(w actiontest.World) { w.LoseQuorum() }, "there is one Primary Component; found: no node that answers is in one"},
	{"make-primary", "", func(actiontest.World) {}, "db1 is connected and non-Primary; found: it is Primary already"},
	{"make-primary", "", func(w actiontest.World) {
		w.Status(1, "wsrep_cluster_status", "non-Primary", "wsrep_cluster_conf_id", "-1", "wsrep_incoming_addresses", "db1:3306")
	}, "no Primary Component exists; found: db2 and db3 are Primary: a second one would be a split brain"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Silence(3) }, "every known member answers or is proven stopped; found: db3 does not answer and may still be Primary; unreachable does not mean down"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Looking = true }, "members named by the servers are still being looked up"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(3, "wsrep_last_committed", "1002") }, "db1 is at seqno 1000, db3 at 1002: make db3 Primary instead"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(3, "wsrep_cluster_state_uuid", "ffff") }, "all nodes share one history; found: db1 has 4a9c1f6e"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(3, "wsrep_local_recv_queue", "9") }, "db3 is still applying 9: wait for it"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(1, "wsrep_incoming_addresses", "db1:3306,db9:3306") }, "cannot be reached and may still be Primary: db9:3306"},
	{"make-primary", "", func(w actiontest.World) {
		w.LoseQuorum()
		w.Status(1, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF")
	}, "not connected to a group"},
	{"make-primary", "", func(w actiontest.World) { w.LoseQuorum(); w.Status(1, "wsrep_evs_state", "GATHER") }, "wsrep_evs_state is GATHER"},
	{"start-replication", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "a thread of a link is stopped; found: all of them run"},
	{"start-replication", "", func(actiontest.World) {}, "db1 does not support this"},
	{"start-replication", "", func(w actiontest.World) {
		follows(w, 1, model.Off, model.Off)
		follows(w, 2, model.On, model.On)
	}, "no other member has continued from there; found: db2 replicates from old: transactions would be applied twice"},
	{"take-over-replication", "", func(w actiontest.World) {
		follows(w, 1, model.Off, model.Off)
		follows(w, 2, model.On, model.On)
	}, "no other member replicates from there; found: db2 does: stop it there first"},
	{"take-over-replication", "", func(w actiontest.World) { follows(w, 1, model.Off, model.Off) }, "the cluster's position there is known; found: this needs MariaDB and a link that follows by GTID"},
	{"stop-replication", "", func(w actiontest.World) { follows(w, 1, model.Off, model.Off) }, "a thread of a link runs; found: none does"},
	{"stop-replication", "", func(w actiontest.World) {
		follows(w, 1, model.On, model.On)
		w.On(1).Slow.Replication.Error = "the account lacks SLAVE MONITOR"
	}, "its links can be read; found: the account lacks SLAVE MONITOR"},
	{"read-only", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "db1 does not support this"},
	{"writable", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "db1 does not support this"},
	{"start-link", "applying from old", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "it is stopped; found: "},
	{"stop-link", "applying from old", func(w actiontest.World) { follows(w, 1, model.Off, model.Off) }, "it runs; found: "},
	{"move-replica", "db2", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "the new source does not replicate from it; found: db2 is a member of the same cluster"},
	{"skip-transaction", "", func(w actiontest.World) { follows(w, 1, model.On, model.On) }, "an event that cannot be applied has stopped it; found: no applier is stopped by an error"},
	{"skip-transaction", "", func(w actiontest.World) { stoppedAt(w, 1, 1205, "0-1-7") }, "error 1205 is not about the data: remove its cause, then start replication"},
	{"skip-transaction", "", func(w actiontest.World) {
		stoppedAt(w, 1, 1062, "0-1-7,5-1-2")
		w.Set(1, "slave_parallel_threads", "4")
	}, "with parallel appliers and 2 GTID domains"},
	{"skip-transaction", "", func(w actiontest.World) {
		stoppedAt(w, 1, 1062, "0-1-7,5-1-2")
		w.Set(1, "slave_parallel_threads", "0")
	}, "with parallel appliers and 2 GTID domains"},
	{"end-replication", "", func(w actiontest.World) {
		follows(w, 1, model.On, model.On)
		l := &w.On(1).Slow.Replication.Sources[0]
		l.GTID, l.DoneGTID, l.GotGTID = true, "0-1-7", "0-1-9"
	}, "not applied yet: 2 transactions from old"},
	{"dance", "", func(actiontest.World) {}, "there is no node action dance"},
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
		if p := planned(w, actions.Session{}, c.id, c.value); !strings.Contains(p.Refuse(), c.reason) {
			t.Errorf("%s: refused with %q, not %q", c.id, p.Refuse(), c.reason)
		}
	}
}

func TestAReadOnlyConsoleAndAServerWithoutGaleraRefuseEveryActionOnANode(t *testing.T) {
	for _, row := range nodeRows {
		w := actiontest.Group(model.FlavourMariaDB)
		if p := planned(w, actions.Session{ReadOnly: true}, row.id, "2"); p.Refuse() != actions.ReadOnly || p.Waivers() != nil {
			t.Errorf("%s, read-only: %q", row.id, p.Refuse())
		}
		w.On(1).Server.Flavour = model.FlavourPlain
		if p := planned(w, actions.Session{}, row.id, "2"); p.Refuse() != "db1 does not support this" {
			t.Errorf("%s, no Galera: %q", row.id, p.Refuse())
		}
	}
}

func TestANodeThatIsGoneRefusesEveryActionOnIt(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	for _, row := range nodeRows {
		if p := Plan(w.Snapshot, actions.Session{}, "db7", row.id, "2"); p.Refuse() != "this node is no longer known" {
			t.Errorf("%s: %q", row.id, p.Refuse())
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
	if got := actions.Replan(next.Snapshot, actions.Session{}, p).Refuse(); got != "gcs.fc_limit on db1 is now 200, it was 16 when this was chosen: someone else has changed it" {
		t.Error(got)
	}
}

func TestAStoppedMemberNeedNotBeDeclaredDeadButItsWritesAreGivenUpByWord(t *testing.T) {
	for name, c := range map[string]struct {
		change        func(r *actions.Reading)
		reason, words string
	}{
		"it is behind":               {func(*actions.Reading) {}, "", ""},
		"it is ahead":                {func(r *actions.Reading) { r.Recovered.Seqno = 1003 }, "db3 is at seqno 1003, ahead", "db3 is dead"},
		"where it is, is not known":  {func(r *actions.Reading) { r.Recovered = nil }, "recover it first", "db3 is dead"},
		"it has another history":     {func(r *actions.Reading) { r.Recovered.UUID = "ffff" }, "has another history", "db3 is dead"},
		"it has none":                {func(r *actions.Reading) { r.Recovered, r.State.Grastate.Value = nil, nil }, "", ""},
		"it runs":                    {func(r *actions.Reading) { r.State.Server.Value = host.Server{Running: true, PID: "7"} }, "the server of db3 is running, as process 7", ""},
		"whether it runs is unknown": {func(r *actions.Reading) { r.State.Server.Unknown = "hidden" }, "db3 does not answer and may still be Primary", "db3 is dead"},
		"it was read long ago":       {func(r *actions.Reading) { r.At = r.At.Add(-3 * time.Minute) }, "db3 does not answer and may still be Primary", "db3 is dead"},
		"its host is out of reach":   {func(r *actions.Reading) { r.Err = errors.New("no route") }, "db3 does not answer and may still be Primary", "db3 is dead"},
	} {
		w := actiontest.Group(model.FlavourMariaDB)
		w.LoseQuorum()
		w.Silence(3)
		galera.Complete(w.Snapshot)
		r := actiontest.CrashedReading()
		r.Node, r.At, r.Recovered = "db3", w.At, &host.Position{UUID: w.On(1).Status.ClusterStateUUID, Seqno: 990}
		c.change(r)
		p := Plan(w.Snapshot, actions.Session{}, "db1", "make-primary", "", r)
		words := ""
		if open := p.Waivers(); len(open) > 0 {
			words = open[0].Words
		}
		if !strings.Contains(p.Refuse(), c.reason) || (c.reason == "") != (p.Refuse() == "") || words != c.words {
			t.Errorf("%s: refused with %q, asks for %q", name, p.Refuse(), words)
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
		"the table is denied":  {&lastMembers{err: "SELECT command denied"}, "mysql.wsrep_cluster_members cannot be read: SELECT command denied"},
		"a member is not seen": {&lastMembers{rows: append(slices.Clone(former), model.Member{Name: "db4", Address: "db4:3306"})}, "cannot be reached and may still be Primary: db4 at db4:3306"},
		"an arbitrator":        {&lastMembers{rows: append(slices.Clone(former), model.Member{Name: "garb"})}, "cannot be reached and may still be Primary: the arbitrator"},
		"two arbitrators":      {&lastMembers{rows: append(slices.Clone(former), model.Member{Name: "garb"}, model.Member{Name: "garb"})}, "each of the 2 arbitrators"},
	} {
		subject := &nodeSubject{row: rowOf("make-primary"), node: "db1"}
		c0 := &Case{Snapshot: w.Snapshot, node: w.Nodes[0], final: true, members: c.read}
		if got := (&rowCase{c0, subject.row}).plan(actions.Session{}, subject, nil, 0).Refuse(); !strings.HasSuffix(got, c.reason) || c.reason == "" && got != "" {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestTypedValuesAreChecked(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	if q := QuestionOf(w.Snapshot, actions.Session{}, "db1", "fc-limit"); q == nil || q.Text != "gcs.fc_limit on db1: a whole number from 1 to 1000000, now 16" || q.Present != "16" {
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
	if undo == nil || undo.Refuse() != "" || undo.Steps[0].Text != "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=16'" {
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
	if got := actions.Undo(w.Snapshot, actions.Session{}, p).Refuse(); got != "gcs.fc_limit on db1 is now 200, this had set it to 64: someone else has changed it since" {
		t.Error(got)
	}
}

func TestANodeThatJoinedAnewStopsThePlan(t *testing.T) {
	for _, id := range []string{"stop", "reconnect", "desync"} {
		w := actiontest.Group(model.FlavourMariaDB)
		p := planned(w, actions.Session{}, id, "")
		next := w.Later(time.Second)
		next.Status(1, "wsrep_gcomm_uuid", "ffffffff-0009")
		galera.Complete(next.Snapshot)
		if got := actions.Replan(next.Snapshot, actions.Session{}, p).Refuse(); got != "db1 has left and rejoined the group since this was chosen: start over" {
			t.Errorf("%s: %q", id, got)
		}
	}
}

func TestOtherCompanyStopsAPlanToMakeANodePrimary(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.LoseQuorum()
	p := planned(w, actions.Session{}, "make-primary", "")
	next := w.Later(time.Second)
	for _, n := range []int{1, 2} {
		next.Status(n, "wsrep_cluster_size", "2", "wsrep_incoming_addresses", "db1:3306,db2:3306")
	}
	galera.Complete(next.Snapshot)
	if got := actions.Replan(next.Snapshot, actions.Session{}, p).Refuse(); got != "db1 saw no other node when this was chosen and now sees db2: start over" {
		t.Error(got)
	}
}

func TestTheLosingSideOfASplitBrainIsStoppedOnceAPersonSaysThatItIs(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	w.SplitBrain()
	p := planned(w, actions.Session{}, "stop", "")
	open := p.Waivers()
	if len(open) != 1 || open[0].Words != "db1 is on the losing side" || !strings.Contains(open[0].Risk, "lost for good if that is the side to keep") {
		t.Fatalf("%+v, %s", open, actiontest.Say(p))
	}
	p, err := actions.Declare(w.Snapshot, actions.Session{}, p, open[0].Words)
	if err != nil || p.Refuse() != "" {
		t.Errorf("%v %s", err, actiontest.Say(p))
	}
}

// parted records that db1 diverged before the group merged again.
func parted(w actiontest.World) {
	w.Partings = []model.Parting{{Since: actiontest.Noon, Known: model.PartingLogged, Sides: []model.PartedSide{{Nodes: []string{"db1"}}, {Nodes: []string{"db2", "db3"}}}}}
}

func TestWhatASplitBrainLeftIsReconnectedOnlyByWhoVouchesForItsData(t *testing.T) {
	w := actiontest.Group(model.FlavourMariaDB)
	parted(w)
	p := planned(w, actions.Session{}, "reconnect", "")
	p, err := actions.Declare(w.Snapshot, actions.Session{}, p, "db1 has the right data")
	if err != nil || p.Refuse() != "" {
		t.Errorf("%v %s", err, actiontest.Say(p))
	}
}
