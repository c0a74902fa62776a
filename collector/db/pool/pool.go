// Package pool hands out the connections to a server. While the server has room, each session has a connection of its
// own. On a full server, sessions take turns on those that are open. The connection that a server reserves for an
// administrator is closed after each use.
package pool

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/safe"
)

// Set has the pools of one cluster. Addresses alone do not tell servers apart: two tunnels may lead to the same one.
type Set struct{ pools sync.Map }

// ticket travels as the logger of a driver's configuration. That is all that most callers are given to reach a node.
type ticket struct {
	mysql.Logger
	set      *Set
	address  string
	sampling bool
	renew    func(context.Context) *mysql.Config
}

// OnRefusal gives an attached configuration the way to newer credentials. renew returns nil if there are none.
func OnRefusal(cfg *mysql.Config, renew func(context.Context) *mysql.Config) {
	if t, attached := cfg.Logger.(ticket); attached {
		t.renew = renew
		cfg.Logger = t
	}
}

// Renew is for a configuration whose login was refused. It reports whether that has newer credentials now.
func Renew(ctx context.Context, cfg *mysql.Config) bool {
	t, _ := cfg.Logger.(ticket)
	if t.renew == nil {
		return false
	}
	fresh := t.renew(ctx)
	if fresh == nil {
		return false
	}
	cfg.User, cfg.Passwd, cfg.TLS, cfg.Logger = fresh.User, fresh.Passwd, fresh.TLS, fresh.Logger
	cfg.AllowCleartextPasswords = fresh.AllowCleartextPasswords
	cfg.AllowFallbackToPlaintext = fresh.AllowFallbackToPlaintext
	return true
}

// Attach puts the sessions of a configuration into the set, unless they are in one. The set may be nil.
func (s *Set) Attach(cfg *mysql.Config, address string) {
	if _, attached := cfg.Logger.(ticket); !attached && s != nil && cfg.Logger != nil {
		cfg.Logger = ticket{Logger: cfg.Logger, set: s, address: address}
	}
}

// Detach is for a session that has to log in by itself.
func Detach(cfg *mysql.Config) {
	if t, attached := cfg.Logger.(ticket); attached {
		cfg.Logger = t.Logger
	}
}

// ForSampling lets sessions share a connection even if the server has room, until one has to wait for another.
func ForSampling(cfg *mysql.Config) {
	if t, attached := cfg.Logger.(ticket); attached {
		t.sampling = true
		cfg.Logger = t
	}
}

// Of returns the pool of a configuration's address and account. Without a set, that is a new one.
func Of(cfg *mysql.Config) *Pool {
	t, attached := cfg.Logger.(ticket)
	if !attached {
		return &Pool{}
	}
	p, _ := t.set.pools.LoadOrStore([2]string{t.address, cfg.User}, &Pool{})
	return p.(*Pool) //nolint:forcetypeassert // nothing else is stored
}

// Pool owns the connections of one account to one server.
type Pool struct {
	mutex     sync.Mutex
	slots     []*slot
	limit     int64     // max_connections; 0 until it is known
	others    int64     // the server's connections besides ours
	admin     bool      // the account is known to get the reserved connection
	refused   time.Time // when a login last failed for lack of room
	urgent    int       // sessions that wait for a connection while a person does
	restUntil time.Time // the reserved connection is left to others until then
}

// Conn is an open connection.
type Conn interface{ Close() }

// slot is the place of one connection. Whoever has its turn logs in, if that is needed.
type slot struct {
	turn     chan struct{} // holds a token while a statement runs; waiters are served in order
	conn     Conn
	sessions int
	private  bool // its session has changed the state of the connection
	sampling bool
	regular  bool // the server was within its limit with this connection, so it is not the reserved one

	lastUrgent      bool // guarded by the turn
	dialled, opened time.Time
	idle            *time.Timer
}

// refusalLasts is how long a refused login stands for others. More of them would look like clients that cannot get in.
const refusalLasts = 4 * time.Second

// Full reports whether a new session would have to share a connection.
func (p *Pool) Full() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.full()
}

// Delay returns how long a statement may have to wait for a connection, even if the server answers well.
func (p *Pool) Delay() time.Duration {
	const forATurn, forTheReserved = 10 * time.Second, 45 * time.Second
	p.mutex.Lock()
	defer p.mutex.Unlock()
	switch {
	case !p.full():
		return 0
	case p.admin && !slices.ContainsFunc(p.slots, func(s *slot) bool { return s.regular }):
		return forTheReserved
	}
	return forATurn
}

func (p *Pool) full() bool {
	atLimit := p.limit > 0 && p.others+int64(len(p.slots)) >= p.limit
	return atLimit || time.Since(p.refused) < refusalLasts
}

func (p *Pool) open() (count int64) {
	for _, s := range p.slots {
		if s.conn != nil {
			count++
		}
	}
	return count
}

// reserved reports whether a connection may be the administrator's. Another account must keep what it has: it would not
// get in again.
func (p *Pool) reserved(s *slot) bool {
	if s.conn == nil || s.regular || s.private {
		return false
	}
	return p.admin && p.others+p.open() > p.limit
}

// releaseSoon closes an unused reserved connection. The next statement of the same use may still get it, and the longer
// a login takes, the more that is worth.
func (p *Pool) releaseSoon(s *slot) {
	const least, most = 5 * time.Millisecond, 100 * time.Millisecond
	if s.idle != nil {
		s.idle.Stop()
	}
	if !p.reserved(s) {
		return
	}
	s.idle = time.AfterFunc(min(max(s.loginTime()/2, least), most), safe.Guarded(func() {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		if len(s.turn) == 0 && p.reserved(s) {
			p.release(s)
		}
	}))
}

// release closes the reserved connection, and leaves it to others for longer than we have had it.
func (p *Pool) release(s *slot) {
	const factor, longest = 4, 12 * time.Second
	s.disconnect()
	p.restUntil = time.Now().Add(min(factor*time.Since(s.dialled), longest))
}

// leave takes a session from its slot, which may be nil.
func (p *Pool) leave(s *slot) {
	if s == nil {
		return
	}
	s.sessions--
	if s.sessions == 0 {
		s.disconnect()
		p.slots = slices.DeleteFunc(p.slots, func(other *slot) bool { return other == s })
	}
}

// toShare returns the slot on which a session disturbs least, or nil.
func (p *Pool) toShare() (best *slot) {
	for _, s := range p.slots {
		if !s.private && (best == nil || p.burden(s) < p.burden(best)) {
			best = s
		}
	}
	return best
}

func (p *Pool) burden(s *slot) int {
	switch {
	case s.conn == nil:
		return 4
	case p.reserved(s):
		return 3
	case len(s.turn) > 0:
		return 2
	case s.sampling:
		return 1
	}
	return 0
}

func (s *slot) loginTime() time.Duration { return s.opened.Sub(s.dialled) }

func (s *slot) disconnect() {
	if s.conn != nil {
		s.conn.Close()
	}
	s.conn, s.regular = nil, false
}
