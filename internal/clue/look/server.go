package look

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/model"
)

// These readers return nothing where the account may not read. doctor names the grants.

// readZone asks for fixed dates: two nodes may be read on either side of a change to summer time.
func readZone(ctx context.Context, session *ask.Session, now time.Time) (zone *clue.Zone) {
	offset := func(month int) string {
		day := fmt.Sprintf("'%d-%02d-15'", now.Year(), month)
		return "TIMESTAMPDIFF(MINUTE, " + day + ", CONVERT_TZ(" + day + ", '+00:00', @@GLOBAL.time_zone))"
	}
	_ = session.Rows(ctx, "SELECT "+offset(1)+", "+offset(7), 1, func(r ask.Row) {
		if r.Num(0).Known && r.Num(1).Known {
			zone = &clue.Zone{time.Duration(r.Num(0).V) * time.Minute, time.Duration(r.Num(1).V) * time.Minute}
		}
	})
	return zone
}

// readAccounts adds up the accounts of one name, which the process list does not tell apart.
func readAccounts(ctx context.Context, session *ask.Session) map[string]int64 {
	const sql, most = "SELECT User, max_user_connections FROM mysql.user WHERE max_user_connections > 0", 10000
	limits := map[string]int64{}
	_ = session.Rows(ctx, sql, most, func(r ask.Row) { limits[r.Text(0, 128)] += r.Num(1).V })
	return limits
}

func readLimits(ctx context.Context, session *ask.Session) []clue.Limit {
	values := map[string]int64{}
	read := func(list string, names ...string) {
		for i, name := range names {
			names[i] = quote.Literal(name)
		}
		sql := "SHOW GLOBAL " + list + " WHERE Variable_name IN (" + strings.Join(names, ",") + ")"
		_ = session.Rows(ctx, sql, len(names), func(r ask.Row) { values[r.Text(0, 64)] = r.Num(1).V })
	}
	read("STATUS", append([]string{"Prepared_stmt_count"}, clue.DescriptorCounters...)...)
	read("VARIABLES", "open_files_limit", "max_prepared_stmt_count")
	files := clue.Limit{Of: clue.Descriptors, Most: values["open_files_limit"]}
	for _, name := range clue.DescriptorCounters {
		files.Used += values[name]
	}
	return []clue.Limit{
		files, {Of: clue.Prepared, Used: values["Prepared_stmt_count"], Most: values["max_prepared_stmt_count"]},
	}
}

// knowsOption reports whether the running server has a variable or a plugin of that name, or does not tell.
func knowsOption(ctx context.Context, session *ask.Session, name string) (known bool) {
	for _, sql := range []string{
		"SHOW GLOBAL VARIABLES WHERE Variable_name = ", "SELECT 1 FROM information_schema.PLUGINS WHERE PLUGIN_NAME = ",
	} {
		if err := session.Rows(ctx, sql+quote.Literal(name), 1, func(ask.Row) { known = true }); err != nil {
			return true
		}
	}
	return known
}

const (
	mostOpenTables, tablesAtOnce = 20000, 500
	idsTime                      = 1500 * time.Millisecond
)

// readIDs returns the counters that are far advanced, of tables that were written in the last day. It looks only at
// tables that the server has open, which those are, so that it neither reads files nor empties the table cache.
// Where the time runs out, another reading begins with other schemas.
func readIDs(ctx context.Context, session *ask.Session) (all []clue.Limit, cut bool) {
	if session.Exec(ctx, "SET SESSION lock_wait_timeout = 1 /*!80003 , information_schema_stats_expiry = 0 */") != nil {
		return nil, ctx.Err() != nil
	}
	end, open := time.Now().Add(idsTime), map[string][]string{}
	listed := 0
	err := session.Rows(ctx, "SHOW OPEN TABLES", mostOpenTables, func(r ask.Row) {
		listed++
		if schema := strings.Clone(r.Raw(0)); !slices.Contains([]string{"mysql", "performance_schema", "sys"}, schema) {
			open[schema] = append(open[schema], quote.Literal(r.Raw(1)))
		}
	})
	for schema, tables := range open {
		for some := range slices.Chunk(tables, tablesAtOnce) {
			if time.Now().After(end) {
				return all, true
			}
			all = append(all, countersOf(ctx, session, schema, some)...)
		}
	}
	return all, listed >= mostOpenTables || ask.Broken(err) || ctx.Err() != nil
}

// countersOf takes quoted names of tables.
func countersOf(ctx context.Context, session *ask.Session, schema string, tables []string) (all []clue.Limit) {
	among := func(names []string) string {
		return " WHERE TABLE_SCHEMA = " + quote.Literal(schema) + " AND TABLE_NAME IN (" + strings.Join(names, ",") + ")"
	}
	next, near := map[string]int64{}, []string(nil)
	sql := "SELECT TABLE_NAME, AUTO_INCREMENT FROM information_schema.TABLES" + among(tables) +
		" AND UPDATE_TIME > NOW() - INTERVAL 1 DAY"
	_ = session.Rows(ctx, sql, len(tables), func(r ask.Row) {
		if clue.NearLargestID(float64(r.Num(1).V)) {
			next[strings.Clone(r.Raw(0))], near = r.Num(1).V, append(near, quote.Literal(r.Raw(0)))
		}
	})
	if near == nil {
		return nil
	}
	sql = "SELECT TABLE_NAME, COLUMN_TYPE FROM information_schema.COLUMNS" + among(near) +
		" AND EXTRA LIKE '%auto_increment%'"
	_ = session.Rows(ctx, sql, len(near), func(r ask.Row) {
		used, most := next[r.Raw(0)], clue.LargestID(r.Raw(1))
		if most > 0 && most < math.MaxInt64 && float64(used) > most/2 {
			name := model.Printable(schema+"."+r.Raw(0), 130)
			all = append(all, clue.Limit{Of: clue.IDs, Name: name, Used: used - 1, Most: int64(most)})
		}
	})
	return all
}
