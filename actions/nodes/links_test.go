package nodes

import (
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

func TestNothingThatOnlyAReplicaHasIsThrownAway(t *testing.T) {
	for name, c := range map[string]struct {
		id     string
		change func(actiontest.World)
		reason string // "" if allowed
	}{
		"stopped while its source is dead": {"stop-replication", func(w actiontest.World) { loseSource(w); link(w, 2).GotGTID = "0-1-9" }, "relay-log-loss: 2 db1"},
		"stopped while its source lives":   {"stop-replication", func(w actiontest.World) { link(w, 2).GotGTID = "0-1-9" }, ""},
		"all is applied":                   {"stop-replication", func(w actiontest.World) { loseSource(w) }, ""},
		"started while its source is dead": {"start-replication", func(w actiontest.World) {
			loseSource(w)
			link(w, 2).GotGTID, link(w, 2).Receives, link(w, 2).Applies = "0-1-9", model.Off, model.Off
		}, "relay-log-loss: 2 db1"},
		"ended before all is applied": {"end-replication", func(w actiontest.World) { link(w, 2).GotGTID = "0-1-9" }, "unapplied: 2 db1"},
		"ended before all is applied, by position": {"end-replication", func(w actiontest.World) {
			l := link(w, 2)
			l.GTID, l.Received, l.Executed = false, model.LogPosition{File: "bin.000002", Pos: 4}, model.LogPosition{File: "bin.000001", Pos: 900}
		}, "unapplied: bin.000002:4"},
		"ended before all is applied, on MySQL": {"end-replication", func(w actiontest.World) { link(w, 2).GotGTID, link(w, 2).DoneGTID = "ab-c:1-9", "ab-c:1-7" }, "unapplied: 8-9"},
		"ended":                                 {"end-replication", func(w actiontest.World) { loseSource(w) }, ""},
	} {
		w := replicas()
		c.change(w)
		if got := Plan(w.Snapshot, actions.Session{}, w.Nodes[1].ID, c.id, ""); !actiontest.RefusedFor(got, c.reason) {
			t.Errorf("%s: refused with %q, not %q", name, actiontest.RefusalText(got), c.reason)
		}
	}
}

func TestNothingIsSkippedOnAServerThatHasTakenOver(t *testing.T) {
	w := replicas()
	w.On(3).Slow.Replication.Sources[0].Host = "db2"
	w.On(2).Slow.Replication.Position = "0-2-9"
	link(w, 2).Applies, link(w, 2).SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry"}
	if got := Plan(w.Snapshot, actions.Session{}, w.Nodes[1].ID, "skip-transaction", ""); !actiontest.RefusedFor(got, "promoted: end replication instead") {
		t.Errorf("%q", actiontest.RefusalText(got))
	}
}

// After a failover the old source is made read-only and the promoted replica writable. Neither has a source.
func TestAServerWithoutASourceIsMadeReadOnlyAndWritable(t *testing.T) {
	for id, now := range map[string]string{"read-only": "OFF", "writable": "ON"} {
		w := replicas()
		w.Set(1, "read_only", now)
		if reason := Plan(w.Snapshot, actions.Session{}, w.Nodes[0].ID, id, "").Refusal(); reason != "" {
			t.Errorf("%s: %s", id, reason)
		}
		w.Set(2, "read_only", now)
		if got := Plan(w.Snapshot, actions.Session{}, w.Nodes[1].ID, id, ""); (id == "writable") != actiontest.RefusedFor(got, "replicating") {
			t.Errorf("%s, a replica that works: %q", id, actiontest.RefusalText(got))
		}
	}
}
