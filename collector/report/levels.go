package report

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// sameFault names, for a rule of the diagnosis, the check that finds the same fault of a table.
var sameFault = map[string]string{"running-out": "ids-run-out", "writes-stay": "not-replicated"}

// alignLevels gives the findings about one fault of one table the highest of their levels. Each side knows something
// that the other does not: the diagnosis sees growth and writes, and the checks count rows.
func (r *Report) alignLevels() {
	for i := range r.Findings {
		f := &r.Findings[i]
		checked, own := r.withSameFault(f), f.Level
		for _, other := range checked {
			r.raise(f, other.Level)
			r.raise(other, own) // A finding may name several tables, and the level of one says nothing of the next.
		}
		if len(checked) > 0 && i == 0 { // the headline is that of the first finding
			r.Headline.Level = max(r.Headline.Level, f.Level)
		}
	}
	slices.SortStableFunc(r.Findings, func(a, b model.Finding) int { return cmp.Compare(b.Level, a.Level) })
}

// raise leaves alone what config.toml has lowered.
func (r *Report) raise(f *model.Finding, to model.Level) {
	if f.Lowered == nil {
		f.Level = max(f.Level, to)
		r.limits.Apply(f)
	}
}

// withSameFault returns the findings of the checks about the same fault of the tables that a finding names.
func (r *Report) withSameFault(f *model.Finding) (same []*model.Finding) {
	for i := range r.Checked.Findings {
		other := &r.Checked.Findings[i]
		sameTable := other.About == f.About || slices.Contains(f.Blame.Tables, other.About)
		if sameTable && f.Cluster == "" && other.Rule == sameFault[f.Rule] {
			same = append(same, other)
		}
	}
	return same
}
