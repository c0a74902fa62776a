package cli

import (
	"os"

	"github.com/charmbracelet/x/term"
	"golang.org/x/sys/unix"
)

// terminalOf returns stream as a file if it is a terminal, otherwise nil.
func terminalOf(stream any) *os.File {
	if f, ok := stream.(*os.File); ok && term.IsTerminal(f.Fd()) {
		return f
	}
	return nil
}

// onTerminal reports whether both stdin and stdout are terminals.
func (a *app) onTerminal() bool { return terminalOf(a.in) != nil && terminalOf(a.out) != nil }

// disableEcho turns echo off until restore is called. Call it before printing the prompt, or the start of a pasted
// password would be visible.
func silence(fd uintptr) (restore func()) {
	before, err := term.GetState(fd)
	if err != nil {
		return func() {}
	}
	quiet := *before
	quiet.Lflag &^= unix.ECHO
	_ = term.SetState(fd, &quiet)
	return func() { _ = term.SetState(fd, before) }
}
