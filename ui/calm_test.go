package ui

import (
	"testing"

	"github.com/galeratop/galeratop/ui/console"
)

// A screen that stays open must not flicker, so that real changes stand out.
func TestInACalmMinuteNineOfTenCellsOfTheOverviewStay(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 30}, {160, 50}} {
		watch(t, cluster(3), console.Options{}, size[0], size[1], func(s *screen) {
			before := s.Past(27).Tick(3).Text()
			changed, all := 0, 0
			for range 60 {
				now := s.Tick(1).Text()
				for y := range now {
					changed += differing([]rune(before[y]), []rune(now[y]))
					all += size[0]
				}
				before = now
			}
			if share := float64(changed) / float64(all); share > 0.1 {
				t.Errorf("%dx%d: %.0f %% of the cells change each second", size[0], size[1], share*100)
			} else {
				t.Logf("%dx%d: %.1f %%", size[0], size[1], share*100)
			}
		})
	}
}

// differing counts the places at which two lines differ.
func differing(a, b []rune) (n int) {
	for i := range max(len(a), len(b)) {
		if i >= len(a) || i >= len(b) || a[i] != b[i] {
			n++
		}
	}
	return n
}
