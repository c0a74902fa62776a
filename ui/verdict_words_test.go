package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/dialogs"
)

// wholeCluster matches the places that are no single node.
var wholeCluster = regexp.MustCompile(`on all nodes|^No writes for|^Every commit|\d+ nodes?|No node|arbitrator|Primary Components|lb\d`)

// checkHeadline holds a verdict to the rules for headlines, and draws it at 80x24.
func checkHeadline(t *testing.T, s *shell) {
	t.Helper()
	h := s.Snap.Headline
	if strings.Count(h.Text, ": ") > 1 {
		t.Errorf("more than one colon: %s", h.Text)
	}
	if h.Level < model.LevelWarning {
		return
	}
	start := ansi.Truncate(h.Text, 50, "")
	named := func(n *model.Node) bool { return strings.Contains(start, n.Name) }
	if !slices.ContainsFunc(s.Snap.Nodes, named) && !wholeCluster.MatchString(start) {
		t.Errorf("the first 50 columns do not say where: %s", h.Text)
	}
	s.Width, s.Height = 80, 24
	const keys = "v details  R recover "
	lines := verdictLines(&s.Console, keys)
	shown := strings.Join(strings.Fields(ansi.Strip(strings.Join(lines, " "))), " ")
	if len(lines) > 2 || !strings.Contains(shown, start) || !strings.HasSuffix(ansi.Strip(lines[len(lines)-1]), keys) {
		t.Errorf("the start or the keys of %q are cut off: %s", h.Text, shown)
	}
}

func TestTheKeyBesideTheVerdictOpensItsAction(t *testing.T) {
	for _, pane := range []string{"1", "4", "8"} {
		s := keyShell(t)
		db2 := s.Snap.Nodes[1].ID
		s.Snap.Findings = []model.Finding{{Level: model.LevelWarning, Nodes: []string{db2}, Action: "desync"}}
		s.Snap.Headline.Level = model.LevelWarning
		typeKeys(s, pane+"a")
		if m, ok := s.Mode.(*dialogs.DialogMode); !ok || m.Plan.Action != "desync" {
			t.Errorf("in pane %s, a opens %T", pane, s.Mode)
		}
	}
}
