package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// TestOneOfFiftyReplicasIsNamedWhenItStops has a source with many replicas, of which one is broken.
func TestOneOfFiftyReplicasIsNamedWhenItStops(t *testing.T) {
	nodes := []*model.Node{plain("db1")}
	for i := range 50 {
		l := from("db1")
		if i == 30 {
			l = broken(1062, "Duplicate entry")
		}
		nodes = append(nodes, plain(fmt.Sprintf("db%d", i+2), l))
	}
	s := diagnoseLinks(8, nodes...)
	stopped := findingOf(s, "link-broken")
	if stopped == nil || !strings.HasPrefix(s.Headline.Text, stopped.Title) {
		t.Fatalf("%s: %s", ids(s), s.Headline.Text)
	}
	checkTitle(t, "one of fifty", stopped, "db32 db1")
	for _, f := range s.Findings {
		if f.Rule != "link-broken" && f.Level > model.LevelNotice {
			t.Errorf("%s: %s", f.Rule, f.Title)
		}
	}
}
