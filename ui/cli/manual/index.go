package manual

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/ui/config"
)

// part is the text between two headings.
type part struct{ page, anchor, text string }

func (p part) topic() string { return p.page + "#" + p.anchor }

// parts returns those that are written for users.
func parts() (all []part) {
	for _, name := range Pages() {
		if strings.HasPrefix(name, "dev/") {
			continue
		}
		page, _ := Page(name)
		for line, h := range outline(page) {
			if h.depth > 0 {
				all = append(all, part{page: name, anchor: h.anchor})
			} else if len(all) > 0 {
				all[len(all)-1].text += line
			}
		}
	}
	return all
}

// document is what a search can find: a section, or one flag, key or column.
type document struct {
	Hit
	title string   // names its subject
	lines []string // are the sentences and rows of which a hit shows one
	// aliases say its subject in other words: the links to a section and its page's name, or an item's description.
	aliases     string
	isReference bool
}

// itemPages are the pages in which each row that begins with a name is a document, with the noun for such a row.
var itemPages = map[string]string{
	"reference/flags": "Flag", "reference/keys": "Key", "reference/columns": "Column", "reference/checks": "Check",
}

func documents() (all []document) {
	sections := parts()
	labels := linkLabels(sections)
	for _, p := range sections {
		if p.page == index {
			continue
		}
		if noun := itemPages[p.page]; noun != "" {
			all = append(all, items(p, noun)...)
			p.text = itemRow().ReplaceAllString(p.text, "")
		}
		all = append(all, document{
			Hit: Hit{Topic: p.topic()}, title: p.anchor, lines: sentences(p.text),
			aliases:     p.page + " " + labels[p.anchor],
			isReference: strings.HasPrefix(p.page, "reference/"),
		})
	}
	return append(all, configKeys()...)
}

// linkLabels returns the texts of all links by their anchor. They often say a heading in other words.
func linkLabels(sections []part) map[string]string {
	labels := map[string]string{}
	for _, p := range sections {
		for _, m := range link().FindAllStringSubmatch(p.text, -1) {
			_, anchor, _ := strings.Cut(m[2], "#")
			labels[anchor] += " " + m[1]
		}
	}
	return labels
}

var (
	// itemRow matches a row that begins with code, and its first two cells.
	itemRow = lazy.Regexp("(?m)^\\| (`.+?) \\| (.+?) \\|.*\n")
	// lineEnd matches the end of a sentence or of a paragraph, and the start of a row or of an item in a list.
	lineEnd = lazy.Regexp(`\.\s+|\n\n|\n\|(?:-+\|)*|\n *- `)
)

func items(p part, noun string) (all []document) {
	for _, row := range itemRow().FindAllStringSubmatch(p.text, -1) {
		name := oneLine(row[1])
		d := item(name, Hit{Item: noun + " " + name, Topic: p.topic(), Line: oneLine(row[2])})
		if p.page == "reference/keys" { // The name of a key, such as Right or End, says nothing of its subject.
			d.title = ""
		}
		all = append(all, d)
	}
	return all
}

func item(name string, h Hit) document {
	return document{Hit: h, title: name, lines: []string{h.Line}, aliases: h.Line, isReference: true}
}

// configKeys takes the comment above a key, or above its group of keys, as its description.
func configKeys() (all []document) {
	about, used := "", false
	for line := range strings.Lines(config.Sample) {
		if comment, is := strings.CutPrefix(line, "# "); is {
			if used {
				about, used = "", false
			}
			about = strings.TrimSpace(about + " " + comment)
			continue
		}
		used = true
		if m := configKey().FindStringSubmatch(line); m != nil {
			all = append(all, item(m[1], Hit{Item: m[1] + " in config.toml", Line: about}))
		}
	}
	return all
}

var configKey = lazy.Regexp(`^#?(\w+) = `)

// sentences returns the sentences and rows of a text, and then its lines of code. Pictured screens and outputs are left
// out, since they show the words of every subject.
func sentences(text string) []string {
	var lines, code []string
	for i, piece := range strings.Split(text, "```") {
		language, rest, _ := strings.Cut(piece, "\n")
		if i%2 == 0 {
			lines = append(lines, lineEnd().Split(piece, -1)...)
		} else if language != "text" && language != "console" {
			code = append(code, strings.Split(rest, "\n")...)
		}
	}
	lines = append(lines, code...)
	for i, line := range lines {
		lines[i] = oneLine(line)
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// oneLine returns Markdown as one line of text.
func oneLine(text string) string {
	if strings.ContainsAny(text, "[`*\\<") {
		text = markup().ReplaceAllString(link().ReplaceAllString(text, "$1"), "$1$2$3")
	}
	return strings.Trim(strings.Join(strings.Fields(text), " "), " |")
}
