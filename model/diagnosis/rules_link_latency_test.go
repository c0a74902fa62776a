package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/galera"
)

// latencies is wsrep_evs_repl_latency, sampled every second while a peer lost 25% of its packets (MariaDB 10.11, Galera
// 26.4).
var latencies = []string{
	"0.000241848/0.00499613/0.0398475/0.00519882/302", "0.000241848/0.00497181/0.0398475/0.00487227/436",
	"0.000241848/0.0120738/0.651686/0.0574392/588", "0.000241848/0.0154794/0.651686/0.0723408/595",
	"0.000241848/0.0199458/0.651686/0.0864632/603", "0.000241848/0.0228431/0.660294/0.0940918/614",
	"0.000241848/0.0248855/0.660294/0.100116/625", "0.000241848/0.0275775/0.660294/0.103454/646",
	"0.000241848/0.0302752/0.660294/0.108768/665", "0.000241848/0.0327843/0.660294/0.112078/674",
	"0.000241848/0.0331796/0.660294/0.111769/686",
}

func watchLink(rows []string, change func(i int, nodes []*model.Node)) (last *model.Snapshot, first int) {
	d := newDiagnosis(load.Rules)
	first = -1
	for i, row := range rows {
		nodes := []*model.Node{modeltest.Synced("db1", "db1", "db2", "db3"), modeltest.Synced("db2", "db1", "db2", "db3"), modeltest.Synced("db3", "db1", "db2", "db3")}
		for _, n := range nodes {
			n.Sample.Status.EVSReplLatency = row
		}
		if change != nil {
			change(i, nodes)
		}
		last = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: nodes}
		galera.Complete(last)
		d.Next(last)
		if first < 0 && findingOf(last, "latency") != nil {
			first = i
		}
	}
	return last, first
}

func TestLostPacketsAreFoundWhileTheMeanOfTheMinuteIsStillLow(t *testing.T) {
	s, first := watchLink(latencies, nil)
	f := findingOf(s, "latency")
	if f == nil || f.Level != model.LevelWarning {
		t.Fatalf("%+v", f)
	}
	checkTitle(t, "packet loss", f, "")
	if first > 6 { // the loss began with the third row
		t.Errorf("only after %d refreshes", first-2)
	}
	// A console that starts in the middle says the same.
	if late, _ := watchLink(latencies[4:], nil); findingOf(late, "latency") == nil || findingOf(late, "latency").Level != model.LevelWarning {
		t.Errorf("a late console: %+v", late.Findings)
	}
}

// The group waits for a member that was lost, then goes on: no link is bad.
func TestWhatWaitedForALostMemberIsNoBadLink(t *testing.T) {
	rows := []string{"0.001/0.001/0.002/0/100", "0.001/0.001/0.002/0/120", "0.001/0.25/5.1/1/140", "0.001/0.4/5.1/1/155", "0.001/0.5/5.1/1/170", "0.001/0.45/5.1/1/190"}
	s, _ := watchLink(rows, func(i int, nodes []*model.Node) {
		for _, n := range nodes {
			n.Sample.Status.ConfID = model.N(int64(4 + min(i/2, 1)))
		}
	})
	if f := findingOf(s, "latency"); f != nil {
		t.Errorf("%+v", f)
	}
}

func TestTheNodeWhomTheOthersCallLateIsNamed(t *testing.T) {
	s, _ := watchLink(latencies, func(_ int, nodes []*model.Node) {
		nodes[2].Sample.Status.GcommUUID = "ccc"
		nodes[0].Sample.Status.EVSDelayed = "ccc:tcp://10.0.0.3:4567:3"
		nodes[1].Sample.Status.EVSDelayed = "ccc:tcp://10.0.0.3:4567:2"
	})
	f := findingOf(s, "latency")
	if f == nil {
		t.Fatalf("%+v", f)
	}
	checkTitle(t, "packet loss at one node", f, "db3")
}

func TestADistantSiteIsNoBadLink(t *testing.T) {
	var rows []string
	for i := range 12 {
		rows = append(rows, "0.09/0.11/0.2/0.01/"+humanize.Int(int64(100+20*i)))
	}
	s, _ := watchLink(rows, nil)
	if f := findingOf(s, "latency"); f == nil || f.Level != model.LevelNotice || f.Rivals != nil || !LeadOf(s.Findings).AfterState {
		t.Errorf("%+v", s.Findings)
	}
}

func TestANodeThatKeepsFallingOutOfTheGroupIsNamed(t *testing.T) {
	d := newDiagnosis(membership.Rules)
	var s *model.Snapshot
	for i := range 30 {
		nodes := []*model.Node{modeltest.Synced("db1", "db1", "db2", "db3"), modeltest.Synced("db2", "db1", "db2", "db3"), modeltest.Synced("db3", "db1", "db2", "db3")}
		if i/4%2 == 1 {
			nodes = []*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), modeltest.NonPrimary("db3", "db3")}
		}
		for _, n := range nodes {
			n.Listed = i/4%2 == 0 || n.Name != "db3"
		}
		s = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: nodes}
		galera.Complete(s)
		d.Next(s)
	}
	if ids(s) != "warning flapping" {
		t.Fatalf("%s: %s", ids(s), s.Headline.Text)
	}
	checkTitle(t, "one node", &s.Findings[0], "db3 4")
}
