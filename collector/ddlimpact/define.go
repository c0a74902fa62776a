package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

func (m *migration) checkParents(ctx context.Context, r *Result, child *ddl.Table, keys []ddl.ForeignKey) {
	for _, k := range keys {
		if m.defaults.Flavour != model.FlavourMariaDB || !m.account.may("SELECT", k.Parent) { // MariaDB takes either
			m.need(r, splits, k.Parent, "REFERENCES")
		}
		switch parent := m.table(ctx, k.Parent); {
		case parent.temporary():
			r.note(Splits, Unknown, "a temporary table hides %s", k.Parent)
		case !m.off("foreign_key_checks") && parent.missing():
			m.existing(ctx, r, k.Parent, false)
		case parent.err == nil && !k.Fits(child, parent.now.Table):
			m.use(ctx, r, k.Parent)
			r.reject("the foreign key %s needs columns of the same types and collations in %s, and no partitions",
				k.Name, k.Parent)
		case parent.err == nil && !slices.ContainsFunc(parent.now.Indexes, func(x ddl.Index) bool { return x.StartsWith(k.Referred) }):
			r.reject("the foreign key %s needs an index in %s", k.Name, k.Parent)
		case parent.err != nil && !parent.missing():
			m.existing(ctx, r, k.Parent, false)
		}
	}
}

// checkNames knows that the names of foreign keys are unique in a database, until MariaDB 12.1.
func (m *migration) checkNames(ctx context.Context, r *Result, t *table, keys []ddl.ForeignKey) {
	namesArePerTable := m.defaults.Flavour == model.FlavourMariaDB && m.defaults.Release >= 120100
	if namesArePerTable {
		return
	}
	for _, k := range keys {
		same := func(other ddl.ForeignKey) bool {
			return strings.EqualFold(other.Name, k.Name) && other.Child.Schema == t.name.Schema
		}
		stored, err := m.storedKeys(ctx, same)
		if err != nil {
			r.note(NotRead, Unknown, "the names of other foreign keys cannot be read: %v", err)
			return
		}
		for _, other := range stored {
			m.table(ctx, other.Child) // so that it is among m.tables
		}
		for _, other := range m.tables {
			if other != t && other.err == nil && slices.ContainsFunc(other.now.Foreign, same) {
				r.reject("%s has a foreign key with the name %s already", other.name, k.Name)
			}
		}
	}
}

// drop judges a statement that discards all rows of its tables.
func (m *migration) drop(ctx context.Context, r *Result, s *ddl.Statement) {
	optional := s.IfExists || s.Kind == ddl.DropDatabase
	for _, name := range s.Tables {
		switch t := m.table(ctx, name); {
		case t.temporary() && s.Kind == ddl.DropTable:
			m.tables[t.name] = t.hides
		case s.Temporary && !optional:
			r.reject("there is no temporary table %s", name)
		case s.Temporary || (optional && (errors.Is(t.err, catalog.ErrView) || errors.Is(t.err, errSequence))):
			if s.Kind == ddl.DropDatabase {
				m.replace(name, &table{err: catalog.ErrMissing})
			}
		case m.existing(ctx, r, name, optional) != nil:
			m.discard(ctx, r, s, t)
		}
	}
}

func (m *migration) dropDatabase(ctx context.Context, r *Result, s *ddl.Statement) {
	m.drop(ctx, r, s)
	if !s.IfExists && m.collation(ctx, r, s.Schema) == "" {
		m.noDatabase(r, s.Schema)
	}
	m.collations[s.Schema], m.programs[s.Schema] = "", nil
	if s.Schema == m.Schema {
		m.Schema = ""
	}
}

func (m *migration) discard(ctx context.Context, r *Result, s *ddl.Statement, t *table) {
	for _, k := range m.children(ctx, r, t) {
		along := slices.ContainsFunc(s.Tables, func(n ddl.Name) bool { return m.key(n) == m.key(k.Child) })
		if !along && !m.off("foreign_key_checks") {
			r.reject("the foreign key %s of %s refers to %s", k.Name, k.Child, t.name)
			return
		}
	}
	if s.Kind == ddl.TruncateTable && (t.now.Versioned || t.sequence()) {
		r.reject("a sequence or a system-versioned table cannot be truncated")
	}
	if t.stored != nil && t.now.Rows > 0 {
		r.note(DeletesRows, Harmless, "it deletes about %s of %s", rowCount(t.now.Rows), t.name)
	}
	r.Time = r.Time.plus(around(dropCost(&t.now)))
	r.Stall, r.Basis = r.Time, "the size of the files to delete, at a guessed speed"
	if s.Kind == ddl.TruncateTable {
		t.now, t.unsized, t.rows = catalog.Table{Table: t.now.Table}, nil, nil
		return
	}
	if all, err := m.programsOf(ctx, t.name.Schema); err == nil { // else any statement on them is unknown
		m.programs[t.name.Schema] = slices.DeleteFunc(all, func(p program) bool { return p.belongsTo(t) })
	}
	m.replace(t.name, &table{err: catalog.ErrMissing})
}

func (m *migration) rename(ctx context.Context, r *Result, t *table, to ddl.Name) {
	if m.existing(ctx, r, to, true) != nil {
		r.reject("%s exists already", to)
		return
	}
	if !t.temporary() {
		m.need(r, refused, t.name, "DROP")
		m.need(r, refused, to, "CREATE", "INSERT")
	}
	switch {
	case m.collation(ctx, r, to.Schema) == "":
		m.noDatabase(r, to.Schema)
	case m.locked != nil && r.Kind == ddl.AlterTable && len(t.now.Foreign) > 0:
		r.note(NotChecked, Unknown, "the new name is not locked, so a write to the parent of %s is refused: unlock first", to)
	case to.Schema != t.name.Schema && m.withoutTriggers(ctx, t) != nil:
		r.reject("a table with triggers cannot move to another database")
	}
	for _, k := range m.children(ctx, r, t) {
		if child := m.table(ctx, k.Child); child.err == nil {
			for i, own := range child.now.Foreign {
				if own.Name == k.Name {
					child.now.Foreign[i].Parent = to
				}
			}
		}
	}
	doubted := m.doubts.about(t).line > 0
	m.replace(t.name, cmp.Or(t.hides, &table{err: catalog.ErrMissing}))
	if t.temporary() {
		t.hides = m.table(ctx, to)
	}
	t.now.Table = t.now.Renamed(to)
	m.replace(to, t)
	if doubted {
		m.doubts.add(r, false)
	}
}

func (m *migration) database(ctx context.Context, r *Result, s *ddl.Statement) {
	switch old := m.collation(ctx, r, s.Schema); {
	case s.Kind == ddl.AlterDatabase && old == "":
		m.noDatabase(r, s.Schema)
	case s.Kind == ddl.AlterDatabase || old == "":
		m.collations[s.Schema] = cmp.Or(s.Collation, old, m.value("collation_server"))
	case s.Replace:
		r.note(NotUnderstood, Unknown, "it drops %s with all its tables: write that as DROP DATABASE", s.Schema)
		m.doubts.add(r, true)
	case !s.IfExists:
		r.reject("the database %s exists already", s.Schema)
	}
}

func (m *migration) collation(ctx context.Context, r *Result, schema string) string {
	if _, known := m.collations[schema]; !known {
		collation, err := read(ctx, m.nodes[0], catalog.Collation, schema)
		if err != nil {
			r.note(NotRead, Unknown, "%s: %v", schema, err)
			return ""
		}
		m.collations[schema] = collation
	}
	return m.collations[schema]
}

// tablesOf returns the names that a database has, or has had.
func (m *migration) tablesOf(ctx context.Context, r *Result, schema string) []ddl.Name {
	tables, err := read(ctx, m.nodes[0], catalog.Tables, schema)
	if err != nil && !errors.Is(err, catalog.ErrMissing) {
		r.note(NotRead, Unknown, "%s: %v", schema, err)
	}
	for name := range m.tables {
		if name.Schema == schema {
			tables = append(tables, name.Table)
		}
	}
	slices.Sort(tables)
	names := make([]ddl.Name, 0, len(tables))
	for _, t := range slices.Compact(tables) {
		names = append(names, ddl.Name{Schema: schema, Table: t})
	}
	return names
}

func rowCount(n int64) string { return humanize.Count(int(n), "row") }
