package gather

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const maxQueries = 20

// queries adds up the cost of statements on all servers.
func (v *Survey) queries(ctx context.Context, out *report.Checked) {
	type key struct{ schema, text string }
	sums, silent, counted := map[key]*servers.Query{}, false, false
	for _, s := range v.Servers {
		err := s.rows(ctx, `SELECT SCHEMA_NAME, LEFT(DIGEST_TEXT, 1024) AS DIGEST_TEXT,
 COUNT_STAR, SUM_TIMER_WAIT, SUM_ROWS_EXAMINED, SUM_ROWS_SENT,
 SUM_NO_INDEX_USED, SUM_CREATED_TMP_DISK_TABLES, SUM_ERRORS, SUM_ROWS_AFFECTED FROM performance_schema.events_statements_summary_by_digest
 WHERE DIGEST_TEXT IS NOT NULL ORDER BY SUM_TIMER_WAIT DESC LIMIT 1000`, func(r db.Row) {
			counted = true
			k := key{r.Text(0, 64), sqltext.Normalise(sqltext.HideSecrets(db.MarkCut(r.Text(1, 1024))))}
			if k.schema == "" && sqltext.IsMonitoring(k.text) {
				return
			}
			q := sums[k]
			if q == nil {
				q = &servers.Query{Schema: k.schema, Text: k.text}
				sums[k] = q
			}
			q.Calls, q.Total = q.Calls+r.Num(2).V, q.Total+db.Picoseconds(r.Real(3))
			q.Examined, q.Sent, q.Scans = q.Examined+r.Num(4).V, q.Sent+r.Num(5).V, q.Scans+r.Num(6).V
			q.OnDisk, q.Errors, q.Changed = q.OnDisk+r.Num(7).V, q.Errors+r.Num(8).V, q.Changed+r.Num(9).V
		})
		if err != nil {
			silent = true
			out.Gaps = append(out.Gaps, gap("the cost of statements on "+s.Name, err, "GRANT SELECT ON performance_schema.*", check.IDs(servers.QueryChecks)...))
		}
	}
	if !counted {
		if !silent {
			out.Gaps = append(out.Gaps, report.Gap{What: "the cost of statements", Why: "no server has performance_schema on", Checks: check.IDs(servers.QueryChecks)})
		}
		return
	}
	v.notePrepared(ctx, out)
	all := make([]servers.Query, 0, len(sums))
	for _, q := range sums {
		if q.Total > time.Second || q.Errors > 0 { // failing statements take little time
			all = append(all, *q)
		}
	}
	all = servers.Costliest(all, len(all))
	out.Queries = slices.DeleteFunc(slices.Clone(all[:min(len(all), maxQueries)]), func(q servers.Query) bool { return q.Total <= time.Second })
	out.Findings = append(out.Findings, check.Run(servers.QueryChecks, all, v.Cluster, "")...)
}

// notePrepared tells if clients use prepared statements, which MariaDB's digests leave out.
func (v *Survey) notePrepared(ctx context.Context, out *report.Checked) {
	const negligible = 2 // per second
	for _, s := range v.Servers {
		status := map[string]int64{}
		const sql = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_stmt_execute', 'Com_show_status', 'Uptime')"
		err := s.rows(ctx, sql, func(r db.Row) { status[r.Text(0, 64)] = r.Num(1).V })
		calls := status["Com_stmt_execute"] - status["Com_show_status"] // each galeratop prepares that statement
		if err == nil && s.info().Flavour == model.FlavourMariaDB && calls > negligible*status["Uptime"] {
			out.Gaps = append(out.Gaps, report.Gap{
				What: "the cost of prepared statements on " + s.Name,
				Why:  "MariaDB has no digests of their " + humanize.Int(calls) + " calls; galeratop top samples them",
			})
		}
	}
}
