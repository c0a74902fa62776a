package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/model"
)

// howToFix stands above the statements. Only ddl judges one, so the report names no way of its own.
const howToFix = "Give a statement to galeratop ddl --run -e '...'. It runs a harmless one after you confirm, " +
	"and says how to run any other."

// hasFixes reports whether a check has printed a statement.
func (r *Report) hasFixes() bool {
	return slices.ContainsFunc(r.Checked.Findings, func(f model.Finding) bool { return f.SQL != "" })
}

// Group is all findings of one kind.
type Group struct {
	ID, Name, Why string
	Level         model.Level // the highest among Items
	Items         []Item      // worst, then heaviest first
	Weight        float64     // of all its tables
}

// Item is a finding in a group.
type Item struct {
	model.Finding
	Mark string // "new" or "worse" since the earlier report, or empty
	// Weight is its table's part, 0..1, in the size and the traffic of all tables.
	Weight float64
}

var kinds = slices.Concat(
	check.Kinds(schema.Checks), check.Kinds(servers.Checks), check.Kinds(servers.QueryChecks), ChangeKinds,
)

// heading returns the title, with the reason if the finding is lowered.
func (i *Item) heading() string {
	if i.Lowered == nil {
		return i.Title
	}
	return i.Title + " (" + i.WhyLowered() + ")"
}

// CheckIDs returns the IDs of all checks.
func CheckIDs() []string {
	ids := make([]string, len(kinds))
	for i := range kinds {
		ids[i] = kinds[i].ID
	}
	return ids
}

// NameOf returns the heading of a check, or "" for a diagnosis rule.
func NameOf(id string) string {
	if i := slices.IndexFunc(kinds, func(k check.Kind) bool { return k.ID == id }); i >= 0 {
		return kinds[i].Name
	}
	return ""
}

// ran reports whether a check had all the data it needs.
func (r *Report) ran(id string) bool {
	if id == ChangeKinds[0].ID && (r.Since == nil || len(r.Checked.Free) == 0) || r.Checked.Schemas == 0 {
		return false
	}
	return !slices.ContainsFunc(r.Checked.Gaps, func(g Gap) bool { return slices.Contains(g.Checks, id) })
}

// NotFoundLabel returns the label for the list of checks that found nothing.
func (r *Report) NotFoundLabel() string {
	if slices.ContainsFunc(r.Checked.Gaps, func(g Gap) bool { return len(g.Checks) == 0 }) {
		return "Not found in the part that was read"
	}
	return "Looked for and not found"
}

// Groups returns the findings by kind, worst and then heaviest first, and the names of the checks that ran and found nothing.
func (r *Report) Groups() (groups []Group, fine []string) {
	by := map[string][]Item{}
	mark, weights := r.marks(), weigh(r.Checked.Sizes)
	for _, f := range r.Checked.Findings {
		by[f.Rule] = append(by[f.Rule], Item{Finding: f, Mark: mark(&f)})
	}
	for _, c := range kinds {
		items := by[c.ID]
		if len(items) == 0 {
			if (r.Checked.Cluster || !c.ClusterOnly) && r.ran(c.ID) {
				fine = append(fine, inSentence(c.Name))
			}
			continue
		}
		g := Group{ID: c.ID, Name: c.Name, Why: c.Why, Items: items}
		weights.rank(&g)
		groups = append(groups, g)
	}
	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Or(cmp.Compare(b.Level, a.Level), cmp.Compare(b.Weight, a.Weight)) })
	return groups, fine
}

// inSentence lowers the first letter of a name, unless that is part of a word such as JSON or InnoDB.
func inSentence(name string) string {
	if word, _, _ := strings.Cut(name[1:], " "); word != strings.ToLower(word) {
		return name
	}
	return strings.ToLower(name[:1]) + name[1:]
}

// ClusterItems returns the findings of the diagnosis rules.
func (r *Report) ClusterItems() []Item {
	mark := r.marks()
	out := make([]Item, len(r.Findings))
	for i, f := range r.Findings {
		out[i] = Item{Finding: f, Mark: mark(&f)}
	}
	return out
}

// marks returns a function that gives a finding's Item.Mark.
func (r *Report) marks() func(*model.Finding) string {
	if r.Since == nil {
		return func(*model.Finding) string { return "" }
	}
	marks := make(map[string]string, len(r.Since.New)+len(r.Since.Worse))
	for _, key := range r.Since.New {
		marks[key] = "new"
	}
	for _, key := range r.Since.Worse {
		marks[key] = "worse"
	}
	return func(f *model.Finding) string { return marks[Key(f)] }
}
