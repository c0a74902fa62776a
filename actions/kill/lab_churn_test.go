package kill

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
	"github.com/go-sql-driver/mysql"
)

// Clients of each kind per node.
const (
	churners   = 80
	victims    = 60
	bystanders = 30
)

// churn is the test's workload: short-lived clients, victims that may be selected and killed, and look-alike bystanders
// that are never selected.
type churn struct {
	t       *testing.T
	ctx     context.Context
	group   sync.WaitGroup
	victims map[string]*victim // by the mark in their statement

	connections atomic.Int64 // short ones
	reused      atomic.Int64 // of those, with a reused ID
	innocent    atomic.Int64 // clients killed without being selected
	ended       atomic.Int64 // clients killed after being selected
	ids         sync.Map
}

// victim is a client whose statements never end.
type victim struct {
	round  atomic.Int64 // of its current statement
	chosen atomic.Int64 // the round in which it was chosen
}

func markerOf(node string, i int) string { return fmt.Sprintf("victim %s %d", node, i) }

func startChurn(t *testing.T, c *cluster.Cluster) *churn {
	ctx, cancel := context.WithCancel(t.Context())
	ch := &churn{t: t, ctx: ctx, victims: make(map[string]*victim)}
	for _, n := range c.Nodes() {
		for i := range victims {
			v := &victim{}
			ch.victims[markerOf(n.Name, i)] = v
			ch.group.Go(func() { ch.runSleeper(n.Address, markerOf(n.Name, i), v) })
		}
		for i := range bystanders {
			ch.group.Go(func() { ch.runSleeper(n.Address, fmt.Sprintf("bystander %d", i), nil) })
		}
		for range churners {
			ch.group.Go(func() { ch.runShortConnections(n) })
		}
	}
	t.Cleanup(func() {
		cancel()
		ch.group.Wait()
	})
	return ch
}

func open(ctx context.Context, address string) (driver.Conn, error) {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.Logger = "tcp", address, "shop", "shop", &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, err
	}
	return connector.Connect(ctx)
}

// query runs a statement that returns one number.
func query(ctx context.Context, conn driver.Conn, query string) (int64, error) {
	rows, err := conn.(driver.QueryerContext).QueryContext(ctx, query, nil)
	if err != nil {
		return 0, err
	}
	defer func() { _ = rows.Close() }()
	row := make([]driver.Value, 1)
	if err := rows.Next(row); err != nil {
		return 0, err
	}
	var n sql.NullInt64
	err = n.Scan(row[0])
	if next := rows.Next(row); err == nil && !errors.Is(next, io.EOF) {
		err = next
	}
	return n.Int64, err
}

// runSleeper runs long statements in a loop and counts how they end. An interrupted SLEEP may return 1 instead of an
// error.
func (ch *churn) runSleeper(address, mark string, v *victim) {
	var conn driver.Conn
	for round := int64(1); ch.ctx.Err() == nil; round++ {
		if conn == nil {
			var err error
			if conn, err = open(ch.ctx, address); err != nil {
				ch.hit(err)
				return
			}
		}
		if v != nil {
			v.round.Store(round)
		}
		_, err := query(ch.ctx, conn, fmt.Sprintf("SELECT SLEEP(3600) /* %s round %d */", mark, round))
		if ch.ctx.Err() != nil {
			break
		}
		if v == nil || v.chosen.Load() != round {
			ch.hit(err)
			return
		}
		ch.ended.Add(1)
		if !interrupted(err) || conn.(driver.Pinger).Ping(ch.ctx) != nil {
			_ = conn.Close()
			conn = nil
		}
	}
	if conn != nil {
		_ = conn.Close()
	}
}

// hit counts a client that was killed without being selected.
func (ch *churn) hit(err error) {
	if ch.ctx.Err() == nil {
		ch.innocent.Add(1)
		ch.t.Logf("a client that nobody chose was hit: %v", err)
	}
}

// runShortConnections connects and disconnects in a loop.
func (ch *churn) runShortConnections(n *cluster.Node) {
	for ch.ctx.Err() == nil {
		conn, err := open(ch.ctx, n.Address)
		if err != nil {
			ch.hit(err)
			return
		}
		id, err := query(ch.ctx, conn, "SELECT CONNECTION_ID()")
		if err == nil {
			_, err = query(ch.ctx, conn, "SELECT SLEEP(0.5)")
		}
		_ = conn.Close()
		if err != nil {
			ch.hit(err)
			continue
		}
		ch.connections.Add(1)
		if _, before := ch.ids.LoadOrStore(fmt.Sprint(n.Name, id), true); before {
			ch.reused.Add(1)
		}
	}
}

// choose selects a limited number of the victims in the snapshot.
func (ch *churn) choose(s *model.Snapshot, most int) (keys []threads.ThreadKey) {
	for _, t := range threads.Threads(s) {
		var node string
		var i int
		var round int64
		if n, _ := fmt.Sscanf(t.Query, "SELECT SLEEP(3600) /* victim %s %d round %d */", &node, &i, &round); n < 3 {
			continue
		}
		v := ch.victims[markerOf(node, i)]
		if len(keys) < most && v.round.Load() == round && v.chosen.Load() != round {
			v.chosen.Store(round)
			keys = append(keys, t.Key())
		}
	}
	return keys
}

// nobodyElse kills thousands of threads through the console's code path while clients come and go, and counts on the
// client side who was hit.
//
// MariaDB's thread IDs count up to 2^32-1 and then continue in the largest gap between the IDs in use
// (recalculate_thread_id_range), so IDs are reused, but never while in use. If this process can write to the server's
// memory, it keeps moving the counter near its end, so that short connections get reused IDs.
func nobodyElse(t *testing.T, c *cluster.Cluster) {
	want := int64(400)
	if os.Getenv("GALERATOP_LAB") == "long" {
		want = 10_000
	}
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	ch := startChurn(t, c)
	begin := time.Now()
	wrapThreadIDs(t, ch, c)
	var ordered, stages int64
	count := make(map[actions.Stage]int64)
	for kind := Query; ch.ended.Load() < want && ch.innocent.Load() == 0; kind = 1 - kind {
		var keys []threads.ThreadKey
		tick := console.Latest().Tick
		console.Until("victims", func(s *model.Snapshot) bool {
			if s.Tick == tick {
				return false
			}
			keys = ch.choose(s, 3*victims)
			return len(keys) > 0
		})
		ordered += killAll(t, console, kind, keys, count)
		stages++
	}
	took := time.Since(begin)
	console.Until("the last ones have noticed", func(*model.Snapshot) bool { return ch.ended.Load() == count[actions.Done] || ch.innocent.Load() > 0 })
	t.Logf("%d kills in %d runs in %s, %d clients ended, %d innocent; %d short connections meanwhile, %d with an id that was used before",
		ordered, stages, took.Round(time.Second), ch.ended.Load(), ch.innocent.Load(), ch.connections.Load(), ch.reused.Load())
	if ch.innocent.Load() != 0 || count[actions.Done] != ordered {
		t.Errorf("of %d kills %v", ordered, count)
	}
}

// killAll kills the threads in one concurrent run per node, and counts the steps by result.
func killAll(t *testing.T, console *actiontest.Console, kind Kind, keys []threads.ThreadKey, count map[actions.Stage]int64) (ordered int64) {
	byNode := make(map[string][]threads.ThreadKey)
	for _, k := range keys {
		byNode[k.Node] = append(byNode[k.Node], k)
	}
	runs := make(map[*actions.Run]*actions.Plan)
	for _, some := range byNode {
		p := plan(console, kind, some...)
		runs[console.Start(t.Context(), p)] = p
	}
	for run, p := range runs {
		ordered += int64(len(p.Steps))
		for i, s := range run.Result().Steps {
			count[s.Stage]++
			if s.Stage != actions.Done {
				t.Logf("%s: %s: %s", p.Steps[i].Text, s.Stage, s.Text)
			}
		}
	}
	return ordered
}
