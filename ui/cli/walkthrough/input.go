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
type lineReader struct {
	lines      chan typedLine
	promptedAt time.Time // when the current prompt was shown
}

type typedLine struct {
	text string
	at   time.Time
}

// maxTypeAhead is how many lines are buffered; the rest are dropped.
const maxTypeAhead = 1000

func newLineReader() lineReader { return lineReader{lines: make(chan typedLine, maxTypeAhead)} }

// listen reads until the input ends.
func (t *lineReader) listen(in io.Reader) {
	for scan := bufio.NewScanner(in); scan.Scan(); {
		select {
		case t.lines <- typedLine{strings.TrimSpace(scan.Text()), time.Now()}:
		default:
		}
	}
	close(t.lines)
}

// quitWord is accepted at any time, even before a prompt.
const quitWord = "q"

// next returns the first line typed after the prompt, and calls early for each one typed before it.
func (t *lineReader) next(ctx context.Context, early func(text string)) (string, error) {
	for {
		select {
		case l, open := <-t.lines:
			switch {
			case !open || l.text == quitWord:
				return "", ErrLeft
			case !l.at.Before(t.promptedAt):
				return l.text, nil
			}
			early(l.text)
		case <-ctx.Done():
			return "", ErrLeft
		}
	}
}
