package topology

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func names(count int) (all []string) {
	for i := range count {
		all = append(all, fmt.Sprintf("db%d", i+1))
	}
	return all
}

// component returns Synced nodes that see one another and the others, where "" is an arbitrator.
func component(own []string, others ...string) (nodes []*model.Node) {
	for _, name := range own {
		n := modeltest.Synced(name, slices.Concat(own, others)...)
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"max_connections": "200"}}
		s := &n.Sample.Status
		s.FCInterval, s.RecvQueue, s.ThreadsConnected, s.LastCommitted = "[ 14, 28 ]", model.N(0), model.N(40), model.N(5000)
		n.Rates.Replicated, n.Rates.FCSent, n.Rates.Paused = model.R(50), model.R(0), model.R(0)
		nodes = append(nodes, n)
	}
	return nodes
}

func cutOff(name string) *model.Node {
	n := component([]string{name})[0]
	n.Sample.Status.ClusterStatus, n.Sample.Status.LocalState, n.Rates.Replicated = model.NonPrimary, model.N(0), model.R(0)
	return n
}

func refused(name string) *model.Node {
	n := modeltest.Silent(name)
	n.Failure = &model.Failure{Kind: model.FailRefused, Since: modeltest.Noon.Add(-27 * time.Second)}
	return n
}

func pausing(n *model.Node) {
	n.Sample.Status.FCRequested, n.Sample.Status.FCActive, n.Sample.Status.RecvQueue = model.On, model.On, model.N(30)
	n.Rates.FCSent, n.Rates.Paused = model.R(3), model.R(0.5)
}

func server(name string) *model.Node {
	n := &model.Node{ID: name + ":3306", Name: name, Address: name + ":3306", Link: model.LinkUp, Sample: &model.Sample{}}
	n.Sample.Server.WsrepOn, n.Sample.Status.ThreadsConnected = model.Off, model.N(7)
	n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"max_connections": "100"}}
	n.Sample.Slow.Replication = &model.Replication{}
	return n
}

func fed(n *model.Node, source string, behind int64) *model.Node {
	link := model.Source{Host: source, Port: model.N(3306), Receives: model.On, Applies: model.On, Behind: model.N(behind)}
	n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{link}}
	return n
}

func snapshot(nodes ...[]*model.Node) *model.Snapshot {
	s := &model.Snapshot{At: modeltest.Noon, Interval: time.Second, Cluster: "shop", Nodes: slices.Concat(nodes...)}
	modeltest.MarkListed(s)
	galera.Complete(s)
	return s
}

func envOf(snaps ...*model.Snapshot) *console.Env {
	e := &console.Env{Kit: draw.Kit{St: &draw.Styles{}, G: draw.Unicode}, Memory: console.NewMemory(60, false)}
	for _, s := range snaps {
		e.Snap = s
		e.Hist.Add(s)
	}
	return e
}

func healthy(n int) func() *model.Snapshot {
	return func() *model.Snapshot { return snapshot(component(names(n))) }
}

var scenes = map[string]func() *model.Snapshot{
	"balanced": balanced, "balanced, nine": balancedNine, "balanced, many": balancedMany, "balancers disagree": disagreeing,
	"balancer silent": silentBalancer, "balanced, failback": failback, "balanced, no node": noNodeLeft,
	"balanced, split brain": balancedSplit,
	"calm":                  healthy(3), "nine": healthy(9), "thirty": healthy(30),
	"hundred in trouble": func() *model.Snapshot {
		nodes := component(names(98), "db99")
		pausing(nodes[56])
		nodes[70].Sample.Status.ThreadsConnected = model.N(199)
		return snapshot(nodes, []*model.Node{refused("db99"), refused("db100")})
	},
	"pausing": func() *model.Snapshot {
		nodes := component(names(4), "")
		pausing(nodes[2])
		return snapshot(nodes)
	},
	"cut": func() *model.Snapshot {
		nodes := component([]string{"db1", "db2", "db4"}, "db6")
		nodes[2].Link, nodes[2].Age = model.LinkStale, 13*time.Second
		return snapshot(nodes, []*model.Node{cutOff("db3"), refused("db5")})
	},
	"split brain": func() *model.Snapshot {
		other := component([]string{"db3"})
		nodes := component(names(2))
		for _, n := range nodes {
			n.Sample.Status.ClusterStateUUID = "3fa2b1c4-0000"
		}
		other[0].Sample.Status.ClusterStateUUID, other[0].Sample.Status.LastCommitted = "9d04e7aa-0000", model.N(12)
		s := snapshot(nodes, other)
		sides := []model.PartedSide{{Nodes: s.Components[0].Nodes}, {Nodes: []string{other[0].ID}}}
		s.Partings = []model.Parting{{Fork: model.N(4800), Sides: sides}}
		return s
	},
	"scattered": func() *model.Snapshot {
		var nodes []*model.Node
		for _, name := range names(9) {
			nodes = append(nodes, cutOff(name))
		}
		return snapshot(nodes)
	},
	"transfer": func() *model.Snapshot {
		nodes := component(names(2), "db3")
		nodes[0].Sample.Status.LocalState = model.N(int64(model.StateDonor))
		s := snapshot(nodes, []*model.Node{refused("db3")})
		s.Transfers = []model.Transfer{{
			Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: "SST", Progress: model.R(41),
			Since: s.At.Add(-time.Minute), Why: "the gap is larger than any gcache",
		}}
		return s
	},
	"segments": func() *model.Snapshot {
		nodes := component(names(6), "")
		for i, n := range nodes {
			n.Sample.Status.Segment = model.N(int64(i / 3))
		}
		return snapshot(nodes)
	},
	"links": func() *model.Snapshot {
		nodes := component(names(3))
		fed(nodes[0], "old", 2)
		broken := fed(server("backup"), "db3", 0)
		broken.Links()[0].Applies, broken.Links()[0].SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry"}
		return snapshot(nodes, []*model.Node{server("old"), fed(server("report1"), "db2", 0), fed(server("report2"), "db2", 4), broken})
	},
	"two clusters": func() *model.Snapshot {
		east, west := component(names(2)), component([]string{"west1", "west2"})
		for i := range east {
			modeltest.Set(east[i], "wsrep_cluster_name", "shop")
			modeltest.Set(west[i], "wsrep_cluster_name", "west")
			east[i].Sample.Server.ClusterName, west[i].Sample.Server.ClusterName = "shop", "west"
		}
		fed(west[0], "db2", 1)
		return snapshot(east, west)
	},
	"no Galera": func() *model.Snapshot {
		return snapshot([]*model.Node{server("main"), fed(server("relay"), "main", 1), fed(server("leaf"), "relay", 3)})
	},
}
