package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestAReplicaThatGetsTheSameOverTwoLinksIsNamed(t *testing.T) {
	second := from("db2")
	second.Connection = "through"
	for name, c := range map[string]struct {
		logs, ignores string
		links         []model.Source
		want          string
	}{
		"directly and through another replica": {"ON", "OFF", []model.Source{from("db1"), second}, "critical writes-twice"},
		"duplicates are left out":              {"ON", "ON", []model.Source{from("db1"), second}, ""},
		"the other one logs its own only":      {"OFF", "OFF", []model.Source{from("db1"), second}, ""},
		"only through another replica":         {"ON", "OFF", []model.Source{second}, ""},
	} {
		between := modeltest.With(plain("db2", from("db1")), "server_id", "2", "read_only", "ON", "log_slave_updates", c.logs)
		last := modeltest.With(plain("db3", c.links...), "server_id", "3", "read_only", "ON", "gtid_ignore_duplicates", c.ignores)
		if s := diagnoseLinks(4, plain("db1"), between, last); ids(s) != c.want {
			t.Errorf("%s: %s", name, ids(s))
		}
	}
}

func TestAnOldSourceThatIsBackIsNamed(t *testing.T) {
	maria := func(name, logged, readOnly string, links ...model.Source) *model.Node {
		n := plain(name, links...)
		modeltest.Set(n, "read_only", readOnly)
		n.Sample.Slow.Replication.Logged = logged
		return n
	}
	mysql := func(name, position string) *model.Node {
		n := onMySQL(name)
		modeltest.Set(n, "read_only", "OFF")
		n.Sample.Slow.Replication.Position = position
		return n
	}
	follower := maria("db3", "", "ON", from("db2"))
	for name, c := range map[string]struct {
		nodes []*model.Node
		want  string
	}{
		"as it was, and writable":              {[]*model.Node{maria("db1", "0-1-7", "OFF"), maria("db2", "0-1-7,0-2-9", "OFF"), follower}, "warning source-returned"},
		"as it was, and read-only":             {[]*model.Node{maria("db1", "0-1-7", "ON"), maria("db2", "0-1-7,0-2-9", "OFF"), follower}, ""},
		"both were written":                    {[]*model.Node{maria("db1", "0-1-8", "OFF"), maria("db2", "0-1-7,0-2-9", "OFF"), follower}, "critical source-returned"},
		"both were written, nobody follows":    {[]*model.Node{maria("db1", "0-1-8", "OFF"), maria("db2", "0-1-7,0-2-9", "OFF")}, "warning source-returned"},
		"nothing was written since":            {[]*model.Node{maria("db1", "0-1-7", "OFF"), maria("db2", "0-1-7", "OFF"), follower}, ""},
		"they have changed places before":      {[]*model.Node{maria("db1", "0-2-5,0-1-8", "OFF"), maria("db2", "0-1-7,0-2-9", "OFF")}, "warning source-returned"},
		"they never had to do with each other": {[]*model.Node{maria("db1", "0-1-8", "OFF"), maria("db2", "0-2-9", "OFF")}, ""},
		"MySQL servers":                        {[]*model.Node{mysql("db1", "db1:1-8"), mysql("db2", "db1:1-7,db2:1")}, "warning source-returned"},
		"it follows again":                     {[]*model.Node{maria("db1", "0-1-7", "ON", from("db2")), maria("db2", "0-1-7,0-2-9", "OFF")}, ""},
	} {
		if s := diagnoseLinks(4, c.nodes...); ids(s) != c.want {
			t.Errorf("%s: %s", name, ids(s))
		}
	}
}

func TestARingWithTwoWritersIsNamedOnce(t *testing.T) {
	writer := func(name, of string) *model.Node {
		return modeltest.With(circular(name, of), "read_only", "OFF", "auto_increment_increment", "1")
	}
	if s := diagnoseLinks(4, writer("db1", "db2"), writer("db2", "db1")); ids(s) != "notice ring-writable" || !strings.Contains(s.Findings[0].Why, "the same auto-increment values") {
		t.Errorf("%s: %+v", ids(s), s.Findings)
	}
	if s := diagnoseLinks(4, writer("db1", "db2"), modeltest.With(circular("db2", "db1"), "read_only", "ON")); ids(s) != "" {
		t.Errorf("with one writer: %s", ids(s))
	}
}

// MySQL counts what a filter leaves out as applied.
func TestAReplicaWithAFilterTakesOverFromNobody(t *testing.T) {
	dead, lost := modeltest.Silent("db1"), cannotConnect(2003, "Can't connect")
	part := lost
	part.Filtered, part.Filters, part.GotGTID, part.DoneGTID = true, "Replicate_Do_DB=shop", "0-1-9", "0-1-9"
	s := diagnoseLinks(4, dead, logs(plain("db2", part), "0-1-9"), logs(plain("db3", lost), "0-1-7"))
	if findingOf(s, "link-filtered") == nil {
		t.Error("the filter is not named")
	}
	for _, f := range s.Findings {
		if f.Action == "move-replica" || strings.Contains(strings.Join(f.Do, " "), "make db2 the new source") {
			t.Errorf("%s: %q", f.Title, f.Do)
		}
	}
}

// After a restart MySQL tells only what it has received since.
func TestWhatWasAppliedCountsAsReceived(t *testing.T) {
	const id = "4e2e5177-fb05-11f1-bcfb-02fc00000001:"
	got := func(received, applied string) model.Source {
		l := cannotConnect(2003, "Can't connect")
		l.GotGTID, l.DoneGTID = id+received, id+applied
		return l
	}
	for _, nodes := range [][]*model.Node{
		{gone(onMySQL("db1")), onMySQL("db2", got("101-200", "1-200")), onMySQL("db3", got("1-150", "1-150"))},
		{gone(onMySQL("db1")), onMySQL("db3", got("1-150", "1-150")), onMySQL("db2", got("101-200", "1-200"))},
	} {
		s := diagnoseLinks(6, nodes...)
		if f := findingOf(s, "source-silent"); f == nil || !strings.Contains(strings.Join(f.Do, " "), "make db2 the new source") {
			t.Errorf("%s: %+v", ids(s), f)
		}
	}
}
