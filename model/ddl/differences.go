package ddl

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Differences names what differs between two definitions. It ignores the tables' names, the AUTO_INCREMENT counter, the order
// of indexes, and how releases spell the same thing. It quotes no defaults, values or comments.
func Differences(a, b *Table) []string {
	found := slices.Concat(
		differing("column", a.Columns, b.Columns, columnTraits),
		differing("index", a.Indexes, b.Indexes, indexTraits),
		differing("foreign key", a.Foreign, b.Foreign, foreignTraits),
		differing("check", a.Checks, b.Checks, func(c Check) traits {
			return traits{"condition": c.Condition, "enforcement": c.NotEnforced}
		}),
	)
	return append(found, tableTraits(a, b).against(tableTraits(b, a), "the table")...)
}

type traits map[string]any

func (t traits) against(other traits, subject string) []string {
	var found []string
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if fmt.Sprintf("%q", t[name]) != fmt.Sprintf("%q", other[name]) {
			found = append(found, subject+" differs in its "+name)
		}
	}
	return found
}

func differing[T named](what string, a, b []T, describe func(T) traits) []string {
	var found []string
	for i, item := range slices.Concat(a, b) {
		subject := "the " + what + " " + item.name()
		first, second := find(a, item.name()), find(b, item.name())
		if first == nil || second == nil {
			found = append(found, subject+" exists in only one of them")
		} else if i < len(a) {
			found = append(found, describe(*first).against(describe(*second), subject)...)
		}
	}
	return found
}

func tableTraits(t, other *Table) traits {
	var order []string
	for _, c := range t.Columns {
		if other.Column(c.Name) != nil {
			order = append(order, strings.ToLower(c.Name))
		}
	}
	return traits{
		"order of columns": order, "engine": t.Engine, "default collation": t.Collation, "options": t.Options,
		"partitions": t.Partitioning, "system versioning": t.Versioned, "periods": t.Periods,
	}
}

func columnTraits(c Column) traits {
	if c.class() == integerClass { // MySQL 8 prints no display width
		c.Length = 0
	}
	return traits{
		"type": []any{c.Type, fmt.Sprint(c.Length, c.Scale, c.Unsigned, c.Zerofill), c.Values}, "collation": c.Collation,
		"NULL or NOT NULL": c.Nullable, "default": c.Default, "expression": []any{c.Generated, c.Stored}, "check": c.Check,
		"attributes": []any{c.AutoIncrement, c.OnUpdate, c.Invisible, c.Rare}, "comment": c.Comment,
	}
}

func indexTraits(x Index) traits {
	return traits{
		"kind": []any{x.Kind, x.Kind == Unique && x.Using == "hash"}, "columns": strings.ToLower(fmt.Sprint(x.Parts)),
		"visibility": x.Hidden, "options": x.Options, "comment": x.Comment,
	}
}

func foreignTraits(k ForeignKey) traits {
	return traits{
		"columns": strings.ToLower(fmt.Sprint(k.Columns, k.Referred)), "parent": k.Parent, "actions": []string{k.OnDelete, k.OnUpdate},
	}
}
