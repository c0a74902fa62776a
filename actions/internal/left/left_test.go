package left

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyWhatAnotherItemHasIsDropped(t *testing.T) {
	for given, want := range map[string]string{"ab abc": "abc", "abc bc": "abc", "ab ab": "ab", "abc abd": "abc abd"} {
		var list List
		for text := range strings.FieldsSeq(given) {
			list = list.With(Item{strings.Split(text, ""), text})
		}
		if !slices.EqualFunc(list, strings.Fields(want), func(item Item, text string) bool { return item.Text == text }) {
			t.Errorf("%s: %v", given, list)
		}
	}
}
