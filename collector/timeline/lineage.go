package timeline

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/history"
)

// lineage puts the history of all logs into words. Its nodes are in the order of the study's.
type lineage struct {
	*study
	*history.History
}

func (s *study) lineage() *lineage {
	logs := make([]history.Log, len(s.nodes))
	for i, n := range s.nodes {
		trace, _ := history.Follow(n.facts)
		logs[i] = history.Log{Trace: &trace, Label: n.name}
	}
	return &lineage{s, history.Of(logs...)}
}

func (l *lineage) nodeOf(s *history.Stay) *node { return l.nodes[s.Node.Index] }

// title names the members of a view.
func title(v *history.View) string {
	switch {
	case len(memberNames(&v.Membership)) == v.Size:
		return members(&v.Membership)
	case len(v.Stays) == v.Size:
		return strings.Join(nodesIn(v), ", ")
	}
	return fmt.Sprintf("%s with %s", members(&v.Membership), v.Witness.Node.Label)
}

// nodesIn names the nodes whose logs show them in a view.
func nodesIn(v *history.View) (names []string) {
	for _, s := range v.Stays {
		names = lists.AppendNew(names, s.Node.Label)
	}
	return names
}
