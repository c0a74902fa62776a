package salvage

import (
	"slices"
	"testing"
)

func FuzzRulesAreRefusedOrNameKnownTables(f *testing.F) {
	for _, text := range []string{"add.stock = ['n']", "skip.stock = ['* where n=1']", "renumber.orders = []", "x"} {
		f.Add("[s]\n" + text)
	}
	study := NewStudy(&shop().Saved)
	f.Fuzz(func(t *testing.T, text string) {
		rules, err := study.ParseRules([]byte(text))
		if err != nil && rules != nil {
			t.Errorf("some rules apply in spite of: %v", err)
		}
		for _, r := range rules {
			unknown := slices.ContainsFunc(r.selectors, func(s selector) bool { return s.table == nil })
			if unknown || r.table == nil || slices.Contains(r.targets, nil) {
				t.Errorf("%+v", r)
			}
		}
	})
}
