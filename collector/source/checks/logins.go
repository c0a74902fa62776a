package checks

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/collector/host/resources"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

var errNotReady = errors.New("the node is not ready for statements")

// onServer spares a server that has no connection or time to give.
func (c *Site) onServer(ctx context.Context, j source.Job, read func(*db.Session) error) error {
	n := j.Node
	if isBusy(j) {
		return cost.ErrRefused
	}
	if !n.WithoutGalera() && n.Status().Ready == model.Off {
		return errNotReady
	}
	open := func() (*db.Session, error) { return db.Dial(ctx, c.Driver, n.Address, model.Num{}) }
	return c.sessions.use(n.ID, open, func(session *db.Session) (bool, error) {
		err := read(session)
		return source.IsGap(err) || !db.Broken(err), err
	})
}

func isBusy(j source.Job) bool {
	connections := model.ResourceLimit{Used: j.Node.Status().ThreadsConnected.V, Most: judge.MaxConnections(j.Node)}
	return connections.Tight() || cost.LoadOf(j.Node.Status(), j.At).PiledUp()
}

// onHost uses a shell that needs no sudo.
func (c *Site) onHost(ctx context.Context, n *model.Node, read func(*resources.Reader) error) error {
	if !c.Hosts.Known() {
		return source.ErrNoHost
	}
	name, _ := c.Hosts.Of(n)
	open := func() (*resources.Reader, error) { return resources.Open(ctx, c.Hosts.Transport, name) }
	return c.readers.use(n.ID, open, func(reader *resources.Reader) (bool, error) {
		err := read(reader)
		return reader.Err() == nil, cmp.Or(reader.Err(), err)
	})
}

type closer interface{ Close() }

// logins lets the checks that are due together take turns on one login to each node.
type logins[T closer] struct {
	mutex  sync.Mutex
	byNode map[string]*login[T]
}

type login[T closer] struct {
	open  func() (T, error) // once
	turn  chan bool         // has a value while nobody reads: whether the login is still usable
	users int
}

// longestTurn is how long a check waits for others before it logs in by itself.
const longestTurn = 1500 * time.Millisecond

func (l *logins[T]) use(node string, open func() (T, error), read func(T) (usable bool, _ error)) error {
	shared := l.join(node, open)
	defer l.leave(node, shared)
	conn, err := shared.open()
	if err != nil {
		return err
	}
	select {
	case usable := <-shared.turn:
		if usable {
			usable, err = read(conn)
			shared.turn <- usable
			return err
		}
		shared.turn <- false
	case <-time.After(longestTurn):
	}
	own, err := open()
	if err != nil {
		return err
	}
	defer own.Close()
	_, err = read(own)
	return err
}

func (l *logins[T]) join(node string, open func() (T, error)) *login[T] {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.byNode == nil {
		l.byNode = map[string]*login[T]{}
	}
	if l.byNode[node] == nil {
		l.byNode[node] = &login[T]{open: sync.OnceValues(open), turn: make(chan bool, 1)}
		l.byNode[node].turn <- true
	}
	l.byNode[node].users++
	return l.byNode[node]
}

func (l *logins[T]) leave(node string, shared *login[T]) {
	l.mutex.Lock()
	shared.users--
	last := shared.users == 0
	if last {
		delete(l.byNode, node)
	}
	l.mutex.Unlock()
	if conn, err := shared.open(); last && err == nil {
		conn.Close()
	}
}
