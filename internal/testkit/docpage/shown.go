package docpage

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
)

// Example is an output that a page shows. The line before its code block says how it is made:
//
//	<!-- KIND: SCENARIO STEP...; lines 1-8 12-14 -->
//
// The lines are optional.
type Example struct {
	Scenario string
	Steps    []string
	Commands []string // the lines of the block that begin with "$ ", without that
}

// Simulated has run called in a synctest bubble, always at the same time of night.
func Simulated(run func(*testing.T, Example) string) func(*testing.T, Example) string {
	return func(t *testing.T, e Example) (text string) {
		t.Helper()
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Until(time.Date(2026, 3, 12, 3, 10, 0, 0, time.UTC)))
			text = run(t, e)
		})
		return text
	}
}

var (
	// word leaves out what differs between two runs: figures, graphs, padding and the s of a plural.
	word   = regexp.MustCompile(`\pL{2,}[^\PLs]`)
	cutOff = regexp.MustCompile(`\S*…`)
)

// KeepShown fails the test unless run returns all words of each example of a kind, in their order. With update, it
// writes such an example anew instead, and fills an empty one.
func KeepShown(t *testing.T, kind string, update bool, run func(*testing.T, Example) string) {
	t.Helper()
	block := regexp.MustCompile("(?s)(<!-- " + kind + ": ([^\n]*) -->\n```\\w*\n((?:\\$ [^\n]*\n)*))(.*?)```\n")
	top, err := checkout() // run may change the directory
	if err != nil {
		t.Fatal(err)
	}
	pages, _ := filepath.Glob(filepath.Join(top, "docs", "*.md")) // fails only for a malformed pattern
	for _, path := range append(pages, filepath.Join(top, "README.md")) {
		shown := block.FindAllStringSubmatch(read(t, path), -1)
		if !update && kind == "screen" { // a page's later screens replay its story from the start
			shown = shown[:testkit.ShortCount(len(shown))]
		}
		for _, m := range shown {
			head, commands, old := m[1], m[3], m[4]
			recipe, ranges, _ := strings.Cut(m[2], "; lines ")
			t.Run(filepath.Base(path)+" "+recipe, func(t *testing.T) {
				all := strings.Trim(run(t, example(recipe, commands)), "\n")
				switch {
				case old != "" && hasWordsOf(all, old):
				case update: // read anew, since the tests of another package write the same pages
					write(t, path, strings.Replace(read(t, path), m[0], head+excerpt(t, all, ranges)+"```\n", 1))
				default:
					t.Errorf("the page has\n%s\nand the program shows\n%s\nrun: %s", old, all, Command)
				}
			})
		}
	}
}

func example(recipe, commands string) Example {
	steps := strings.Fields(recipe)
	e := Example{Scenario: steps[0], Steps: steps[1:]}
	for line := range strings.Lines(commands) {
		e.Commands = append(e.Commands, strings.Trim(line, "$ \n"))
	}
	return e
}

func hasWordsOf(all, part string) bool {
	rest := word.FindAllString(all, -1)
	for _, w := range word.FindAllString(cutOff.ReplaceAllString(part, ""), -1) {
		i := slices.Index(rest, w)
		if i < 0 {
			return false
		}
		rest = rest[i+1:]
	}
	return true
}

// excerpt returns the lines in the ranges, and marks what it leaves out between them.
func excerpt(t *testing.T, text, ranges string) string {
	t.Helper()
	all := strings.Split(text, "\n")
	var b strings.Builder
	for r := range strings.FieldsSeq(cmp.Or(ranges, fmt.Sprint("1-", len(all)))) {
		var first, last int
		if _, err := fmt.Sscanf(r, "%d-%d", &first, &last); err != nil || first < 1 || last < first || last > len(all) {
			t.Fatalf("%s is no range of:\n%s", r, text)
		}
		if b.Len() > 0 {
			b.WriteString("...\n")
		}
		for _, line := range all[first-1 : last] {
			b.WriteString(strings.TrimRight(line, " \r") + "\n")
		}
	}
	return b.String()
}

// checkout returns the folder that has go.mod.
func checkout() (string, error) {
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, missing := os.Stat(filepath.Join(dir, "go.mod")); missing == nil {
			return dir, nil
		}
	}
	return "", errors.Join(err, errors.New("the test runs outside the source tree"))
}
