package topology

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

var update = flag.Bool("update", false, "rewrite the golden file")

func TestDrawings(t *testing.T) {
	var got strings.Builder
	for _, name := range slices.Sorted(maps.Keys(scenes)) {
		e := envOf(scenes[name]())
		for _, size := range [][2]int{{160, 10}, {100, 6}, {80, 1}} {
			fmt.Fprintf(&got, "-- %s %dx%d --\n", name, size[0], size[1])
			for _, line := range Of(e).Fit(e, size[0], size[1]) {
				got.WriteString(strings.TrimRight(line, " ") + "\n")
			}
		}
	}
	const file = "testdata/drawings.txtar"
	if *update {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(file); err != nil || string(want) != got.String() {
		t.Errorf("differs from %s (%v); -update rewrites it:\n%s", file, err, got.String())
	}
}

func coloured(t testing.TB, s *model.Snapshot) *console.Env {
	t.Helper()
	theme, err := themes.Load("dark")
	if err != nil {
		t.Fatal(err)
	}
	e := envOf(s)
	e.St = draw.NewStyles(theme, colorprofile.ANSI256)
	return e
}

// hostile gives names that are long, wide and full of escape sequences.
func hostile(s *model.Snapshot) *model.Snapshot {
	for _, n := range s.Nodes {
		n.Name += "\x1b]0;x\a数据库数据库\n\x1b[2J.example"
	}
	for i := range s.Balancers {
		b := &s.Balancers[i]
		b.Name, b.Backends[0].Why = s.Nodes[0].Name, s.Nodes[0].Name
	}
	for i := range s.Transfers {
		s.Transfers[i].Donor, s.Transfers[i].Why = s.Nodes[0].Name, s.Nodes[0].Name
	}
	return s
}

func TestEverySizeIsKeptAndEveryNodeCanBeSelected(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, name := range slices.Sorted(maps.Keys(scenes)) {
		for round := range 3 * testkit.ShortCount(3) {
			e, width, height := coloured(t, scenes[name]()), 40+random.IntN(170), 1+random.IntN(16)
			switch round % 3 {
			case 1:
				hostile(e.Snap)
			case 2:
				e.G = draw.ASCII
			}
			where := fmt.Sprintf("%s, round %d, %dx%d", name, round, width, height)
			p := Of(e)
			fitted, whole := p.Fit(e, width, height), p.Whole(e, width, height, View{Selected: p.Unusual()})
			if len(fitted) == 0 || len(fitted) > height {
				t.Errorf("%s: %d lines", where, len(fitted))
			}
			checkLines(t, where, slices.Concat(fitted, whole.Lines()), width, e.G == draw.ASCII)
			for _, n := range e.Snap.Nodes {
				s, found := whole.Find(n.ID)
				if !found || whole.At(s.X, s.Y) != n.ID {
					t.Fatalf("%s: %s cannot be selected", where, n.ID)
				}
				if there := ansi.Strip(ansi.Cut(whole.Lines()[s.Y], s.X, s.X+s.Width)); round%3 != 1 && !strings.Contains(there, n.Name) {
					t.Errorf("%s: the spot of %s has %q", where, n.Name, there)
				}
			}
		}
	}
}

func checkLines(t *testing.T, where string, lines []string, width int, ascii bool) {
	t.Helper()
	for _, line := range lines {
		obeyed := strings.Contains(line, "\x1b]") || strings.Contains(line, "\x1b[2J") || strings.ContainsAny(line, "\a\n")
		foreign := ascii && strings.ContainsFunc(line, func(r rune) bool { return r > '~' })
		if ansi.StringWidth(line) != width || obeyed || foreign {
			t.Fatalf("%s: %d cells: %q", where, ansi.StringWidth(line), line)
		}
	}
}

func TestTheHeightStaysAsNodesBeginToPause(t *testing.T) {
	for _, size := range []int{3, 9, 30} {
		for height := 1; height <= 14; height++ {
			nodes, heights := component(names(size)), map[int]bool{}
			for i := range min(size, 9) {
				e := envOf(snapshot(nodes))
				heights[len(Of(e).Fit(e, 120, height))] = true
				pausing(nodes[size-1-i])
			}
			if len(heights) > 1 {
				t.Errorf("%d nodes in %d lines: %v", size, height, heights)
			}
		}
	}
}

func BenchmarkFit(b *testing.B) {
	for _, name := range []string{"calm", "links", "hundred in trouble"} {
		e := coloured(b, scenes[name]())
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				e.Snap.Nodes[0].Sample.Status.ThreadsConnected = model.N(int64(i))
				Of(e).Fit(e, 160, 10)
			}
		})
	}
}
