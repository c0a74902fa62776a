package nodes

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
)

// replicas returns plain servers: db2 and db3 replicate from db1.
func replicas() actiontest.World {
	w := actiontest.NewWorld()
	for i, n := range w.Nodes {
		s := n.Sample
		s.Server.WsrepOn, s.Server.Provider, s.Status.ClusterStatus = model.Off, "none", model.Disconnected
		s.Server.Hostname, s.Server.Port = n.Name, model.N(3306)
		s.Slow.Variables = &model.Variables{Values: map[string]string{}}
		w.Set(i+1, "server_id", string(rune('1'+i)), "log_bin", "ON", "log_slave_updates", "ON", "slave_parallel_threads", "0")
		s.Slow.Replication = &model.Replication{Position: "0-1-7", Logged: "0-1-7"}
		if i > 0 {
			s.Slow.Replication.Sources = []model.Source{linkFrom("db1")}
		}
	}
	return w
}

func linkFrom(host string) model.Source {
	return model.Source{Host: host, Port: model.N(3306), Receives: model.On, Applies: model.On, GTID: true, GotGTID: "0-1-7", DoneGTID: "0-1-7", User: "repl"}
}

// link returns the only link of a node.
func link(w actiontest.World, node int) *model.Source { return &w.On(node).Slow.Replication.Sources[0] }

// loseSource makes db1 unreachable; its replicas keep trying to connect.
func loseSource(w actiontest.World) {
	w.Silence(1)
	link(w, 2).Receives, link(w, 3).Receives = model.Unknown, model.Unknown
}

// fallBehind removes the last transaction from db2.
func fallBehind(w actiontest.World) {
	w.On(2).Slow.Replication.Logged, link(w, 2).GotGTID, link(w, 2).DoneGTID = "0-1-6", "0-1-6", "0-1-6"
}

func TestAReplicaMovesOnlyWhereItCanGoOn(t *testing.T) {
	for name, c := range map[string]struct {
		change func(actiontest.World)
		reason string // "" if allowed
	}{
		"both live":                    {func(actiontest.World) {}, ""},
		"the source is dead":           {func(w actiontest.World) { loseSource(w) }, ""},
		"a little behind":              {func(w actiontest.World) { fallBehind(w) }, ""},
		"one is missing":               {func(w actiontest.World) { loseSource(w); fallBehind(w) }, "source-behind: db2 0-1-7"},
		"one is only received":         {func(w actiontest.World) { loseSource(w); link(w, 3).GotGTID = "0-1-8" }, "source-behind: db2 0-1-8"},
		"it wrote by itself":           {func(w actiontest.World) { w.On(3).Slow.Replication.Logged = "0-1-7,0-3-8" }, "errant-writes: db2 0-3-8 db3"},
		"no binary log":                {func(w actiontest.World) { w.Set(2, "log_bin", "OFF") }, "no-binlog: log_bin OFF db2"},
		"a log of its own writes only": {func(w actiontest.World) { w.Set(2, "log_slave_updates", "OFF") }, "no-binlog: log_slave_updates OFF db2"},
		"one server_id":                {func(w actiontest.World) { w.Set(2, "server_id", "3") }, "same-server-id: db2 3"},
		"a ring":                       {func(w actiontest.World) { link(w, 2).Host = "db3" }, "ring: db2 db3"},
		"by file and position":         {func(w actiontest.World) { link(w, 3).GTID = false }, "gtid-unusable: position GTID"},
		"another kind":                 {func(w actiontest.World) { w.On(2).Server.Flavour = model.FlavourPlain }, "gtid-unusable: MariaDB MySQL"},
		"a tunnel":                     {func(w actiontest.World) { w.Nodes[1].Address = "127.0.0.1:13306" }, "tunnel: 127.0.0.1:13306"},
		"a load balancer":              {func(w actiontest.World) { w.Nodes[1].Elsewhere = 3 }, "load-balancer: db2:3306"},
		"one is received there and not applied": {func(w actiontest.World) {
			loseSource(w)
			fallBehind(w)
			link(w, 2).GotGTID, link(w, 2).Applies = "0-1-7", model.Off
		}, "source-stopped: db2 0-1-7"},
		"nobody has accepted it": {func(w actiontest.World) {
			w.Silence(2)
			w.Nodes[1].Failure = &model.Failure{Kind: model.FailNotAccepted}
		}, "source-unaccepted: db2"},
		"it is silent": {func(w actiontest.World) { w.Silence(2) }, "source-unreachable: db2"},
		"a member that numbers by itself": {func(w actiontest.World) {
			w.Status(2, "wsrep_cluster_status", "Primary", "wsrep_cluster_size", "1", "wsrep_local_state", "4")
			w.On(2).Server.WsrepOn, w.On(2).Server.Provider = model.On, "galera"
		}, "gtid-unusable: wsrep_gtid_mode db2"},
	} {
		w := replicas()
		c.change(w)
		p := Plan(w.Snapshot, actions.Session{}, "db3", "move-replica", "db2")
		if !actiontest.RefusedFor(p, c.reason) {
			t.Errorf("%s: refused with %q, not %q", name, actiontest.RefusalText(p), c.reason)
		}
	}
}

func TestAMoveNamesTheLinkItIsAbout(t *testing.T) {
	w := replicas()
	w.On(3).Slow.Replication.Sources = append(w.On(3).Slow.Replication.Sources, linkFrom("elsewhere"))
	w.On(3).Slow.Replication.Sources[1].Connection = "it's"
	p := Plan(w.Snapshot, actions.Session{}, "db3", "move-replica", "db2 (connection it's)")
	want := []string{"STOP SLAVE 'it''s'", "CHANGE MASTER 'it''s' TO MASTER_HOST = 'db2', MASTER_PORT = 3306; START SLAVE 'it''s'"}
	got := []string{}
	for _, s := range p.Steps {
		got = append(got, s.Text)
	}
	if !slices.Equal(got, want) || p.Refusal() != "" {
		t.Errorf("%q, %s", got, p.Refusal())
	}
}

func TestAMoveIsOffWhenSomebodyElseMovedTheLink(t *testing.T) {
	w := replicas()
	p := Plan(w.Snapshot, actions.Session{}, "db3", "move-replica", "db2")
	later := w.Later(time.Minute)
	moved := *later.On(3).Slow.Replication
	moved.Sources = []model.Source{linkFrom("db9")}
	later.On(3).Slow.Replication = &moved
	if got := actions.Replan(later.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "link-changed: db9") {
		t.Error(actiontest.RefusalText(got))
	}
}

// The undo depends on how far the move got.
func TestTheUndoOfAMoveLeadsBack(t *testing.T) {
	w := replicas()
	p := Plan(w.Snapshot, actions.Session{}, "db3", "move-replica", "db2")
	for host, want := range map[string]string{"db1": "start-replication", "db2": "move-replica"} {
		later := w.Later(time.Minute)
		moved := *later.On(3).Slow.Replication
		moved.Sources = []model.Source{linkFrom(host)}
		later.On(3).Slow.Replication = &moved
		if undo := actions.Undo(later.Snapshot, actions.Session{}, p); undo == nil || undo.Action != want {
			t.Errorf("at %s: %+v", host, undo)
		}
	}
}

// MariaDB silently skips a gap, and a server restored from a backup has no binary log of the backup's contents.
func TestALogThatBeginsLaterIsNoSource(t *testing.T) {
	at := func(after, first string) *logStart {
		return &logStart{LogStart: db.LogStart{After: gtid.Parse(after), First: gtid.Parse(first)}}
	}
	for name, c := range map[string]struct {
		log       *logStart
		done, now string
		misses    bool
	}{
		"all of it":                   {at("", "0-1-1"), "0-1-7", "0-1-9", false},
		"from the next one":           {at("", "0-1-8"), "0-1-7", "0-1-9", false},
		"rebuilt, and ahead":          {at("", "0-1-9"), "0-1-7", "0-1-9", true},
		"purged":                      {at("0-1-8", "0-1-9"), "0-1-7", "0-1-9", true},
		"purged up to there":          {at("0-1-7", "0-1-8"), "0-1-7", "0-1-9", false},
		"a domain is purged":          {at("0-1-7,5-1-2", ""), "0-1-7", "0-1-9,5-1-2", true},
		"nothing new":                 {at("", ""), "0-1-7", "0-1-7", false},
		"a beginning nobody has seen": {at("", "0-1-1"), "0-1-7,5-1-2", "0-1-9,5-1-4", true},
	} {
		if got := logGap(c.log, gtid.Parse(c.done), gtid.Parse(c.now)); (got != "") != c.misses {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestOnlyTheTransactionThatWasShownIsSkipped(t *testing.T) {
	w := replicas()
	*link(w, 3) = linkFrom("db1")
	link(w, 3).Applies, link(w, 3).SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry '1', end_log_pos 77"}
	p := Plan(w.Snapshot, actions.Session{}, "db3", "skip-transaction", "")
	if p.Refusal() != "" || p.Steps[0].Text != "BEGIN NOT ATOMIC SET default_master_connection = ''; SET GLOBAL sql_slave_skip_counter = 1; START SLAVE; END" {
		t.Fatalf("%q %+v", p.Refusal(), p.Steps)
	}
	later := w.Later(time.Minute)
	next := *later.On(3).Slow.Replication
	next.Sources = slices.Clone(next.Sources)
	next.Sources[0].SQLError.Text = "Duplicate entry '2', end_log_pos 99"
	later.On(3).Slow.Replication = &next
	if got := actions.Replan(later.Snapshot, actions.Session{}, p); !actiontest.RefusedFor(got, "event-changed") {
		t.Errorf("%q", actiontest.RefusalText(got))
	}
}

func TestMySQLSkipsATransactionByItsGTID(t *testing.T) {
	const id = "4e2e5177-fb05-11f1-bcfb-02fc00000001:5"
	w := replicas()
	w.On(3).Server.Flavour, w.On(3).Server.Release = model.FlavourPlain, 90000
	w.Set(3, "gtid_mode", "ON")
	link(w, 3).Applies, link(w, 3).SQLError, link(w, 3).FailedGTID = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry"}, id
	p := Plan(w.Snapshot, actions.Session{}, "db3", "skip-transaction", "")
	if want := "SET gtid_next = '" + id + "'; BEGIN; COMMIT; SET gtid_next = 'AUTOMATIC'; START REPLICA FOR CHANNEL ''"; p.Refusal() != "" || p.Steps[0].Text != want {
		t.Errorf("%q %+v", p.Refusal(), p.Steps)
	}
	link(w, 3).FailedGTID = ""
	if got := Plan(w.Snapshot, actions.Session{}, "db3", "skip-transaction", ""); !actiontest.RefusedFor(got, "gtid-unknown") {
		t.Error(actiontest.RefusalText(got))
	}
}

func TestALinkIntoAClusterMovesToAnotherSourceOutside(t *testing.T) {
	outside := func(name string, links ...model.Source) *model.Node {
		n := *replicas().Nodes[0]
		sample := *n.Sample
		sample.Server.Hostname, sample.Server.UUID = name, name
		sample.Slow.Variables = &model.Variables{Values: map[string]string{"server_id": name, "log_bin": "ON", "log_slave_updates": "ON"}}
		sample.Slow.Replication = &model.Replication{Position: "7-1-9", Logged: "7-1-9", Sources: links}
		n.ID, n.Name, n.Address, n.Sample = name, name, name+":3306", &sample
		return &n
	}
	into := model.Source{Host: "old1", Port: model.N(3306), Receives: model.On, Applies: model.On, GTID: true, GotGTID: "7-1-9", DoneGTID: "5-77-4,7-1-9"}
	from := func(host string) model.Source { l := into; l.Host = host; return l }
	for name, c := range map[string]struct {
		link   model.Source // of the new source
		into   string
		reason string
	}{
		"another replica of its source":     {from("old1"), "7-1-9", ""},
		"one that lacks something":          {from("old9"), "7-1-10", "source-behind: old2 7-1-10"},
		"one that follows the same cluster": {from("db2"), "7-1-9", "cluster-ring: old2 db2"},
	} {
		w := actiontest.Group(model.FlavourMariaDB)
		w.Set(1, "server_id", "77", "gtid_slave_pos", "7-1-9")
		link := into
		link.GotGTID = c.into
		w.On(1).Slow.Replication = &model.Replication{Position: "5-77-4,7-1-9", Logged: "5-77-4,7-1-9", Sources: []model.Source{link}}
		w.Nodes = append(w.Nodes, outside("old1"), outside("old2", c.link))
		if got := Plan(w.Snapshot, actions.Session{}, w.Nodes[0].ID, "move-replica", "old2"); !actiontest.RefusedFor(got, c.reason) {
			t.Errorf("%s: refused with %q, not %q", name, actiontest.RefusalText(got), c.reason)
		}
	}
}

func TestPossibleSourcesAreNamedAsEvidence(t *testing.T) {
	w := replicas()
	w.Silence(1)
	if got := someSource(CaseOf(w.Snapshot, w.Nodes[1], nil)); got.Verdict != actions.Met || !actiontest.Matches(got.Code, got.Evidence, ": db3") {
		t.Errorf("%+v", got)
	}
}
