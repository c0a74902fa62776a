package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// manualPath matches a path into the manual, but not the end of a URL or of another project's path.
var manualPath = regexp.MustCompile(`(?:^|[^\w/]|\./)(docs/[\w./-]+\.(?:md|json|svg|png))\b`)

func TestEveryPathIntoTheManualExists(t *testing.T) {
	found := 0
	must(t, filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == ".git" || path == "../dist" || path == "../testdata/stored"):
			return filepath.SkipDir
		case !entry.Type().IsRegular():
			return nil
		}
		for _, named := range manualPaths(read(t, path)) {
			found++
			if _, err := os.Stat(filepath.Join("..", named)); err != nil {
				t.Errorf("%s names %s, which does not exist", path, named)
			}
		}
		return nil
	}))
	if found < 50 {
		t.Errorf("only %d paths were recognised", found)
	}
}

// manualPaths returns the paths that a file names, unless it is binary.
func manualPaths(text string) (paths []string) {
	if strings.Contains(text, "\x00") {
		return nil
	}
	for line := range strings.Lines(text) {
		if !strings.Contains(line, "docs/") {
			continue
		}
		for _, m := range manualPath.FindAllStringSubmatch(line, -1) {
			paths = append(paths, m[1])
		}
	}
	return paths
}
