package kill

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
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
	innocent    atomic.Int64 // clients killed without being selected
	ended       atomic.Int64 // clients killed after being selected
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

// query runs a statement that returns one value, and reads it to its end.
func query(ctx context.Context, conn driver.Conn, query string) error {
	rows, err := conn.(driver.QueryerContext).QueryContext(ctx, query, nil)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for row := make([]driver.Value, 1); err == nil; {
		err = rows.Next(row)
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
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
		err := query(ch.ctx, conn, fmt.Sprintf("SELECT SLEEP(3600) /* %s round %d */", mark, round))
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
		err = query(ch.ctx, conn, "SELECT SLEEP(0.5)")
		_ = conn.Close()
		if err != nil {
			ch.hit(err)
			continue
		}
		ch.connections.Add(1)
	}
}

// choose selects the victims in the snapshot that are not selected yet.
func (ch *churn) choose(s *model.Snapshot) map[threads.ThreadKey]*victim {
	chosen := map[threads.ThreadKey]*victim{}
	for _, t := range threads.Threads(s) {
		var node string
		var i int
		var round int64
		if n, _ := fmt.Sscanf(t.Query, "SELECT SLEEP(3600) /* victim %s %d round %d */", &node, &i, &round); n < 3 {
			continue
		}
		if v := ch.victims[markerOf(node, i)]; v.round.Load() == round && v.chosen.Load() != round {
			v.chosen.Store(round)
			chosen[t.Key()] = v
		}
	}
	return chosen
}

// nobodyElse kills thousands of threads through the console's code path while clients come and go, and counts on the
// client side who was hit.
func nobodyElse(t *testing.T, c *cluster.Cluster) {
	want := int64(400)
	if tier.InRounds() {
		want = 10_000
	}
	console := actiontest.LabConsole(t, c, "ops", actions.Session{})
	ch := startChurn(t, c)
	var killed, missed int64
	for run := 0; killed < want && missed < want && ch.innocent.Load() == 0; run++ {
		kind := []Kind{Query, Connection}[run%2]
		var chosen map[threads.ThreadKey]*victim
		tick := console.Latest().Tick
		console.Until("victims", func(s *model.Snapshot) bool {
			if s.Tick != tick {
				chosen = ch.choose(s)
			}
			return len(chosen) > 0
		})
		done := killAll(t, console, kind, chosen)
		killed, missed = killed+done, missed+int64(len(chosen))-done
	}
	console.Until("the last ones have noticed", func(*model.Snapshot) bool { return ch.ended.Load() >= killed })
	t.Logf("%d kills done and %d not, beside %d short connections", killed, missed, ch.connections.Load())
	if ch.innocent.Load() != 0 || ch.ended.Load() != killed || killed < want {
		t.Errorf("want at least %d kills that end their victims only, got %d that ended %d victims and %d others",
			want, killed, ch.ended.Load(), ch.innocent.Load())
	}
}

// killAll kills the victims in one concurrent run per node, and returns how many kills are reported as done. A busy
// server's list has no query IDs, so the kill of a very young statement can be refused. Its victim must then live on.
func killAll(t *testing.T, console *actiontest.Console, kind Kind, chosen map[threads.ThreadKey]*victim) (done int64) {
	byNode := make(map[string][]threads.ThreadKey)
	for key := range chosen {
		byNode[key.Node] = append(byNode[key.Node], key)
	}
	runs := make(map[*actions.Run][]threads.ThreadKey)
	for _, keys := range byNode {
		runs[console.Start(t.Context(), plan(console, kind, keys...))] = keys
	}
	unkilled := maps.Clone(chosen)
	for run, keys := range runs {
		for i, s := range run.Result().Steps {
			step := &run.Plan.Steps[i]
			if s.Stage != actions.Done {
				t.Logf("%s: %s: %s", step.Text, s.Stage, s.Text)
				continue
			}
			delete(unkilled, keys[step.Target])
			done++
		}
	}
	for _, v := range unkilled {
		v.chosen.Store(0) // from now on, its end counts as an innocent one
	}
	return done
}
