package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestUnevenDelaysAreTheNetworkOnlyIfAllHostsHaveSpareCPU(t *testing.T) {
	for _, c := range []struct {
		name string
		want model.Cause
		host func(*model.Node)
	}{
		{"idle hosts", model.CauseNetwork, func(*model.Node) {}},
		{"a host is not read", model.CauseUndecided, func(n *model.Node) { n.Host = nil }},
		{"a quota on a busy machine", model.CauseUndecided, func(n *model.Node) { n.Host.Throttled = model.R(0.3) }},
	} {
		s := diagnosed(Rules(), 12, func(i int, db1, db2, db3 *model.Node) {
			measured(db1, db2, db3)
			runOn(db3, 20, inCommit, "COMMIT")
			db3.Sample.Status.EVSReplLatency = fmt.Sprint("0.0003/0.2/0.9/0.1/", 50*(i+1))
			c.host(db1)
		})
		f := findingOf(s, "latency")
		if f == nil || f.Cause != c.want {
			t.Fatalf("%s: %+v", c.name, f)
		}
		checkTitle(t, c.name, f, "db3 200")
		if pile := findingOf(s, "clients-pile-up"); (pile != nil) != c.want.Decided() {
			t.Errorf("%s: %+v", c.name, pile)
		}
	}
}

func TestASlowNodeMayLackCPUOnlyIfItsHostDoesNotShowOtherwise(t *testing.T) {
	for name, c := range map[string]struct {
		host  *model.HostUsage
		facts string
	}{
		"no host access":  {nil, "db1 CPU link"},
		"an unread host":  {&model.HostUsage{Reading: model.Reading{Error: "timeout"}}, "db1 CPU link"},
		"a busy host":     {&model.HostUsage{CPU: model.R(0.95)}, "db1 CPU link"},
		"CPU is to spare": {&model.HostUsage{CPU: model.R(0.1)}, "db1 link spare"},
	} {
		f := findingOf(diagnosed(Rules(), 9, func(i int, db1, _, _ *model.Node) {
			db1.Sample.Status.EVSReplLatency = fmt.Sprint("0.05/0.08/0.1/0.01/", 100*(i+1))
			db1.Sample.Took, db1.Host = time.Duration(1+90*(i%2))*time.Millisecond, c.host
		}), "latency")
		if f == nil || f.Grade != model.GradePossible {
			t.Fatalf("%s: %+v", name, f)
		}
		checkTitle(t, name, f, c.facts)
		advised := slices.ContainsFunc(f.Do, func(do string) bool { return strings.Contains(do, "--ssh") })
		if advised != (c.host == nil) {
			t.Errorf("%s: %q", name, f.Do)
		}
	}
}

// A node that gets almost no CPU holds the writers back before its queue can grow, so there is no flow control.
func TestTheCauseIsSoughtOnANodeThatOnlyDelaysMessages(t *testing.T) {
	s := diagnosed(Rules(), 14, func(i int, db1, db2, db3 *model.Node) {
		measured(db1, db2, db3)
		db1.Sample.Status.EVSReplLatency = fmt.Sprint("0.0003/0.08/0.3/0.05/", 100*(i+1))
		noCPU(db3, 0.98)
		db3.Host.Cores, db3.Host.Throttled = model.R(0.04), model.R(0.95)
		db3.Sample.Took = time.Duration(1+90*(i%2)) * time.Millisecond
	})
	f := findingOf(s, "latency")
	if f == nil || f.Cause != model.CauseCores || !slices.Equal(f.Nodes, []string{s.Nodes[2].ID}) {
		t.Errorf("%+v", f)
	}
}

func TestCommitsThatWaitForTheGroupAreNoSignOfASlowDisk(t *testing.T) {
	s := diagnosed(Rules(), 14, func(i int, db1, db2, db3 *model.Node) {
		measured(db1, db2, db3)
		runOn(db3, 20, inCommit, "COMMIT")
		db3.Sample.Status.EVSReplLatency = fmt.Sprint("0.0003/0.1/0.9/0.1/", 50*(i+1))
		db1.Host, db2.Host, db3.Host = nil, nil, nil
		db2.Sample.Took = 90 * time.Millisecond // so the network cannot be shown to be the cause
	})
	if f := findingOf(s, "clients-pile-up"); f != nil && f.Cause == model.CauseDisk {
		t.Errorf("%+v", f)
	}
	if findingOf(s, "latency") == nil {
		t.Errorf("the wait for the group is not reported: %+v", s.Findings)
	}
}

// A member that stands still again and again stalls the commits, and the writer measures no latency meanwhile.
func TestCommitsThatWaitForALateMemberAreNoSignOfASlowDisk(t *testing.T) {
	for _, late := range []bool{false, true} {
		s := diagnosed(Rules(), 14, func(i int, db1, db2, db3 *model.Node) {
			measured(db1, db2, db3)
			runOn(db3, 20, inCommit, "COMMIT")
			busyDisk(db3)
			stuck(db3, 10, 6*time.Second)
			if late && i%4 == 1 {
				db1.Link = model.LinkStale
			}
		})
		if f := findingOf(s, "clients-pile-up"); (f == nil) != late {
			t.Errorf("late=%v: %+v", late, f)
		}
		if f := findingOf(s, "clients-wait"); late && (f == nil || !strings.Contains(f.Title, "db1")) {
			t.Errorf("the late member is not named: %+v", s.Findings)
		}
	}
}
