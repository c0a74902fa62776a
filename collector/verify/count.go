package verify

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/backoff"
)

// countPause is the time between two readings of counts that differ.
const countPause = 200 * time.Millisecond

// countRows rereads the counts of all tables on which the servers disagree, until each has met the others or every server
// has applied what was in flight. It does not matter whether wsrep_mode, a binary log or nothing carries their writes.
func (r *run) countRows(ctx context.Context, tables []*table) error {
	agreed := func(t *table) bool { return !catalog.RowCountsApart(t.remainingCounts()) }
	doubtful := slices.DeleteFunc(slices.Clone(tables), agreed)
	if len(doubtful) == 0 {
		return nil
	}
	r.report("rechecking row counts", "", 0)
	was, err := r.positions(ctx)
	begin, rounds := time.Now(), 0
	for err == nil && len(doubtful) > 0 && time.Since(begin) < watchTimeout && backoff.Sleep(ctx, countPause) {
		var caught bool
		if caught, err = r.reached(ctx, was); err == nil {
			err = r.recount(ctx, doubtful)
		}
		doubtful = slices.DeleteFunc(doubtful, agreed)
		if caught && err == nil {
			rounds++
		}
		if rounds >= stableReads && time.Since(begin) >= r.confirmTime(was) {
			for _, t := range doubtful {
				t.countsDiffer = true
			}
			r.progress.Found += len(doubtful)
			return nil
		}
	}
	for _, t := range doubtful {
		t.missing = append(t.missing, "its row counts differed, and could not be rechecked")
	}
	return ctx.Err()
}

// recount adds a reading to the counts of the tables. One that is gone is no longer counted on that server.
func (r *run) recount(ctx context.Context, tables []*table) error {
	bySchema := map[string][]name{}
	for _, t := range tables {
		bySchema[t.name.schema] = append(bySchema[t.name.schema], t.name)
	}
	now := make([]map[name]int64, len(r.servers))
	err := r.each(ctx, r.servers, func(ctx context.Context, i int, s *server) error {
		now[i] = map[name]int64{}
		for schema, names := range bySchema {
			for some := range slices.Chunk(names, describeBatch) {
				err := r.query(ctx, s, "SELECT TABLE_NAME, TABLE_ROWS FROM information_schema.TABLES"+whereTables(some), 2, func(row db.Row) {
					if j := slices.Index(some, name{schema, row.Raw(0)}); j >= 0 && row.Num(1).Known {
						now[i][some[j]] = row.Num(1).V
					}
				})
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, t := range tables {
		for i, s := range t.servers {
			if rows, known := now[slices.Index(r.servers, s)][t.name]; known && t.counts[i] != nil {
				t.counts[i] = append(t.counts[i], rows)
			} else {
				t.counts[i] = nil
			}
		}
	}
	return nil
}

// startCounts takes the first counts from the definitions, if every server has an exact one.
func (t *table) startCounts() {
	if slices.ContainsFunc(t.defs, func(d *definition) bool { return !d.counted }) {
		return
	}
	for _, d := range t.defs {
		t.counts = append(t.counts, catalog.RowCounts{d.rows})
	}
}

func (t *table) remainingCounts() (out []catalog.RowCounts) {
	for i, seen := range t.counts {
		if t.servers[i].excluded == "" {
			out = append(out, seen)
		}
	}
	return out
}

// lastCounts returns the newest count of each remaining server.
func (t *table) lastCounts() (out []Count) {
	for i, seen := range t.counts {
		if s := t.servers[i]; s.excluded == "" && len(seen) > 0 {
			out = append(out, Count{Server: s.node.Name, Rows: seen.Last()})
		}
	}
	return out
}

// CountSides groups the servers by their number of rows.
func (t *Table) CountSides() (out []Side) {
	for _, c := range t.Counts {
		has := strconv.FormatInt(c.Rows, 10)
		i := slices.IndexFunc(out, func(s Side) bool { return s.Has == has })
		if i < 0 {
			i, out = len(out), append(out, Side{Has: has})
		}
		out[i].Servers = append(out[i].Servers, c.Server)
	}
	return out
}
