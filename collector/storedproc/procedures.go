// Package storedproc asks a server what can show that a statement runs inside a CALL. Package overload judges it.
package storedproc

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Reader is Read or ReadWithRate. running is the server's threads.
type Reader func(ctx context.Context, s *db.Session, running []model.Process) (*model.Procedures, error)

// Read costs one statement on a server that has never run a CALL. What the account may not read is left out.
func Read(ctx context.Context, s *db.Session, running []model.Process) (known *model.Procedures, err error) {
	known = &model.Procedures{Bodies: map[string]string{}, Functions: map[string]string{}}
	if known.Calls, err = countCalls(ctx, s); err != nil {
		return nil, err
	}
	if known.Calls == 0 {
		return known, nil
	}
	for _, schema := range schemasOf(running) {
		called, functions, err := readBodies(ctx, s, "db = "+quote.Literal(schema))
		if err == nil {
			known.Bodies[schema], known.Functions[schema] = called, functions
		} else if !errors.Is(err, errUnread) && db.Broken(err) {
			return nil, err
		}
		known.Unread = known.Unread || err != nil
	}
	if err := readNested(ctx, s, known); db.Broken(err) {
		return nil, err
	}
	return known, nil
}

// ReadWithRate is Read, and then counts the CALLs for a second if nothing else can tell.
func ReadWithRate(ctx context.Context, s *db.Session, running []model.Process) (*model.Procedures, error) {
	began := time.Now()
	known, err := Read(ctx, s, running)
	hidden := func(schema string) bool { return !overload.HasStaticBodies(known, schema) }
	if err != nil || known.Calls == 0 || known.Traced || !slices.ContainsFunc(schemasOf(running), hidden) {
		return known, err
	}
	time.Sleep(time.Second)
	later, err := countCalls(ctx, s)
	known.PerSecond = float64(max(later-known.Calls, 0)) / time.Since(began).Seconds()
	return known, err
}

// MayUse reports whether a CALL may come to a table on this server. It goes by the CALLs since the server started, and
// not by those that run now: they may pause, or be held back by a proxy. What cannot be read may use the table.
func MayUse(ctx context.Context, s *db.Session, table string) bool {
	if calls, err := countCalls(ctx, s); err == nil && calls == 0 {
		return false
	}
	called, _, err := readBodies(ctx, s, "db NOT IN ('mysql', 'sys')")
	return err != nil || overload.MayName(called, table)
}

// AddProxied adds what the ProxySQLs among some balancers show. One that does not answer gives no sign.
func AddProxied(ctx context.Context, known *model.Procedures, balancers []balancer.Client) {
	if known == nil || known.Calls == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for _, p := range balancer.Proxies(balancers) {
		sessions, _ := p.Sessions(ctx)
		for _, s := range sessions {
			if overload.IsCall(s.Statement) {
				known.Proxied = append(known.Proxied, overload.Port(s.SeenAs))
			}
		}
	}
}

func countCalls(ctx context.Context, s *db.Session) (calls int64, err error) {
	err = s.Each(ctx, "SHOW GLOBAL STATUS LIKE 'Com_call_procedure'", 2, func(r db.Row) { calls = r.Num(1).V })
	return calls, err
}

// schemasOf returns where the routines may be: a thread has the routine's schema while it is inside.
func schemasOf(running []model.Process) (schemas []string) {
	const most = 20
	for i := range running {
		if p := &running[i]; p.Active() && p.DB != "" && len(schemas) < most {
			schemas = lists.AppendNew(schemas, p.DB)
		}
	}
	return schemas
}

var errUnread = errors.New("the routines cannot all be read")

// readBodies asks mysql.proc, which denies an account where information_schema.ROUTINES would only seem empty.
// MySQL 8 lacks that table, but has performance_schema on.
func readBodies(ctx context.Context, s *db.Session, where string) (procedures, others string, err error) {
	const mostRoutines = 2000
	if s.Server.Flavour != model.FlavourMariaDB && s.Server.Release >= 80000 {
		return "", "", errUnread
	}
	var called strings.Builder
	functions, count := map[string]string{}, 0
	err = s.Rows(ctx, "SELECT type, name, body FROM mysql.proc WHERE "+where, mostRoutines, func(r db.Row) {
		body := strings.Join(strings.Fields(r.Raw(2)), " ") + "; "
		if count++; r.Raw(0) == "FUNCTION" {
			functions[r.Text(1, 256)] += body
		} else {
			called.WriteString(body)
		}
	})
	if err == nil && count >= mostRoutines {
		err = errUnread
	}
	procedures, others = withUsedFunctions(called.String(), functions)
	return procedures, others, err
}

// withUsedFunctions adds to the bodies of procedures those of the functions that they name, and returns the rest apart.
func withUsedFunctions(bodies string, functions map[string]string) (called, rest string) {
	var used, unused strings.Builder
	lower := strings.ToLower(bodies)
	for name, body := range functions {
		if strings.Contains(lower, strings.ToLower(name)) {
			used.WriteString(body)
			delete(functions, name)
		} else {
			unused.WriteString(body)
		}
	}
	if used.Len() == 0 {
		return bodies, unused.String()
	}
	called, rest = withUsedFunctions(used.String(), functions) // a function can use another
	return bodies + called, rest
}

func readNested(ctx context.Context, s *db.Session, known *model.Procedures) error {
	const sql = `SELECT e.EVENT_NAME, LEFT(t.PROCESSLIST_INFO, 1024) AS INFO
 FROM performance_schema.events_statements_current e JOIN performance_schema.threads t USING (THREAD_ID)
 WHERE e.END_EVENT_ID IS NULL AND (e.EVENT_NAME = 'statement/sql/call_procedure' OR e.OBJECT_TYPE = 'PROCEDURE'
 OR t.PROCESSLIST_ID = CONNECTION_ID())`
	if s.Server.PerfSchema != model.On {
		return nil
	}
	return s.Each(ctx, sql, 2, func(r db.Row) {
		known.Traced = true // the query asks for its own row too, so that any answer proves the consumer on
		if form := sqltext.Normalise(r.Raw(1)); !sqltext.IsMonitoring(form) {
			known.Nested = lists.AppendNew(known.Nested, form)
		}
	})
}
