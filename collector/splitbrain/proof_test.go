package splitbrain

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestLogsProveUpToWhereTwoNodesHoldTheSame(t *testing.T) {
	logs := recorded(t, "returned-by-ist")
	fork := Compare(logs[2], logs[0]).Seqno
	for _, c := range []struct {
		name  string
		a, b  *Log
		seqno int64
		want  history.Proof
	}{
		{"members of one view", logs[0], logs[1], fork + 1, history.Shared},
		{"before they parted", logs[2], logs[0], fork - 1, history.Shared},
		{"after they parted", logs[2], logs[0], fork + 1, history.Parted},
		{"before the logs begin", logs[2], logs[0], 0, history.Unproven},
		{"no log", nil, logs[0], fork, history.Unproven},
	} {
		if got := c.a.Shares(c.b, c.seqno); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestALogThatStartsAfterARejoinIsInconclusive(t *testing.T) {
	logs := recorded(t, "rebuilt-by-sst")
	nodes := []*model.Node{{ID: "a"}, {ID: "b"}, {ID: "c"}}
	told := map[string]*Log{"a": logs[0], "b": logs[1], "c": logs[2]}
	if since, doubtful := EqualSince(told, nodes, logs[0].From.Add(time.Hour)); since.IsZero() || doubtful != nil {
		t.Errorf("since %v, doubtful %v", since, doubtful)
	}
	events := eventsOf(t, "rebuilt-by-sst")[0]
	told["a"] = LogOf(append(events[:1:1], events[logs[0].LastView().Index:]...))
	if _, doubtful := EqualSince(told, nodes, logs[0].From.Add(time.Hour)); len(doubtful) != 1 || doubtful[0].ID != "a" {
		t.Errorf("doubtful %v", doubtful)
	}
	delete(told, "c")
	if _, doubtful := EqualSince(told, nodes, logs[0].From.Add(time.Hour)); len(doubtful) != 2 {
		t.Errorf("doubtful %v", doubtful)
	}
}

func TestALogThatWasRotatedAwaySinceAnIncidentProvesNothing(t *testing.T) {
	const view = "2026-03-01 12:00:00 2 [Note] WSREP: ====\nView:\n  id: 11111111-1111-1111-1111-111111111111:9\n  status: primary\n  own_index: 0\n  members(2):\n" +
		"\t0: 00000001-1111-1111-1111-111111111111, a\n\t1: 00000002-1111-1111-1111-111111111111, b\n====\n"
	const start = "2026-03-01 11:59:59 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision x server_uid u= as process 7\n"
	nodes := []*model.Node{{ID: "a"}, {ID: "b"}}
	for name, c := range map[string]struct {
		text     string
		later    time.Duration
		doubtful int
	}{
		"it has the start of the server":    {start + view, time.Minute, 0},
		"it begins in the server's life":    {view, time.Minute, 2},
		"it was rotated away some days ago": {view, 50 * time.Hour, 0},
	} {
		l, o := ParseLog(c.text, time.UTC), ParseLog(c.text, time.UTC)
		if _, doubtful := EqualSince(map[string]*Log{"a": l, "b": o}, nodes, l.From.Add(c.later)); len(doubtful) != c.doubtful {
			t.Errorf("%s: doubtful %v", name, doubtful)
		}
	}
}
