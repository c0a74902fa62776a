package splitbrain

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// recorded parses the error logs of three real nodes after an incident, filtered as a host returns them. In each, node3
// was cut off, made Primary and written to while the others continued.
func recorded(t *testing.T, incident string) []*Log {
	t.Helper()
	var out []*Log
	for i := 1; i <= 3; i++ {
		text, err := os.ReadFile(filepath.Join("testdata", incident, fmt.Sprintf("node%d.log", i)))
		if err != nil {
			t.Fatal(err)
		}
		l := ParseLog(string(text), time.UTC)
		if want := fmt.Sprintf("node%d", i); l.Name != want || l.UID == "" {
			t.Errorf("the log of %s is taken for that of %q, server %q", want, l.Name, l.UID)
		}
		out = append(out, l)
	}
	return out
}

// forks writes the forks between logs as "node3 node1 13".
func forks(logs []*Log) string {
	var out []string
	for i := range logs {
		for j := range i {
			if f := Compare(logs[i], logs[j]); f != nil {
				out = append(out, fmt.Sprintf("%s %s %d", logs[i].Name, logs[j].Name, f.Seqno))
			}
		}
	}
	return strings.Join(out, ", ")
}

func TestForksAreFoundInRealLogs(t *testing.T) {
	for incident, want := range map[string]string{
		"returned-by-ist":        "node3 node1 13, node3 node2 13",
		"conflicting-primaries":  "node3 node1 13, node3 node2 13",
		"started-after-conflict": "node3 node1 13, node3 node2 13",
		"ist-over-views":         "node3 node1 13, node3 node2 13",
		"rebuilt-by-sst":         "",
		"reversing-history":      "node3 node1 44, node3 node2 44",
	} {
		if got := forks(recorded(t, incident)); got != want {
			t.Errorf("%s: %q, want %q", incident, got, want)
		}
	}
}

func TestALogTellsWhyItsNodeLeft(t *testing.T) {
	for incident, want := range map[string][3]model.ExitReason{
		"returned-by-ist":        {},
		"conflicting-primaries":  {2: model.ExitConflict},
		"started-after-conflict": {},
		"reversing-history":      {model.ExitReversed, model.ExitReversed},
	} {
		for i, l := range recorded(t, incident) {
			if l.Reason != want[i] || (l.ExitLine == "") != (want[i] == "") {
				t.Errorf("%s: %s left for %q: %s", incident, l.Name, l.Reason, l.ExitLine)
			}
		}
	}
}

func TestAnISTIsNotMistakenForAnSST(t *testing.T) {
	at := func(text string) time.Time {
		when, err := time.Parse(time.DateTime, text)
		if err != nil {
			t.Fatal(err)
		}
		return when
	}
	for incident, want := range map[string]time.Time{
		"ist-over-views": at("2026-12-17 11:57:27"), // when it first joined
		"rebuilt-by-sst": at("2026-12-17 11:59:11"),
	} {
		if l := recorded(t, incident)[2]; !l.Copied.Equal(want) || l.Donor != "node1" {
			t.Errorf("%s: copied %v from %q", incident, l.Copied, l.Donor)
		}
	}
}

// view formats a view as servers log it.
func view(seqno int, primary bool, own int, members ...string) string {
	status := "non-primary"
	if primary {
		status = "primary"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "2026-03-01 12:00:%02d 2 [Note] WSREP: ======================\nView:\n  id: 11111111-1111-1111-1111-111111111111:%d\n  status: %s\n  own_index: %d\n  members(%d):\n",
		seqno%60, seqno, status, own, len(members))
	for i, m := range members {
		fmt.Fprintf(&b, "\t%d: 0000000%s-1111-1111-1111-111111111111, db%s\n", i, m, m)
	}
	return b.String() + "=================================================\n"
}

const restart = "2026-03-01 12:00:50 0 [Note] Starting MariaDB 10.11 as process 7\n"

func initialPosition(seqno int) string {
	return fmt.Sprintf("2026-03-01 12:00:51 0 [Note] WSREP: Setting GCS initial position to 11111111-1111-1111-1111-111111111111:%d\n", seqno)
}

func TestWhatCountsAsDivergence(t *testing.T) {
	all := view(3, true, 0, "1", "2", "3")
	for name, c := range map[string]struct {
		a, b string
		want int64 // of the fork; 0: none
	}{
		"one history":                                 {all + view(9, true, 0, "1", "2"), all + view(9, true, 1, "1", "2"), 0},
		"a member that left in order":                 {all + view(9, true, 0, "1", "2"), all + view(8, false, -1), 0},
		"the last survivor, and who left before":      {all + view(9, true, 0, "1", "2") + view(20, true, 0, "1"), all + view(9, true, 1, "1", "2") + view(19, false, -1), 0},
		"both Primary, nothing written yet":           {all + view(9, true, 0, "1", "2"), all + view(8, false, 0, "3") + view(9, true, 0, "3"), 0},
		"both Primary, one wrote":                     {all + view(9, true, 0, "1", "2") + view(15, false, -1), all + view(8, false, 0, "3") + view(9, true, 0, "3"), 9},
		"both Primary, both wrote":                    {all + view(9, true, 0, "1") + view(12, false, -1), all + view(9, true, 0, "3") + view(14, false, -1), 9},
		"a crashed node that was ahead of the first":  {all + restart + initialPosition(20) + view(21, true, 0, "1"), all + restart + initialPosition(25), 21},
		"a crashed node that was behind the first":    {all + restart + initialPosition(20) + view(21, true, 0, "1"), all + restart + initialPosition(18), 0},
		"a crashed node whose position nobody knows":  {all + restart + initialPosition(20) + view(21, true, 0, "1"), all + restart + initialPosition(-1), 0},
		"a log that begins after the parting":         {all + view(9, true, 0, "1", "2"), view(40, true, 0, "1", "3"), 0},
		"no log":                                      {all, "", 0},
		"a torn view":                                 {all, strings.Repeat("View:\n  id: 11111111-1111-1111-1111-111111111111:3\n", 3), 0},
		"the prefixes of syslog":                      {all + view(9, true, 0, "1") + view(12, false, -1), prefixed(all + view(9, true, 0, "3") + view(14, false, -1)), 9},
		"lines of other sources between those of one": {all + view(9, true, 0, "1") + view(12, false, -1), strings.ReplaceAll(all+view(9, true, 0, "3")+view(14, false, -1), "View:", "WSREP_SST: [INFO] x\nView:"), 9},
	} {
		a, b := ParseLog(c.a, time.UTC), ParseLog(c.b, time.UTC)
		for _, f := range []*history.Fork{Compare(a, b), Compare(b, a)} {
			if got := f; got == nil && c.want != 0 || got != nil && got.Seqno != c.want {
				t.Errorf("%s: %+v, want %d", name, got, c.want)
			}
		}
	}
}

func prefixed(text string) string {
	lines := strings.SplitAfter(text, "\n")
	for i := range lines {
		lines[i] = "Mar  1 12:00:00 db3 mariadbd[812]: " + lines[i]
	}
	return strings.Join(lines, "")
}

func FuzzRead(f *testing.F) {
	f.Add(view(3, true, 0, "1", "2") + restart + initialPosition(4) + view(5, false, -1))
	f.Add("2026-03-01 12:00:50 0 [Note] WSREP: Receiving IST: 8 writesets, seqnos 19-26\n")
	f.Fuzz(func(t *testing.T, text string) {
		l := ParseLog(text, time.UTC)
		if f := Compare(l, l); f != nil {
			t.Errorf("it parts from itself at %d", f.Seqno)
		}
	})
}

func TestAHistoryThatBeganWithoutTheWritesOfOthersIsFound(t *testing.T) {
	logs, s := map[string]*Log{}, &model.Snapshot{At: time.Date(2026, 12, 18, 20, 40, 0, 0, time.UTC)}
	for _, l := range recorded(t, "founded-anew") {
		n := modeltest.Synced(l.Name, "node1", "node2", "node3")
		logs[n.ID] = l
		s.Nodes = append(s.Nodes, modeltest.AtPosition(n, "c4df6fdf-fb22-11f1-b33d-4bd1f7c55587", 925))
	}
	s.Components = []model.Component{{Primary: true, Nodes: []string{s.Nodes[0].ID, s.Nodes[1].ID, s.Nodes[2].ID}}}
	f := Founded(s, logs)
	if f == nil || f.Node != s.Nodes[2].ID || len(f.Without) != 2 || f.Without[0].Node != s.Nodes[0].ID || f.Without[0].Seqno != 998 || !f.Without[0].Replaced || f.Base != model.N(191) {
		t.Fatalf("got %+v", f)
	}
	for _, l := range logs {
		l.FormerSince = f.At.Add(time.Minute)
	}
	if Founded(s, logs) != nil {
		t.Error("a node that strayed after the founding is taken for one that was there before")
	}
	for _, l := range logs {
		l.FormerSince = time.Time{}
	}
	if s.At = s.At.Add(48 * time.Hour); Founded(s, logs) != nil {
		t.Error("it is still told two days later")
	}
}
