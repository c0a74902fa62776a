package ui

import (
	"context"
	"fmt"
	"io"
	"iter"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

const (
	logUntilView = `2026-03-01 11:40:01 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 812
2026-03-01 11:40:01 0 [Note] WSREP: gcomm: connecting to group 'shop', peer 'tcp://10.0.0.12:4567'
2026-03-01 11:40:02 0 [ERROR] Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use
2026-03-01 11:40:02 0 [ERROR] Aborting
2026-03-01 11:45:10 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 944
2026-03-01 11:45:11 0 [Note] WSREP: Member 0.0 (db1) requested state transfer from '*any*'. Selected 1.0 (db2)(SYNCED) as donor.
2026-03-01 11:45:11 0 [Note] WSREP: Running: 'wsrep_sst_mariabackup --role 'joiner' --auth 'sst:hunter2''
2026-03-01 11:45:19 2 [Note] WSREP: ================================================
View:
  id: 6d0a2a1e-e792-11f1-a0f5-824a4f6df442:118
  status: primary
  own_index: 0
  members(2):
	0: 11111111-e792-11f1-a0f5-824a4f6df442, db1
`
	logFromView = `	1: 22222222-e792-11f1-a0f5-824a4f6df442, db2
=================================================
2026-03-01 11:45:20 0 [Note] WSREP: Shifting JOINED -> SYNCED (TO: 118)
2026-03-01 11:50:00 77 [Warning] Aborted connection 77 to db: 'shop' user: 'alice' host: '192.0.2.7' (Got timeout reading packets)
2026-03-01 11:51:00 2 [Warning] WSREP: Ignoring error on query: INSERT INTO t VALUES (1,
4111111111111111)
`
)

// loggingHost has one log for all nodes.
type loggingHost struct {
	sync.Mutex
	text   string
	reads  int
	closed bool // sudoers allows only the longest tail
}

func (h *loggingHost) log(text string) {
	h.Lock()
	defer h.Unlock()
	h.text += text
}

func (h *loggingHost) count() int {
	h.Lock()
	defer h.Unlock()
	return h.reads
}

func (h *loggingHost) run(_ context.Context, _ string, argv []string, out, errs io.Writer) (int, error) {
	h.Lock()
	defer h.Unlock()
	if argv[0] == "date" {
		_, err := io.WriteString(out, "+0000\n")
		return 0, err
	}
	h.reads++
	size, _ := strconv.Atoi(argv[2])
	if h.closed && size != 900000 {
		_, err := io.WriteString(errs, "sudo: a password is required\n")
		return 1, err
	}
	_, err := io.WriteString(out, h.text[max(0, len(h.text)-size):])
	return 0, err
}

func (h *loggingHost) options() console.Options {
	way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: h.run}
	return console.Options{ReadOnly: true, FollowLog: func(ctx context.Context, n *model.Node) (*host.Follower, error) {
		return host.Follow(ctx, way, n.Name, host.Facts{LogError: "/var/log/mysql/error.log"})
	}}
}

func (s *screen) sleep(d time.Duration) *screen {
	time.Sleep(d)
	return s.Tick(1)
}

func TestTheLogIsShownWithItsMarks(t *testing.T) {
	for _, size := range [][2]int{{160, 50}, {80, 24}} {
		h, name := &loggingHost{text: logUntilView}, fmt.Sprintf("log-%dx%d", size[0], size[1])
		watch(t, cluster(3), h.options(), size[0], size[1], func(s *screen) {
			s.Tick(1).Press("L").sleep(time.Second)
			h.log(logFromView)
			s.sleep(5*time.Second).Lacks("hunter2").Has("db1, db2").Golden(name, false)
			s.Press("m", "Home", "]").Golden(name+"-marked", false)
		})
	}
}

func TestTheLogIsFollowedOnlyWhileItIsShown(t *testing.T) {
	h := &loggingHost{text: logUntilView + logFromView}
	watch(t, cluster(3), h.options(), 80, 24, func(s *screen) {
		s.Tick(1).Press("2", "Right", "L").Has("log of db2").Press("Tab").Has("log of db3")
		h.log("2026-03-01 12:00:01 0 [Note] fresh \x1b]0;title\a\x1b[2J\u202e end\n")
		if text := s.sleep(5 * time.Second).Has("fresh").styled(); strings.ContainsAny(text, "\a\u202e") || strings.Contains(text, "[2J") {
			t.Errorf("the log controls the terminal: %q", text)
		}
		s.Press("Home")
		h.log(strings.Repeat("2026-03-01 12:00:02 0 [Note] later\n", 30))
		s.sleep(5 * time.Second).Has("process 812").Lacks("later").Press("End").Has("later")
		before := h.count()
		if s.sleep(time.Minute); h.count()-before > 15 {
			t.Errorf("a quiet log was read %d times in a minute", h.count()-before)
		}
		s.Press("Esc")
		before = h.count()
		if s.sleep(time.Minute); h.count() != before {
			t.Error("it is still read after Esc")
		}
	})
}

func TestTheLogIsSearchedAsItIsAndCopiedAsPrivacyShowsIt(t *testing.T) {
	h := &loggingHost{text: logUntilView + logFromView}
	watch(t, cluster(3), withTerminal(h.options()), 120, 20, func(s *screen) {
		s.Tick(1).Press("L", "/", "STARTING", "Enter").Has("process 944").Lacks("process 812").Press("n").Has("process 812")
		s.Press("End", "/", "alice", "Enter").Has("192.0.2.7", "4111").Press("P").Lacks("alice", "192.0.2.7", "4111")
		before := s.out.count()
		s.Press("Down", "y")
		if sent := copiedText(t, s.out.bytes[before:]); !strings.Contains(sent, "INSERT INTO t") ||
			strings.Contains(sent, "4111") {
			t.Errorf("copied %q", sent)
		}
		s.Press("/", "alice").Lacks("no line matches", "192.0.2.7", "4111")
	})
}

func TestALineTallerThanTheScreenCanBeReadToItsEnd(t *testing.T) {
	h := &loggingHost{text: "2026-03-01 12:00:01 0 [Note] " + strings.Repeat("word ", 300) + "finis\n"}
	watch(t, cluster(3), h.options(), 80, 24, func(s *screen) {
		s.Tick(1).Press("L", "Up").Lacks("finis")
		for range 30 {
			if strings.Contains(s.Press("Down").styled(), "finis") {
				return
			}
		}
		t.Error("the end was never shown")
	})
}

func TestARefusedCommandIsNotTriedAgain(t *testing.T) {
	h := &loggingHost{text: logUntilView, closed: true}
	watch(t, cluster(3), h.options(), 80, 24, func(s *screen) {
		s.Tick(1).Press("L").sleep(time.Minute).Golden("log-refused-80x24", false)
		if h.count() != 2 {
			t.Errorf("%d reads", h.count())
		}
		h.log(logFromView)
		s.Press("r").Has("alice")
	})
}

func TestWithoutHostAccessTheLogIsOnlyLocated(t *testing.T) {
	w := cluster(3).with(func(_ uint64, n *model.Node) {
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"log_error": "./db.err", "datadir": "/var/lib/mysql/"}}
	})
	watch(t, w, console.Options{Demo: "calm"}, 80, 24, func(s *screen) {
		s.Tick(1).Press("L").Has("/var/lib/mysql/db.err").Golden("log-no-host-80x24", false)
	})
	watch(t, cluster(3), console.Options{}, 80, 24, func(s *screen) { s.Tick(1).Press("L").Notice().Has("recording") })
}

func TestEventsBeginWithWhatTheLogsTellAndLeadToTheirLine(t *testing.T) {
	w, h := cluster(3), &loggingHost{text: logUntilView + logFromView}
	w.diagnose = func(s *model.Snapshot) {
		at, nodes := time.Date(2026, 3, 1, 11, 40, 2, 0, time.UTC), []string{s.Nodes[1].ID}
		s.Earlier = []model.Event{
			{At: at, Kind: model.EventLogged, Nodes: nodes, Text: "db2: started"},
			{At: at, Kind: model.EventLogged, Nodes: nodes, Level: model.LevelCritical, Text: "db2: start failed: no user 'alice'"},
		}
	}
	watch(t, w, h.options(), 80, 24, func(s *screen) {
		s.Tick(1).Press("8").Golden("log-events-80x24", false).Press("P").Lacks("alice").Press("Up", "L").Has("log of db2")
		if !strings.Contains(s.Selected(), "11:40:02") {
			t.Errorf("the log opened at %q", s.Selected())
		}
	})
}

func TestWithoutASelectionTheLogIsThatOfTheNodeThatIsDown(t *testing.T) {
	w, h := cluster(3).on("db3", 0, func(n *model.Node) { n.Link = model.LinkDown }), &loggingHost{text: logUntilView}
	watch(t, w, h.options(), 80, 24, func(s *screen) { s.Tick(1).Press("L").Has("log of db3", "process 944") })
}

func TestEventsFromTheLogsFillOnlyWhatWasNotRecorded(t *testing.T) {
	w := cluster(3)
	w.diagnose = func(s *model.Snapshot) {
		s.Earlier = []model.Event{
			{At: noon.Add(-time.Hour + time.Second), Kind: model.EventLogged, Text: "while recording"},
			{At: noon.Add(-30 * time.Minute), Kind: model.EventLogged, Text: "in the pause"},
		}
	}
	past := func(yield func(*model.Snapshot) bool) {
		for _, ago := range []time.Duration{time.Hour, time.Hour - 2*time.Second, time.Minute} {
			snap := cluster(3).Next()
			snap.At = noon.Add(-ago)
			if !yield(snap) {
				return
			}
		}
	}
	opt := console.Options{Past: func(context.Context) iter.Seq[*model.Snapshot] { return past }}
	watch(t, w, opt, 80, 24, func(s *screen) { s.Tick(1).Press("8").Has("in the pause").Lacks("while recording") })
}

func TestHiddenLinesInARowTakeOneLine(t *testing.T) {
	h := &loggingHost{text: "2026-03-01 12:00:01 0 [Note] InnoDB: Starting shutdown\n" + strings.Repeat("secret\n", 47)}
	watch(t, cluster(3), h.options(), 80, 24, func(s *screen) {
		s.Tick(1).Press("L", "Up").Lacks("InnoDB").Press("P").Has("InnoDB", "47 lines").Lacks("secret")
		if n := strings.Count(s.styled(), "hidden"); n != 1 {
			t.Errorf("%d lines stand for them", n)
		}
		s.Press("P").Has("secret")
	})
}
