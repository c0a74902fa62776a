package salvage

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/internal/writeset"
)

// Definition is what row events do not say of a table.
type Definition struct {
	writeset.Name
	Columns        []Column             `json:"columns"`
	Keys           [][]int              `json:"keys"`  // the unique ones, the primary key first
	Plain          bool                 `json:"plain"` // InnoDB, without system versioning
	Triggers       []writeset.Operation `json:"triggers,omitempty"`
	DeleteCascades bool                 `json:"delete_cascades,omitempty"` // or sets NULL
	Fingerprint    string               `json:"fingerprint"`

	classes []writeset.Class
}

// Column is one of a table.
type Column struct {
	Name     string `json:"name"`
	Type     string `json:"type"` // as in "int(10) unsigned"
	Charset  string `json:"charset,omitempty"`
	Extra    string `json:"extra,omitempty"`
	Nullable bool   `json:"nullable,omitempty"`
	Cascades bool   `json:"cascades,omitempty"` // a change of it changes other rows
}

func (c *Column) generated() bool { return strings.Contains(c.Extra, " GENERATED") }

// Undefined returns the tables that the losing side has changed, and whose definitions are not known.
func (s *Saved) Undefined() (names []writeset.Name) {
	seen := map[writeset.Name]bool{}
	for _, d := range s.Tables {
		seen[d.Name] = true
	}
	for _, t := range s.Lost.Transactions {
		for _, c := range t.Changes {
			if !seen[c.Table.Name] {
				seen[c.Table.Name], names = true, append(names, c.Table.Name)
			}
		}
	}
	return names
}

// Define reads those definitions from a node that has the kept data. One that the account cannot see stays unknown.
func (s *Saved) Define(ctx context.Context, session *ask.Session) error {
	for _, name := range s.Undefined() {
		d := &Definition{Name: name}
		if err := d.read(ctx, session); err != nil {
			return fmt.Errorf("the definition of %s: %w", name, err)
		}
		if len(d.Columns) > 0 {
			s.Tables = append(s.Tables, d)
		}
	}
	return nil
}

func (d *Definition) from(view string) string {
	schema, table := "TABLE_SCHEMA", "TABLE_NAME"
	if view == "TRIGGERS" {
		schema, table = "EVENT_OBJECT_SCHEMA", "EVENT_OBJECT_TABLE"
	}
	return fmt.Sprintf(" FROM information_schema.%s WHERE %s = %s AND %s = %s",
		view, schema, quote.Literal(d.Schema), table, quote.Literal(d.Table))
}

// fingerprintSQL changes with the columns.
func (d *Definition) fingerprintSQL() string {
	return "SELECT SUM(CRC32(CONCAT_WS(' ', ORDINAL_POSITION, COLUMN_NAME, COLUMN_TYPE, CHARACTER_SET_NAME)))\n " +
		d.from("COLUMNS")
}

// cascadesSQL asks InnoDB, since information_schema hides the foreign keys of tables that the account may not change.
func (d *Definition) cascadesSQL() string {
	return "SELECT REF_COL_NAME, TYPE & 3, TYPE & 12 FROM information_schema.INNODB_SYS_FOREIGN" +
		" JOIN information_schema.INNODB_SYS_FOREIGN_COLS USING (ID) WHERE BINARY REF_NAME = CONCAT(" +
		"BINARY CONVERT(" + quote.Literal(d.Schema) + " USING filename), '/', " +
		"BINARY CONVERT(" + quote.Literal(d.Table) + " USING filename))"
}

func (d *Definition) read(ctx context.Context, s *ask.Session) (err error) {
	each := func(sql string, row func(ask.Row)) {
		if err == nil {
			err = s.Each(ctx, sql, 0, row)
		}
	}
	place := func(name string) int {
		return slices.IndexFunc(d.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
	}
	const columns = "SELECT COLUMN_NAME, COLUMN_TYPE, CHARACTER_SET_NAME, EXTRA, IS_NULLABLE = 'YES'"
	each(columns+d.from("COLUMNS")+" ORDER BY ORDINAL_POSITION", func(r ask.Row) {
		d.Columns = append(d.Columns, Column{
			Name: strings.Clone(r.Raw(0)), Type: r.Text(1, 0), Charset: r.Text(2, 0), Extra: r.Text(3, 0),
			Nullable: r.Num(4).V == 1,
		})
	})
	const unique = " AND NON_UNIQUE = 0 ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX"
	var keys lists.Groups[string, int]
	each("SELECT INDEX_NAME, COLUMN_NAME"+d.from("STATISTICS")+unique, func(r ask.Row) {
		keys.Add(r.Text(0, 0), place(r.Raw(1)))
	})
	for _, name := range keys.Keys {
		if !slices.Contains(keys.Of[name], -1) {
			d.Keys = append(d.Keys, keys.Of[name])
		}
	}
	each("SELECT ENGINE = 'InnoDB' AND TABLE_TYPE = 'BASE TABLE'"+d.from("TABLES"), func(r ask.Row) {
		d.Plain = r.Num(0).V == 1
	})
	each("SELECT LOWER(EVENT_MANIPULATION)"+d.from("TRIGGERS"), func(r ask.Row) {
		d.Triggers = append(d.Triggers, writeset.Operation(r.Text(0, 0)))
	})
	each(d.cascadesSQL(), func(r ask.Row) {
		d.DeleteCascades = d.DeleteCascades || r.Num(1).V != 0
		if i := place(r.Raw(0)); i >= 0 && r.Num(2).V != 0 {
			d.Columns[i].Cascades = true
		}
	})
	each(d.fingerprintSQL(), func(r ask.Row) { d.Fingerprint = r.Text(0, 0) })
	return err
}

// damaged reports whether a definition from a file is missing, or has keys that do not fit its columns.
func (d *Definition) damaged() bool {
	noColumn := func(i int) bool { return i < 0 || i >= len(d.Columns) }
	return d == nil || slices.ContainsFunc(slices.Concat(d.Keys...), noColumn)
}

// identity returns the key that finds a row, or nil.
func (d *Definition) identity() []int {
	for _, key := range d.Keys {
		if !slices.ContainsFunc(key, func(i int) bool { return d.Columns[i].Nullable || d.Columns[i].generated() }) {
			return key
		}
	}
	return nil
}

var (
	numberType   = regexp.MustCompile(`^((tiny|small|medium|big)?int|decimal|float|double|bit|year|enum|set)\b`)
	temporalType = regexp.MustCompile(`^(date|time)`)
)

// fits reports whether a row can be one of this table.
func (d *Definition) fits(row []writeset.Value) bool {
	if d.classes == nil {
		for _, c := range d.Columns {
			class := writeset.String
			if numberType.MatchString(c.Type) {
				class = writeset.Number
			} else if temporalType.MatchString(c.Type) {
				class = writeset.Temporal
			}
			d.classes = append(d.classes, class)
		}
	}
	return slices.EqualFunc(row, d.classes, func(v writeset.Value, class writeset.Class) bool {
		return v.Class() == class || v.Class() == writeset.Opaque
	})
}
