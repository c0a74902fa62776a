package walkthrough

import (
	"bufio"
	"context"
	"io"
	"strings"
	"time"
)

// lineReader reads the operator's input. A line only answers a prompt that was shown before it arrived: one typed too
// early, or twice, must not confirm a step that nobody has read.
type typed struct {
	lines chan typedLine
	asked time.Time // when the current prompt was shown
}

type typedLine struct {
	text string
	at   time.Time
}

// maxTypeAhead is how many lines are buffered; the rest are dropped.
const manyLines = 1000

func newTyped() typed { return typed{lines: make(chan typedLine, manyLines)} }

// listen reads until the input ends.
func (t *typed) listen(in io.Reader) {
	for scan := bufio.NewScanner(in); scan.Scan(); {
		select {
		case t.lines <- typedLine{strings.TrimSpace(scan.Text()), time.Now()}:
		default:
		}
	}
	close(t.lines)
}

// quitWord is accepted at any time, even before a prompt.
const leaves = "q"

// next returns the first line typed after the prompt, and calls early for each one typed before it.
func (t *typed) next(ctx context.Context, early func(text string)) (string, error) {
	for {
		select {
		case l, open := <-t.lines:
			switch {
			case !open || l.text == leaves:
				return "", ErrLeft
			case !l.at.Before(t.asked):
				return l.text, nil
			}
			early(l.text)
		case <-ctx.Done():
			return "", ErrLeft
		}
	}
}
