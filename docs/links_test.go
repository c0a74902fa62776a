package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	fenced  = regexp.MustCompile("(?ms)^```.*?^```")
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	anchor  = regexp.MustCompile(`<a id="([^"]+)">`)
	noSlug  = regexp.MustCompile(`[^\pL\pN _-]`)
)

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("%s: %v, %v", pattern, paths, err)
	}
	return paths
}

// pages returns all pages of the manual.
func pages(t *testing.T) []string {
	t.Helper()
	return append(glob(t, "*.md"), glob(t, "*/*.md")...)
}

func prose(t *testing.T, page string) string {
	t.Helper()
	return fenced.ReplaceAllString(read(t, page), "")
}

// anchors returns what may follow # in a link to the page, as GitHub derives it from the headings.
func anchors(t *testing.T, page string) (ids []string) {
	t.Helper()
	text := prose(t, page)
	for _, m := range heading.FindAllStringSubmatch(text, -1) {
		ids = append(ids, strings.ReplaceAll(noSlug.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	for _, m := range anchor.FindAllStringSubmatch(text, -1) {
		ids = append(ids, m[1])
	}
	return ids
}

func TestLinksLeadSomewhereAndEveryPictureIsShown(t *testing.T) {
	linked, ids := map[string]bool{}, map[string][]string{}
	for _, page := range slices.Concat(glob(t, "../docs/*.md"), glob(t, "../docs/*/*.md"), glob(t, "../*.md")) {
		for _, m := range link.FindAllStringSubmatch(prose(t, page), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			file, id, _ := strings.Cut(m[1], "#")
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			linked[target] = true
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s: %v", page, m[1], err)
			} else if id != "" && ids[target] == nil {
				ids[target] = anchors(t, target)
			}
			if id != "" && !slices.Contains(ids[target], id) {
				t.Errorf("%s links to %s, but there is no such heading", page, m[1])
			}
		}
	}
	for _, picture := range append(glob(t, "../docs/*.svg"), glob(t, "../docs/*.png")...) {
		if !linked[filepath.Clean(picture)] {
			t.Errorf("no page shows %s", picture)
		}
	}
}

func TestTheContentsListEveryPage(t *testing.T) {
	listed := []string{"README.md"}
	for _, cells := range tableRows(section(t, "README.md", "## Contents")) {
		for _, m := range link.FindAllStringSubmatch(strings.Join(cells, " "), -1) {
			listed = append(listed, m[1])
		}
	}
	sameNames(t, "the pages in the table of contents", listed, pages(t))
}

func TestTheReadmeIsShortAndStartsWithWhatANewUserNeeds(t *testing.T) {
	const screen, most = 40, 130
	lines := slices.Collect(strings.Lines(read(t, "../README.md")))
	if len(lines) > most {
		t.Errorf("the README has %d lines, want at most %d", len(lines), most)
	}
	first := strings.Join(lines[:min(screen, len(lines))], "")
	for _, command := range []string{"make build", "make release", "GRANT PROCESS", "galeratop doctor", "go run . demo", "go test ./..."} {
		if !strings.Contains(first, command) {
			t.Errorf("the first %d lines lack %q", screen, command)
		}
	}
}

func TestTheEmergencyPageIsOneScreenAndEasyToFind(t *testing.T) {
	const rows, columns = 24, 80
	page := regexp.MustCompile(`(?m)^<!--.*\n`).ReplaceAllString(read(t, "emergency.md"), "") // as help prints it
	if n := strings.Count(page, "\n"); n > rows {
		t.Errorf("it has %d lines, want at most %d", n, rows)
	}
	for line := range strings.SplitSeq(page, "\n") {
		if len(line) > columns {
			t.Errorf("wider than %d columns: %s", columns, line)
		}
	}
	for _, words := range []string{"cluster is down", "non-Primary", "split brain", "does not join", "slow"} {
		if !strings.Contains(page, words) {
			t.Errorf("a search for %q does not find it", words)
		}
	}
	if top, _, _ := strings.Cut(read(t, "../README.md"), "\n!["); !strings.Contains(top, "(docs/emergency.md)") {
		t.Error("the top of the README does not link to it")
	}
}
