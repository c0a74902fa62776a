package galera

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// groupRunning returns a Primary Component with the given library versions. A "-" prefix marks a stopped node, "?" an
// unmonitored member.
func groupRunning(versions ...string) *model.Snapshot {
	var members []string
	names := []string{"db1", "db2", "db3", "db4"}
	for i, v := range versions {
		if !strings.HasPrefix(v, "-") {
			members = append(members, names[i])
		}
	}
	s := &model.Snapshot{At: modeltest.Noon}
	for i, v := range versions {
		if v == "?" {
			continue
		}
		n := modeltest.Synced(names[i], members...)
		b := aBuild(strings.TrimPrefix(v, "-"))
		n.Sample.Server.Flavour, n.Sample.Server.Release, n.Sample.Status.ProviderVersion = b.Flavour, b.Release, strings.TrimPrefix(v, "-")
		if strings.HasPrefix(v, "-") {
			n.Link, n.Sample.Status.ClusterStatus = model.LinkDown, model.Disconnected
		}
		s.Nodes = append(s.Nodes, n)
	}
	Complete(s)
	return s
}

func speaking(protocol int64, s *model.Snapshot) *model.Snapshot {
	for _, n := range s.Nodes {
		n.Sample.Status.GroupProtocol = model.N(protocol)
	}
	return s
}

func TestANodeIsComparedWithTheGroupThatIsPrimaryWithoutIt(t *testing.T) {
	for _, c := range []struct {
		Group   *model.Snapshot
		version string // of db1 at its next start
		kind    Compatibility
		says    string
	}{
		{groupRunning("-26.4.20", "26.4.23", "26.4.23"), "26.4.20", Incompatible, "Galera 26.4.20 is older than Galera 26.4.23 on db2 and db3: the group uses newer protocols"},
		{groupRunning("26.4.20", "26.4.23", "26.4.23"), "26.4.20", Incompatible, "aborts when it joins"},
		{groupRunning("-26.4.20", "26.4.23", "26.4.23"), "26.4.23", Compatible, "Galera 26.4.23 supports every protocol of db2"},
		{groupRunning("-26.4.20", "26.4.23", "26.4.20"), "26.4.20", Compatible, "every protocol of db3"},
		{groupRunning("-26.4.20", "26.4.23", "?"), "26.4.20", MaybeIncompatible, "depends on members that do not answer"},
		{groupRunning("26.4.23", "26.4.27", "26.4.27"), "26.4.23", Incompatible, "26.4.27"},
		{groupRunning("26.4.27", "26.4.99", "26.4.99"), "26.4.27", MaybeIncompatible, "26.4.99"},
		{speaking(6, groupRunning("-26.4.23", "26.4.25", "?")), "26.4.23", Incompatible, "26.4.25"},
		{speaking(5, groupRunning("26.4.23", "26.4.25", "26.4.25")), "26.4.23", MaybeIncompatible, "26.4.25"},
		{groupRunning("-26.4.20", "26.4.23"), "", NotCompared, "its version is unknown; the others have Galera 26.4.23 on db2"},
		{groupRunning("-26.4.20", "-26.4.23"), "26.4.20", NotCompared, "no other node is Primary"},
		{groupRunning("-8.0.36", "8.0.42", "8.0.42"), "8.0.36", Incompatible, "PXC 8.0.36 is older than PXC 8.0.42"},
	} {
		got := CompareBuild(c.Group, "db1:3306", aBuild(c.version))
		if got.Kind != c.kind || !strings.Contains(got.Text, c.says) {
			t.Errorf("%s: %d %q, want %d %q", c.version, got.Kind, got.Text, c.kind, c.says)
		}
	}
}

func TestTheLastOldMemberHasNoWayBack(t *testing.T) {
	for _, c := range []struct {
		versions []string
		says     string
	}{
		{[]string{"26.4.20", "26.4.23", "26.4.23"}, "There is no way back"},
		{[]string{"26.4.20", "26.4.23", "26.4.23", "?"}, "THERE MAY BE NO WAY BACK"},
		{[]string{"26.4.20", "26.4.20", "26.4.23"}, ""},
		{[]string{"26.4.23", "26.4.20", "26.4.20"}, ""},
		{[]string{"26.4.20", "26.4.20", "26.4.20"}, ""},
		{[]string{"-26.4.20", "26.4.23", "26.4.23"}, ""},
	} {
		if got := RejoinWarning(groupRunning(c.versions...), "db1:3306"); c.says == "" && got != "" || !strings.HasPrefix(got, c.says) {
			t.Errorf("%v: %q", c.versions, got)
		}
	}
}
