package db

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/threads"
)

// Without a primary or unique key, an applier scans the whole table for each changed row. Checking the keys opens the
// table, so it is done only for tables that a lagging replica or a slow applier is changing.

const (
	keylessMinLag = 30 // seconds behind
	maxKeyless    = 3  // tables checked
)

// rowAppliers lists the original statements of the row events being applied.
var rowAppliers = &Statement{
	Name: "applied tables", Grant: "PROCESS",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB},
		SQL: `SELECT DB, INFO FROM information_schema.PROCESSLIST
 WHERE USER = 'system user' AND COMMAND IN ('Slave_SQL', 'Slave_worker') AND STATE LIKE '%rows_log_event%' AND INFO IS NOT NULL`,
		Columns: []string{"DB", "INFO"},
	}},
}

// readTables adds optional detail to the replication reading: heartbeats and tables without keys.
func (s *Session) readTables(ctx context.Context, sample *model.Sample) error {
	if err := s.readBeats(ctx, sample); err != nil {
		return err
	}
	if !slices.ContainsFunc(sample.Slow.Replication.Sources, func(l model.Source) bool { return l.Running() && l.Lag().V >= keylessMinLag }) {
		return nil
	}
	var tables []string
	find := *rowAppliers
	find.Row = func(_ *model.Sample, r Row) {
		for _, name := range threads.Tables(&model.Process{DB: r.Text(0, 64), Query: scrub.Statement(r.Raw(1), 1000)}) {
			if !slices.Contains(tables, name) && len(tables) < maxKeyless {
				tables = append(tables, name)
			}
		}
	}
	if err := s.Ask(ctx, &find, sample, 0); Broken(err) {
		return err
	}
	var err error
	sample.Slow.Replication.Keyless, err = s.keyless(ctx, sample, tables)
	return err
}

// seekingAppliers lists the original statements of the write-sets whose rows are being sought.
var seekingAppliers = &Statement{
	Name: "tables of write-sets", Grant: "PROCESS",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB},
		SQL: `SELECT ID, DB, LEFT(INFO, 1024) AS INFO FROM information_schema.PROCESSLIST WHERE USER = 'system user' AND COMMAND = 'Sleep'
 AND (STATE LIKE 'Delete_rows_log_event%' OR STATE LIKE 'Update_rows_log_event%') AND INFO IS NOT NULL`,
		Columns: []string{"ID", "DB", "INFO"},
	}},
}

// mayScan reports whether a transaction takes long over its changes, or locks far more rows than it changes.
func mayScan(t model.Transaction) bool {
	return t.Modified > 0 && t.Age >= time.Second || t.Locked >= 1000+10*t.Modified
}

// readAppliedKeys adds to the transactions the tables without a key that slow appliers are changing.
func (s *Session) readAppliedKeys(ctx context.Context, sample *model.Sample) error {
	t := sample.Slow.Transactions
	if !slices.ContainsFunc(t.Rows, mayScan) || (piledUp(sample) && !threads.ShowsSeeking(sample)) {
		return nil
	}
	var tables []string
	find := *seekingAppliers
	find.Row = func(_ *model.Sample, r Row) {
		slow := slices.ContainsFunc(t.Rows, func(t model.Transaction) bool { return t.Thread == thread(r, 0) && mayScan(t) })
		named := threads.Tables(&model.Process{DB: r.Text(1, 64), Query: scrub.Statement(r.Raw(2), QueryLimit)})
		if slow && len(named) > 0 && !slices.Contains(tables, named[0]) && len(tables) < maxKeyless {
			tables = append(tables, named[0])
		}
	}
	if err := s.Ask(ctx, &find, sample, 0); Broken(err) {
		return err
	}
	var err error
	t.Keyless, err = s.keyless(ctx, sample, tables)
	return err
}

// keyless returns those of the tables that lack a key.
func (s *Session) keyless(ctx context.Context, sample *model.Sample, tables []string) ([]string, error) {
	var out []string
	for _, name := range tables {
		lacks, err := s.lacksKey(ctx, sample, name)
		if err != nil {
			return nil, err
		}
		if lacks {
			out = append(out, name)
		}
	}
	return out, nil
}

// tableKeys is the number of a table's unique keys, as last read.
type tableKeys struct {
	unique model.Num
	at     time.Time
}

// keysAge is how long a table's keys are not read again.
const keysAge = time.Minute

// lacksKey reports whether a table is known to have no unique key. It fails only if the connection does.
func (s *Session) lacksKey(ctx context.Context, sample *model.Sample, table string) (bool, error) {
	maps.DeleteFunc(s.keys, func(_ string, k tableKeys) bool { return time.Since(k.at) > keysAge })
	keys, known := s.keys[table]
	if known {
		return keys.unique == model.N(0), nil
	}
	for _, st := range keysOf(table) {
		st.Row = func(_ *model.Sample, r Row) { keys.unique = r.Num(0) }
		if err := s.Ask(ctx, st, sample, 0); Broken(err) {
			return false, err
		}
		if keys.unique.Known {
			break
		}
	}
	if s.keys == nil {
		s.keys = make(map[string]tableKeys)
	}
	s.keys[table] = tableKeys{keys.unique, time.Now()}
	return keys.unique == model.N(0), nil
}

// plainTable matches a table, with or without its schema, that needs no escaping.
var plainTable = regexp.MustCompile(`^(?:([\w$-]+)\.)?([\w$-]+)$`)

// fileName spells a plain name as InnoDB's dictionary does.
var fileName = strings.NewReplacer("$", "@0024", "-", "@002d")

// keysOf returns the ways to count the unique keys of a table; none for a name that is not plain. The first needs a
// privilege on the table. The second needs only PROCESS, but reads InnoDB's whole dictionary.
func keysOf(table string) []*Statement {
	name := plainTable.FindStringSubmatch(table)
	if name == nil {
		return nil
	}
	of := " WHERE TABLE_SCHEMA = " + quote.Literal(name[1]) + " AND TABLE_NAME = " + quote.Literal(name[2])
	columns := []string{"unique_keys"}
	listed, file := "SUBSTRING_INDEX(t.NAME, '#', 1)", name[1]+"/"+name[2]
	if name[1] == "" { // the appliers of MariaDB 10.5 show no schema, so all tables of that name must lack a key
		listed, file = "SUBSTRING_INDEX("+listed+", '/', -1)", name[2]
	}
	return []*Statement{
		{Name: "keys of a table", Forms: []Form{{
			SQL: "SELECT (SELECT COUNT(*) FROM information_schema.STATISTICS" + of + " AND NON_UNIQUE = 0) AS unique_keys" +
				" FROM information_schema.TABLES" + of + " AND TABLE_TYPE = 'BASE TABLE'",
			Columns: columns,
		}}},
		// Bit 2 of TYPE is DICT_UNIQUE; partitions follow a #; a full-text index adds a hidden key.
		{Name: "keys in InnoDB's dictionary", Forms: []Form{{
			Flavours: []model.Flavour{model.FlavourMariaDB},
			SQL: "SELECT SUM(i.TYPE & 2 > 0 AND i.NAME <> 'FTS_DOC_ID_INDEX') AS unique_keys FROM information_schema.INNODB_SYS_TABLES t" +
				" STRAIGHT_JOIN information_schema.INNODB_SYS_INDEXES i ON i.TABLE_ID = t.TABLE_ID" +
				" WHERE " + listed + " = " + quote.Literal(fileName.Replace(file)),
			Columns: columns,
		}}},
	}
}
