package draw

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestLongTextIsWrappedAtBlanks(t *testing.T) {
	got := Wrap("the quick brown fox jumps over it", 12, 0)
	if strings.Join(got, "|") != "the quick |brown fox |jumps over |it" {
		t.Errorf("got %q", got)
	}
	if got = Wrap(strings.Repeat("x", 30), 10, 2); len(got) != 2 {
		t.Errorf("got %q", got)
	}
	if got = Wrap("漢字漢字", 5, 0); strings.Join(got, "|") != "漢字|漢字" {
		t.Errorf("got %q", got)
	}
}

func TestTextIsCutWithAnEllipsisOnlyWhenItMustBe(t *testing.T) {
	for _, c := range []struct {
		text  string
		width int
		want  string
	}{
		{"abc", 3, "abc"},
		{"abcd", 3, "ab…"},
		{"漢字", 4, "漢字"},
		{"漢字", 3, "漢…"},
		{"漢字漢", 4, "漢… "},
		{"ab\u0301", 2, "ab"},
		{"abc", 0, ""},
		{"abc", 1, "…"},
	} {
		if got := newLine(Unicode, c.width).Put("", c.text).String(); got != c.want {
			t.Errorf("%q in %d: %q, not %q", c.text, c.width, got, c.want)
		}
	}
}

func TestSparklinesShowWhatIsUnknownAsAGap(t *testing.T) {
	points := []model.Real{model.R(0), {}, model.R(4), model.R(8), model.R(99)}
	if got := newLine(Unicode, 7).Spark("", points, 7, 8).String(); got != "  ▁ ▃▆▆" {
		t.Errorf("got %q", got)
	}
	if got := newLine(ASCII, 3).Spark("", points, 3, 8).String(); got != "-##" {
		t.Errorf("got %q", got)
	}
}

func TestScalesEndAtRoundNumbers(t *testing.T) {
	for v, want := range map[float64]float64{0: 1, 1: 1, 3: 5, 10: 10, 11: 20, 480: 500, 0.3: 0.5, 7: 10} {
		if got := RoundTop(v); got < want*0.999 || got > want*1.001 {
			t.Errorf("roundTop(%v) = %v, not %v", v, got, want)
		}
	}
}

func TestANumberThatFitsOnALineIsNeverCut(t *testing.T) {
	got := Wrap("db2 is Primary alone, at a47ed496-7838-11f1-a46a-b16ce63931a1:56888508, and takes writes", 50, 0)
	if want := "a47ed496-7838-11f1-a46a-b16ce63931a1:56888508, "; len(got) != 3 || got[1] != want {
		t.Errorf("%q", got)
	}
}

func TestANumberStaysWithItsUnit(t *testing.T) {
	for _, figure := range []string{"50 GiB", "1.2 MiB/s", "812 bytes", "54 ms", "3 minutes", "17 %"} {
		for width := 12; width < 40; width++ {
			lines := WrapProse("The copy on db3 needs "+figure+" at the most.", width)
			if !strings.Contains(strings.Join(lines, "|"), figure) {
				t.Errorf("in %d cells: %q", width, lines)
			}
		}
	}
}
