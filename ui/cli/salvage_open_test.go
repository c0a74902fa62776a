package cli

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/model"
)

func TestSalvageFindsTheFileOfAnOpenLossOrSaysWhoHasIt(t *testing.T) {
	saved, err := salvage.Open("../../testdata/stored/lost-writes-v1.gtw")
	must(t, err)
	saved.Losses = []string{"a"}
	path, err := saved.Save(t.TempDir(), time.Now())
	must(t, err)
	for name, c := range map[string]struct {
		lost  model.LostWrites
		own   []string
		found bool
	}{
		"where the note says":      {model.LostWrites{ID: "a", File: path}, nil, true},
		"a copy":                   {model.LostWrites{ID: "a", File: "/elsewhere.gtw"}, []string{path}, true},
		"on another machine":       {model.LostWrites{ID: "a", File: "/elsewhere.gtw"}, nil, false},
		"another file of its name": {model.LostWrites{ID: "b", File: path}, []string{path}, false},
	} {
		c.lost.By = "alice@ws"
		paths, elsewhere := findSaved([]model.LostWrites{c.lost}, c.own)
		named := strings.Contains(strings.Join(elsewhere, ""), "alice@ws")
		if slices.Contains(paths, path) != c.found || named == c.found {
			t.Errorf("%s: got %q and %q, want found: %t, or else the colleague", name, paths, elsewhere, c.found)
		}
	}
}
