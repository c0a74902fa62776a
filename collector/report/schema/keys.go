package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

var keyChecks = []scan{
	{
		Kind: check.Kind{
			ID: "no-primary-key", Name: "InnoDB tables without a primary key", Level: model.LevelWarning,
			Why: "Every other node scans the whole table for each changed or deleted row. One large DELETE can stop all writers through flow control, " +
				"and if rows differ between nodes, nobody can say which.",
		},
		Find: eachTable(noPrimaryKey),
	},
	{
		Kind: check.Kind{
			ID: "ids-run-out", Name: "Auto-increment IDs that run out", Level: model.LevelWarning,
			Why: "Once the largest value is used, every INSERT fails. Cluster nodes leave gaps between their IDs, so these run out faster than the row count suggests.",
		},
		Find: perTable(idsRunOut),
	},
}

func noPrimaryKey(s *indexedScope, t *Table) []fault {
	if t.primaryKey() != nil || !replicated(t.Engine) {
		return nil
	}
	f := fault{
		Object: t.Name, Title: s.qualified(t.Name) + " has no primary key",
		Evidence: []model.Evidence{check.Fact(s.Node, "rows", t.Rows.Text())}, Cost: s.rebuildCost(t),
	}
	if x := t.uniqueKey(); x != nil {
		f.Level = model.LevelNotice // appliers use it to find rows
		f.Evidence = append(f.Evidence, check.Fact(s.Node, "unique index without NULLs", x.Name))
		f.Do = []string{"Make its unique index " + x.Name + " the primary key."}
		f.SQL = s.alter(t, "ADD PRIMARY KEY ("+x.list()+"), DROP INDEX "+quote.Name(x.Name))
		return []fault{f}
	}
	if i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.AutoIncrement }); i >= 0 && len(t.Partitions) == 0 {
		f.Do = []string{"Make " + t.Columns[i].Name + " the primary key: it is AUTO_INCREMENT already. Duplicate values would be rejected."}
		f.SQL = s.alter(t, "ADD PRIMARY KEY ("+quote.Name(t.Columns[i].Name)+")")
		return []fault{f}
	}
	// Offer no statement: adding an AUTO_INCREMENT column makes nodes and replicas diverge, since each numbers the rows
	// in its own storage order.
	f.Cost = ""
	f.Do = []string{
		"Choose columns that identify each row, and make them the primary key.",
		"If there are none, do not add an AUTO_INCREMENT column with ALTER TABLE: each server would number the rows in its own order, and later writes would hit different rows. " +
			"Create a new table with such a column, copy the rows with INSERT ... SELECT while nobody writes to the old one, and swap the two with RENAME TABLE.",
	}
	return []fault{f}
}

// keyed reports whether the other nodes can find a row by an index.
func (t *Table) keyed() bool { return t.primaryKey() != nil || t.uniqueKey() != nil }

// uniqueKey returns an index that could be the primary key: unique, NOT NULL and without prefixes.
func (t *Table) uniqueKey() *Index {
	for _, x := range t.Indexes {
		if x.Unique && x.Kind == "BTREE" && !slices.ContainsFunc(x.Parts, func(p Part) bool {
			c := t.column(p.Column)
			return c == nil || c.Nullable || p.Prefix > 0
		}) {
			return x
		}
	}
	return nil
}

// list returns the key parts as SQL.
func (x *Index) list() string {
	parts := make([]string, len(x.Parts))
	for i, p := range x.Parts {
		switch parts[i] = quote.Name(p.Column); {
		case p.Column == "":
			parts[i] = "(" + p.Expr + ")"
		case p.Prefix > 0:
			parts[i] += fmt.Sprintf("(%d)", p.Prefix)
		}
	}
	return strings.Join(parts, ", ")
}

// Fractions of the ID range in use that raise a warning and a critical finding.
const (
	manyIDs = 0.75
	fewLeft = model.TightShare
)

// counter returns the AUTO_INCREMENT column with its next and maximum value, or nil.
func (t *Table) counter() (c *Column, used, most float64) {
	i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.AutoIncrement })
	if i < 0 || !t.NextID.Known {
		return nil, 0, 0
	}
	c = &t.Columns[i]
	if most = model.LargestID(c.Type); most == 0 {
		return nil, 0, 0
	}
	return c, float64(uint64(t.NextID.V)), most //nolint:gosec // servers count up to 2^64
}

// kind returns a column's type without width and sign.
func (c *Column) kind() string {
	kind, _, _ := strings.Cut(strings.ToLower(c.Type), "(")
	kind, _, _ = strings.Cut(kind, " ")
	return kind
}

// NearlyExhausted returns the AUTO_INCREMENT column if its IDs are nearly used up, otherwise nil.
func (t *Table) NearlyExhausted() *Column {
	if c, used, most := t.counter(); c != nil && used >= manyIDs*most {
		return c
	}
	return nil
}

func idsRunOut(s *indexedScope, t *Table) []fault {
	c, used, most := t.counter()
	warnsAt := cmp.Or(s.Shares[model.AutoIDs], manyIDs)
	if c == nil || used < warnsAt*most {
		return nil
	}
	stride := max(s.Stride, 1)
	f := fault{
		Object: t.Name,
		Title: fmt.Sprintf("%s of the IDs of %s are used: %s inserts are left",
			humanize.Percent(min(used/most, 1)), s.qualified(t.Name), model.Amount(max(most-used, 0)/float64(stride))),
		Evidence: []model.Evidence{
			check.Fact(s.Node, "AUTO_INCREMENT", t.NextID.Text()), check.Fact(s.Node, c.Name, c.Type), check.Fact(s.Node, "auto_increment_increment", humanize.Int(stride)),
		},
		Do: []string{"Enlarge the column in time, and every column that refers to it. Foreign keys have to be dropped first, and added again."},
	}
	// A lookup table of countries or states naturally fills a small type: most IDs ever assigned are still in use.
	list := c.kind() == "tinyint" && float64(2*t.Rows.Or(0)*stride) >= used
	switch {
	case list:
		f.Level = model.LevelNotice
		f.Do = append([]string{"If no more rows will be added, nothing is wrong."}, f.Do...)
	case used >= max(fewLeft, (1+warnsAt)/2)*most:
		f.Level = model.LevelCritical
	}
	if definition := c.enlarged(); definition != "" && !s.inForeignKey(t, c) {
		f.SQL, f.Cost = s.alter(t, "MODIFY "+quote.Name(c.Name)+" "+definition), s.rebuildCost(t)
	}
	return []fault{f}
}

// enlarged returns the column's definition as BIGINT, keeping all attributes because MODIFY replaces them. It returns
// "" if the definition is unknown or already BIGINT.
func (c *Column) enlarged() string {
	rest, known := strings.CutPrefix(c.Definition, c.Type)
	if !known || c.kind() == "bigint" {
		return ""
	}
	_, sign, signed := strings.Cut(c.Type, " ")
	if signed {
		sign = " " + sign
	}
	return "bigint" + sign + rest
}

// inForeignKey reports whether the column is on either side of a foreign key. Servers refuse to modify such columns.
func (s *indexedScope) inForeignKey(t *Table, c *Column) bool {
	same := func(name string) bool { return strings.EqualFold(name, c.Name) }
	return slices.ContainsFunc(s.Tables, func(o *Table) bool {
		return slices.ContainsFunc(o.Foreign, func(k *ForeignKey) bool {
			return o == t && slices.ContainsFunc(k.Columns, same) || s.parent(k) == t && slices.ContainsFunc(k.Referred, same)
		})
	})
}
