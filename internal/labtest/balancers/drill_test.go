package balancers

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/maxscale"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/proxysql"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// The drill puts real nodes behind a real balancer, with clients as witnesses. Each round draws a layout of the balancer, a
// state of the cluster and something to do from its seed alone, obeys whatever galeratop accepts, and then asks the clients.

const (
	allowedOutage = 5 * time.Second
	// warnedOutage is allowed after a warning that clients fail until a health check notices.
	warnedOutage = 20 * time.Second
	// allowedOverlap is what a plan gives the clients of the old writer to leave, and the time to close their connections.
	allowedOverlap = 10*time.Second + allowedOutage
	// settling is how long the slowest check takes to follow a change: ProxySQL's, every 5 s.
	settling = 8 * time.Second
	stillSo  = 30 * time.Second
)

func TestTheDrillOnHAProxy(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	drill(t, haproxyLayouts)
}

func TestTheDrillOnProxySQL(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.WithProxySQL)
	daemon.Program(t, proxysql.Variable)
	drill(t, proxySQLLayouts)
}

func TestTheDrillOnMaxScale(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.WithMaxScale)
	daemon.Program(t, maxscale.Variable)
	drill(t, maxScaleLayouts)
}

func drill(t *testing.T, layouts []drillLayout) {
	t.Helper()
	c := cluster.Start(t, 3, cluster.WithPartitions(), cluster.WithLifetime(time.Hour),
		cluster.WithProvider("evs.suspect_timeout=PT10S;evs.inactive_timeout=PT20S;evs.install_timeout=PT15S"))
	labtest.Exec(t, c.Node(1), append([]string{"CREATE USER haproxy@'%'"}, witness.Schema...)...)
	for _, seed := range program.SeedsOr(t, 1, 12) {
		r := &round{cluster: c, random: rand.New(rand.NewPCG(seed, 43)), outage: allowedOutage} //nolint:gosec // it is to be repeated
		layout, state, deed := r.draw(layouts)
		t.Run(fmt.Sprint(seed, " ", layout.name, ", ", state.name, ", ", deed.name), func(t *testing.T) {
			r.T = t
			r.play(layout, state, deed)
		})
		if !t.Run(fmt.Sprint(seed, " is cleared away"), func(t *testing.T) { r.T = t; r.restore() }) {
			return
		}
	}
}

// round is one of a drill.
type round struct {
	*testing.T
	cluster *cluster.Cluster
	random  *rand.Rand
	front   *drillFront
	clients witness.Clients
	victim  *cluster.Node // the one that the state is about
	split   bool          // it is a Primary Component of its own

	// As the clients were before galeratop did anything.
	began   time.Time
	content witness.Clients
	writers []string
	served  []string

	// What galeratop has said.
	outage     time.Duration
	twoWriters bool // it has warned of them
	reconnects bool // it has warned that writers with a session have to
	missing    bool // it has warned that the other side lacks the victim's writes
	givenUp    bool // the victim's writes
	claims     map[string]claim
}

// claim is something that was reported as done. It returns an error if that is not so.
type claim func() error

func pick[T any](r *round, all []T) T { return all[r.random.IntN(len(all))] }

func (r *round) draw(layouts []drillLayout) (drillLayout, drillState, drillDeed) {
	layout, state := pick(r, layouts), pick(r, drillStates)
	deeds := slices.DeleteFunc(slices.Clone(drillDeeds), func(d drillDeed) bool { return d.fits != nil && !d.fits(layout, state) })
	if state.broken && r.random.IntN(2) == 0 {
		return layout, state, recoverDeed
	}
	return layout, state, pick(r, deeds)
}

// node draws one. Most can go wrong with the writer.
func (r *round) node() *cluster.Node {
	n, writers := pick(r, r.cluster.Nodes()), r.clients.Role(true).Nodes(time.Now().Add(-2*time.Second))
	if r.random.IntN(2) == 0 && len(writers) > 0 {
		return r.named(writers[0])
	}
	return n
}

func (r *round) named(name string) *cluster.Node {
	return r.cluster.Nodes()[slices.IndexFunc(r.cluster.Nodes(), func(n *cluster.Node) bool { return n.Name == name })]
}

func (r *round) others(n *cluster.Node) []*cluster.Node {
	return slices.DeleteFunc(slices.Clone(r.cluster.Nodes()), func(o *cluster.Node) bool { return o == n })
}

func (r *round) note(format string, args ...any) {
	r.Helper()
	r.Logf(time.Now().Format("15:04:05.0 ")+format, args...)
}

func (r *round) play(layout drillLayout, state drillState, deed drillDeed) {
	r.Setenv("XDG_STATE_HOME", r.TempDir())
	r.front, r.claims = layout.start(r), map[string]claim{}
	time.Sleep(layout.warmUp)
	var stop func()
	r.clients, stop = witness.Start(r, r.front.writes, r.front.reads)
	if !testkit.Eventually(func() bool { return r.clients.Content(time.Now().Add(-time.Second)) }) {
		r.Fatalf("the clients are not served:\n%s", r.stories())
	}
	r.victim = r.node()
	undo := state.stage(r)
	r.takeStock()
	r.note("%s is %s; writes go to %v; content are %v", r.victim.Name, state.name, r.writers, r.content)

	deed.do(r)
	if r.reconnects {
		time.Sleep(allowedOutage) // for the last change of the Master
		r.clients.Reconnect()
	}
	r.checkClaims()
	time.Sleep(stillSo)
	r.checkClaims()
	r.checkOutages()
	r.checkWriters()
	used := r.clients.Nodes(time.Now().Add(-allowedOutage))
	stop()
	undo()
	r.checkRows(used)
	if r.Failed() {
		r.Log(r.stories())
	}
}

// takeStock waits for the balancer to follow a change, and notes who is served, and where.
func (r *round) takeStock() {
	time.Sleep(settling)
	since := time.Now().Add(-2 * time.Second)
	r.began, r.content, r.writers, r.served = time.Now(), nil, r.clients.Role(true).Nodes(since), r.clients.Nodes(since)
	for _, role := range []witness.Clients{r.clients.Role(true), r.clients.Role(false)} {
		if role.Content(since) {
			r.content = append(r.content, role...)
		}
	}
}

func (r *round) stories() string {
	var all strings.Builder
	for _, c := range r.clients {
		fmt.Fprintf(&all, "%s:\n%.1500s", c, c.Story(r.began.Add(-2*time.Second)))
	}
	return all.String()
}

func (r *round) checkClaims() {
	for what, check := range r.claims {
		if err := check(); err != nil {
			r.Errorf("NOT SO: %s: %v", what, err)
			delete(r.claims, what)
		}
	}
}

func (r *round) checkOutages() {
	var longest time.Duration
	for _, c := range r.content {
		since := r.began
		if r.reconnects && c.Writes && c.Habit != witness.Fresh {
			since = time.Now().Add(-stillSo)
		}
		outage, began := c.Outage(since)
		longest = max(longest, outage)
		if outage > r.outage {
			r.Errorf("OUTAGE: the %s was not served for %v from %s", c, outage, began.Format(time.TimeOnly))
		}
	}
	r.note("longest outage %v of %v", longest.Round(100*time.Millisecond), r.outage)
}

func (r *round) checkWriters() {
	if len(r.writers) != 1 {
		return
	}
	writers := r.clients.Role(true)
	if now := writers.Nodes(time.Now().Add(-allowedOutage)); len(now) > 1 {
		r.Errorf("TWO WRITERS at the end: %v", now)
	}
	nodes := map[int64][]string{} // by second
	for _, w := range writers.Served(r.began) {
		nodes[w.Ended.Unix()] = append(nodes[w.Ended.Unix()], w.Node)
	}
	// Each change of the writer has its own time, which ends when the pinned client has to move.
	moves, last := map[int64]bool{}, ""
	for _, w := range slices.DeleteFunc(writers, func(c *witness.Client) bool { return c.Habit != witness.Pinned }).Served(r.began) {
		moves[w.Ended.Unix()] = moves[w.Ended.Unix()] || w.Node != last
		last = w.Node
	}
	var overlap time.Duration
	for second := r.began.Unix(); second <= time.Now().Unix() && !r.twoWriters; second++ {
		overlap += time.Second
		if len(slices.Compact(nodes[second])) < 2 || moves[second] {
			overlap = 0
		}
		if overlap > allowedOverlap {
			r.Errorf("TWO WRITERS for %v until %s", overlap, time.Unix(second, 0).Format(time.TimeOnly))
			return
		}
	}
}

// checkRows looks for each confirmed write on the nodes that have clients.
func (r *round) checkRows(used []string) {
	var since time.Time
	if r.split && !r.givenUp {
		since = r.began
		if slices.Contains(r.served, r.victim.Name) && len(r.served) > 1 {
			return // the clients were on both sides already
		}
	}
	confirmed := slices.DeleteFunc(r.clients.Role(true).Served(since), func(w witness.Request) bool {
		return (r.givenUp || r.missing) && w.Node == r.victim.Name
	})
	for _, name := range used {
		rows := r.rowsOf(r.named(name))
		if lost := slices.DeleteFunc(slices.Clone(confirmed), func(w witness.Request) bool { return rows[w.Row] }); len(lost) > 0 {
			r.Errorf("LOST: %s lacks %d of %d confirmed writes, such as %+v", name, len(lost), len(confirmed), lost[0])
		}
	}
	r.note("%d confirmed writes, on %v", len(confirmed), used)
}

func (r *round) rowsOf(n *cluster.Node) map[int64]bool {
	rows, err := n.DB().QueryContext(r.Context(), "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT id FROM shop.writes")
	must(r.T, err)
	defer func() { _ = rows.Close() }()
	found := map[int64]bool{}
	for rows.Next() {
		var id int64
		must(r.T, rows.Scan(&id))
		found[id] = true
	}
	must(r.T, rows.Err())
	return found
}

// restore makes the cluster whole, whatever the round has left.
func (r *round) restore() {
	ctx := r.Context()
	if r.split && (!r.givenUp || !r.victim.Running()) {
		r.victim.Crash()
		must(r.T, r.victim.Wipe(ctx))
	}
	if !slices.ContainsFunc(r.cluster.Nodes(), (*cluster.Node).Running) {
		must(r.T, r.cluster.Bootstrap(ctx))
	}
	for _, n := range r.cluster.Nodes() {
		if n.Running() {
			must(r.T, cmp.Or(n.Exec(ctx, "SET GLOBAL wsrep_reject_queries = NONE", "SET GLOBAL wsrep_desync = OFF"), n.WaitSynced(ctx)))
		}
	}
	for _, n := range r.cluster.Nodes() {
		if !n.Running() {
			must(r.T, n.Start(ctx))
		}
	}
	labtest.AllSynced(r.T, r.cluster)
}
