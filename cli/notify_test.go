package cli

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/serving/incident"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/short"
	"github.com/galeratop/galeratop/model"
)

const hostileHeadline = "$(id) <!channel>"

// running returns settings with a program, under which an incident begins and ends at once.
func running(argv ...string) func() incident.Settings {
	return func() incident.Settings { return incident.Settings{OnFinding: argv} }
}

// findingsAt returns a snapshot with one finding for each level that is not OK.
func findingsAt(levels ...model.Level) *model.Snapshot {
	s := &model.Snapshot{Headline: model.Headline{Text: hostileHeadline}}
	for i, level := range levels {
		if level != model.LevelOK {
			s.Findings = append(s.Findings, model.Finding{Rule: string(rune('a' + i)), Level: level, Title: hostileHeadline})
		}
	}
	return s
}

func TestAnIncidentBeginsWorsensAndEndsOnce(t *testing.T) {
	hook := findingHook{settings: running("notify"), queue: make(chan findingEvent, 100)}
	for _, levels := range [][]model.Level{{1}, {2, 2}, {0, 2, 2}, {3, 2}, {2}, {3}, {1}, {}, {3, 3}, {}} {
		hook.compare(findingsAt(levels...), "shop")
	}
	close(hook.queue)
	var marks []string
	for e := range hook.queue {
		marks = append(marks, strings.Fields(string(e.Incident))...)
	}
	if got := strings.Join(marks, " "); got != "began worsened ended began ended" {
		t.Error(got)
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
	short.Skip(t)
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
			`shop", "event_action": "trigger"`, `shop", "event_action": "resolve"`,
		},
		{[]string{"mail", "a@localhost", "b@localhost", receiveMail(t, messages)}, "critical: " + hostileHeadline, "resolved"},
	} {
		a := &app{streams: streams{err: t.Output()}}
		script := []string{"env", "no_proxy=*", "python3", "../packaging/monitoring/notify.py"}
		hook := a.startFindingHook(t.Context(), running(append(script, c.args...)...))
		hook.grace = time.Minute
		hook.compare(findingsAt(2, 3), "shop")
		hook.compare(findingsAt(), "shop")
		hook.stop()
		if len(messages) != 2 {
			t.Fatalf("%s: %d messages", c.args[0], len(messages))
		}
		if first, last := <-messages, <-messages; !strings.Contains(first, c.first) || !strings.Contains(last, c.last) {
			t.Errorf("%s:\n%s\n%s", c.args[0], first, last)
		}
	}
}
