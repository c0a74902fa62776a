package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// holdLock gives thread 42 a metadata lock on object, or a backup lock if object is empty.
func holdLock(n *model.Node, mode, object string) {
	l := model.Lock{Thread: 42, Kind: model.LockMetadata, Mode: mode, Object: object}
	if object == "" {
		l.Kind = model.LockBackup
	}
	if n.Sample.Slow.Locks == nil {
		n.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: n.Sample.At}, Metadata: true}
	}
	n.Sample.Slow.Locks.Known = append(n.Sample.Slow.Locks.Known, l)
}

// change modifies the three nodes at a given second.
type change func(second int, db1, db2, db3 *model.Node)

// diagnosed runs the rules on the changed nodes for some seconds and returns the last snapshot.
func diagnosed(rules []rule.Rule, seconds int, do change) *model.Snapshot {
	return diagnosedBy(newDiagnosis(rules), seconds, do)
}

func diagnosedBy(d *Diagnosis, seconds int, do change) *model.Snapshot {
	var s *model.Snapshot
	for i := range seconds {
		nodes := modeltest.Healthy(i)
		do(i, nodes[0], nodes[1], nodes[2])
		s = &model.Snapshot{At: modeltest.HealthyStart.Add(time.Duration(i) * time.Second), Nodes: nodes}
		galera.Complete(s)
		d.Next(s)
	}
	return s
}

// ruleCase is a situation that a rule must report (bad) and a similar one that it must not (near).
type ruleCase struct {
	rule      string
	name      string       // if the rule has several cases
	reason    model.Reason // of the node that causes flow control
	facts     string       // see checkTitle
	level     model.Level
	seconds   int // 12 if 0
	bad, near change
}

// ownRules are the rules that these tests are about.
func ownRules() []rule.Rule {
	var out []rule.Rule
	for _, table := range [][]rule.Rule{load.StopRules, load.FlowRules, load.TransferRules, configuration.Rules, configuration.VersionRules, load.Rules} {
		out = append(out, table...)
	}
	return out
}

func findingOf(s *model.Snapshot, rule string) *model.Finding {
	for i := range s.Findings {
		if s.Findings[i].Rule == rule {
			return &s.Findings[i]
		}
	}
	return nil
}

func checkRules(t *testing.T, troubles []ruleCase) {
	t.Helper()
	for _, c := range troubles {
		seconds := cmp.Or(c.seconds, 12)
		s := diagnosed(ownRules(), seconds, c.bad)
		f := findingOf(s, c.rule)
		if f == nil {
			t.Errorf("%s %q is not found, but %+v", c.rule, c.name, s.Findings)
			continue
		}
		if f.Level != c.level {
			t.Errorf("%s %q: %v, not %v", c.rule, c.name, f.Level, c.level)
		}
		checkTitle(t, c.name, f, c.facts)
		checkTexts(t, f)
		if c.reason != "" && s.Flow.Nodes[0].Reason != c.reason {
			t.Errorf("%s %q: reason %q, not %q", c.rule, c.name, s.Flow.Nodes[0].Reason, c.reason)
		}
		if c.near == nil {
			continue
		}
		if f := findingOf(diagnosed(ownRules(), seconds, c.near), c.rule); f != nil {
			t.Errorf("%s is found where it is not: %+v", c.rule, f)
		}
	}
}

// checkTexts checks that a finding is complete and well formed.
func checkTexts(t *testing.T, f *model.Finding) {
	t.Helper()
	if f.Title == "" || f.Why == "" || len(f.Do) == 0 || len(f.Evidence) == 0 {
		t.Errorf("%s lacks a part: %+v", f.Rule, f)
	}
	texts := append([]string{f.Why}, f.Do...)
	for _, text := range texts {
		if !strings.HasSuffix(text, ".") || strings.ContainsAny(text, "{}\n") || strings.Contains(text, "%!") || text[:1] != strings.ToUpper(text[:1]) {
			t.Errorf("%s: no full sentence: %q", f.Rule, text)
		}
	}
	if strings.ContainsAny(f.Title, "{}\n") || strings.HasSuffix(f.Title, ".") || strings.Contains(f.Title, "%!") {
		t.Errorf("%s: title %q", f.Rule, f.Title)
	}
	for _, e := range f.Evidence {
		if e.Variable == "" || e.Value == "" || strings.Contains(e.Value, "%!") {
			t.Errorf("%s: evidence %+v", f.Rule, e)
		}
	}
	for _, id := range f.Nodes {
		if !strings.HasSuffix(id, ":3306") {
			t.Errorf("%s: node %q is no ID", f.Rule, id)
		}
	}
}

func TestACalmClusterHasNoFindings(t *testing.T) {
	if s := diagnosed(ownRules(), 30, func(int, *model.Node, *model.Node, *model.Node) {}); len(s.Findings) > 0 || len(s.Events) > 0 {
		t.Errorf("%+v, %+v", s.Findings, s.Events)
	}
	bare := diagnosed(ownRules(), 30, func(_ int, a, b, c *model.Node) {
		for _, n := range []*model.Node{a, b, c} {
			n.Sample.Slow, n.Rates = model.Slow{}, model.Rates{}
		}
	})
	if len(bare.Findings) > 0 {
		t.Errorf("without variables and rates: %+v", bare.Findings)
	}
}

func TestEveryRuleSaysWhereItComesFrom(t *testing.T) {
	seen := make(map[string]bool)
	for _, r := range ownRules() {
		if r.ID == "" || seen[r.ID] || r.Source == "" || r.Level == model.LevelOK || r.Find == nil {
			t.Errorf("rule %+v", r)
		}
		seen[r.ID] = true
	}
}

func TestFlowControlIsFoundWithItsBrakeAndTheReason(t *testing.T) {
	checkRules(t, []ruleCase{
		{
			rule: "flow-control-standstill", name: "slow node", reason: model.BecauseSlow, facts: "97% db3 56 4", level: model.LevelCritical,
			bad:  func(_ int, a, b, c *model.Node) { modeltest.Throttle(0.97, 56, a, b, c) },
			near: func(_ int, a, b, c *model.Node) { modeltest.Throttle(0.79, 56, a, b, c) },
		},
		{
			rule: "flow-control", name: "heavy", facts: "45% db3", level: model.LevelWarning,
			bad: func(_ int, a, b, c *model.Node) { modeltest.Throttle(0.45, 56, a, b, c) }, near: func(_ int, a, b, c *model.Node) { modeltest.Throttle(0.04, 56, a, b, c) },
		},
		{
			rule: "flow-control", name: "light", facts: "6%", level: model.LevelNotice,
			bad: func(_ int, a, b, c *model.Node) { modeltest.Throttle(0.06, 56, a, b, c) }, near: func(i int, a, b, c *model.Node) { modeltest.Throttle(0.5*float64(i%2), 56, a, b, c) },
		},
		{ // never 3 s on the same side of a standstill
			rule: "flow-control", name: "around the threshold", level: model.LevelWarning,
			bad: func(i int, a, b, c *model.Node) { modeltest.Throttle(0.75+0.1*float64(i%2), 56, a, b, c) },
		},
		{
			rule: "flow-control-standstill", name: "one applier", reason: model.BecauseAppliers, facts: "90% db3 1 4 40", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				measured(a, b, c)
				c.Sample.Status.ApplierThreads = model.N(1)
			},
		},
		{
			rule: "flow-control-standstill", name: "metadata lock", reason: model.BecauseLock, facts: "90% db3 42 40", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				modeltest.AddThreads(c, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting for table metadata lock", Time: 9 * time.Second},
					model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: 30 * time.Second})
				holdLock(c, "SHARED_READ_ONLY", "shop.orders")
			},
		},
		{
			rule: "flow-control-standstill", name: "lock shown as isolation", reason: model.BecauseLock, facts: "90% db3 42 40", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				modeltest.AddThreads(c, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting to execute in isolation", Query: "INSERT INTO orders VALUES (1)", Time: 9 * time.Second},
					model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: 30 * time.Second})
				holdLock(c, "SHARED_READ_ONLY", "shop.orders")
			},
		},
		{
			rule: "flow-control-standstill", name: "schema change", reason: model.BecauseDDL, facts: "90% db3 7 40", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				modeltest.AddThreads(c, model.Process{ID: 7, User: model.SystemUser, Command: "Query", Query: "ALTER TABLE t ADD x INT", Time: 9 * time.Second})
			},
		},
		{
			rule: "flow-control-standstill", name: "huge write-set", reason: model.BecauseHuge, facts: "90% db3 11s", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				c.Sample.Status.LastCommitted = model.N(100_000)
				c.Sample.Processes.Rows = append(c.Sample.Processes.Rows, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep"})
				c.Sample.Slow.Transactions = &model.Transactions{Rows: []model.Transaction{{Thread: 2, Modified: 5000}}}
			},
		},
		{
			rule: "flow-control-standstill", name: "no size is known", reason: model.BecauseStuck, facts: "90% db3",
			level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				c.Sample.Status.LastCommitted = model.N(100_000)
			},
		},
		{
			rule: "flow-control-standstill", name: "catching up", reason: model.BecauseJoined, facts: "90% db3", level: model.LevelCritical,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Throttle(0.9, 40, a, b, c)
				c.Sample.Status.LocalState = model.N(int64(model.StateJoined))
			},
		},
		{
			rule: "flow-control-unseen", facts: "100%", level: model.LevelCritical,
			bad: func(_ int, a, b, _ *model.Node) { a.Rates.Paused, b.Rates.Paused = model.R(1), model.R(1) },
			near: func(_ int, a, b, c *model.Node) {
				a.Rates.Paused, b.Rates.Paused = model.R(1), model.R(1)
				c.Rates.FCSent = model.R(0.5)
			},
		},
		{
			rule: "lagging", name: "growing", facts: "db2 240", level: model.LevelWarning,
			bad: func(i int, _, b, _ *model.Node) { b.Sample.Status.RecvQueue = model.N(130 + 10*int64(i)) },
			near: func(i int, _, b, _ *model.Node) {
				b.Sample.Status.RecvQueue = model.N(130 + 10*int64(i))
				b.Sample.Status.LocalState = model.N(int64(model.StateDonor))
			},
		},
		{
			rule: "lagging", name: "shrinking", facts: "db2 130 13s", level: model.LevelNotice,
			bad:  func(i int, _, b, _ *model.Node) { b.Sample.Status.RecvQueue = model.N(240 - 10*int64(i)) },
			near: func(i int, _, b, _ *model.Node) { b.Sample.Status.RecvQueue = model.N(400 * int64((i+1)%2)) },
		},
	})
}

// readLock simulates FLUSH TABLES WITH READ LOCK.
func readLock(second int, n *model.Node) {
	st := &n.Sample.Status
	st.LocalState, st.DesyncCount, st.LastCommitted, st.RecvQueue = model.N(int64(model.StateDonor)), model.N(1), model.N(100_000), model.N(1+100*int64(second))
}

func TestAReadLockIsDistinguishedFromAStateTransferAndFromADesyncByHand(t *testing.T) {
	tableLock := func(i int, c *model.Node) {
		readLock(i, c)
		modeltest.Set(c, "wsrep_desync", "ON")
		modeltest.AddThreads(c, model.Process{ID: 2, User: model.SystemUser, Command: "Sleep", State: "Waiting for table metadata lock", Time: time.Second},
			model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep", Time: 30 * time.Second})
		holdLock(c, "SHARED_READ_ONLY", "shop.orders")
	}
	checkRules(t, []ruleCase{
		{ // a manual desync does not hide a lock, and a short wait does not count
			rule: "read-lock", name: "table lock", facts: "db3 42", level: model.LevelWarning,
			bad: func(i int, _, _, c *model.Node) { tableLock(i, c) },
			near: func(i int, _, _, c *model.Node) {
				tableLock(i, c)
				c.Sample.Status.LastCommitted = model.N(100_000 + 50*int64(i))
			},
		},
		{
			rule: "read-lock", name: "known holder", facts: "db3 42", level: model.LevelWarning,
			bad: func(i int, _, _, c *model.Node) {
				readLock(i, c)
				modeltest.AddThreads(c, model.Process{ID: 42, User: "backup", Host: "db3", Command: "Sleep", Time: time.Duration(i) * time.Second})
				holdLock(c, "BACKUP_FTWRL2", "")
			},
			near: func(i int, _, _, c *model.Node) {
				readLock(i, c)
				modeltest.Set(c, "wsrep_desync", "ON")
			},
		},
		{
			rule: "read-lock", name: "unknown holder", facts: "db3", level: model.LevelWarning,
			bad: func(i int, _, _, c *model.Node) {
				readLock(i, c)
				c.Sample.Slow = model.Slow{}
				modeltest.AddThreads(c, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for backup lock", Query: "INSERT INTO t VALUES (1)", Time: time.Second})
			},
			near: func(i int, a, _, c *model.Node) {
				readLock(i, c)
				*a = model.Node{ID: a.ID, Name: a.Name, Address: a.Address, Link: model.LinkDown, Listed: true}
			},
		},
	})
}

// A status that shows a desync triggers a reread of the variables, before that status reaches a snapshot.
func TestAReadingOfVariablesBetweenStatusAndSnapshotIsYoungerThanTheDesync(t *testing.T) {
	s := diagnosed(load.FlowRules, 12, func(i int, _, _, c *model.Node) {
		c.Sample.At = c.Sample.At.Add(-300 * time.Millisecond)
		c.Sample.Slow.Variables.At = modeltest.HealthyStart.Add(3*time.Second - 200*time.Millisecond)
		if i >= 3 {
			readLock(i, c)
		}
	})
	if findingOf(s, "read-lock") == nil {
		t.Errorf("the read lock is not found: %+v", s.Findings)
	}
}

// A console that starts now has the variables before its first snapshot.
func TestAReadLockIsReportedByAConsoleThatStartsInTheMiddleOfIt(t *testing.T) {
	s := diagnosed(load.FlowRules, 12, func(i int, _, _, c *model.Node) {
		c.Sample.Slow.Variables.At = modeltest.HealthyStart.Add(-200 * time.Millisecond)
		readLock(i, c)
	})
	if findingOf(s, "read-lock") == nil {
		t.Errorf("the read lock is not found: %+v", s.Findings)
	}
}

func TestFlowControlThatComesAndGoesDoesNotFlap(t *testing.T) {
	share := func(i int) float64 { return []float64{0.97, 0.96, 0.2, 0.99, 0.98, 0.97, 0.4, 0.95, 0, 0.96}[i%10] }
	s := diagnosed(load.FlowRules, 60, func(i int, a, b, c *model.Node) { modeltest.Throttle(share(i), 56, a, b, c) })
	said := 0
	for _, e := range s.Events {
		if e.Kind == model.EventFinding || e.Kind == model.EventCleared {
			said++
		}
	}
	// A warning, and that it got worse.
	if said != 2 || findingOf(s, "flow-control-standstill") == nil || findingOf(s, "flow-control") != nil {
		t.Errorf("%d events, findings %+v", said, s.Findings)
	}
}

func TestBandsOfFlowControlHandOverAtOnce(t *testing.T) {
	for seconds := 5; seconds < 20; seconds++ {
		s := diagnosed(load.FlowRules, seconds, func(i int, a, b, c *model.Node) {
			share := 0.95
			if i >= 10 {
				share = 0.5
			}
			modeltest.Throttle(share, 56, a, b, c)
		})
		if len(s.Findings) != 1 {
			t.Errorf("after %d s: %s", seconds, fmt.Sprint(s.Findings))
		}
	}
}

func TestAStallWhoseShareHoversAroundTheLimitIsOne(t *testing.T) {
	share := func(i int) float64 {
		if i < 5 {
			return 0.85
		}
		return 0.7 + 0.1*float64(i/4%2)
	}
	s := diagnosed(load.FlowRules, 60, func(i int, a, b, c *model.Node) { modeltest.Throttle(share(i), 56, a, b, c) })
	if findingOf(s, "flow-control-standstill") == nil || slices.ContainsFunc(s.Events, func(e model.Event) bool { return e.Kind == model.EventCleared }) {
		t.Errorf("findings %+v, events %+v", s.Findings, s.Events)
	}
}

func TestOnlyWhatMayLoadANodeIsSuspectedOfIt(t *testing.T) {
	suspect := func(p model.Process) string {
		p.ID, p.User, p.Host, p.Command, p.Query = 7, "app", "web1", "Query", "SELECT 1 FROM orders"
		s := diagnosed(load.FlowRules, 12, func(_ int, a, b, c *model.Node) {
			modeltest.Throttle(0.5, 56, a, b, c)
			modeltest.AddThreads(c, p)
		})
		f := findingOf(s, "flow-control")
		return strings.Join(f.Do, " ") + fmt.Sprint(f.Evidence)
	}
	if text := suspect(model.Process{State: "Sending data", Time: time.Minute}); !strings.Contains(text, "thread 7") {
		t.Errorf("a long query is not named: %s", text)
	}
	for what, p := range map[string]model.Process{
		"a victim":     {State: "Waiting for certification", Time: time.Minute},
		"a short read": {State: "Sending data", Time: time.Second},
	} {
		if text := suspect(p); strings.Contains(text, "thread 7") {
			t.Errorf("%s is suspected: %s", what, text)
		}
	}
}
