package cli

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestWhoeverIsNotKeptIsGivenUp(t *testing.T) {
	s := &model.Snapshot{Nodes: []*model.Node{{ID: "a", Name: "db1", Address: "10.0.0.1:3306"}, {ID: "b", Name: "db2", Address: "10.0.0.2:3306"}, {ID: "c", Name: "db3", Address: "10.0.0.3:3306"}}}
	for names, c := range map[string]struct{ ids, says string }{
		"db1":           {"b c", ""},
		"10.0.0.1:3306": {"b c", ""},
		"db1,db3":       {"b", ""},
		"db1,db9":       {"", "no node of the cluster is named db9"},
		"db1,db2,db3":   {"", "name only those whose rows to keep"},
	} {
		ids, called, err := nodesNotKept(s, strings.Split(names, ","))
		if strings.Join(ids, " ") != c.ids || len(called) != len(ids) || (err != nil) != (c.says != "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v %v %v", names, ids, called, err)
		}
	}
}

func TestASharedNameKeepsNobody(t *testing.T) {
	s := &model.Snapshot{}
	for _, host := range []string{"10.0.0.1", "10.0.0.2"} {
		s.Nodes = append(s.Nodes, &model.Node{ID: host, Name: host, SharedName: "galera", Address: host + ":3306"})
	}
	if ids, _, err := nodesNotKept(s, []string{"galera"}); err == nil || !strings.Contains(err.Error(), "10.0.0.2") {
		t.Errorf("by name: %v, %v", ids, err)
	}
	if ids, _, err := nodesNotKept(s, []string{"10.0.0.1"}); err != nil || strings.Join(ids, " ") != "10.0.0.2" {
		t.Errorf("by label: %v, %v", ids, err)
	}
}
