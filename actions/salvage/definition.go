package salvage

import (
	"fmt"
	"slices"
	"strings"

	tables "github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/ddl"
)

// Definition is what row events do not say of a table.
type Definition struct {
	writeset.Name
	Columns        []*Column            `json:"columns"`
	Keys           [][]int              `json:"keys"`  // the unique ones, the primary key first
	Plain          bool                 `json:"plain"` // InnoDB, without system versioning
	Sequence       bool                 `json:"sequence,omitempty"`
	Hidden         int                  `json:"hidden,omitempty"` // columns that only events have, as for a long key
	Triggers       []writeset.Operation `json:"triggers,omitempty"`
	ForeignKeys    []ForeignKey         `json:"foreign_keys,omitempty"`
	DeleteCascades bool                 `json:"delete_cascades,omitempty"` // or sets NULL
	Fingerprint    string               `json:"fingerprint"`

	compound []compoundReference
	guessed  bool // from a row, for a table that is unknown or has other columns now
}

// ForeignKey is a declared reference of a table's rows.
type ForeignKey struct {
	Columns []string      `json:"columns"`
	Parent  writeset.Name `json:"parent"`
	Targets []string      `json:"targets"`
}

// Column is one of a table.
type Column struct {
	Name      string `json:"name"`
	Type      string `json:"type"` // as in "int(10) unsigned"
	Charset   string `json:"charset,omitempty"`
	Collation string `json:"collation,omitempty"`
	Extra     string `json:"extra,omitempty"`
	Nullable  bool   `json:"nullable,omitempty"`
	Cascades  bool   `json:"cascades,omitempty"` // a change of it changes other rows
	// Members are those of an ENUM or a SET, if Type has question marks in place of some characters.
	Members []string `json:"members,omitempty"`

	table    *Definition
	index    int
	slot     int // numbers the columns that have new ids, from 1, so that a list can do the work of a map
	class    writeset.Class
	integer  bool
	parent   *Column   // what it refers to, by a foreign key or by its name
	declared bool      // by a foreign key
	named    []*Column // the keys for which its name may stand
	kind     *Column   // says what it holds in each row, as meta_key does for meta_value
}

var (
	integerType  = lazy.Regexp(`^(tiny|small|medium|big)?int\b`)
	numberType   = lazy.Regexp(`^(decimal|float|double|bit|year|enum|set)\b`)
	temporalType = lazy.Regexp(`^(date|time)`)
)

// guess takes the first column for the key, so that such rows still hold back those to which they are related.
func guess(name writeset.Name, row []writeset.Value) *Definition {
	d := &Definition{Name: name, Keys: [][]int{{0}}, guessed: true}
	for i, v := range row {
		c := &Column{Name: fmt.Sprint("@", i+1), Type: "longblob", table: d, index: i, class: writeset.String}
		if v.Class() < writeset.String {
			c.Type, c.class, c.integer = "varchar(100)", v.Class(), v.Class() == writeset.Number
		}
		d.Columns = append(d.Columns, c)
	}
	return d
}

// prepare derives what the file does not store.
func (d *Definition) prepare() {
	d.compound = nil
	for i, c := range d.Columns {
		c.table, c.index, c.integer = d, i, integerType().MatchString(c.Type)
		c.parent, c.declared, c.named = nil, false, nil
		switch {
		case c.integer || numberType().MatchString(c.Type):
			c.class = writeset.Number
		case temporalType().MatchString(c.Type):
			c.class = writeset.Temporal
		default:
			c.class = writeset.String
		}
	}
}

// fires reports whether an operation runs a trigger. Each of Triggers is as the server has it, and may name several.
func (d *Definition) fires(op writeset.Operation) bool {
	return slices.ContainsFunc(d.Triggers, func(events writeset.Operation) bool {
		return slices.Contains(tables.EventsOf(string(events)), ddl.Kind(op))
	})
}

func (c *Column) String() string { return c.table.Table + "." + c.Name }

func (c *Column) generated() bool { return strings.Contains(c.Extra, " GENERATED") }

// automatic reports whether the server numbers the rows in this column.
func (c *Column) automatic() bool { return strings.Contains(c.Extra, "auto_increment") && !c.declared }

// identifies reports whether its value alone stands for a row.
func (c *Column) identifies() bool {
	isKey := func(key []int) bool { return len(key) == 1 && key[0] == c.index }
	return c.automatic() || slices.ContainsFunc(c.table.Keys, isKey)
}

func (c *Column) inKey() bool {
	return slices.ContainsFunc(c.table.Keys, func(key []int) bool { return slices.Contains(key, c.index) })
}

// column returns nil if there is none of that name.
func (d *Definition) column(name string) *Column {
	return d.firstColumn(func(c *Column) bool { return strings.EqualFold(c.Name, name) })
}

// autoColumn returns nil if the server does not number the rows.
func (d *Definition) autoColumn() *Column { return d.firstColumn((*Column).automatic) }

func (d *Definition) firstColumn(is func(*Column) bool) *Column {
	if i := slices.IndexFunc(d.Columns, is); i >= 0 {
		return d.Columns[i]
	}
	return nil
}

// damaged reports whether a definition from a file is missing, or has keys that do not fit its columns.
func (d *Definition) damaged() bool {
	if d == nil || len(d.Columns) == 0 || slices.Contains(d.Columns, nil) {
		return true
	}
	noColumn := func(i int) bool { return i < 0 || i >= len(d.Columns) }
	empty := func(key []int) bool { return len(key) == 0 }
	uneven := func(k ForeignKey) bool { return len(k.Columns) != len(k.Targets) }
	badKey := slices.ContainsFunc(slices.Concat(d.Keys...), noColumn) || slices.ContainsFunc(d.Keys, empty)
	return badKey || slices.ContainsFunc(d.ForeignKeys, uneven)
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

// fits reports whether a row can be one of this table.
func (d *Definition) fits(row []writeset.Value) bool {
	if len(row) < len(d.Columns) || len(row) > len(d.Columns)+d.Hidden {
		return false
	}
	return slices.EqualFunc(row[:len(d.Columns)], d.Columns, func(v writeset.Value, c *Column) bool {
		return v.Class() == c.class || v.Class() > writeset.String
	})
}
