package db

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
	"github.com/galeratop/galeratop/model/scrub"
)

// Tallies reads the statistics tables that tell which statements fail, whose logins are refused and which tables are
// written. Some failures show nowhere else: a statement on a missing table, a login from a blocked host.
var Tallies = &Statement{
	Name: "tallies", Subject: model.SubjectTallies,
	Cadence: Cadence{
		Hidden: 20 * time.Second, Visible: volatileInterval, Expensive: true,
		Urgent:   symptom.Suspicious,
		Volatile: func(s *model.Slow) bool { return s.Tallies.Eager },
	},
	Start: func(s *model.Sample) { s.Slow.Tallies = &model.Tallies{} },
	Then:  (*Session).readTallies,
}

// The parts are optional: a server that lacks one, or denies it, is not asked for it again for a while. The details are
// read only while something is suspicious.
var (
	tallyParts   = []*Statement{verbErrors, hostErrors, loginErrors}
	tallyDetails = []*Statement{lockTimeouts, digestErrors, accountErrors, accountLimits, lastErrors}
)

// maxTallies bounds each part.
const maxTallies = 200

// askAgainAfter is how long a refusal or a costly list is remembered. Each refusal counts as a failed statement.
const askAgainAfter = 5 * time.Minute

type tallyKey struct {
	kind    model.TallyKind
	name    string
	refusal model.Refusal
}

// tallyTotals has the rows of each part that was read.
type tallyTotals map[*Statement]map[tallyKey]model.Tally

// tallyMemory is a session's last reading of the tallies.
type tallyMemory struct {
	at      time.Time
	alarmed time.Time // when something was last suspicious
	closed  bool      // the node was not ready for queries
	totals  tallyTotals
	refused map[*Statement]time.Time
	listed  time.Time
	walks   cost.Walks
	tables  []model.UnreplicatedTable
}

func (s *Session) readTallies(ctx context.Context, sample *model.Sample) error {
	m, out := &s.tallies, sample.Slow.Tallies
	now, before := time.Now(), m.totals
	if !m.at.IsZero() {
		out.Span = now.Sub(m.at)
	}
	m.at, m.totals = now, make(tallyTotals)
	if err := s.askGrowth(ctx, tallyParts, before, sample); err != nil {
		return err
	}
	forgiveTries(out.Rows)
	closed := sample.Status.Ready == model.Off
	refusedUs := closed || m.closed
	m.closed = closed
	if refusedUs {
		forgetFailures(out.Rows)
	}
	out.Denied = now.Sub(m.refused[verbErrors]) < askAgainAfter
	if symptom.Suspicious(sample) {
		m.alarmed = now
	}
	alarmed := now.Sub(m.alarmed) < eagerFor
	out.Eager = alarmed || out.Span == 0
	if alarmed {
		if err := s.askGrowth(ctx, tallyDetails, before, sample); err != nil {
			return err
		}
	}
	if refusedUs {
		forgetFailures(out.Rows)
	}
	return s.readUnreplicated(ctx, before, sample)
}

// askGrowth reads parts, and keeps of their rows what has grown.
func (s *Session) askGrowth(ctx context.Context, parts []*Statement, before tallyTotals, sample *model.Sample) error {
	m, out := &s.tallies, sample.Slow.Tallies
	for _, part := range parts {
		if m.at.Sub(m.refused[part]) < askAgainAfter {
			continue
		}
		kept := len(out.Rows)
		err := s.Ask(ctx, part, sample, maxTallies)
		totals := byKey(out.Rows[kept:])
		out.Rows = out.Rows[:kept]
		switch {
		case Broken(err):
			return err
		case IsServerError(err, errNotReady):
		case err != nil:
			m.refuse(part, m.at)
		default:
			m.totals[part] = totals
			out.Rows = append(out.Rows, growth(before[part], totals)...)
		}
	}
	return nil
}

func (m *tallyMemory) refuse(part *Statement, now time.Time) {
	if m.refused == nil {
		m.refused = make(map[*Statement]time.Time)
	}
	m.refused[part] = now
}

func byKey(rows []model.Tally) map[tallyKey]model.Tally {
	out := make(map[tallyKey]model.Tally, len(rows))
	for _, row := range rows {
		key := tallyKey{row.Kind, row.Name, row.Refusal}
		row.Count, row.Failed = row.Count+out[key].Count, row.Failed+out[key].Failed
		out[key] = row
	}
	return out
}

// growth returns the rows that have grown. A row that is new began at 0, unless the last list was cut short.
func growth(before, now map[tallyKey]model.Tally) (grown []model.Tally) {
	if before == nil {
		return nil
	}
	for key, row := range now {
		old, known := before[key]
		row.Count, row.Failed = row.Count-old.Count, max(row.Failed-old.Failed, 0)
		if row.Count > 0 && (known || len(before) < maxTallies) {
			grown = append(grown, row)
		}
	}
	return grown
}

func addTally(s *model.Sample, t model.Tally) {
	if t.Count > 0 {
		s.Slow.Tallies.Rows = append(s.Slow.Tallies.Rows, t)
	}
}

func addRefused(s *model.Sample, kind model.TallyKind, name string, why model.Refusal, count model.Num) {
	addTally(s, model.Tally{Kind: kind, Name: name, Refusal: why, Count: count.V, Failed: count.V})
}

var verbErrors = &Statement{
	Name: "failed statements",
	Forms: []Form{{
		PerfS: true, Columns: []string{"EVENT_NAME", "COUNT_STAR", "SUM_ERRORS"},
		SQL: `SELECT EVENT_NAME, COUNT_STAR, SUM_ERRORS FROM performance_schema.events_statements_summary_global_by_event_name
 WHERE COUNT_STAR <> 0 LIMIT %d`,
	}},
	Row: func(s *model.Sample, r Row) {
		// The steps of a routine are left out: a handler may expect their errors, and the CALL fails if none does.
		if kind, verb, _ := strings.Cut(strings.TrimPrefix(r.Text(0, 128), "statement/"), "/"); kind != "sp" {
			addTally(s, model.Tally{Kind: model.TallyVerb, Name: verb, Count: r.Num(1).V, Failed: r.Num(2).V})
		}
	},
}

var digestErrors = &Statement{
	Name: "failed digests",
	Forms: []Form{{
		PerfS: true, Columns: []string{"DIGEST_TEXT", "COUNT_STAR", "SUM_ERRORS"},
		SQL: `SELECT LEFT(DIGEST_TEXT, 200) AS DIGEST_TEXT, COUNT_STAR, SUM_ERRORS
 FROM performance_schema.events_statements_summary_by_digest WHERE SUM_ERRORS <> 0 ORDER BY LAST_SEEN DESC LIMIT %d`,
	}},
	Row: func(s *model.Sample, r Row) {
		if text := strings.TrimSpace(r.Text(0, 200)); !isOurs(text) {
			addTally(s, model.Tally{Kind: model.TallyDigest, Name: text, Count: r.Num(1).V, Failed: r.Num(2).V})
		}
	},
}

// lastErrors is empty unless the consumer events_statements_history is on, as it is by default on MySQL. Only the last
// ten seconds count, in picoseconds, and neither the steps of a routine nor our own statements.
var lastErrors = &Statement{
	Name: "last errors",
	Forms: []Form{{
		PerfS:   true,
		Columns: []string{"MYSQL_ERRNO", "MESSAGE_TEXT", "PROCESSLIST_USER", "PROCESSLIST_HOST", "SQL_TEXT", "counts"},
		SQL: `SELECT MYSQL_ERRNO, MESSAGE_TEXT, PROCESSLIST_USER, PROCESSLIST_HOST, LEFT(SQL_TEXT, 500) AS SQL_TEXT,
 (TIMER_END + 1e13 > newest AND NOT NESTING_EVENT_TYPE <=> 'STATEMENT'
 AND PROCESSLIST_USER <> SUBSTRING_INDEX(USER(), '@', 1)) AS counts
 FROM performance_schema.events_statements_history JOIN performance_schema.threads USING (THREAD_ID)
 JOIN (SELECT MAX(TIMER_END) AS newest FROM performance_schema.events_statements_history) n
 WHERE ERRORS <> 0 ORDER BY TIMER_END DESC LIMIT %d`,
	}},
	Start: func(s *model.Sample) { s.Slow.Tallies.Errors = &model.ClientErrors{From: "performance_schema"} },
	Row: func(s *model.Sample, r Row) {
		if r.Num(5).V == 0 || isOurs(r.Raw(4)) {
			return
		}
		s.Slow.Tallies.Errors.Add(scrub.Error(model.ClientError{
			Code: int(r.Num(0).V), Message: r.Raw(1), User: r.Raw(2), Host: r.Raw(3), Statement: r.Raw(4),
		}))
	},
}

// hostRefusals are the columns of the host cache. Its handshake errors are left out: a port check makes them.
var hostRefusals = map[string]model.Refusal{
	"COUNT_AUTHENTICATION_ERRORS":                model.RefusalPassword,
	"COUNT_HOST_BLOCKED_ERRORS":                  model.RefusalBlocked,
	"COUNT_HOST_ACL_ERRORS":                      model.RefusalNoAccount,
	"COUNT_SSL_ERRORS":                           model.RefusalTLS,
	"COUNT_MAX_USER_CONNECTIONS_ERRORS":          model.RefusalLimit,
	"COUNT_MAX_USER_CONNECTIONS_PER_HOUR_ERRORS": model.RefusalHourlyLimit,
	"COUNT_DEFAULT_DATABASE_ERRORS":              model.RefusalDatabase,
	"COUNT_INIT_CONNECT_ERRORS":                  model.RefusalInitConnect,
}

var hostColumns = slices.Sorted(maps.Keys(hostRefusals))

// hostErrors is empty with skip_name_resolve, and never has loopback clients.
var hostErrors = &Statement{
	Name: "refused hosts",
	Forms: []Form{{
		PerfS: true, Columns: append([]string{"IP"}, hostColumns...),
		SQL: "SELECT IP, " + strings.Join(hostColumns, ", ") +
			" FROM performance_schema.host_cache WHERE LAST_ERROR_SEEN IS NOT NULL ORDER BY LAST_ERROR_SEEN DESC LIMIT %d",
	}},
	Row: func(s *model.Sample, r Row) {
		for i, column := range hostColumns {
			addRefused(s, model.TallyHost, r.Text(0, 64), hostRefusals[column], r.Num(i+1))
		}
	},
}

// loginRefusals are the errors that only a login raises.
var loginRefusals = map[string]model.Refusal{
	"ER_ACCESS_DENIED_ERROR":             model.RefusalPassword,
	"ER_HOST_IS_BLOCKED":                 model.RefusalBlocked,
	"ER_HOST_NOT_PRIVILEGED":             model.RefusalNoAccount,
	"ER_SECURE_TRANSPORT_REQUIRED":       model.RefusalTLS,
	"ER_TOO_MANY_USER_CONNECTIONS":       model.RefusalLimit,
	"ER_USER_LIMIT_REACHED":              model.RefusalLimit,
	"ER_ACCOUNT_HAS_BEEN_LOCKED":         model.RefusalLocked,
	"ER_NEW_ABORTING_CONNECTION":         model.RefusalInitConnect,
	"ER_MUST_CHANGE_PASSWORD_LOGIN":      model.RefusalPassword,
	"ER_ACCESS_DENIED_NO_PASSWORD_ERROR": model.RefusalPassword,
}

// loginErrors stands in for MariaDB's Aborted_connects_preauth: MySQL's status does not tell a refused login from a port
// check.
var loginErrors = &Statement{
	Name: "refused logins",
	Forms: []Form{{
		Flavours: MySQLFamily, Since: 80000, PerfS: true, Columns: []string{"ERROR_NAME", "SUM_ERROR_RAISED"},
		SQL: "SELECT ERROR_NAME, SUM_ERROR_RAISED FROM performance_schema.events_errors_summary_global_by_error" +
			" WHERE ERROR_NAME IN " + inList(slices.Sorted(maps.Keys(loginRefusals))),
	}},
	Row: func(s *model.Sample, r Row) { addRefused(s, model.TallyLogins, "", loginRefusals[r.Raw(0)], r.Num(1)) },
}

// accountErrors is empty unless userstat is on.
var accountErrors = &Statement{
	Name: "refused accounts",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB, model.FlavourPXC}, Columns: []string{"USER", "DENIED_CONNECTIONS"},
		SQL: "SELECT USER, DENIED_CONNECTIONS FROM information_schema.USER_STATISTICS WHERE DENIED_CONNECTIONS <> 0" +
			" ORDER BY DENIED_CONNECTIONS DESC LIMIT %d",
	}},
	Row: func(s *model.Sample, r Row) {
		addRefused(s, model.TallyAccount, r.Text(0, 128), model.RefusalUnknown, r.Num(1))
	},
}

var accountLimits = &Statement{
	Name: "account limits",
	Forms: []Form{{
		SQL:     "SELECT User, max_user_connections FROM mysql.user WHERE max_user_connections <> 0 LIMIT %d",
		Columns: []string{"User", "max_user_connections"},
	}},
	Start: func(s *model.Sample) { s.Slow.Tallies.Limits = make(map[string]int64) },
	Row:   func(s *model.Sample, r Row) { s.Slow.Tallies.Limits[r.Text(0, 128)] = r.Num(1).V },
}

var lockTimeouts = &Statement{
	Name:  "lock timeouts",
	Forms: []Form{{SQL: "SELECT COUNT FROM information_schema.INNODB_METRICS WHERE NAME = 'lock_timeouts'", Columns: []string{"COUNT"}}},
	Row: func(s *model.Sample, r Row) {
		addTally(s, model.Tally{Kind: model.TallyLockTimeouts, Count: r.Num(0).V, Failed: r.Num(0).V})
	},
}
