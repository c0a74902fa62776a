package diagnosis

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// poolOf reads a pool such as "db1 active 20, db2 standby backup, db3 down". A number counts clients; other words set flags.
// Only servers whose names begin with "db" are known nodes.
func poolOf(name string, role model.PoolRole, check model.HealthCheck, servers string) (out []model.Backend) {
	for server := range strings.SplitSeq(servers, ", ") {
		words := strings.Fields(server)
		b := model.Backend{
			Pool: name, Role: role, Name: words[0], Address: words[0] + ":3306", State: model.BackendState(words[1]), Check: check,
			Backup: slices.Contains(words, "backup"), Automatic: slices.Contains(words, "automatic"),
			Weightless: slices.Contains(words, "weightless"), Connections: model.N(0),
		}
		if strings.HasPrefix(b.Name, "db") {
			b.Node = b.Address
		}
		if clients, err := strconv.ParseInt(words[len(words)-1], 10, 64); err == nil {
			b.Connections = model.N(clients)
		}
		if slices.Contains(words, "long") {
			b.Since = modeltest.HealthyStart.Add(-72 * time.Hour)
		}
		if b.State == model.BackendDown && check == model.CheckScript {
			b.Why = "Layer7 wrong status: L7STS 503"
		}
		out = append(out, b)
	}
	return out
}

// haproxy returns an HAProxy with one pool for writes, and the others that follow.
func haproxy(name string, check model.HealthCheck, servers string, others ...model.Backend) model.Balancer {
	return model.Balancer{
		Name: name, Kind: model.BalancerHAProxy, Address: "/run/haproxy/admin.sock", Link: model.LinkUp, Asked: modeltest.HealthyStart,
		Backends: append(poolOf("galera", model.PoolWrites, check, servers), others...),
	}
}

func byPort(name, servers string) model.Balancer { return haproxy(name, model.CheckPort, servers) }

func byScript(name, servers string) model.Balancer { return haproxy(name, model.CheckScript, servers) }

// proxySQL returns a balancer with a hostgroup for writers, and one for readers unless that is "".
func proxySQL(writers, readers string) model.Balancer {
	b := model.Balancer{
		Name: "proxysql", Kind: model.BalancerProxySQL, Address: "lb:6032", Link: model.LinkUp,
		Asked: modeltest.HealthyStart,
	}
	b.Backends = poolOf("10", model.PoolWrites, model.CheckMonitor, writers)
	if readers != "" {
		b.Backends = append(b.Backends, poolOf("20", model.PoolReads, model.CheckMonitor, readers)...)
	}
	return b
}

func unread(b model.Balancer) model.Balancer {
	b.Link, b.Failure = model.LinkDown, &model.Failure{Kind: model.FailRefused, Text: b.Address + ": nothing listens there"}
	return b
}

func both(b ...model.Balancer) []model.Balancer { return b }

const (
	db1Writes = "db1 active 20, db2 standby backup, db3 standby backup"
	db2Writes = "db1 down, db2 active backup 20, db3 standby backup"
	db1Waits  = "db1 active, db2 standby backup, db3 standby backup"
	db2Waits  = "db1 down, db2 active backup, db3 standby backup"
	failback  = "db1 active 5, db2 standby backup 20, db3 standby backup"
	allDown   = "db1 down, db2 down backup, db3 down backup"
	spread    = "db1 active 7, db2 active 7, db3 active 7"
)

// routingCase is three nodes behind balancers, on which only those with clients in a pool commit.
type routingCase struct {
	name      string
	balancers []model.Balancer
	nodes     change
	replica   bool   // db4 replicates from db1
	want      string // all findings, in order
	facts     string // in the title of the first; see checkTitle
	action    string // that the first offers
}

func (c *routingCase) at(second int) *model.Snapshot {
	nodes := modeltest.Healthy(second)
	for _, n := range nodes {
		writes := func(b model.Backend) bool { return b.Node == n.ID && b.Role == model.PoolWrites && b.Connections.V > 0 }
		if !slices.ContainsFunc(c.balancers, func(b model.Balancer) bool { return slices.ContainsFunc(b.Backends, writes) }) {
			n.Rates.LocalCommits = model.R(0)
		}
	}
	if c.nodes != nil {
		c.nodes(second, nodes[0], nodes[1], nodes[2])
	}
	if c.replica {
		replica := unclustered("db4", follows("db1", model.On), "read_only", "ON")
		replica.ID = replica.Address
		nodes = append(nodes, replica)
	}
	s := &model.Snapshot{At: modeltest.HealthyStart.Add(time.Duration(second) * time.Second), Nodes: nodes, Balancers: c.balancers}
	galera.Complete(s)
	return s
}

// after returns the snapshot of a diagnosis that has watched for some seconds.
func (c *routingCase) after(d *Diagnosis, from, to int) (s *model.Snapshot) {
	for second := from; second < to; second++ {
		s = c.at(second)
		d.Next(s)
	}
	return s
}

// check compares what a one-shot command says, which stops as soon as nothing is pending, and what a console says later.
func (c *routingCase) check(t *testing.T) {
	t.Helper()
	d, second := NewDiagnosis(), 3
	s := c.after(d, 0, second)
	for ; s.Pending && second < 14; second++ {
		s = c.after(d, second, second+1)
	}
	if later := c.after(d, second, 40); ids(s) != c.want || ids(later) != c.want {
		t.Errorf("%s: %q after %d s and %q later, not %q: %s", c.name, ids(s), second, ids(later), c.want, later.Headline.Text)
		return
	}
	if len(s.Findings) == 0 {
		return
	}
	f := &s.Findings[0]
	checkTitle(t, c.name, f, c.facts)
	if f.Action != c.action {
		t.Errorf("%s: offers %q, not %q", c.name, f.Action, c.action)
	}
	if f.Why == "" || len(f.Do) == 0 || slices.Contains(f.Do, "") || len(f.Evidence) == 0 {
		t.Errorf("%s: lacks a part: %+v", c.name, f)
	}
}

func onDB1(do func(*model.Node)) change { return func(_ int, a, _, _ *model.Node) { do(a) } }

func db1Has(name, value string) change {
	return onDB1(func(n *model.Node) { modeltest.Set(n, name, value) })
}

// regroup puts nodes into a component of their own.
func regroup(status string, nodes ...*model.Node) {
	addresses := make([]string, 0, len(nodes))
	for _, n := range nodes {
		addresses = append(addresses, n.Sample.Server.Incoming)
	}
	for _, n := range nodes {
		st := &n.Sample.Status
		st.ClusterStatus, st.ClusterSize, st.IncomingAddrs = status, model.N(int64(len(nodes))), strings.Join(addresses, ",")
		if status != model.Primary {
			st.ConfID, st.Ready, st.LocalState, n.Listed = model.Num{}, model.Off, model.N(int64(model.StateInitialized)), false
			n.Rates.LocalCommits = model.R(0)
		}
	}
}

func db1Alone(status string) change {
	return func(_ int, a, b, c *model.Node) { regroup(status, a); regroup(model.Primary, b, c) }
}

func db1Hangs(_ int, a, b, c *model.Node) {
	regroup(model.Primary, b, c)
	a.Link, a.Listed, a.Since, a.Failure = model.LinkDown, false, a.Sample.At, &model.Failure{Kind: model.FailTimeout, Mute: true}
}

func desynced(queue int64) func(*model.Node) {
	return func(n *model.Node) {
		modeltest.Donate(n)
		modeltest.Set(n, "wsrep_desync", "ON")
		n.Sample.Status.DesyncCount, n.Sample.Status.RecvQueue = model.N(1), model.N(queue)
		n.Sample.Status.LastCommitted.V -= queue
	}
}

func conflicting(_ int, a, b, _ *model.Node) {
	a.Rates.CertFailures, b.Rates.BFAborts = model.R(12), model.R(8)
}

var db1Rejects = db1Has("wsrep_reject_queries", "ALL")

func TestClientsOnANodeThatCannotServeThemAreNamed(t *testing.T) {
	for _, c := range []routingCase{
		{
			name: "rejects", balancers: both(byPort("lb1", db1Writes), byPort("lb2", db1Waits)), nodes: db1Rejects,
			want: "critical misrouted, warning rejects-queries", facts: "lb1 db1 port", action: "drain",
		},
		{
			name: "rejects, at the passive peer only", balancers: both(byScript("lb1", db2Writes), byPort("lb2", db1Waits)),
			nodes: db1Rejects,
			want:  "warning rejects-queries, notice misrouted", facts: "db1", action: "undrain",
		},
		{
			name: "rejects, and no other is in", balancers: both(byPort("lb1", "db1 active 20, db2 maintenance, db3 maintenance")),
			nodes: db1Rejects,
			want:  "critical misrouted, warning rejects-queries, notice drained, notice drained", facts: "lb1 db1",
		},
		{
			name: "cut off", balancers: both(byPort("lb1", db1Writes)), nodes: db1Alone(model.NonPrimary),
			want: "critical partition, critical misrouted, warning no-crash-survived", facts: "db1 lb1 db1",
		},
		{
			name: "all cut off", balancers: both(byPort("lb1", spread)), want: "critical no-primary", facts: "db1 db2 db3",
			nodes: func(_ int, a, b, c *model.Node) { regroup(model.NonPrimary, a, b, c) },
		},
		{
			name: "not ready", balancers: both(byScript("lb1", db1Writes)),
			nodes: onDB1(func(n *model.Node) { n.Sample.Status.Ready = model.Off }),
			want:  "critical misrouted, warning turns-away", facts: "lb1 db1 ready", action: "drain",
		},
		{
			name: "read-only writer", balancers: both(byScript("lb1", db1Writes)), nodes: db1Has("read_only", "ON"),
			want: "critical misrouted, notice read-only", facts: "lb1 writes db1", action: "drain",
		},
		{
			name: "read-only among several", balancers: both(byScript("lb1", spread)), nodes: db1Has("read_only", "ON"),
			want: "warning misrouted, notice read-only", facts: "lb1 writes db1", action: "drain",
		},
		{
			name: "far behind", balancers: both(byPort("lb1", db1Writes)), nodes: onDB1(desynced(9000)),
			want: "warning misrouted, notice desync-left", facts: "lb1 db1", action: "drain",
		},
		{
			name: "split brain", nodes: db1Alone(model.Primary),
			balancers: both(byScript("lb1", db1Writes), byScript("lb2", db2Writes)),
			want:      "critical split-brain, critical misrouted", facts: "db2+db3 db1 lb1 db1 lb2 db2",
		},
		{
			name: "split brain, the smaller side drained", nodes: db1Alone(model.Primary),
			balancers: both(byScript("lb1", "db1 maintenance long, db2 active backup 20, db3 standby backup")),
			want:      "critical split-brain, notice drained", facts: "db2+db3 db1 lb1 db2",
		},
	} {
		c.check(t)
	}
}

func TestHealthyNodesThatAreOutAreNamed(t *testing.T) {
	const drained = "db1 draining, db2 active backup 20, db3 standby backup"
	for _, c := range []routingCase{
		{name: "one", balancers: both(byScript("lb1", db2Writes)), want: "warning check-fails", facts: "db1 lb1 503"},
		{
			name: "just started", balancers: both(byScript("lb1", db2Writes)), want: "notice check-fails", facts: "db1 lb1",
			nodes: onDB1(func(n *model.Node) { n.Sample.Status.Uptime = model.N(20) }),
		},
		{
			name: "all", balancers: both(byScript("lb1", allDown), byScript("lb2", allDown)),
			want: "critical no-node-left", facts: "lb1 lb2 db1 db2 db3 503",
		},
		{
			name: "all, at the passive peer", balancers: both(byScript("lb1", db1Writes), byScript("lb2", allDown)),
			want: "warning no-node-left", facts: "lb2 db1 db2 db3",
		},
		{
			name: "all, for a reason", balancers: both(byScript("lb1", allDown)), want: "critical no-primary", facts: "db1 db2 db3",
			nodes: func(_ int, a, b, c *model.Node) { regroup(model.NonPrimary, a, b, c) },
		},
		{
			name: "the rest is drained", balancers: both(byScript("lb1", "db1 down, db2 draining backup, db3 draining backup weightless")),
			want: "critical no-node-left, notice drained, notice drained", facts: "lb1 db1 503 db2 db3", action: "undrain",
		},
		{
			name: "everywhere", balancers: both(byPort("lb1", drained), byPort("lb2", drained)), nodes: db1Rejects,
			want: "notice drained", facts: "db1 lb1 lb2", action: "undrain",
		},
		{
			name: "forgotten", balancers: both(byPort("lb1", "db1 active 20, db2 maintenance backup long, db3 standby backup")),
			want: "warning drained", facts: "db2 maintenance lb1 3", action: "undrain",
		},
		{
			name: "no weight", balancers: both(byPort("lb1", "db1 active 20, db2 draining backup weightless, db3 standby backup")),
			want: "notice drained", facts: "db2 0 lb1",
		},
		{
			name: "in progress", balancers: both(byPort("lb1", "db1 draining 4, db2 active backup 16, db3 standby backup")),
			want: "notice held-out", facts: "db1 lb1 4", action: "undrain",
		},
		{
			name: "at one of two", balancers: both(byPort("lb1", drained), byPort("lb2", db1Waits)),
			want: "notice held-out", facts: "db1 lb1 lb2", action: "undrain",
		},
		{
			name: "at the one that answers", balancers: both(byPort("lb1", drained), unread(byPort("lb2", drained))), nodes: db1Rejects,
			want: "warning rejects-queries, warning balancer-unread, notice held-out", facts: "db1", action: "undrain",
		},
	} {
		c.check(t)
	}
}

func TestTwoWritersAreNamedWithTheirConflicts(t *testing.T) {
	const otherOrder = "db2 active 9, db1 standby backup, db3 standby backup"
	for _, c := range []routingCase{
		{
			name: "failback", balancers: both(byPort("lb1", failback)), want: "warning two-writers", facts: "lb1 db1 db2",
			action: "drain-kill",
		},
		{
			name: "failback, conflicts", balancers: both(byPort("lb1", failback)), nodes: conflicting,
			want: "warning two-writers", facts: "lb1 db1 db2 20", action: "drain-kill",
		},
		{
			name: "disagree", balancers: both(byPort("lb1", db1Writes), byPort("lb2", otherOrder)), nodes: conflicting,
			want: "warning two-writers", facts: "lb1 db1 lb2 db2 20",
		},
		{
			name:      "drain with conflicts",
			balancers: both(byPort("lb1", "db1 draining 4, db2 active backup 16, db3 standby backup")), nodes: conflicting,
			want: "warning two-writers, notice held-out", facts: "lb1 db2 db1 20", action: "drain-kill",
		},
		{
			name: "spread", balancers: both(byPort("lb1", spread)), nodes: conflicting, want: "warning conflicts",
			facts: "20 galera lb1 db1 db2 db3",
		},
	} {
		c.check(t)
	}
}

func TestBalancersAndMembersThatDoNotMatchAreNamed(t *testing.T) {
	for _, c := range []routingCase{
		{
			name: "new member", balancers: both(byPort("lb1", "db1 active 20, db2 standby backup")), want: "notice backend-missing",
			facts: "db3 lb1",
		},
		{name: "stranger", balancers: both(byPort("lb1", spread+", old active 7")), want: "warning foreign-backend", facts: "lb1 old"},
		{name: "leftover", balancers: both(byPort("lb1", spread+", old down")), want: "notice foreign-backend", facts: "lb1 old"},
		{
			name: "replica", balancers: both(byPort("lb1", spread+", db4 active 7")), replica: true,
			want: "warning foreign-backend", facts: "lb1 db4 replica",
		},
		{
			name: "its last reading", balancers: both(unread(byScript("lb1", allDown))), want: "warning balancer-unread",
			facts: "lb1 listens",
		},
	} {
		c.check(t)
	}
}

func TestOrdinarySetupsOfBalancersAreNoFinding(t *testing.T) {
	reads := func(role model.PoolRole, servers string) []model.Backend {
		return poolOf("ro", role, model.CheckScript, servers)
	}
	elected := byScript("lb1", "db1 active 20, db2 down, db3 down")
	elected.Backends[1].Spare, elected.Backends[2].Spare = true, true
	for _, c := range []routingCase{
		{name: "a check that passes only the writer", balancers: both(elected)},
		{name: "one writer", balancers: both(byScript("lb1", db1Writes), byScript("lb2", db1Writes))},
		{name: "spread writes", balancers: both(byScript("lb1", spread))},
		{
			name:      "a passive peer",
			balancers: both(byPort("lb1", db1Writes), byPort("lb2", "db2 active, db1 standby backup, db3 standby backup")),
		},
		{name: "spare writers", balancers: both(proxySQL("db1 active 9, db2 standby, db3 standby", "db2 active 3, db3 active 3"))},
		{
			name: "reads without the writer, with a replica", replica: true,
			balancers: both(haproxy("lb1", model.CheckScript, db1Writes, reads(model.PoolReads, "db1 down, db2 active, db4 active")...)),
		},
		{
			name: "a pool for reads with a replica and without the writer", replica: true,
			balancers: both(haproxy("lb1", model.CheckScript, db1Writes, reads(model.PoolReads, "db2 active, db4 active 4")...)),
		},
		{
			name:      "a writer for each application",
			balancers: both(haproxy("lb1", model.CheckScript, db1Writes, reads(model.PoolWrites, "db2 active 9, db1 standby backup")...)),
		},
		{
			name: "idle connections on the backup", balancers: both(byPort("lb1", failback)),
			nodes: func(_ int, _, b, _ *model.Node) { b.Rates.LocalCommits = model.R(0) },
		},
		{
			name: "a donor that is out", balancers: both(byScript("lb1", db2Writes)), nodes: onDB1(desynced(9000)),
			want: "notice desync-left", action: "resync",
		},
		{
			name: "a donor that keeps up", balancers: both(byPort("lb1", db1Writes)), nodes: onDB1(desynced(20)),
			want: "notice desync-left", action: "resync",
		},
	} {
		c.check(t)
	}
}

func TestABalancerHasSomeSecondsToNotice(t *testing.T) {
	d, second := NewDiagnosis(), 0
	for _, step := range []struct {
		seconds int
		routingCase
	}{
		{5, routingCase{balancers: both(byScript("lb1", db1Writes))}},
		{7, routingCase{balancers: both(byScript("lb1", db1Writes)), nodes: db1Rejects}},
		{20, routingCase{balancers: both(byScript("lb1", db2Writes)), nodes: db1Rejects}},
		{7, routingCase{balancers: both(byScript("lb1", db2Writes))}},
		{2, routingCase{balancers: both(byScript("lb1", failback))}},
		{20, routingCase{balancers: both(byScript("lb1", db1Writes))}},
	} {
		step.after(d, second, second+step.seconds)
		second += step.seconds
	}
	var told []string
	for _, e := range d.events {
		if e.Kind == model.EventFinding || e.Kind == model.EventBalancer {
			told = append(told, cmp.Or(e.Rule, e.Level.String()+" "+strings.TrimSuffix(e.Nodes[0], ":3306")))
		}
	}
	// db1 goes out and db2 becomes the writer; db1 comes back and becomes the writer.
	if want := []string{"rejects-queries", "notice db1", "notice db2", "ok db1", "notice db1"}; !slices.Equal(told, want) {
		t.Errorf("%q, not %q", told, want)
	}
}

func TestAFailoverAndItsFailbackAreNotTwoWriters(t *testing.T) {
	d, second := NewDiagnosis(), 0
	for _, servers := range []string{db1Writes, db2Writes, db1Writes, db1Writes, db1Writes} {
		c := routingCase{balancers: both(byScript("lb1", servers))}
		c.after(d, second, second+4)
		second += 4
	}
	if i := slices.IndexFunc(d.events, func(e model.Event) bool { return e.Kind == model.EventFinding }); i >= 0 {
		t.Error(d.events[i].Text)
	}
}

func TestSettingsFromBeforeAnUndrainRaiseNoAlarm(t *testing.T) {
	c := routingCase{balancers: both(byPort("lb1", db1Writes)), nodes: func(second int, a, b, c *model.Node) {
		db1Rejects(second, a, b, c)
		a.Sample.Slow.Variables.At = modeltest.HealthyStart.Add(-time.Second)
	}}
	s := c.after(NewDiagnosis(), 0, 10)
	if findingOf(s, "misrouted") != nil || !s.Pending || s.Wanted[s.Nodes[0].ID]&model.SubjectVariables == 0 {
		t.Errorf("%s, pending %v, wanted %v", ids(s), s.Pending, s.Wanted)
	}
}

func TestAPoolForReadsIsBlamedOnlyForConflictsThatNoOtherExplains(t *testing.T) {
	for writers, blamed := range map[string]bool{db1Writes: true, failback: false} {
		reads := poolOf("ro", model.PoolReads, model.CheckScript, spread)
		c := routingCase{balancers: both(haproxy("lb1", model.CheckScript, writers, reads...)), nodes: conflicting}
		f := findingOf(c.after(Without("two-writers"), 0, 8), "conflicts")
		if f == nil || strings.Contains(f.Title, "lb1") != blamed {
			t.Errorf("%s: %+v", writers, f)
		}
	}
}

func TestNoAdviceReturnsANodeThatWouldHarmItsClients(t *testing.T) {
	for name, nodes := range map[string]change{"split brain": db1Alone(model.Primary), "far behind": onDB1(desynced(9000))} {
		c := routingCase{balancers: both(byScript("lb1", "db1 maintenance long, db2 active backup 20, db3 standby backup")), nodes: nodes}
		if f := findingOf(c.after(NewDiagnosis(), 0, 5), "drained"); f == nil || f.Action != "" || f.Level != model.LevelNotice {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestSilencedTwoWritersDoNotHideTheirConflicts(t *testing.T) {
	c := routingCase{balancers: both(byPort("lb1", failback)), nodes: conflicting}
	s := c.after(NewDiagnosis().Limited(model.Limits{"two-writers": {Reason: "intended"}}), 0, 12)
	if got := ids(s); got != "warning conflicts, ok two-writers" {
		t.Error(got)
	}
}
