package cli

import (
	"fmt"
	"os"
	"time"

	"github.com/charmbracelet/x/term"
	"golang.org/x/sys/unix"

	"github.com/galeratop/galeratop/model"
)

// terminalOf returns stream as a file if it is a terminal, otherwise nil.
func terminalOf(stream any) *os.File {
	if f, ok := stream.(*os.File); ok && term.IsTerminal(f.Fd()) {
		return f
	}
	return nil
}

// onTerminal reports whether both stdin and stdout are terminals.
func (std *streams) onTerminal() bool { return terminalOf(std.in) != nil && terminalOf(std.out) != nil }

// disableEcho turns echo off until restore is called. Call it before printing the prompt, or the start of a pasted
// password would be visible.
func disableEcho(fd uintptr) (restore func()) {
	before, err := term.GetState(fd)
	if err != nil {
		return func() {}
	}
	quiet := *before
	quiet.Lflag &^= unix.ECHO
	_ = term.SetState(fd, &quiet)
	return func() { _ = term.SetState(fd, before) }
}

// progressLine is a status line that is redrawn in place.
type progressLine struct {
	out  *os.File // nil: no terminal
	last time.Time
}

func (std *streams) progress() *progressLine { return &progressLine{out: terminalOf(std.err)} }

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
