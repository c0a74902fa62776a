package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAnEvictionIsNamedBySQLAlone(t *testing.T) {
	for _, c := range []struct {
		name, status, instance string
		named, proven          bool
	}{
		{"its ID is listed", model.NonPrimary, "ccc", true, true},
		{"it has dropped its ID", model.Disconnected, "", true, false},
		{"it has a new ID", model.NonPrimary, "ddd", false, false},
	} {
		a, b := modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")
		a.Sample.Status.EVSEvictList, b.Sample.Status.EVSEvictList = "bbb,ccc", "bbb,ccc"
		out := modeltest.NonPrimary("db3", "db3")
		out.Sample.Status.ClusterStatus, out.Sample.Status.GcommUUID = c.status, c.instance
		f := &diagnoseGroup(5, a, b, out).Findings[0]
		named := slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool {
			return e.Variable == "wsrep_evs_evict_list"
		})
		if proven := named && f.Rivals == nil; named != c.named || proven != c.proven {
			t.Errorf("%s: %+v", c.name, f)
		}
		checkTitle(t, "an eviction, and "+c.name, f, "db3")
	}
}

func TestAnEvictionFromBeforeTheServersStartIsNotBlamed(t *testing.T) {
	const id = "48a25e3e-04b7-11f2-a6f0-c77e924ccc7b" // a real server made it at this time
	made := time.Date(2026, 12, 31, 1, 12, 44, 0, time.UTC)
	for age, want := range map[time.Duration]bool{time.Minute: true, -time.Minute: false} {
		a, b := modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")
		a.Sample.Status.EVSEvictList, b.Sample.Status.EVSEvictList = id, id
		out := modeltest.NonPrimary("db3", "db3")
		out.Sample.Status.ClusterStatus, out.Sample.Status.GcommUUID = model.Disconnected, ""
		out.Sample.At, out.Sample.Status.Uptime = modeltest.Noon, model.N(600)
		out.Sample.Slow.Clock = &model.Clock{Server: made.Add(600*time.Second - age)}
		out.Sample.Slow.Clock.At = out.Sample.At
		if f := findingOf(diagnoseGroup(5, a, b, out), "disconnected"); f == nil || (f.Rivals != nil) != want {
			t.Errorf("started %s before the ID: %+v", age, f)
		}
	}
}

func TestANodeThatWasVotedOutIsNamedWithWhatDiffers(t *testing.T) {
	out := modeltest.Answering("db3", model.Disconnected, model.StateInconsistent)
	out.Sample.Status.StateComment = "Inconsistent"
	out.Exit = &model.Exit{Reason: model.ExitOutvoted, Line: "by consensus"}
	o := model.Outage{
		Node: out.ID, State: model.OutageStuck, Cause: "outvoted", Witness: "db3",
		Line: "Column 2 of table", Difference: "the definition of a table differs",
	}
	nodes := []*model.Node{modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2"), out}
	f := findingOf(diagnoseHosts(model.Snapshot{Nodes: nodes, Outages: []model.Outage{o}}), "evicted")
	if f == nil || f.Evidence[0].Value != o.Line {
		t.Fatalf("%+v", f)
	}
	checkTitle(t, "a column's type", f, "db3 definition")
}

func TestAListOfEvictionsThatKeepsNobodyOutIsToBeCleared(t *testing.T) {
	for _, c := range []struct {
		name, instance string
		isBack, want   bool
	}{
		{"it is back under a new ID", "ddd", true, true},
		{"it has not noticed its eviction", "ccc", true, false},
		{"it is outside", "ccc", false, false},
		{"the ID of the absent node is unknown", "", false, false},
		{"the absent node has another ID", "ddd", false, true},
	} {
		members, third := []string{"db1", "db2"}, modeltest.NonPrimary("db3", "db3")
		if c.isBack {
			members = append(members, "db3")
			third = modeltest.Synced("db3", members...)
		}
		a, b := modeltest.Synced("db1", members...), modeltest.Synced("db2", members...)
		a.Sample.Status.EVSEvictList, b.Sample.Status.EVSEvictList = "ccc", "ccc"
		third.Sample.Status.GcommUUID = c.instance
		f := findingOf(diagnoseGroup(1, a, b, third), "eviction-left")
		if got := f != nil && f.Action == model.Unevict && f.Level == model.LevelWarning; got != c.want {
			t.Errorf("%s: got %+v, want a warning: %t", c.name, f, c.want)
		}
	}
}

func TestAnEvictionIsAdvisedOnlyWhileTheMemberStallsTheGroup(t *testing.T) {
	for seconds, want := range map[int]model.Level{24: model.LevelCritical, 25: model.LevelWarning} {
		s := diagnosed(Rules(), seconds, func(i int, a, b, c *model.Node) { pauses(min(i, 18), a, b, c) })
		f := findingOf(s, "unsteady-member")
		if f == nil || f.Level != want || (f.Action == model.Evict) != (want == model.LevelCritical) {
			t.Errorf("after %d s: got %+v, want %s", seconds, f, want)
		}
	}
	s := diagnosed(Rules(), 56, func(i int, a, b, c *model.Node) {
		c.Sample.Status.Uptime = model.N(9000)
		if i >= 35 {
			away(a, b, c, i-34)
		} else if i%10 >= 5 {
			away(a, b, c, i%10-4)
		}
	})
	if f := findingOf(s, "unsteady-member"); f != nil {
		t.Errorf("got %+v, want nothing about a node that has stayed outside", f)
	}
}
