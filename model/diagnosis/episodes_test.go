package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func eventTexts(s *model.Snapshot, kind model.EventKind) []string {
	var out []string
	for _, e := range s.Events {
		if e.Kind == kind {
			out = append(out, e.Text)
		}
	}
	return out
}

func TestAnEpisodeOfFlowControlIsReportedWhenItEnds(t *testing.T) {
	s := diagnosed(nil, 30, func(i int, a, b, c *model.Node) {
		if i >= 5 && i <= 15 && i != 9 { // a second without a pause does not end it
			modeltest.Throttle(0.8, 40, a, b, c)
		}
	})
	want := []string{"flow control ended after 10s: writers paused for 8s, at worst 80% of the time, by db3"}
	if got := eventTexts(s, model.EventFlow); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	i := slices.IndexFunc(s.Events, func(e model.Event) bool { return e.Kind == model.EventFlow })
	if e := s.Events[i]; e.Lasted != 10*time.Second || e.Level != model.LevelWarning || !slices.Equal(e.Nodes, []string{"db3:3306"}) {
		t.Errorf("%+v", e)
	}
	if galera.DescribeTrend(s.Flow.Nodes[0].Trend) != "empty" {
		t.Errorf("the published flow control lacks its trend: %+v", s.Flow)
	}
}

func TestATransferIsReportedWhenItEnds(t *testing.T) {
	s := diagnosed(nil, 30, func(i int, a, _, c *model.Node) {
		if i >= 5 && i < 15 {
			modeltest.Donate(a)
			c.Sample.Status.LocalState = model.N(int64(model.StateJoining))
		}
	})
	want := []string{"IST from db1 to db3 ended after 9s: db3 is Synced"}
	if got := eventTexts(s, model.EventTransfer); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	running := diagnosed(nil, 12, func(i int, a, _, c *model.Node) {
		if i >= 5 {
			modeltest.Donate(a)
			c.Sample.Status.LocalState = model.N(int64(model.StateJoining))
		}
	})
	if len(running.Transfers) != 1 || !running.Transfers[0].Since.Equal(modeltest.HealthyStart.Add(5*time.Second)) {
		t.Errorf("%+v", running.Transfers)
	}
}

func TestChangedSettingsAreReported(t *testing.T) {
	s := diagnosed(nil, 10, func(i int, a, b, _ *model.Node) {
		modeltest.Set(a, "auto_increment_offset", string(rune('1'+i%3))) // follows the group
		if i >= 5 {
			modeltest.Set(b, "wsrep_sst_donor", "db1,")
			options, _ := b.Variable("wsrep_provider_options")
			modeltest.Set(b, "wsrep_provider_options", strings.Replace(options, "gcs.fc_limit = 16", "gcs.fc_limit = 64", 1))
		}
	})
	want := []string{"db2 changed gcs.fc_limit from 16 to 64, wsrep_sst_donor from '' to db1,"}
	if got := eventTexts(s, model.EventConfig); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestAViewIsReportedOnceForAllWhoSeeIt(t *testing.T) {
	s := diagnosed(nil, 3, func(i int, a, b, c *model.Node) {
		if i < 2 {
			return
		}
		for _, n := range []*model.Node{a, b} {
			n.Sample.Status.ClusterSize, n.Sample.Status.ConfID = model.N(2), model.N(27)
		}
		st := &c.Sample.Status
		st.ClusterStatus, st.ClusterSize, st.ConfID, st.LocalState = model.NonPrimary, model.N(3), model.N(28), model.N(int64(model.StateJoining))
	})
	if want := []string{"db1 and db2 see a Primary component of 2, conf_id 27", "db3 joins a component of 3, conf_id 28"}; !slices.Equal(eventTexts(s, model.EventView), want) {
		t.Errorf("%q, not %q", eventTexts(s, model.EventView), want)
	}
}
