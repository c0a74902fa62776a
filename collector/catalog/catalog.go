// Package catalog reads the definition and size of a table from a server. Its functions leave the session with a short
// lock_wait_timeout.
package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Table is a definition with the server's estimates of its size.
type Table struct {
	*ddl.Table
	Rows       int64
	DataBytes  int64
	IndexBytes int64
}

// Why a table cannot be read.
var (
	ErrMissing = errors.New("the table does not exist")
	ErrDenied  = errors.New("the account lacks SELECT on the table")
	ErrView    = errors.New("it is a view")
	ErrLocked  = errors.New("the table is locked")
)

// Error codes of the server.
const (
	errNoDatabase = 1049
	errNoTable    = 1146
	errLockWait   = 1205
)

// Read returns a table. It waits at most two seconds for a lock.
func Read(ctx context.Context, s *db.Session, name ddl.Name) (*Table, error) {
	var definition string
	var view bool
	err := query(ctx, s, "SHOW CREATE TABLE "+name.SQL(), 0, func(r db.Row) {
		view = len(r) != 2
		definition = strings.Clone(r.Raw(len(r) - 1))
	})
	if errors.Is(err, ErrMissing) || errors.Is(err, ErrDenied) { // only the refusal tells these two apart
		s.SendReceipt(ctx)
	}
	if errors.Is(err, ErrDenied) { // a view needs SHOW VIEW
		kind, _ := column(ctx, s, "SELECT TABLE_TYPE FROM information_schema.TABLES"+where("TABLE_SCHEMA", "TABLE_NAME", name))
		view = slices.Contains(kind, "VIEW")
	}
	switch {
	case view:
		return nil, ErrView
	case err != nil:
		return nil, err
	case definition == "":
		return nil, ErrMissing
	}
	parsed, err := ddl.ParseTable(name.Schema, definition)
	if err != nil {
		return nil, fmt.Errorf("its definition is not understood: %w", err)
	}
	if s.Server.Flavour != model.FlavourMariaDB {
		_ = s.Exec(ctx, "SET SESSION information_schema_stats_expiry = 0") // MySQL 8 keeps sizes for a day; 5.7 refuses this
	}
	t := &Table{Table: parsed}
	const sizes = "SELECT TABLE_ROWS, DATA_LENGTH, INDEX_LENGTH, ROW_FORMAT FROM information_schema.TABLES"
	sizeErr := ErrLocked // information_schema skips a table that it cannot open
	err = query(ctx, s, sizes+where("TABLE_SCHEMA", "TABLE_NAME", name), 4, func(r db.Row) {
		t.Rows, t.DataBytes, t.IndexBytes = r.Num(0).V, r.Num(1).V, r.Num(2).V
		t.RowFormat = strings.ToLower(r.Text(3, 32))
		if r.Num(0).Known {
			sizeErr = nil
		}
	})
	if err := cmp.Or(err, sizeErr); err != nil {
		return nil, err
	}
	return t, nil
}

// AnalysedRows returns how many values a table's primary key has by its statistics, if it has one and they can be read.
func AnalysedRows(ctx context.Context, s *db.Session, name ddl.Name) (rows model.Num) {
	sql := "SELECT CARDINALITY FROM information_schema.STATISTICS" + where("TABLE_SCHEMA", "TABLE_NAME", name) +
		" AND INDEX_NAME = 'PRIMARY' ORDER BY SEQ_IN_INDEX"
	if err := query(ctx, s, sql, 1, func(r db.Row) { rows = r.Num(0) }); err != nil {
		return model.Num{}
	}
	return rows
}

// Children returns the foreign keys that refer to a table, without their actions, from the tables that the account sees.
func Children(ctx context.Context, s *db.Session, name ddl.Name) ([]ddl.ForeignKey, error) {
	return foreignKeys(ctx, s, where("REFERENCED_TABLE_SCHEMA", "REFERENCED_TABLE_NAME", name))
}

// AllChildren is Children for all tables at once. It costs the same: the server opens every table for either.
func AllChildren(ctx context.Context, s *db.Session) ([]ddl.ForeignKey, error) {
	return foreignKeys(ctx, s, " WHERE REFERENCED_TABLE_NAME IS NOT NULL")
}

func foreignKeys(ctx context.Context, s *db.Session, condition string) ([]ddl.ForeignKey, error) {
	sql := "SELECT TABLE_SCHEMA, TABLE_NAME, CONSTRAINT_NAME, COLUMN_NAME, REFERENCED_COLUMN_NAME," +
		" REFERENCED_TABLE_SCHEMA, REFERENCED_TABLE_NAME FROM information_schema.KEY_COLUMN_USAGE" + condition +
		" ORDER BY TABLE_SCHEMA, TABLE_NAME, CONSTRAINT_NAME, ORDINAL_POSITION"
	var keys []ddl.ForeignKey
	err := query(ctx, s, sql, 7, func(r db.Row) {
		text := func(i int) string { return strings.Clone(r.Raw(i)) }
		child, parent := ddl.Name{Schema: text(0), Table: text(1)}, ddl.Name{Schema: text(5), Table: text(6)}
		next := ddl.ForeignKey{Name: text(2), Child: child, Parent: parent}
		if n := len(keys); n == 0 || keys[n-1].Name != next.Name || keys[n-1].Child != next.Child {
			keys = append(keys, next)
		}
		k := &keys[len(keys)-1]
		k.Columns, k.Referred = append(k.Columns, text(3)), append(k.Referred, text(4))
	})
	return keys, err
}

// query clears sql_mode again, since the session may have run a client's statement.
func query(ctx context.Context, s *db.Session, sql string, columns int, row func(db.Row)) error {
	if err := s.Exec(ctx, "SET SESSION lock_wait_timeout = 2, sql_mode = 0"); err != nil {
		return err
	}
	err := s.Each(ctx, sql, columns, row)
	switch {
	case db.IsServerError(err, errNoDatabase, errNoTable):
		err = ErrMissing
	case db.IsServerError(err, db.Denied...):
		err = ErrDenied
	case db.IsServerError(err, errLockWait):
		err = ErrLocked
	}
	return err
}

func where(schemaColumn, tableColumn string, name ddl.Name) string {
	return " WHERE " + schemaColumn + " = " + quote.Literal(name.Schema) + " AND " + tableColumn + " = " + quote.Literal(name.Table)
}

// Small reports whether a server builds an index on the table in seconds. It goes by the size, since a timed read
// during an overload measures the overload.
func (t *Table) Small() bool {
	const mostRows, mostBytes = 1_000_000, 256 << 20
	return t.Rows <= mostRows && t.DataBytes <= mostBytes
}
