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
		same, level := r.withSameFault(f), f.Level
		for _, other := range same {
			level = max(level, other.Level)
		}
		for _, other := range same {
			if other.Lowered == nil { // what config.toml has lowered stays so
				other.Level = level
				r.limits.Apply(other)
			}
		}
		if len(same) > 1 && i == 0 { // the headline is that of the first finding
			r.Headline.Level = max(r.Headline.Level, f.Level)
		}
	}
	slices.SortStableFunc(r.Findings, func(a, b model.Finding) int { return cmp.Compare(b.Level, a.Level) })
}

// withSameFault returns a finding of the diagnosis, and those of the checks about the same fault of its tables.
func (r *Report) withSameFault(f *model.Finding) []*model.Finding {
	same := []*model.Finding{f}
	for i := range r.Checked.Findings {
		other := &r.Checked.Findings[i]
		sameTable := other.About == f.About || slices.Contains(f.Blame.Tables, other.About)
		if sameTable && f.Cluster == "" && other.Rule == sameFault[f.Rule] {
			same = append(same, other)
		}
	}
	return same
}
