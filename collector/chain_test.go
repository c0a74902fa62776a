package collector

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func relayNode(name string, links ...model.Source) *model.Node {
	n := modeltest.Silent(name)
	n.Link, n.Sample = model.LinkUp, &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB}}
	n.Sample.Slow.Replication = &model.Replication{Sources: links}
	return modeltest.With(n, "log_slave_updates", "ON", "server_id", "2", "read_only", "OFF")
}

func TestTheAgeOfAReplicaIsCountedFromTheOrigin(t *testing.T) {
	type (
		servers = []*model.Node
		change  = func(*model.Source)
	)
	from := func(host string, changes ...change) model.Source {
		l := model.Source{Host: host, Receives: model.On, Applies: model.On, Behind: model.N(0), GTID: true, GotGTID: "0-1-7"}
		for _, c := range changes {
			c(&l)
		}
		return l
	}
	stopped := func(l *model.Source) { l.Receives, l.Behind = model.Off, model.Num{} }
	broken := func(l *model.Source) { l.Applies, l.Behind, l.SQLError.Code = model.Off, model.Num{}, 1062 }
	delayed := func(l *model.Source) { l.Delay = model.N(3600) }
	late := func(s int64, by model.LagMeasure) change {
		return func(l *model.Source) { l.Late, l.LateBy = model.N(s), by }
	}
	edit := func(n *model.Node, do func(*model.Node)) *model.Node {
		do(n)
		return n
	}
	down := func(n *model.Node) { n.Link = model.LinkDown }
	mid := func(changes ...change) *model.Node { return relayNode("mid", from("db1", changes...)) }
	held := func(hold model.Hold) *model.Chain { return &model.Chain{Hold: hold, HeldAt: "mid:3306"} }
	for name, c := range map[string]struct {
		link  model.Source
		above servers
		want  *model.Chain
		lag   model.Num
	}{
		"from the cluster": {from("db1"), nil, nil, model.N(0)},
		"all is well":      {from("mid"), servers{mid()}, &model.Chain{Age: model.N(0)}, model.N(0)},
		"stopped, age known": {
			from("mid"),
			servers{mid(stopped, late(70, model.ByCommit))},
			&model.Chain{Age: model.N(70), Hold: model.HoldStopped, HeldAt: "mid:3306"}, model.N(70),
		},
		"stopped": {from("mid"), servers{mid(stopped)}, held(model.HoldStopped), model.Num{}},
		"broken":  {from("mid"), servers{mid(broken)}, held(model.HoldBroken), model.Num{}},
		"down":    {from("mid"), servers{edit(mid(), down)}, held(model.HoldSilent), model.Num{}},
		"no log":  {from("mid"), servers{modeltest.With(mid(), "log_slave_updates", "OFF")}, held(model.HoldUnlogged), model.Num{}},
		"unread": {
			from("mid"), servers{edit(mid(), func(n *model.Node) { n.Sample.Slow.Replication = nil })}, held(model.HoldUnread), model.Num{},
		},
		"a member without quorum": {
			from("mid"),
			servers{edit(modeltest.Synced("mid", "mid"), func(n *model.Node) { n.Sample.Status.ClusterStatus = "non-Primary" })},
			held(model.HoldCutOff),
			model.Num{},
		},
		"further up": {
			from("low"),
			servers{mid(stopped, late(9, model.ByPosition)), relayNode("low", from("mid"))},
			&model.Chain{Age: model.N(9), AtLeast: true, Hold: model.HoldStopped, HeldAt: "mid:3306"}, model.N(9),
		},
		"a delay above is no lag": {
			from("mid", late(3600, model.ByCommit)),
			servers{mid(delayed, late(3600, model.ByCommit))},
			&model.Chain{Age: model.N(3600), Delay: 3600}, model.N(0),
		},
		"heartbeats add up": {
			from("mid", late(10, model.ByHeartbeat)),
			servers{mid(late(80, model.ByHeartbeat))},
			&model.Chain{Age: model.N(90), Hold: model.HoldLags, HeldAt: "mid:3306"}, model.N(90),
		},
		"its own lag is not blamed on the source": {
			from("mid", late(500, model.ByCommit)), servers{mid(late(8, model.ByCommit))}, &model.Chain{Age: model.N(500)}, model.N(500),
		},
		"a ring of two": {from("mid"), servers{relayNode("mid", from("last", stopped))}, nil, model.N(0)},
		"a ring of three": {
			from("mid"), servers{relayNode("mid", from("top", stopped)), relayNode("top", from("last"))}, held(model.HoldStopped), model.Num{},
		},
		"the active one of two": {
			from("mid"),
			servers{relayNode("mid", from("top", stopped)), modeltest.With(relayNode("top", from("mid")), "read_only", "ON")},
			nil, model.N(0),
		},
		"a source that has taken over": {
			from("mid"),
			servers{edit(relayNode("mid", from("dead", stopped)), func(n *model.Node) { n.Sample.Slow.Replication.Position = "0-2-8" })},
			nil, model.N(0),
		},
	} {
		last := relayNode("last", c.link)
		s := &model.Snapshot{Nodes: append(servers{modeltest.Synced("db1", "db1"), last}, c.above...)}
		l := &last.Links()[0]
		l.Chain = chainOf(s, last, l)
		if (l.Chain == nil) != (c.want == nil) || l.Chain != nil && *l.Chain != *c.want || l.Lag() != c.lag {
			t.Errorf("%s: %+v with a lag of %v, want %+v and %v", name, l.Chain, l.Lag(), c.want, c.lag)
		}
	}
}
