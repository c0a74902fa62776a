package salvage

import (
	"slices"
	"testing"
)

func FuzzTheShortcutFindsTheWordsOfThePattern(f *testing.F) {
	for _, text := range []string{
		"", "order 17 of 3", " 12:30:11x 12:30 ", `a:1:{i:0;s:3:"a12";}`, "2024-01-02T03 1.5.6 v7 ab3f9", "é12zł\t4\xff5",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got [][]int
		for start, end := range wordsWithDigits(text) {
			got = append(got, []int{start, end})
		}
		if want := digits().FindAllStringIndex(text, -1); !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	})
}
