package gather

import (
	"context"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/model"
)

// object is a table, or one of its indexes.
type object struct{ schema, table, index string }

// use is what the servers have counted of an object.
type use struct {
	read, written int64 // rows
	servers       int   // how many count it
}

// usage is read once for all schemas: a server goes through all of its counters, whichever schema a statement asks for.
type usage map[object]use

const indexReads = "SELECT OBJECT_SCHEMA, OBJECT_NAME, COUNT_READ, 0, INDEX_NAME" +
	" FROM performance_schema.table_io_waits_summary_by_index_usage WHERE INDEX_NAME IS NOT NULL"

// trafficSources count the rows read and written per table. The first with rows is used.
var trafficSources = []string{
	"SELECT OBJECT_SCHEMA, OBJECT_NAME, COUNT_READ, COUNT_WRITE, '' FROM performance_schema.table_io_waits_summary_by_table" +
		" WHERE COUNT_STAR <> 0",
	"SELECT TABLE_SCHEMA, TABLE_NAME, ROWS_READ, ROWS_CHANGED, '' FROM information_schema.TABLE_STATISTICS",
}

// readUsage adds up the counters of all servers. Traffic only orders findings, so a server that does not count it is no gap.
func (v *Survey) readUsage(ctx context.Context, out *report.Checked) {
	v.usage = usage{}
	for _, s := range v.readers() {
		for _, sql := range trafficSources {
			if counts, _ := v.addUsage(ctx, s, sql); counts {
				break
			}
		}
		if v.common.IndexStatsSpan == 0 {
			continue
		}
		if _, err := v.addUsage(ctx, s, indexReads); err != nil {
			v.common.IndexStatsSpan = 0
			unread := gap("which indexes are read on "+s.Name, err, "GRANT SELECT ON performance_schema.*", "unused-index")
			out.Gaps = append(out.Gaps, unread)
		}
	}
}

// addUsage reports whether the statement counts anything of a wanted schema.
func (v *Survey) addUsage(ctx context.Context, s *Server, sql string) (counts bool, err error) {
	err = s.rows(ctx, sql, func(r db.Row) {
		if !v.wants(r.Raw(0)) {
			return
		}
		of := object{strings.Clone(r.Raw(0)), strings.Clone(r.Raw(1)), strings.Clone(r.Raw(4))}
		was := v.usage[of]
		v.usage[of] = use{was.read + r.Num(2).Or(0), was.written + r.Num(3).Or(0), was.servers + 1}
		counts = true
	})
	return counts, err
}

// fill sets the traffic of a schema's tables, and the reads of the indexes that all servers count.
func (u usage) fill(s *schema.Schema, servers int) {
	for _, t := range s.Tables {
		traffic := u[object{s.Name, t.Name, ""}]
		t.Read, t.Written = traffic.read, traffic.written
		for _, x := range t.Indexes {
			if used := u[object{s.Name, t.Name, x.Name}]; used.servers == servers {
				x.Reads = model.N(used.read)
			}
		}
	}
}
