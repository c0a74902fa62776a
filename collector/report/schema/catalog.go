package schema

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Scope is a schema with the context needed to check it.
type Scope struct {
	Schema
	Node           string          // name of the server that it was read from
	Copies         []Copy          // the same schema on the other servers
	Stride         int64           // auto_increment_increment: how fast ids are used up
	IndexStatsSpan time.Duration   // how long all servers have counted index reads; 0 if one does not
	Now            time.Time       // by the server's clock
	Accounts       map[string]bool // user@host of all accounts; nil: not known
	Hidden         bool            // there may be tables that the account does not see
	Cluster        bool            // the servers form a cluster
	MixedVersions  bool            // the servers run different versions
	Invisible      bool            // invisible (ignored) indexes are supported
	MariaDB        bool
	Replayed       []string                       // engines besides InnoDB, in lower case, whose statements all servers replicate
	Account        func(user, host string) string // formats an account name; nil leaves it unchanged
	Shares         model.Shares                   // at which the site calls a resource nearly used up

	OnMySQL          Copy            // the schema on a MySQL server that may move to MariaDB; empty without one
	TargetCollations map[string]bool // which of MySQL 8's collations that MariaDB has; nil if none was asked
}

// Copy is a schema as another server has it.
type Copy struct {
	Schema
	Node string
}

// Schema holds the tables and stored programs of a database.
type Schema struct {
	Name       string
	Tables     []*Table // base tables, by name
	Programs   []Program
	Incomplete bool // some programs could not be read
}

// Table is a base table. Estimates are the server's.
type Table struct {
	Name       string
	Engine     string
	Rows       model.Num
	Data       model.Num // bytes, with the primary key
	Secondary  model.Num // bytes of all other indexes
	NextID     model.Num // AUTO_INCREMENT
	Columns    []Column
	Indexes    []*Index
	Foreign    []*ForeignKey
	Partitions []Partition
	Versioned  bool // WITH SYSTEM VERSIONING
	// Read and Written are rows, on all servers that count them, since their start.
	Read, Written int64

	Counts       []Count // where the engine keeps an exact count
	CountsDiffer bool    // and no write in flight explains it
}

// Count is how many rows one server has in a table.
type Count struct {
	Node string
	Rows int64
}

// Column is a column of a table.
type Column struct {
	Name          string
	Type          string // with its width and sign: int(10) unsigned
	Charset       string // "" where it has none
	Collation     string
	Nullable      bool
	AutoIncrement bool
	Position      int64
	Definition    string // from SHOW CREATE TABLE, without the name; only set for Table.NearlyExhausted
}

// Index is an index of a table.
type Index struct {
	Name   string
	Unique bool
	Kind   string // BTREE, FULLTEXT, SPATIAL, HASH
	Hidden bool   // invisible or ignored
	Parts  []Part
	Reads  model.Num // summed over all servers
}

// Part is a column of an index.
type Part struct {
	Column     string // "" for an expression
	Prefix     int64  // prefix length; 0 for the whole column
	Expr       string
	Position   int64
	Descending bool
}

// ForeignKey is a foreign key of a child table.
type ForeignKey struct {
	Name           string
	Columns        []string
	Schema, Parent string
	Referred       []string
	OnDelete       string
	OnUpdate       string
}

// Partition is one partition of a table.
type Partition struct {
	Name       string
	Method     string // RANGE, RANGE COLUMNS, LIST, HASH, ...
	Expression string
	Bound      string // as the server prints it: a number, quoted values, or MAXVALUE
	Position   int64
}

// Program is a routine, view, trigger or event.
type Program struct {
	Kind    string // procedure, function, view, trigger, event
	Name    string
	Definer string // user@host
	Invoker bool   // SQL SECURITY INVOKER
	Enabled bool   // the event runs on this server
	Body    string // hash of the body, for comparing servers
}

// Empty reports whether the table has no rows by the server's estimate, and none were counted passing through, as in a queue.
func (t *Table) Empty() bool {
	const onePage = 64 << 10 // at its largest
	return t.Rows.Known && t.Rows.V == 0 && t.Data.Or(0) <= onePage && t.Written == 0
}

// column returns the named column, or nil.
func (t *Table) column(name string) *Column {
	for i := range t.Columns {
		if strings.EqualFold(t.Columns[i].Name, name) {
			return &t.Columns[i]
		}
	}
	return nil
}

// primary is the index name of the primary key.
const primary = "PRIMARY"

// primaryKey returns the explicit primary key, or nil. COLUMN_KEY is no help: it also says PRI for a unique NOT NULL
// index.
func (t *Table) primaryKey() *Index {
	return lists.Find(t.Indexes, func(x *Index) bool { return x.Name == primary })
}
