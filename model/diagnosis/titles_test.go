package diagnosis

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// titles is the set of lines for the golden file of titles, one per test case.
var titles sync.Map

// checkTitle checks that the title of f mentions the space-separated facts (node names, numbers, variables) in order.
// Its wording is compared with the golden file, under the rule and the name of the case, once all tests have run.
func checkTitle(t *testing.T, name string, f *model.Finding, facts string) {
	t.Helper()
	titles.Store(f.Rule+" | "+name+" | "+f.Title+"\n", true)
	rest := f.Title
	for fact := range strings.FieldsSeq(facts) {
		var found bool
		if _, rest, found = strings.Cut(rest, fact); !found {
			t.Errorf("%s (%s): %q does not mention %q", f.Rule, name, f.Title, facts)
			return
		}
	}
}

func checkTitles() error {
	var lines []string
	for key := range titles.Range {
		if line, ok := key.(string); ok {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return checkGolden(filepath.Join("../..", "testdata", "titles.txt"), []byte(strings.Join(lines, "")))
}
