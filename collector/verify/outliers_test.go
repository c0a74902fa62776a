package verify

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// differing makes a run with one difference, whose sides a bar separates. In "a1<s", a1 replicates from s. A name with
// a digit is a member of the cluster with its letter.
func differing(sides string) *run {
	r := &run{first: &model.Snapshot{}, result: &Result{Schema: []Difference{{}}}}
	for side := range strings.SplitSeq(sides, "|") {
		var names []string
		for word := range strings.FieldsSeq(side) {
			parts := strings.Split(word, "<")
			n, links := modeltest.Synced(parts[0], parts[0]), &model.Replication{}
			n.Sample.Server.ClusterName, n.Sample.Status.ClusterStateUUID = strings.ToLower(word[:1]), word[:1]
			if len(n.Name) == 1 {
				n.Sample.Status = model.Status{}
			}
			for _, source := range parts[1:] {
				links.Sources = append(links.Sources, model.Source{Host: source, Port: model.N(3306)})
			}
			n.Sample.Slow.Replication, names = links, append(names, n.Name)
			r.first.Nodes, r.servers = append(r.first.Nodes, n), append(r.servers, &server{node: n})
		}
		r.result.Schema[0].Sides = append(r.result.Schema[0].Sides, Side{Servers: names})
	}
	return r
}

func TestMembersOutvoteEachOtherButNobodyOutvotesItsSource(t *testing.T) {
	for name, c := range map[string]struct{ sides, odd, unlikeSource string }{
		"one of three members":         {"a1 a3 | a2", "a2", ""},
		"one of two":                   {"a1 | a2", "", ""},
		"a cluster below a source":     {"s | a1<s a2 a3", "", "a1 a2 a3"},
		"only one member got the row":  {"s a1<s | a2 a3", "", "a2 a3"},
		"only one member lacks it":     {"s a1<s a2 | a3", "a3", ""},
		"the link cannot be read":      {"s | a1 a2 a3", "", ""},
		"several replicas":             {"s | p<s q<s", "p q", "p q"},
		"a chain through a cluster":    {"s | p<s a1<p a2 q<a2", "p q", "a1 a2 p q"},
		"replicas of the odd member":   {"a1 a2 | a3 p<a3 q<a3", "a3 p q", "p q"},
		"a larger cluster below":       {"a1 | b1<a1 b2 b3", "", "b1 b2 b3"},
		"both have the same name":      {"a1 | A1<a1 A2 A3", "", "A1 A2 A3"},
		"a ring":                       {"s<a2 | a1<s a2 a3", "", ""},
		"two sources that are unequal": {"s | t p<s<t", "", ""},
	} {
		odd, unlikeSource := differing(c.sides).outliers()
		if strings.Join(odd, " ") != c.odd || strings.Join(unlikeSource, " ") != c.unlikeSource {
			t.Errorf("%s: %v are odd, %v unlike their source", name, odd, unlikeSource)
		}
	}
}
