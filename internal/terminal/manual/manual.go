package manual

import (
	"embed"
	"io/fs"
	"path"
	"regexp"
	"strings"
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
var comment = regexp.MustCompile(`(?m)^<!-- .* -->\n`)

// Page returns the Markdown of a page. The topic is its path, with or without folders, ".md" and an anchor.
func Page(topic string) (text string, ok bool) {
	wanted := nameOf(topic)
	for _, name := range Pages() {
		if wanted == name || wanted == path.Base(name) {
			page, err := fs.ReadFile(Files, "docs/"+name+".md")
			return comment.ReplaceAllString(string(page), ""), err == nil
		}
	}
	return "", false
}

func nameOf(link string) string {
	file, _, _ := strings.Cut(link, "#")
	return strings.TrimSuffix(strings.TrimPrefix(file, "docs/"), ".md")
}
