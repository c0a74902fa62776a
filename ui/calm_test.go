package ui

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAtMostATenthOfTheCellsChangeInASecondOfTheCalmDemo(t *testing.T) {
	t.Parallel()
	const width, height = 160, 50
	synctest.Test(t, func(t *testing.T) {
		s := onDemo(t, "calm", width, height, io.Discard).shows("Statements under 1s")
		time.Sleep(10 * time.Second) // the sections appear
		before := s.text()
		for second := range 120 {
			time.Sleep(time.Second)
			synctest.Wait()
			now := s.text()
			if changed := changedCells(before, now); changed == 0 || changed > width*height/10 {
				t.Errorf("in second %d, %d cells changed, want 1 to a tenth:\n%s\n%s", second, changed, before, now)
			}
			before = now
		}
		if strings.Contains(before, "can be stale") {
			t.Errorf("the notice on stale reads belongs in Health only:\n%s", before)
		}
	})
}

// changedCells compares two screens that are equally large, and whose characters each fill one cell.
func changedCells(before, after string) (changed int) {
	old := []rune(before)
	for i, r := range []rune(after) {
		if i >= len(old) || old[i] != r {
			changed++
		}
	}
	return changed
}
