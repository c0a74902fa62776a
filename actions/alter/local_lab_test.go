package alter

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// checkouts send a slow SELECT between their two writes.
type checkouts struct {
	*cluster.Cluster
	console        *actiontest.Console
	served, failed atomic.Int64
}

func startCheckouts(t *testing.T, slow string) *checkouts {
	c := &checkouts{Cluster: cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"))}
	cluster.Must(t, c.Node(1).Exec(t.Context(), "CREATE DATABASE app", "CREATE TABLE app.orders (id SERIAL)",
		"CREATE TABLE app.coupons (id INT PRIMARY KEY, code INT)",
		"INSERT INTO app.coupons SELECT seq, seq FROM app.seq_1_to_100",
		"ALTER TABLE app.coupons FORCE")) // which forgets the time of the last write
	var pools pool.Set // as in the program, for a node that is full
	c.console = actiontest.OpenConsole(t, c.Addresses(), func(address string) (*mysql.Config, error) {
		cfg, err := actiontest.LabUser("lab")(address)
		pools.Attach(cfg, address)
		return cfg, err
	}, actions.Session{Cluster: "shop"})
	c.console.Until("all members", func(s *model.Snapshot) bool {
		return len(model.NodesWhere(s.Nodes, (*model.Node).Synced)) == 3
	})
	for range 8 {
		conn, ctx := actiontest.LabClient(t, c.Node(1), ""), context.WithoutCancel(t.Context())
		actiontest.Repeat(t, 1, func() { c.buy(ctx, conn, slow) })
	}
	return c
}

func (c *checkouts) buy(ctx context.Context, conn *sql.Conn, slow string) {
	const order = "INSERT INTO app.orders VALUES ()"
	var failure error
	for _, statement := range []string{"BEGIN", "SELECT MAX(id) FROM app.orders", order, slow, order, "COMMIT"} {
		failure = errors.Join(failure, actiontest.Drain(ctx, conn, statement))
	}
	if c.served.Add(1); failure != nil {
		c.failed.Add(1)
	}
}

func (c *checkouts) plan(t *testing.T) *actions.Plan {
	const sql = "ALTER TABLE app.coupons ADD INDEX by_code (code)"
	runner, why := c.console.Runner, "the table cannot be read"
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		change := IndexOf(t.Context(), runner, sql, "", nil)
		if change == nil {
			continue
		}
		f := Forecast(t.Context(), runner, *change, Read(t.Context(), runner, change.Table, nil))
		p := f.Plan(c.console.Latest(), c.console.Options.Session)
		if why = fmt.Sprintf("%+v %s", f.use, p.Refusal()); f.Locally() && p.Refusal() == "" {
			return p
		}
	}
	t.Fatal("no build on each node is planned: " + why)
	return nil
}

func TestAnIndexIsBuiltBesideRealTransactionsAndAbortsNone(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := startCheckouts(t, "SELECT SLEEP(3) FROM app.coupons WHERE code = 7")
	replica, err := c.Plain(t.Context())
	cluster.Must(t, err)
	cluster.Must(t, replica.Exec(t.Context(), "CREATE DATABASE IF NOT EXISTS app",
		"CREATE TABLE IF NOT EXISTS app.coupons (id INT PRIMARY KEY, code INT)",
		"SET GLOBAL replicate_do_table = 'app.coupons'"))
	cluster.Must(t, replica.Follow(t.Context(), c.Node(1)))
	result := c.console.Start(t.Context(), c.plan(t)).Result()
	if result.Stage != actions.Done || c.failed.Load() > 0 || c.served.Load() == 0 {
		t.Fatalf("%d of %d checkouts have failed: %+v", c.failed.Load(), c.served.Load(), result)
	}
	const inUse = "SELECT COUNT(*) FROM information_schema.STATISTICS WHERE COLUMN_NAME = 'code' AND IGNORED = 'NO'"
	for _, n := range append(c.Nodes(), replica) {
		testkit.AwaitValue(t, "the index on "+n.Name, "1", func() string { return actiontest.Scalar(t, n, inUse) })
	}
}

func TestABuildMakesRoomForItselfOnAFullRealNode(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := startCheckouts(t, "SELECT SLEEP(3) FROM app.coupons WHERE code = 7")
	p, admin := c.plan(t), actiontest.LabClient(t, c.Node(1), "")
	var limit, afterwards int
	const connected = "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS " +
		"WHERE VARIABLE_NAME = 'THREADS_CONNECTED'"
	cluster.Must(t, admin.QueryRowContext(t.Context(), connected).Scan(&limit))
	cluster.Must(t, actiontest.Drain(t.Context(), admin, fmt.Sprint("SET GLOBAL max_connections = ", limit)))
	result := c.console.Start(t.Context(), p).Result()
	cluster.Must(t, admin.QueryRowContext(t.Context(), "SELECT @@max_connections").Scan(&afterwards))
	if result.Stage != actions.Done || c.failed.Load() > 0 || afterwards != limit {
		t.Errorf("%d checkouts have failed, and the limit %d is now %d: %+v", c.failed.Load(), limit, afterwards, result)
	}
}

func TestABuildOnOneRealNodeGivesWayToAnApplier(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := startCheckouts(t, "SELECT SLEEP(25) FROM app.coupons WHERE code = 7")
	run := c.console.Start(t.Context(), c.plan(t))
	const waits = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER%' AND STATE LIKE 'Waiting%'"
	testkit.Await(t, "a build that waits", func() bool { return actiontest.Scalar(t, c.Node(1), waits) != "0" })
	cluster.Must(t, c.Node(2).Exec(t.Context(), "INSERT INTO app.coupons VALUES (101, 101)"))
	result := run.Result()
	if result.Stage == actions.Done || c.failed.Load() > 0 {
		t.Errorf("%d checkouts have failed: %+v", c.failed.Load(), result)
	}
	cluster.Must(t, c.Equal(t.Context(), "app.coupons"))
}

func TestAPresetChangeAtOnceStopsIfRealTransactionsHaveBegunSince(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := startCheckouts(t, "SELECT SLEEP(25) FROM app.coupons WHERE code = 7")
	calm := *c.plan(t).Subject.(*AtOnce)
	calm.Preset, calm.use, calm.notes = true, use{}, nil
	cluster.Must(t, c.Node(1).Exec(t.Context(), "INSERT INTO app.coupons VALUES (101, 101)"))
	result := c.console.Start(t.Context(), calm.Plan(c.console.Latest(), c.console.Options.Session)).Result()
	if result.Stage != actions.Stopped || result.Code != CodeNotHarmless || c.failed.Load() > 0 {
		t.Errorf("%d checkouts have failed: %+v", c.failed.Load(), result)
	}
}
