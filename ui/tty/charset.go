// Package tty deals with the terminal below the console: whether it shows UTF-8, and split escape sequences. The locale
// alone does not tell the first: ssh, sudo and containers often leave none, on a terminal that does.
package tty

import (
	"cmp"
	"context"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
)

func locale() string {
	return strings.ToLower(cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_CTYPE"), os.Getenv("LANG")))
}

func localeIsUTF8() bool { return strings.Contains(strings.ReplaceAll(locale(), "-", ""), "utf8") }

// OnlyASCII reports whether it is known in advance that UTF-8 would not arrive.
func OnlyASCII(ctx context.Context) bool {
	switch {
	case localeIsUTF8():
		return false
	case os.Getenv("TMUX") != "": // it would answer a probe itself, and then draw underscores
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		said, _ := exec.CommandContext(ctx, "tmux", "display-message", "-p", "#{client_utf8}").Output()
		return string(said) == "0\n"
	}
	inScreen, namesAnother := os.Getenv("STY") != "", strings.Contains(locale(), ".")
	return inScreen || namesAnother
}

// Probe asks where the cursor is after a blank of two bytes at the start of the last line, unless the locale is UTF-8.
func Probe() tea.Cmd {
	const afterFirstFrame = 300 * time.Millisecond
	const question = ansi.SaveCursor + "\x1b[999;1H\u00a0" + ansi.RequestCursorPositionReport + "\r " + ansi.RestoreCursor
	if localeIsUTF8() {
		return nil
	}
	return tea.Tick(afterFirstFrame, func(time.Time) tea.Msg { return tea.RawMsg{Msg: question} })
}

// ProbeFailed reports whether each byte took a cell. What seems to come from the first line is Shift-F3 or the like.
func ProbeFailed(answer tea.CursorPositionMsg) bool { return answer.Y > 0 && answer.X == 2 }

// Repair clears the screen after a failed probe. To xterm, bytes of the graphs have protected cells and set tab stops.
func Repair() tea.Cmd {
	const unprotect = "\x1b[0\"q"
	usualTabs := ansi.SaveCursor + "\x1b[3g\r" + strings.Repeat("\x1b[8C\x1bH", 64) + ansi.RestoreCursor
	return tea.Sequence(tea.Raw(unprotect+usualTabs), tea.ClearScreen)
}

// Colours corrects the profile of an output for GNU screen, which rounds 256 colours unless its own terminal has them.
func Colours(detected colorprofile.Profile, out io.Writer) colorprofile.Profile {
	inScreen := out == os.Stdout && os.Getenv("STY") != ""
	if inScreen && !strings.Contains(os.Getenv("TERM"), "256color") {
		return min(detected, colorprofile.ANSI)
	}
	return detected
}
