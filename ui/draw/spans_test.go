package draw

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

func TestSpansChangeColoursAndNoCell(t *testing.T) {
	k, random := themedKit(t), rand.New(rand.NewPCG(1, 2))
	pieces := []string{"db1", " ", ", ", "größe", "漢字", "\x1b[2J", "\xff", "SELECT 1", "…"}
	for range 2000 {
		var b strings.Builder
		for range random.IntN(12) {
			b.WriteString(pieces[random.IntN(len(pieces))])
		}
		text, from, width := b.String(), random.IntN(20)-2, 2+random.IntN(30)
		spans := []Span{{from, from + random.IntN(9), k.St.Accent}, {from + 8, from + random.IntN(40), k.St.Quoted()}}
		got := k.Line(40).Spans(k.St.Text, text, spans, width).String() + strings.Join(k.Sentence(k.St.Text, text, spans, width).Lines(), "\n")
		want := k.Line(40).Clip(k.St.Text, text, width).String() + strings.Join(k.Text(k.St.Text, text, width).Lines(), "\n")
		if ansi.Strip(got) != ansi.Strip(want) || strings.Contains(got, "\x1b[2J") {
			t.Fatalf("%q, %v in %d cells:\n got %q\nwant %q", text, spans, width, got, want)
		}
	}
}

func TestASpanGoesOnInTheNextLine(t *testing.T) {
	k := themedKit(t)
	lines := k.Sentence("", " runs SELECT id FROM t now", []Span{{6, 22, k.St.Quoted()}}, 14).Lines()
	want := []string{
		k.Line(14).Put("", "runs ").Put(k.St.Quoted(), "SELECT").String(),
		k.Line(14).Put(k.St.Quoted(), "id FROM t").Put("", " now").String(),
	}
	if k.St.Quoted() == "" || strings.Join(lines, "\n") != strings.Join(want, "\n") {
		t.Errorf("%q", lines)
	}
}
