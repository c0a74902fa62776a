package collector

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

var deadlockSetup = []string{
	"CREATE DATABASE app", "CREATE USER app@'%' IDENTIFIED BY 'app'", "GRANT ALL ON app.* TO app@'%'",
	"CREATE TABLE app.t (id INT PRIMARY KEY, v INT)", "CREATE TABLE app.u LIKE app.t",
	"INSERT INTO app.t VALUES (1, 0)", "INSERT INTO app.u VALUES (1, 0)",
}

// keepDeadlocking has two clients lock two tables in opposite order, about once a second.
func keepDeadlocking(a *application) {
	const first, second = "UPDATE t SET v = v + 1 WHERE id = 1", "UPDATE u SET v = v + 1 WHERE id = 1"
	one, other := a.hold(appUser), a.hold(appUser)
	a.repeat(func() {
		for _, statement := range []string{"BEGIN", first} {
			_, _ = one.ExecContext(a.ctx, statement)
		}
		for _, statement := range []string{"BEGIN", second} {
			_, _ = other.ExecContext(a.ctx, statement)
		}
		done := make(chan struct{})
		go func() {
			defer close(done)
			_, _ = one.ExecContext(a.ctx, second)
			_, _ = one.ExecContext(a.ctx, "COMMIT")
		}()
		_, _ = other.ExecContext(a.ctx, first)
		_, _ = other.ExecContext(a.ctx, "COMMIT")
		<-done
		time.Sleep(600 * time.Millisecond)
	})
}

// namesDeadlock reports whether the verdict and the node's reading have both sides of keepDeadlocking.
func namesDeadlock(s *model.Snapshot) bool {
	f := finding(s, "deadlocks")
	if f == nil || f.Level != model.LevelWarning || len(f.Nodes) != 1 || finding(s, "conflicts") != nil {
		return false
	}
	seen := s.Node(f.Nodes[0]).Deadlocks().Seen
	if len(seen) != 1 || len(seen[0].Parties) != 2 {
		return false
	}
	a, b := seen[0].Parties[0], seen[0].Parties[1]
	return a.Object() == "app.t (PRIMARY)" && b.Object() == "app.u (PRIMARY)" && a.User == "app" && a.Victim != b.Victim &&
		strings.Contains(f.Title, a.Normal) && strings.Contains(f.Title, b.Normal)
}

// newsOf follows the log of one node, whichever is asked for.
func newsOf(n *cluster.Node) func(context.Context, *model.Node) (source.LogNews, error) {
	return func(context.Context, *model.Node) (source.LogNews, error) {
		read := 0
		return func(context.Context) (string, *time.Location, error) {
			text := n.Log()[read:]
			read += len(text)
			return text, time.Local, nil
		}, nil
	}
}

func TestDeadlocksAndConflictsAreToldApart(t *testing.T) {
	tier.Nightly(t, tier.On118)
	t.Parallel()
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema())
	must(t, c.Node(1).Exec(timeoutContext(t, time.Minute), deadlockSetup...))
	console := func(t *testing.T) *watcher {
		t.Helper()
		return watch(t, Options{Seeds: c.Addresses(), Driver: credentials("mon"), Interval: 500 * time.Millisecond})
	}
	conflicts := func(t *testing.T, counted func(*model.Node) bool) {
		t.Helper()
		console(t).within(60, "conflicts", func(s *model.Snapshot) bool {
			n := named(s, "db1")
			return finding(s, "conflicts") != nil && finding(s, "deadlocks") == nil && n.Deadlocks() != nil &&
				len(n.Deadlocks().Seen) == 0 && counted(n) && len(n.Suspects()) > 0
		})
	}
	const write = "UPDATE t SET v = v + 1 WHERE id = 1"
	t.Run("brute-force aborts", func(t *testing.T) {
		loser, winner := startApplication(t, c.Node(1)), startApplication(t, c.Node(2))
		holder := loser.hold(appUser)
		loser.keep(holder, "BEGIN", write, "UPDATE u SET v = SLEEP(1)", "ROLLBACK")
		winner.keep(winner.hold(appUser), write)
		conflicts(t, func(n *model.Node) bool { return n.Rates.BFAborts.V > 0 && n.Rates.CertFailures.V == 0 })

		must(t, c.Node(1).Exec(t.Context(), "SET GLOBAL wsrep_log_conflicts = ON"))
		sources := []source.Source{source.Aborts(newsOf(c.Node(1)))}
		w := watch(t, Options{Seeds: c.Addresses(), Driver: credentials("mon"), Sources: sources})
		w.within(60, "the statements of both", func(s *model.Snapshot) bool {
			n := named(s, "db1")
			return n != nil && n.Aborts != nil && slices.ContainsFunc(n.Aborts.Seen, func(a model.Abort) bool {
				return a.Winner == sqltext.Normalise(write) && a.Victim == sqltext.Normalise("UPDATE u SET v = SLEEP(1)")
			})
		})
	})
	t.Run("certification failures", func(t *testing.T) {
		// The applier of db1 waits for a local lock on another table, so db1 certifies against a write that it has not applied.
		a, b := startApplication(t, c.Node(1)), startApplication(t, c.Node(2))
		blocker, loser, winner := a.hold(rootUser), a.hold(appUser), b.hold(appUser)
		a.repeat(func() {
			_, _ = blocker.ExecContext(a.ctx, "LOCK TABLES u WRITE")
			for _, statement := range []string{"BEGIN", "UPDATE u SET v = v + 1", write, "COMMIT"} {
				_, _ = winner.ExecContext(a.ctx, statement)
			}
			unlocked := make(chan struct{})
			time.AfterFunc(100*time.Millisecond, func() {
				defer close(unlocked)
				_, _ = blocker.ExecContext(a.ctx, "UNLOCK TABLES")
			})
			for _, statement := range []string{"BEGIN", write, "COMMIT"} {
				_, _ = loser.ExecContext(a.ctx, statement)
			}
			<-unlocked
		})
		conflicts(t, func(n *model.Node) bool { return n.Rates.CertFailures.V > 0 })
	})
	t.Run("deadlocks", func(t *testing.T) {
		warm := console(t)
		warm.within(60, "a calm cluster", func(s *model.Snapshot) bool { return synced(2)(s) && !s.Pending })
		keepDeadlocking(startApplication(t, c.Node(1)))
		checkLate(t, []*watcher{console(t)}, namesDeadlock)
		warm.within(60, "deadlocks", namesDeadlock)
	})
}

func TestDeadlocksOnAMySQLServer(t *testing.T) {
	tier.Nightly(t, tier.OnMySQL57, tier.OnMySQL80, tier.OnMySQL84)
	t.Parallel()
	n := cluster.StartMySQL(t, 1)[0]
	must(t, n.Exec(t.Context(), deadlockSetup...))
	keepDeadlocking(startApplication(t, n))
	w := watch(t, Options{Seeds: []string{n.Address}, Driver: credentials("mon"), Interval: 500 * time.Millisecond})
	checkLate(t, []*watcher{w}, namesDeadlock)
}
