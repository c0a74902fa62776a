package gather

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/model"
)

// Server is a server to read from.
type Server struct {
	Name    string
	Dial    func(context.Context) (*db.Session, error)
	Host    func(context.Context) host.Capacity // nil without host access
	Manager model.ManagerKind                   // "" if unknown

	session *db.Session
}

// queryTimeout limits each query, on both server and client. A schema with ten thousand tables takes a few seconds.
const queryTimeout = 60 * time.Second

// maxRows limits each result set.
const maxRows = 2_000_000

// rows runs a query, reconnecting if the last connection broke.
func (s *Server) rows(ctx context.Context, sql string, row func(db.Row)) error {
	ctx, enough := context.WithTimeout(ctx, queryTimeout+5*time.Second)
	defer enough()
	if s.session == nil {
		session, err := s.Dial(ctx)
		if err != nil {
			return err
		}
		s.session = session
		for _, set := range []string{
			fmt.Sprintf("SET SESSION max_statement_time = %d", int(queryTimeout.Seconds())),
			fmt.Sprintf("SET SESSION max_execution_time = %d", queryTimeout.Milliseconds()),
			"SET SESSION information_schema_stats_expiry = 0", // MySQL 8 caches AUTO_INCREMENT for a day
		} {
			if err := session.Exec(ctx, set); err != nil && !db.UnknownVariable(err) {
				s.Close()
				return err
			}
		}
	}
	err := s.session.Rows(ctx, sql, maxRows, row)
	if db.Broken(err) {
		s.Close()
	}
	return err
}

// info returns the server's flavour and version; they are empty while it is not connected.
func (s *Server) info() *model.Server {
	if s.session == nil {
		return &model.Server{}
	}
	return &s.session.Server
}

// Close ends the connection.
func (s *Server) Close() {
	s.session.Close()
	s.session = nil
}

// deniedCodes are the error codes for missing privileges.
var deniedCodes = []uint16{1044, 1045, 1142, 1143, 1227}

// gap says why something was not read, and which checks could not run without it.
func gap(what string, err error, grant string, checks ...string) report.Gap {
	why, refused := reason(err)
	if !refused {
		grant = ""
	}
	return report.Gap{What: what, Why: why, Grant: grant, Checks: checks}
}

// reason describes a query error and reports whether it is a missing privilege.
func reason(err error) (why string, refused bool) {
	if db.IsServerError(err, deniedCodes...) {
		return "the account may not read it", true
	}
	if code, text, ok := db.ServerError(err); ok {
		const tooLong, interrupted = 1969, 3024
		if code == tooLong || code == interrupted {
			return "it took longer than " + queryTimeout.String(), false
		}
		return text, false
	}
	if errors.Is(err, context.Canceled) {
		return "cancelled", false
	}
	return model.Printable(err.Error(), 200), false
}
