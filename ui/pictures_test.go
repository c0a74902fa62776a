package ui

import (
	"context"
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/film"
	"github.com/galeratop/galeratop/ui/console"
)

// The pictures of README and docs are made from the demo: go test ./ui -run Pictures -pictures ../docs
var filmedInto = flag.String("pictures", "", "draw the pictures of the documentation into this directory")

// filmed is a console on a demo scenario that can capture frames.
type filmed struct {
	*labScreen
	frames []film.Frame
}

// shoot plays a scenario and, given a name, writes the captured frames as SVG.
func shoot(t *testing.T, name, scenario string, width, height int, play func(*filmed)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &filmed{labScreen: onDemo(t, scenario, width, height, nil)}
		play(s)
		if *filmedInto == "" || name == "" || t.Failed() {
			return
		}
		f, err := os.Create(filepath.Join(*filmedInto, name+".svg"))
		if err != nil {
			t.Fatal(err)
		}
		if err := film.Draw(f, s.frames...); err != nil {
			t.Error(err)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	})
}

// onDemo starts the console as the command demo does. See onScreen for output.
func onDemo(t *testing.T, scenario string, width, height int, output io.Writer) *labScreen {
	t.Helper()
	sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Scenario: scenario, Seed: 1, Balancing: demo.OneBalancer()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	hosts := inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: sim.RunOnHost}, Name: sim.HostOf}
	inspector := inspect.NewInspector(sim.Driver)
	inspector.ExplainDriver = sim.ExplainDriver
	opt := console.Options{Interval: time.Second, Cluster: "shop-prod", Inspector: inspector, Output: output}
	look := collector.Options{Seeds: sim.Addresses()[:1], Driver: sim.Driver, Balancers: sim.Balancers(), Resources: hosts.Resources}
	if sim.InPods() {
		look.Pods = sim.Pods
	}
	return onCollector(t, width, height, filepath.Join(t.TempDir(), "audit.jsonl"), look, hosts, opt)
}

// The steps of a screen in the manual are times to wait, and keys. A plus stands for a space.
func TestReferenceOfScreens(t *testing.T) {
	testkit.SkipIfShort(t)
	t.Parallel()
	docpage.KeepShown(t, "screen", *update, docpage.Simulated(func(t *testing.T, e docpage.Example) string {
		t.Helper()
		s := onDemo(t, e.Scenario, 80, 24, io.Discard)
		for _, step := range e.Steps {
			if wait, err := time.ParseDuration(step); err == nil {
				time.Sleep(wait)
			} else {
				s.Press(strings.ReplaceAll(step, "+", " "))
			}
		}
		return s.text()
	}))
}

// sees waits until all texts are on the screen.
func (s *filmed) sees(texts ...string) *filmed {
	s.t.Helper()
	s.shows(texts...)
	return s
}

// keep captures a frame with its display time and caption.
func (s *filmed) keep(long time.Duration, caption string) {
	f := film.Frame{For: long}
	for y := range s.term.Height() {
		row := make([]film.Cell, s.term.Width())
		for x := range row {
			row[x] = cellAt(s.labScreen, x, y)
		}
		f.Rows = append(f.Rows, row)
	}
	if caption != "" {
		row := make([]film.Cell, s.term.Width())
		for x, r := range []rune("  " + caption) {
			row[x].Text = string(r)
		}
		for x := range row {
			row[x].Back, row[x].Fore, row[x].Bold = ansi.IndexedColor(24), ansi.IndexedColor(231), true
		}
		f.Rows = append(f.Rows, row)
	}
	s.frames = append(s.frames, f)
}

func cellAt(s *labScreen, x, y int) film.Cell {
	c := s.term.CellAt(x, y)
	if c == nil {
		return film.Cell{}
	}
	out := film.Cell{Text: c.Content, Fore: c.Style.Fg, Back: c.Style.Bg, Bold: c.Style.Attrs&1 != 0}
	if c.Style.Attrs&(1<<5) != 0 { // reverse
		out.Fore, out.Back = out.Back, out.Fore
		if out.Fore == nil {
			out.Fore = ansi.IndexedColor(234)
		}
		if out.Back == nil {
			out.Back = ansi.IndexedColor(252)
		}
	}
	return out
}

func TestPicturesTellHowAnIncidentEnds(t *testing.T) {
	t.Parallel()
	shoot(t, "demo", "runaway", 112, 30, func(s *filmed) {
		const blink, look, read = 700 * time.Millisecond, 2500 * time.Millisecond, 5 * time.Second
		s.sees("3 of 3 nodes Synced").keep(2*time.Second, "A cluster, from the address of one node")
		for range 9 {
			time.Sleep(4 * time.Second)
			s.keep(blink, "A report runs away, and somebody forgets a transaction")
		}
		s.keep(look, "The first line says what is wrong")
		s.Press("v")
		s.keep(read, "v  why: what it means, the evidence, what to do")
		s.Press("a")
		s.sees("Run this?").keep(read, "a  does it: every change shows its plan first")
		s.Press("y")
		s.sees("Finished").keep(look, "y  and its effect is verified")
		s.Press("Esc", "Esc")
		time.Sleep(3 * time.Second)
		s.Press("Home", "Down", "Down", "Down")
		s.sees("x kill query").keep(look, "The locks are free. The report still runs")
		s.Press("x")
		s.sees("Run this?", "SELECT c.email").keep(look, "x  kill the selected query")
		s.Press("y")
		s.shows("Finished").Press("Esc")
		time.Sleep(5 * time.Second)
		s.sees("3 of 3 nodes Synced").keep(4*time.Second, "galeratop: the htop of Galera Cluster")
	})
}

func TestPicturesShowEveryPane(t *testing.T) {
	if *filmedInto == "" {
		t.Skip("-pictures draws them; other tests know what panes show")
	}
	for _, p := range []struct {
		name, scenario string
		after          time.Duration
		keys           []string
		shows          string
	}{
		{"pane-1-overview", "runaway", 40 * time.Second, nil, "idle in a transaction"},
		{"pane-2-nodes", "flow-control", 30 * time.Second, []string{"2"}, "writers paused"},
		{"pane-3-flow-control", "flow-control", 30 * time.Second, []string{"3"}, "Who pauses the cluster"},
		{"pane-4-queries", "lock-chain", 40 * time.Second, []string{"4", "Home"}, "Queries: "},
		{"pane-5-top-queries", "runaway", 40 * time.Second, []string{"5", "Home"}, "statements"},
		{"pane-6-locks", "lock-chain", 40 * time.Second, []string{"6", "Home"}, "threads wait"},
		{"pane-7-configuration", "drift", 40 * time.Second, []string{"7", "Home"}, "pc.ignore_sb"},
		{"pane-8-events", "partition", 50 * time.Second, []string{"8"}, "PARTITION"},
		{"pane-9-health", "drift", 40 * time.Second, []string{"9"}, "Selected"},
		{"recovery", "full-crash", 50 * time.Second, []string{"R", "", "", "y"}, "── Confirm"},
	} {
		shoot(t, p.name, p.scenario, 130, 34, func(s *filmed) {
			time.Sleep(p.after)
			for _, key := range append(p.keys, "") {
				if key == "" {
					time.Sleep(12 * time.Second) // wait for slow polls
					continue
				}
				s.Press(key)
			}
			s.sees(p.shows).keep(0, "")
		})
	}
	shoot(t, "balancers", "two-writers", 160, 34, func(s *filmed) {
		time.Sleep(50 * time.Second)
		s.sees("old clients").keep(0, "")
	})
}
