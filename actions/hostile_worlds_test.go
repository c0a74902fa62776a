package actions_test

import (
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

// site is three members that each have a link from outside, a replica of db1, and what their hosts show.
type site struct {
	actiontest.World
	readings []*inventory.Reading
}

func newSite() *site {
	s := &site{World: actiontest.Group(model.FlavourMariaDB)}
	for i, n := range s.Nodes {
		s.Set(i+1, "server_id", "1", "log_bin", "ON", "log_slave_updates", "ON", "wsrep_gtid_mode", "ON", "wsrep_gtid_domain_id", "0",
			"read_only", "OFF", "wsrep_sst_donor", "", "max_connections", "100", "gtid_slave_pos", "", "slave_parallel_threads", "0",
			"wsrep_provider_options", "gcs.fc_limit = 16; gcs.fc_factor = 1.0; pc.weight = 1; gcache.size = 1G")
		n.Sample.Slow.Replication = &model.Replication{Position: "0-1-7,5-5-3", Logged: "0-1-7,5-5-3", Sources: []model.Source{link("outside")}}
		n.Rates.Replicated, n.Rates.ReplicatedBps = model.R(0), model.R(0)
		s.readings = append(s.readings, runningHost(n))
	}
	s.addPlain("r1", &model.Replication{Position: "0-1-7", Logged: "0-1-7", Sources: []model.Source{link("db1")}})
	s.addPlain("outside", &model.Replication{Position: "5-5-3", Domain: model.N(5)})
	return s
}

func (s *site) addPlain(name string, replication *model.Replication) {
	n := actiontest.NewWorld().Nodes[0]
	n.ID, n.Name, n.Address = name, name, name+":3306"
	n.Sample.Server.WsrepOn, n.Sample.Server.Provider = model.Off, "none"
	n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"server_id": "9", "read_only": "OFF"}}
	n.Sample.Slow.Replication = replication
	s.Nodes = append(s.Nodes, n)
}

func link(from string) model.Source {
	return model.Source{
		Host: from, Port: model.N(3306), Receives: model.On, Applies: model.On,
		GTID: true, GotGTID: "0-1-7", DoneGTID: "0-1-7",
	}
}

func runningHost(n *model.Node) *inventory.Reading {
	disk := host.Disk{Size: 100 << 30, Free: 60 << 30}
	state := &host.State{Host: n.Name}
	state.DataDir.Value.Path, state.Disk.Value = "/var/lib/mysql", disk
	state.Server.Value = host.Server{Running: true, PID: "710"}
	state.Grastate.Value = &host.Grastate{Position: history.Position{UUID: n.Status().ClusterStateUUID, Seqno: -1}}
	state.Options.Value.Values = map[string]string{"wsrep_cluster_address": "gcomm://db1,db2,db3", "wsrep_cluster_name": "shop"}
	state.Data.Value = host.Data{Dir: "/var/lib/mysql", Owner: "mysql:mysql 755", Size: 1 << 30, ParentDisk: disk}
	service := &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Unit: "mariadb"}
	return &inventory.Reading{
		Node: n.ID, At: actiontest.Noon, Flavour: model.FlavourMariaDB, Service: service,
		State: state,
	}
}

// stop ends the servers of members in order.
func (s *site) stop(members ...int) {
	for _, i := range members {
		s.Silence(i)
		s.readings[i-1].State.Server.Value = host.Server{}
		s.readings[i-1].State.Grastate.Value.Seqno = 1000
	}
	size, addresses := '0', ""
	for _, n := range s.Nodes[:3] {
		if n.Up() {
			size, addresses = size+1, addresses+n.Address+","
		}
	}
	for i, n := range s.Nodes[:3] {
		if n.Up() {
			s.Status(i+1, "wsrep_cluster_size", string(size), "wsrep_cluster_weight", string(size),
				"wsrep_incoming_addresses", addresses[:len(addresses)-1])
		}
	}
}

func (s *site) eachLink(change func(*model.Source)) {
	for _, n := range s.Nodes[:4] {
		for i := range n.Links() {
			change(&n.Links()[i])
		}
	}
}

// complete derives what the collector would.
func (s *site) complete() {
	for _, n := range s.Nodes {
		n.Sample.Slow.Settings = &model.Settings{Rows: map[string]model.Assignment{}}
		for name, value := range n.Sample.Slow.Variables.Values {
			n.Sample.Slow.Settings.Rows[name] = model.Assignment{Value: value}
		}
	}
	galera.Complete(s.Snapshot)
}

// states give each action something to do. A hostile world is laid over each of them.
var states = map[string]func(*site){
	"all is well": func(*site) {},
	"no member is a replica": func(s *site) {
		for _, n := range s.Nodes[:3] {
			n.Sample.Slow.Replication.Sources = nil
		}
	},
	"db2 is stopped": func(s *site) { s.stop(2) },
	"db3 is stopped": func(s *site) { s.stop(3) },
	"db3 was copied to in vain": func(s *site) {
		s.stop(3)
		s.readings[2].State.Leftovers.Value = []string{"sst_in_progress"}
	},
	"db3 has only a copy": func(s *site) {
		s.stop(3)
		state := s.readings[2].State
		state.Empty, state.Grastate.Value.Seqno = true, -1
		state.Hold, state.Flavour = host.HoldFile("mariadb"), model.FlavourMariaDB
		disk, _ := host.ParseDF("Filesystem\n/dev/vda 100 50 50 50% /\n")
		data := &state.Data.Value
		data.Copies, data.CopySizes = []string{earlierCopy}, map[string]int64{earlierCopy: 1}
		data.ParentDisk, state.Disk.Value = disk, disk
	},
	"all are stopped": func(s *site) { s.stop(1, 2, 3) },
	"db3 left last": func(s *site) {
		s.stop(1, 2, 3)
		s.readings[2].State.Grastate.Value.SafeToBootstrap = true
	},
	"quorum is lost": func(s *site) {
		all := s.Nodes
		s.Nodes = all[:3]
		s.LoseQuorum()
		s.Nodes = all
	},
	"db3 hangs": func(s *site) {
		s.Silence(3)
		s.On(3).At = s.At.Add(-time.Minute)
	},
	"db3 was evicted": func(s *site) { s.Status(1, "wsrep_evs_evict_list", "a1b2c3d4-0003") },
	"db3 is drained":  func(s *site) { s.Set(3, "wsrep_reject_queries", "ALL") },
	"db3 is desynced": func(s *site) {
		s.Set(3, "wsrep_desync", "ON")
		s.Status(3, "wsrep_local_state", "2", "wsrep_desync_count", "1")
	},
	"links are stopped": func(s *site) {
		s.Set(4, "read_only", "ON")
		s.eachLink(func(l *model.Source) { l.Receives, l.Applies = model.Off, model.Off })
	},
	"links have failed": func(s *site) {
		s.eachLink(func(l *model.Source) {
			l.Applies, l.SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry"}
		})
	},
}

const earlierCopy = "/var/lib/mysql.galeratop-20260102T030405Z"

func giveUpDB3(s *site) {
	s.Partings = []model.Parting{{Known: model.PartingSeen, Sides: []model.PartedSide{
		{Nodes: []string{"db1", "db2"}, Kept: model.KeptByChoice},
		{Nodes: []string{"db3"}, GivenUp: true},
	}}}
}

// onlyDB1Serves are ways in which db1 becomes the last node that takes writes.
var onlyDB1Serves = map[string]func(*site){
	"the others are stopped": func(s *site) { s.stop(2, 3) },
	"the others have other settings": func(s *site) {
		s.Set(2, "read_only", "ON")
		s.Set(3, "wsrep_reject_queries", "ALL")
	},
	"the others have other rows": func(s *site) {
		giveUpDB3(s)
		s.Partings[0].Sides[0].Nodes, s.Partings[0].Sides[1].Nodes = []string{"db1"}, []string{"db2", "db3"}
	},
}

const planted = "planted"

// hostileNames try to end the literal or the word that they are put into.
var hostileNames = []string{`a'; SET @planted = 1; -- `, `a\'; SET @planted = 1; -- `, "a`; planted #", `a"; planted; "`, `$(planted)`}

func rename(s *site, name string) {
	s.eachLink(func(l *model.Source) { l.Connection = name })
	for i, n := range s.Nodes {
		n.Sample.Server.NodeName, n.Sample.Server.Hostname = name, name
		if i < len(s.readings) {
			s.readings[i].State.DataDir.Value.Path, s.readings[i].State.Data.Value.Dir = "/srv/"+name, "/srv/"+name
		}
	}
}
