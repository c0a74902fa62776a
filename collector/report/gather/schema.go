package gather

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// builder reads one schema from one server. It joins the results in Go: information_schema has no indexes, and joins
// would take hours on a large server.
type builder struct {
	server      *Server
	name        string
	full        bool // also read sizes, foreign keys and partitions, which are not compared
	tables      map[string]*schema.Table
	programs    []schema.Program
	gaps        []report.Gap
	partitioned bool
}

// part is one of the queries that read a schema.
type part struct {
	what           string
	sql            string                     // the schema name is appended
	versionColumns func(*model.Server) string // replaces %s in sql
	full           bool                       // only run for a full read
	required       bool                       // the schema cannot be checked without it
	unless         func(*builder) bool
	row            func(*builder, db.Row)
}

var parts = []part{
	{
		what: "tables", required: true, full: true,
		sql: `SELECT TABLE_NAME, ENGINE, TABLE_ROWS, DATA_LENGTH, INDEX_LENGTH, AUTO_INCREMENT, CREATE_OPTIONS, TABLE_TYPE FROM information_schema.TABLES
 WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND TABLE_SCHEMA = `,
		row: func(b *builder, r db.Row) {
			t := b.add(r)
			t.Rows, t.Data, t.Secondary, t.NextID = r.Num(2), r.Num(3), r.Num(4), r.Num(5)
			t.Versioned = r.Raw(7) == "SYSTEM VERSIONED"
			b.partitioned = b.partitioned || strings.Contains(r.Raw(6), "partitioned")
		},
	},
	{
		what: "tables", required: true, // sizes would open every table
		sql:    "SELECT TABLE_NAME, ENGINE FROM information_schema.TABLES WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND TABLE_SCHEMA = ",
		unless: func(b *builder) bool { return b.full },
		row:    func(b *builder, r db.Row) { b.add(r) },
	},
	{
		what: "columns", required: true,
		sql: `SELECT TABLE_NAME, COLUMN_NAME, COLUMN_TYPE, CHARACTER_SET_NAME, COLLATION_NAME, IS_NULLABLE, EXTRA, ORDINAL_POSITION
 FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = `,
		row: (*builder).column,
	},
	{
		what: "indexes", required: true,
		sql: `SELECT TABLE_NAME, INDEX_NAME, NON_UNIQUE, INDEX_TYPE, COLUMN_NAME, SUB_PART, SEQ_IN_INDEX, %s, COLLATION
 FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = `,
		versionColumns: indexColumns, row: (*builder).index,
	},
	{
		what: "foreign keys", full: true,
		sql: `SELECT TABLE_NAME, CONSTRAINT_NAME, COLUMN_NAME, REFERENCED_TABLE_SCHEMA, REFERENCED_TABLE_NAME, REFERENCED_COLUMN_NAME, ORDINAL_POSITION
 FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL AND TABLE_SCHEMA = `,
		row: (*builder).foreign,
	},
	{
		what: "rules of foreign keys", full: true,
		sql: "SELECT TABLE_NAME, CONSTRAINT_NAME, DELETE_RULE, UPDATE_RULE FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = ",
		row: func(b *builder, r db.Row) {
			if k := b.key(r); k != nil {
				k.OnDelete, k.OnUpdate = r.Text(2, 32), r.Text(3, 32)
			}
		},
	},
	{
		what: "partitions", full: true, unless: func(b *builder) bool { return !b.partitioned },
		sql: `SELECT TABLE_NAME, PARTITION_NAME, PARTITION_METHOD, PARTITION_EXPRESSION, PARTITION_DESCRIPTION, PARTITION_ORDINAL_POSITION
 FROM information_schema.PARTITIONS WHERE PARTITION_NAME IS NOT NULL AND COALESCE(SUBPARTITION_ORDINAL_POSITION, 1) = 1 AND TABLE_SCHEMA = `,
		row: (*builder).partition,
	},
	program("routine", "SELECT LOWER(ROUTINE_TYPE) AS KIND, ROUTINE_NAME, DEFINER, SECURITY_TYPE, '', SHA2(ROUTINE_DEFINITION, 256) AS BODY FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = "),
	program("view", "SELECT 'view', TABLE_NAME, DEFINER, SECURITY_TYPE, '', SHA2(VIEW_DEFINITION, 256) AS BODY FROM information_schema.VIEWS WHERE TABLE_SCHEMA = "),
	// A trigger is in the schema of its table. For TRIGGER_SCHEMA, the server would go through all schemas.
	program("trigger", "SELECT 'trigger', TRIGGER_NAME, DEFINER, '', '',"+
		" SHA2(CONCAT(EVENT_OBJECT_TABLE, ACTION_TIMING, EVENT_MANIPULATION, ACTION_STATEMENT), 256) AS BODY"+
		" FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = "),
	program("event", "SELECT 'event', EVENT_NAME, DEFINER, '', IF(STATUS = 'ENABLED' AND @@global.event_scheduler = 'ON', 'ENABLED', '') AS RUNS, SHA2(EVENT_DEFINITION, 256) AS BODY FROM information_schema.EVENTS WHERE EVENT_SCHEMA = "),
}

// program returns the query for one kind of stored program.
func program(kind, sql string) part {
	return part{what: kind + "s", sql: sql, row: func(b *builder, r db.Row) {
		b.programs = append(b.programs, schema.Program{
			Kind: r.Text(0, 16), Name: strings.Clone(r.Raw(1)), Definer: strings.Clone(r.Raw(2)), Invoker: r.Raw(3) == "INVOKER",
			Enabled: r.Raw(4) == "ENABLED", Body: strings.Clone(r.Raw(5)),
		})
	}}
}

// read runs all queries. Failures of optional ones become gaps.
func (b *builder) read(ctx context.Context) error {
	b.tables = map[string]*schema.Table{}
	for i := range parts {
		p := &parts[i]
		if p.full && !b.full || p.unless != nil && p.unless(b) {
			continue
		}
		sql := p.sql
		if p.versionColumns != nil {
			sql = fmt.Sprintf(sql, p.versionColumns(b.server.info()))
		}
		err := b.server.rows(ctx, sql+quote.Literal(b.name), func(r db.Row) { p.row(b, r) })
		switch {
		case err == nil:
		case p.required || ctx.Err() != nil:
			return err
		default:
			b.gaps = append(b.gaps, gap(p.what+" of schema "+model.Printable(b.name, 64)+" on "+b.server.Name, err, "GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON *.*"))
		}
	}
	return nil
}

// definition sets c.Definition from SHOW CREATE TABLE, and leaves it empty on failure.
func (b *builder) definition(ctx context.Context, t *schema.Table, c *schema.Column) {
	_ = b.server.rows(ctx, "SHOW CREATE TABLE "+quote.Name(b.name, t.Name), func(r db.Row) {
		for line := range strings.Lines(r.Raw(1)) {
			if rest, is := strings.CutPrefix(strings.TrimSpace(line), quote.Name(c.Name)+" "); is {
				c.Definition = strings.Clone(strings.TrimSuffix(rest, ","))
			}
		}
	})
}

// indexColumns returns the columns for a key part's expression and for whether the index is invisible.
func indexColumns(s *model.Server) string {
	switch {
	case s.Flavour == model.FlavourMariaDB && s.Release >= 100600:
		return "NULL, IGNORED = 'YES' AS HIDDEN"
	case s.Flavour != model.FlavourMariaDB && s.Release >= 80013:
		return "EXPRESSION, IS_VISIBLE = 'NO' AS HIDDEN"
	}
	return "NULL, 0"
}

func (b *builder) add(r db.Row) *schema.Table {
	t := &schema.Table{Name: strings.Clone(r.Raw(0)), Engine: r.Text(1, 64)}
	b.tables[t.Name] = t
	return t
}

func (b *builder) column(r db.Row) {
	t := b.tables[r.Raw(0)]
	if t == nil {
		return // a view's column
	}
	c := schema.Column{
		Name: strings.Clone(r.Raw(1)), Type: r.Text(2, 500), Charset: r.Text(3, 64), Collation: r.Text(4, 64), Nullable: r.Raw(5) == "YES",
		AutoIncrement: strings.Contains(r.Raw(6), "auto_increment"), Position: r.Num(7).V,
	}
	t.Columns = append(t.Columns, c)
}

func (b *builder) index(r db.Row) {
	t := b.tables[r.Raw(0)]
	if t == nil {
		return
	}
	i := slices.IndexFunc(t.Indexes, func(x *schema.Index) bool { return x.Name == r.Raw(1) })
	if i < 0 {
		i = len(t.Indexes)
		t.Indexes = append(t.Indexes, &schema.Index{Name: strings.Clone(r.Raw(1)), Unique: r.Num(2).V == 0, Kind: r.Text(3, 32), Hidden: r.Num(8).V == 1})
	}
	x := t.Indexes[i]
	x.Parts = append(x.Parts, schema.Part{
		Column: strings.Clone(r.Raw(4)), Prefix: r.Num(5).V, Position: r.Num(6).V, Expr: strings.Clone(r.Raw(7)), Descending: r.Raw(9) == "D",
	})
}

// key returns the foreign key that a row describes, creating it if needed.
func (b *builder) key(r db.Row) *schema.ForeignKey {
	t := b.tables[r.Raw(0)]
	if t == nil {
		return nil
	}
	if i := slices.IndexFunc(t.Foreign, func(k *schema.ForeignKey) bool { return k.Name == r.Raw(1) }); i >= 0 {
		return t.Foreign[i]
	}
	k := &schema.ForeignKey{Name: strings.Clone(r.Raw(1))}
	t.Foreign = append(t.Foreign, k)
	return k
}

func (b *builder) foreign(r db.Row) {
	k := b.key(r)
	if k == nil {
		return
	}
	k.Schema, k.Parent = strings.Clone(r.Raw(3)), strings.Clone(r.Raw(4))
	const most = 64 // columns of an index
	at := int(min(max(r.Num(6).V, 1), most))
	for len(k.Columns) < at {
		k.Columns, k.Referred = append(k.Columns, ""), append(k.Referred, "")
	}
	k.Columns[at-1], k.Referred[at-1] = strings.Clone(r.Raw(2)), strings.Clone(r.Raw(5))
}

func (b *builder) partition(r db.Row) {
	if t := b.tables[r.Raw(0)]; t != nil {
		t.Partitions = append(t.Partitions, schema.Partition{
			Name: strings.Clone(r.Raw(1)), Method: r.Text(2, 32), Expression: r.Text(3, 200), Bound: r.Text(4, 200), Position: r.Num(5).V,
		})
	}
}

// schema returns the result, with columns, key parts and partitions in definition order.
func (b *builder) schema() schema.Schema {
	tables := slices.SortedFunc(maps.Values(b.tables), byName)
	for _, t := range tables {
		slices.SortFunc(t.Columns, func(a, b schema.Column) int { return cmp.Compare(a.Position, b.Position) })
		slices.SortFunc(t.Partitions, func(a, b schema.Partition) int { return cmp.Compare(a.Position, b.Position) })
		for _, x := range t.Indexes {
			slices.SortFunc(x.Parts, func(a, b schema.Part) int { return cmp.Compare(a.Position, b.Position) })
		}
	}
	return schema.Schema{Name: b.name, Tables: tables, Programs: b.programs, Incomplete: len(b.gaps) > 0}
}
