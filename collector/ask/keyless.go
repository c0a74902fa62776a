package ask

import (
	"context"
	"regexp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// Without a primary or unique key, a replica scans the whole table for each changed row. Checking the keys opens the
// table, so it is done only for tables that a lagging replica is changing.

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
		for _, name := range threads.Tables(&model.Process{DB: r.Text(0, 64), Query: r.Text(1, 1000)}) {
			if !slices.Contains(tables, name) && len(tables) < maxKeyless {
				tables = append(tables, name)
			}
		}
	}
	if err := s.Ask(ctx, &find, sample, 0); Broken(err) {
		return err
	}
	for _, name := range tables {
		if st := keysOf(name); st != nil {
			if err := s.Ask(ctx, st, sample, 0); Broken(err) {
				return err
			}
		}
	}
	return nil
}

// plainTable matches a schema.table that needs no escaping.
var plainTable = regexp.MustCompile(`^([\w$-]+)\.([\w$-]+)$`)

// keysOf counts the unique keys of a table; nil for a name that is not plain.
func keysOf(table string) *Statement {
	name := plainTable.FindStringSubmatch(table)
	if name == nil {
		return nil
	}
	of := " WHERE TABLE_SCHEMA = '" + name[1] + "' AND TABLE_NAME = '" + name[2] + "'"
	return &Statement{
		Name: "keys of a table",
		Forms: []Form{{
			SQL:     "SELECT (SELECT COUNT(*) FROM information_schema.STATISTICS" + of + " AND NON_UNIQUE = 0) AS unique_keys FROM information_schema.TABLES" + of + " AND TABLE_TYPE = 'BASE TABLE'",
			Columns: []string{"unique_keys"},
		}},
		Row: func(s *model.Sample, r Row) {
			if r.Num(0) == model.N(0) {
				s.Slow.Replication.Keyless = append(s.Slow.Replication.Keyless, table)
			}
		},
	}
}
