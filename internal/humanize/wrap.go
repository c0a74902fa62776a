package humanize

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Hanging returns label and text as lines of at most width columns, each with its newline. The text keeps to the right of
// the label. Its last word does not stand alone if the word before fits beside it. A command is never broken, even
// if it is longer than a line.
func Hanging(label, text string, width int) string {
	indent := ansi.StringWidth(label)
	words := Unbroken(strings.Join(strings.Fields(text), " "))
	if n := len(words); n > 2 {
		if pair := words[n-2] + " " + words[n-1]; indent+ansi.StringWidth(pair) <= width {
			words = append(words[:n-2], pair)
		}
	}
	var lines []string
	for _, word := range words {
		last := len(lines) - 1
		if last >= 0 && indent+ansi.StringWidth(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return label + strings.Join(lines, "\n"+strings.Repeat(" ", indent)) + "\n"
}
