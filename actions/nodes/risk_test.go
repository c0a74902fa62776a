package nodes

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

func TestEveryActionThatCanHurtHasARisk(t *testing.T) {
	harmless := []string{"resync", "trace", "list-locks", "start-replication", "start-link"}
	values := map[string]string{
		"fc-limit": "64", "fc-factor": "0.5", "appliers": "1", "weight": "3",
		"move-replica": "db3", "start-link": "applying from db1", "stop-link": "applying from db1",
	}
	for _, row := range nodeRows {
		w := actiontest.Group(model.FlavourMariaDB)
		if row.needsLinks || row.onlyPlain {
			w = replicas()
			link(w, 2).SQLError = model.ReplicationError{Code: 1062, Text: "Duplicate entry"}
			link(w, 2).Applies = model.Off
		}
		galera.Complete(w.Snapshot)
		p := Plan(w.Snapshot, actions.Session{}, "db2", row.id, values[row.id])
		actiontest.CheckRisks(t, p, !slices.Contains(harmless, row.id))
		if row.does.Elects() && p.Risks()[0] != effect.SplitBrain {
			t.Errorf("%s: the first risk is %q, want the split brain", row.id, p.Risks()[0])
		}
	}
}
