package cli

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
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/pager"
)

const hostileHeadline = "$(id) <!channel>"

// running returns settings with a program, under which an incident begins and ends at once.
func running(argv ...string) func() pager.Settings {
	return func() pager.Settings { return pager.Settings{OnFinding: argv} }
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
func heardBy(t *testing.T, path string) (events []findingEvent) {
	t.Helper()
	text, err := os.ReadFile(path)
	actiontest.Must(t, err)
	for line := range bytes.Lines(text) {
		var e findingEvent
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
		hook := startFindingHook(t.Context(), &streams{err: t.Output()},
			running("sh", "-c", watcher.program, heard), "", pages)
		hook.grace = time.Minute
		for _, levels := range watcher.levels {
			hook.compare(findingsAt(levels...), "shop")
		}
		hook.stop()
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
	pages := filepath.Join(program.File(t, "no directory", ""), "pages.json")
	hook := startFindingHook(t.Context(), &streams{err: &said}, running("sh", "-c", onlyPages, heard), "", pages)
	hook.compare(findingsAt(1), "shop")
	hook.compare(findingsAt(1, 3), "shop")
	for len(hook.pager.outbox.Stored().Unsent) > 0 {
		time.Sleep(10 * time.Millisecond)
	}
	hook.grace = 0
	hook.stop()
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
		{[]string{"slack", program.File(t, "url", web.URL+"\r\n")}, "critical: $(id) &lt;!channel&gt;", "resolved"},
		{
			[]string{"pagerduty", program.File(t, "key", "k\n"), web.URL},
			`shop/a", "event_action": "trigger"`, `shop/a", "event_action": "resolve"`,
		},
		{[]string{"mail", "a@localhost", "b@localhost", receiveMail(t, messages)}, "critical: " + hostileHeadline, "resolved"},
	} {
		script := []string{"env", "no_proxy=*", "python3", "../../packaging/monitoring/notify.py"}
		hook := startFindingHook(t.Context(), &streams{err: t.Output()},
			running(append(script, c.args...)...), "galeratop shop", "")
		hook.grace = time.Minute
		hook.compare(findingsAt(3), "shop")
		hook.compare(findingsAt(), "shop")
		hook.stop()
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
	key := program.File(t, "key", "k")
	script := running("env", "no_proxy=*", "python3", "../../packaging/monitoring/notify.py", "pagerduty", key, web.URL)
	hook := startFindingHook(t.Context(), &streams{err: &said}, script, "", "")
	hook.grace = time.Minute
	for _, level := range []model.Level{2, 3, 0} {
		hook.compare(findingsAt(level), "shop")
	}
	hook.stop()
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
