package splitbrain

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

// withOutsiders returns a group of db1 and db2, with db3 and db4 outside. Their last Primary Component had the given
// members and began a minute ago.
func withOutsiders(last ...string) *model.Snapshot {
	s := snapshotOf(time.Hour, "db1+db2 db3 db4")
	for _, n := range s.Nodes[2:] {
		st := &n.Sample.Status
		st.ClusterStatus, st.ClusterStateUUID, st.LocalStateUUID = model.Disconnected,
			"00000000-0000-0000-0000-000000000000", stateID
		st.LocalState, st.IncomingAddrs, st.ClusterSize = model.N(0), "", model.N(0)
		read := model.Reading{At: s.At}
		rows := make([]model.Member, len(last))
		for i, name := range last {
			rows[i] = model.Member{Name: name, Address: name + ":3306"}
		}
		n.Sample.Slow.Members = &model.Members{Reading: read, Rows: rows}
		n.Sample.Slow.View = &model.GroupView{Reading: read, Age: time.Minute, Known: true}
	}
	return s
}

func TestMembershipTablesRevealWritesOutsideTheGroup(t *testing.T) {
	for name, c := range map[string]struct {
		seen func() *model.Snapshot
		want string
	}{
		"made Primary beside the group": {func() *model.Snapshot { return withOutsiders("db3", "db4") }, "db1+db2|db3+db4"},
		"cut off from the group":        {func() *model.Snapshot { return withOutsiders("db1", "db2", "db3", "db4") }, ""},
		"the group started later": {func() *model.Snapshot {
			s := withOutsiders("db3", "db4")
			s.Nodes[0].Sample.Status.Uptime, s.Nodes[1].Sample.Status.Uptime = model.N(30), model.N(20)
			return s
		}, ""},
		"of another history": {func() *model.Snapshot {
			s := withOutsiders("db3", "db4")
			s.Nodes[2].Sample.Status.LocalStateUUID, s.Nodes[3].Sample.Status.LocalStateUUID = "2", "2"
			return s
		}, ""},
		"a server that does not tell since when": {func() *model.Snapshot {
			s := withOutsiders("db3", "db4")
			s.Nodes[2].Sample.Slow.View.Known, s.Nodes[3].Sample.Slow.View.Known = false, false
			return s
		}, ""},
	} {
		b := New("")
		observe(b, diagnosis.NewDiagnosis(), c.seen())
		if got := describePartings(b, c.seen()); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// A node that has only just left the group may have a stale table.
func TestATableThatWasReadInsideOfTheGroupProvesNothing(t *testing.T) {
	b, d := New(""), diagnosis.NewDiagnosis()
	inside := snapshotOf(time.Hour+time.Second, "db1+db2+db3+db4")
	observe(b, d, inside)
	stale := withOutsiders("db3", "db4")
	observe(b, d, stale)
	if got := describePartings(b, stale); got != "" {
		t.Errorf("told %q", got)
	}
}
