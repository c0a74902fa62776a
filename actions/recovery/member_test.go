package recovery

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// oneStopped returns three nodes, of which db3 stopped cleanly at seqno 990.
func oneStopped() fixture {
	t := newFixture(3)
	t.gone(3)
	t.view(1, 2)
	t.running(1)
	t.read(3, 990)
	return t
}

func TestASingleNode(t *testing.T) {
	for _, c := range []struct {
		name   string
		world  fixture
		change func(t fixture)
		begins string
		words  []string
	}{
		{"one is desynced", newFixture(3), func(t fixture) {
			t.status(3, "wsrep_local_state", "2", "wsrep_desync_count", "1")
			t.node(3).Sample.Slow.Variables.Values["wsrep_desync"] = "ON"
		}, "well done: whole; db1, db2 and db3 are in one Primary Component", []string{"db3 is desynced, by hand or for a backup"}},
		{"one serves somebody who has gone", newFixture(3), func(t fixture) { t.status(3, "wsrep_local_state", "2", "wsrep_desync_count", "1") }, "well watch", nil},
		{"nothing is wrong", newFixture(3), func(fixture) {}, "well done: whole; db1, db2 and db3 are Synced", nil},
		{"one woke up and still shows the group as it was", newFixture(3), func(t fixture) {
			t.status(1, "wsrep_cluster_conf_id", "6")
			t.status(2, "wsrep_cluster_size", "2")
			t.status(3, "wsrep_cluster_size", "2")
		}, "outdated watch: old-view (db1)", nil},
		{"an arbitrator was stopped on the way", newFixture(3), func(t fixture) { t.Choices.OthersStopped = true }, "well done: whole", []string{"systemctl start garb"}},
		{"it began anew without the writes of one", newFixture(3), func(t fixture) {
			t.Logs["db1:3306"].Founded = &history.Entry{At: t.Snapshot.At.Add(-time.Hour)}
			t.Logs["db3:3306"].Former, t.Logs["db3:3306"].FormerSince = history.Position{UUID: foreign, Seqno: 900},
				t.Snapshot.At.Add(-2*time.Hour)
		}, "well done", []string{"db3 wrote, up to seqno 900"}},
		{"its host is read", oneStopped(), func(t fixture) { clear(t.Readings) }, "unread ask read: (db3)", nil},
		{"it rejoins by IST", oneStopped(), func(fixture) {}, "stopped act start db3: IST", []string{"IST from db"}},
		{
			"its logs are gone, so nothing tells whose rows it has", oneStopped(), func(t fixture) { delete(t.Logs, "db3:3306") },
			"stopped ask way: (db3)",
			nil,
		},
		{
			"and it is rebuilt", oneStopped(),
			func(t fixture) { delete(t.Logs, "db3:3306"); t.Choices.Way = map[string]string{"db3:3306": "sst"} },
			"apart act force-sst-copy db3", nil,
		},
		{"and somebody knows where it was", oneStopped(), func(t fixture) { delete(t.Logs, "db3:3306"); t.Choices.Way = map[string]string{"db3:3306": "ist"} }, "stopped act start db3: IST", nil},
		{"the rows of one are in doubt", newFixture(3), func(t fixture) { delete(t.Logs, "db2:3306") }, "well done: unverified; db1, db2 and db3 are Synced", []string{"no error log shows where db2 wrote before", "compare them"}},
		{
			"how much it will receive is looked up", oneStopped(),
			func(t fixture) { t.crashed(3, 5); delete(t.Readings, "db1:3306") }, "stopped ask read: (db1)",
			[]string{"room for it"},
		},
		{
			"it rejoins by SST", oneStopped(), func(t fixture) { t.crashed(3, 5) }, "stopped act start db3: SST",
			nil,
		},
		{"also after a clean stop", oneStopped(), func(t fixture) { t.read(3, 5) }, "stopped act start db3: SST", nil},
		{"it crashed", oneStopped(), func(t fixture) { t.read(3, -1) }, "stopped ask position: (db3)", []string{"IST or SST"}},
		{"it crashed and is ahead", oneStopped(), func(t fixture) { t.crashed(3, 1004) }, "contested ask side: left-behind (db1 db2 db3)", []string{"ahead of the group at 1000"}},
		{"it is of another history", oneStopped(), func(t fixture) { t.crashed(3, 10).Recovered.UUID = foreign }, "contested ask side", []string{"its history is " + foreign}},
		{"it is of a group without a history", oneStopped(), func(t fixture) { t.crashed(3, 10).Recovered.UUID = "00000000-0000-0000-0000-000000000000" }, "contested ask side", []string{"without a history"}},
		{"its next start would found a cluster", oneStopped(), func(t fixture) {
			t.Readings["db3:3306"].State.Bootstraps.Value = "wsrep_new_cluster is in the option files"
		}, "held-up refused: would-bootstrap (db3)", nil},
		{"one at a time", newFixture(4), func(t fixture) {
			t.gone(3, 4)
			t.view(1, 2)
			t.read(3, 990)
			t.read(4, 990)
			t.status(2, "wsrep_local_state", "2", "wsrep_desync_count", "1")
			t.status(1, "wsrep_incoming_addresses", "db1:3306,db2:3306,db3:3306", "wsrep_cluster_size", "3")
			t.status(2, "wsrep_incoming_addresses", "db1:3306,db2:3306,db3:3306", "wsrep_cluster_size", "3")
		}, "joining watch: transfer (db3); db2", []string{"a second donor"}},
		{"it catches up", newFixture(3), func(t fixture) { t.status(3, "wsrep_local_state", "3", "wsrep_local_recv_queue", "70") }, "joining watch: catching-up (db3); Joined, 70 write-sets", nil},
		{"it is stuck waiting for a donor", newFixture(3), func(t fixture) {
			t.status(3, "wsrep_local_state", "1", "wsrep_cluster_status", "non-Primary")
			t.running(3)
			t.addFinding("joiner-stuck", "db3:3306")
		}, "joining act service-stop db3: no-donor", []string{steps.NoLoss}},
		{"a donor serves nobody", newFixture(3), func(t fixture) { t.addFinding("donor-stuck", "db2:3306") }, "stuck-donor ask read: (db2)", nil},
		{"its script still runs", newFixture(3), func(t fixture) {
			t.running(2).State.Server.Value.Scripts = []string{"812"}
			t.addFinding("donor-stuck", "db2:3306")
		}, "stuck-donor watch", []string{"db2: kill 812", "kill the script, not the server"}},
		{"no script runs any more", newFixture(3), func(t fixture) { t.running(2); t.addFinding("donor-stuck", "db2:3306") }, "stuck-donor act service-stop db2", []string{"started again"}},
		{"it was voted out", newFixture(3), func(t fixture) {
			t.view(1, 2)
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5", "wsrep_local_state_uuid", zero, "wsrep_last_committed", "-1")
			t.running(3)
			t.node(3).Exit = &model.Exit{Reason: model.ExitOutvoted, Line: failedToApply}
		}, "apart act service-stop db3", []string{"left the group as inconsistent", copyMeans}},
		{"it was voted out and stopped", oneStopped(), func(t fixture) {
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_local_state", "5")
			t.node(3).Exit = &model.Exit{Reason: model.ExitOutvoted, Line: failedToApply}
		}, "apart act force-sst-copy db3", []string{"voted out"}},
		{"it runs without Galera", newFixture(3), func(t fixture) {
			t.view(1, 2)
			t.running(3)
			t.node(3).Sample.Server.WsrepOn = model.Off
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF", "wsrep_local_state", "0")
			t.addFinding("unreplicated", "db3:3306")
		}, "apart act service-stop db3", []string{"reached no other node"}},
		{"a server beside it may be a replica", newFixture(3), func(t fixture) {
			t.view(1, 2)
			t.running(3)
			t.node(3).Sample.Server.WsrepOn = model.Off
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF", "wsrep_local_state", "0")
			t.addFinding("no-member", "db3:3306")
		}, "well done: whole; db1 and db2 are Synced", nil},
		{"a transfer left files behind", oneStopped(), func(t fixture) {
			t.Readings["db3:3306"].State.Leftovers.Value = []string{"sst_in_progress"}
		}, "leftovers act clear-leftovers db3", []string{"sst_in_progress"}},
		{"only what the next transfer removes by itself is left", oneStopped(), func(t fixture) {
			t.crashed(3, 990).State.Leftovers.Value = []string{".sst"}
		}, "stopped act force-sst-copy db3", nil},
		{"on half a copy it founded a history of its own", oneStopped(), func(t fixture) {
			r := t.read(3, -1)
			r.State.Leftovers.Value, r.State.Grastate.Value.UUID = []string{".sst"}, foreign
		}, "stopped act force-sst-copy db3", []string{foreign}},
		{"the network between the servers is down", newFixture(3), func(t fixture) { t.view(1, 2); t.alone(3) }, "cut-off watch: cut-off (db3)", []string{"network between the servers", "instead cut-off"}},
		{"its provider has given up", newFixture(3), func(t fixture) {
			t.view(1, 2)
			t.alone(3)
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF", "wsrep_local_state", "0")
			t.running(3)
		}, "cut-off watch: cut-off (db3)", []string{"instead cut-off act service-stop db3"}},
		{"its log may say why it is outside", newFixture(3), func(t fixture) {
			t.view(1, 2)
			t.alone(3)
			t.status(3, "wsrep_cluster_status", "Disconnected", "wsrep_connected", "OFF", "wsrep_local_state", "0")
		}, "cut-off ask read: (db3)", nil},
		{"its container is in a restart loop", oneStopped(), func(t fixture) {
			t.running(3).State.Server.Value.Loops = true
		}, "hung watch: unresponsive (db3)", []string{"restart policy"}},
		{"its server runs and does not answer", oneStopped(), func(t fixture) { t.running(3) }, "hung watch: unresponsive (db3)", []string{"keeps its port closed", "instead hung act service-stop db3"}},
		{"and was told to stop by somebody", oneStopped(), func(t fixture) {
			t.running(3).Service = &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Stopping: true}
			t.node(3).Sample.At = noon.Add(-time.Minute)
		}, "hung watch: shutting-down (db3)", []string{"has not exited", "instead hung act service-kill db3"}},
		{"and ignores a stop, without systemd", oneStopped(), func(t fixture) {
			t.running(3).Service = &operations.Service{
				Flavour: model.FlavourMariaDB, Init: operations.NoInit,
				Custom: ownCommands,
			}
			t.node(3).Sample.At = noon.Add(-time.Minute)
			t.Choices.IgnoredStop = map[string]bool{"db3:3306": true}
		}, "hung watch: shutting-down (db3)", []string{"has not exited", "instead hung act service-kill db3"}},
		{"it is frozen, and systemd would continue it", oneStopped(), func(t fixture) {
			t.running(3).State.Server.Value.Frozen = true
			t.node(3).Sample.At = noon.Add(-time.Minute)
		}, "hung watch: unresponsive (db3)", []string{"kill -CONT 4711", "instead hung act service-stop db3"}},
		{"it is frozen, where nothing would continue it", oneStopped(), func(t fixture) {
			r := t.running(3)
			r.State.Server.Value.Frozen = true
			r.Service = &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.NoInit, Custom: ownCommands}
			t.node(3).Sample.At = noon.Add(-time.Minute)
		}, "hung watch: unresponsive (db3)", []string{"kill -CONT 4711", "instead hung act service-kill db3"}},
		{"its host cannot be read", oneStopped(), func(t fixture) { t.unreadable(3) }, "silent ask words db3 is dead: declare-lost (db3)", []string{"no route to host"}},
		{
			"it was declared lost", oneStopped(), func(t fixture) { t.unreadable(3); t.declare("db3 is dead") },
			"well done: incomplete; without db3. db1 and db2 are Synced",
			[]string{"check it before it takes clients"},
		},
		{"it does not let us in", oneStopped(), func(t fixture) { t.node(3).Failure.Kind = model.FailAccess }, "silent refused: rejected; db3", nil},
		{"no host access", oneStopped(), func(t fixture) { t.Hosts = nil; clear(t.Readings) }, "silent ask way: (db3)", nil},
		{"no host access, and it never wrote alone", oneStopped(), func(t fixture) {
			t.Hosts, t.Readings, t.Choices.Way = nil, nil, map[string]string{"db3:3306": wayIST}
		}, "silent watch: start-by-hand; db3", []string{"never as a bootstrap"}},
		{"its data directory is empty", oneStopped(), func(t fixture) {
			t.Readings["db3:3306"].State.Grastate, t.Readings["db3:3306"].State.Empty = host.Part[*host.Grastate]{}, true
		}, "stopped act start db3: SST", nil},
	} {
		c.change(c.world)
		c.world.Snapshot.At = noon.Add(time.Millisecond)
		expect(t, c.name, c.world.next(), c.begins, c.words...)
	}
}

func TestEverySituationHasAName(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range Situations {
		if s.ID == "" || s.Name == "" || seen[s.ID] {
			t.Errorf("%+v", s)
		}
		seen[s.ID] = true
	}
}

var ownCommands = map[operations.Operation][]string{operations.Kill: {"end-it"}, operations.Start: {"start-it"}}

func TestARejoinEndsWithForgettingTheEviction(t *testing.T) {
	w := newFixture(3)
	w.Snapshot.Findings = []model.Finding{{Rule: "eviction-left", Action: "unevict", Nodes: []string{"db1:3306"}}}
	if m := w.next(); m.Kind != steps.Done {
		t.Errorf("got %s for lists that are empty by now, want the end", signature(m))
	}
	w.status(1, "wsrep_evs_evict_list", "ccc")
	if m := w.next(); m.Order == nil || m.Order.Action != "unevict" {
		t.Errorf("got %s, want unevict", signature(m))
	}
}
