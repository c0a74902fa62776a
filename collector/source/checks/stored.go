package checks

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
)

// storedRows counts the rows in the tables of other engines twice. The server's counters are the same for an INSERT
// that such a table stores and for one that it refuses.
func (c *Site) storedRows() source.Source {
	return bySQL(c, &source.Of[*model.StoredRows]{
		ID: "stored-rows", Applies: source.Answers, Symptom: writesMayStay, Every: 10 * time.Second,
		Put: func(j source.Job, stored *model.StoredRows) { j.Node.Found.Stored = stored },
	}, readStored)
}

func writesMayStay(j source.Job) bool {
	sample := j.Node.Sample
	if sample.Slow.Tallies == nil || len(sample.Slow.Tallies.Unreplicated) == 0 {
		return false
	}
	return symptom.KeepsWrites(sample) || slices.ContainsFunc(j.Findings, func(f model.Finding) bool {
		restsOnIt := f.Rule == "writes-stay" || (f.Rule == "statements-fail" && j.Node.Found.Stored != nil)
		return restsOnIt && slices.Contains(f.Nodes, j.Node.ID)
	})
}

func readStored(ctx context.Context, session *db.Session, j source.Job) (*model.StoredRows, error) {
	const pause = 2 * time.Second // the slowest trend has a write in that time
	tables, global := j.Node.Sample.Slow.Tallies.Unreplicated, db.Privileges{}
	if err := session.Each(ctx, "SHOW GRANTS", 1, global.AddGrant); err != nil {
		return nil, err
	}
	before, _, err := countRows(ctx, session, tables)
	if err != nil {
		return nil, err
	}
	select {
	case <-ctx.Done():
	case <-time.After(pause):
	}
	after, full, err := countRows(ctx, session, tables)
	stored := &model.StoredRows{Full: full}
	stored.Whole = global.Has("SELECT") && len(after) == len(tables) && len(tables) < model.MostOtherTables
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if after[name] != before[name] {
			stored.Changed = append(stored.Changed, name)
		}
	}
	return stored, err
}

// countRows asks for each table by name, so that the server opens no other. These engines keep an exact count.
func countRows(
	ctx context.Context, session *db.Session, tables []model.UnreplicatedTable,
) (rows map[string]int64, full []string, err error) {
	const sql = "SELECT TABLE_ROWS, ENGINE = 'MEMORY' AND DATA_LENGTH + INDEX_LENGTH >= MAX_DATA_LENGTH AS is_full" +
		" FROM information_schema.TABLES WHERE TABLE_SCHEMA = %s AND TABLE_NAME = %s"
	rows = map[string]int64{}
	for _, t := range tables {
		schema, name, _ := strings.Cut(t.Name, ".")
		err = session.Each(ctx, fmt.Sprintf(sql, quote.Literal(schema), quote.Literal(name)), 2, func(r db.Row) {
			rows[t.Name] = r.Num(0).V
			if r.Num(1).V == 1 {
				full = append(full, t.Name)
			}
		})
		if err != nil {
			return nil, nil, err
		}
	}
	return rows, full, nil
}
