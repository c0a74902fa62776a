package salvage

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

// catalog reads from a server until its first error.
type catalog struct {
	session *db.Session
	err     error
}

func (c *catalog) each(ctx context.Context, sql string, row func(db.Row)) {
	const mostRows = 1 << 20
	if c.err == nil {
		c.err = c.session.Rows(ctx, sql, mostRows, row)
	}
}

// Define is ReadTables, and then TestGuesses if the sides are small enough for that.
func (s *Saved) Define(ctx context.Context, session *db.Session) error {
	err := s.ReadTables(ctx, session)
	if err == nil && s.IsSmall() { // the caller has yet to save, and does not watch its heap
		NewStudy(s).TestGuesses(ctx, session)
	}
	return err
}

// ReadTables reads the definitions of tables from a node that has the kept data. One that the account cannot see
// stays unknown. One that was saved stays if the table has been altered since: the lost rows were written for it.
func (s *Saved) ReadTables(ctx context.Context, session *db.Session) error {
	const batch = 50 // so that no statement runs into its time limit
	c := &catalog{session: session}
	s.MySQL = session.Server.Flavour != model.FlavourMariaDB
	c.each(ctx, "SHOW GLOBAL VARIABLES LIKE 'wsrep_cluster_name'", func(r db.Row) { s.ClusterName = r.Text(1, 0) })
	c.each(ctx, "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_state_uuid'", func(r db.Row) { s.Kept.History = r.Text(1, 0) })
	wanted, read := s.wantedTables(ctx, c), map[writeset.Name]*Definition{}
	for _, schema := range wanted.Keys {
		for tables := range slices.Chunk(wanted.Of[schema], batch) {
			c.readTables(ctx, schema, tables, read)
		}
	}
	c.readForeignKeys(ctx, read)
	for _, d := range read {
		if !s.MySQL && c.err == nil {
			d.readMembers(ctx, session)
		}
	}
	if c.err != nil {
		return fmt.Errorf("the definitions of the tables: %w", c.err)
	}
	for i, saved := range s.Tables {
		if d := read[saved.Name]; d != nil && d.Fingerprint == saved.Fingerprint {
			s.Tables[i] = d
		}
		delete(read, saved.Name)
	}
	for _, schema := range wanted.Keys {
		for _, table := range wanted.Of[schema] {
			if d := read[writeset.Name{Schema: schema, Table: table}]; d != nil {
				s.Tables = append(s.Tables, d)
			}
		}
	}
	return nil
}

// wantedTables returns by schema those that the losing side has changed, and then those that may be related to them.
func (s *Saved) wantedTables(ctx context.Context, c *catalog) (wanted lists.Groups[string, string]) {
	const mostTables = 2000
	seen := map[writeset.Name]bool{}
	want := func(name writeset.Name) {
		if !seen[name] {
			seen[name] = true
			wanted.Add(name.Schema, name.Table)
		}
	}
	for _, t := range slices.Concat(s.Lost.Transactions, s.Kept.Transactions) {
		for _, change := range t.Changes {
			want(change.Table.Name)
		}
	}
	for _, schema := range wanted.Keys {
		const tables = "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = "
		c.each(ctx, tables+quote.Literal(schema)+" AND TABLE_TYPE = 'BASE TABLE'", func(r db.Row) {
			if len(seen) < mostTables {
				want(writeset.Name{Schema: schema, Table: strings.Clone(r.Raw(0))})
			}
		})
	}
	return wanted
}

// from chooses tables in a view of information_schema.
func from(view, schema string, tables ...string) string {
	schemaColumn, tableColumn := "TABLE_SCHEMA", "TABLE_NAME"
	if view == "TRIGGERS" {
		schemaColumn, tableColumn = "EVENT_OBJECT_SCHEMA", "EVENT_OBJECT_TABLE"
	}
	literals := make([]string, len(tables))
	for i, table := range tables {
		literals[i] = quote.Literal(table)
	}
	return fmt.Sprintf(" FROM information_schema.%s WHERE %s = %s AND %s IN (%s)",
		view, schemaColumn, quote.Literal(schema), tableColumn, strings.Join(literals, ", "))
}

// columnSum is summed over the columns of a table to make its fingerprint.
const columnSum = "CRC32(CONCAT_WS(' ', ORDINAL_POSITION, COLUMN_NAME, COLUMN_TYPE, CHARACTER_SET_NAME))"

func (c *catalog) readTables(ctx context.Context, schema string, tables []string, all map[writeset.Name]*Definition) {
	nameOf := func(r db.Row) writeset.Name { return writeset.Name{Schema: schema, Table: strings.Clone(r.Raw(0))} }
	sums := map[writeset.Name]int64{}
	const columns = "SELECT TABLE_NAME, COLUMN_NAME, COLUMN_TYPE, CHARACTER_SET_NAME, EXTRA, IS_NULLABLE = 'YES', " +
		columnSum + ", COLLATION_NAME"
	c.each(ctx, columns+from("COLUMNS", schema, tables...)+" ORDER BY ORDINAL_POSITION", func(r db.Row) {
		name := nameOf(r)
		if all[name] == nil {
			all[name] = &Definition{Name: name}
		}
		d := all[name]
		d.Columns = append(d.Columns, &Column{
			Name: strings.Clone(r.Raw(1)), Type: r.Text(2, 0), Charset: r.Text(3, 0), Extra: r.Text(4, 0),
			Nullable: r.Num(5).V == 1, Collation: r.Text(7, 0), index: len(d.Columns),
		})
		sums[name] += r.Num(6).V
		d.Fingerprint = strconv.FormatInt(sums[name], 10)
	})
	ofTable := func(sql string, row func(*Definition, db.Row)) {
		c.each(ctx, sql, func(r db.Row) {
			if d := all[nameOf(r)]; d != nil {
				row(d, r)
			}
		})
	}
	const keys = "SELECT TABLE_NAME, COLUMN_NAME, SEQ_IN_INDEX, INDEX_TYPE = 'HASH'"
	const unique = " AND NON_UNIQUE = 0 ORDER BY BINARY TABLE_NAME, INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX"
	ofTable(keys+from("STATISTICS", schema, tables...)+unique, (*Definition).addKeyPart)
	ofTable("SELECT TABLE_NAME, ENGINE, TABLE_TYPE"+from("TABLES", schema, tables...), func(d *Definition, r db.Row) {
		d.Plain, d.Sequence = r.Raw(1) == "InnoDB" && r.Raw(2) == "BASE TABLE", r.Raw(2) == "SEQUENCE"
		d.Keys = slices.DeleteFunc(d.Keys, func(key []int) bool { return slices.Contains(key, expression) })
	})
	const triggers = "SELECT EVENT_OBJECT_TABLE, LOWER(EVENT_MANIPULATION)"
	ofTable(triggers+from("TRIGGERS", schema, tables...), func(d *Definition, r db.Row) {
		d.Triggers = append(d.Triggers, writeset.Operation(r.Text(1, 0)))
	})
}

// readMembers asks the server for the members of which information_schema shows a question mark: it has no characters
// of four bytes. If that fails, they stay as they are.
func (d *Definition) readMembers(ctx context.Context, session *db.Session) {
	for _, c := range d.Columns {
		names := c.memberNames()
		for i, name := range names {
			if !strings.Contains(name, "?") {
				continue
			}
			sql := fmt.Sprintf("BEGIN NOT ATOMIC DECLARE v TYPE OF %s.%s DEFAULT %d; "+
				"SELECT BINARY CONVERT(v USING utf8mb4); END", d.name(), quote.Name(c.Name), c.memberValue(i))
			_ = session.Rows(ctx, sql, 1, func(r db.Row) { names[i], c.Members = strings.Clone(r.Raw(0)), names })
		}
	}
}

// expression stands for a part of a key that is no column.
const expression = -1

func (d *Definition) addKeyPart(r db.Row) {
	if r.Num(2).V == 1 || d.Keys == nil {
		d.Keys = append(d.Keys, nil)
		d.Hidden += int(r.Num(3).V)
	}
	part := expression
	if c := d.column(r.Raw(1)); c != nil {
		part = c.index
	} else {
		d.Hidden++
	}
	d.Keys[len(d.Keys)-1] = append(d.Keys[len(d.Keys)-1], part)
}

// foreignKeysSQL asks InnoDB: information_schema hides the foreign keys of tables that the account may not change.
func foreignKeysSQL(server *model.Server) string {
	view, decoded := dialect.Of(server).Dictionary+"FOREIGN", "%s, "
	if server.Flavour == model.FlavourMariaDB {
		// MySQL lacks this character set. Its names may stay encoded, since no rows are restored there.
		decoded = "CONVERT(CONVERT(BINARY %s USING filename) USING utf8mb4), "
	}
	var names strings.Builder
	for _, column := range []string{"FOR_NAME", "REF_NAME"} {
		for _, part := range []string{"1", "-1"} {
			fmt.Fprintf(&names, decoded, "SUBSTRING_INDEX("+column+", '/', "+part+")")
		}
	}
	return fmt.Sprintf("SELECT %sID, FOR_COL_NAME, REF_COL_NAME, TYPE & 3, TYPE & 12 FROM information_schema.%s"+
		" JOIN information_schema.%[2]s_COLS USING (ID) ORDER BY FOR_NAME, ID, POS", &names, view)
}

func (c *catalog) readForeignKeys(ctx context.Context, all map[writeset.Name]*Definition) {
	last := ""
	c.each(ctx, foreignKeysSQL(&c.session.Server), func(r db.Row) {
		text := func(i int) string { return strings.Clone(r.Raw(i)) }
		child, parent := writeset.Name{Schema: text(0), Table: text(1)}, writeset.Name{Schema: text(2), Table: text(3)}
		if d := all[child]; d != nil {
			if id := child.String() + text(4); id != last {
				last, d.ForeignKeys = id, append(d.ForeignKeys, ForeignKey{Parent: parent})
			}
			k := &d.ForeignKeys[len(d.ForeignKeys)-1]
			k.Columns, k.Targets = append(k.Columns, text(5)), append(k.Targets, text(6))
		}
		if d := all[parent]; d != nil {
			d.DeleteCascades = d.DeleteCascades || r.Num(7).V != 0
			if target := d.column(text(6)); target != nil && r.Num(8).V != 0 {
				target.Cascades = true
			}
		}
	})
}
