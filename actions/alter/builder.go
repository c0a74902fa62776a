package alter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// builder runs statements on one node only, and watches from a second connection that they hold up no applier.
type builder struct {
	run        *actions.Run
	own, guard *db.Session
	thread     int64 // of own
	raised     int   // by how much max_connections has been
	ran        []string
}

func (b *builder) open(ctx context.Context, n *model.Node) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*readTimeout)
	defer cancel()
	if b.guard, err = b.dial(ctx, n, db.AsOurs); err != nil {
		return err
	}
	if b.own, err = b.dial(ctx, n, db.AsClients); err != nil {
		return err
	}
	setup := fmt.Sprintf("SET SESSION wsrep_on = OFF, max_statement_time = 0, lock_wait_timeout = %.0f",
		localLockWait.Seconds())
	if Logs(n) {
		setup += ", sql_log_bin = 0"
	}
	if err := b.own.Exec(ctx, setup); err != nil {
		return err
	}
	return b.own.Rows(ctx, "SELECT CONNECTION_ID()", 1, func(row db.Row) { b.thread = row.Num(0).V })
}

// dial returns a session that keeps its connection, as it does once it has set a variable. If that is the one which a
// full server reserves for an administrator, the limit is raised by one. No client gains by that, since the place is
// taken, and the reserved one is free again.
func (b *builder) dial(ctx context.Context, n *model.Node, set string) (*db.Session, error) {
	const overLimit = "SELECT 1 FROM information_schema.GLOBAL_STATUS " +
		"WHERE VARIABLE_NAME = 'THREADS_CONNECTED' AND VARIABLE_VALUE > @@max_connections"
	const raise = "SET GLOBAL max_connections = @@max_connections + 1"
	s, err := db.Dial(ctx, b.run.Runner.Options.Driver, n.Address, n.Sample.Server.SparePort)
	if err != nil {
		return nil, err
	}
	isReserved := false
	if err := cmp.Or(s.Exec(ctx, set), s.Rows(ctx, overLimit, 1, func(db.Row) { isReserved = true })); err != nil {
		s.Close()
		return nil, err
	}
	if isReserved && s.Exec(ctx, raise) == nil { // without the privilege, the next login may still get in
		b.raised, b.ran = b.raised+1, append(b.ran, raise)
	}
	return s, nil
}

// close lowers the limit first, or clients would take the places, and nobody could get the reserved one.
func (b *builder) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
	defer cancel()
	if b.own != nil {
		defer b.own.Close()
	}
	if b.guard == nil {
		return
	}
	defer b.guard.Close()
	lower := fmt.Sprint("SET GLOBAL max_connections = @@max_connections - ", b.raised)
	if b.raised > 0 && b.guard.Exec(ctx, lower) != nil {
		b.run.Note = humanize.Join(b.run.Note, fmt.Sprintf("max_connections stays raised by %d.", b.raised))
	}
}

func (b *builder) alter(ctx context.Context, sql string) error {
	build, cancel := context.WithTimeout(ctx, buildLimit)
	defer cancel()
	b.ran = append(b.ran, sql)
	ended := make(chan error, 1)
	safe.Go(func() { ended <- b.own.Exec(build, sql) })
	return b.giveWay(ctx, ended, cancel)
}

var errGaveWay = errors.New("another node has written to the table, and its applier must not wait")

// giveWay waits for the end of a statement, and kills it as soon as an applier queues, or that cannot be told.
func (b *builder) giveWay(ctx context.Context, ended <-chan error, stop func()) error {
	const interval = 100 * time.Millisecond
	var why error
	for why == nil {
		select {
		case err := <-ended:
			return err
		case <-b.run.Stopping():
			why = errCancelled
		case <-time.After(interval):
			why = checkAppliers(ctx, b.guard)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	if err := b.guard.Exec(ctx, fmt.Sprint("KILL QUERY ", b.thread)); err != nil {
		stop() // closes the statement's connection; on the server, its wait has a limit
		return errors.Join(why, err, <-ended)
	}
	if <-ended == nil {
		return nil
	}
	return why
}

func checkAppliers(ctx context.Context, guard *db.Session) (why error) {
	const queued = "SELECT 1 FROM information_schema.PROCESSLIST " +
		"WHERE USER = 'system user' AND STATE LIKE 'Waiting for %metadata lock' LIMIT 1"
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	err := guard.Rows(ctx, queued, 1, func(db.Row) { why = errGaveWay })
	return cmp.Or(err, why)
}
