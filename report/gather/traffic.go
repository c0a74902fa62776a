package gather

import (
	"context"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/server/quote"
)

// trafficSources count the rows read and written per table; the schema name is appended. The first with rows is used.
var trafficSources = []string{
	"SELECT OBJECT_NAME, COUNT_READ, COUNT_WRITE FROM performance_schema.table_io_waits_summary_by_table" +
		" WHERE COUNT_STAR <> 0 AND OBJECT_SCHEMA = ",
	"SELECT TABLE_NAME, ROWS_READ, ROWS_CHANGED FROM information_schema.TABLE_STATISTICS WHERE TABLE_SCHEMA = ",
}

// countTraffic adds up each table's traffic on all servers. It only orders findings, so a server that does not count
// is no gap.
func (v *Survey) countTraffic(ctx context.Context, b *builder) {
	for _, s := range v.readers() {
		counts := false
		for i := 0; i < len(trafficSources) && !counts; i++ {
			_ = s.rows(ctx, trafficSources[i]+quote.Literal(b.name), func(r ask.Row) {
				if t := b.tables[r.Raw(0)]; t != nil {
					t.Read, t.Written, counts = t.Read+r.Num(1).V, t.Written+r.Num(2).V, true
				}
			})
		}
	}
}
