package nodes

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/actiontest"
	"github.com/galeratop/galeratop/model"
)

func TestNothingThatOnlyAReplicaHasIsThrownAway(t *testing.T) {
	for name, c := range map[string]struct {
		id     string
		change func(actiontest.World)
		reason string // "" if allowed
	}{
		"stopped while its source is dead": {"stop-replication", func(w actiontest.World) { dies(w); link(w, 2).GotGTID = "0-1-9" }, "2 transactions would be lost"},
		"stopped while its source lives":   {"stop-replication", func(w actiontest.World) { link(w, 2).GotGTID = "0-1-9" }, ""},
		"all is applied":                   {"stop-replication", func(w actiontest.World) { dies(w) }, ""},
		"started while its source is dead": {"start-replication", func(w actiontest.World) {
			dies(w)
			link(w, 2).GotGTID, link(w, 2).Receives, link(w, 2).Applies = "0-1-9", model.Off, model.Off
		}, "2 transactions would be lost"},
		"ended before all is applied": {"end-replication", func(w actiontest.World) { link(w, 2).GotGTID = "0-1-9" }, "not applied yet: 2 transactions from db1"},
		"ended before all is applied, by position": {"end-replication", func(w actiontest.World) {
			l := link(w, 2)
			l.GTID, l.Received, l.Executed = false, model.LogAt{File: "bin.000002", Pos: 4}, model.LogAt{File: "bin.000001", Pos: 900}
		}, "not applied yet: transactions up to bin.000002:4"},
		"ended before all is applied, on MySQL": {"end-replication", func(w actiontest.World) { link(w, 2).GotGTID, link(w, 2).DoneGTID = "ab-c:1-9", "ab-c:1-7" }, "not applied yet: transactions"},
		"ended":                                 {"end-replication", func(w actiontest.World) { dies(w) }, ""},
	} {
		w := replicas()
		c.change(w)
		if reason := Plan(w.Snapshot, actions.Session{}, w.Nodes[1].ID, c.id, "").Refuse(); (c.reason == "") != (reason == "") || !strings.Contains(reason, c.reason) {
			t.Errorf("%s: refused with %q, not %q", name, reason, c.reason)
		}
	}
}

func TestNothingIsSkippedOnAServerThatHasTakenOver(t *testing.T) {
	w := replicas()
	w.On(3).Slow.Replication.Sources[0].Host = "db2"
	w.On(2).Slow.Replication.Position = "0-2-9"
	link(w, 2).Applies, link(w, 2).SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry"}
	if reason := Plan(w.Snapshot, actions.Session{}, w.Nodes[1].ID, "skip-transaction", "").Refuse(); !strings.Contains(reason, "end its replication instead") {
		t.Errorf("%q", reason)
	}
}

// After a failover the old source is made read-only and the promoted replica writable. Neither has a source.
func TestAServerWithoutASourceIsMadeReadOnlyAndWritable(t *testing.T) {
	for id, now := range map[string]string{"read-only": "OFF", "writable": "ON"} {
		w := replicas()
		w.Set(1, "read_only", now)
		if reason := Plan(w.Snapshot, actions.Session{}, w.Nodes[0].ID, id, "").Refuse(); reason != "" {
			t.Errorf("%s: %s", id, reason)
		}
		w.Set(2, "read_only", now)
		if reason := Plan(w.Snapshot, actions.Session{}, w.Nodes[1].ID, id, "").Refuse(); (id == "writable") != strings.Contains(reason, "no link brings it writes") {
			t.Errorf("%s, a replica that works: %q", id, reason)
		}
	}
}
