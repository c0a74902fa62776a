package actions

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// links holds a run's connections, one per node.
type links struct {
	driver func(address string) (*mysql.Config, error)

	mutex  sync.Mutex // guards the map: nodes may be queried concurrently, one goroutine each
	byNode map[string]*Link
}

// Link is a connection to one node. Its session settings are restored after a reconnect.
type Link struct {
	Session *db.Session
	setup   []string
	node    *model.Node
}

// Timeouts for connecting and for one statement.
const (
	dialTimeout      = 5 * time.Second
	StatementTimeout = 5 * time.Second
	// overloadTimeout is for what has to work on a slow or full server, where it may also wait for a connection.
	overloadTimeout = 20 * time.Second
)

// connect returns a link to the server that was sampled.
func (l *links) connect(ctx context.Context, n *model.Node) (*Link, error) {
	out := l.get(n)
	if out.Session != nil {
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, out.patience())
	defer cancel()
	session, err := db.ConnectSampled(ctx, l.driver, n)
	if err != nil {
		return nil, fmt.Errorf("%s: %s", n.Name, model.Printable(err.Error(), 300))
	}
	for _, sql := range out.setup {
		if err := session.Exec(ctx, sql); err != nil {
			session.Close()
			return nil, fmt.Errorf("%s: %s", n.Name, model.Printable(err.Error(), 300))
		}
	}
	out.Session = session
	return out, nil
}

// Link returns the run's connection to a node.
func (r *Run) Link(ctx context.Context, n *model.Node) (*Link, error) { return r.links.connect(ctx, n) }

// get returns a node's link, connected or not.
func (l *links) get(n *model.Node) *Link {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	out := l.byNode[n.ID]
	if out == nil {
		out = &Link{node: n}
		l.byNode[n.ID] = out
	}
	return out
}

// patience returns the timeout of a login or a statement.
func (l *Link) patience() time.Duration {
	s := l.node.Sample
	slow := s.Processes.Age > 0 || s.Took >= StatementTimeout/20 || l.node.Link == model.LinkStale
	if slow || judge.IsFull(l.node) {
		return overloadTimeout
	}
	return StatementTimeout
}

// Exec runs one statement. A broken connection is dropped, and the next step reconnects.
func (l *Link) Exec(ctx context.Context, sql string) error {
	return l.execWithin(ctx, l.patience(), sql)
}

func (l *Link) execWithin(ctx context.Context, limit time.Duration, sql string) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return l.DropIfBroken(l.Session.Exec(ctx, sql))
}

// sample reads status and variables.
func (l *Link) sample(ctx context.Context) (*model.Sample, error) {
	ctx, cancel := context.WithTimeout(ctx, l.patience())
	defer cancel()
	sample, err := l.Session.Sample(ctx)
	return sample, l.DropIfBroken(err)
}

// Threads reads rows of the process list.
func (l *Link) Threads(ctx context.Context, ids ...uint64) ([]model.Process, error) {
	ctx, cancel := context.WithTimeout(ctx, l.patience())
	defer cancel()
	rows, err := l.Session.Threads(ctx, ids)
	return rows, l.DropIfBroken(err)
}

// Transactions reads open transactions.
func (l *Link) Transactions(ctx context.Context, ids ...uint64) ([]model.Transaction, error) {
	ctx, cancel := context.WithTimeout(ctx, l.patience())
	defer cancel()
	rows, err := l.Session.Transactions(ctx, ids)
	return rows, l.DropIfBroken(err)
}

// DropIfBroken closes the connection if err has left it unusable. It returns err.
func (l *Link) DropIfBroken(err error) error {
	if db.Broken(err) {
		l.Session.Close()
		l.Session = nil
	}
	return err
}

func (l *links) close() {
	for _, one := range l.byNode {
		if one.Session != nil {
			one.Session.Close()
		}
	}
}
