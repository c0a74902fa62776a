package impact

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"

	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/internal/schema/ddl/catalog"
	"github.com/galeratop/galeratop/phrase"
)

func (m *migration) create(ctx context.Context, r *Result, s *ddl.Statement) {
	name := s.Tables[0]
	t := &table{added: map[string]bool{}, definedBy: r}
	switch old := m.use(ctx, r, name); {
	case s.Temporary:
		t.hides = old
	case old.missing():
	case s.Replace:
		m.drop(ctx, r, s)
	case m.existing(ctx, r, name, true) == nil || s.IfExists:
		return
	default:
		r.reject("%s exists already", name)
		return
	}
	t.now.Table = m.definition(ctx, r, s)
	if t.now.Table == nil {
		return
	}
	before := m.table(ctx, name).doubtsBefore
	m.replace(name, t)
	if s.IfExists { // an unknown statement may have created it
		t.doubtsBefore = before
	}
	m.checkParents(ctx, r, t.now.Table, t.now.Foreign)
	if s.Query != "" {
		m.write(ctx, r, s)
		t.notes = []Note{note(AfterUnknown, Unknown, "the columns of %s come from the query in line %d", name, r.Line)}
	}
}

func (m *migration) definition(ctx context.Context, r *Result, s *ddl.Statement) *ddl.Table {
	name := s.Tables[0]
	collation := m.collation(ctx, r, name.Schema)
	if collation == "" {
		r.note(NotRead, Unknown, "the database %s does not exist, or the account does not see it", name.Schema)
	}
	if s.Like == nil {
		t, err := s.Create(m.on(m.defaults).With("collation_database", collation))
		if err != nil {
			r.reject("%v", err)
		}
		return t
	}
	like := m.existing(ctx, r, *s.Like, false)
	if like == nil {
		m.doubts.add(r, false)
		return nil
	}
	t := like.now.Renamed(name)
	t.Foreign = nil
	return t
}

func (m *migration) checkParents(ctx context.Context, r *Result, child *ddl.Table, keys []ddl.ForeignKey) {
	for _, k := range keys {
		switch parent := m.table(ctx, k.Parent); {
		case !m.off("foreign_key_checks") && parent.missing():
			m.existing(ctx, r, k.Parent, false)
		case parent.err == nil && !fits(k, child, parent.now.Table):
			m.use(ctx, r, k.Parent)
			r.reject("the foreign key %s needs columns of the same types and collations in %s", k.Name, k.Parent)
		}
	}
}

func fits(k ddl.ForeignKey, child, parent *ddl.Table) bool {
	return slices.EqualFunc(k.Columns, k.Referred, func(own, referred string) bool {
		a, b := child.Column(own), parent.Column(referred)
		if a == nil || b == nil {
			return false
		}
		if integer(a) && integer(b) {
			return a.Type == b.Type && a.Unsigned == b.Unsigned
		}
		return a.Collation == b.Collation || a.Values != nil || b.Values != nil // an ENUM is stored as a number
	})
}

// drop judges a statement that discards all rows of its tables.
func (m *migration) drop(ctx context.Context, r *Result, s *ddl.Statement) {
	for _, name := range s.Tables {
		switch t := m.table(ctx, name); {
		case t.temporary() && s.Kind == ddl.DropTable:
			m.tables[t.name] = t.hides
		case s.Temporary || (s.IfExists && errors.Is(t.err, catalog.ErrView)):
		case m.existing(ctx, r, name, s.IfExists) != nil:
			m.discard(ctx, r, s, t)
		}
	}
	if s.Kind == ddl.DropDatabase {
		m.collations[s.Schema] = ""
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
	if t.stored != nil && t.now.Rows > 0 {
		r.note(DeletesRows, Harmless, "it deletes about %s of %s", rowCount(t.now.Rows), t.name)
	}
	r.Time = r.Time.plus(around(dropCost(&t.now)))
	r.Stall, r.Basis = r.Time, "the size of the files to delete, at a guessed speed"
	if s.Kind == ddl.TruncateTable {
		t.now, t.unsized, t.writtenAt = catalog.Table{Table: t.now.Table}, nil, r.Line
		return
	}
	m.replace(t.name, &table{err: catalog.ErrMissing})
}

func (m *migration) rename(ctx context.Context, r *Result, t *table, to ddl.Name) {
	if m.existing(ctx, r, to, true) != nil {
		r.reject("%s exists already", to)
		return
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
	t.now.Table = t.now.Renamed(to)
	m.replace(to, t)
	if doubted {
		m.doubts.add(r, false)
	}
}

var dropsView = regexp.MustCompile(`(?i)^(/\*!\d* ?)?drop\b`)

func (m *migration) view(ctx context.Context, r *Result, s *ddl.Statement) {
	for _, name := range s.Tables {
		switch t, drops := m.table(ctx, name), dropsView.MatchString(r.SQL); {
		case drops && errors.Is(t.err, catalog.ErrView):
			t.err = catalog.ErrMissing
		case !drops && t.missing():
			t.err = catalog.ErrView
		}
	}
}

func (m *migration) database(ctx context.Context, r *Result, s *ddl.Statement) {
	switch old := m.collation(ctx, r, s.Schema); {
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

func rowCount(n int64) string { return phrase.Count(int(n), "row") }
