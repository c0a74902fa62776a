package pool

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"
)

const limit = 10

var errFull = errors.New("too many connections")

// server has one connection above its limit.
type server struct {
	connected atomic.Int64
	pools     Set
}

func (s *server) Login(context.Context) (Conn, error) {
	if s.connected.Add(1) > limit+1 {
		s.Close()
		return nil, errFull
	}
	return &struct{ *server }{s}, nil
}

func (s *server) Close()                { s.connected.Add(-1) }
func (s *server) NoRoom(err error) bool { return errors.Is(err, errFull) }

func with(clients int64) *server {
	s := &server{}
	s.connected.Store(clients)
	return s
}

// session has read the status once.
func (s *server) session(t *testing.T) *Session {
	t.Helper()
	cfg := mysql.NewConfig()
	s.pools.Attach(cfg, "db1")
	c := NewSession(cfg, s)
	t.Cleanup(c.Close)
	use(t.Context(), t, c)
	c.SetLimit(limit)
	c.Observe(s.connected.Load())
	return c
}

const statementTime = 20 * time.Millisecond

func use(ctx context.Context, t *testing.T, c *Session) Conn {
	t.Helper()
	conn, err := c.Take(ctx)
	if err != nil {
		t.Error(err)
		return nil
	}
	time.Sleep(statementTime)
	c.Return(false)
	return conn
}

func TestSessionsShareAConnectionOnlyWhileTheServerIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := with(limit - 1)
		a, b := s.session(t), s.session(t)
		if use(t.Context(), t, a) != use(t.Context(), t, b) || s.connected.Load() != limit {
			t.Errorf("%d are connected", s.connected.Load())
		}
		a.Observe(s.connected.Add(-5))
		if use(t.Context(), t, a) == use(t.Context(), t, b) {
			t.Error("they share although there is room")
		}
	})
}

func TestOnlyTheReservedConnectionIsGivenUp(t *testing.T) {
	for name, c := range map[string]struct {
		before, later int64 // clients that log in
		admin, kept   bool
	}{
		"the reserved one":                    {limit, 0, true, false},
		"root has come after us":              {limit - 1, 1, true, true},
		"an account that would be locked out": {limit, 0, false, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := with(c.before)
			ours := s.session(t)
			if c.admin {
				ours.SetAdmin()
			}
			ours.Observe(s.connected.Add(c.later))
			time.Sleep(time.Second)
			if kept := s.connected.Load() > limit; kept != c.kept {
				t.Errorf("%s: kept: %v", name, kept)
			}
		})
	}
}

func TestBusySessionsLeaveTheReservedConnectionFreeMostOfTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := with(limit)
		action, sessions := s.session(t), []*Session{s.session(t), s.session(t), s.session(t)}
		action.SetAdmin()
		var all sync.WaitGroup
		end := time.Now().Add(time.Minute)
		for _, c := range sessions {
			all.Go(func() {
				for time.Now().Before(end) {
					use(t.Context(), t, c)
				}
			})
		}
		free := 0
		for range 100 {
			time.Sleep(313 * time.Millisecond)
			free += int(limit + 1 - s.connected.Load())
		}
		began := time.Now()
		for range 10 {
			use(Urgent(t.Context(), true), t, action)
		}
		if took := time.Since(began); free < 70 || took > 20*statementTime {
			t.Errorf("root got in %d of 100 times, and an action took %v", free, took)
		}
		all.Wait()
	})
}

func TestAConnectionWithStateIsNotShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := with(limit - 1)
		a, b := s.session(t), s.session(t)
		b.SetPrivate(true)
		own := use(t.Context(), t, b)
		if use(t.Context(), t, a) == own || use(t.Context(), t, s.session(t)) == own {
			t.Error("another session has got it")
		}
	})
}
