package ddl

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
)

// Name is a table's qualified name, unquoted.
type Name struct {
	Schema string `json:"schema"`
	Table  string `json:"table"`
}

func (n Name) String() string { return n.Schema + "." + n.Table }

// SQL returns the name for use in a statement.
func (n Name) SQL() string { return quote.Name(n.Schema, n.Table) }

// Table is the definition of a base table.
type Table struct {
	Name    Name
	Engine  string // in lower case
	Columns []Column
	Indexes []Index
	Foreign []ForeignKey
	Checks  []Check

	Charset      string // the default for new columns
	Collation    string
	Options      map[string]string // the others, by their names in lower case: row_format, comment
	Partitioning Expression        // what follows PARTITION BY
	Versioned    bool              // WITH SYSTEM VERSIONING
	Periods      Expression
	// Unread has the parts that are not understood, as a newer server may print them. Of a column, Columns has the name.
	Unread []string

	// SHOW CREATE TABLE does not show these, but they can turn an instant change into a rebuild.
	RowFormat   string // as stored, in lower case; "" stands for the declared one, or else dynamic
	HiddenDocID bool   // InnoDB has a column FTS_DOC_ID, which stays when the last FULLTEXT index is dropped
	RowVersions int    // TOTAL_ROW_VERSIONS in INNODB_TABLES, from MySQL 8.0.29

	oldTimes bool // a column is in the format from before MariaDB 10.1
}

// Check is a CHECK constraint of a table.
type Check struct {
	Name        string
	Condition   Expression
	NotEnforced bool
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

	Scale     int // digits after the point
	Unsigned  bool
	Zerofill  bool
	Values    []string   // of an ENUM or a SET
	Default   Expression // nil for none and for NULL
	OnUpdate  bool       // ON UPDATE CURRENT_TIMESTAMP
	Generated Expression
	Stored    bool       // of a generated column
	Check     Expression // MariaDB keeps it with the column
	Invisible bool
	Comment   string
	Rare      Expression // attributes that no rule knows, such as COMPRESSED
}

func (c *Column) virtual() bool { return c.Generated != nil && !c.Stored }

// IndexKind is the type of an index.
type IndexKind string

// The kinds of indexes.
const (
	Plain    IndexKind = "plain"
	Unique   IndexKind = "unique"
	Primary  IndexKind = "primary"
	Fulltext IndexKind = "fulltext"
	Spatial  IndexKind = "spatial"
	Vector   IndexKind = "vector"
)

// IsSorted reports whether the index is a tree by the values of its columns.
func (x *Index) IsSorted() bool { return x.Kind == Plain || x.unique() }

// Index is an index of a table.
type Index struct {
	Name   string    `json:"name"`
	Kind   IndexKind `json:"kind"`
	Parts  []Part    `json:"parts"`
	Hidden bool      `json:"hidden,omitempty"` // invisible or ignored

	Using   string `json:"using,omitempty"` // btree, hash or rtree, if declared
	Comment string `json:"comment,omitempty"`
	Options string `json:"options,omitempty"` // any others, for comparison only

	implicit bool // made for a foreign key; SHOW CREATE TABLE does not tell
}

// Part is a column of an index.
type Part struct {
	Column     string `json:"column"`           // "" for an expression
	Prefix     int    `json:"prefix,omitempty"` // 0 for the whole column
	Descending bool   `json:"descending,omitempty"`
	Expression string `json:"expression,omitempty"` // for comparison only
}

// ForeignKey is a foreign key of a child table.
type ForeignKey struct {
	Name     string
	Child    Name
	Columns  []string
	Parent   Name
	Referred []string
	OnDelete string // "cascade", "set null" or "set default"; "" restricts
	OnUpdate string
}

// Column returns the named column, or nil.
func (t *Table) Column(name string) *Column { return find(t.Columns, name) }

// Index returns the named index, or nil.
func (t *Table) Index(name string) *Index { return find(t.Indexes, name) }

// Clone returns a copy that can be changed. Expressions and lists of values are shared.
func (t *Table) Clone() *Table {
	c := *t
	c.Columns, c.Indexes = slices.Clone(t.Columns), slices.Clone(t.Indexes)
	c.Foreign, c.Checks = slices.Clone(t.Foreign), slices.Clone(t.Checks)
	c.Options = map[string]string{}
	maps.Copy(c.Options, t.Options)
	for i := range c.Indexes {
		c.Indexes[i].Parts = slices.Clone(c.Indexes[i].Parts)
	}
	for i := range c.Foreign {
		c.Foreign[i].Columns = slices.Clone(c.Foreign[i].Columns)
	}
	return &c
}

func (t *Table) has(kind IndexKind) bool {
	return slices.ContainsFunc(t.Indexes, func(x Index) bool { return x.Kind == kind })
}

// Columns names its columns; "" stands for an expression.
func (x *Index) Columns() []string {
	names := make([]string, len(x.Parts))
	for i, p := range x.Parts {
		names[i] = p.Column
	}
	return names
}

type named interface{ name() string }

func (c Column) name() string     { return c.Name }
func (x Index) name() string      { return x.Name }
func (k ForeignKey) name() string { return k.Name }
func (c Check) name() string      { return c.Name }

func position[T named](list []T, name string) int {
	return slices.IndexFunc(list, func(item T) bool { return strings.EqualFold(item.name(), name) })
}

func find[T named](list []T, name string) *T {
	if i := position(list, name); i >= 0 {
		return &list[i]
	}
	return nil
}

// remove reports whether the name was in the list.
func remove[T named](list *[]T, name string) bool {
	i := position(*list, name)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}

func among(name string, names ...string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}
