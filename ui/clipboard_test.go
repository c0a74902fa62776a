package ui

import (
	"os"
	"testing"

	"github.com/galeratop/galeratop/ui/console"
)

func TestTheTextTakesTheWayThatTheTerminalHas(t *testing.T) {
	dir := t.TempDir()
	oldTmux := []byte("#!/bin/sh\n[ $2 = - ] && read -r text && echo $text >$0.buffer")
	if err := os.WriteFile(dir+"/tmux", oldTmux, 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	t.Setenv("TMUX", "socket")
	var s console.Console
	s.Ctx, s.Opt.Output = t.Context(), os.Stdout
	s.CopyText("it", "text\n")()
	if got, err := os.ReadFile(dir + "/tmux.buffer"); string(got) != "text\n" {
		t.Errorf("%q, %v", got, err)
	}
	t.Setenv("TMUX", "")
	t.Setenv("STY", "7.pts-0")
	if s.CopyText("it", "text") != nil {
		t.Error("screen drops the sequence")
	}
}
