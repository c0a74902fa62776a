package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// measured gives nodes the figures of a server and a host with nothing wrong.
func measured(nodes ...*model.Node) {
	for _, n := range nodes {
		now := model.Reading{At: n.Sample.At}
		n.Sample.Slow.Usage = &model.Usage{
			Reading: now, Span: time.Second, PoolBytes: model.N(8 << 30), PoolFree: model.R(0.01), PoolMisses: model.R(2), Fsyncs: model.R(40),
			PendingReads: model.N(0), Checkpoint: model.R(0.2), RowsRead: model.R(500), RowsScanned: model.R(0), RowsChanged: model.R(100),
		}
		n.Host = &model.HostUsage{
			Reading: now, Span: time.Second, Cores: model.R(8), CPU: model.R(0.2), ServerCPU: model.R(0.15), Steal: model.R(0),
			Swapped: model.N(0), MajorFaults: model.R(0), DiskBusy: model.R(0.1), DiskLatency: model.R(0.4),
		}
		n.Host.ServerReads, n.Host.ServerWrites = model.R(0), model.R(1e5)
		n.Host.DiskReads, n.Host.DiskWrites = model.R(0), model.R(2e5)
		n.Sample.Slow.Transactions = &model.Transactions{Reading: now}
		n.Sample.Slow.Indexes = &model.Indexes{Reading: now, Of: map[string]model.TableIndexes{
			"shop.orders": {Names: []string{"PRIMARY", "by_day"}, Unique: true}, "shop.log": {},
		}}
		modeltest.Set(n, "innodb_flush_log_at_trx_commit", "1")
		modeltest.Set(n, "innodb_log_file_size", "1073741824")
	}
}

func appliersIn(n *model.Node, state, query string) {
	modeltest.AddThreads(n, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: state, Query: query})
}

func runOn(n *model.Node, count int, state, query string) {
	for i := range count {
		n.Sample.Processes.Rows = slices.Insert(n.Sample.Processes.Rows, 0,
			model.Process{ID: uint64(100 + i), User: "app", Host: "web1", DB: "shop", Command: "Query", State: state, Query: query})
	}
	n.Sample.Status.ThreadsRunning, n.Rates.Questions = model.N(int64(count)), model.R(50)
}

const (
	inCommit = "Waiting for certification"
	inSearch = "Update_rows_log_event::find_row(7)"
)

func busyDisk(n *model.Node) { n.Host.DiskBusy, n.Host.DiskLatency = model.R(0.99), model.R(30) }

func slowSyncs(n *model.Node) {
	busyDisk(n)
	appliersIn(n, inCommit, "")
}

// noCPU makes every wait look long, as on real nodes: appliers are seen in commit.
func noCPU(n *model.Node, server float64) {
	n.Host.CPU, n.Host.ServerCPU, n.Sample.Took = model.R(1), model.R(server), 90*time.Millisecond
	appliersIn(n, inCommit, "")
}

func readsPages(n *model.Node) {
	busyDisk(n)
	n.Usage().PoolMisses, n.Usage().PendingReads = model.R(300), model.N(3)
	appliersIn(n, inSearch, "UPDATE shop.orders SET paid = 1")
}

func scans(n *model.Node) {
	noCPU(n, 0.97)
	n.Usage().RowsRead, n.Usage().RowsScanned = model.R(4e6), model.R(4e6)
	runOn(n, 12, "Sending data", "SELECT COUNT(*) FROM orders WHERE day = 3")
}

func searches(n *model.Node, table string) {
	n.Usage().RowsRead, n.Usage().RowsScanned = model.R(2e6), model.R(2e6)
	appliersIn(n, inSearch, "UPDATE "+table+" SET v = 1")
}

func oneApplier(n *model.Node) { n.Sample.Status.ApplierThreads = model.N(1) }

func fullRedo(n *model.Node) {
	busyDisk(n)
	n.Usage().Checkpoint = model.R(0.97)
	appliersIn(n, inSearch, "")
}

// reportsOn runs a report in thread 100, beside the applier in thread 2. The host sees that one of them
// does all the work.
func reportsOn(n *model.Node, worker uint64, runs time.Duration) {
	runOn(n, 1, "Creating sort index", "SELECT DISTINCT body FROM letters ORDER BY body")
	n.Sample.Processes.Rows[0].Time = runs
	n.Sample.Slow.OSThreads = &model.OSThreads{Reading: n.Host.Reading, Of: map[uint64]int64{100: 900, 2: 802}}
	n.Host.ServerWrites, n.Host.DiskWrites = model.R(8e6), model.R(16e6)
	id := n.Sample.Slow.OSThreads.Of[worker]
	n.Host.Threads = &[]model.HostThread{{ID: id, CPU: n.Host.ServerCPU, Writes: model.R(7e6)}}
}

func sortsOnDisk(n *model.Node, worker uint64) {
	reportsOn(n, worker, time.Minute)
	busyDisk(n)
	appliersIn(n, inSearch, "")
}

// bottlenecks slow db3 down. SQL alone must come to the same cause if it can tell, and else to none.
var bottlenecks = []struct {
	name     string
	cause    model.Cause
	sqlTells bool
	stage    func(db1, db2, db3 *model.Node)
}{
	{"slow disk", model.CauseDisk, true, func(_, _, c *model.Node) { slowSyncs(c) }},
	{"slow disk and one applier", model.CauseDisk, true, func(_, _, c *model.Node) { slowSyncs(c); oneApplier(c) }},
	{"slow disk fills the redo log", model.CauseDisk, false, func(_, _, c *model.Node) { fullRedo(c); oneApplier(c) }},
	{"slow reads", model.CauseDisk, true, func(a, b, c *model.Node) {
		readsPages(c)
		a.Usage().PoolMisses, b.Usage().PoolMisses = model.R(280), model.R(310)
	}},
	{"disk limit", model.CauseDisk, true, func(_, _, c *model.Node) {
		appliersIn(c, inCommit, "")
		c.Host.DiskLimit, c.Host.DiskLimitRate, c.Host.DiskLimitUsed = model.LimitWrites, model.N(40), model.R(1)
	}},
	{"sorts use up the disk", model.CauseStatementIO, false, func(_, _, c *model.Node) { sortsOnDisk(c, 100) }},
	{"appliers use up the disk", model.CauseDisk, false, func(_, _, c *model.Node) { sortsOnDisk(c, 2) }},
	{"a background thread uses up the disk", model.CauseDisk, false, func(_, _, c *model.Node) { sortsOnDisk(c, 0) }},
	{"sorts beside a backup", model.CauseDisk, false, func(_, _, c *model.Node) {
		sortsOnDisk(c, 100)
		c.Host.DiskReads = model.R(50e6)
	}},
	{"sorts while the limit is on reads", model.CauseDisk, false, func(_, _, c *model.Node) {
		sortsOnDisk(c, 100)
		c.Host.DiskLimit, c.Host.DiskLimitUsed = model.LimitReads, model.R(1)
		c.Host.ServerReads, c.Host.DiskReads = model.R(1e6), model.R(1e6)
	}},
	{"sorts on another device", model.CauseDisk, false, func(_, _, c *model.Node) {
		sortsOnDisk(c, 100)
		c.Host.DiskWrites = model.R(2e5)
	}},
	{"sorts that the peers' disks can take", model.CauseDisk, false, func(a, _, c *model.Node) {
		sortsOnDisk(c, 100)
		a.Host.ServerWrites = model.R(8e6)
	}},
	{"a report uses up a quota", model.CauseStatements, false, func(_, _, c *model.Node) {
		noCPU(c, 0.98)
		reportsOn(c, 100, time.Minute)
		c.Host.Cores, c.Host.Throttled = model.R(1), model.R(0.95)
	}},
	{"short statements use up a quota", model.CauseCores, false, func(_, _, c *model.Node) {
		noCPU(c, 0.98)
		reportsOn(c, 100, 0)
		c.Host.Cores, c.Host.Throttled = model.R(1), model.R(0.95)
	}},
	{"commit wait", model.CauseCommitWait, true, func(_, _, c *model.Node) {
		slowSyncs(c)
		modeltest.Set(c, "log_bin", "ON")
		modeltest.Set(c, "binlog_commit_wait_count", "500")
		modeltest.Set(c, "binlog_commit_wait_usec", "1000000")
	}},
	{"durability", model.CauseDurability, true, func(a, b, c *model.Node) {
		slowSyncs(c)
		modeltest.Set(a, "innodb_flush_log_at_trx_commit", "2")
		modeltest.Set(b, "innodb_flush_log_at_trx_commit", "0")
	}},
	{"small pool", model.CauseSmallPool, true, func(_, _, c *model.Node) { readsPages(c); c.Usage().PoolBytes = model.N(128 << 20) }},
	{"small and cold pool", model.CauseSmallPool, true, func(_, _, c *model.Node) {
		readsPages(c)
		c.Usage().PoolBytes, c.Usage().PoolFree = model.N(128<<20), model.R(0.5)
	}},
	{"cold pool", model.CauseColdPool, true, func(_, _, c *model.Node) { readsPages(c); c.Usage().PoolFree = model.R(0.8) }},
	{"redo log", model.CauseRedo, true, func(_, _, c *model.Node) { fullRedo(c); modeltest.Set(c, "innodb_log_file_size", "50331648") }},
	{"statements", model.CauseStatements, true, func(_, _, c *model.Node) { scans(c) }},
	{"statements empty the pool", model.CauseStatements, true, func(_, _, c *model.Node) { scans(c); readsPages(c) }},
	{"statements lack an index", model.CauseIndex, true, func(_, _, c *model.Node) {
		scans(c)
		c.Sample.Slow.Indexes.Of["shop.orders"] = model.TableIndexes{Names: []string{"PRIMARY"}, Unique: true}
	}},
	{"an index under another name", model.CauseStatements, true, func(_, _, c *model.Node) {
		scans(c)
		c.Sample.Slow.Indexes.Of["shop.orders"] = model.TableIndexes{Names: []string{"PRIMARY", "day"}, Unique: true}
	}},
	{"appliers lack an index", model.CauseIndex, true, func(_, _, c *model.Node) {
		searches(c, "shop.orders")
		c.Sample.Slow.Indexes.Of["shop.orders"] = model.TableIndexes{}
	}},
	{"no key", model.CauseKeyless, true, func(_, _, c *model.Node) { searches(c, "shop.log"); oneApplier(c) }},
	{"quota", model.CauseCores, false, func(_, _, c *model.Node) {
		noCPU(c, 0.98)
		oneApplier(c)
		c.Host.Cores, c.Host.Throttled = model.R(0.5), model.R(0.95)
	}},
	{"a quota and a small redo log", model.CauseCores, false, func(_, _, c *model.Node) {
		noCPU(c, 0.98)
		fullRedo(c)
		modeltest.Set(c, "innodb_log_file_size", "50331648")
		c.Host.Cores, c.Host.Throttled = model.R(0.5), model.R(0.95)
	}},
	{"spinning on a small redo log", model.CauseRedo, true, func(_, _, c *model.Node) {
		fullRedo(c)
		modeltest.Set(c, "innodb_log_file_size", "50331648")
		c.Host.CPU, c.Host.ServerCPU, c.Host.Throttled = model.R(0.7), model.R(0.69), model.R(0.61)
	}},
	{"neighbour", model.CauseNeighbour, false, func(_, _, c *model.Node) { noCPU(c, 0.1) }},
	{"asleep on a busy host", model.CauseUndecided, false, func(_, _, c *model.Node) { noCPU(c, 0.002) }},
	{"steal", model.CauseSteal, false, func(_, _, c *model.Node) { noCPU(c, 0.3); c.Host.Steal = model.R(0.6) }},
	{"swap", model.CauseSwap, false, func(_, _, c *model.Node) {
		slowSyncs(c)
		c.Sample.Took, c.Host.Swapped, c.Host.MajorFaults = 200*time.Millisecond, model.N(3<<30), model.R(900)
	}},
	{"one applier", model.CauseAppliers, true, func(_, _, c *model.Node) { oneApplier(c) }},
	{"old pages in swap", model.CauseUndecided, true, func(_, _, c *model.Node) { c.Host.Swapped = model.N(3 << 30) }},
	{"a busy but fast disk", model.CauseUndecided, true, func(_, _, c *model.Node) { c.Host.DiskBusy = model.R(1) }},
	{"all as busy", model.CauseUndecided, true, func(a, b, c *model.Node) {
		for _, n := range []*model.Node{a, b, c} {
			n.Host.CPU, n.Usage().PoolMisses = model.R(0.99), model.R(3000)
		}
	}},
	{"nothing measured", model.CauseUndecided, true, func(_, _, c *model.Node) { oneApplier(c); c.Host, c.Sample.Slow.Usage = nil, nil }},
}

func pausedBy(stage func(a, b, c *model.Node), hosts bool) change {
	return func(_ int, a, b, c *model.Node) {
		modeltest.Throttle(0.9, 40, a, b, c)
		measured(a, b, c)
		stage(a, b, c)
		if !hosts {
			a.Host, b.Host, c.Host = nil, nil, nil
		}
	}
}

func TestTheBottleneckIsNamedAndSQLAloneIsNeverWrong(t *testing.T) {
	for _, b := range bottlenecks {
		for way, hosts := range map[string]bool{" with hosts": true, " by SQL": false} {
			want := b.cause
			if !hosts && !b.sqlTells {
				want = model.CauseUndecided
			}
			s := diagnosed(Rules(), 12, pausedBy(b.stage, hosts))
			f := &s.Findings[0]
			if f.Cause != want || s.Flow.Nodes[0].Cause != want || s.Pending {
				t.Errorf("%s%s: %q, flow control %q, pending %v; want %q", b.name, way, f.Cause, s.Flow.Nodes[0].Cause, s.Pending, want)
			}
			if more := f.Action == "appliers" || s.Flow.Nodes[0].Reason == model.BecauseAppliers; more != (want == model.CauseAppliers) {
				t.Errorf("%s%s: action %q, reason %q", b.name, way, f.Action, s.Flow.Nodes[0].Reason)
			}
			if strings.Contains(s.Flow.Nodes[0].Because, "SELECT") {
				t.Errorf("%s%s: a statement outside a finding is not masked: %q", b.name, way, s.Flow.Nodes[0].Because)
			}
			checkTitle(t, b.name+way, f, "90% db3")
			checkTexts(t, f)
		}
	}
}

// causes returns the cause of flow control at each second.
func causes(seconds int, do change) (out []model.Cause) {
	d := NewDiagnosis()
	for i := range seconds {
		nodes := modeltest.Healthy(i)
		do(i, nodes[0], nodes[1], nodes[2])
		s := &model.Snapshot{At: nodes[0].Sample.At, Nodes: nodes}
		galera.Complete(s)
		d.Next(s)
		out = append(out, s.Flow.Nodes[0].Cause)
	}
	return out
}

func TestACauseOutlastsAGapInItsEvidenceButNotAnotherCause(t *testing.T) {
	got := causes(70, func(i int, a, b, c *model.Node) {
		pausedBy(func(_, _, c *model.Node) {
			switch {
			case i >= 40:
				noCPU(c, 0.1)
			case i%20 < 16:
				slowSyncs(c)
			}
		}, true)(i, a, b, c)
	})
	if want := []model.Cause{"", model.CauseDisk, model.CauseNeighbour}; !slices.Equal(slices.Compact(slices.Clone(got)), want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// A node that waits for checkpoints applies nothing for a second or two, again and again.
func TestANodeThatAppliesInBurstsGetsAVerdictAtEverySecond(t *testing.T) {
	bursts := func(i int, a, b, c *model.Node) {
		pausedBy(func(_, _, c *model.Node) {
			c.Sample.Status.LastCommitted = model.N(100_000 + 100*int64(i-i%3))
			if i%3 != 0 {
				c.Rates.Committed = model.R(0)
			}
		}, false)(i, a, b, c)
	}
	for seconds := 13; seconds < 16; seconds++ {
		s := diagnosed(Rules(), seconds, bursts)
		if got := s.Findings[0].Cause; got != model.CauseUndecided || s.Pending {
			t.Errorf("after %d s: %q, pending %v; want %q", seconds, got, s.Pending, model.CauseUndecided)
		}
	}
}

func TestFiguresAreWantedOnlyOnASuspicion(t *testing.T) {
	if s := diagnosed(Rules(), 5, func(_ int, a, b, c *model.Node) { measured(a, b, c) }); s.Wanted != nil || s.Pending {
		t.Errorf("calm: wanted %v, pending %v", s.Wanted, s.Pending)
	}
	slow := pausedBy(func(_, _, c *model.Node) { slowSyncs(c) }, true)
	s := diagnosed(Rules(), 4, slow)
	for _, n := range s.Nodes {
		if wanted := s.Wanted[n.ID]; wanted&model.SubjectUsage == 0 || wanted&model.SubjectIndexes != 0 || !s.Pending {
			t.Errorf("%s: wanted %b, pending %v", n.Name, wanted, s.Pending)
		}
	}
	s = diagnosed(Rules(), 30, func(i int, a, b, c *model.Node) {
		if i < 10 {
			slow(i, a, b, c)
		}
	})
	if s.Wanted != nil {
		t.Errorf("after the end: %v", s.Wanted)
	}
}

func TestWithoutPeersANodeIsComparedWithItsPast(t *testing.T) {
	for calm, want := range map[int]model.Cause{70: model.CauseSmallPool, 0: model.CauseUndecided} {
		got := causes(calm+12, func(i int, a, b, c *model.Node) {
			measured(a, b, c)
			a.Sample.Slow.Usage, b.Sample.Slow.Usage, a.Host, b.Host = nil, nil, nil, nil
			if i >= calm {
				modeltest.Throttle(0.9, 40, a, b, c)
				readsPages(c)
			}
			c.Host = nil
		})
		if got[len(got)-1] != want {
			t.Errorf("after %d calm seconds: %q, want %q", calm, got[len(got)-1], want)
		}
	}
}

func TestClientsThatPileUpAreToldWhatTheyWaitFor(t *testing.T) {
	committing := func(stage func(int, *model.Node)) change {
		return func(i int, a, b, c *model.Node) {
			measured(a, b, c)
			runOn(c, 20, inCommit, "COMMIT")
			stage(i, c)
		}
	}
	checkRules(t, []ruleCase{
		{
			rule: "clients-pile-up", name: "disk", facts: "db3 30", level: model.LevelWarning,
			bad:  committing(func(_ int, c *model.Node) { busyDisk(c) }),
			near: committing(func(_ int, c *model.Node) { busyDisk(c); c.Rates.Questions = model.R(5000) }),
		},
		{
			rule: "clients-pile-up", name: "network", facts: "db3 200", level: model.LevelWarning,
			bad: committing(func(i int, c *model.Node) {
				c.Sample.Status.EVSReplLatency = "0.19/0.2/0.21/0.01/" + model.N(int64(50*(i+1))).Text()
			}),
			near: committing(func(int, *model.Node) {}),
		},
	})
}

func TestTheNetworkIsOnlyPossibleBesideLargeWriteSets(t *testing.T) {
	for rows, want := range map[int64]model.Grade{10: model.GradeShown, 150_000: model.GradePossible} {
		s := diagnosed(Rules(), 12, func(i int, a, b, c *model.Node) {
			measured(a, b, c)
			runOn(c, 20, inCommit, "COMMIT")
			c.Sample.Status.EVSReplLatency = "0.19/0.2/0.21/0.01/" + model.N(int64(50*(i+1))).Text()
			modeltest.AddThreads(a, model.Process{ID: 77, User: "batch", Command: "Query", Query: "UPDATE wide SET v = 1"})
			a.Sample.Slow.Transactions = &model.Transactions{Rows: []model.Transaction{{Thread: 77, Modified: rows}}}
			a.Sample.Slow.Transactions.At = a.Sample.At
		})
		if f := findingOf(s, "clients-pile-up"); f == nil || f.Cause != model.CauseNetwork || f.Grade != want {
			t.Errorf("%d rows: %+v", rows, f)
		}
	}
}

func TestANeighbourIsOnlyPossibleWhileTheServerIsNearlyIdle(t *testing.T) {
	for own, want := range map[float64]model.Grade{0.3: model.GradeShown, 0.02: model.GradePossible} {
		s := diagnosed(Rules(), 12, func(_ int, a, b, c *model.Node) {
			measured(a, b, c)
			runOn(c, 20, inCommit, "COMMIT")
			noCPU(c, own)
		})
		if f := findingOf(s, "clients-pile-up"); f == nil || f.Cause != model.CauseNeighbour || f.Grade != want {
			t.Errorf("with %.2f of the CPU: %+v", own, f)
		}
	}
}

func TestClientsOutsideThePrimaryComponentHaveNoBottleneck(t *testing.T) {
	s := diagnosed(Rules(), 12, func(_ int, a, b, c *model.Node) {
		measured(a, b, c)
		runOn(c, 20, inCommit, "COMMIT")
		noCPU(c, 0.3)
		c.Sample.Status.ClusterStatus = "non-Primary"
	})
	if f := findingOf(s, "clients-pile-up"); f != nil {
		t.Errorf("%+v", f)
	}
}

func TestOnlyClientsThatWriteWaitForTheRedoLog(t *testing.T) {
	for query, want := range map[string]bool{"UPDATE orders SET paid = 1": true, "SELECT COUNT(*) FROM orders": false} {
		s := diagnosed(Rules(), 12, func(_ int, a, b, c *model.Node) {
			measured(a, b, c)
			runOn(c, 20, "Sending data", query)
			c.Usage().Checkpoint = model.R(0.97)
			modeltest.Set(c, "innodb_log_file_size", "50331648")
		})
		f := findingOf(s, "clients-pile-up")
		if got := f != nil && f.Cause == model.CauseRedo; got != want {
			t.Errorf("%s: %+v", query, f)
		}
	}
}

func TestALaggingNodeIsToldItsBottleneck(t *testing.T) {
	s := diagnosed(Rules(), 12, func(i int, a, b, c *model.Node) {
		measured(a, b, c)
		slowSyncs(b)
		b.Sample.Status.RecvQueue = model.N(130 + 10*int64(i))
	})
	if f := &s.Findings[0]; f.Rule != "lagging" || f.Cause != model.CauseDisk || f.Action != "" {
		t.Errorf("%+v", f)
	}
	checkTitle(t, "slow disk", &s.Findings[0], "db2 240 30")
}

func TestALateReplicaIsToldItsBottleneck(t *testing.T) {
	d := NewDiagnosis()
	var s *model.Snapshot
	for i := range 12 {
		link := from("db1")
		link.Behind = model.N(95 + int64(i))
		s = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: []*model.Node{plain("db1"), plain("db2", link)}}
		for _, n := range s.Nodes {
			n.Sample.At = s.At
			measured(n)
		}
		busyDisk(s.Nodes[1])
		modeltest.AddThreads(s.Nodes[1], model.Process{ID: 9, User: model.SystemUser, Command: "Slave_SQL", State: "Commit"})
		galera.Complete(s)
		d.Next(s)
	}
	if f := findingOf(s, "replica-lags"); f == nil || f.Cause != model.CauseDisk {
		t.Fatalf("%+v", s.Findings)
	}
	checkTitle(t, "slow disk", findingOf(s, "replica-lags"), "db2 db1 30")
}

func TestTheNetworkIsNotBlamedForANodeThatLacksCPU(t *testing.T) {
	for hosts, want := range map[bool]model.Cause{true: model.CauseNeighbour, false: model.CauseUndecided} {
		s := diagnosed(Rules(), 12, func(i int, a, b, c *model.Node) {
			pausedBy(func(_, _, c *model.Node) { noCPU(c, 0.1) }, hosts)(i, a, b, c)
			a.Sample.Status.EVSReplLatency = "0.001/0.09/0.3/0.05/" + model.N(int64(50*(i+1))).Text()
		})
		if f := findingOf(s, "latency"); f == nil || f.Cause != want {
			t.Errorf("hosts %v: %+v, want %q", hosts, f, want)
		}
	}
}

func TestAHugeWriteSetIsNotBlamedOnTheResourcesThatItStrains(t *testing.T) {
	for rows, want := range map[float64]model.Reason{20_000: model.BecauseHuge, 0: model.BecauseSlow} {
		s := diagnosed(Rules(), 12, pausedBy(func(_, _, c *model.Node) {
			fullRedo(c)
			c.Sample.Status.LastCommitted, c.Usage().RowsChanged = model.N(100_000), model.R(rows)
		}, true))
		f := s.Flow.Nodes[0]
		if f.Reason != want || (f.Cause == model.CauseLarge) != (rows > 0) || !f.Cause.Decided() {
			t.Errorf("%.0f rows a second: %q, %q", rows, f.Reason, f.Cause)
		}
	}
}

func TestNoNodeIsDesyncedForWhatAllShare(t *testing.T) {
	for want, stage := range map[model.Cause]func(a, b, c *model.Node){
		model.CauseDisk: func(_, b, c *model.Node) { slowSyncs(b); slowSyncs(c) },
		model.CauseLarge: func(_, _, c *model.Node) {
			c.Rates.Received, c.Usage().RowsChanged = model.R(300), model.R(40_000)
		},
	} {
		s := diagnosed(Rules(), 12, pausedBy(stage, false))
		f, effects := s.Findings[0], effectsIn(s)
		relaxes := slices.Contains(effects, model.EffectRelax)
		if f.Cause != want || slices.Contains(effects, model.EffectDesync) || relaxes != (want == model.CauseDisk) {
			t.Errorf("%s: %+v", want, f)
		}
	}
}

func TestAnotherNodeThatSyncsItsBinaryLogIsNamed(t *testing.T) {
	s := diagnosed(Rules(), 12, pausedBy(func(a, b, c *model.Node) {
		for n, sync := range map[*model.Node]string{a: "0", b: "1", c: "1"} {
			modeltest.Set(n, "innodb_flush_log_at_trx_commit", "2")
			modeltest.Set(n, "log_bin", "ON")
			modeltest.Set(n, "log_slave_updates", "ON")
			modeltest.Set(n, "sync_binlog", sync)
		}
		allOf(slowSyncs, b, c)
		b.Sample.Status.RecvQueue = model.N(30)
	}, true))
	f := &s.Findings[0]
	if f.Cause != model.CauseDurability {
		t.Errorf("%+v", f)
	}
	checkTitle(t, "two sync their binary logs", f, "db3 db2 sync_binlog db1")
}
