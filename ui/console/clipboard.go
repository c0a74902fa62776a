package console

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
)

// This file copies text, and says no more than is known about where it has arrived.

// CopyText sends text to the clipboard. what names it for the message.
func (s *Console) CopyText(what, text string) tea.Cmd {
	switch ctx := s.Ctx; {
	case s.Opt.Output != os.Stdout: // the environment describes another terminal
	case os.Getenv("TMUX") != "": // by default it ignores the sequence
		return func() tea.Msg { return throughTmux(ctx, what, text) }
	case os.Getenv("STY") != "" || os.Getenv("TERM") == "linux":
		s.Notify("not copied: this terminal has no clipboard for programs; " + byHand)
		return nil
	}
	s.Notify("asked the terminal to copy " + what + "; or " + byHand)
	return tea.SetClipboard(text)
}

const byHand = "select it after M"

// outcome is a message for the footer.
type outcome string

func (o outcome) Apply(s *Console) bool {
	s.Notify(string(o))
	return true
}

func throughTmux(ctx context.Context, what, text string) outcome {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, args := range [][]string{{"load-buffer", "-w", "-"}, {"load-buffer", "-"}} { // -w, to pass it on, is of 3.2
		load := exec.CommandContext(ctx, "tmux", args...)
		load.Stdin = strings.NewReader(text)
		if load.Run() == nil {
			return outcome("copied to tmux's buffer: " + what)
		}
	}
	return "not copied: tmux does not answer; " + byHand
}
