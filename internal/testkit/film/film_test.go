package film

import (
	"encoding/xml"
	"errors"
	"image/color"
	"io"
	"strings"
	"testing"
	"time"
)

func screen(lines ...string) (f Frame) {
	f.For = time.Second
	for _, line := range lines {
		row := make([]Cell, 0, len(line))
		for _, r := range line {
			row = append(row, Cell{Text: string(r)})
		}
		f.Rows = append(f.Rows, row)
	}
	return f
}

func TestALoopIsWellFormedAndHasEachLineOnce(t *testing.T) {
	a, b := screen("a < b & c", "same line"), screen("  ▁▄█  ok", "same line")
	b.Rows[0][7].Fore, b.Rows[0][7].Back = color.White, color.Black
	var out strings.Builder
	if err := Draw(&out, a, b); err != nil {
		t.Fatal(err)
	}
	for d := xml.NewDecoder(strings.NewReader(out.String())); ; {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("%v in %s", err, out.String())
		}
	}
	if n := strings.Count(out.String(), "same line"); n != 1 {
		t.Errorf("a line of both frames is there %d times", n)
	}
	for _, want := range []string{"a &lt; b &amp; c", "50.000%{transform:translateX(-72px)}", "2.0s step-end infinite", "#ffffff"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in %s", want, out.String())
		}
	}
}

func TestAStillDoesNotMove(t *testing.T) {
	var out strings.Builder
	if err := Draw(&out, screen("one")); err != nil || strings.Contains(out.String(), "animation") {
		t.Errorf("%v, %s", err, out.String())
	}
}
