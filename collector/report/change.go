package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Change is the difference from an earlier report.
type Change struct {
	At     time.Time       `json:"at"`               // time of the earlier report
	New    []string        `json:"new"`              // keys of new findings
	Worse  []string        `json:"worse"`            // keys of findings whose level rose
	Gone   []model.Finding `json:"gone"`             // resolved findings
	Growth []Growth        `json:"growth"`           // of the tables that grew most
	Trends []Trend         `json:"trends,omitempty"` // of the costliest statements
	// Incidents are the latest warnings recorded since then, oldest first; Earlier counts those omitted.
	Incidents []model.Event `json:"incidents,omitempty"`
	Earlier   int           `json:"earlier_incidents,omitempty"`
}

// Growth is how much a table has grown.
type Growth struct {
	Table string `json:"table"`
	Bytes int64  `json:"bytes"` // the increase
	Now   int64  `json:"now"`
}

// Key identifies a finding across reports.
func Key(f *model.Finding) string { return f.Rule + " " + f.About }

// Compare sets Since to the difference from an earlier report, and adds the disk space forecast.
func (r *Report) Compare(with *Report) {
	was, is := commonSchemas(with.Checked.Sizes, r.Checked.Sizes)
	r.Since = &Change{At: with.At, Growth: growth(was, is), Trends: trends(with.Checked.Queries, r.Checked.Queries)}
	if len(r.Checked.Free) == 0 {
		r.Checked.Gaps = append(r.Checked.Gaps, Gap{
			What:   "when disks will be full",
			Why:    "no server shows its free space; MariaDB does with the DISKS plugin and the FILE privilege",
			Checks: []string{ChangeKinds[0].ID},
		})
	}
	r.Checked.Findings = append(r.Checked.Findings, r.forecastDisks(with.At, total(is)-total(was))...)
	r.limits.ApplyAll(r.Checked.Findings)
	r.compareFindings(with)
}

// compareFindings records which findings are new, worse and gone.
func (r *Report) compareFindings(with *Report) {
	before := map[string]model.Level{}
	for f := range with.eachFinding {
		before[Key(f)] = f.OwnLevel()
	}
	c := r.Since
	now := map[string]bool{}
	all := slices.Concat(r.Findings, r.Checked.Findings)
	for i := range all {
		key := Key(&all[i])
		now[key] = true
		switch level, known := before[key]; {
		case !known:
			c.New = append(c.New, key)
		case all[i].OwnLevel() > level:
			c.Worse = append(c.Worse, key)
		}
	}
	rechecked := r.recheckTest(with)
	for f := range with.eachFinding {
		if !now[Key(f)] && rechecked(f) {
			c.Gone = append(c.Gone, *f)
		}
	}
}

func (r *Report) eachFinding(yield func(*model.Finding) bool) {
	for _, list := range [][]model.Finding{r.Findings, r.Checked.Findings} {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

// schemaOf returns the schema part of a qualified name.
func schemaOf(name string) string {
	schema, _, _ := strings.Cut(name, ".")
	return schema
}

// recheckTest returns a function that reports whether this report covers an earlier finding. It may have read fewer
// schemas, or been cancelled.
func (r *Report) recheckTest(earlier *Report) func(*model.Finding) bool {
	schemas, ofSchemas := schemasIn(r.Checked.Sizes), check.IDs(schema.Checks)
	common, _ := commonSchemas(earlier.Checked.Sizes, r.Checked.Sizes)
	forecasts := r.At.Sub(earlier.At) >= minForecastSpan && len(common) == len(earlier.Checked.Sizes)
	return func(f *model.Finding) bool {
		switch {
		case f.Rule == ChangeKinds[0].ID:
			return forecasts && slices.ContainsFunc(r.Checked.Free, func(free Free) bool { return free.Node == f.About })
		case f.Rule == schema.Cascades && earlier.Edition < r.Edition:
			return false
		case !slices.Contains(ofSchemas, f.Rule):
			return NameOf(f.Rule) == "" || r.ran(f.Rule)
		}
		return r.ran(f.Rule) && schemas[schemaOf(f.About)]
	}
}

func schemasIn(sizes []Size) map[string]bool {
	out := map[string]bool{}
	for _, s := range sizes {
		out[schemaOf(s.Table)] = true
	}
	return out
}

// commonSchemas keeps the tables of schemas that both reports read, so that a skipped schema is not mistaken for
// growth.
func commonSchemas(before, now []Size) (was, is []Size) {
	first, second := schemasIn(before), schemasIn(now)
	other := func(s Size) bool { return !first[schemaOf(s.Table)] || !second[schemaOf(s.Table)] }
	return slices.DeleteFunc(slices.Clone(before), other), slices.DeleteFunc(slices.Clone(now), other)
}

// ChangeKinds are the findings that need two reports.
var ChangeKinds = []check.Kind{{
	ID: "disk-fills", Name: "Disks that will fill up", Level: model.LevelWarning,
	Why: "A server without free space hangs or stops, and a hung one stops the whole cluster.",
}}

const (
	diskForecastHorizon = 90 * 24 * time.Hour
	minForecastSpan     = 24 * time.Hour // between the two reports
)

// forecastDisks finds disks that will fill up if the tables keep growing as they have since the earlier report.
func (r *Report) forecastDisks(since time.Time, grown int64) []model.Finding {
	span := r.At.Sub(since)
	if span < minForecastSpan || grown <= 0 {
		return nil
	}
	var out []model.Finding
	k := &ChangeKinds[0]
	for _, f := range r.Checked.Free {
		left := float64(f.Bytes) / float64(grown) * float64(span) // may overflow a Duration
		if left > float64(diskForecastHorizon) {
			continue
		}
		out = append(out, model.Finding{
			Rule: k.ID, About: f.Node, Level: k.Level, Kind: model.KindForecast, Why: k.Why,
			Title: "The disk of " + f.Node + " will be full around " + r.At.Add(time.Duration(left)).Format(time.DateOnly),
			Evidence: []model.Evidence{
				{Node: f.Node, Variable: "free", Value: humanize.Bytes(f.Bytes)},
				{Variable: "daily growth of all tables", Value: humanize.Bytes(int64(float64(grown) / span.Hours() * 24))},
			},
			Do: []string{"Add space, or delete old rows in small batches. Binary logs and temporary files take space too."},
		})
	}
	return out
}

func total(sizes []Size) (sum int64) {
	for _, s := range sizes {
		sum += s.Bytes
	}
	return sum
}

const maxGrowthTables = 20

func growth(before, now []Size) []Growth {
	was := make(map[string]int64, len(before))
	for _, s := range before {
		was[s.Table] = s.Bytes
	}
	var out []Growth
	for _, s := range now {
		if more := s.Bytes - was[s.Table]; more > 0 {
			out = append(out, Growth{s.Table, more, s.Bytes})
		}
	}
	slices.SortStableFunc(out, func(a, b Growth) int { return cmp.Compare(b.Bytes, a.Bytes) })
	return out[:min(len(out), maxGrowthTables)]
}
