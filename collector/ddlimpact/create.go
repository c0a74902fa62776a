package ddlimpact

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/ddl"
)

func (m *migration) create(ctx context.Context, r *Result, s *ddl.Statement) {
	name := s.Tables[0]
	t := &table{added: map[string]bool{}, definedBy: r}
	switch old := m.use(ctx, r, name); {
	case s.Temporary && !old.temporary():
		t.hides = old
	case s.Temporary && s.Replace:
		t.hides = old.hides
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
	m.checkNames(ctx, r, t, t.now.Foreign)
	m.checkDefinition(ctx, r, s, &ddl.Table{}, t)
	if s.Query != "" {
		m.fill(ctx, r, s, t)
	}
}

// fill judges the query of CREATE TABLE ... SELECT as an INSERT.
func (m *migration) fill(ctx context.Context, r *Result, s *ddl.Statement, t *table) {
	if m.galera && !s.Temporary && (m.streams() || t.now.Versioned) {
		r.reject("Galera does not take CREATE TABLE ... SELECT with system versioning, or while wsrep_trx_fragment_size is set")
	}
	fill := *s
	fill.Kind = ddl.Insert
	columns, exact := m.queryColumns(ctx, s)
	for _, c := range columns {
		fill.Columns = append(fill.Columns, c.Name)
	}
	if !exact {
		fill.Source = nil
	}
	m.write(ctx, r, &fill)
	if !exact {
		t.notes = []Note{note(AfterUnknown, Unknown, "the columns of %s come from the query in line %d", t.name, r.Line)}
	}
}

// queryColumns returns the columns that CREATE TABLE ... SELECT takes from its query. Unless they are exact, they are
// stand-ins for those that the indexes name.
func (m *migration) queryColumns(ctx context.Context, s *ddl.Statement) (columns []ddl.Column, exact bool) {
	if s.Source != nil && m.table(ctx, s.Source.Tables[0]).err == nil {
		from := m.table(ctx, s.Source.Tables[0])
		values := selected(s.Source, from)
		for i, v := range values {
			value := termOf(v)
			if len(value.columns) != 1 || value.sql != "("+columnTerm(value.columns[0]).sql+")" || from.now.Column(value.columns[0]) == nil {
				break
			}
			c := *from.now.Column(value.columns[0])
			c.AutoIncrement, c.Generated, c.Stored, c.Invisible = false, nil, false, false
			if s.Source.Columns != nil {
				c.Name = s.Source.Columns[i]
			}
			columns = append(columns, c)
		}
		if len(columns) == len(values) {
			return columns, true
		}
	}
	columns = nil
	for _, name := range distinct(s.KeyColumns()) {
		columns = append(columns, ddl.Column{Name: name, Type: "int", Nullable: true})
	}
	return columns, false
}

// plainOptions mean the same on every node. Others depend on its files, keys or plugins.
var plainOptions = []string{
	"auto_increment", "avg_row_length", "checksum", "comment", "delay_key_write", "engine", "key_block_size", "max_rows",
	"min_rows", "pack_keys", "row_format", "stats_auto_recalc", "stats_persistent", "stats_sample_pages",
}

// checkDefinition notes the parts of a new or changed table that the nodes may not treat alike.
func (m *migration) checkDefinition(ctx context.Context, r *Result, s *ddl.Statement, before *ddl.Table, t *table) {
	for _, name := range s.Options() {
		if !slices.Contains(plainOptions, name) {
			r.note(NotChecked, Unknown, "it is not known whether all nodes take the option %s", strings.ToUpper(name))
		}
	}
	for _, name := range s.Sequences {
		m.need(r, splits, name, "SELECT", "INSERT")
	}
	m.checkSequences(ctx, r, s.Words)
	if t.temporary() && (t.now.Foreign != nil || s.Says("fulltext", "partition", "versioning")) {
		r.reject("a temporary table has no foreign key, FULLTEXT index, partitions or history")
	}
	if m.galera && !t.temporary() {
		m.checkReadAlike(r, s, before, t.now.Table)
	}
}

// checkReadAlike notes what the other nodes would read with another time zone or default collation.
func (m *migration) checkReadAlike(r *Result, s *ddl.Statement, before, after *ddl.Table) {
	for _, c := range after.Columns {
		v, constant := c.Constant()
		old := before.Column(c.Name)
		kept := old != nil && old.Type == c.Type && slices.Equal(old.Default, c.Default)
		if c.Type == "timestamp" && constant && v.Kind != ddl.Null && !strings.HasPrefix(v.Text, "0") && !kept {
			m.sameTimeZone(r, "the DEFAULT of "+c.Name)
		}
	}
	// MariaDB sends that variable along only if it was needed to parse the statement.
	if collation := s.MappedCollation(m.on(m.defaults)); collation != "" {
		r.note(Splits, Dangerous, "the other nodes would choose another collation: add COLLATE %s", collation)
	}
	if s.Says("partition") && s.Says("unix_timestamp", "system_time") {
		m.sameTimeZone(r, "the partitions")
	}
}

func (m *migration) noDatabase(r *Result, schema string) {
	r.note(NotRead, Unknown, "the database %s does not exist, or the account does not see it", schema)
}

func (m *migration) definition(ctx context.Context, r *Result, s *ddl.Statement) *ddl.Table {
	name := s.Tables[0]
	collation := m.collation(ctx, r, name.Schema)
	if collation == "" {
		m.noDatabase(r, name.Schema)
	}
	if s.Query != "" {
		columns, _ := m.queryColumns(ctx, s)
		s = s.WithColumns(columns)
	}
	if s.Like == nil {
		sessions := m.sessions(s.Temporary)
		all := make([]made, 0, len(sessions))
		for _, session := range sessions {
			t, err := s.Create(session.With("collation_database", collation))
			all = append(all, made{t, err})
		}
		m.agree(r, all)
		return all[0].table
	}
	m.need(r, refused, *s.Like, "SELECT")
	like := m.existing(ctx, r, *s.Like, false)
	if like == nil {
		m.doubts.add(r, false)
		return nil
	}
	m.checkLocked(r, like, false)
	t := like.now.Renamed(name)
	t.Foreign = nil
	return t
}
