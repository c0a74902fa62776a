package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// numbering is a member with its GTID settings: the mode, the cluster's domain and its own.
func numbering(name, mode, cluster, own string) *model.Node {
	return modeltest.With(modeltest.Synced(name, "db1", "db2"), "wsrep_gtid_mode", mode, "wsrep_gtid_domain_id", cluster, "gtid_domain_id", own)
}

func TestGTIDDomainsMatterWhereALinkEntersOrLeavesTheCluster(t *testing.T) {
	replica := plain("db9", from("db1"))
	receives := func(n *model.Node) *model.Node {
		l := from("old")
		n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{l}}
		return n
	}
	for name, c := range map[string]struct {
		nodes []*model.Node
		facts string // "" if nothing must be found
	}{
		"no link":                            {[]*model.Node{numbering("db1", "ON", "1", "11"), numbering("db2", "OFF", "2", "11")}, ""},
		"modes that differ":                  {[]*model.Node{numbering("db1", "ON", "1", "11"), numbering("db2", "OFF", "1", "12"), replica}, "wsrep_gtid_mode"},
		"domains that differ":                {[]*model.Node{numbering("db1", "ON", "1", "11"), numbering("db2", "ON", "2", "12"), replica}, "wsrep_gtid_domain_id"},
		"domains that differ and mean none":  {[]*model.Node{numbering("db1", "OFF", "1", "11"), numbering("db2", "OFF", "2", "12"), replica}, ""},
		"as documented":                      {[]*model.Node{numbering("db1", "ON", "1", "11"), numbering("db2", "ON", "1", "12"), replica}, ""},
		"own writes in one domain":           {[]*model.Node{numbering("db1", "ON", "1", "11"), numbering("db2", "ON", "1", "11"), replica}, "db2"},
		"own writes in the cluster's domain": {[]*model.Node{numbering("db1", "ON", "1", "1"), numbering("db2", "ON", "1", "12"), replica}, "db1"},
		"a replica that nobody watches":      {[]*model.Node{dumping(numbering("db1", "ON", "1", "11")), numbering("db2", "ON", "2", "12")}, "wsrep_gtid_domain_id"},
		"a source with a domain of its own":  {[]*model.Node{receives(numbering("db1", "ON", "1", "11")), numbering("db2", "ON", "1", "12"), writing("7-1-9")}, ""},
		"a source in the cluster's domain":   {[]*model.Node{receives(numbering("db1", "ON", "7", "11")), numbering("db2", "ON", "7", "12"), writing("7-1-9")}, "7"},
	} {
		f := findingOf(diagnoseLinks(4, c.nodes...), "gtid-domains")
		if (f != nil) != (c.facts != "") {
			t.Errorf("%s: %+v", name, f)
		} else if f != nil {
			checkTitle(t, name, f, c.facts)
		}
	}
}
