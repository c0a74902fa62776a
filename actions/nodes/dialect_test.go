package nodes

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

func TestTheSkipCounterHasTheNameOfItsRelease(t *testing.T) {
	for release, counter := range map[model.Release]string{80025: "sql_slave_skip_counter", 80026: "sql_replica_skip_counter"} {
		w := replicas()
		w.On(3).Server.Flavour, w.On(3).Server.Release = model.FlavourPlain, release
		*link(w, 3) = linkFrom("db1")
		link(w, 3).Applies, link(w, 3).SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry '1', end_log_pos 77"}
		if p := Plan(w.Snapshot, actions.Session{}, "db3", "skip-transaction", ""); !strings.Contains(p.Steps[0].Text, counter) {
			t.Errorf("%s: %+v", release, p.Steps)
		}
	}
}
