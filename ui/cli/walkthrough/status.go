package walkthrough

import (
	"cmp"
	"fmt"
	"os"
	"time"

	"github.com/charmbracelet/x/term"

	"github.com/galeratop/galeratop/model/diagnosis/progress"
)

// statusLine is the progress of a long step. A terminal has it redrawn in place.
type statusLine struct {
	shown string // while the cursor is at its end
	at    time.Time
}

// showProgress shows the cluster's long step, or else the fallback. It reports whether there was either.
func (w *Walkthrough) showProgress(fallback string) bool {
	columns, terminal := width, false
	if file, ok := w.out.(*os.File); ok {
		own, _, err := term.GetSize(file.Fd())
		columns, terminal = cmp.Or(own, width), err == nil
	}
	line := fallback
	if w.Runner != nil {
		line = cmp.Or(progress.Line(w.Runner.Latest(), columns-1), fallback)
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	switch {
	case line == "":
		return false
	case line == w.status.shown:
	case terminal:
		_, _ = fmt.Fprintf(w.out, "\r%-*.*s", columns-1, columns-1, line)
		w.status.shown = line
	case time.Since(w.status.at) >= time.Minute:
		w.status.at = time.Now()
		_, _ = fmt.Fprintln(w.out, " ", w.status.at.Format(time.TimeOnly), line)
	}
	return true
}

// endStatus leaves the line as it is. The caller holds the mutex.
func (w *Walkthrough) endStatus() {
	if w.status.shown != "" {
		_, _ = fmt.Fprintln(w.out)
	}
	w.status.shown = ""
}

// clients says what the clients have now, as the beginning of a list.
func (w *Walkthrough) clients() string {
	if w.Runner == nil || w.Runner.Latest() == nil {
		return ""
	}
	return progress.DescribeWrites(w.Runner.Latest()) + "; "
}
