package diagnosis

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestTroubleThatRepeatsIsAWarningUntilItHasStayedAway(t *testing.T) {
	kinds := map[string]model.TroubleKind{
		"crashed": model.TroubleCrash, "was-cut-off": model.TroubleCutOff, "logs-errors": model.TroubleError,
	}
	for id, kind := range kinds {
		for _, c := range []struct {
			ago  []time.Duration
			want model.Level
		}{
			{[]time.Duration{20}, model.LevelNotice},
			{[]time.Duration{80, 50, 20}, model.LevelWarning},
			{[]time.Duration{380, 350, 320}, model.LevelNotice},
		} {
			s := &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
			for _, ago := range c.ago {
				at := s.At.Add(-ago * time.Second)
				s.Troubles = append(s.Troubles,
					model.Trouble{Node: s.Nodes[0].ID, Kind: kind, At: at, Meaning: "it ran out of memory"})
			}
			galera.Complete(s)
			NewDiagnosis().Next(s)
			if f := findingOf(s, id); f == nil || f.Level != c.want {
				t.Errorf("%s %v: %+v", id, c.ago, f)
			}
		}
	}
}

func TestAnUnusualLineIsANoticeAndOnlyAFloodOrAnErrorIsInTheHeadline(t *testing.T) {
	const line = "Aborted connection 7 to db: 'shop' user: 'app' host: '192.0.2.7' (Too many connections)"
	for _, c := range []struct {
		count   int
		isError bool
		want    model.Level
	}{{4300, false, model.LevelNotice}, {3, false, model.LevelOK}, {1, true, model.LevelNotice}} {
		s := &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
		s.Troubles = []model.Trouble{{
			Node: s.Nodes[0].ID, Kind: model.TroubleUnusual, At: s.At.Add(-5 * time.Second),
			Line: line, Count: c.count, IsError: c.isError,
		}}
		galera.Complete(s)
		NewDiagnosis().Next(s)
		f := findingOf(s, "logs-unusual")
		if f == nil || f.Level != model.LevelNotice || len(f.Marks) == 0 || s.Headline.Level != c.want {
			t.Errorf("%+v: %+v, %+v", c, s.Headline, f)
		}
	}
}

func TestAColdStartWaitsForASecondStallOnlyAfterAFirst(t *testing.T) {
	latency := func(stalls float64) string {
		const messages = 1000
		mean := stalls * 2.5 / messages
		return fmt.Sprintf("0/%g/%g/%g/%g", mean, min(stalls, 1)*2.5, math.Sqrt(mean*2.5-mean*mean), messages+stalls)
	}
	for stalls, want := range []model.Level{model.LevelOK, model.LevelNotice, model.LevelWarning} {
		s := diagnosed(Rules(), 7, func(i int, a, _, _ *model.Node) {
			a.Sample.Status.EVSReplLatency = latency(float64(min(stalls, 1+i/5)))
		})
		if s.Headline.Level != want || s.Pending != (stalls == 1) {
			t.Errorf("%d stalls: %+v, pending: %t", stalls, s.Headline, s.Pending)
		}
	}
}

func TestARestartWithoutALogIsNoAlarm(t *testing.T) {
	s := &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
	for i, n := range s.Nodes {
		n.Sample.Status.Uptime, s.Untraced = model.N(int64(30+9000*i)), append(s.Untraced, n.ID)
	}
	galera.Complete(s)
	NewDiagnosis().Next(s)
	if f := findingOf(s, "restarted"); f == nil || len(f.Nodes) != 1 || s.Headline.Level != model.LevelOK {
		t.Errorf("%+v, %+v", s.Headline, f)
	}
}

func TestSlowReadsKeepTheNetworkFromBeingBlamed(t *testing.T) {
	for took, want := range map[time.Duration]model.Cause{0: model.CauseNetwork, 90: model.CauseUndecided} {
		s := diagnosed(Rules(), 9, func(i int, a, _, _ *model.Node) {
			a.Sample.Status.EVSReplLatency = fmt.Sprint("0.05/0.08/0.1/0.01/", 100*(i+1))
			a.Sample.Took = (1 + took*time.Duration(i%2)) * time.Millisecond
		})
		if f := findingOf(s, "latency"); f == nil || f.Cause != want {
			t.Errorf("%+v", f)
		}
	}
}

func TestTheDelayOfAnEarlierJoinIsNoStall(t *testing.T) {
	s := diagnosed(Rules(), 3, func(_ int, _, _, c *model.Node) {
		c.Sample.Status.EVSReplLatency = "0.000332664/0.0922035/1.00497/0.288643/11" // of a real node that had just joined
	})
	if s.Headline.Level != model.LevelOK || s.Pending {
		t.Errorf("%+v, pending: %t", s.Headline, s.Pending)
	}
}

func TestAGuessQuotesWhatItsNodeHasJustLogged(t *testing.T) {
	const line, meaning = "something new", "a table cannot grow"
	for _, c := range []struct {
		kind           model.TroubleKind
		node           int
		ago            time.Duration
		quoted, titled bool
	}{
		{model.TroubleUnusual, 2, time.Minute, true, false},
		{model.TroubleError, 2, time.Minute, true, true},
		{model.TroubleError, 2, 9 * time.Minute, false, false},
		{model.TroubleError, 1, time.Minute, false, false},
	} {
		d := NewDiagnosis()
		var s *model.Snapshot
		for range 4 {
			s = &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
			silent := s.Nodes[2]
			silent.Link, silent.Listed = model.LinkDown, true
			silent.Failure = &model.Failure{Kind: model.FailTimeout, Mute: true}
			s.Troubles = []model.Trouble{{
				Node: s.Nodes[c.node].ID, Kind: c.kind, At: s.At.Add(-c.ago), Line: line, Meaning: meaning, Count: 1,
			}}
			galera.Complete(s)
			d.Next(s)
		}
		f := findingOf(s, "silent")
		quoted, titled := strings.HasSuffix(f.Evidence[0].Value, line), strings.HasSuffix(f.Title, meaning)
		if quoted != c.quoted || titled != c.titled || f.Grade != model.GradePossible {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}

func TestAClosedPoolAndOurKillsAreFindingsButNotInTheVerdict(t *testing.T) {
	for _, reason := range []string{"Got an error reading communication packets", "KILLED"} {
		s := &model.Snapshot{At: modeltest.HealthyStart, Nodes: modeltest.Healthy(0)}
		s.Troubles = []model.Trouble{{
			Node: s.Nodes[0].ID, Kind: model.TroubleUnusual, At: s.At, Count: 200,
			Line: "Aborted connection 7 to db: 'shop' user: 'app' host: '192.0.2.7' (" + reason + ")",
		}}
		galera.Complete(s)
		NewDiagnosis().Next(s)
		if findingOf(s, "logs-unusual") == nil || s.Headline != headline(s) {
			t.Errorf("%s: want a finding, and only the state in the verdict, got %+v", reason, s.Headline)
		}
	}
}
