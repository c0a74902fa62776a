package ui

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

func TestLagIsReckonedWithinANodesOwnGroup(t *testing.T) {
	w := splitBrain()
	w.on("db3", 0, func(n *model.Node) { n.Sample.Status.LastCommitted = model.N(9_000_000) })
	watch(t, w, console.Options{}, 120, 50, func(s *screen) {
		s.Past(27).Tick(3).Press("Down", "Enter").Has("0 write-sets behind its component").Lacks("k write-sets behind", "M write-sets behind")
	})
}

func TestARowSaysThatItsNodeTurnsClientsAway(t *testing.T) {
	for rule, word := range map[string]string{"rejects-queries": "rejecting", "turns-away": "refusing"} {
		w := cluster(3)
		w.tell = func(s *model.Snapshot) {
			s.Findings = []model.Finding{{Rule: rule, About: s.Nodes[1].ID, Nodes: []string{s.Nodes[1].ID}, Level: model.LevelWarning, Title: "db2 does"}}
		}
		for _, size := range [][2]int{{80, 24}, {160, 50}} {
			watch(t, w, console.Options{}, size[0], size[1], func(s *screen) { s.Tick(5).Has("▲ " + word) })
		}
	}
}
