package schema

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

var textChecks = []scan{
	{
		Kind: check.Kind{
			ID: "collations", Name: "Indexed columns with the same name but different collations", Level: model.LevelNotice,
			Why: "A join on them cannot use an index: it scans the whole table, or fails with \"Illegal mix of collations\".",
		},
		Find: mixedCollations,
	},
	{
		Kind: check.Kind{
			ID: "narrow-text", Name: "Columns that cannot store every character", Level: model.LevelNotice,
			Why: "Characters outside their character set are rejected, or stored as question marks.",
		},
		Find: perTable(narrowText),
	},
}

// mixedCollations compares indexed string columns that have the same name in several tables: they are likely join keys.
func mixedCollations(s *indexedScope) []fault {
	type use struct {
		table  *Table
		column *Column
	}
	uses := map[string][]use{}
	for _, t := range s.Tables {
		for i := range t.Columns {
			c := &t.Columns[i]
			leads := func(x *Index) bool { return len(x.Parts) > 0 && strings.EqualFold(x.Parts[0].Column, c.Name) }
			if c.Collation != "" && slices.ContainsFunc(t.Indexes, leads) {
				name := strings.ToLower(c.Name)
				uses[name] = append(uses[name], use{t, c})
			}
		}
	}
	var out []fault
	for _, list := range uses {
		by := map[string][]string{}
		for _, u := range list {
			by[u.column.Collation] = append(by[u.column.Collation], u.table.Name)
		}
		if len(by) < 2 {
			continue
		}
		f := fault{
			Object: list[0].column.Name, Title: "Indexed columns " + list[0].column.Name + " of " + s.Name + " have different collations",
			Do: []string{"Convert the smaller tables to the collation of the largest."},
		}
		for collation, tables := range by {
			f.Evidence = append(f.Evidence, check.Fact(s.Node, collation, humanize.Some(tables)))
		}
		slices.SortFunc(f.Evidence, func(a, b model.Evidence) int { return cmp.Compare(a.Variable, b.Variable) })
		out = append(out, f)
	}
	slices.SortFunc(out, func(a, b fault) int { return cmp.Compare(a.Object, b.Object) })
	return out
}

// wide lists the character sets that need no notice. ascii is a deliberate choice, for codes.
var wide = []string{"", "binary", "ascii", "utf8mb4", "utf16", "utf16le", "utf32", "gb18030"}

func narrowText(s *indexedScope, t *Table) []fault {
	var columns, sets []string
	for i := range t.Columns {
		if c := &t.Columns[i]; !slices.Contains(wide, c.Charset) {
			columns = append(columns, c.Name)
			sets = lists.AppendNew(sets, c.Charset)
		}
	}
	if len(columns) == 0 {
		return nil
	}
	f := fault{
		Object: t.Name, Title: s.qualified(t.Name) + " stores text as " + humanize.And(sets),
		Evidence: []model.Evidence{check.Fact(s.Node, "columns", humanize.Some(columns))},
		Do:       []string{"Convert it together with the tables that it is joined with. If text was stored in a different character set than the column's, repair it first."},
	}
	if instead := s.conversionObstacle(t); instead != "" {
		f.Do = append(f.Do, instead)
		return []fault{f}
	}
	collation := s.collation()
	f.Do = append(f.Do, t.conversionEffects(collation)...)
	f.SQL, f.Cost = s.alter(t, "CONVERT TO CHARACTER SET utf8mb4 COLLATE "+collation), s.rebuildCost(t)
	return []fault{f}
}

// collation returns the schema's most common case-insensitive utf8mb4 collation. A conversion must name it: otherwise
// MariaDB 11.8 uses the session's default on one node and the appliers' default on the others.
func (s *indexedScope) collation() string {
	most, count := "utf8mb4_unicode_ci", map[string]int{}
	for i := range s.Tables {
		for _, c := range s.Tables[i].Columns {
			if !strings.HasPrefix(c.Collation, "utf8mb4_") || strings.HasSuffix(c.Collation, "_bin") || strings.HasSuffix(c.Collation, "_cs") {
				continue
			}
			if count[c.Collation]++; count[c.Collation] > count[most] {
				most = c.Collation
			}
		}
	}
	return most
}

// caseSensitive reports whether any column has a case-sensitive collation, as for tokens, codes or file names.
func (t *Table) caseSensitive() bool {
	return slices.ContainsFunc(t.Columns, func(c Column) bool {
		return strings.HasSuffix(c.Collation, "_bin") || strings.HasSuffix(c.Collation, "_cs")
	})
}
