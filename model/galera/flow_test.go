package galera

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// queue makes points a second apart out of pairs of queue and seqno.
func queue(pairs ...int64) []QueuePoint {
	var out []QueuePoint
	for i := 0; i+1 < len(pairs); i += 2 {
		out = append(out, QueuePoint{At: modeltest.HealthyStart.Add(time.Duration(i/2) * time.Second), Queue: pairs[i], Applied: pairs[i+1]})
	}
	return out
}

func TestATrendSaysWhenTheQueueWillBeEmpty(t *testing.T) {
	for name, c := range map[string]struct {
		points          []QueuePoint
		growth, applied model.Real
		frozen          time.Duration
		words           string
	}{
		"nothing known":     {nil, model.Real{}, model.Real{}, 0, ""},
		"one point":         {queue(5, 10), model.Real{}, model.Real{}, 0, ""},
		"empty":             {queue(0, 10, 0, 20), model.R(0), model.R(10), 0, "empty"},
		"shrinking":         {queue(100, 10, 90, 40, 80, 70), model.R(-10), model.R(30), 0, "empty in 8s"},
		"shrinking slowly":  {queue(1000, 10, 985, 40), model.R(-15), model.R(30), 0, "empty in 1m6s"},
		"hardly at all":     {queue(40_000_000, 1, 39_999_999, 2), model.R(-1), model.R(1), 0, "steady"},
		"growing":           {queue(10, 10, 30, 20), model.R(20), model.R(10), 0, "growing"},
		"neither":           {queue(10, 10, 10, 20), model.R(0), model.R(10), 0, "steady"},
		"hovering":          {queue(100, 10, 101, 20), model.R(1), model.R(10), 0, "steady"},
		"hardly shrinking":  {queue(101, 10, 100, 20), model.R(-1), model.R(10), 0, "steady"},
		"frozen":            {queue(0, 10, 5, 10, 7, 10, 9, 10), model.R(3), model.R(0), 2 * time.Second, "growing"},
		"idle is not froze": {queue(0, 10, 0, 10, 0, 10), model.R(0), model.R(0), 0, "empty"},
		"another history":   {queue(900, 5000, 15, 5, 8, 9), model.R(-7), model.R(4), 0, "empty in 2s"},
	} {
		got := TrendOf(c.points)
		if got.Growth != c.growth || got.Applied != c.applied || got.Frozen != c.frozen || DescribeTrend(got) != c.words {
			t.Errorf("%s: %+v %q", name, got, DescribeTrend(got))
		}
	}
}

func TestTheLimitOfAQueueGrowsWithTheRootOfTheMembers(t *testing.T) {
	node := func(members int64, options, interval string) *model.Node {
		n := modeltest.Answering("a", model.Primary, model.StateSynced, "a")
		n.Sample.Status.ClusterSize, n.Sample.Status.FCInterval = model.N(members), interval
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_provider_options": options}}
		return n
	}
	for _, c := range []struct {
		n    *model.Node
		want model.Real
	}{
		{node(3, "gcs.fc_limit = 16", ""), model.R(28)}, // seen on a real server
		{node(1, "gcs.fc_limit = 16", ""), model.R(16)},
		{node(4, "gcs.fc_limit = 100; gcs.fc_single_primary = no", ""), model.R(200)},
		{node(4, "gcs.fc_limit = 100; gcs.fc_single_primary = yes", ""), model.R(100)},
		{node(4, "gcs.fc_limit = 100; gcs.fc_master_slave = yes", ""), model.R(100)},
		{node(3, "gcs.fc_limit = 100", "[ 141, 173 ]"), model.R(173)},
		{node(3, "", ""), model.Real{}},
		{modeltest.Answering("a", model.Primary, model.StateSynced, "a"), model.Real{}},
	} {
		if got := QueueLimit(c.n); got != c.want {
			t.Errorf("%v, not %v", got, c.want)
		}
	}
}

func TestFlowControlOfASnapshotNamesTheBrakeFirst(t *testing.T) {
	nodes := modeltest.Healthy(0)
	modeltest.Throttle(0.5, 3, nodes...)
	nodes[1].Sample.Status.RecvQueue = model.N(40)
	s := &model.Snapshot{Nodes: nodes}
	Complete(s)
	if f := s.Flow; f.Paused != model.R(0.5) || len(f.Nodes) != 3 || f.Nodes[0].ID != "db3:3306" || f.Nodes[0].Brake != model.BrakeAsks ||
		f.Nodes[1].ID != "db2:3306" || f.Nodes[1].Brake != model.BrakeQueue || f.Nodes[2].Brake != "" || len(f.Brakes()) != 2 {
		t.Errorf("%+v", s.Flow)
	}
	data, err := json.Marshal(s)
	if err != nil || !strings.Contains(string(data), `"paused_share":0.5`) {
		t.Errorf("%s %v", data, err)
	}
	outside := &model.Snapshot{Nodes: []*model.Node{modeltest.Answering("a", model.NonPrimary, model.StateInitialized, "a")}}
	Complete(outside)
	if outside.Flow != nil || outside.Flow.Brakes() != nil {
		t.Errorf("outside of a Primary Component: %+v", outside.Flow)
	}
}
