// Package docs tests the manual against the code.
package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// place is a file of the source, and a name in it if one follows: `ui/registry.go`, `registry`.
var place = regexp.MustCompile("`((?:[a-z_]+/)+[a-z_]+\\.go)`(?:,\\s+`(\\w+)`)?")

func TestFilesAndNamesInThePagesExist(t *testing.T) {
	found := 0
	for _, page := range append(pages(t), "../README.md", "../CONTRIBUTING.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range place.FindAllStringSubmatch(string(text), -1) {
			found++
			source, err := os.ReadFile(filepath.Join("..", m[1]))
			if err != nil {
				t.Errorf("%s: %v", page, err)
			} else if m[2] != "" && !regexp.MustCompile(`(?m)^(func( \(.*?\))?|type|var) `+m[2]+`\b`).Match(source) {
				t.Errorf("%s: there is no %s in %s", page, m[2], m[1])
			}
		}
	}
	if found < 10 {
		t.Errorf("only %d places were recognised", found)
	}
}
