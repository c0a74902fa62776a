package judge_test

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

func TestEachPlaceIsToldApart(t *testing.T) {
	away := func(n *model.Node) { n.Link, n.Listed = model.LinkDown, false }
	for want, change := range map[model.Place]func(n, a, b *model.Node){
		model.Serving: func(_, _, _ *model.Node) {},
		model.Joining: func(n, _, _ *model.Node) { n.Sample.Status.LocalState = model.N(int64(model.StateJoined)) },
		model.Closed:  func(n, _, _ *model.Node) { modeltest.Set(n, "wsrep_reject_queries", "ALL") },
		model.Silent:  func(n, _, _ *model.Node) { n.Link = model.LinkStale },
		model.Dropped: func(n, a, _ *model.Node) { n.Listed, a.Sample.Status.ConfID = false, model.N(99) },
		model.Evicted: func(n, a, _ *model.Node) {
			n.Listed, n.Sample.Status.GcommUUID, a.Sample.Status.EVSEvictList = false, "4711", "4711"
		},
		model.Outside:      func(n, _, _ *model.Node) { n.Sample.Status.ClusterStatus = "non-Primary" },
		model.Stopped:      func(n, _, _ *model.Node) { away(n); n.Found.StoppedCleanly = true },
		model.Gone:         func(n, _, _ *model.Node) { away(n) },
		model.UnknownPlace: func(n, a, b *model.Node) { away(n); away(a); away(b) },
	} {
		var standings judge.Standings
		var first *model.Node
		for second := range 3 {
			nodes := modeltest.Healthy(second)
			first = nodes[0]
			change(nodes[0], nodes[1], nodes[2])
			standings.Note(&model.Snapshot{At: time.Unix(int64(second), 0), Nodes: nodes})
		}
		if got := judge.StandingOf(first); got.Place != want || got.Since.Unix() != 0 || got.Reason == "" {
			t.Errorf("want %s since the first snapshot, got %+v", want, got)
		}
	}
}

func TestAnEvictedServerStaysEvictedUntilItIsRestarted(t *testing.T) {
	var standings judge.Standings
	for second, now := range []struct {
		id, status string
		uptime     int64
		want       model.Place
	}{
		{"4711", "non-Primary", 100, model.Evicted},
		{"", model.Disconnected, 101, model.Evicted},
		{"", model.Disconnected, 1, model.Outside},
	} {
		nodes, at := modeltest.Healthy(second), time.Unix(int64(second), 0)
		n, status := nodes[0], &nodes[0].Sample.Status
		n.Listed, n.Sample.At, nodes[1].Sample.Status.EVSEvictList = false, at, "4711"
		status.GcommUUID, status.ClusterStatus, status.Uptime = now.id, now.status, model.N(now.uptime)
		standings.Note(&model.Snapshot{At: at, Nodes: nodes})
		if got := judge.StandingOf(n).Place; got != now.want {
			t.Errorf("after %d s: want %s, got %s", second, now.want, got)
		}
	}
}
