package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestWhatIsWrongAroundALinkThatShowsNoErrorIsFound(t *testing.T) {
	type servers = []*model.Node
	set := func(n *model.Node, name, value string) *model.Node { modeltest.Set(n, name, value); return n }
	semi := func(n *model.Node, status model.Flag) *model.Node {
		n.Sample.Slow.Variables.SemiSync = status
		return n
	}
	parallel := func(release model.Release) *model.Node {
		n := set(linked("db2", "", from("old")), "slave_parallel_threads", "4")
		n.Sample.Server.Release = release
		return n
	}
	denied := func(commands ...string) *model.Node {
		n := linked("db2", "", from("old"))
		n.Sample.Slow.Replication = &model.Replication{Reading: model.Reading{Error: "the account lacks SLAVE MONITOR", Grant: "SLAVE MONITOR"}, Applies: model.Off}
		for _, c := range commands {
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, model.Process{User: model.SystemUser, Command: c})
		}
		return n
	}
	writer := func(name string, links ...model.Source) *model.Node {
		return set(plain(name, links...), "read_only", "OFF")
	}
	unlogged := func() *model.Node { return set(plain("db2", from("db1")), "log_slave_updates", "OFF") }
	for name, c := range map[string]struct {
		nodes servers
		want  string
	}{
		"semi-sync works":                        {servers{semi(plain("db1"), model.On), plain("db2", from("db1"))}, ""},
		"semi-sync fell back":                    {servers{semi(plain("db1"), model.Off), plain("db2", from("db1"))}, "warning semi-sync-off"},
		"a replica is ready for semi-sync":       {servers{plain("db1"), semi(plain("db2", from("db1")), model.Off)}, ""},
		"a member applies in parallel":           {servers{parallel(110803), plain("old")}, "warning link-parallel"},
		"a release in which it may":              {servers{parallel(120101), plain("old")}, ""},
		"links cannot be read":                   {servers{denied()}, "notice links-unread"},
		"the applier is missing besides":         {servers{denied("Slave_IO")}, "warning links-unread"},
		"both threads are there":                 {servers{denied("Slave_IO", "Slave_SQL")}, "notice links-unread"},
		"a filter on the way into a cluster":     {servers{linked("db2", "", filteredSource()), plain("old")}, "notice link-filtered"},
		"a relay logs its own only":              {servers{writer("db1"), unlogged(), plain("db3", from("db2"))}, "warning partial-log"},
		"one of two that follow each other does": {servers{plain("db1", from("db2")), unlogged()}, ""},
		"a relay is writable":                    {servers{writer("db1"), writer("db2", from("db1")), plain("db3", from("db2"))}, "notice replica-writable"},
		"it has taken over from its source":      {servers{plain("db1"), writer("db2", from("db1")), plain("db3", from("db2"))}, ""},
		"the active one of two feeds a third":    {servers{plain("db1", from("db2")), set(unlogged(), "read_only", "OFF"), plain("db3", from("db2"))}, ""},
		"threads that are not used":              {servers{set(parallel(110803), "slave_parallel_mode", "none"), plain("old")}, ""},
		"a ring has one writer":                  {servers{ring("db1", "db3"), circular("db2", "db1"), circular("db3", "db2")}, ""},
	} {
		if got := ids(diagnoseLinks(8, c.nodes...)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
