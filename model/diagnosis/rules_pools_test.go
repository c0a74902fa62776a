package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// diagnosedBehind plays some seconds of a cluster with one balancer, which has a queue in those that full names.
func diagnosedBehind(b model.Balancer, nodes change, full func(second int) bool) (s *model.Snapshot) {
	d := newDiagnosis(Rules())
	for second := range 8 {
		now := b
		if !full(second) {
			now.Found.Queues = nil
		}
		c := routingCase{balancers: both(now), nodes: nodes}
		s = c.after(d, second, second+1)
	}
	return s
}

func always(int) bool { return true }

func TestClientsThatWaitInABalancerSetTheVerdict(t *testing.T) {
	queued := func(b model.Balancer, q model.Queue) model.Balancer {
		q.Limit = 25
		b.Found.Queues = []model.Queue{q}
		return b
	}
	proxy, lb := proxySQL("db2 active 25, db1 standby", ""), byPort("lb1", "db2 active 25, db1 standby backup")
	leak := model.Queue{Pool: "10", Waiting: 6, Wait: 9 * time.Second, Idle: model.Occupant{Host: "web7", Count: 24}}
	early := leak
	early.Connections = []model.Connection{{ID: 1, Host: "web7", Idle: time.Minute}}
	leak.Connections = []model.Connection{{ID: 1, Host: "web7", Idle: time.Hour}}
	storm := model.Queue{
		Pool: "10", Waiting: 9, Wait: time.Second,
		Running: model.Occupant{Form: "call pay(?)", Count: 25},
	}
	waits := func(pool string, wait time.Duration) model.Queue {
		return model.Queue{Pool: pool, Waiting: 9, Wait: wait}
	}
	crowd := model.Queue{Pool: "10", Waiting: 30, Wait: 300 * time.Millisecond}
	scans := together(runningFor(3*time.Second, 25, "Sending data"), hostWith(64, 0.4))
	for name, c := range map[string]struct {
		balancer model.Balancer
		nodes    change
		full     func(int) bool
		level    model.Level
		action   string
	}{
		"a leak":            {queued(proxy, leak), nil, always, model.LevelCritical, model.CloseIdle},
		"too early to tell": {queued(proxy, early), nil, always, model.LevelCritical, ""},
		"a storm":           {queued(proxy, storm), scans, always, model.LevelWarning, model.RefuseStatement},
		"refused at once":   {queued(proxy, model.Queue{Pool: "10", Refused: true}), nil, always, model.LevelCritical, ""},
		"HAProxy's queue":   {queued(lb, waits("galera", time.Second)), nil, always, model.LevelWarning, ""},
		"HAProxy's limit":   {queued(lb, model.Queue{Pool: "front", Frontend: true}), nil, always, model.LevelWarning, ""},
		"busy for a moment": {queued(proxy, leak), nil, func(second int) bool { return second == 6 }, model.LevelOK, ""},
		"a long queue":      {queued(proxy, crowd), nil, always, model.LevelWarning, ""},
		"short waits":       {queued(proxy, waits("10", time.Millisecond)), nil, always, model.LevelOK, ""},
		"another cluster's": {queued(proxy, waits("50", time.Minute)), nil, always, model.LevelOK, ""},
	} {
		s := diagnosedBehind(c.balancer, c.nodes, c.full)
		got := model.Finding{}
		if f := findingOf(s, "pool-full"); f != nil {
			got = *f
		}
		if got.Level != c.level || got.Action != c.action || s.Headline.Level < c.level {
			t.Errorf("%s: level %v and action %q, want %v and %q", name, got.Level, got.Action, c.level, c.action)
		}
		kills := slices.ContainsFunc(got.Steps, func(s model.Step) bool { return s.Effect == model.EffectKill })
		if got.Action == model.RefuseStatement && kills {
			t.Errorf("%s: a kill is advised beside the rule: %q", name, got.Do)
		}
	}
}

func TestAFullPoolNamesOnlyWhatHasManyOfItsConnections(t *testing.T) {
	finding := func(q model.Queue, nodes change) *model.Finding {
		proxy := proxySQL("db2 active 25, db1 standby", "")
		q.Pool, q.Limit, q.Waiting, q.Wait = "10", 25, 9, time.Second
		proxy.Found.Queues = []model.Queue{q}
		return findingOf(diagnosedBehind(proxy, nodes, always), "pool-full")
	}
	victim := model.Occupant{Form: "commit", Count: 1}
	if f := finding(model.Queue{Running: victim}, nil); strings.Contains(f.Title, victim.Form) {
		t.Errorf("one connection is blamed: %s", f.Title)
	}
	inBursts := func(second int, a, b, c *model.Node) {
		hostWith(64, 0.4)(second, a, b, c)
		if second%4 != 3 {
			runningFor(3*time.Second, 25, "Sending data")(second, a, b, c)
		}
	}
	if f := finding(model.Queue{Running: victim}, inBursts); f.Action != model.RefuseStatement {
		t.Errorf("want a rule also between two bursts, got %q and %q", f.Title, f.Action)
	}
}

func TestAnyConsoleLearnsOfAQueryRuleFromProxySQL(t *testing.T) {
	late := model.QueryRule{By: "ann@ops1", Until: modeltest.HealthyStart.Add(-time.Hour)}
	late.User, late.Digest, late.Text = "app", "0x45077009444BA976", "CALL pay(?)"
	other := late
	other.By, other.Until, other.Diverts = "bob@ops2", modeltest.HealthyStart.Add(time.Hour), true
	proxy := proxySQL("db1 active 5, db2 standby", "")
	proxy.Found.Rules = []model.QueryRule{other, late}
	f := findingOf(diagnosedBehind(proxy, nil, always), "query-rule")
	if f == nil || f.Level != model.LevelWarning || f.Action != model.RemoveQueryRule || !f.Blame.QueryRule.Same(late) {
		t.Fatalf("want a warning that offers to remove the rule whose time is over: %+v", f)
	}
	if !strings.Contains(f.Title, "pay") {
		t.Errorf("the statement is not named: %s", f.Title)
	}
}

func TestTheVerdictOnAQueryRuleIsCriticalWhileNobodyIsServed(t *testing.T) {
	for name, c := range map[string]struct {
		diverts             bool
		commits, statements float64
		want                model.Level
	}{
		"orders come in":             {true, 8, 3, model.LevelWarning},
		"a shop that only reads":     {true, 0, 200, model.LevelWarning},
		"the workers wait":           {true, 0.2, 1, model.LevelCritical},
		"every order is rolled back": {false, 0, 200, model.LevelCritical},
	} {
		proxy := proxySQL("db1 active 5, db2 standby", "")
		proxy.Found.Rules = []model.QueryRule{{By: "ann@ops1", Until: modeltest.HealthyStart, Diverts: c.diverts}}
		rates := func(_ int, db1, db2, db3 *model.Node) {
			for _, n := range []*model.Node{db1, db2, db3} {
				n.Rates.Committed, n.Rates.Questions = model.R(c.commits), model.R(c.statements)
			}
		}
		if f := findingOf(diagnosedBehind(proxy, rates, always), "query-rule"); f == nil || f.Level != c.want {
			t.Errorf("%s: got %+v, want level %v", name, f, c.want)
		}
	}
}

func TestEditsThatWereLeftAsideInProxySQLAreAFinding(t *testing.T) {
	proxy := proxySQL("db1 active 5, db2 standby", "")
	proxy.Found.EditsAside = true
	if f := findingOf(diagnosedBehind(proxy, nil, always), "query-rule"); f == nil || f.Action != model.RemoveQueryRule {
		t.Errorf("got %+v, want a finding that offers to put them back", f)
	}
}
