package pool

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/go-sql-driver/mysql"
)

// Dialer logs in to a server.
type Dialer interface {
	Login(context.Context) (Conn, error)
	// NoRoom reports whether a login has failed at a limit of connections.
	NoRoom(error) bool
}

// Session is one user of a pool. It is not safe for concurrent use.
type Session struct {
	pool              *Pool
	dialer            Dialer
	slot              *slot
	private, sampling bool
	took              time.Time // when it last got a connection
}

// NewSession does not connect yet.
func NewSession(cfg *mysql.Config, dialer Dialer) *Session {
	t, _ := cfg.Logger.(ticket)
	return &Session{pool: Of(cfg), dialer: dialer, sampling: t.sampling}
}

type urgentKey struct{}

// Urgent says whether a person waits for the statements of a context. The reserved connection makes no pause for those.
func Urgent(ctx context.Context, is bool) context.Context {
	return context.WithValue(ctx, urgentKey{}, is)
}

func isUrgent(ctx context.Context) bool {
	is, _ := ctx.Value(urgentKey{}).(bool)
	return is
}

// Take returns a connection for one statement. Unless it fails, Return must follow.
func (c *Session) Take(ctx context.Context) (Conn, error) {
	const retry = 50 * time.Millisecond
	if isUrgent(ctx) {
		c.pool.addUrgent(1)
		defer c.pool.addUrgent(-1)
	}
	var refusal error
	var giveUp time.Time
	for {
		conn, err := c.takeOnce(ctx)
		switch {
		case err == nil:
			return conn, nil
		case refusal != nil && ctx.Err() != nil:
			return nil, refusal
		case !c.dialer.NoRoom(err):
			return nil, err
		}
		patience := c.pool.noteRefusal()
		if refusal == nil {
			refusal, giveUp = err, time.Now().Add(patience)
		}
		if time.Now().After(giveUp) || !backoff.Sleep(ctx, retry/2+rand.N(retry)) { //nolint:gosec // no secret
			return nil, err
		}
	}
}

// noteRefusal returns for how long a login is worth repeating. Clients that are being refused occupy the reserved
// connection for a moment each, and a colleague's console for one use.
func (p *Pool) noteRefusal() time.Duration {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.refused = time.Now()
	if p.admin {
		return 15 * time.Second
	}
	return time.Second
}

func (c *Session) takeOnce(ctx context.Context) (Conn, error) {
	s := c.choose()
	if err := c.awaitTurn(ctx, s); err != nil {
		return nil, err
	}
	conn, err := c.connect(ctx, s)
	if err != nil {
		<-s.turn
	}
	c.took = time.Now()
	return conn, err
}

// awaitTurn gives way to urgent sessions a few times, but not for ever: the status has to be read during an action too.
func (c *Session) awaitTurn(ctx context.Context, s *slot) error {
	const mostTurns, nextStatement = 5, 2 * time.Millisecond
	for passed := 0; ; passed++ {
		select {
		case s.turn <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		if s.lastUrgent && !isUrgent(ctx) {
			time.Sleep(nextStatement) // its session is about to ask again
		}
		s.lastUrgent = isUrgent(ctx)
		if s.lastUrgent || passed == mostTurns || c.pool.addUrgent(0) == 0 {
			return nil
		}
		<-s.turn
	}
}

func (p *Pool) addUrgent(sessions int) (now int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.urgent += sessions
	return p.urgent
}

func (p *Pool) rests() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.urgent == 0 && time.Now().Before(p.restUntil)
}

func (c *Session) choose() *slot {
	p := c.pool
	p.mutex.Lock()
	defer p.mutex.Unlock()
	next := c.existingSlot()
	if next == nil {
		next = &slot{turn: make(chan struct{}, 1), sampling: c.sampling}
		p.slots = append(p.slots, next)
	}
	next.sessions++
	p.leave(c.slot)
	c.slot, next.private = next, c.private
	return next
}

// existingSlot returns nil if the session needs a new one.
func (c *Session) existingSlot() *slot {
	p, own := c.pool, c.slot
	alone := own != nil && own.sessions == 1
	switch {
	case alone && (own.conn != nil || c.private):
		return own
	case c.private:
		return nil
	case p.full():
		return p.toShare()
	case alone:
		return own
	case c.sampling:
		return lists.Find(p.slots, func(s *slot) bool { return s.sampling && len(s.turn) == 0 })
	}
	return nil
}

// connect returns the connection of a slot whose turn the session has.
func (c *Session) connect(ctx context.Context, s *slot) (Conn, error) {
	const longestUse = 500 * time.Millisecond // besides the time of one more login
	p := c.pool
	p.mutex.Lock()
	if p.urgent == 0 && p.reserved(s) && time.Since(s.opened) > longestUse+s.loginTime() {
		p.release(s)
	}
	conn := s.conn
	p.mutex.Unlock()
	if conn != nil {
		return conn, nil
	}
	for p.rests() {
		if !backoff.Sleep(ctx, 10*time.Millisecond) {
			return nil, ctx.Err()
		}
	}
	dialled := time.Now()
	conn, err := c.dialer.Login(ctx)
	if err != nil {
		return nil, err
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	s.conn, s.dialled, s.opened = conn, dialled, time.Now()
	return conn, nil
}

// Return ends the turn that Take has begun.
func (c *Session) Return(broken bool) {
	c.pool.mutex.Lock()
	defer c.pool.mutex.Unlock()
	if broken {
		c.slot.disconnect()
	}
	<-c.slot.turn
	c.pool.releaseSoon(c.slot)
}

// SetPrivate says whether the session relies on the state of its connection, which is then neither shared nor released.
func (c *Session) SetPrivate(private bool) { c.private = private }

// Full reports whether the server has no room for another connection.
func (c *Session) Full() bool { return c.pool.Full() }

// SetLimit takes the server's max_connections.
func (c *Session) SetLimit(limit int64) {
	c.pool.mutex.Lock()
	defer c.pool.mutex.Unlock()
	c.pool.limit = limit
}

// SetAdmin says that the account may use the reserved connection.
func (c *Session) SetAdmin() {
	c.pool.mutex.Lock()
	defer c.pool.mutex.Unlock()
	c.pool.admin = true
	c.pool.releaseSoon(c.slot)
}

// Observe takes Threads_connected from the session's last statement, and reports whether that is above the limit.
func (c *Session) Observe(connected int64) (over bool) {
	p := c.pool
	p.mutex.Lock()
	defer p.mutex.Unlock()
	over = p.limit > 0 && connected > p.limit
	p.others = connected - 1
	for _, s := range p.slots {
		if s.conn == nil || s.opened.After(c.took) {
			continue
		}
		s.regular = s.regular || !over
		if s != c.slot {
			p.others--
		}
	}
	for _, s := range p.slots {
		p.releaseSoon(s)
	}
	return over
}

// Close closes the connection, unless other sessions use it.
func (c *Session) Close() {
	c.pool.mutex.Lock()
	defer c.pool.mutex.Unlock()
	c.pool.leave(c.slot)
	c.slot = nil
}
