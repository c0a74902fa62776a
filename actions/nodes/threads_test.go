package nodes

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// twoLinks returns a world in which db3 replicates from db1 and, over a named connection, from db2.
func twoLinks() actiontest.World {
	w := replicas()
	second := linkFrom("db2")
	second.Connection = "it's"
	w.On(3).Slow.Replication.Sources = append(w.On(3).Slow.Replication.Sources, second)
	return w
}

func TestOneThreadOfOneLinkIsStartedAndStopped(t *testing.T) {
	stopped := func(l *model.Source) { l.Receives, l.Applies = model.Off, model.Off }
	for _, c := range []struct {
		id, value string
		change    func(*model.Source)
		want      string
	}{
		{"stop-link", "replication from db2 (connection it's)", nil, "STOP SLAVE 'it''s'"},
		{"stop-link", "applying from db2 (connection it's)", nil, "STOP SLAVE 'it''s' SQL_THREAD"},
		{"stop-link", "receiving from db1 (unnamed connection)", nil, "STOP SLAVE IO_THREAD"},
		{"start-link", "receiving from db2 (connection it's)", stopped, "START SLAVE 'it''s' IO_THREAD"},
		{"start-link", "replication from db2 (connection it's)", stopped, "START SLAVE 'it''s'"},
	} {
		w := twoLinks()
		if c.change != nil {
			c.change(&w.On(3).Slow.Replication.Sources[1])
		}
		p := Plan(w.Snapshot, actions.Session{}, "db3", c.id, c.value)
		if p.Refusal() != "" || len(p.Steps) != 1 || p.Steps[0].Text != c.want {
			t.Errorf("%s: %q %+v", c.value, p.Refusal(), p.Steps)
		}
	}
}

func TestMySQLNamesTheChannelOfAThread(t *testing.T) {
	w := twoLinks()
	w.On(3).Server.Flavour, w.On(3).Server.Release = model.FlavourPlain, 90000
	p := Plan(w.Snapshot, actions.Session{}, "db3", "stop-link", "applying from db2 (connection it's)")
	if p.Steps[0].Text != "STOP REPLICA SQL_THREAD FOR CHANNEL 'it''s'" {
		t.Errorf("%+v", p.Steps)
	}
}

func TestAThreadIsLeftAloneWhereTransactionsWouldBeLost(t *testing.T) {
	for name, c := range map[string]struct {
		id, value string
		change    func(*model.Source)
		reason    string
	}{
		"the last one stops, and the source is dead":   {"stop-link", "applying from db1", func(l *model.Source) { l.Receives = model.Off }, "relay-log-loss: 2 db1"},
		"the applier starts after both were stopped":   {"start-link", "applying from db1", func(l *model.Source) { l.Receives, l.Applies = model.Off, model.Off }, "relay-log-loss: 2 db1"},
		"the applier starts while the other one tries": {"start-link", "applying from db1", func(l *model.Source) { l.Applies = model.Off }, ""},
		"the receiver stops, and the applier goes on":  {"stop-link", "receiving from db1", func(*model.Source) {}, ""},
		"it runs already": {"start-link", "applying from db1", func(*model.Source) {}, "link-running"},
		"it is gone":      {"start-link", "applying from db9", func(*model.Source) {}, "part-gone: db9"},
	} {
		w := replicas()
		loseSource(w)
		link(w, 2).GotGTID = "0-1-9"
		c.change(link(w, 2))
		if got := Plan(w.Snapshot, actions.Session{}, "db2", c.id, c.value); !actiontest.RefusedFor(got, c.reason) {
			t.Errorf("%s: refused with %q, not %q", name, actiontest.RefusalText(got), c.reason)
		}
	}
}

func TestUndoingAStartSparesThreadsThatAlreadyRan(t *testing.T) {
	w := twoLinks()
	w.On(3).Slow.Replication.Sources[1].Applies = model.Off
	before := *w.On(3).Slow.Replication
	before.Sources = append([]model.Source{}, before.Sources...)
	p := Plan(w.Snapshot, actions.Session{}, "db3", "start-link", "replication from db2 (connection it's)")
	later := w.Later(0)
	running := before
	running.Sources = append([]model.Source{}, before.Sources...)
	running.Sources[1].Applies = model.On
	later.On(3).Slow.Replication = &running
	undo := actions.Undo(later.Snapshot, actions.Session{}, p)
	if undo == nil || undo.Refusal() != "" || undo.Steps[0].Text != "STOP SLAVE 'it''s' SQL_THREAD" {
		t.Errorf("%+v", undo)
	}
}

func TestOurOwnConnectionsAreNoClients(t *testing.T) {
	t.Parallel()
	w := actiontest.Group(model.FlavourMariaDB)
	w.Status(1, "Threads_connected", "7")
	w.Nodes[0].Sample.Processes.Own = []uint64{11, 12}
	if got := Connections(w.Nodes[0]); !strings.HasPrefix(got, "5 ") {
		t.Error(got)
	}
}
