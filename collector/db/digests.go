package db

import (
	"context"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// digestText bounds a digest's text and its example, in bytes.
const digestText = 1024

const digestRows = 200

var digestColumns = []string{
	"DIGEST", "SCHEMA_NAME", "DIGEST_TEXT", "COUNT_STAR", "SUM_TIMER_WAIT", "MAX_TIMER_WAIT", "SUM_ROWS_EXAMINED",
	"SUM_ROWS_SENT", "SUM_ROWS_AFFECTED", "AGE", "QUANTILE_95", "QUERY_SAMPLE_TEXT", "SUM_ERRORS",
}

// digestsSQL ranks digests seen in the last minute first, by average load since first seen, so that a new bad statement
// outranks old ones with large totals. The rest follow by total time.
func digestsSQL(more string) string {
	return `SELECT DIGEST, SCHEMA_NAME, LEFT(DIGEST_TEXT, 1024) AS DIGEST_TEXT, COUNT_STAR, SUM_TIMER_WAIT, MAX_TIMER_WAIT,
 SUM_ROWS_EXAMINED, SUM_ROWS_SENT, SUM_ROWS_AFFECTED, TIMESTAMPDIFF(SECOND, FIRST_SEEN, NOW()) AS AGE, ` + more + `,
 SUM_ERRORS FROM performance_schema.events_statements_summary_by_digest
 ORDER BY TIMESTAMPDIFF(SECOND, LAST_SEEN, NOW()) < 60 DESC,
 CASE WHEN TIMESTAMPDIFF(SECOND, LAST_SEEN, NOW()) < 60
 THEN SUM_TIMER_WAIT / (TIMESTAMPDIFF(SECOND, FIRST_SEEN, NOW()) + 10) ELSE SUM_TIMER_WAIT END DESC LIMIT %d`
}

// Digests reads performance_schema's statement summary.
var Digests = &Statement{
	Name: "digests", Subject: model.SubjectDigests, Grant: "SELECT ON performance_schema.*",
	Cadence: Cadence{Visible: 4800 * time.Millisecond, History: 25 * time.Second, Rows: digestRows, Expensive: true},
	Forms: []Form{
		{
			Flavours: MySQLFamily, Since: 80000, PerfS: true, Columns: digestColumns,
			SQL: digestsSQL("QUANTILE_95, LEFT(QUERY_SAMPLE_TEXT, 1024) AS QUERY_SAMPLE_TEXT"),
		},
		{PerfS: true, Columns: digestColumns, SQL: digestsSQL("NULL AS QUANTILE_95, NULL AS QUERY_SAMPLE_TEXT")},
	},
	Start: func(s *model.Sample) { s.Slow.Digests = &model.Digests{} },
	Row:   readDigest,
	Then:  (*Session).completeDigests,
}

func readDigest(s *model.Sample, r Row) {
	sample, cut := r.statement(11, digestText)
	s.Slow.Digests.Rows = append(s.Slow.Digests.Rows, model.Digest{
		ID: r.Text(0, 64), Schema: r.Text(1, 64), Text: MarkCut(r.Text(2, digestText)), Calls: r.Num(3).V,
		Total: Picoseconds(r.Real(4)), Max: Picoseconds(r.Real(5)),
		Examined: r.Num(6).V, Sent: r.Num(7).V, Affected: r.Num(8).V,
		Age: max(r.Duration(9, time.Second), 0), P95: Picoseconds(r.Real(10)),
		Sample: sample, SampleCut: cut, Failed: r.Num(12).V,
	})
	s.Slow.Digests.Partial = len(s.Slow.Digests.Rows) >= digestRows
}

// mergedDigests is for servers with a schema for each tenant, where a statement has hundreds of rows.
var mergedDigests = &Statement{
	Name: "digests of all schemas",
	Forms: []Form{{PerfS: true, Columns: digestColumns, SQL: `SELECT DIGEST, MIN(SCHEMA_NAME),
 MIN(LEFT(DIGEST_TEXT, 1024)), SUM(COUNT_STAR), SUM(SUM_TIMER_WAIT), MAX(MAX_TIMER_WAIT), SUM(SUM_ROWS_EXAMINED),
 SUM(SUM_ROWS_SENT), SUM(SUM_ROWS_AFFECTED), TIMESTAMPDIFF(SECOND, MIN(FIRST_SEEN), NOW()), NULL, NULL,
 SUM(SUM_ERRORS) FROM performance_schema.events_statements_summary_by_digest GROUP BY DIGEST
 ORDER BY TIMESTAMPDIFF(SECOND, MAX(LAST_SEEN), NOW()) < 60 DESC,
 SUM(SUM_TIMER_WAIT) / (TIMESTAMPDIFF(SECOND, MIN(FIRST_SEEN), NOW()) + 10) DESC LIMIT %d`}},
	Start: func(s *model.Sample) { s.Slow.Digests = &model.Digests{Merged: true} },
	Row:   readDigest,
}

// completeDigests sums over schemas where those crowd out statements. If that fails, the figures stay marked.
func (s *Session) completeDigests(ctx context.Context, sample *model.Sample) error {
	s.manySchemas = s.manySchemas || crowdedBySchemas(sample.Slow.Digests)
	if !s.manySchemas {
		return nil
	}
	var merged model.Sample
	switch err := s.Ask(ctx, mergedDigests, &merged, digestRows); {
	case err == nil:
		sample.Slow.Digests = merged.Slow.Digests
	case Broken(err):
		return err
	}
	return nil
}

// crowdedBySchemas reports whether rows were left out while statements have several.
func crowdedBySchemas(d *model.Digests) bool {
	statements := map[string]bool{}
	for i := range d.Rows {
		statements[d.Rows[i].ID] = true
	}
	return d.Partial && len(statements) < len(d.Rows)*9/10
}

// accountCounts tells whose statement has changed, since a digest has no account.
var accountCounts = &Statement{
	Name: "counts by account", Subject: model.SubjectAccounts, Grant: Digests.Grant,
	Cadence: Cadence{Visible: Digests.Cadence.Visible, History: Digests.Cadence.History, Rows: 500, Expensive: true},
	Forms: []Form{{
		PerfS: true, Columns: []string{"by_user", "calls", "failed", "schema_changes"},
		SQL: `SELECT ` + exact("USER") + ` AS by_user, SUM(COUNT_STAR) AS calls, SUM(SUM_ERRORS) AS failed,
 SUM(IF(EVENT_NAME REGEXP '/(alter|create|drop|rename)_(table|index)$|/truncate$', COUNT_STAR, 0)) AS schema_changes
 FROM performance_schema.events_statements_summary_by_user_by_event_name
 WHERE COUNT_STAR <> 0 AND USER IS NOT NULL GROUP BY by_user ORDER BY calls DESC LIMIT %d`,
	}},
	Start: func(s *model.Sample) { s.Slow.Accounts = &model.AccountCounts{Of: map[string]model.AccountCount{}} },
	Row: func(s *model.Sample, r Row) {
		count := model.AccountCount{Calls: r.Num(1).V, Failed: r.Num(2).V, SchemaChanges: r.Num(3).V}
		s.Slow.Accounts.Of[r.Word(0, 256)] = count
	},
}

// MarkCut adds the ellipsis that MariaDB omits, if the text has filled the default max_digest_length. There a token
// takes two bytes, and a name its length and four.
func MarkCut(text string) string {
	used, longest := 0, 0
	for token := range strings.FieldsSeq(text) {
		size := 2
		if token[0] == '`' {
			size += len(token)
		}
		used, longest = used+size, max(longest, size)
	}
	if isMarked := strings.HasSuffix(text, "...") || len(text) >= digestText; isMarked || used+longest < digestText {
		return text
	}
	return text + "..."
}

// Picoseconds converts a performance_schema timer value.
func Picoseconds(v model.Real) time.Duration { return time.Duration(v.V / 1000) }
