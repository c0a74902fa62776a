package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/report/check"
	"github.com/galeratop/galeratop/report/schema"
)

// Change is what became of an earlier report.
type Change struct {
	At     time.Time       `json:"at"`               // when the earlier one was made
	New    []string        `json:"new"`              // keys of findings that it did not have
	Worse  []string        `json:"worse"`            // keys of those that were milder
	Gone   []model.Finding `json:"gone"`             // what it had and is over
	Growth []Growth        `json:"growth"`           // of the tables that grew most
	Trends []Trend         `json:"trends,omitempty"` // of the costliest statements
	// Incidents are the warnings that a recorder saw since then, the newest last; Earlier counts those before them.
	Incidents []model.Event `json:"incidents,omitempty"`
	Earlier   int           `json:"earlier_incidents,omitempty"`
}

// Growth is how much a table has grown.
type Growth struct {
	Table string `json:"table"`
	Bytes int64  `json:"bytes"` // that it has more now
	Now   int64  `json:"now"`
}

// Key is what tells a finding from others in all reports.
func Key(f *model.Finding) string { return f.Rule + " " + f.About }

// Compare notes what is different from an earlier report.
func (r *Report) Compare(with *Report) {
	before := map[string]model.Level{}
	old := slices.Concat(with.Findings, with.Checked.Findings)
	for i := range old {
		before[Key(&old[i])] = old[i].Level
	}
	c := &Change{At: with.At}
	now := map[string]bool{}
	all := slices.Concat(r.Findings, r.Checked.Findings)
	for i := range all {
		key := Key(&all[i])
		now[key] = true
		switch level, known := before[key]; {
		case !known:
			c.New = append(c.New, key)
		case all[i].Level > level:
			c.Worse = append(c.Worse, key)
		}
	}
	for i := range old {
		if !now[Key(&old[i])] && r.looked(&old[i]) {
			c.Gone = append(c.Gone, old[i])
		}
	}
	was, is := common(with.Checked.Sizes, r.Checked.Sizes)
	c.Growth = growth(was, is)
	c.Trends = trends(with.Checked.Queries, r.Checked.Queries)
	r.Since = c
	if len(r.Checked.Free) == 0 {
		r.Checked.Gaps = append(r.Checked.Gaps, Gap{
			What: "when disks will be full", Why: "no server shows its free space; MariaDB does with its plugin disks and the FILE privilege", Checks: []string{changeKinds[0].ID},
		})
	}
	r.Checked.Findings = append(r.Checked.Findings, r.fills(with.At, total(is)-total(was))...)
}

// schemaOf is the schema that a table, or what else is in it, belongs to.
func schemaOf(name string) string {
	schema, _, _ := strings.Cut(name, ".")
	return schema
}

// looked reports whether this report would have what an earlier one found: it may be of fewer schemas, or have been ended early.
func (r *Report) looked(f *model.Finding) bool {
	if !slices.ContainsFunc(check.Kinds(schema.Checks), func(k check.Kind) bool { return k.ID == f.Rule }) {
		return NameOf(f.Rule) == "" || r.ran(f.Rule)
	}
	return r.ran(f.Rule) && slices.ContainsFunc(r.Checked.Sizes, func(s Size) bool { return schemaOf(s.Table) == schemaOf(f.About) })
}

// common are the tables of the schemas that both reports have read: others have not grown, but were not looked at.
func common(before, now []Size) (was, is []Size) {
	in := func(sizes []Size) map[string]bool {
		out := map[string]bool{}
		for _, s := range sizes {
			out[schemaOf(s.Table)] = true
		}
		return out
	}
	first, second := in(before), in(now)
	other := func(s Size) bool { return !first[schemaOf(s.Table)] || !second[schemaOf(s.Table)] }
	return slices.DeleteFunc(slices.Clone(before), other), slices.DeleteFunc(slices.Clone(now), other)
}

// changeKinds are what only two reports together can tell.
var changeKinds = []check.Kind{{
	ID: "disk-fills", Name: "Disks that will fill up", Level: model.LevelWarning,
	Why: "A server without free space hangs or stops, and a hung one stops the whole cluster.",
}}

// near is how far ahead a full disk is worth a word.
const near = 90 * 24 * time.Hour

// fills finds disks that will be full if the tables go on growing as they have since the earlier report.
func (r *Report) fills(since time.Time, grown int64) []model.Finding {
	span := r.At.Sub(since)
	if span < 24*time.Hour || grown <= 0 {
		return nil
	}
	var out []model.Finding
	k := &changeKinds[0]
	for _, f := range r.Checked.Free {
		left := float64(f.Bytes) / float64(grown) * float64(span) // may be more than a Duration holds
		if left > float64(near) {
			continue
		}
		out = append(out, model.Finding{
			Rule: k.ID, About: f.Node, Level: k.Level, Kind: model.KindForecast, Why: k.Why,
			Title: "The disk of " + f.Node + " will be full around " + r.At.Add(time.Duration(left)).Format(time.DateOnly),
			Evidence: []model.Evidence{
				{Node: f.Node, Variable: "free", Value: phrase.Bytes(f.Bytes)},
				{Variable: "growth of all tables a day", Value: phrase.Bytes(int64(float64(grown) / span.Hours() * 24))},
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

// mostGrowth is how many tables are named that grew.
const mostGrowth = 20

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
	return out[:min(len(out), mostGrowth)]
}
