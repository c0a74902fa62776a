package collector

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// TestAHealthyLinkRaisesNothing keeps a replica busy and restarts both servers repeatedly. Warnings are allowed only
// while a server is down.
func TestAHealthyLinkRaisesNothing(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	for name, pair := range map[string]func(*testing.T) (source, replica *cluster.Node){"MariaDB": mariadbPair, "MySQL": freshMySQLPair, "into a cluster": clusterPair} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := timeoutContext(t, time.Duration(rounds(4, 20))*time.Minute)
			source, replica := pair(t)
			must(t, source.Exec(ctx, "CREATE DATABASE busy", "CREATE TABLE busy.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)"))
			load, stop := context.WithCancel(ctx)
			written := make(chan int, 1)
			go func() { written <- keepWriting(load, source, replica) }()
			calm := &alarmWatcher{watcher: watch(t, Options{Seeds: []string{source.Address, replica.Address}, Driver: credentials("mon"), Interval: 500 * time.Millisecond})}
			calm.settle("the start")
			for round := range rounds(6, 42) {
				if round%20 == 19 {
					t.Logf("%s: round %d", time.Now().Format(time.TimeOnly), round+1)
				}
				switch round % 7 {
				case 0:
					calm.during("a big transaction", source.Exec(ctx, "INSERT INTO busy.t (v) SELECT a.id FROM busy.t a LIMIT 20000"))
				case 1:
					calm.during("a restart of the replica", restart(ctx, replica))
				case 2:
					calm.during("new binary logs", errors.Join(source.Exec(ctx, "FLUSH BINARY LOGS"), replica.Exec(ctx, "FLUSH BINARY LOGS")))
				case 3:
					calm.during("a restart of the source", restart(ctx, source))
				case 4:
					calm.during("a schema change", source.Exec(ctx, fmt.Sprintf("ALTER TABLE busy.t ADD COLUMN c%d INT", round)))
				case 5:
					if name != "into a cluster" { // a crashed member's link really breaks: its peers have what it forgot
						replica.Crash()
					}
					calm.during("a crash or restart of the replica", restart(ctx, replica))
				case 6:
					calm.during("a restart of the link", replica.Exec(ctx, "STOP REPLICA", "START REPLICA"))
				}
				if round%3 == 0 {
					late := watch(t, Options{Seeds: []string{replica.Address}, Driver: credentials("mon"), Interval: 500 * time.Millisecond})
					for range 3 {
						calm.check(late.next(), fmt.Sprintf("a console begun in round %d", round))
					}
					late.stop()
				}
			}
			stop()
			t.Logf("%d rounds, %d snapshots, %d writes", rounds(6, 42), calm.seen, <-written)
		})
	}
}

// alarmWatcher is a watcher that fails on false alarms.
type alarmWatcher struct {
	*watcher
	seen, up int // snapshots in total, and in a row with all servers up
}

// outageRules may fire while a server is down, and just after.
const outageRules = " silent link-lost replica-silent source-stalled source-silent " +
	"link-broken link-connecting replica-unreached source-unreached no-answer "

// during checks the snapshots after a disruption until the servers have recovered.
func (c *alarmWatcher) during(what string, err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("%s: %v", what, err)
	}
	c.settle(what)
}

func (c *alarmWatcher) settle(what string) {
	c.t.Helper()
	from := c.seen
	for c.up < 5 || c.seen < from+4 {
		if c.check(c.next(), what); c.seen > from+60 {
			c.t.Fatalf("%s: not as before after a minute\n%s%s", what, describeNodes(c.last), findings(c.last))
		}
	}
}

func (c *alarmWatcher) check(s *model.Snapshot, what string) {
	c.t.Helper()
	c.seen++
	c.up++
	for _, n := range s.Nodes {
		if !n.Up() || n.Status().Uptime.V < 3 || n.InGroup() && !n.Synced() {
			c.up = 0
		}
	}
	for i := range s.Findings {
		f := &s.Findings[i]
		if f.Rule == "flapping" { // true of a member that is restarted all the time
			continue
		}
		if f.Level > model.LevelNotice && (c.up > 3 || !strings.Contains(outageRules, " "+f.Rule+" ")) {
			c.t.Errorf("%s, %d refreshes after all servers answer: %s: %s\n%+v", what, c.up, f.Rule, f.Title, f.Evidence)
		}
	}
}

func restart(ctx context.Context, n *cluster.Node) error {
	return errors.Join(n.Stop(ctx), n.Launch(ctx), n.WaitFor(ctx, "the first answer", []string{"Uptime"}, func(got map[string]string) bool { return len(got) > 0 }))
}

// keepWriting writes until the context ends and returns the count. On a busy machine it waits for the replica, whose
// lag would be a real finding.
func keepWriting(ctx context.Context, n, replica *cluster.Node) (done int) {
	newest := func(n *cluster.Node) (id int) {
		_ = n.DB().QueryRowContext(ctx, "SELECT MAX(id) FROM busy.t").Scan(&id)
		return id
	}
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if done%50 == 49 && newest(replica) < newest(n)-1000 {
			continue
		}
		if err := n.Exec(ctx, "INSERT INTO busy.t (v) VALUES (1), (2), (3)", "UPDATE busy.t SET v = v + 1 ORDER BY id DESC LIMIT 2"); err == nil {
			done++
		}
	}
	return done
}

// mariadbPair starts a standalone source and a GTID replica.
func mariadbPair(t *testing.T) (source, replica *cluster.Node) {
	t.Helper()
	ctx := timeoutContext(t, 5*time.Minute)
	c := cluster.Start(t, 1, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"), cluster.WithLifetime(2*time.Hour))
	servers := make([]*cluster.Node, 2)
	for i := range servers {
		n, err := c.Plain(ctx)
		must(t, err)
		n.SetOption("server_id", strconv.Itoa(90+i))
		must(t, restart(ctx, n))
		must(t, n.Exec(ctx, "RESET MASTER"))
		servers[i] = n
	}
	follow(ctx, t, servers[1], servers[0])
	return servers[0], servers[1]
}

func freshMySQLPair(t *testing.T) (source, replica *cluster.Node) {
	t.Helper()
	ctx := timeoutContext(t, 5*time.Minute)
	servers := cluster.StartMySQL(t, 2, cluster.WithLifetime(2*time.Hour))
	must(t, servers[1].FollowMySQL(ctx, servers[0]))
	must(t, servers[1].Exec(ctx, "STOP REPLICA", "CHANGE REPLICATION SOURCE TO SOURCE_RETRY_COUNT=1000", "START REPLICA"))
	return servers[0], servers[1]
}

// clusterPair starts a standalone source whose replica is a member of a three-node cluster.
func clusterPair(t *testing.T) (source, replica *cluster.Node) {
	t.Helper()
	ctx := timeoutContext(t, 5*time.Minute)
	c := cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"),
		cluster.WithOption("log_slave_updates", "ON"), cluster.WithLifetime(2*time.Hour),
		cluster.WithTimeouts(cluster.Short))
	source, err := c.Plain(ctx)
	must(t, err)
	source.SetOption("server_id", "99")
	source.SetOption("gtid_domain_id", "7")
	must(t, restart(ctx, source))
	must(t, source.Exec(ctx, "RESET MASTER"))
	follow(ctx, t, c.Node(2), source)
	return source, c.Node(2)
}

// follow makes a MariaDB server replicate by GTID.
func follow(ctx context.Context, t *testing.T, replica, source *cluster.Node) {
	t.Helper()
	host, port, _ := strings.Cut(source.Address, ":")
	must(t, replica.Exec(ctx, fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='%s', MASTER_PORT=%s, MASTER_USER='lab', MASTER_PASSWORD='lab', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1", host, port), "START SLAVE"))
}
