package draw

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/themes"
)

func themedKit(tb testing.TB) Kit {
	tb.Helper()
	theme, err := themes.Load("dark")
	if err != nil {
		tb.Fatal(err)
	}
	return Kit{St: NewStyles(theme, colorprofile.TrueColor), G: Unicode}
}

func FuzzBlocksAreRectanglesWithoutForeignSequences(f *testing.F) {
	for _, text := range []string{
		"\x1b[2J\x1b]0;title\a\u009b31m", "a\x00b\nc\r\td", "漢字テーブル名前 漢字", "👩‍👩‍👧‍👦🇩🇪", "\xff\xfe", "", "plain words",
	} {
		for _, width := range []uint8{0, 1, 5, 6, 9, 14, 40} {
			f.Add(text, width, width/3)
		}
	}
	k := Kit{St: &Styles{}, G: Unicode} // no styles, so any escape is foreign
	f.Fuzz(func(t *testing.T, text string, w, h uint8) {
		width, height := int(w), int(h)
		words := k.Text("", text, width)
		box := k.Box(Frame{Title: text, Note: text, Width: width, Height: height}, words)
		row := k.Row(1, box, k.Indent(2, words))
		for i, b := range []Block{words, box, row, k.Stack(words, row), k.Place(width, height, row)} {
			if len(b.Lines()) != b.Height() {
				t.Errorf("block %d has %d lines and a height of %d", i, len(b.Lines()), b.Height())
			}
			for _, line := range b.Lines() {
				if ansi.StringWidth(line) != b.Width() || strings.ContainsAny(line, "\x1b\a\x00\r\t\u009b") {
					t.Errorf("block %d, %d cells wide, has the line %q", i, b.Width(), line)
				}
			}
		}
		if width > 0 && height > 0 && (box.Width() != width || box.Height() != height) {
			t.Errorf("a box of %dx%d is %dx%d", width, height, box.Width(), box.Height())
		}
	})
}

func TestBoxHasItsTitleAndNoteInTheTopEdge(t *testing.T) {
	k := themedKit(t)
	box := k.Box(Frame{Title: "db1", Note: "2s", Style: k.St.Crit, Width: 18}, k.Text(k.St.Text, "one two three four", 14))
	want := []string{"╭─ db1 ───── 2s ─╮", "│ one two three  │", "│ four           │", "╰────────────────╯"}
	if got := strings.Split(ansi.Strip(box.text), "\n"); !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
	for _, line := range box.Lines() {
		if !strings.HasPrefix(line, string(k.St.GraphCrit)) {
			t.Errorf("the border of %q has another colour", line)
		}
	}
}

func TestBlockCacheKeepsWhatIsInUseAndStaysSmall(t *testing.T) {
	k := themedKit(t)
	renders := 0
	for i := range 10_000 {
		k.Text("", fmt.Sprint("changing text ", i), 80)
		k.cached(layout{content: "steady"}, func() string { renders++; return "steady" })
	}
	if held := len(k.St.blocks.young) + len(k.St.blocks.old); renders != 1 || held > 2000 {
		t.Errorf("%d renders of one block, %d blocks held", renders, held)
	}
}

func TestMeterHasHalfCellsAndIsFullOnlyAtOne(t *testing.T) {
	for share, want := range map[float64]string{
		-1: "....", 0: "....", 0.001: "....", 0.1: "-...", 0.34: "=-..", 0.5: "==..", 0.999: "===-", 1: "====", 7: "====",
	} {
		if got := newLine(ASCII, 4).Meter("", "", share, 4).String(); got != want {
			t.Errorf("%v is drawn as %q", share, got)
		}
	}
}
