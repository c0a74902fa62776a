package panes

import (
	"fmt"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

func TestPrivacyHidesTheReplicationAccountAndApplierStates(t *testing.T) {
	const state = "import of 'alice'"
	for name, set := range map[string]func(*model.Sample, *model.Source){
		"account": func(_ *model.Sample, l *model.Source) { l.User = "alice" },
		"applier": func(_ *model.Sample, l *model.Source) { l.State = state },
		"workers": func(_ *model.Sample, l *model.Source) { l.Workers = []model.Worker{{State: state}, {}} },
		"threads": func(s *model.Sample, _ *model.Source) {
			s.Processes.Rows = []model.Process{{User: model.SystemUser, Command: "Slave_worker", State: state}}
		},
	} {
		n := modeltest.Synced("db1", "db1")
		n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Host: "db0", Applies: model.On}}}
		set(n.Sample, &n.Links()[0])
		for _, private := range []bool{false, true} {
			e := &console.Env{Kit: draw.Kit{St: &draw.Styles{}, G: &draw.Glyphs{}}, Privacy: private, Snap: &model.Snapshot{Nodes: []*model.Node{n}}}
			text := fmt.Sprint(e.Arrange(linkSections(e, &nodeRow{Node: n}), 160, 50))
			if strings.Contains(text, "alice") == private {
				t.Errorf("%s, privacy %t: %s", name, private, text)
			}
		}
	}
}
