package galera

import (
	"testing"

	"github.com/galeratop/galeratop/model/gtid"
)

// A MySQL replica of several sources has one set of GTIDs for all of them.
func TestWhatComesOverOtherLinksIsNotMissingAtTheNewSource(t *testing.T) {
	for name, c := range map[string]struct {
		mine, theirs, elsewhere string
		lacks                   string
		own                     bool
	}{
		"all there":                         {"a:1-9", "a:1-10", "", "", false},
		"some missing":                      {"a:1-9", "a:1-5", "", "a:6-9", false},
		"another source's":                  {"a:1-9,b:1-4", "a:1-10", "b:1-7", "", false},
		"nobody knows whose":                {"a:1-9,b:1-4", "a:1-10", "", "b:1-4", false},
		"both sources have some of it":      {"a:1-9", "a:1-5", "a:1-9", "a:6-9", false},
		"its own, which another source has": {"a:1-9,me:1", "a:1-10", "me:1", "me:1", true},
	} {
		elsewhere, _ := gtid.ParseSet(c.elsewhere)
		if got := compareSets(c.mine, c.theirs, "me", elsewhere); got != (SourceComparison{Lacks: c.lacks, Own: c.own}) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
