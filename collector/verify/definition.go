package verify

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// definition is a table as one server describes it. It is empty if the server lacks the table.
type definition struct {
	kind    string // BASE TABLE, VIEW, SEQUENCE, SYSTEM VERSIONED
	engine  string
	rows    int64 // an estimate, unless counted
	counted bool
	created string    // CREATE_TIME: the only trace of a TRUNCATE or a reverted ALTER
	updated time.Time // UPDATE_TIME, by the server's clock; zero if unknown or not since startup
	columns []column
	indexes []index
}

type index struct {
	name    string
	unique  bool
	whole   bool // has no prefix or expression parts, and is not invisible
	columns []string
	kind    string
}

// describe reads the definitions of tables in one schema. Those of missing tables stay empty.
func (r *run) describe(ctx context.Context, s *server, names []name) (map[string]*definition, error) {
	all := make(map[string]*definition, len(names))
	for _, n := range names {
		all[n.table] = &definition{}
	}
	list := func(columns, from, order string, count int, row func(*definition, db.Row)) error {
		sql := "SELECT TABLE_NAME, " + columns + " FROM information_schema." + from + whereTables(names) + order
		return r.query(ctx, s, sql, count+1, func(r db.Row) {
			if d := all[r.Raw(0)]; d != nil { // the server may match names case-insensitively
				row(d, r[1:])
			}
		})
	}
	err := list("TABLE_TYPE, ENGINE, TABLE_ROWS, CREATE_TIME, UNIX_TIMESTAMP(UPDATE_TIME) AS WRITTEN", "TABLES", "", 5, func(d *definition, row db.Row) {
		d.kind, d.engine, d.rows, d.created = row.Text(0, 64), row.Text(1, 64), row.Num(2).Or(0), row.Text(3, 64)
		d.counted = catalog.CountsExactly(d.engine) && row.Num(2).Known && d.kind != "SEQUENCE"
		if at := row.Num(4); at.Known {
			d.updated = time.Unix(at.V, 0)
		}
	})
	names = slices.DeleteFunc(slices.Clone(names), func(n name) bool { return all[n.table].kind == "" || all[n.table].kind == view })
	if err != nil || len(names) == 0 {
		return all, err
	}
	const columns = "COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, CHARACTER_SET_NAME, COLLATION_NAME, IS_NULLABLE, EXTRA, GENERATION_EXPRESSION"
	err = list(columns, "COLUMNS", " ORDER BY ORDINAL_POSITION", 8, func(d *definition, row db.Row) {
		d.columns = append(d.columns, column{
			name: strings.Clone(row.Raw(0)), kind: strings.ToLower(row.Text(1, 64)), full: row.Text(2, 4096), charset: row.Text(3, 64),
			collation: row.Text(4, 64), nullable: row.Text(5, 8), extra: strings.ToUpper(row.Text(6, 256)), generated: row.Text(7, 4096),
		})
	})
	if err != nil {
		return all, err
	}
	parts := "INDEX_NAME, NON_UNIQUE, COLUMN_NAME, SUB_PART, INDEX_TYPE, " + invisible(&s.node.Sample.Server) + " AS HIDDEN"
	return all, list(parts, "STATISTICS", " ORDER BY INDEX_NAME, SEQ_IN_INDEX", 6, func(d *definition, row db.Row) {
		name, column := strings.Clone(row.Raw(0)), strings.Clone(row.Raw(2))
		if len(d.indexes) == 0 || d.indexes[len(d.indexes)-1].name != name {
			d.indexes = append(d.indexes, index{name: name, unique: row.Raw(1) == "0", whole: true, kind: row.Text(4, 64)})
		}
		last := &d.indexes[len(d.indexes)-1]
		last.columns = append(last.columns, column)
		last.whole = last.whole && column != "" && row[3] == nil && row.Raw(5) != "1"
	})
}

// invisible returns the condition for an index that statements cannot use.
func invisible(s *model.Server) string {
	switch mariaDB := s.Flavour == model.FlavourMariaDB; {
	case mariaDB && s.Release >= 100600:
		return "IGNORED = 'YES'"
	case !mariaDB && s.Release >= 80000:
		return "IS_VISIBLE = 'NO'"
	}
	return "0"
}

// current returns an index as it applies to the current rows. System versioning appends the end of a row's period to unique
// keys, which is the same for all of them, and is not listed as a column unless it was declared.
func (d *definition) current(i int) index {
	x := d.indexes[i]
	if last := len(x.columns) - 1; d.kind == versioned && last > 0 {
		if c := d.column(x.columns[last]); c == nil || c.generated == "ROW END" {
			x.columns = x.columns[:last]
		}
	}
	return x
}

// index returns the current form of an index, or nil.
func (d *definition) index(name string) *index {
	if i := slices.IndexFunc(d.indexes, func(x index) bool { return x.name == name }); i >= 0 {
		return new(d.current(i))
	}
	return nil
}

const view, versioned = "VIEW", "SYSTEM VERSIONED"

func (d *definition) column(name string) *column {
	if i := slices.IndexFunc(d.columns, func(c column) bool { return c.name == name }); i >= 0 {
		return &d.columns[i]
	}
	return nil
}

// part is a part of a definition that should be the same everywhere.
type part struct{ what, has string }

// displayWidth matches the irrelevant width that older servers append to integer types.
var displayWidth = regexp.MustCompile(`^(tinyint|smallint|mediumint|int|bigint|year)\(\d+\)`)

// parts returns what is comparable across versions. Defaults and comments are not: their formatting differs.
func (d *definition) parts() []part {
	if d.kind == "" {
		return []part{{what: "table"}}
	}
	out := []part{{"table", strings.ToLower(d.kind)}}
	if d.kind == view {
		return out
	}
	out = append(out, part{"engine", d.engine})
	for i := range d.columns {
		c := &d.columns[i]
		words := []string{displayWidth.ReplaceAllString(c.full, "$1"), canonicalCollation(c.collation)}
		if c.nullable == "NO" {
			words = append(words, "not null")
		}
		if c.computed() {
			words = append(words, "virtual")
		}
		out = append(out, part{"column " + c.name, strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ")})
	}
	for i := range d.indexes {
		x := &d.indexes[i]
		has := strings.ToLower(x.kind) + " (" + strings.Join(x.columns, ", ") + ")"
		if x.unique {
			has = "unique " + has
		}
		out = append(out, part{"index " + x.name, has})
	}
	return out
}

// canonicalCollation renames utf8_* to utf8mb3_*.
func canonicalCollation(collation string) string {
	if rest, is := strings.CutPrefix(collation, "utf8_"); is {
		return "utf8mb3_" + rest
	}
	return collation
}

// differences returns the parts in which the definitions differ. For a missing table it reports only that.
func differences(n name, servers []*server, defs []*definition) (out []Difference) {
	var whats []string
	has := map[string][]string{}
	for i, s := range servers {
		if s.excluded != "" {
			continue
		}
		for _, p := range defs[i].parts() {
			if has[p.what] == nil {
				has[p.what], whats = make([]string, len(servers)), append(whats, p.what)
			}
			has[p.what][i] = cmp.Or(p.has, has[p.what][i])
		}
	}
	for _, what := range whats {
		if !allEqual(servers, has[what]) {
			out = append(out, Difference{Table: n.String(), What: what, Sides: sides(servers, has[what])})
			if what == "table" {
				break
			}
		}
	}
	return out
}
