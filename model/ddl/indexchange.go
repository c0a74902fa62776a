package ddl

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
)

// IndexChange adds or drops one index. It is stored in the audit log.
type IndexChange struct {
	Table Name  `json:"table"`
	Index Index `json:"index"` // complete for a drop too, which can thus be undone
	Drop  bool  `json:"drop,omitempty"`
}

// SQL returns the statement for a plain index.
func (c IndexChange) SQL() string {
	if c.Drop {
		return "ALTER TABLE " + c.Table.SQL() + " DROP INDEX " + quote.Name(c.Index.Name)
	}
	parts := make([]string, len(c.Index.Parts))
	for i, p := range c.Index.Parts {
		parts[i] = quote.Name(p.Column)
		if p.Prefix > 0 {
			parts[i] += fmt.Sprintf("(%d)", p.Prefix)
		}
		if p.Descending {
			parts[i] += " DESC"
		}
	}
	return "ALTER TABLE " + c.Table.SQL() + " ADD INDEX " + quote.Name(c.Index.Name) + " (" + strings.Join(parts, ", ") + ")"
}

// Concerns reports whether x is the index of the change. Older servers ignore DESC, and all drop a prefix that is the
// whole column, so only the columns count.
func (c IndexChange) Concerns(x *Index) bool {
	same := func(a, b Part) bool { return strings.EqualFold(a.Column, b.Column) }
	return x.Kind == c.Index.Kind && slices.EqualFunc(x.Parts, c.Index.Parts, same)
}

// MadeIn reports whether a table is as the change leaves it.
func (c IndexChange) MadeIn(t *Table) bool {
	x := t.Index(c.Index.Name)
	if c.Drop {
		return x == nil
	}
	return x != nil && c.Concerns(x) && !x.Hidden
}

// HiddenIn reports whether a table has the index that the change adds, but keeps it from the optimizer.
func (c IndexChange) HiddenIn(t *Table) bool {
	x := t.Index(c.Index.Name)
	return !c.Drop && x != nil && c.Concerns(x) && x.Hidden
}

// HiddenSQL is SQL for an index that the optimizer is not to use yet.
func (c IndexChange) HiddenSQL(s Server) string {
	if s.mariaDB() {
		return c.SQL() + " IGNORED"
	}
	return c.SQL() + " INVISIBLE"
}

// RevealSQL returns the statement that lets the optimizer use the index.
func (c IndexChange) RevealSQL(s Server) string {
	sql := "ALTER TABLE " + c.Table.SQL() + " ALTER INDEX " + quote.Name(c.Index.Name)
	if s.mariaDB() {
		return sql + " NOT IGNORED"
	}
	return sql + " VISIBLE"
}

// Why nodes may not differ in an index.
var (
	ErrNotPlain   = errors.New("it is not a plain, non-unique index of columns")
	ErrNoKey      = errors.New("the table is not InnoDB with a primary key, so the nodes would apply its writes in different ways")
	ErrForeignKey = errors.New("a foreign key needs it")
	ErrReferred   = errors.New("a foreign key refers to a non-unique index of the table")
	ErrCopies     = errors.New("the table has a VECTOR index, or a part that is not understood, so the server may copy it")
	ErrAutoColumn = errors.New("the AUTO_INCREMENT column needs it")
)

// NodeByNode returns nil if the nodes may differ in this index for a while. children are the foreign keys that refer
// to the table.
func (c IndexChange) NodeByNode(t *Table, children []ForeignKey) error {
	x := &c.Index
	unknown := func(p Part) bool { return t.Column(p.Column) == nil }
	switch {
	case x.Kind != Plain || len(x.Parts) == 0 || slices.ContainsFunc(x.Parts, unknown) || (x.Hidden && !c.Drop):
		return ErrNotPlain
	case t.Engine != "innodb" || !slices.ContainsFunc(t.Indexes, func(x Index) bool { return x.Kind == Primary }):
		return ErrNoKey
	case t.has(Vector) || t.Unread != nil:
		return ErrCopies
	case slices.ContainsFunc(children, func(k ForeignKey) bool { return !t.uniqueStartsWith(k.Referred) }):
		return ErrReferred // Galera's certification keys hold the position of that index, which any other one may shift
	case !c.Drop:
		return nil
	}
	for _, k := range t.Foreign {
		if x.aloneServes(t, k.Columns) {
			return ErrForeignKey
		}
	}
	if first := t.Column(x.Parts[0].Column); first.AutoIncrement && x.aloneServes(t, []string{first.Name}) {
		return ErrAutoColumn
	}
	return nil
}

// StartsWith reports whether these whole columns lead the index.
func (x *Index) StartsWith(columns []string) bool {
	whole := func(p Part, name string) bool { return p.Prefix == 0 && strings.EqualFold(p.Column, name) }
	return len(x.Parts) >= len(columns) && slices.EqualFunc(x.Parts[:len(columns)], columns, whole)
}

func (x *Index) aloneServes(t *Table, columns []string) bool {
	other := func(o Index) bool { return !strings.EqualFold(o.Name, x.Name) && o.StartsWith(columns) }
	return x.StartsWith(columns) && !slices.ContainsFunc(t.Indexes, other)
}

func (t *Table) uniqueStartsWith(columns []string) bool {
	return slices.ContainsFunc(t.Indexes, func(x Index) bool { return (x.Kind == Primary || x.Kind == Unique) && x.StartsWith(columns) })
}
