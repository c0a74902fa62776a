// Package dial opens every connection to a database server, and says what each session sets before it is used. Its
// caller is collector/ask, which limits what a server may send: use ask.Dial to reach a node.
package dial

import (
	"context"
	"database/sql/driver"
	"fmt"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/model"
)

// Connect logs in.
func Connect(ctx context.Context, cfg *mysql.Config) (driver.Conn, error) {
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, err
	}
	return connector.Connect(ctx)
}

// NoSyncWait comes before the server is identified: on a stalled node even SHOW would hang for 30 s.
const NoSyncWait = "SET SESSION wsrep_sync_wait = 0"

// ServerTimeout bounds every statement on the server side, in case this client disappears.
const ServerTimeout = 10 * time.Second

// Settings returns what every session sets once its server is identified. Each statement is a round trip, and is
// skipped by a server that lacks one of its variables.
func Settings(s *model.Server) []string { return []string{TimeLimit(s, ServerTimeout)} }

// TimeLimit returns the statement that limits a session's statements; 0 lifts the limit. MySQL's is only for SELECT.
func TimeLimit(s *model.Server, limit time.Duration) string {
	if s.Flavour == model.FlavourMariaDB {
		return fmt.Sprintf("SET SESSION max_statement_time = %g", limit.Seconds())
	}
	return fmt.Sprintf("SET SESSION max_execution_time = %d", limit.Milliseconds())
}
