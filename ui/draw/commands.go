package draw

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
)

// continued ends a line of a shell command that goes on in the next.
const continued = `\`

// WrapCommands is Wrap for a text whose commands can be copied as they stand. One that fits on a line is not broken. A
// longer one is broken between its arguments, and for a shell with a backslash.
func WrapCommands(text string, commands []humanize.Command, width int) []string {
	isLongShell := func(c humanize.Command) bool { return c.Shell && Wider(text[c.From:c.To], width-1) }
	if slices.ContainsFunc(commands, isLongShell) {
		width -= len(continued)
	}
	var whole [][]int
	for _, c := range commands {
		if !Wider(text[c.From:c.To], width-1) {
			whole = append(whole, []int{c.From, c.To})
			continue
		}
		for _, at := range humanize.Argument.FindAllStringIndex(text[c.From:c.To], -1) {
			if !Wider(text[c.From+at[0]:c.From+at[1]], width-1) {
				whole = append(whole, []int{c.From + at[0], c.From + at[1]})
			}
		}
	}
	lines, end := wrap(text, width, 0, whole), 0
	for i, line := range lines {
		end += len(line)
		goesOn := func(c humanize.Command) bool { return c.Shell && c.From < end && end < c.To }
		betweenWords := strings.HasSuffix(line, " ") || strings.HasPrefix(text[end:], " ")
		if slices.ContainsFunc(commands, goesOn) && betweenWords {
			lines[i] += continued
		}
	}
	return lines
}

// WrapProse wraps one of our own sentences.
func WrapProse(text string, width int) []string {
	text = strings.TrimSpace(text)
	return WrapCommands(text, humanize.Commands(text), width)
}
