package service

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

const groupHistory = "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77"

// machines is a cluster with readings of its hosts.
type machines struct {
	actiontest.World
	hosts    *inventory.Hosts
	readings []*inventory.Reading
	losers   []string
	others   *actions.Others
	declared []string
	copied   bool
}

// newMachines is a healthy group whose servers run.
func newMachines() *machines {
	m := &machines{World: actiontest.Group(model.FlavourMariaDB), hosts: &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}}}
	for i, n := range m.Nodes {
		m.readings = append(m.readings, &inventory.Reading{
			Node: n.ID, At: actiontest.Noon, Flavour: model.FlavourMariaDB,
			Service: &operations.Service{Flavour: model.FlavourMariaDB, Init: operations.Systemd, Unit: "mariadb"},
			State: &host.State{
				Host:     n.Name,
				DataDir:  host.Part[host.DataDir]{Value: host.DataDir{Path: "/var/lib/mysql"}},
				Server:   host.Part[host.Server]{Value: host.Server{Running: true, PID: "71" + string(rune('0'+i))}},
				Grastate: host.Part[*host.Grastate]{Value: &host.Grastate{Position: whileRunning}},
				Options:  host.Part[host.Options]{Value: host.Options{Values: map[string]string{"wsrep_cluster_address": "gcomm://db1,db2,db3", "wsrep_cluster_name": "shop"}}},
				Disk:     host.Part[host.Disk]{Value: host.Disk{Size: 100 << 30, Free: 60 << 30}},
				Data:     host.Part[host.Data]{Value: host.Data{Dir: "/var/lib/mysql", Owner: "mysql:mysql 755", Size: 20 << 30, ParentDisk: host.Disk{Size: 100 << 30, Free: 60 << 30}}},
			},
		})
	}
	return m
}

func (m *machines) state(node int) *host.State { return m.readings[node-1].State }

func (m *machines) grastate(node int) *host.Grastate { return m.state(node).Grastate.Value }

// stop stops a node gracefully at a seqno.
func (m *machines) stop(node int, seqno int64) {
	m.Silence(node)
	m.state(node).Server.Value = host.Server{}
	m.grastate(node).Seqno = seqno
	rest := slices.DeleteFunc(slices.Clone(m.Nodes), func(n *model.Node) bool { return n.Link == model.LinkDown })
	addresses := make([]string, len(rest))
	for i, n := range rest {
		addresses[i] = n.Address
	}
	members := strings.Join(addresses, ",")
	size := string(rune('0' + len(rest)))
	for i, n := range m.Nodes {
		if n.Link != model.LinkDown {
			m.Status(i+1, "wsrep_cluster_size", size, "wsrep_cluster_weight", size, "wsrep_incoming_addresses", members)
		}
	}
}

// longSilent makes a node unresponsive for a minute.
func (m *machines) longSilent(node int) {
	m.Silence(node)
	m.On(node).At = m.At.Add(-time.Minute)
}

// provider sets the version of the Galera library that nodes run.
func (m *machines) provider(version string, nodes ...int) {
	for _, n := range nodes {
		m.Status(n, "wsrep_provider_version", version+"(r1)")
	}
}

// allDown returns a fully stopped cluster that db1 left last.
func allDown() *machines {
	m := newMachines()
	for i, seqno := range []int64{1007, 1003, 1000} {
		m.stop(i+1, seqno)
	}
	m.grastate(1).SafeToBootstrap = true
	return m
}

// plan plans an operation on db1.
func (m *machines) plan(session actions.Session, id string) *actions.Plan {
	galera.Complete(m.Snapshot)
	p := Plan(m.Snapshot, session, actions.HostOrder{
		ID: id, Node: "db1", Hosts: m.hosts, Readings: m.readings, Losers: m.losers, Others: m.others, Copied: m.copied,
	})
	if m.declared != nil {
		if next, err := actions.Declare(m.Snapshot, session, p, m.declared...); err == nil {
			return next
		}
	}
	return p
}

var whileRunning = history.Position{UUID: groupHistory, Seqno: -1}
