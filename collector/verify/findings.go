package verify

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Line returns the verdict and its caveats in one line.
func (r *Result) Line() string {
	var out []string
	for _, s := range r.Servers {
		if s.Excluded != "" {
			out = append(out, s.Name)
		}
	}
	text := verdictText(r)
	if len(out) > 0 {
		text = "without " + humanize.And(out) + ": " + text
	}
	if r.Hidden {
		text += "; the account may not see all tables"
	}
	if r.Resumed != nil {
		text += "; not read again: " + resumedText(r.Resumed)
	}
	return model.Printable(text, 500)
}

// Findings returns the differences as findings.
func (r *Result) Findings() []model.Finding {
	do := remedy(r)
	const why = "Galera does not notice it: all nodes say Synced. Queries answer differently on each, and a write to such a row can get a node expelled."
	var odd []string
	for _, s := range r.Servers {
		if !r.Split && !clusterUnlikeSource(r) && slices.Contains(r.Outliers, s.Name) {
			odd = append(odd, s.ID)
		}
	}
	var out []model.Finding
	for _, d := range r.Schema {
		out = append(out, model.Finding{
			Rule: "definition-differs", About: d.Table + " " + d.What, Level: model.LevelCritical, Kind: model.KindFault, Why: why, Do: do,
			Nodes: odd, Title: d.Table + ", " + d.What + ": " + sidesText(d.Sides),
		})
	}
	for i := range r.Tables {
		t := &r.Tables[i]
		if t.Verdict != Different {
			continue
		}
		f := model.Finding{
			Rule: "rows-differ", About: t.Name, Level: model.LevelCritical, Kind: model.KindFault, Why: why, Do: do,
			Nodes: odd, Title: "Rows of " + t.Name + " differ",
		}
		for j := range t.Examples {
			f.Evidence = append(f.Evidence, model.Evidence{Variable: "row", Value: rowText(&t.Examples[j], t.Differing == 0)})
		}
		for _, c := range t.Counts {
			f.Evidence = append(f.Evidence, model.Evidence{Node: c.Server, Variable: "rows", Value: humanize.Int(c.Rows)})
		}
		if len(t.Counts) > 0 {
			f.Title, f.Do, f.Nodes = countText(t), countRemedy, nil
		}
		if t.Differing > 0 {
			f.Title = humanize.Count(t.Differing, "row") + " of " + t.Name + " " +
				humanize.Agree(t.Differing, "differs", "differ")
		}
		if t.More {
			f.Title = "At least " + f.Title
		}
		out = append(out, f)
	}
	for i := range out {
		if clusterUnlikeSource(r) {
			out[i].Do, out[i].Rivals = append(copyRemedy(r), sourceCauses()...), sourceRivals
		}
		out[i].Grade = model.GradeOf(out[i].Rivals)
		out[i].Title = model.Printable(out[i].Title, 300)
		for j := range out[i].Evidence {
			out[i].Evidence[j].Value = model.Printable(out[i].Evidence[j].Value, 500)
		}
	}
	return out
}
