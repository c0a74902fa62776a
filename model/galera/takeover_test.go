package galera

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// The positions are those of a real cluster whose second node replicated from outside and died.
func TestATakeoverResumesAtTheClustersPosition(t *testing.T) {
	member := func(name, logged, done string) *model.Node {
		n := modeltest.Synced(name, "db1", "db2", "db3")
		n.Sample.Server.Flavour = model.FlavourMariaDB
		n.Sample.Slow.Replication = &model.Replication{Position: logged, Sources: []model.Source{{Host: "old", Port: model.N(3306), GTID: true, DoneGTID: done}}}
		return n
	}
	source := func(position string, domain int64) *model.Node {
		n := modeltest.Silent("old")
		n.Link, n.Sample = model.LinkUp, &model.Sample{}
		n.Sample.Slow.Replication = &model.Replication{Position: position, Domain: model.N(domain)}
		return n
	}
	prepared := func(logged, from string) *model.Node {
		return modeltest.With(member("db3", logged, "0-10-7"), "gtid_slave_pos", from)
	}
	died := member("db2", "", "0-1-9,7-1-730")
	died.Link, died.Sample.Slow.Replication.Sources[0].GotGTID = model.LinkDown, "7-1-731"
	for name, c := range map[string]struct {
		nodes     []*model.Node
		want, why string
	}{
		"prepared where it all began":             {[]*model.Node{prepared("0-10-7,7-1-732", "0-1-9,7-1-1"), source("0-1-9,7-1-8006", 7)}, "0-1-9,7-1-732", ""},
		"the one that died is known":              {[]*model.Node{prepared("0-10-7,7-1-732", ""), source("0-1-9,7-1-8006", 7), died}, "0-1-9,7-1-732", ""},
		"somebody still writes in the old domain": {[]*model.Node{prepared("0-10-7,7-1-732", "0-1-9,7-1-1"), source("0-1-14,7-1-8006", 7)}, "", "nothing proves that the cluster has 0-1-14"},
		"nobody knows where it began":             {[]*model.Node{prepared("0-10-7,7-1-732", ""), source("0-1-9,7-1-8006", 7)}, "", "nothing proves that the cluster has 0-1-9"},
		"source and cluster write in one domain":  {[]*model.Node{prepared("0-10-7", ""), source("0-1-9", 0)}, "", "a gtid_domain_id of its own"},
		"the source does not answer":              {[]*model.Node{prepared("0-10-7,7-1-732", ""), died}, "", "does not answer here"},
		"no binary log":                           {[]*model.Node{prepared("", ""), source("7-1-9", 7)}, "", "log_bin"},
	} {
		got, why := TakeoverPosition(&model.Snapshot{Nodes: c.nodes}, c.nodes[0], &c.nodes[0].Links()[0])
		if got.String() != c.want || !strings.Contains(why, c.why) || (why == "") != (c.why == "") {
			t.Errorf("%s: %q, %q", name, got, why)
		}
	}
}
