package actiontest

import (
	"context"
	"database/sql"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"go.uber.org/goleak"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// Main runs the tests of a package, and fails if they leave goroutines behind.
func Main(m *testing.M) { goleak.VerifyTestMain(m) }

// Console is a headless console: a collector that feeds a runner.
type Console struct {
	T *testing.T
	*actions.Runner
	Demand func(model.Subject)
}

// OpenConsole polls the cluster of the seeds until the test ends.
func OpenConsole(
	t *testing.T, seeds []string, driver func(address string) (*mysql.Config, error), session actions.Session, balancers ...balancer.Client,
) *Console {
	t.Helper()
	feed := collector.New(collector.Options{
		Seeds: seeds, Interval: 250 * time.Millisecond, Driver: driver, Resolve: demo.NoSuchHost, Balancers: balancers,
	})
	feed.Demand(model.SubjectProcesses | model.SubjectTransactions | model.SubjectVariables | model.SubjectGrants)
	c := &Console{T: t, Demand: feed.Demand, Runner: actions.NewRunner(actions.Options{Driver: driver, Session: session, Audit: TempAudit(t)})}
	c.Options.Balancers = slices.Clone(balancers)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go feed.Run(ctx)
	go func() {
		defer close(done)
		for s := range feed.Snapshots() {
			c.Observe(s)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	return c
}

// Until waits for a snapshot that satisfies ok.
func (c *Console) Until(what string, ok func(*model.Snapshot) bool) *model.Snapshot {
	c.T.Helper()
	limit := time.After(40 * time.Second)
	for {
		s, news := c.Observed()
		if s != nil && ok(s) {
			return s
		}
		select {
		case <-news:
		case <-limit:
			c.T.Fatalf("not seen in 40 s: %s\n%s", what, SnapshotText(s))
		}
	}
}

// SnapshotText renders a snapshot for a failure message.
func SnapshotText(s *model.Snapshot) string {
	var b strings.Builder
	fmt.Fprintln(&b, s.Headline.Text)
	for _, n := range s.Nodes {
		fmt.Fprintln(&b, n.Name, n.Link, n.Failure, n.Status().ClusterStatus, n.Status().State())
	}
	for _, t := range threads.Threads(s) {
		fmt.Fprintln(&b, t.Node.Name, t.ID, t.User, t.Command, t.Time, t.State, t.Query)
	}
	return b.String()
}

// Thread waits for a thread that satisfies ok.
func (c *Console) Thread(what string, ok func(*threads.Thread) bool) threads.Thread {
	c.T.Helper()
	var found threads.Thread
	c.Until(what, func(s *model.Snapshot) bool {
		for _, t := range threads.Threads(s) {
			if ok(&t) {
				found = t
				return true
			}
		}
		return false
	})
	return found
}

// RunPlan runs a plan and returns its result and all progress updates.
func (c *Console) RunPlan(p *actions.Plan) (actions.Result, []actions.Progress) {
	c.T.Helper()
	run := c.Start(context.Background(), p)
	var all []actions.Progress
	for news := range run.Progress() {
		all = append(all, news)
	}
	return run.Result(), all
}

// Log returns the lines of the console's audit log.
func (c *Console) Log() []actions.AuditLine {
	c.T.Helper()
	return ReadLog(c.T, c.Options.Audit)
}

// ReadLog returns the lines of an audit log.
func ReadLog(t *testing.T, a *actions.Audit) (out []actions.AuditLine) {
	t.Helper()
	Must(t, a.Each(func(line *actions.AuditLine) { out = append(out, *line) }))
	return out
}

// Logged returns a plan as the audit log records it.
func Logged(t *testing.T, p *actions.Plan) actions.AuditLine {
	t.Helper()
	a := TempAudit(t)
	Must(t, actions.NewRunner(actions.Options{Audit: a}).LogWatch(p, nil).Armed())
	return ReadLog(t, a)[0]
}

// Simulated opens a console on a quiet simulated cluster. Inside a testing/synctest bubble it takes no real time.
func Simulated(t *testing.T, o demo.Options, session actions.Session) (*Console, *demo.Cluster) {
	t.Helper()
	o.Threads, o.Seed, o.Portless = 4, Seed(t), true
	sim, err := demo.Start(context.Background(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	c := OpenConsole(t, sim.Addresses()[:1], sim.Driver, session, sim.Balancers()...)
	c.Until("three members", func(s *model.Snapshot) bool {
		return len(s.Nodes) == 3 && len(model.NodesWhere(s.Nodes, (*model.Node).Up)) == 3
	})
	return c, sim
}

// Seed returns a seed unique to the test. Clusters with the same seed have the same server IDs, which the consoles of
// one process use to recognise their own threads.
func Seed(t *testing.T) uint64 {
	h := fnv.New64a()
	_, _ = io.WriteString(h, t.Name())
	return h.Sum64()
}

// Client opens an application's connection pool to a simulated node, numbered from 0.
func Client(t *testing.T, sim *demo.Cluster, node int) *sql.DB {
	t.Helper()
	cfg, err := sim.Driver(sim.Addresses()[node])
	Must(t, err)
	return OpenDB(t, cfg)
}

// OpenDB opens a connection pool that is closed when the test ends.
func OpenDB(t *testing.T, cfg *mysql.Config) *sql.DB {
	t.Helper()
	connector, err := mysql.NewConnector(cfg)
	Must(t, err)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// NodeID waits for the named node and returns its ID.
func (c *Console) NodeID(name string) string {
	c.T.Helper()
	var id string
	c.Until(name+" on screen", func(s *model.Snapshot) bool {
		i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Name == name })
		if i >= 0 {
			id = s.Nodes[i].ID
		}
		return i >= 0
	})
	return id
}

// Declare waives preconditions by their words, and fails the test if the plan is still refused.
func (c *Console) Declare(p *actions.Plan, words ...string) *actions.Plan {
	c.T.Helper()
	out, err := actions.Declare(c.Latest(), c.Options.Session, p, words...)
	if err != nil || out.Refusal() != "" {
		c.T.Fatalf("%s with %q: %v, %q", p.Action, words, err, out.Refusal())
	}
	return out
}

// WaitNonPrimary waits until the console sees the nodes as non-Primary.
func (c *Console) WaitNonPrimary(names ...string) {
	c.T.Helper()
	for _, name := range names {
		id := c.NodeID(name)
		c.Until(name+" without quorum", func(s *model.Snapshot) bool {
			n := s.Node(id)
			return n.Up() && n.Status().ClusterStatus == model.NonPrimary && n.Status().ConfID.Undefined()
		})
	}
}
