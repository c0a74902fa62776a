package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// graded returns a finding with its grade. Its rivals follow the steps, which are right whatever the cause: so every
// screen, report and program that shows advice shows them too.
func graded(f model.Finding) model.Finding {
	f.Grade, f.Do = model.GradeOf(f.Rivals), slices.Clip(f.Do)
	for _, rival := range f.Rivals {
		f.Do = append(f.Do, rival.String())
	}
	return f
}
