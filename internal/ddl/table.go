package ddl

import (
	"slices"
	"strings"
)

// Name is a table's qualified name, unquoted.
type Name struct {
	Schema string `json:"schema"`
	Table  string `json:"table"`
}

func (n Name) String() string { return n.Schema + "." + n.Table }

// SQL returns the name for use in a statement.
func (n Name) SQL() string { return Quote(n.Schema) + "." + Quote(n.Table) }

// Quote returns an identifier that is safe in any sql_mode.
func Quote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// Table is the definition of a base table.
type Table struct {
	Name    Name
	Engine  string // in lower case
	Columns []Column
	Indexes []Index
	Foreign []ForeignKey
}

// Column is a column of a table.
type Column struct {
	Name          string
	Type          string // in lower case, without arguments, as the server spells it: int, varchar
	Length        int    // characters, digits or bits; 0 if the type has none
	Charset       string // "" unless it holds text
	Collation     string
	Nullable      bool
	AutoIncrement bool
}

// IndexKind is the type of an index.
type IndexKind string

// The kinds of indexes.
const (
	Plain    IndexKind = "plain"
	Unique   IndexKind = "unique"
	Primary  IndexKind = "primary"
	Fulltext IndexKind = "fulltext"
	Spatial  IndexKind = "spatial"
)

// Index is an index of a table.
type Index struct {
	Name   string    `json:"name"`
	Kind   IndexKind `json:"kind"`
	Parts  []Part    `json:"parts"`
	Hidden bool      `json:"hidden,omitempty"` // invisible or ignored
}

// Part is a column of an index.
type Part struct {
	Column     string `json:"column"`           // "" for an expression
	Prefix     int    `json:"prefix,omitempty"` // 0 for the whole column
	Descending bool   `json:"descending,omitempty"`
}

// ForeignKey is a foreign key of a child table.
type ForeignKey struct {
	Name     string
	Child    Name
	Columns  []string
	Parent   Name
	Referred []string
}

// Column returns the named column, or nil.
func (t *Table) Column(name string) *Column {
	i := slices.IndexFunc(t.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
	if i < 0 {
		return nil
	}
	return &t.Columns[i]
}

// Index returns the named index, or nil.
func (t *Table) Index(name string) *Index {
	i := slices.IndexFunc(t.Indexes, func(x Index) bool { return strings.EqualFold(x.Name, name) })
	if i < 0 {
		return nil
	}
	return &t.Indexes[i]
}
