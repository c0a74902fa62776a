package ui

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/console"
)

func TestAnOKSaysInTheHeaderWhatItCouldNotSee(t *testing.T) {
	for width, want := range map[int]string{80: "some SQL errors", 160: "performance_schema is off"} {
		w := cluster(3)
		w.diagnose = func(s *model.Snapshot) {
			s.Headline = diagnosis.Verdict(s)
			s.NotSeen = []model.Unseen{{What: "some SQL errors", Why: "performance_schema is off"}}
		}
		watch(t, w, console.Options{}, width, 24, func(s *screen) { s.Tick(1).Has("1 check").Press("v").Has(want) })
	}
}
