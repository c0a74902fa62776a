package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
)

var beforeTable = lazy.Regexp(`(?i)\b(from|join)\b`)

// named returns the tables that a text names.
func (m *migration) named(ctx context.Context, sql string) (tables []*table) {
	names := sqltext.Tables(sql)
	if len(sql) >= sqltext.DigestLimit { // it reads no further
		masked := sqltext.MaskLiterals(sql)
		for _, at := range beforeTable().FindAllStringIndex(masked, -1) {
			names = append(names, sqltext.Tables("SELECT 1 FROM "+masked[at[1]:min(len(masked), at[1]+sqltext.DigestLimit)])...)
		}
	}
	for _, name := range names {
		schema := cmp.Or(name.Schema, m.Schema)
		if strings.EqualFold(name.Name, "dual") || strings.EqualFold(schema, "information_schema") {
			continue
		}
		if t := m.table(ctx, ddl.Name{Schema: schema, Table: name.Name}); !slices.Contains(tables, t) {
			tables = append(tables, t)
		}
	}
	return tables
}

// reads checks the tables that the queries in a statement read, and returns them.
func (m *migration) reads(ctx context.Context, r *Result, s *ddl.Statement, then lack) []*table {
	if !s.Says("select") && !s.Joined {
		return nil
	}
	tables := m.named(ctx, cmp.Or(s.Query, r.SQL))
	for _, t := range tables {
		m.use(ctx, r, t.name)
		if !t.temporary() {
			m.need(r, then, t.name, "SELECT")
		}
		if t.err != nil && !errors.Is(t.err, catalog.ErrView) {
			r.note(NotRead, Unknown, "it reads %s: %v", t.name, t.err)
		}
	}
	if s.Source != nil {
		checkNames(r, s.Source, m.table(ctx, s.Source.Tables[0]))
	}
	return tables
}

// evaluates checks the expressions and queries that a statement runs now.
func (m *migration) evaluates(ctx context.Context, r *Result, s *ddl.Statement) {
	for _, t := range m.reads(ctx, r, s, refused) {
		m.checkLocked(r, t, false)
		if errors.Is(t.err, catalog.ErrView) {
			r.note(RunsCode, Unknown, "it reads the view %s, which may call a stored function", t.name)
		}
		if (m.locked != nil || r.Kind == ddl.CreateTable) && s.Query != "" && t.name == m.key(s.Tables[0]) {
			r.reject("it cannot both read and write %s here", t.name)
		}
	}
	if m.locked != nil && s.Alias != "" {
		r.reject("LOCK TABLES does not include the alias %s", s.Alias)
	}
	m.checkCalls(ctx, r, s.Words)
	m.checkSequences(ctx, r, s.Words)
	for _, name := range s.Sequences {
		m.need(r, refused, name, "SELECT", "INSERT")
	}
	if s.Says("@") && s.Kind != ddl.Set && s.Says(":", "into") {
		m.forget()
	}
}

func (m *migration) checkSequences(ctx context.Context, r *Result, w ddl.Words) {
	for _, name := range w.Sequences {
		t := m.use(ctx, r, name)
		if !t.sequence() {
			r.note(NotRead, Unknown, "%s is no sequence, or cannot be read", name)
		}
		if m.locked != nil {
			r.note(Splits, Unknown, "it uses a sequence under LOCK TABLES: the first node may refuse it after the others have got it")
		}
	}
}
