package cli

import (
	"fmt"
	"os"
	"time"

	"github.com/charmbracelet/x/term"

	"github.com/galeratop/galeratop/model"
)

// progressLine is a status line that is redrawn in place.
type progressLine struct {
	out  *os.File // nil: no terminal
	last time.Time
}

func (a *app) progress() *progressLine { return &progressLine{out: terminalOf(a.streams.err)} }

func (p *progressLine) show(text string) {
	if p.out == nil || time.Since(p.last) < 250*time.Millisecond {
		return
	}
	p.last = time.Now()
	width, _, err := term.GetSize(p.out.Fd())
	if err != nil || width < 20 {
		width = 80
	}
	_, _ = fmt.Fprint(p.out, "\r\x1b[K"+model.Printable(text, width-1))
}

func (p *progressLine) clear() {
	if p.out != nil {
		_, _ = fmt.Fprint(p.out, "\r\x1b[K")
	}
}
