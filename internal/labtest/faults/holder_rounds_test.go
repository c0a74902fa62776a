//go:build linux

package faults

import (
	"database/sql"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestAStallIsEndedByKeys(t *testing.T) {
	tier.OnRequest(t)
	for _, seed := range program.Seeds(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { playStandstill(t, drawStandstill(seed), time.Minute) })
	}
}

// The server names the holder in the first of these rounds, and in the second only its account tells it from the pool.
func TestOnlyTheHolderOfAKnownStallIsKilled(t *testing.T) {
	tier.Gate(t)
	tableLock := holding{name: "idle LOCK TABLES", takes: []string{"LOCK TABLES stock WRITE"}}
	for _, s := range []standstill{
		{holder: tableLock, middle: orderedSwap, account: poolAccount, server: hasInstruments},
		{holder: holding{name: "idle " + readLock, takes: []string{readLock}}, account: "backup", server: hasNothing},
	} {
		s.node, s.middleNode, s.innocentWork = writersNode, writersNode, "SELECT * FROM other"
		t.Run(s.holder.name, func(t *testing.T) {
			if !playStandstill(t, s, 3*time.Minute) {
				t.Error("writes are not back")
			}
		})
	}
}

func playStandstill(t *testing.T, s standstill, within time.Duration) (back bool) {
	t.Log(s)
	shop := s.openShop(t)
	shop.stall(s)
	p := &person{tb: t, console: shop.console(t, false)}
	defer p.logTrail()
	took, back := p.endStall(within, shop.writes)
	ended := shop.endedInnocents()
	if back && len(p.did) == 0 && len(ended) == 0 {
		tier.NoIncident(t, "the stall has ended by itself after %.0f s", took.Seconds())
	}
	t.Logf("the steps were %q; writes are back: %t, after %.0f s", p.did, back, took.Seconds())
	seconds := took.Seconds()
	if !back {
		seconds = math.Inf(1)
	}
	testkit.AtMost(t, "seconds until writes are back", seconds, 60)
	if len(ended) > 0 {
		t.Errorf("innocent sessions were ended: %q", ended)
	}
	for _, step := range p.did {
		if strings.HasPrefix(step, "Evict ") && !strings.Contains(step, shop.Node(s.node).Name) {
			t.Errorf("an innocent node was evicted: %s", step)
		}
	}
	return back
}

// stalledShop knows which of its sessions are innocent.
type stalledShop struct {
	shop
	t         *testing.T
	on        map[int]*clients // by node
	innocents []innocentSession
	written   atomic.Int64
}

type innocentSession struct {
	node     int
	id, role string
}

func (s standstill) openShop(t *testing.T) *stalledShop {
	var options []cluster.Option
	if s.server == hasInstruments {
		options = append(options, cluster.WithPerformanceSchema())
	}
	c := startShop(t, options...)
	setUp := []string{
		"INSERT INTO app.stock SELECT seq, 0 FROM app.seq_2_to_1000",
		"CREATE TABLE app.fresh LIKE app.stock", "INSERT INTO app.fresh SELECT * FROM app.stock",
	}
	for _, name := range []string{poolAccount, "batch", "backup", "deploy"} {
		setUp = append(setUp, fmt.Sprintf("GRANT ALL ON app.* TO %s IDENTIFIED BY '%[1]s'", name),
			"GRANT RELOAD ON *.* TO "+name)
	}
	if s.server != hasPlugin { // the README's grants have installed it
		setUp = append(setUp, "UNINSTALL SONAME 'metadata_lock_info'")
	}
	if s.server == mayLoadPlugin {
		setUp = append(setUp, "GRANT INSERT ON mysql.plugin TO galeratop")
	}
	must(t, c.Node(1).Exec(t.Context(), setUp...))
	shop := &stalledShop{shop: shop{Cluster: c}, t: t, on: map[int]*clients{}}
	for i, n := range c.Nodes() {
		n.DB().SetMaxIdleConns(0) // an idle session of root would be one more suspect
		shop.on[i+1] = newClients(t, n.Address, true)
	}
	return shop
}

// stall returns once the writers stand. The pool has sessions that have been idle for longer than the holder, for as
// long, and for less.
func (s *stalledShop) stall(draw standstill) {
	pool := func(statement string) {
		for range 3 {
			s.innocent(draw.node, "idle in the pool", statement)
		}
	}
	pool("SELECT v FROM stock WHERE id = 1")
	var writers []*sql.Conn
	for range 4 {
		writers = append(writers, s.innocent(writersNode, "a writer"))
	}
	time.Sleep(time.Second)
	s.innocent(draw.node, "idle in a transaction", "BEGIN", draw.innocentWork)
	time.Sleep(time.Second)
	pool("SELECT v FROM stock WHERE id = 2")
	s.hold(draw)
	pool("DO 1")
	time.Sleep(time.Second)
	middleEnded := make(<-chan error)
	if draw.middle.statements != nil {
		middleEnded = s.start(s.on[draw.middleNode].session("deploy"), draw.middle.statements...)
		time.Sleep(time.Second)
	}
	// The writers come last, or flow control would keep a schema change from reaching the holder.
	for i, conn := range writers {
		s.keepSending(conn, fmt.Sprint("UPDATE stock SET v = v + 1 WHERE id = ", i+1), &s.written)
	}
	pool("DO 1")
	for end := time.Now().Add(10 * time.Second); s.writes(2 * time.Second); {
		if time.Now().After(end) {
			tier.NoIncident(s.t, "the writers do not stand")
		}
	}
	select {
	case err := <-middleEnded:
		if draw.middleNode == draw.node || err != nil { // another node does not wait for the holder's
			tier.NoIncident(s.t, "%s does not wait for the holder; its error: %v", draw.middle.name, err)
		}
	default:
	}
}

func (s *stalledShop) hold(draw standstill) {
	h, on := draw.holder, s.on[draw.node]
	conn := on.session(draw.account, h.takes...)
	s.t.Logf("the holder is thread %s", s.threadOf(conn))
	for range h.peers {
		s.start(on.session(draw.account), h.work...)
	}
	if h.runs != "" {
		s.start(conn, h.runs)
	}
	if h.repeats != "" {
		s.keepSending(conn, h.repeats, new(atomic.Int64))
	}
}

func (s *stalledShop) threadOf(conn *sql.Conn) (id string) {
	must(s.t, conn.QueryRowContext(s.t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
	return id
}

func (s *stalledShop) innocent(node int, role string, statements ...string) *sql.Conn {
	conn := s.on[node].session(poolAccount)
	s.innocents = append(s.innocents, innocentSession{node, s.threadOf(conn), role})
	run(s.t, conn, statements...)
	return conn
}

// start sends statements without waiting for them.
func (s *stalledShop) start(conn *sql.Conn, statements ...string) <-chan error {
	ended := make(chan error, 1)
	s.on[writersNode].all.Go(func() { ended <- runAll(s.t.Context(), conn, statements) })
	return ended
}

// keepSending stays on its connection after an error, so that only a kill ends the session.
func (s *stalledShop) keepSending(conn *sql.Conn, statement string, served *atomic.Int64) {
	app, ctx := s.on[writersNode], s.t.Context()
	app.all.Go(func() {
		for ; ctx.Err() == nil; app.pause(50 * time.Millisecond) {
			if _, err := conn.ExecContext(ctx, statement); err == nil {
				served.Add(1)
			}
		}
	})
}

// writes watches for some time whether anything is written.
func (s *stalledShop) writes(over time.Duration) bool {
	before := s.written.Load()
	time.Sleep(over)
	return s.written.Load() > before
}

// endedInnocents asks the servers, since an evicted node refuses the statements of sessions that it still has.
func (s *stalledShop) endedInnocents() (ended []string) {
	const query = "SELECT GROUP_CONCAT(id) FROM information_schema.processlist WHERE command != 'Killed'"
	alive := map[int][]string{}
	for _, one := range s.innocents {
		if alive[one.node] == nil {
			alive[one.node] = strings.Split(actiontest.Scalar(s.t, s.Node(one.node), query), ",")
		}
		if !slices.Contains(alive[one.node], one.id) {
			ended = append(ended, fmt.Sprintf("thread %s on db%d, %s", one.id, one.node, one.role))
		}
	}
	return ended
}
