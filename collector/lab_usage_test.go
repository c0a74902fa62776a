package collector

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

func TestUsageFollowsTheLoadOfARealNode(t *testing.T) {
	tier.Nightly(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 1, cluster.WithPerformanceSchema(), cluster.WithOption("innodb_flush_log_at_trx_commit", "1"))
	usageFollowsTheLoad(t, c.Node(1), "SET GLOBAL userstat = ON")
}

func TestUsageFollowsTheLoadOfMySQL(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80, tier.OnMySQL84)
	t.Parallel()
	usageFollowsTheLoad(t, cluster.StartMySQL(t, 1)[0],
		"UPDATE performance_schema.setup_consumers SET ENABLED = 'YES' WHERE NAME = 'events_statements_cpu'")
}

// usedServer is a server with a table of usedRows rows, and a collector that shows its usage.
type usedServer struct {
	*cluster.Node
	w *watcher
}

const usedRows = 1 << 14

// until repeats statements, once a tick, until the usage is as expected.
func (s *usedServer) until(t *testing.T, expected func(*model.Usage) bool, statements ...string) {
	t.Helper()
	var u *model.Usage
	for range 30 {
		must(t, s.Exec(t.Context(), statements...))
		if u = s.w.next().Nodes[0].Usage(); expected(u) {
			return
		}
	}
	t.Fatalf("the usage stays at %+v", u)
}

func usageFollowsTheLoad(t *testing.T, n *cluster.Node, countCPU string) {
	must(t, n.Exec(t.Context(), "CREATE DATABASE used", "CREATE TABLE used.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)",
		"INSERT INTO used.t (v) VALUES (0)"))
	for rows := 1; rows < usedRows; rows *= 2 {
		must(t, n.Exec(t.Context(), "INSERT INTO used.t (v) SELECT v FROM used.t"))
	}
	s := &usedServer{n, watch(t, Options{Seeds: []string{n.Address}, Driver: credentials("mon"), Interval: time.Second / 2})}
	const scan = "SELECT SUM(v) FROM used.t"
	// MySQL 5.7 tells neither memory, checkpoint nor processor time. It counts the rows of temporary tables on disk as
	// changed, and the process list is one.
	old := n.MySQLSeries() == "5.7"
	unchanged := func(u *model.Usage) bool { return u.RowsChanged == model.R(0) || (old && u.RowsChanged.V < 50) }
	t.Run("what trends need comes unasked", func(t *testing.T) {
		s.until(t, func(u *model.Usage) bool {
			return u.History.Known && u.PoolBytes.V > 1<<20 && u.PoolMisses.Known &&
				(old || (u.Memory.V > 1<<20 && u.Checkpoint.Known))
		})
	})
	s.w.Demand(model.SubjectUsage)
	t.Run("idle", func(t *testing.T) {
		s.until(t, func(u *model.Usage) bool {
			return unchanged(u) && u.RowsRead.Known && u.RowsRead.V < 100 && u.IOWait.Known && !u.CPU.Known
		})
	})
	t.Run("a scan", func(t *testing.T) {
		s.until(t, func(u *model.Usage) bool {
			return u.RowsScanned.V > usedRows/4 && u.RowsRead.V >= u.RowsScanned.V && unchanged(u) &&
				(old || u.CPU.V > 0) && u.CPU.V < 4
		}, countCPU, scan)
	})
	t.Run("writes", func(t *testing.T) {
		s.until(t, func(u *model.Usage) bool {
			return u.RowsChanged.V > 250 && u.RowsScanned.V < usedRows/4 && u.RedoBytes.V > 1000 && u.PoolDirty.V > 0
		}, "UPDATE used.t SET v = v + 1 WHERE id <= 2000")
	})
	t.Run("a long snapshot", s.holdsBackPurge)
	t.Run("FLUSH STATUS", func(t *testing.T) {
		s.until(t, func(u *model.Usage) bool { return u.Span == 0 && !u.RowsRead.Known && u.PoolBytes.Known },
			"FLUSH /*M!110500 GLOBAL */ STATUS")
	})
	t.Run("an account without privileges", s.toldToAnybody)
}

func (s *usedServer) holdsBackPurge(t *testing.T) {
	conn, err := s.DB().Conn(t.Context())
	must(t, err)
	defer func() { _, _ = conn.ExecContext(context.WithoutCancel(t.Context()), "ROLLBACK"); _ = conn.Close() }()
	_, err = conn.ExecContext(t.Context(), "START TRANSACTION WITH CONSISTENT SNAPSHOT")
	must(t, err)
	updates := make([]string, 30)
	for i := range updates {
		updates[i] = fmt.Sprintf("UPDATE used.t SET v = v + 1 WHERE id <= %d", i+1)
	}
	before := s.w.newest().Nodes[0].Usage().History.V
	s.until(t, func(u *model.Usage) bool { return u.History.V >= before+90 }, updates...)
}

func (s *usedServer) toldToAnybody(t *testing.T) {
	must(t, s.Exec(t.Context(), "CREATE USER bare@'%' IDENTIFIED BY 'bare'"))
	bare := &usedServer{s.Node, watch(t, Options{Seeds: []string{s.Address}, Driver: credentials("bare"), Interval: time.Second / 2})}
	bare.w.Demand(model.SubjectUsage)
	for range 5 {
		bare.w.next()
	}
	bare.until(t, func(u *model.Usage) bool { return u.RowsRead.Known && !u.IOWait.Known && u.Error == "" })
}
