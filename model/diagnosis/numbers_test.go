package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/galera"
)

func TestATransferThatWasSeenOnceHasNoLength(t *testing.T) {
	e := transferEnded(&model.Snapshot{}, transferEpisode{Transfer: model.Transfer{Donor: "db1", Joiner: "db3", Since: modeltest.Noon}, last: modeltest.Noon})
	if strings.Contains(e.Text, "0s") || !strings.HasPrefix(e.Text, "state transfer from db1 to db3 ended") {
		t.Error(e.Text)
	}
}

func TestADeadNodePausesNobody(t *testing.T) {
	n := modeltest.Synced("db1", "db1")
	n.Sample.Status.FCRequested = model.On
	if !n.Pauses() {
		t.Error("it asks for a pause")
	}
	if n.Link = model.LinkDown; n.Pauses() {
		t.Error("it is dead")
	}
}

func TestWritesAreBackAsSoonAsANodeIsPrimary(t *testing.T) {
	d := newDiagnosis(membership.Rules)
	look := func(nodes ...*model.Node) *model.Snapshot {
		s := &model.Snapshot{At: modeltest.Noon, Nodes: nodes}
		galera.Complete(s)
		d.Next(s)
		return s
	}
	for range 2 {
		look(modeltest.NonPrimary("db1", "db1", "db2"), modeltest.NonPrimary("db2", "db1", "db2"))
	}
	if s := look(modeltest.NonPrimary("db1", "db1", "db2"), modeltest.NonPrimary("db2", "db1", "db2")); ids(s) != "critical no-primary" {
		t.Fatal(ids(s))
	}
	if s := look(modeltest.Synced("db1", "db1", "db2"), modeltest.Synced("db2", "db1", "db2")); ids(s) != "" {
		t.Errorf("above two Synced nodes: %s", s.Headline.Text)
	}
}
