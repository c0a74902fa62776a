package ui

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/statements"
)

// markedInspector puts markers into every text it returns.
type markedInspector struct{ *markerSource }

func (r markedInspector) Inspect(_ context.Context, _ string, _ *model.Server, p model.Process) (*model.Inspection, error) {
	if r.IntN(8) == 0 {
		return nil, fmt.Errorf("Access denied for user 'mon%s'@'10.%s'", r.marker(), r.marker())
	}
	denied := func() model.Part {
		return model.Part{Error: r.of("", "Access denied for user 'mon#'@'10.#'"), Note: "this server lists only locks that others wait for"}
	}
	i := &model.Inspection{At: noon, Thread: p.ID, Process: p}
	if p.Query != "" {
		text := p.Query + "\n" + r.statement()
		i.Text = model.StatementText{Text: text, Bytes: int64(len(text)), Cut: r.IntN(2) == 0}
	}
	i.Trx = model.InspectedTrx{Open: true, State: "LOCK WAIT", Age: time.Minute, Isolation: "REPEATABLE READ", Requested: r.marker()}
	i.Locks = model.InspectedLocks{Part: denied(), Rows: []model.InspectedLock{
		{Object: "shop.orders PRIMARY", Type: "RECORD", Mode: "X", Data: r.of("#", "#, 'red #'", "0x#, '#'")},
		{Object: "shop.stock PRIMARY", Type: "RECORD", Mode: "X", Data: r.of("'#'"), Waiting: true},
	}}
	i.Metadata = model.InspectedLocks{Part: denied(), Rows: []model.InspectedLock{{Object: r.of("GET_LOCK('#')"), Type: "User lock", Mode: "EXCLUSIVE"}}}
	i.Attributes = model.InspectedAttributes{Rows: []model.Attribute{
		{Name: "program_name", Value: "import-" + r.marker()},
		{Name: "_client_name", Value: "libmariadb"},
		{Name: "_pid", Value: r.marker()},
		{Name: "_server_host", Value: "db." + r.marker()},
		{Name: "customer", Value: r.marker()},
	}}
	i.History.Part = denied()
	for range 5 {
		i.History.Rows = append(i.History.Rows, model.InspectedStatement{Text: r.statement(), Errno: model.N(1062)})
	}
	i.MarkOpenStatements()
	return i, nil
}

func (r markedInspector) Explain(_ context.Context, _ string, _ *model.Server, p model.Process, json bool) (*model.Explanation, error) {
	switch r.IntN(8) {
	case 0:
		return nil, fmt.Errorf("Access denied for user 'mon%s'@'10.%s'", r.marker(), r.marker())
	case 1:
		return &model.Explanation{Statement: p.Query, Refused: "the thread has ended; as for its text: EXPLAIN failed", ServerMessages: []string{r.of("Unknown column '#' in 'WHERE'", "near '#' at line #")}}, nil
	}
	x := &model.Explanation{At: noon, Statement: p.Query, Source: "of the running statement", Live: true}
	if json {
		condition := "o.a = " + r.literal() + " and o.b in (" + r.literal() + ",'" + r.marker() + "')"
		if r.IntN(2) == 0 { // MySQL escapes, MariaDB does not always
			condition = strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(condition)
		}
		x.JSON = "{\n  \"query_block\": {\n    \"cost_info\": {\n      \"query_cost\": \"55.10\"\n    },\n    \"table\": {\n      \"table_name\": \"o\",\n" +
			"      \"possible_keys\": [\"created\", \"PRIMARY\"],\n      \"key_length\": \"258\",\n      \"rows\": 4812331,\n      \"filtered\": 11.25,\n" +
			"      \"attached_condition\": \"" + condition + "\",\n" + r.of("      \"note\": \"a\n#\n'#'\"\n", "") + "    }\n  }\n}"
		return x, nil
	}
	x.Columns = []string{"id", "select_type", "table", "type", "possible_keys", "key", "key_len", "ref", "rows", "Extra"}
	x.Rows = [][]string{
		{"1", "PRIMARY", "o", "ALL", "created", "", "258", "", "4812331", "Using where with pushed condition (o.a = " + r.literal() + ")"},
		{"1", "PRIMARY", "c", "eq_ref", "PRIMARY", "PRIMARY", "8", "shop.o.id", "1", "Using index"},
	}
	return x, nil
}

// markedRunner quotes accounts and statements in its progress messages.
type markedRunner struct{ *markerSource }

func (markedRunner) Observe(*model.Snapshot) {}

func (markedRunner) Hosts() *inventory.Hosts { return &inventory.Hosts{} }

func (markedRunner) Order(context.Context, string, bool) (actions.HostOrder, error) {
	return actions.HostOrder{}, nil
}

func (markedRunner) Watch(*actions.Plan, *kill.Watch) console.WatchLog {
	return fakeWatchLog{&fakeRunner{}}
}

func (r markedRunner) Start(_ context.Context, p *actions.Plan) console.Job {
	j := &fakeJob{news: make(chan actions.Progress, len(p.Steps)+1)}
	for i := range p.Steps {
		j.news <- actions.Progress{Step: i, Stage: actions.Wrong, Text: r.of("Access denied for user 'mon#'@'10.#'") + ": " + p.Steps[i].About}
	}
	j.news <- actions.Progress{Step: -1, Stage: actions.Wrong, Text: r.of("1 failed: Access denied for user 'mon#'@'10.#'")}
	close(j.news)
	return j
}

// privacyTour navigates the console and checks every frame for markers.
type privacyTour struct {
	t      *testing.T
	r      *markerSource
	w      *world
	s      *shell
	been   []string
	frames strings.Builder
	copied string
}

func startTour(t *testing.T, r *markerSource, w *world, opt console.Options, pane string, width, height int) *privacyTour {
	t.Helper()
	opt.Inspector, opt.FakeRunner = markedInspector{r}, markedRunner{r}
	v := &privacyTour{t: t, r: r, w: w, s: staticShell(t, w.skip(17), opt, 3), been: []string{pane}}
	v.s.Update(tea.WindowSizeMsg{Width: width, Height: height})
	for i, name := range v.s.Names {
		if name == pane {
			v.s.Show(i)
		}
	}
	v.s.draw()
	v.checkFrame()
	return v
}

func (v *privacyTour) checkFrame() {
	v.t.Helper()
	if v.s.err != nil {
		v.t.Fatalf("%v: %v", v.been, v.s.err)
	}
	v.frames.WriteString(ansi.Strip(v.s.content))
	if m := reveals(v.s.content, v.r.markers); m != "" && v.s.Privacy {
		v.t.Fatalf("%v shows %s:\n%s", v.been, m, ansi.Strip(v.s.content))
	}
}

// Press presses keys by name; other words are typed.
func (v *privacyTour) Press(keys ...string) *privacyTour {
	v.t.Helper()
	for _, k := range keys {
		v.been = append(v.been, k)
		if _, named := tourKeys[k]; named {
			v.send(tourKey(k))
			continue
		}
		for _, c := range k {
			v.send(tourKey(string(c)))
		}
	}
	return v
}

func (v *privacyTour) send(msg tea.Msg) {
	v.t.Helper()
	_, cmd := v.s.Update(msg)
	v.checkFrame()
	v.do(cmd)
}

// do lets commands run to their end.
func (v *privacyTour) do(cmd tea.Cmd) {
	v.t.Helper()
	if cmd == nil {
		return
	}
	switch msg := cmd().(type) {
	case tea.BatchMsg:
		for _, c := range msg {
			v.do(c)
		}
	case nil:
	case statements.InspectedMsg, statements.ExplainedMsg, console.ProgressMsg, dialogs.WatchMsg:
		v.send(msg)
	default:
		v.copied += fmt.Sprint(msg)
	}
}

// tick lets a second go by.
func (v *privacyTour) tick(n int) *privacyTour {
	v.t.Helper()
	for range n {
		v.been = append(v.been, "tick")
		v.do(v.s.addSnapshot(v.w.Next()))
		v.s.draw()
		v.checkFrame()
	}
	return v
}

// privately runs a tour with several seeds on a large and a small screen. Each of shows must appear in some frame,
// which proves that the tour got there and that harmless text stays readable.
func privately(t *testing.T, build func() *world, pane string, tour func(*privacyTour), shows ...string) {
	t.Helper()
	var frames strings.Builder
	for seed := range uint64(4) {
		for _, size := range [][2]int{{160, 50}, {80, 24}} {
			r := newMarkerSource(100 + seed)
			v := startTour(t, r, withMarkers(r, build()), console.Options{Privacy: true}, pane, size[0], size[1])
			tour(v)
			frames.WriteString(v.frames.String())
		}
	}
	for _, text := range shows {
		if !strings.Contains(frames.String(), text) {
			t.Errorf("no frame shows %s", text)
		}
	}
}

func threeNodes() *world { return cluster(3) }

func TestPrivacyHoldsInTheQueriesPaneGroupedFilteredAndScrolled(t *testing.T) {
	privately(t, threeNodes, "Queries", func(v *privacyTour) {
		for range statements.Groupings {
			v.Press("b", "Down", "Enter", "Down")
		}
		v.Press("b", "Esc", "Esc", "Esc")
		v.Press("i", "I", "s", "S", "Right", "Right", "Right", "Right", "Right", "Right", "Right", "Right")
		v.Press("/", "node:db1", "Enter", "Down", "b", "?", "Esc", ":", "Down", "Esc", "Esc", "Esc", "Esc", "Esc")
	}, "by user", "by host", "by digest", "kill ?", "Commands")
}

func TestPrivacyHoldsInTheTopQueriesAndTheirDetail(t *testing.T) {
	t.Parallel()
	for _, build := range []func() *world{threeNodes, func() *world { return shopping("db1") }} {
		privately(t, build, "Top queries", func(v *privacyTour) {
			v.tick(8)
			for range 6 {
				v.Press("Enter", "PgDn", "PgDn", "m", "Home", "Esc", "Down")
			}
			v.Press("s", "/", "db1", "Enter", "Esc", "Esc")
		}, "Example", "Threads running it now", "Sampled on")
	}
}

func TestPrivacyHoldsInTheLocksPane(t *testing.T) {
	t.Parallel()
	for _, build := range lockScenes {
		privately(t, build, "Locks", func(v *privacyTour) {
			v.Press("Down", "Down", "Down", "Enter", "PgDn", "PgDn", "Esc", "r", "s", "/", "node:db1", "Enter", "Esc", "Esc")
		}, "GET_LOCK(?)", "locks not visible: Access denied for user ?@?")
	}
}

func TestPrivacyHoldsInTheDetailOfAThreadAndItsPlans(t *testing.T) {
	privately(t, threeNodes, "Queries", func(v *privacyTour) {
		v.Press("Home", "Enter", "PgDn", "PgDn", "PgDn", "Home")
		for range 3 {
			v.Press("e", "PgDn", "PgDn", "PgDn", "Home")
		}
		v.tick(2).Press("?", "Esc", "Esc", "Esc")
	},
		// Optimizer estimates are not client literals.
		"4812331", " 258 ", `"key_length": "258"`, `"query_cost": "55.10"`, `"filtered": 11.25`, `"created", "PRIMARY"`,
		"pushed condition (o.a =", `"attached_condition": "o.a = `, "key ?", "waits for", "hidden", "libmariadb", "the server says: ",
	)
}

func TestACopiedStatementIsAsPrivateAsTheScreen(t *testing.T) {
	open := 0
	for seed := range uint64(20) {
		r := newMarkerSource(seed)
		v := startTour(t, r, withMarkers(r, threeNodes()), console.Options{Privacy: true}, "Queries", 160, 50).Press("Home", "Enter", "y")
		if m := reveals(v.copied, r.markers); m != "" || v.copied == "" {
			t.Errorf("seed %d: copied %q with %s", seed, v.copied, m)
		}
		v.copied = ""
		if v.Press("P", "y"); reveals(v.copied, r.markers) != "" {
			open++
		}
	}
	if open == 0 {
		t.Error("without privacy no marker is copied either: nothing was tested")
	}
}

func TestPrivacyHoldsInTheDialogsAndRunsOfKills(t *testing.T) {
	t.Parallel()
	privately(t, threeNodes, "Queries", func(v *privacyTour) {
		v.Press("Home", "x", "Tab", "PgDn", "y", "PgDn", "Down", "Esc", "J", "Esc")
		v.Press("Down", "X", "PgDn", "PgDn", "Esc", "Down", "X", "PgDn", "Esc")
		v.Press("Space", "Space", "Space", "x", "Tab", "PgDn", "PgDn", "Esc", "X", "y", "PgDn", "Esc", "U")
		v.Press("/", "node:db1", "Enter", "I", "Ctrl-X", "Tab", "PgDn", "y", "PgDn", "Esc", "Esc")
	}, "Run this?", "KILL QUERY ID 7", "KILL CONNECTION 1", " connections on db1", "INSERT for ", "Finished", "Access denied for user ?@?")
}

func TestPrivacyHoldsForReusedThreadIDs(t *testing.T) {
	privately(t, threeNodes, "Queries", func(v *privacyTour) {
		v.w.with(func(tick uint64, n *model.Node) {
			if p := &n.Sample.Processes.Rows[1]; tick > 20 {
				p.User, p.Host, p.QueryID, p.Time = "usr"+v.r.marker(), v.r.of("app#.shop:4000"), model.N(99), time.Millisecond
			}
		})
		v.Press("z") // the paused snapshot has only the earlier clients
		dialogs.Kill(&v.s.Console, threads.Threads(v.s.Snap), kill.Connection)
		v.tick(1).Press("Tab", "PgDn", "PgDn", "PgDn", "PgDn", "Esc", "z")
	}, "belongs to another session now: user-")
}

func TestPrivacyHoldsInTheScreensOfAWatchRule(t *testing.T) {
	t.Parallel()
	privately(t, threeNodes, "Overview", func(v *privacyTour) {
		v.Press("W", "Esc")
		r, err := kill.ParseRule("kill query after 1 s where !user:" + v.r.marker())
		if err != nil {
			t.Fatal(err)
		}
		v.s.watch.Rule = &dialogs.WatchState{Watch: kill.NewWatch(r)}
		v.tick(12).Press("W", "PgDn", "a", "PgDn", "arm", "Enter").tick(3).Press("PgDn", "Esc").tick(1).Press("W", "d").tick(1)
	},
		kill.ExampleRule, "WATCH preview", "would have killed", "Arm the watch rule: kill query after 1 s where ...", "WATCH armed", "What it did",
		"Access denied for user ?@?")
}

func TestAFilterTypedBeforePrivacyIsNotShownWithIt(t *testing.T) {
	for _, pane := range []string{"Overview", "Queries", "Top queries", "Locks", "Events"} {
		r := newMarkerSource(7)
		v := startTour(t, r, withMarkers(r, lockChain()), console.Options{}, pane, 160, 50)
		m := r.marker()
		if v.Press("/", m, "Enter"); reveals(v.s.content, r.markers) == "" {
			t.Errorf("%s shows no filter", pane)
		}
		if v.Press("P"); !v.s.Privacy {
			t.Fatal("privacy is not on")
		}
	}
}

func TestClientsWhoLeftBeforePrivacyWasOnAreStillRedacted(t *testing.T) {
	r := newMarkerSource(8)
	v := startTour(t, r, withMarkers(r, threeNodes()), console.Options{}, "Queries", 160, 50)
	v.Press("Home", "X", "y", "Esc")
	v.w.with(func(_ uint64, n *model.Node) { n.Sample.Processes.Rows = nil })
	v.tick(3).Press("J")
	if reveals(v.s.content, r.markers) == "" {
		t.Fatalf("the run names no client:\n%s", ansi.Strip(v.s.content))
	}
	v.Press("Esc", "P", "J").Press("Esc")
}
