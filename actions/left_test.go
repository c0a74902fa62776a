package actions

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyWhatAnotherItemHasIsDropped(t *testing.T) {
	for given, want := range map[string]string{"ab abc": "abc", "abc bc": "abc", "ab ab": "ab", "abc abd": "abc abd"} {
		var list LeftList
		for text := range strings.FieldsSeq(given) {
			list = list.With(LeftItem{Parts: strings.Split(text, ""), Text: text})
		}
		if !slices.EqualFunc(list, strings.Fields(want), func(item LeftItem, text string) bool { return item.Text == text }) {
			t.Errorf("%s: %v", given, list)
		}
	}
}
