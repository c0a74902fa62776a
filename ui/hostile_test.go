package ui

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
)

var hostile = []string{
	"\x1b[2J\x1b[5;8;31mred", "\x1b]0;title\a", "\x1b]8;;file:///\x1b\\link", "\x1bP$q\x1b\\", "\u009b5m\u009d0;c1\u009c\u0085", "\x9b8m",
	"\u202egnp.exe\u2066", "\xff\xfe\x80broken\xc3", "tab\tnl\ncr\r\x00\b\x7f", "漢字テーブル名前", "👩‍👩‍👧‍👦🇩🇪👍🏽❤️1️⃣",
	"e\u0301\u0301\u0301\u0301 z̷̗a̴l̵g̶o̷", "\u1112\u1161\u11ab한글", "กำ ลำ", "\u0600\u06dd\u070f", "ﷺ", "\u00ad\u200b\ufeff\u2028", "कि क्षि",
	"\U000e0001\U000e0020tags", "…─│", strings.Repeat("字", 90), "a" + strings.Repeat("\u0300", 200), strings.Repeat("A long query ", 40),
}

// spoiled ends all text that a spoiler has changed.
const spoiled = "\x1b[8m"

// spoiler puts hostile text in front of every plain string of a value. Equal strings stay equal.
type spoiler struct {
	salt string
	keep []string // node IDs and keywords, which tie a snapshot together
}

func (p spoiler) text(text string) string {
	if text == "" || strings.HasSuffix(text, spoiled) {
		return text
	}
	n := int(crc32.ChecksumIEEE([]byte(p.salt+text)) >> 1)
	return hostile[n%9] + hostile[n/9%len(hostile)] + text + spoiled // the first nine are those that a terminal obeys
}

// keywordFields hold words of galeratop's own or of a fixed list, without which most screens would stay empty.
var keywordFields = []string{"Rule", "Situation", "Action", "ClusterStatus", "Command", "Word"}

func (p spoiler) walk(v reflect.Value, field string) {
	switch kind := v.Kind(); {
	case kind == reflect.Pointer && !v.IsNil():
		p.walk(v.Elem(), field)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && !slices.Contains(keywordFields, f.Name) {
				p.walk(v.Field(i), f.Name)
			}
		}
	case kind == reflect.Slice:
		for i := range v.Len() {
			p.walk(v.Index(i), field)
		}
	case kind == reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			p.walk(value, field)
			v.SetMapIndex(key, value)
		}
	case v.Type() == reflect.TypeFor[string]() && (strings.HasSuffix(field, "Name") || !slices.Contains(p.keep, v.String())):
		v.SetString(p.text(v.String()))
	}
}

func spoil[T any](p spoiler, v *T) *T {
	p.walk(reflect.ValueOf(v), "")
	return v
}

// spoiledSources spoils what the console gets from servers and hosts besides snapshots.
type spoiledSources struct {
	markedRunner
	spoiler
}

func (r spoiledSources) Inspect(ctx context.Context, at string, s *model.Server, p model.Process) (*model.Inspection, error) {
	i, err := markedInspector(r.markedRunner).Inspect(ctx, at, s, p)
	return spoil(r.spoiler, i), err
}

func (r spoiledSources) Explain(ctx context.Context, at string, s *model.Server, p model.Process, json bool) (*model.Explanation, error) {
	x, err := markedInspector(r.markedRunner).Explain(ctx, at, s, p, json)
	return spoil(r.spoiler, x), err
}

func (spoiledSources) Hosts() *inventory.Hosts {
	return &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}}
}

func (r spoiledSources) Start(context.Context, *actions.Plan) console.Job {
	j := &fakeJob{news: make(chan actions.Progress, len(hostile)+1)}
	for _, text := range hostile {
		j.news <- actions.Progress{Stage: actions.Running, Text: text}
	}
	j.news <- actions.Progress{Step: -1, Stage: actions.Wrong, Text: r.text("failed")}
	close(j.news)
	return j
}

func (p spoiler) options(g *fakeGuide) console.Options {
	log := &loggingHost{text: logUntilView + logFromView + "2026-03-01 11:52:00 0 [ERROR] " + strings.Join(hostile, " ") + "\n"}
	sources := spoiledSources{markedRunner{newMarkerSource(1)}, p}
	health := func(context.Context, *model.Snapshot, func(string)) (*console.Health, error) {
		return spoil(p, &console.Health{Findings: splitFindings(), Summary: "3 tables"}), nil
	}
	roller := &fakeRoller{fakeGuide: fakeGuide{move: spoil(p, planned()), then: doneMove()}}
	return console.Options{
		Cluster: p.text("shop"), Demo: p.text("calm"), Notice: p.text("hello"), Inspector: sources, FakeRunner: sources,
		FollowLog: log.options().FollowLog, Recovery: g, Rolling: roller,
		Commands: []console.UserCommand{{Key: "!", Name: "echo", On: "node", Argv: []string{"echo", "{node}", "{cluster}"}, Dangerous: true}},
		Preflight: func(ctx context.Context, s *model.Snapshot, n *model.Node) *preflight.Verdict {
			return spoil(p, secondClusterVerdict(ctx, s, n))
		},
		Health: []*console.HealthCheck{{Key: "E", Word: "schemas", Run: health}},
	}
}

// crawler opens every screen that a key leads to, and checks each frame. It must run in a synctest bubble.
type crawler struct {
	*shell
	t       *testing.T
	inbox   chan tea.Msg
	way     string          // the keys that led here
	seen    map[string]bool // actions and types of modes
	checked map[string]bool // lines
}

var sgr = regexp.MustCompile("\x1b\\[([0-9;]*)m")

// attribute matches one attribute of an SGR sequence.
var attribute = regexp.MustCompile(`[34]8;5;\d+|\d+`)

// check expects a frame that fills the screen exactly, and has no sequence but the theme's styles.
func (c *crawler) check() {
	if c.err != nil {
		c.t.Fatalf("%s: %v", c.way, c.err)
	}
	lines := strings.Split(c.content, "\n")
	checkSize(c.t, lines, c.Width, c.Height)
	own := attribute.FindAllString(strings.Join(sgr.FindAllString(fmt.Sprint(*c.St), -1), ""), -1)
	for _, line := range append(lines, c.View().WindowTitle) {
		if c.checked[line] {
			continue
		}
		c.checked[line] = true
		rest := sgr.ReplaceAllStringFunc(line, func(style string) string {
			if slices.ContainsFunc(attribute.FindAllString(style, -1), func(a string) bool { return !slices.Contains(own, a) }) {
				return style
			}
			return ""
		})
		obeyed := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) }
		if !utf8.ValidString(rest) || strings.ContainsFunc(rest, obeyed) {
			c.t.Errorf("something got through that moves or hides text: %q", rest)
		}
	}
	if c.t.Failed() {
		c.t.Fatalf("after %s", c.way)
	}
}

// run starts a command, then delivers all messages that arrive without time passing.
func (c *crawler) run(cmd tea.Cmd) {
	start := func(cmds ...tea.Cmd) {
		for _, cmd := range slices.DeleteFunc(cmds, func(cmd tea.Cmd) bool { return cmd == nil }) {
			go func() { c.inbox <- cmd() }()
		}
		synctest.Wait()
	}
	for start(cmd); len(c.inbox) > 0; {
		msg := <-c.inbox
		if batch, ok := msg.(tea.BatchMsg); ok {
			start(batch...)
			continue
		}
		_, cmd := c.Update(msg)
		c.check()
		start(cmd)
	}
}

func (c *crawler) send(msg tea.Msg) { c.run(func() tea.Msg { return msg }) }

func (c *crawler) resize(sizes ...[2]int) {
	for _, size := range sizes {
		c.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
	}
}

// first reports whether something is met for the first time.
func (c *crawler) first(name string) bool {
	defer func() { c.seen[name] = true }()
	return !c.seen[name]
}

// explore looks at a new kind of mode at all sizes, and follows the keys that lead on from it.
func (c *crawler) explore(kind string) {
	mode, way := c.Mode, c.way
	if d, ok := mode.(*dialogs.DialogMode); ok {
		kind = d.Plan.Action
	}
	if mode == nil || !c.first(fmt.Sprintf("%s %T", kind, mode)) {
		return
	}
	c.resize([2]int{minWidth, minHeight}, [2]int{80, 24}, [2]int{160, 50})
	for _, k := range []string{"Enter", "Down", "Enter", "Tab", "End", "e", "a", "i", "y", "paste", "Enter"} {
		c.Mode, c.way = mode, way+" "+k
		if k == "paste" {
			c.send(tea.PasteMsg{Content: strings.Join(hostile[:12], "")})
		} else {
			c.send(tourKey(k))
		}
		c.explore(kind)
	}
	if d, ok := mode.(*dialogs.DialogMode); ok && len(d.Plan.Steps) > 0 {
		c.run(d.Run(&c.Console))
		c.explore(kind)
	}
}

// crawl runs a pane's own actions, and those of the others that have not been run yet.
func (c *crawler) crawl(pane int, rewound bool) {
	prepare := func() {
		c.Mode, c.Paused, c.Privacy = nil, false, false
		c.resume()
		if rewound {
			c.step(-1)
		}
		c.Show(pane)
		c.Pane().SetFilter(nil)
		c.dispatch(tourKey("Home"))
		c.dispatch(tourKey("Down"))
	}
	c.way = c.Names[pane]
	c.resize([2]int{120, 30})
	prepare()
	c.resize([2]int{80, 24}, [2]int{120, 30}, [2]int{160, 50})
	for i := 0; ; i++ {
		if i >= len(c.actions()) { // an action may change the list
			return
		}
		a, own := c.actions()[i], i < len(c.userKeys())+len(c.Pane().Keys())
		c.way = a.Name
		if own {
			c.way = c.Names[pane] + ": " + a.Name
		}
		if a.Reason() != "" || !c.first(c.way) {
			continue
		}
		c.run(a.Run(&c.Console))
		if c.Mode == nil && own { // it may have changed the pane's view
			c.resize([2]int{80, 24})
		}
		c.resize([2]int{160, 50})
		c.explore("")
		prepare()
	}
}

// troubled has locks, digests, drifted settings and a very long finding.
func troubled() *world {
	w, long := lockChain(), strings.Repeat("A long query ", 2_000)
	w.change = slices.Concat(w.change, drifted(3).change, shopping("db1").change)
	return withFinding(w, model.Finding{Level: model.LevelWarning, Title: long, Why: long, Do: []string{long}}, 100)
}

func TestHostileTextLeavesEveryScreenInShape(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Chdir(t.TempDir()) // some keys save files
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Cleanup(lineWidths.Clear)
	scenes := map[string]struct {
		world *world
		moves []*steps.Move
	}{
		"split":    {splitBrain(), []*steps.Move{sideMove(), wordsMove()}},
		"stall":    {stall(), []*steps.Move{readMove(), positionMove()}},
		"joining":  {joining(), []*steps.Move{watchMove(), refusedMove()}},
		"troubled": {troubled(), []*steps.Move{actMove(), handMove()}},
	}
	for _, name := range testkit.ShortSample(slices.Sorted(maps.Keys(scenes))) {
		scene := scenes[name]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				p, g := spoiler{salt: name}, &fakeGuide{move: doneMove(), then: doneMove(), prints: hostile}
				c := newCrawler(t, scene.world, p, g)
				for pane := range registry {
					c.crawl(pane, false)
				}
				c.crawl(0, true)
				c.resume()
				for i, move := range scene.moves {
					g.set(spoil(p, move))
					c.recovery.Show(&c.Console)
					c.explore(fmt.Sprint("recovery ", i))
				}
				for _, mode := range []console.Mode{&dialogs.DialogMode{}, &dialogs.RunMode{}, &helpMode{}, &timeMode{}} {
					if !strings.Contains(fmt.Sprint(c.seen), fmt.Sprintf("%T", mode)) {
						t.Errorf("the crawl never reached a %T", mode)
					}
				}
			})
		})
	}
}

func newCrawler(t *testing.T, w *world, p spoiler, g *fakeGuide) *crawler {
	t.Helper()
	for _, n := range w.nodes {
		p.keep = append(p.keep, n.ID)
	}
	c := &crawler{t: t, inbox: make(chan tea.Msg, 1000), seen: map[string]bool{}, checked: map[string]bool{}}
	c.shell = staticShell(t, w.skip(17), p.options(g), 0)
	c.Feed = deafFeed{c.Feed}
	for range 5 {
		s := spoil(p, w.Next())
		c.receive(snapshotMsg{Snapshot: s, threads: record.Pack(s)})
	}
	t.Cleanup(func() { time.Sleep(time.Hour) }) // lets the commands' timers end
	return c
}

// deafFeed ignores demands, of which a fakeFeed keeps only so many.
type deafFeed struct{ console.Feed }

func (deafFeed) Demand(model.Subject) {}
