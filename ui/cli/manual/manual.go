package manual

import (
	"cmp"
	"embed"
	"io/fs"
	"iter"
	"path"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
)

// Files holds the folder docs. It stays empty in another program that calls cli.Main.
var Files fs.FS = embed.FS{}

// Pages returns the names of all pages, such as "emergency" and "reference/keys". Those in subfolders come last.
func Pages() (names []string) {
	for _, pattern := range []string{"docs/*.md", "docs/*/*.md"} {
		files, _ := fs.Glob(Files, pattern) // fails only for a malformed pattern
		for _, file := range files {
			names = append(names, nameOf(file))
		}
	}
	return names
}

// comment matches the lines that tell the tests what to generate.
var comment = lazy.Regexp(`<!-- .* -->\n`)

// Page returns the Markdown of a page. The topic is its path, with or without folders and ".md". An anchor chooses
// a section.
func Page(topic string) (text string, ok bool) {
	wanted := nameOf(topic)
	for _, name := range Pages() {
		if wanted == name || wanted == path.Base(name) {
			page, err := fs.ReadFile(Files, "docs/"+name+".md")
			_, anchor, _ := strings.Cut(topic, "#")
			return section(comment().ReplaceAllString(string(page), ""), anchor), err == nil
		}
	}
	return "", false
}

// notInAnchor matches what GitHub drops from a heading to make its anchor.
var notInAnchor = lazy.Regexp(`[^\pL\pN _-]`)

// heading has the depth 0 for a line that is none.
type heading struct {
	depth  int
	anchor string
}

// outline yields the lines of a page, each with the heading that it is.
func outline(page string) iter.Seq2[string, heading] {
	return func(yield func(string, heading) bool) {
		inCode := false
		for line := range strings.Lines(page) {
			inCode = inCode != strings.HasPrefix(line, "```")
			var h heading
			if marks, title, _ := strings.Cut(line, " "); !inCode && strings.Trim(marks, "#") == "" {
				h = heading{len(marks), anchorOf(title)}
			}
			if !yield(line, h) {
				return
			}
		}
	}
}

func anchorOf(title string) string {
	return strings.ReplaceAll(notInAnchor().ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

// section returns the part of a page under a heading, or all of it if no heading has that anchor.
func section(page, anchor string) string {
	if anchor == "" {
		return page
	}
	var text strings.Builder
	depth := 0
	for line, h := range outline(page) {
		if h.depth > 0 && h.depth <= depth {
			break
		}
		if h.depth > 0 && h.anchor == anchor {
			depth = h.depth
		}
		if depth > 0 {
			text.WriteString(line)
		}
	}
	return cmp.Or(text.String(), page)
}

func nameOf(link string) string {
	file, _, _ := strings.Cut(link, "#")
	file = strings.TrimPrefix(strings.TrimPrefix(file, "../"), "docs/")
	return strings.TrimSuffix(file, ".md")
}
