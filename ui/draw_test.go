package ui

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// staticShell returns a shell without a Bubble Tea program, for rendering tests.
func staticShell(t testing.TB, w *world, opt console.Options, ticks int) *shell {
	t.Helper()
	if opt.Theme == "" {
		opt.Theme = "dark"
	}
	opt.ConfirmDelay = cmp.Or(opt.ConfirmDelay, -1) // no confirm delay
	s, err := newShell(t.Context(), newFakeFeed(), opt)
	if err != nil {
		t.Fatal(err)
	}
	s.profile = colorprofile.ANSI256
	s.restyle()
	for range ticks {
		s.addSnapshot(w.Next())
	}
	return s
}

// checkSize expects lines to fill the screen exactly, by both grapheme width and wcwidth.
func checkSize(t testing.TB, lines []string, width, height int) {
	t.Helper()
	if len(lines) != height {
		t.Errorf("%d lines on a screen of %d", len(lines), height)
	}
	for i, l := range lines {
		if a, b := widths(l); a != width || b != width {
			t.Errorf("line %d of %dx%d is %d or %d cells wide: %q", i, width, height, a, b, l)
		}
	}
}

// lineWidths caches widths: most lines recur at many screen heights, and measuring them is slow.
var lineWidths sync.Map

func widths(line string) (graphemes, wc int) {
	cached, ok := lineWidths.Load(line)
	if !ok {
		cached = [2]int{ansi.StringWidth(line), ansi.StringWidthWc(line)}
		lineWidths.Store(line, cached)
	}
	both := cached.([2]int)
	return both[0], both[1]
}

func TestNoSizeOfScreenBreaksAnything(t *testing.T) {
	t.Parallel()
	testkit.SkipIfShort(t)
	t.Cleanup(lineWidths.Clear)
	for _, name := range testkit.ShortSample(slices.Sorted(maps.Keys(scenes))) {
		s := staticShell(t, scenes[name](), console.Options{Production: true, Demo: "partition"}, 22)
		overlays := []console.Mode{&helpMode{of: s}, &paletteMode{of: s}, newFilterMode(nil), newExplain(s, &splitFindings()[0], time.Time{})}
		for pane := range registry {
			s.Show(pane)
			// Every pane is drawn at every size. Overlays hardly depend on the pane, so they take turns.
			turn := pane
			for width := 1; width <= 200; width += 1 + width/5 {
				for height := 1; height <= 60; height += 1 + height/4 {
					s.Width, s.Height = width, height
					turn++
					for _, s.Mode = range []console.Mode{nil, overlays[turn%len(overlays)]} {
						checkSize(t, s.lines(), width, height)
					}
				}
			}
		}
	}
}

func TestPanesSurviveSizesThatTheShellWouldNotGive(t *testing.T) {
	t.Parallel()
	for _, scene := range scenes {
		s := staticShell(t, scene(), console.Options{}, 22)
		for _, p := range s.Panes {
			p.Refresh()
			for width := 1; width < 40; width += 3 {
				for height := 1; height < 12; height++ {
					checkSize(t, p.View(width, height), width, height)
				}
			}
		}
	}
}

// TestBytesToTheTerminal measures a busy minute; the figure is in the log.
func TestBytesToTheTerminal(t *testing.T) {
	for _, pane := range []string{"1", "2", "3", "8"} {
		w := cluster(3)
		w.threads = 10
		watch(t, w, withTerminal(console.Options{}), 160, 50, func(s *screen) {
			s.Past(27).Tick(3).Press(pane)
			before := s.out.count()
			s.Tick(30)
			rate := (s.out.count() - before) / 30
			t.Logf("pane %s: %d bytes a second", pane, rate)
			if rate > 6000 {
				t.Errorf("pane %s writes %d bytes a second", pane, rate)
			}
		})
	}
}

func TestColumnsStayAlignedBesideWideCharacters(t *testing.T) {
	w := cluster(2)
	w.with(func(_ uint64, n *model.Node) {
		n.Sample.Processes.Rows[0].User = "注文システム"
		n.Sample.Processes.Rows[1].User = "e\u0301tienne"
	})
	s := staticShell(t, w, console.Options{}, 1)
	s.Width, s.Height = 160, 30
	at := -1
	for _, l := range s.lines() {
		plain := ansi.Strip(l)
		if before, _, found := strings.Cut(plain, " shop "); found && strings.Contains(plain, "51") {
			if at < 0 {
				at = draw.Cells(before)
			}
			if got := draw.Cells(before); got != at {
				t.Errorf("the database is in column %d, not %d: %s", got, at, plain)
			}
		}
	}
	if at < 0 {
		t.Fatal("no row found")
	}
}
