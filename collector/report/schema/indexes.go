package schema

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

var indexChecks = []scan{
	{
		Kind: check.Kind{
			ID: "duplicate-index", Name: "Redundant indexes", Level: model.LevelNotice,
			Why: "Every write on every node has to maintain them, and they take up buffer pool memory.",
		},
		Find: perTable(duplicates),
	},
	{
		Kind: check.Kind{
			ID: "unused-index", Name: "Unused indexes", Level: model.LevelNotice,
			Why: "Every write on every node has to maintain them, and they take up buffer pool memory.",
		},
		Find: perTable(unused),
	},
	{
		Kind: check.Kind{
			ID: "heavy-indexes", Name: "Large tables with more index than row data", Level: model.LevelNotice,
			Why: "Writes, state transfers and backups spend most of their time on indexes.",
		},
		Find: perTable(heavy),
	},
}

// MinIndexStatsSpan is how long reads must have been counted before an index is called unused. A month would cover
// month-end jobs, but few servers stay up that long.
const MinIndexStatsSpan = 7 * 24 * time.Hour

func nameOf(x *Index) string {
	if x.Name == primary {
		return "the primary key"
	}
	return x.Name
}

// columnList returns the columns of an index for display.
func columnList(x *Index) string {
	parts := make([]string, len(x.Parts))
	for i, p := range x.Parts {
		parts[i] = strings.ReplaceAll((&Index{Parts: []Part{p}}).list(), "`", "")
		if p.Descending {
			parts[i] += " DESC"
		}
	}
	return strings.Join(parts, ", ")
}

const dropIndexCost = "It is quick. Adding it again reads the whole table."

func unused(s *indexedScope, t *Table) []fault {
	if s.IndexStatsSpan < MinIndexStatsSpan {
		return nil
	}
	var out []fault
	for _, x := range t.Indexes {
		unread := !x.Unique && x.Kind == "BTREE" && x.Reads.Known && x.Reads.V == 0
		if !unread || t.coveringIndex(x) != nil || t.takesOver(x) || s.foreignKeyNeeds(t, x) || t.autoIncrementNeeds(x) {
			continue
		}
		f := fault{
			Object: t.Name + "." + x.Name, Title: fmt.Sprintf("Index %s of %s was not used on any node for %s", x.Name, s.qualified(t.Name), humanize.Roughly(s.IndexStatsSpan)),
			Evidence: []model.Evidence{check.Fact("", "reads on all nodes", "0"), check.Fact(s.Node, x.Name, columnList(x))},
			Do:       []string{"Hide it from queries first. If nothing gets slower over a month, drop it."},
			Cost:     "It is quick, and quickly undone.",
		}
		switch {
		case x.Hidden:
			f.Do = []string{"It is hidden from queries. If nothing has become slower since, drop it."}
			f.SQL, f.Cost = s.alter(t, "DROP INDEX "+quote.Name(x.Name)), dropIndexCost
		case s.Invisible && s.MariaDB:
			f.SQL = s.alter(t, "ALTER INDEX "+quote.Name(x.Name)+" IGNORED")
		case s.Invisible:
			f.SQL = s.alter(t, "ALTER INDEX "+quote.Name(x.Name)+" INVISIBLE")
		default:
			f.Do = []string{"Drop it, unless month-end or year-end reports need it."}
			f.SQL, f.Cost = s.alter(t, "DROP INDEX "+quote.Name(x.Name)), dropIndexCost
		}
		out = append(out, f)
	}
	return out
}

// takesOver reports whether x gets the reads of a redundant index once that is dropped.
func (t *Table) takesOver(x *Index) bool {
	return slices.ContainsFunc(t.Indexes, func(other *Index) bool { return other.Reads.Or(1) > 0 && t.coveringIndex(other) == x })
}

// autoIncrementNeeds reports whether x starts with the AUTO_INCREMENT column, which must lead some index.
func (t *Table) autoIncrementNeeds(x *Index) bool {
	c := t.column(x.Parts[0].Column)
	return c != nil && c.AutoIncrement
}

// foreignKeyNeeds reports whether a foreign key of the table, or one that refers to it, needs the index.
func (s *indexedScope) foreignKeyNeeds(t *Table, x *Index) bool {
	return slices.ContainsFunc(t.Foreign, func(k *ForeignKey) bool { return x.covers(k.Columns, false) }) ||
		slices.ContainsFunc(s.referring[t], func(k *ForeignKey) bool { return x.covers(k.Referred, false) })
}

func heavy(s *indexedScope, t *Table) []fault {
	if t.Secondary.Or(0) < heavyIndex || t.Secondary.V <= t.Data.Or(0) {
		return nil
	}
	return []fault{{
		Object: t.Name, Title: fmt.Sprintf("%s has %s of indexes for %s of data", s.qualified(t.Name), humanize.Bytes(t.Secondary.V), humanize.Bytes(t.Data.V)),
		Evidence: []model.Evidence{check.Fact(s.Node, "indexes", humanize.Int(int64(len(t.Indexes))))},
		Do:       []string{"Look for unused indexes on it."},
	}}
}
