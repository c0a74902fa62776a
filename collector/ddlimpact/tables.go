package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/ddl"
)

// table is what a name stands for after the statements so far.
type table struct {
	name   ddl.Name
	err    error          // why there is no definition
	now    catalog.Table  // its Rows are 0 only if it is known to be empty
	stored *catalog.Table // as the servers have it; nil if the file creates it
	notes  []Note         // for each statement that uses it

	added        map[string]bool // the columns that are not stored, in lower case; true if all rows have NULL there
	rows         *content        // nil for none
	unsized      error           // why the number of rows is unknown
	filled       string          // the column in which the last write has replaced each NULL
	hides        *table          // of a temporary table
	definedBy    *Result
	doubtsBefore int // how many unknown statements came before it was created or dropped

	children     []ddl.ForeignKey // as stored
	childrenRead bool
	speed        *speed
}

func (t *table) missing() bool   { return errors.Is(t.err, catalog.ErrMissing) }
func (t *table) temporary() bool { return t.hides != nil }
func (t *table) empty() bool     { return t.now.Rows == 0 && t.unsized == nil }

func (m *migration) key(name ddl.Name) ddl.Name {
	if m.least("lower_case_table_names") > 0 {
		return ddl.Name{Schema: strings.ToLower(name.Schema), Table: strings.ToLower(name.Table)}
	}
	return name
}

func (m *migration) table(ctx context.Context, name ddl.Name) *table {
	name = m.key(name)
	if m.tables[name] == nil {
		m.tables[name] = m.load(ctx, name)
		if Worst(m.tables[name].notes) == Dangerous { // in a pipeline, a node may still be applying the last file
			time.Sleep(time.Second / 2)
			m.tables[name] = m.load(ctx, name)
		}
	}
	return m.tables[name]
}

func (m *migration) replace(name ddl.Name, t *table) {
	t.name, t.doubtsBefore = m.key(name), m.doubts.count
	m.tables[t.name] = t
}

// use returns a table, and notes what is wrong or in doubt about it.
func (m *migration) use(ctx context.Context, r *Result, name ddl.Name) *table {
	t := m.table(ctx, name)
	r.add(t.notes...)
	if d := m.doubts.about(t); d.line > 0 {
		r.note(AfterUnknown, Unknown, "line %d may have changed %s", d.line, name)
	}
	return t
}

// existing is like use, but returns nil unless the definition is known.
func (m *migration) existing(ctx context.Context, r *Result, name ddl.Name, optional bool) *table {
	switch t := m.use(ctx, r, name); {
	case t.err == nil:
		return t
	case !t.missing():
		r.note(NotRead, Unknown, "%s: %v", name.Table, t.err)
	case !optional:
		r.reject("there is no table %s", name)
	}
	return nil
}

// load reads a table on all nodes, and takes the largest of their sizes.
func (c *cluster) load(ctx context.Context, name ddl.Name) *table {
	if name.Schema == "" {
		return &table{name: name, err: errors.New("no database is selected: add --database, or USE")}
	}
	copies, errs := make([]*catalog.Table, len(c.nodes)), make([]error, len(c.nodes))
	c.each(func(i int, n *node) { copies[i], errs[i] = read(ctx, n, readTable, name) })
	first := slices.Index(errs, nil)
	if first < 0 {
		other := slices.IndexFunc(errs, func(err error) bool { return !errors.Is(err, catalog.ErrMissing) })
		return &table{name: name, err: errs[max(other, 0)]}
	}
	s, reference := copies[first], c.nodes[first].Name
	t := &table{name: name, stored: s, added: map[string]bool{}, rows: &content{stored: name.SQL()}}
	if s.Engine != innoDB {
		t.rows = &content{err: errors.New("reading a table that is not InnoDB would block its writers")}
	}
	for i, n := range c.nodes {
		switch other := copies[i]; {
		case errors.Is(errs[i], catalog.ErrMissing):
			t.notes = append(t.notes, note(Differs, Dangerous, "%s is missing, but %s has it", name, reference).on(n.Name))
		case errs[i] != nil:
			t.notes = append(t.notes, note(NotRead, Unknown, "%s: %v", name, errs[i]).on(n.Name))
		default:
			if found := ddl.Differences(s.Table, other.Table); len(found) > 0 {
				t.notes = append(t.notes, note(Differs, Dangerous, "%s differs between %s and %s: %s", name, reference, n.Name, humanize.Some(found)))
			}
			s.Rows, s.DataBytes, s.IndexBytes = max(s.Rows, other.Rows), max(s.DataBytes, other.DataBytes), max(s.IndexBytes, other.IndexBytes)
			s.HiddenDocID, s.RowVersions = s.HiddenDocID || other.HiddenDocID, max(s.RowVersions, other.RowVersions)
		}
	}
	for _, part := range s.Unread {
		t.notes = append(t.notes, note(NotRead, Unknown, "a part of %s is not understood: %.80s", name, part))
	}
	t.unsized = c.recount(ctx, s)
	if s.DataBytes < s.Rows*rowHeader { // InnoDB renews the size later than the number of rows
		s.DataBytes = s.Rows * rowWidth(s.Table)
	}
	t.now = *s
	return t
}

func readTable(ctx context.Context, s *db.Session, name ddl.Name) (*catalog.Table, error) {
	t, err := catalog.Read(ctx, s, name)
	if err != nil || !s.Server.CanSeeAll { // without PROCESS, the locks make every change unknown
		return t, err
	}
	return t, catalog.AddStorage(ctx, s, t.Table)
}

// recount checks a table that seems small, since old statistics would make any change of it look harmless.
func (c *cluster) recount(ctx context.Context, t *catalog.Table) error {
	const small, most = 50_000, 200_000
	if t.Rows > small || t.Engine != innoDB {
		return nil
	}
	rows, err := c.scan(ctx, fmt.Sprintf("SELECT COUNT(*) FROM (SELECT 1 FROM %s LIMIT %d) AS t", t.Name.SQL(), most))
	switch {
	case err != nil:
		return err
	case rows == most:
		return errors.New("its statistics are out of date: run ANALYZE TABLE")
	}
	t.Rows = rows
	return nil
}

// storedChildren compares names as information_schema does, without case.
func (c *cluster) storedChildren(ctx context.Context, parent ddl.Name) ([]ddl.ForeignKey, error) {
	return c.storedKeys(ctx, func(k ddl.ForeignKey) bool {
		return strings.EqualFold(k.Parent.Schema, parent.Schema) && strings.EqualFold(k.Parent.Table, parent.Table)
	})
}

// storedKeys asks a server once for the whole file.
func (c *cluster) storedKeys(ctx context.Context, wanted func(ddl.ForeignKey) bool) ([]ddl.ForeignKey, error) {
	if c.foreignKeys == nil {
		all := func(ctx context.Context, s *db.Session, _ struct{}) ([]ddl.ForeignKey, error) {
			return catalog.AllChildren(ctx, s)
		}
		c.foreignKeys = sync.OnceValues(func() ([]ddl.ForeignKey, error) { return read(ctx, c.nodes[0], all, struct{}{}) })
	}
	keys, err := c.foreignKeys()
	return slices.DeleteFunc(slices.Clone(keys), func(k ddl.ForeignKey) bool { return !wanted(k) }), err
}

// children returns the foreign keys that would refer to a table by now.
func (m *migration) children(ctx context.Context, r *Result, t *table) []ddl.ForeignKey {
	if t.stored != nil && !t.childrenRead {
		var err error
		if t.children, err = m.storedChildren(ctx, t.stored.Name); err != nil {
			t.notes = append(t.notes, note(NotRead, Unknown, "the foreign keys to %s cannot be read: %v", t.name, err))
			r.add(t.notes...)
		}
		t.childrenRead = true
	}
	keys := slices.DeleteFunc(slices.Clone(t.children), func(k ddl.ForeignKey) bool {
		child := m.table(ctx, k.Child)
		return child.err == nil || child.missing()
	})
	for _, child := range m.tables {
		if child.err != nil {
			continue
		}
		for _, k := range child.now.Foreign {
			if m.key(k.Parent) == t.name {
				keys = append(keys, k)
			}
		}
	}
	slices.SortFunc(keys, func(a, b ddl.ForeignKey) int { return cmp.Compare(a.Child.String()+a.Name, b.Child.String()+b.Name) })
	return keys
}

// related returns a table with its parents and children, which a change may lock too.
func (m *migration) related(ctx context.Context, r *Result, name ddl.Name) []ddl.Name {
	names := []ddl.Name{name}
	if t := m.table(ctx, name); t.err == nil {
		for _, k := range slices.Concat(t.now.Foreign, m.children(ctx, r, t)) {
			names = append(names, k.Parent, k.Child)
		}
	}
	return names
}

const innoDB = "innodb"

// rowKey returns the index by which rows are found, or nil.
func rowKey(t *ddl.Table) *ddl.Index {
	nullable := func(p ddl.Part) bool { return t.Column(p.Column) == nil || t.Column(p.Column).Nullable }
	for _, kind := range []ddl.IndexKind{ddl.Primary, ddl.Unique} {
		for _, x := range t.Indexes {
			if x.Kind == kind && !slices.ContainsFunc(x.Parts, nullable) {
				return &x
			}
		}
	}
	return nil
}

func (m *migration) checkReplicable(r *Result, t *table) {
	verdict, is := Dangerous, "is"
	if m.doubts.about(t).line > 0 {
		verdict, is = Unknown, "may be"
	}
	switch {
	case !m.galera || t.temporary():
	case t.now.Engine != innoDB:
		r.note(NotInnoDB, verdict, "%s %s left with the engine %s: the other nodes may not get its rows", t.name, is, t.now.Engine)
	case rowKey(t.now.Table) == nil:
		r.note(NoKey, verdict, "%s %s left without a primary key: the other nodes may scan it for each row that changes", t.name, is)
	}
}
