package schema

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/report/check"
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
			ID: "heavy-indexes", Name: "Tables with more index than row data", Level: model.LevelNotice,
			Why: "Writes, state transfers and backups spend most of their time on indexes.",
		},
		Find: perTable(heavy),
	},
}

// MinIndexStatsSpan is how long reads must have been counted before an index is called unused. A month would cover
// month-end jobs, but few servers stay up that long.
const MinIndexStatsSpan = 7 * 24 * time.Hour

// hasPrefix reports whether an index begins with all parts of another one.
func (x *Index) hasPrefix(with *Index) bool {
	return len(x.Parts) >= len(with.Parts) && slices.Equal(x.Parts[:len(with.Parts)], with.Parts)
}

// coveringIndex returns an index that makes x redundant, or nil.
func (t *Table) coveringIndex(x *Index) *Index {
	if x.Name == primary || x.Kind != "BTREE" {
		return nil
	}
	for _, other := range t.Indexes {
		same := len(other.Parts) == len(x.Parts)
		switch {
		case other == x || other.Kind != "BTREE" || !other.hasPrefix(x) || other.Hidden && !x.Hidden:
		case x.Unique && (!same || !other.Unique): // x enforces a constraint that other does not
		case same && x.Unique == other.Unique && other.Name != primary && other.Name > x.Name: // of two identical indexes, keep the first by name
		default:
			return other
		}
	}
	return nil
}

func duplicates(s *indexedScope, t *Table) []fault {
	var out []fault
	for _, x := range t.Indexes {
		other := t.coveringIndex(x)
		if other == nil {
			continue
		}
		out = append(out, fault{
			Object: t.Name + "." + x.Name, Title: fmt.Sprintf("Index %s of %s is part of %s", x.Name, s.qualified(t.Name), nameOf(other)),
			Evidence: []model.Evidence{check.Fact(s.Node, x.Name, columnList(x)), check.Fact(s.Node, other.Name, columnList(other))},
			Do:       []string{"Drop it, unless queries name it in a hint."},
			SQL:      s.alter(t, "DROP INDEX "+quoted(x.Name)), Cost: "It is quick.",
		})
	}
	return out
}

func nameOf(x *Index) string {
	if x.Name == primary {
		return "the primary key"
	}
	return x.Name
}

// columnList returns the columns of an index for display.
func columnList(x *Index) string { return strings.ReplaceAll(x.list(), "`", "") }

const dropIndexCost = "It is quick. Adding it again reads the whole table."

func unused(s *indexedScope, t *Table) []fault {
	if s.IndexStatsSpan < MinIndexStatsSpan {
		return nil
	}
	var out []fault
	for _, x := range t.Indexes {
		if x.Unique || x.Kind != "BTREE" || !x.Reads.Known || x.Reads.V > 0 || t.coveringIndex(x) != nil || t.foreignKeyNeeds(x) || t.autoIncrementNeeds(x) {
			continue
		}
		f := fault{
			Object: t.Name + "." + x.Name, Title: fmt.Sprintf("Index %s of %s was not used on any node for %s", x.Name, s.qualified(t.Name), phrase.Roughly(s.IndexStatsSpan)),
			Evidence: []model.Evidence{check.Fact("", "reads on all nodes", "0"), check.Fact(s.Node, x.Name, columnList(x))},
			Do:       []string{"Hide it from queries first. If nothing gets slower over a month, drop it."},
			Cost:     "It is quick, and quickly undone.",
		}
		switch {
		case x.Hidden:
			f.Do, f.SQL, f.Cost = []string{"It is hidden from queries. If nothing has become slower since, drop it."}, s.alter(t, "DROP INDEX "+quoted(x.Name)), dropIndexCost
		case s.Invisible && s.MariaDB:
			f.SQL = s.alter(t, "ALTER INDEX "+quoted(x.Name)+" IGNORED")
		case s.Invisible:
			f.SQL = s.alter(t, "ALTER INDEX "+quoted(x.Name)+" INVISIBLE")
		default:
			f.Do, f.SQL, f.Cost = []string{"Drop it, unless month-end or year-end reports need it."}, s.alter(t, "DROP INDEX "+quoted(x.Name)), dropIndexCost
		}
		out = append(out, f)
	}
	return out
}

// autoIncrementNeeds reports whether x starts with the AUTO_INCREMENT column, which must lead some index.
func (t *Table) autoIncrementNeeds(x *Index) bool {
	c := t.column(x.Parts[0].Column)
	return c != nil && c.AutoIncrement
}

// foreignKeyNeeds reports whether a foreign key of the table needs the index.
func (t *Table) foreignKeyNeeds(x *Index) bool {
	return slices.ContainsFunc(t.Foreign, func(k *ForeignKey) bool { return x.covers(k.Columns, false) })
}

func heavy(s *indexedScope, t *Table) []fault {
	if t.Secondary.Or(0) < heavyIndex || t.Secondary.V <= t.Data.Or(0) {
		return nil
	}
	return []fault{{
		Object: t.Name, Title: fmt.Sprintf("%s has %s of indexes for %s of data", s.qualified(t.Name), phrase.Bytes(t.Secondary.V), phrase.Bytes(t.Data.V)),
		Evidence: []model.Evidence{check.Fact(s.Node, "indexes", phrase.Int(int64(len(t.Indexes))))},
		Do:       []string{"Look for unused indexes on it."},
	}}
}
