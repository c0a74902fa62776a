package panes

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/ui/console"
)

// healthKind identifies the findings that are folded into one row.
type healthKind struct{ source, rule string }

func (r *healthRow) kind() healthKind { return healthKind{r.source, r.Rule} }

// gatherKinds moves each finding of a check behind the first of its kind, and numbers the things to do first. Live
// findings keep their places: each may have its own action.
func gatherKinds(rows []healthRow) []healthRow {
	var kinds [][]healthRow
	at, numbered := map[healthKind]int{}, map[healthKind]bool{}
	for _, r := range rows {
		if i, seen := at[r.kind()]; seen && r.source != sourceLive {
			r.follows = true
			kinds[i] = append(kinds[i], r)
			kinds[i][0].more++
			continue
		}
		if r.todo && !numbered[r.kind()] && len(numbered) < report.FirstThings {
			numbered[r.kind()] = true
			r.place = len(numbered)
		}
		at[r.kind()], kinds = len(kinds), append(kinds, []healthRow{r})
	}
	return slices.Concat(kinds...)
}

// checked reports whether any check has a result.
func (p *health) checked() bool {
	return slices.ContainsFunc(p.e.Health, func(c *console.HealthCheck) bool { return c.Last.Found != nil })
}

// open reports whether all findings of a row's kind are listed. A filter searches them all.
func (p *health) open(r *healthRow) bool { return p.List.Filter != nil || p.unfolded[r.kind()] }

func (p *health) folded(r *healthRow) bool { return r.follows && !p.open(r) }

// title puts the number of folded findings first, where a narrow screen does not cut it off.
func (p *health) title(r *healthRow) string {
	title := p.e.Redact(r.Title)
	if r.Lowered != nil {
		title = "(" + console.LoweredWord(&r.Finding) + ") " + title
	}
	switch {
	case r.more > 0 && !p.open(r):
		return fmt.Sprintf("[+%d] %s", r.more, title)
	case r.follows && p.List.Filter == nil:
		return "  " + title
	}
	return title
}

// toggleFold leaves the cursor on the first row of the kind.
func (p *health) toggleFold(*console.Console) {
	kind := p.List.Current().kind()
	p.unfolded[kind] = !p.unfolded[kind]
	p.List.Unselect()
	p.List.Arrange()
	p.List.Pick(slices.IndexFunc(p.List.Rows, func(r *healthRow) bool { return r.kind() == kind }))
}
