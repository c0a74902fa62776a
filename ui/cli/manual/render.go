package manual

import (
	"path"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
)

var (
	// block matches, in this order: fenced code, a table, and a paragraph or list.
	block    = lazy.Regexp("(?m)^ *```.*\n((?s:.*?))^ *```$|((?:^\\|.*\n)+)|(?:^(?:`?[^`|\n].*)\n)+")
	listItem = lazy.Regexp(`^ *(?:-|\d+\.) `)
	cell     = lazy.Regexp(`\|((?:\\\||[^|\n])+)`)
	link     = lazy.Regexp(`!?\[([^\]]*)\]\(([^)\s]+)\)`)
	// markup matches code first, since a star in code is no emphasis.
	markup = lazy.Regexp("`([^`]+)`|\\\\([[:punct:]])|\\*\\*|\\*(\\w[^*`]*)\\*|<a id=\"[^\"]*\"></a>")
)

// Render returns a page as plain text of a given width. Code keeps its lines, so that it can be copied.
// It knows only the Markdown that the manual uses.
func Render(page string, width int) string {
	var blocks []string
	for _, m := range block().FindAllStringSubmatch(page, -1) {
		switch text, code, table := m[0], m[1], m[2]; {
		case strings.HasPrefix(text, "!["): // a picture
		case strings.HasPrefix(text, "```console"), strings.HasPrefix(text, "```text"):
			blocks = append(blocks, renderOutput(code, width))
		case code != "":
			blocks = append(blocks, code)
		case table != "":
			blocks = append(blocks, renderTable(table, width))
		case strings.HasPrefix(text, "#"):
			title := plain(strings.TrimLeft(text, "# "))
			underline := strings.Repeat("-", min(ansi.StringWidth(title), width))
			blocks = append(blocks, humanize.Hanging("", title, width)+underline+"\n")
		default:
			blocks = append(blocks, renderProse(text, width))
		}
	}
	return strings.Join(blocks, "\n")
}

// Opening renders as many paragraphs from the start of a section as fit into some lines, and at least one beside the
// title. It reports whether that is all of the section.
func Opening(topic string, width, lines int) (text string, isWhole bool) {
	section, _ := Page(topic)
	for i, span := range block().FindAllStringIndex(section, -1) {
		longer := Render(section[:span[1]], width)
		if i > 1 && strings.Count(longer, "\n") > lines {
			return text, false
		}
		text = longer
	}
	return text, true
}

// renderOutput wraps what a command has printed, but not the command.
func renderOutput(text string, width int) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if ansi.StringWidth(line) > width && !strings.HasPrefix(line, "$ ") {
			line = humanize.Hanging(strings.TrimSuffix(line, strings.TrimLeft(line, " ")), line, width)
		}
		out.WriteString(line)
	}
	return out.String()
}

// renderProse fills a paragraph, or each item of a list.
func renderProse(text string, width int) string {
	var items []string
	for line := range strings.Lines(text) {
		last := len(items) - 1
		if last < 0 || listItem().MatchString(line) || strings.HasSuffix(items[last], ":\n") {
			items = append(items, line)
		} else {
			items[last] += line
		}
	}
	var out strings.Builder
	for _, item := range items {
		bullet := listItem().FindString(item)
		out.WriteString(humanize.Hanging(bullet, plain(item[len(bullet):]), width))
	}
	return out.String()
}

// renderTable gives each cell a line, since columns of sentences do not fit a terminal.
func renderTable(table string, width int) string {
	var out strings.Builder
	rows := strings.Split(table, "\n")
	heads := cell().FindAllStringSubmatch(rows[0], -1)
	for _, row := range rows[2:] {
		for i, m := range cell().FindAllStringSubmatch(row, len(heads)) {
			label, text := "    ", plain(strings.ReplaceAll(m[1], `\|`, "|"))
			if text == "" {
				continue
			}
			if i == 0 {
				label = "- "
			} else if head := plain(heads[i][1]); head != "" {
				text = head + ": " + text
			}
			out.WriteString(humanize.Hanging(label, text, width))
		}
	}
	return out.String()
}

// plain removes the markup. A link to another page is followed by its target, which "help" accepts.
func plain(text string) string {
	text = link().ReplaceAllStringFunc(strings.Join(strings.Fields(text), " "), func(whole string) string {
		m := link().FindStringSubmatch(whole)
		label, page := m[1], nameOf(m[2])
		if _, exists := Page(page); !exists {
			return label
		}
		if _, anchor, found := strings.Cut(m[2], "#"); found {
			return label + " (help " + page + "#" + anchor + ")"
		}
		if label == path.Base(page) {
			return label
		}
		return label + " (help " + page + ".md)"
	})
	return markup().ReplaceAllString(text, "$1$2$3")
}
