package sweep

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
)

func TestAStatementFindsItsDigestInProxySQLsSpelling(t *testing.T) {
	long := "SELECT " + strings.Repeat("email AS a_long_alias, ", 100) + "id FROM t WHERE v = 1"
	for _, c := range []struct {
		statement string
		digest    balancer.Digest
		want      bool
	}{
		{
			"/* web */ SELECT `v`, -1, null, x'ab', \"s\" FROM t t1 WHERE id IN (1,2,3,4,5) and v > -3",
			balancer.Digest{Text: "SELECT `v`,?,null,x?,? FROM t t1 WHERE id IN (?,?,?,...) and v > ?"},
			true,
		},
		{"insert into t(v) values (1), (2)", balancer.Digest{Text: "insert into t(v) values (?),(?),(?)"}, true},
		{"call pay(7, _binary'a')", balancer.Digest{Text: "call pay(?,_binary?)"}, true},
		{long, balancer.Digest{Text: strings.ReplaceAll(long, ", ", ",")[:2048], Cut: true}, true},
		{"SELECT v FROM t WHERE id = 1", balancer.Digest{Text: "SELECT v FROM t WHERE id > ?"}, false},
		{"SELECT v FROM t WHERE id = 1", balancer.Digest{Text: "SELECT v FROM t"}, false},
		{"SELECT v FROM t1 WHERE id = 1", balancer.Digest{Text: "SELECT v FROM t2 WHERE id = ?"}, false},
	} {
		found := new(Survey).matching([]balancer.Digest{c.digest}, new(sqltext.Forms).Of(c.statement))
		if (len(found) == 1) != c.want {
			t.Errorf("%.60s and %.60s: want a match: %v", c.statement, c.digest.Text, c.want)
		}
	}
}

func TestProxySQLShowsWhatTheClientsOfTheCopiesSend(t *testing.T) {
	inner := listed("root", "Query", "SELECT v FROM t WHERE id = 1")
	v, copies := surveyed(Selector{Form: inner.form}, inner), slices.Repeat([]*thread{&inner}, 8)
	sessions := func(count int, seenAs, statement string) []balancer.Session {
		return slices.Repeat([]balancer.Session{{User: "web", SeenAs: seenAs, Statement: statement}}, count)
	}
	for name, c := range map[string]struct {
		sessions []balancer.Session
		want     string
	}{
		"the statement itself":       {sessions(8, "lb:9", "SELECT v FROM t WHERE id = 2"), inner.form},
		"a CALL on their connection": {sessions(8, "lb:1", "CALL pay(1)"), sqltext.Normalise("CALL pay(1)")},
		"a CALL on others":           {sessions(8, "lb:9", "CALL pay(1)"), ""},
		"most come directly":         {sessions(1, "lb:9", "SELECT v FROM t WHERE id = 2"), ""},
	} {
		if _, form := v.sentAs(c.sessions, copies); form != c.want {
			t.Errorf("%s: got %q, want %q", name, form, c.want)
		}
	}
}

func TestARuleIsTheFirstStepUnlessItLeavesHalfATransaction(t *testing.T) {
	plain := runs("id = 1")
	for name, c := range map[string]struct {
		copy thread
		want bool
	}{
		"a plain storm": {plain, true},
		"after a write": {with(plain, func(t *thread) { t.written = model.N(1) }), false},
		"in a CALL":     {with(plain, func(t *thread) { t.written, t.call = model.N(1), culprit.SignBody }), true},
		"a runaway":     {with(plain, func(t *thread) { t.Time = time.Hour }), false},
	} {
		v := surveyed(Selector{Form: plain.form}, c.copy)
		v.Digests = []balancer.Digest{{ID: "0x1"}}
		if v.PrefersRule() != c.want {
			t.Errorf("%s: want the rule first: %v", name, c.want)
		}
	}
}

func TestARefusalBeginsAsADiversionIfTransactionsMaySendTheStatement(t *testing.T) {
	autocommit := with(runs("id = 1"), func(t *thread) { t.inTransaction = model.Off })
	begun := with(autocommit, func(t *thread) { t.inTransaction = model.On })
	checkout := with(begun, func(t *thread) { t.written = model.N(1) })
	call := with(begun, func(t *thread) { t.call = culprit.SignBody })
	update := listed("app", "Query", "UPDATE t SET v = 1 WHERE id = 1")
	update.inTransaction = model.On
	for name, c := range map[string]struct {
		copies                      []thread
		transactions, broad         bool
		diverts, refuses, preferred bool
	}{
		"no transactions":      {copies: []thread{autocommit}, refuses: true, preferred: true},
		"starved transactions": {[]thread{autocommit}, true, false, true, true, true},
		"a broad refusal":      {[]thread{autocommit}, true, true, false, true, true},
		"one is seen":          {[]thread{autocommit, autocommit, checkout}, true, false, true, false, true},
		"a write":              {[]thread{update}, true, false, true, true, true},
		"a CALL":               {[]thread{call}, true, false, true, true, true},
		"after BEGIN":          {[]thread{begun}, true, false, false, true, true},
		"after a write":        {copies: []thread{checkout}, transactions: true},
	} {
		v := surveyed(Selector{Form: c.copies[0].form, Broad: c.broad}, c.copies...)
		v.Digests, v.hasTransactions = []balancer.Digest{{ID: "0x1"}}, c.transactions
		diverts := v.rule(Order{Rule: Refuse}).Diverts
		if diverts != c.diverts || v.mayRefuseLater() != c.refuses || v.PrefersRule() != c.preferred {
			t.Errorf("%s: diverts: %v, may refuse: %v, is first: %v", name, diverts, v.mayRefuseLater(), v.PrefersRule())
		}
	}
}

func TestADiversionShowsWhetherTransactionsSendTheStatement(t *testing.T) {
	// Each character is a second: one copy runs (r) or many (R), one has ended, it is unclear, or nothing happens.
	for _, c := range []struct {
		seconds      string
		divertedFrom int
		want         trialResult
	}{
		{"rre....", 0, noTransactions},
		{"rre...", 0, undecided},
		{"..?..", 0, noTransactions},
		{"....?", 0, undecided},
		{"..r", 0, transactionsToo},
		{"r...e", 0, transactionsToo},
		{"rrrrrrr", 0, undecided},
		{"rrrr", 99, undecided},
		{"rrrrr", 99, onlyTransactions},
		{"RRRRR", 99, undecided},
		{"rrrrrrr", 6, undecided},
		{".......", 99, undecided},
	} {
		var tried trial
		var ended int64
		for i, what := range c.seconds {
			if what == 'e' {
				ended++
			}
			tried.add(sighting{
				at: time.Unix(int64(i), 0), diverts: i == c.divertedFrom, unclear: what == '?',
				running: map[rune]int64{'r': 1, 'R': 25}[what], matched: 1, ended: ended,
			})
		}
		if tried.result != c.want {
			t.Errorf("%+v: got %d", c, tried.result)
		}
	}
}

func TestAProxySQLThatMissesTheRefusalGetsItLater(t *testing.T) {
	lb1, lb2 := &fakeProxy{name: "lb1"}, &fakeProxy{name: "lb2"}
	k := &keeper{rule: &balancer.Rule{}, proxies: []balancer.Proxy{lb1, lb2}, states: make([]ruleState, 2)}
	k.rule.Diverts = true
	k.keep(t.Context(), true)
	k.rule.Diverts = false
	for _, lb2.down = range []error{balancer.ErrPendingEdits, nil} {
		k.keep(t.Context(), true)
		fails, second := lb2.down != nil, k.states[1]
		if k.states[0].diverts || !second.has || second.diverts != fails || (second.err != nil) != fails {
			t.Errorf("with %v: the instances are %+v", lb2.down, k.states)
		}
	}
}

func TestARefusalGivesWayToItsDiversionIfCommitsFall(t *testing.T) {
	for _, c := range []struct {
		age    time.Duration
		lately Service
		want   trialResult
	}{
		{5 * time.Second, Service{Known: true, Commits: 4}, refusalHurts},
		{5 * time.Second, Service{Known: true, Commits: 70}, noTransactions},
		{5 * time.Second, Service{}, noTransactions},
		{time.Second, Service{Known: true, Commits: 4}, noTransactions},
		{time.Hour, Service{Known: true, Commits: 4}, noTransactions},
	} {
		tried := trial{result: noTransactions, refusedSince: time.Unix(0, 0), commits: 80}
		if tried.judgeRefusal(tried.refusedSince.Add(c.age), c.lately); tried.result != c.want {
			t.Errorf("%+v: got %d", c, tried.result)
		}
	}
}

func TestARuleThatWeMayNotAddIsPrintedWithItsUndoing(t *testing.T) {
	s, denied := &model.Snapshot{Cluster: "shop", Nodes: []*model.Node{server}}, &balancer.Error{Kind: model.FailAccess}
	for name, c := range map[string]struct {
		session  actions.Session
		lb1, lb2 error
		code     string
		printed  bool
		standby  []string
	}{
		"both can take it":    {},
		"one of two can":      {lb2: balancer.ErrPendingEdits},
		"a read-only console": {session: actions.Session{ReadOnly: true}, code: actions.CodeReadOnly, printed: true},
		"read-only ProxySQLs": {lb1: denied, lb2: denied, code: codeNoRule, printed: true},
		"pending edits":       {lb1: balancer.ErrPendingEdits, lb2: balancer.ErrPendingEdits, code: codeNoRule},
		"edits in one, and no privilege in the other": {
			lb1: balancer.ErrPendingEdits, lb2: denied, code: codeNoRule, printed: true,
		},
		"only the standby can take it": {
			lb1: balancer.ErrPendingEdits, standby: []string{"lb2"}, code: codeNoRule, printed: true,
		},
	} {
		v := surveyed(Selector{}, runs("id = 1"))
		v.Digests, v.Obstacles = []balancer.Digest{{ID: "0x1"}}, map[string]error{"lb1": c.lb1, "lb2": c.lb2}
		v.standby = c.standby
		p := v.Plan(s, c.session, Order{Lasts: time.Minute, Rule: Refuse})
		undoes := slices.ContainsFunc(ByHand(s, p), func(line string) bool { return strings.HasPrefix(line, "DELETE") })
		for _, line := range ByHand(s, p) {
			if len(line) > 78 || strings.Count(line, "'")%2 != 0 {
				t.Errorf("%s: a terminal would break a value in %q", name, line)
			}
		}
		if p.RefusalCode() != c.code || undoes != c.printed {
			t.Errorf("%s: refused with %q and printed: %v; want %q and %v", name, p.RefusalCode(), undoes, c.code, c.printed)
		}
	}
}

// fakeProxy has at most one rule.
type fakeProxy struct {
	balancer.Proxy
	name string
	has  bool
	down error
}

func (p *fakeProxy) Settings() *balancer.Settings { return &balancer.Settings{Name: p.name} }

func (p *fakeProxy) AddRule(context.Context, *balancer.Rule) error {
	p.has = p.has || p.down == nil
	return p.down
}

func (p *fakeProxy) RemoveRule(context.Context, clue.QueryRule) error {
	p.has = p.has && p.down != nil
	return p.down
}

func (p *fakeProxy) Hits(context.Context, clue.QueryRule) (model.Num, error) {
	return model.Num{V: 5, Known: p.has}, p.down
}

func TestARuleIsKeptInEveryProxySQLThatCanHaveIt(t *testing.T) {
	lb1, lb2 := &fakeProxy{name: "lb1"}, &fakeProxy{name: "lb2", down: context.DeadlineExceeded}
	k := &keeper{rule: &balancer.Rule{}, proxies: []balancer.Proxy{lb1, lb2}, states: make([]ruleState, 2)}
	j := &job{Survey: &Survey{}}
	for _, c := range []struct {
		when           string
		change         func()
		wanted, goesOn bool
		in             string
		fails          bool
	}{
		{"one is down", func() {}, true, true, "lb1", true},
		{"it is back", func() { lb2.down = nil }, true, true, "lb1 lb2", false},
		{"the brake", func() {}, false, true, "", false},
		{"resumed", func() {}, true, true, "lb1 lb2", false},
		{"a colleague removes it from one", func() { lb1.has = false }, true, true, "lb2", true},
		{"it is not added again", func() {}, true, true, "lb2", true},
		{"and from the other", func() { lb2.has = false }, true, false, "", true},
	} {
		c.change()
		k.keep(t.Context(), c.wanted)
		goesOn := k.report(j)
		in := strings.Join(j.ruleIn, " ")
		truthful := lb1.has == strings.Contains(in, "lb1") && lb2.has == strings.Contains(in, "lb2")
		if goesOn != c.goesOn || in != c.in || !truthful || (j.ruleErr != nil) != c.fails {
			t.Errorf("%s: it is in %q, goes on: %v, fails with %v; want %+v", c.when, in, goesOn, j.ruleErr, c)
		}
	}
}

func TestKillsAreNotPresetIfMostOfTheirClientsWouldKeepTheirConnection(t *testing.T) {
	for closed, want := range map[int]bool{1: true, 20: false} {
		v := &Survey{Recurs: true, Digests: []balancer.Digest{{ID: "0x1"}}, interruptsWrites: true}
		v.victims, v.closed = 25, closed
		if v.OnlyIndexHelps() != want {
			t.Errorf("if %d of 25 kills close a connection: want the index first: %v", closed, want)
		}
	}
}

func TestADiversionIsNotPausedForAFallFromNearlyNoCommits(t *testing.T) {
	n := &model.Node{ID: "db1", Link: model.LinkUp, Sample: &model.Sample{}}
	for _, c := range []struct {
		before          float64
		diverts, pauses bool
	}{{0.2, true, false}, {0.2, false, true}, {30, true, true}} {
		now := time.Now()
		j := &job{Survey: &Survey{Selector: Selector{Nodes: []string{n.ID}}}, Order: Order{Lasts: time.Hour}}
		j.began, j.before = now.Add(-10*time.Second), Service{Known: true, Commits: c.before}
		j.status.QueryRule.Diverts = c.diverts
		j.meterOf(n.ID).marks = []totals{{at: now.Add(-5 * time.Second)}, {at: now}}
		if j.brake(&model.Snapshot{Nodes: []*model.Node{n}}); j.paused.Load() != c.pauses {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}
