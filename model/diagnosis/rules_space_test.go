package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

func logsEverything(n *model.Node) {
	for name, value := range map[string]string{
		"datadir": "/srv/db/", "log_output": "FILE", "general_log": "ON", "general_log_file": "db2.log",
		"slow_query_log": "OFF", "slow_query_log_file": "db2-slow.log",
	} {
		modeltest.Set(n, name, value)
	}
}

func fullDB2(nodes []*model.Node) model.Snapshot {
	return model.Snapshot{Nodes: nodes, FullDisks: []model.FullDisk{{Node: "db2:3306", Total: 1 << 30}}}
}

func TestOnlyALogThatTakesTheRoomIsToBeEmptied(t *testing.T) {
	for largest, emptied := range map[string]string{
		"db2.log 900 MiB":                        "/srv/db/db2.log",
		"ibdata1 500 MiB, db2.log 400 MiB":       "/srv/db/db2.log",
		"":                                       "/srv/db/db2.log",
		"db2.err 900 MiB":                        "db2.err",
		"shop/orders.ibd 900 MiB":                "",
		"tc.log 900 MiB":                         "",
		"ib_logfile0 500 MiB, olddb2.log 90 MiB": "",
	} {
		nodes := modeltest.Healthy(0)
		logsEverything(nodes[1])
		nodes[1].Found.Largest = largest
		f := findingOf(diagnoseHosts(fullDB2(nodes)), "no-room")
		if f == nil || !strings.Contains(fmt.Sprint(f.Evidence), largest) {
			t.Fatalf("%q is not in the evidence of %+v", largest, f)
		}
		if empties := strings.Contains(f.Do[0], "truncate"); empties != (emptied != "") ||
			!strings.Contains(f.Do[0], emptied) {
			t.Errorf("with %q, want %q emptied, got %q", largest, emptied, f.Do)
		}
	}
}

func TestWithoutHostAccessALogThatIsOnIsNamed(t *testing.T) {
	s := withFound(func(n *model.Node) {
		logsEverything(n)
		n.Found.Disks = []model.ResourceLimit{{
			Of: model.Room, Used: 1 << 30, Most: 1 << 30,
			In: model.Dir{Variable: "datadir"},
		}}
	})
	named := fmt.Sprint(findingOf(s, "running-out").Evidence)
	if !strings.Contains(named, "/srv/db/db2.log") || strings.Contains(named, "db2-slow.log") {
		t.Errorf("want only the general log, got %s", named)
	}
	if !judge.DiskFull(s, s.Nodes[1]) {
		t.Error("the judge does not take the server's word for a full disk")
	}
}

func TestNoStartIsAdvisedOnAFullDisk(t *testing.T) {
	full := diagnoseHosts(fullDB2(modeltest.Healthy(0)))
	for _, effect := range []model.Effect{model.EffectStart, model.EffectRestart, model.EffectRebuild} {
		for node, refused := range map[string]bool{"db2:3306": true, "db3:3306": false} {
			step := &model.DraftStep{Step: model.Step{Effect: effect, Nodes: []string{node}}}
			if objection := judge.Advice(full, step, judge.Threads{}); (objection != nil) != refused {
				t.Errorf("%s of %s: want refused %v, got %v", effect, node, refused, objection)
			}
		}
	}
}

func TestANodeThatIsDownOnAFullDiskIsNotToBeStarted(t *testing.T) {
	nodes := modeltest.Healthy(0)
	nodes[1] = failing("db2", model.LinkDown, model.FailRefused, time.Minute)
	for _, n := range []*model.Node{nodes[0], nodes[2]} {
		n.Sample.Status.IncomingAddrs, n.Sample.Status.ClusterSize = "db1:3306,db3:3306", model.N(2)
	}
	s := diagnoseHosts(fullDB2(nodes))
	objection := judge.Cure(s, "db2:3306", model.EffectStart, "", "")
	if f := findingOf(s, "silent"); f == nil || objection == "" || !slices.Contains(f.Do, objection) {
		t.Errorf("want the objection %q in %+v", objection, f)
	}
}
