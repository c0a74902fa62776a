package errorlog

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestEveryCauseIsCompleteAndEachTraceLeadsToItsOwn(t *testing.T) {
	for i := range causes {
		c := &causes[i]
		if CauseByID(c.ID) != c || c.Meaning == "" || c.Cure == "" {
			t.Errorf("%s is incomplete, or there twice", c.ID)
		}
		for _, trace := range c.Traces {
			text := trace.Also + " " + trace.Words
			if trace.OfFile {
				text += " './ibdata1'"
			}
			if got := Match(Line{Text: text, Level: trace.Level}); got != c || len(trace.Words) < 4 {
				t.Errorf("%s: %+v leads to %+v", c.ID, trace, got)
			}
		}
	}
}

func secondOfTheDay(second int) time.Time { return time.Date(2026, 1, 5, 0, 0, second, 0, time.UTC) }

func errorAt(second int, text string) Event {
	l := Line{At: secondOfTheDay(second), Level: Error, Text: text}
	return Event{Line: l, Kind: Trouble, Cause: Match(l)}
}

func requestAt(second int, joiner string) Event {
	transfer := &history.Transfer{Joiner: history.Party{Name: joiner}, Donor: history.Party{Name: "db1"}}
	return Event{Line: Line{At: secondOfTheDay(second)}, Kind: Requested, Transfer: transfer}
}

func TestTheReasonIsWhatExplainsMost(t *testing.T) {
	const (
		timeout = "Possible timeout in receiving first data from donor in gtid stage"
		noRoute = "socat[7] E connect(5, AF=2 10.0.0.3:4444, 16): No route to host"
		full    = "write failed: No space left on device"
		alone   = "failed to open gcomm backend connection: 110: failed to reach primary view"
		name    = "handshake failed, my group: 'a', peer group: 'b'"
		novel   = "something that nobody has seen"
		exit    = "Process completed with error: wsrep_sst_rsync --role 'donor': 12 (Cannot allocate memory)"
	)
	joiner, outside := Run{Donor: "db1", End: EndAborted}, Run{End: EndAborted}
	type events = []Event
	for title, c := range map[string]struct {
		run        Run
		own, db1   events
		node, want string // the ID of the cause, or else the line
	}{
		"the donor's error":   {joiner, events{errorAt(1100, timeout)}, events{errorAt(1002, noRoute)}, "db1", "sst-unreachable"},
		"its own comes first": {joiner, events{errorAt(1003, full)}, events{errorAt(1002, noRoute)}, "db3", model.CauseSpace},
		"an old error":        {joiner, events{errorAt(1100, timeout)}, events{errorAt(900, full)}, "db3", "sst-timeout"},
		"a slow clock":        {joiner, nil, events{requestAt(970, "db3"), errorAt(971, full)}, "db1", model.CauseSpace},
		"another's transfer": {
			joiner,
			events{errorAt(1100, timeout)},
			events{requestAt(1001, "db3"), requestAt(1050, "db2"), errorAt(1051, noRoute)},
			"db3", "sst-timeout",
		},
		"an unknown error":  {joiner, events{errorAt(1100, timeout)}, events{errorAt(1001, exit), errorAt(1002, novel)}, "db1", novel},
		"a member's clue":   {outside, events{errorAt(1100, alone)}, events{errorAt(1001, name)}, "db1", "cluster-name"},
		"another's knock":   {outside, events{errorAt(1100, novel)}, events{errorAt(1001, name)}, "db3", novel},
		"a harmless error":  {outside, events{errorAt(1001, "Table 'user' is marked as crashed"), errorAt(1002, novel)}, nil, "db3", novel},
		"a stop":            {Run{Joined: true, End: EndStopped}, events{errorAt(1199, full)}, nil, "db3", model.CauseStopped},
		"a kill":            {Run{Joined: true, End: EndVanished}, events{errorAt(1200, novel)}, nil, "db3", model.CauseKilled},
		"an error survived": {Run{Joined: true, End: EndCrashed}, events{errorAt(1001, "Out of memory")}, nil, "db3", model.CauseCrashed},
		"still joining":     {Run{Donor: "db1"}, nil, events{requestAt(1001, "db3")}, "", ""},
	} {
		c.run.Start.At, c.run.Last = secondOfTheDay(1000), secondOfTheDay(1200)
		for _, e := range c.own {
			c.run.Clues = append(c.run.Clues, Clue{e.Line, e.Cause})
		}
		r := Explain("db3", &c.run, map[string][]Event{"db1": c.db1})
		got := r.Line.Text
		if r.Cause != nil {
			got = r.Cause.ID
		}
		if got != c.want || r.Node != c.node {
			t.Errorf("%s: got %q on %s, want %q on %s", title, got, r.Node, c.want, c.node)
		}
	}
}

func TestAnAddressInALineIsNotTakenForAPassword(t *testing.T) {
	const address = "IST sender, failed to connect 'tcp://10.0.0.3:4568': No route to host"
	if got := clean(address); got != address {
		t.Error(got)
	}
	if got := clean("cannot open mysql://app:secret@db1/shop"); strings.Contains(got, "secret") {
		t.Error(got)
	}
}
