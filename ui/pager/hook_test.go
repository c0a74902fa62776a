package pager

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

const hostileHeadline = "$(id) <!channel>"

// running returns settings with a program, under which an incident begins and ends at once.
func running(argv ...string) func() Settings {
	return func() Settings { return Settings{OnFinding: argv} }
}

func tempFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "file")
	actiontest.Must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// findingsAt returns a snapshot with one finding for each level that is not OK.
func findingsAt(levels ...model.Level) *model.Snapshot {
	s := &model.Snapshot{At: time.Now(), Headline: model.Headline{Text: hostileHeadline}, Nodes: modeltest.Healthy(0)}
	for i, level := range levels {
		if level != model.LevelOK {
			s.Findings = append(s.Findings, model.Finding{Rule: string(rune('a' + i)), Level: level, Title: hostileHeadline})
		}
	}
	return s
}

// heardBy returns the events that a program has appended to a file.
func heardBy(t *testing.T, path string) (events []Event) {
	t.Helper()
	text, err := os.ReadFile(path)
	actiontest.Must(t, err)
	for line := range bytes.Lines(text) {
		var e Event
		actiontest.Must(t, json.Unmarshal(line, &e))
		events = append(events, e)
	}
	return events
}

func TestTheIncidentEndsWithTheLastProblemAlsoAfterARestart(t *testing.T) {
	heard, pages := filepath.Join(t.TempDir(), "heard"), filepath.Join(t.TempDir(), "pages.json")
	for _, watcher := range []struct {
		program string
		levels  [][]model.Level
	}{
		{"exit 1", [][]model.Level{{2}, {2, 2}}},
		{`cat >>"$0"`, [][]model.Level{{3, 2}, {0, 2}}},
		{`cat >>"$0"`, [][]model.Level{{0, 2}, {}}},
	} {
		hook := StartHook(t.Context(), t.Output(), running("sh", "-c", watcher.program, heard), "", pages)
		hook.grace = time.Minute
		for _, levels := range watcher.levels {
			hook.Compare(findingsAt(levels...), "shop")
		}
		hook.Stop()
	}
	var got []string
	for _, e := range heardBy(t, heard) {
		if e.Problem != "" {
			got = append(got, fmt.Sprint(e.Problem, " ", e.ProblemChange, "/", e.Incident))
		}
	}
	want := []string{"a began/began", "b began/began", "a worsened/worsened", "a ended/", "b ended/ended"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPagesGoOutWhileNothingCanBeStoredAndFindingsHang(t *testing.T) {
	var said bytes.Buffer
	heard := filepath.Join(t.TempDir(), "heard")
	const onlyPages = `grep problem_change >>"$0" || sleep 1000`
	pages := filepath.Join(tempFile(t, ""), "pages.json")
	hook := StartHook(t.Context(), &said, running("sh", "-c", onlyPages, heard), "", pages)
	hook.Compare(findingsAt(1), "shop")
	hook.Compare(findingsAt(1, 3), "shop")
	for len(hook.pager.outbox.Stored().Unsent) > 0 {
		time.Sleep(10 * time.Millisecond)
	}
	hook.grace = 0
	hook.Stop()
	if events := heardBy(t, heard); len(events) != 1 || strings.Count(said.String(), "pages.json") > 1 {
		t.Errorf("heard %+v, and said %q", events, &said)
	}
}

// receiveMail returns the address of a mail server that accepts everything.
func receiveMail(t *testing.T, messages chan<- string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	actiontest.Must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c := textproto.NewConn(conn)
			_ = c.PrintfLine("220 ready")
			for line, err := c.ReadLine(); err == nil && !strings.EqualFold(line, "quit"); line, err = c.ReadLine() {
				if strings.EqualFold(line, "data") {
					_ = c.PrintfLine("354 go on")
					text, _ := c.ReadDotBytes()
					messages <- string(text)
				}
				_ = c.PrintfLine("250 ok")
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func TestTheExamplesTellOfAnIncidentOnce(t *testing.T) {
	testkit.SkipIfShort(t)
	if exec.Command("python3", "-c", "import smtplib, urllib.request; f''").Run() != nil {
		t.Skip("the examples need python3")
	}
	t.Parallel()
	messages := make(chan string, 100)
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		messages <- string(body)
	}))
	defer web.Close()
	for _, c := range []struct {
		args        []string
		first, last string
	}{
		{[]string{"slack", tempFile(t, web.URL+"\r\n")}, "critical: $(id) &lt;!channel&gt;", "resolved"},
		{
			[]string{"pagerduty", tempFile(t, "k\n"), web.URL},
			`shop/a", "event_action": "trigger"`, `shop/a", "event_action": "resolve"`,
		},
		{
			[]string{"mail", "a@localhost", "b@localhost", receiveMail(t, messages)},
			"critical: " + hostileHeadline,
			"resolved",
		},
	} {
		script := []string{"env", "no_proxy=*", "python3", "../../packaging/monitoring/notify.py"}
		hook := StartHook(t.Context(), t.Output(), running(append(script, c.args...)...), "shop", "")
		hook.grace = time.Minute
		hook.Compare(findingsAt(3), "shop")
		hook.Compare(findingsAt(), "shop")
		hook.Stop()
		if len(messages) != 2 {
			t.Fatalf("%s: %d messages", c.args[0], len(messages))
		}
		first, last := <-messages, <-messages
		namesConsole := strings.Contains(first, "galeratop shop")
		if !strings.Contains(first, c.first) || !namesConsole || !strings.Contains(last, c.last) {
			t.Errorf("%s:\n%s\n%s", c.args[0], first, last)
		}
	}
}

func TestPagerDutyGetsAKeyForAWorseningAndNoRejectedPageAgain(t *testing.T) {
	testkit.SkipIfShort(t)
	if exec.Command("python3", "-c", "import smtplib, urllib.request; f''").Run() != nil {
		t.Skip("the examples need python3")
	}
	requests := make(chan string, 100)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var got map[string]any
		_ = json.NewDecoder(r.Body).Decode(&got)
		requests <- fmt.Sprint(got["event_action"], " ", got["dedup_key"])
		if len(requests) == 1 {
			http.Error(w, "the-reason", http.StatusBadRequest)
		}
	}))
	defer web.Close()
	var said bytes.Buffer
	key := tempFile(t, "k")
	script := running("env", "no_proxy=*", "python3", "../../packaging/monitoring/notify.py", "pagerduty", key, web.URL)
	hook := StartHook(t.Context(), &said, script, "", "")
	hook.grace = time.Minute
	for _, level := range []model.Level{2, 3, 0} {
		hook.Compare(findingsAt(level), "shop")
	}
	hook.Stop()
	var got []string
	for len(requests) > 0 {
		got = append(got, <-requests)
	}
	const a = " galeratop/shop/a"
	want := []string{"trigger" + a, "trigger" + a + "/critical-1", "resolve" + a, "resolve" + a + "/critical-1"}
	if !slices.Equal(got, want) || !strings.Contains(said.String(), "the-reason") {
		t.Errorf("got %q and %q, want %q and the reason", got, &said, want)
	}
}

// snapshotWith returns a snapshot with one critical finding, or none if rule is empty.
func snapshotWith(second int, rule, title string) *model.Snapshot {
	at := modeltest.Noon.Add(time.Duration(second) * time.Second)
	s := &model.Snapshot{At: at, Cluster: "shop", Nodes: modeltest.Healthy(second)}
	if rule != "" {
		s.Findings = []model.Finding{{Rule: rule, Level: model.LevelCritical, Kind: model.KindFault, Title: title}}
		s.Headline = model.Headline{Level: model.LevelCritical, Text: title}
	}
	return s
}

func TestTheHookRunsWhenFindingsAppearAndEnd(t *testing.T) {
	heard := filepath.Join(t.TempDir(), "heard")
	c := StartHook(t.Context(), io.Discard, running("sh", "-c", `cat >>"$0"`, heard), "", "")
	for second, rule := range []string{"", "a", "a", "a", "b", ""} {
		s := snapshotWith(second, rule, "trouble")
		if second == 1 {
			s.Findings[0].Level = model.LevelWarning
		}
		c.Compare(s, "shop")
	}
	c.Stop()
	var got []string
	for _, e := range heardBy(t, heard) {
		if e.Cluster != "shop" || e.Finding.Title != "trouble" {
			t.Errorf("%+v", e)
		}
		if e.Problem == "" {
			got = append(got, e.Event+" "+e.Finding.Rule)
		}
	}
	if strings.Join(got, ", ") != "appeared a, worse a, appeared b, ended a, ended b" {
		t.Errorf("%v", got)
	}
}

func TestAFailingHookIsReportedOnce(t *testing.T) {
	var said bytes.Buffer
	c := StartHook(t.Context(), &said, running("false"), "", "")
	for second, rule := range []string{"a", "b", "c"} {
		c.Compare(snapshotWith(second, rule, ""), "shop")
	}
	c.Stop()
	if strings.Count(said.String(), "\n") != 1 || !strings.Contains(said.String(), "exit status 1") {
		t.Errorf("%q", said.String())
	}
}

func TestAHungHookBlocksNothing(t *testing.T) {
	var said bytes.Buffer
	c := StartHook(t.Context(), &said, running("sleep", "1000"), "", "")
	c.grace = 0
	for second := range 10 * maxQueuedEvents {
		c.Compare(snapshotWith(second, strconv.Itoa(second), ""), "shop")
	}
	c.Stop() // must not block
	if !strings.Contains(said.String(), "too slow") {
		t.Errorf("%q", said.String())
	}
}

func TestASilencedFindingAlertsNobody(t *testing.T) {
	s := &model.Snapshot{Findings: []model.Finding{{Rule: "durability", Level: model.LevelWarning}}}
	model.Limits{"durability": {Reason: "three sites"}}.ApplyAll(s.Findings)
	hook := Hook{settings: running("notify"), queue: make(chan Event, 1), values: privacy.NewValueRedactor()}
	hook.pager = newPager(&hook, "")
	if hook.Compare(s, "shop"); len(hook.queue) > 0 {
		t.Errorf("on_finding gets %+v", <-hook.queue)
	}
}
