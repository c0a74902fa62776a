package queryrule

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const search = "SELECT v FROM t WHERE id = 1"

func on(flavour model.Flavour, release model.Release) *model.Snapshot {
	n := &model.Node{ID: "db1", Sample: &model.Sample{Server: model.Server{Flavour: flavour, Release: release}}}
	n.Link, n.Sample.Status.ClusterStatus = model.LinkUp, model.Primary
	return &model.Snapshot{Cluster: "shop", Nodes: []*model.Node{n}}
}

var mariaDB = on(model.FlavourMariaDB, 101119)

// offerOf has eight copies of a statement, and one ProxySQL.
func offerOf(statement string) *Offer {
	v := &kill.Survey{Selector: kill.Selector{Form: sqltext.Normalise(statement), Nodes: []string{"db1"}}}
	v.Clients = slices.Repeat([]string{"web1:1"}, 8)
	return &Offer{Survey: v, Digests: []balancer.Digest{{ID: "0x1"}}, user: "web", Instances: []Instance{{Name: "lb1"}}}
}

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
		found := offerOf("").matching([]balancer.Digest{c.digest}, new(sqltext.Forms).Of(c.statement))
		if (len(found) == 1) != c.want {
			t.Errorf("%.60s and %.60s: want a match: %v", c.statement, c.digest.Text, c.want)
		}
	}
}

func TestProxySQLShowsWhatTheClientsOfTheCopiesSend(t *testing.T) {
	const call, onServer = "CALL pay(1)", 3 * time.Second
	for name, c := range map[string]struct {
		count   int
		session balancer.Session
		want    string
		outside bool
	}{
		"the statement itself":       {8, balancer.Session{SeenAs: "lb:9", Statement: search}, search, false},
		"a CALL on their connection": {8, balancer.Session{SeenAs: "lb:1", Statement: call, Time: onServer}, call, false},
		"a CALL on others":           {8, balancer.Session{SeenAs: "lb:9", Statement: call}, "", false},
		"most come directly":         {1, balancer.Session{SeenAs: "lb:9", Statement: search}, "", false},
		"a CALL that has queued":     {8, balancer.Session{SeenAs: "lb:1", Statement: call, Time: 2 * onServer}, call, true},
	} {
		o := offerOf(search)
		o.looked = time.Now()
		o.Began = o.looked.Add(-onServer)
		form, proxied := o.sentAs(slices.Repeat([]balancer.Session{c.session}, c.count))
		if proxied != (c.want != "") || (proxied && form != sqltext.Normalise(c.want)) || o.queued != c.outside {
			t.Errorf("%s: got %q, proxied %v, outside %v; want %q and %v", name, form, proxied, o.queued, c.want, c.outside)
		}
	}
}

func TestARuleIsProposedOnlyWhereItHelpsAndSplitsNoTransaction(t *testing.T) {
	for name, c := range map[string]struct {
		outside, writes, changes bool
		notPersistent            []string
		code                     string
	}{
		"outside transactions":      {outside: true},
		"inside transactions":       {code: codeInside},
		"a write":                   {writes: true},
		"a write after another":     {writes: true, changes: true, code: codeInside},
		"its transactions can move": {outside: true, notPersistent: []string{"web"}, code: codeUnsafe},
		"those of others can move":  {outside: true, notPersistent: []string{"batch"}, code: codeUnsafe},
	} {
		o := offerOf(search)
		o.hasTransactions, o.Writes, o.HasChanges = !c.outside, c.writes, c.changes
		o.Instances[0].NotPersistent = c.notPersistent
		if why := cmp.Or(o.WhyUnhelpful(), &actions.Refusal{}); why.Code != c.code {
			t.Errorf("%s: got %+v, want %q", name, why, c.code)
		}
		if p := o.Plan(mariaDB, actions.Session{ReadOnly: true}); (ByHand(p) == nil) != (c.code == codeUnsafe) {
			t.Errorf("%s: want the statements printed only if they are safe, got %q", name, ByHand(p))
		}
	}
}

func TestARuleThatWeMayNotAddIsPrintedWithItsUndoing(t *testing.T) {
	denied := &balancer.Error{Kind: model.FailAccess}
	for name, c := range map[string]struct {
		session           actions.Session
		lb1, lb2          error
		code              string
		printed, standsBy bool
	}{
		"both can take it":    {},
		"one of two can":      {lb2: balancer.ErrPendingEdits},
		"a read-only console": {session: actions.Session{ReadOnly: true}, code: actions.CodeReadOnly, printed: true},
		"read-only ProxySQLs": {lb1: denied, lb2: denied, code: codeNoRule, printed: true},
		"pending edits":       {lb1: balancer.ErrPendingEdits, lb2: balancer.ErrPendingEdits, code: codeNoRule},
		"edits in one, and no privilege in the other": {
			lb1: balancer.ErrPendingEdits, lb2: denied, code: codeNoRule, printed: true,
		},
		"only the standby can take it": {lb1: balancer.ErrPendingEdits, standsBy: true, code: codeNoRule, printed: true},
	} {
		o, facts := offerOf(search), balancer.RuleFacts{Wait: 10 * time.Second}
		o.Instances = []Instance{
			{Name: "lb1", RuleFacts: facts, obstacle: c.lb1},
			{Name: "lb2", RuleFacts: facts, obstacle: c.lb2, standsBy: c.standsBy},
		}
		p := o.Plan(mariaDB, c.session)
		lines := ByHand(p)
		undoes := slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "-- DELETE") })
		for _, line := range lines {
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
	name            string
	has, shortWaits bool
	down            error
}

func (p *fakeProxy) Settings() *balancer.Settings { return &balancer.Settings{Name: p.name} }

func (p *fakeProxy) AddRule(context.Context, balancer.Rule) error {
	if p.down == nil {
		p.has, p.shortWaits = true, true
	}
	return p.down
}

func (p *fakeProxy) RemoveRule(context.Context, model.QueryRule) error {
	if p.down == nil {
		p.has, p.shortWaits = false, false
	}
	return p.down
}

func (p *fakeProxy) Hits(context.Context, model.QueryRule) (model.Num, error) {
	return model.Num{V: 5, Known: p.has}, p.down
}

func TestARuleIsKeptInEveryProxySQLThatCanHaveIt(t *testing.T) {
	lb1, lb2 := &fakeProxy{name: "lb1"}, &fakeProxy{name: "lb2", down: context.DeadlineExceeded}
	j := offerOf(search).newJob()
	j.keepers = []keeper{{proxy: lb1}, {proxy: lb2}}
	for _, c := range []struct {
		when                   string
		change                 func()
		wanted, in1, in2, over bool
		fails                  bool
	}{
		{when: "one is down", wanted: true, in1: true, fails: true},
		{when: "it is back", change: func() { lb2.down = nil }, wanted: true, in1: true, in2: true},
		{when: "the brake"},
		{when: "resumed", wanted: true, in1: true, in2: true},
		{when: "a colleague removes it from one", change: func() { lb1.has = false }, wanted: true, in2: true, fails: true},
		{when: "it is not added again", wanted: true, in2: true, fails: true},
		{when: "and from the other", change: func() { lb2.has = false }, wanted: true, over: true, fails: true},
	} {
		if c.change != nil {
			c.change()
		}
		j.keep(t.Context(), c.wanted)
		report := j.report(mariaDB)
		fails := report.Err != nil || j.status.Load().InPart
		if lb1.has != c.in1 || lb2.has != c.in2 || report.Over != c.over || fails != c.fails {
			t.Errorf("%s: it is in lb1: %v, in lb2: %v, and the report is %+v; want %+v", c.when, lb1.has, lb2.has, report, c)
		}
	}
	if j.keep(t.Context(), false); lb1.shortWaits || lb2.shortWaits {
		t.Error("want the wait restored where a colleague has deleted only the rows")
	}
}
