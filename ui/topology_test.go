package ui

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// zoomed is a shell that shows the topology of a world on the full screen.
type zoomed struct {
	*shell
	t *testing.T
	w *world
}

func zoom(t *testing.T, w *world, width, height int) *zoomed {
	t.Helper()
	z := &zoomed{staticShell(t, w, console.Options{}, 3), t, w}
	z.Update(tea.WindowSizeMsg{Width: width, Height: height})
	return z.keys('O')
}

func (z *zoomed) keys(codes ...rune) *zoomed {
	for _, c := range codes {
		k := tea.KeyPressMsg{Code: c}
		if c > ' ' && c < 0x7f {
			k.Text = string(c)
		}
		z.Update(k)
	}
	return z
}

func (z *zoomed) tick(n int) *zoomed {
	for range n {
		z.Update(snapshotMsg{Snapshot: z.w.Next()})
	}
	return z
}

// picks checks the node that actions would be about, and that it is the one which is shown as selected.
func (z *zoomed) picks(name string) *zoomed {
	z.t.Helper()
	got := ""
	if n := z.Snap.Node(z.Pane().(dialogs.NodePicker).PickedNode()); n != nil {
		got = n.Name
	}
	shown := strings.Contains(z.content, string(z.St.Selection)+name+draw.Reset)
	if !z.Zoomed() || got != name || name != "" && !shown {
		z.t.Fatalf("picks %q, want %q (zoomed %t, shown %t):\n%s", got, name, z.Zoomed(), shown, z.content)
	}
	return z
}

func TestTheTopologyIsWalkedWithKeysAndTheMouse(t *testing.T) {
	z := zoom(t, cluster(9), 160, 50).picks("db1")
	z.keys(tea.KeyRight).picks("db2").keys(tea.KeyDown).picks("db7").keys(tea.KeyUp, tea.KeyLeft, tea.KeyLeft).picks("db1")
	z.Update(tea.MouseClickMsg{X: 70, Y: header + 2, Button: tea.MouseLeft})
	z.picks("db3")
	z.keys('/', 'd', 'b', '8', tea.KeyEnter).picks("db8").keys(tea.KeyLeft, tea.KeyEscape).picks("db8")
	if z.keys(tea.KeyEnter); z.Zoomed() || z.Current != 1 {
		t.Errorf("Enter shows pane %d", z.Current)
	}
	for range 3 { // the Nodes pane may have steps of its own
		if !z.Zoomed() {
			z.keys(tea.KeyEscape)
		}
	}
	if z.picks("db8").keys(tea.KeyEscape); z.Zoomed() || z.Current != 0 {
		t.Errorf("Esc shows pane %d", z.Current)
	}
	if z.keys('4', 'O', 'O'); z.Zoomed() || z.Current != 3 {
		t.Errorf("O twice shows pane %d", z.Current)
	}
	if z.keys('O', '1'); z.Zoomed() {
		t.Error("1 does not show the Overview")
	}
}

func TestTheSelectionFollowsItsNodeThroughTheTopology(t *testing.T) {
	z := zoom(t, incident(), 160, 50).keys(tea.KeyHome, tea.KeyRight, tea.KeyRight).picks("db3")
	z.tick(25).picks("db3") // it is now in a box of its own
	z.keys([]rune(strings.Repeat("[", 20))...).picks("db3").keys('P').picks("db3").keys('z').picks("db3")
}

func TestANodeThatIsGoneIsNotReplacedByAnother(t *testing.T) {
	w := cluster(3)
	z := zoom(t, w, 160, 50).keys(tea.KeyRight).picks("db2")
	w.nodes = []*model.Node{w.nodes[0], w.nodes[2]}
	if _, asks := z.tick(1).picks("").keys('a').Mode.(*dialogs.PickMode); !asks {
		t.Errorf("a opens %T", z.Mode)
	}
}

func TestAHundredNodesScrollWithTheSelection(t *testing.T) {
	z := zoom(t, cluster(100), 80, 24).keys(tea.KeyEnd).picks("db100")
	z.Update(tea.MouseClickMsg{X: 4, Y: 24 - 3, Button: tea.MouseLeft})
	z.picks("db99").keys(tea.KeyUp).picks("db97").keys(tea.KeyHome).picks("db1")
}

func TestANodeIsDownOnlyIfItsServerIsKnownNotToRun(t *testing.T) {
	for _, c := range []struct {
		failure model.FailureKind
		host    model.OutageState
		want    string
	}{
		{model.FailRefused, model.OutageUnknown, "down"},
		{model.FailTimeout, model.OutageEnded, "down"},
		{model.FailTimeout, model.OutageUnknown, "no answer"},
		{model.FailRefused, model.OutageRunning, "port closed"},
		{model.FailAccess, model.OutageEnded, "access denied"},
	} {
		w := cluster(3).on("db3", 2, func(n *model.Node) {
			n.Link, n.Listed, n.Failure = model.LinkDown, false, &model.Failure{Kind: c.failure}
		})
		w.diagnose = func(s *model.Snapshot) { s.Outages = []model.Outage{{Node: s.Nodes[2].ID, State: c.host}} }
		s := staticShell(t, w, console.Options{}, 3)
		if n := s.Snap.Nodes[2]; s.Condition(n).Word != c.want || s.Absence(n) != c.want {
			t.Errorf("%v: %q and %q", c, s.Condition(n).Word, s.Absence(n))
		}
	}
}

func TestAForecastLeavesANodeItsState(t *testing.T) {
	s := staticShell(t, cluster(3), console.Options{}, 3)
	n := s.Snap.Nodes[2]
	calm := s.Condition(n)
	for kind, keeps := range map[model.Kind]bool{model.KindForecast: true, model.KindFault: false} {
		s.Snap.Findings = []model.Finding{{Rule: "ist-window", Kind: kind, Level: model.LevelWarning, About: n.ID}}
		if c := s.Condition(n); c.Level != model.LevelWarning || (c.Word == calm.Word) != keeps {
			t.Errorf("%s: %+v", kind, c)
		}
	}
}
