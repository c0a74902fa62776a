package verify

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

func TestPatternsNameSchemasAndTables(t *testing.T) {
	for _, c := range []struct {
		patterns, wanted string
	}{
		{"", "shop.orders shop.items log.a/b"},
		{"shop", "shop.orders shop.items"},
		{"shop.o*", "shop.orders"},
		{"!log", "shop.orders shop.items"},
		{"shop !*.items", "shop.orders"},
		{"log.*", "log.a/b"},
		{"sho", ""},
	} {
		var got []string
		for _, table := range []string{"shop.orders", "shop.items", "log.a/b"} {
			schema, name, _ := strings.Cut(table, ".")
			if Wanted(strings.Fields(c.patterns), schema, name) {
				got = append(got, table)
			}
		}
		if strings.Join(got, " ") != c.wanted {
			t.Errorf("%q takes %v", c.patterns, got)
		}
	}
}

func three() []*server {
	var out []*server
	for _, name := range []string{"db1", "db2", "db3"} {
		out = append(out, &server{node: &model.Node{ID: name, Name: name}})
	}
	return out
}

func TestKeyValuesCannotInjectSQL(t *testing.T) {
	for _, kind := range []string{"int", "varchar", "datetime", "double", "enum"} {
		c := column{name: "a", kind: kind}
		for _, bad := range []string{"1 OR 1=1", "1); SLEEP(9", "' OR '", "1'", "0x61", "(SELECT 1)", "`a`"} {
			if got := c.literal(bad); got != "" {
				t.Errorf("%s takes %q: %s", kind, bad, got)
			}
		}
	}
}

func TestARangeOfKeysIsComparedColumnByColumn(t *testing.T) {
	d := &definition{columns: []column{{name: "a", kind: "int", nullable: "NO"}, {name: "b", kind: "varchar", charset: "latin1", nullable: "NO"}}}
	tab := &table{defs: []*definition{d}, key: &index{name: "PRIMARY", columns: []string{"a", "b"}}}
	want := " WHERE 1=1 AND (`a`>5 OR (`a`=5 AND `b`>_latin1 X'61')) AND (`a`<7 OR (`a`=7 AND `b`<=_latin1 X''))"
	if got := tab.within(0, span{after: key{"5", "61"}, upTo: key{"7", ""}}); got != want {
		t.Error(got)
	}
}

func TestARowInFlightIsNotADifference(t *testing.T) {
	servers := three()
	s := newSuspect(key{"1"}, span{}, []string{"b", "b", "a"})
	if s.converged(servers) {
		t.Error("different rows are equal")
	}
	for range stableReads {
		s.observe(servers, []string{"b", "b", "a"}, true)
	}
	if s.stable != stableReads {
		t.Errorf("it was the same %d times", s.stable)
	}
	if s.observe(servers, []string{"b", "b", "a"}, false); s.stable != stableReads {
		t.Error("a server that is behind proves something")
	}
	if s.observe(servers, []string{"c", "c", "b"}, true); s.stable != 0 || !s.converged(servers) {
		t.Error("a late row is not recognised by what the others had before")
	}
}

func TestAServerThatWasLeftOutHasNoSay(t *testing.T) {
	servers := three()
	servers[2].excluded = "it does not answer"
	if has := []string{"a", "a", ""}; !allEqual(servers, has) || len(sides(servers, has)) != 1 {
		t.Error("its rows are compared")
	}
}

func TestPositionsOfASplitBrainsSidesProveNothing(t *testing.T) {
	r := &run{servers: members(), first: &model.Snapshot{Components: []model.Component{{Nodes: []string{"db1", "db2", "db3"}}}}}
	was := make([]position, 3)
	if got := r.confirmTime(was); got != confirmWithPositions {
		t.Errorf("in one cluster a difference has to last %v", got)
	}
	r.first.Components = []model.Component{{Nodes: []string{"db1", "db2"}}, {Nodes: []string{"db3"}}}
	if got := r.confirmTime(was); got != confirmWithoutPositions {
		t.Errorf("in two halves it has to last %v", got)
	}
}

func TestOnlyAWholeComparisonProvesAnything(t *testing.T) {
	whole := func() *Result {
		return &Result{Servers: []Server{{ID: "a"}, {ID: "b"}}, Tables: []Table{{Verdict: Equal}, {Verdict: Equal}}}
	}
	if !whole().Proves([]string{"a", "b"}) {
		t.Error("a whole comparison proves nothing")
	}
	for what, spoil := range map[string]func(*Result){
		"another server":        func(r *Result) { r.Servers = r.Servers[:1] },
		"a server left out":     func(r *Result) { r.Servers[1].Excluded = "it does not answer" },
		"a table not compared":  func(r *Result) { r.Tables[0].Verdict = NotCompared },
		"a column not compared": func(r *Result) { r.Tables[1].Missing = []string{"column a"} },
		"a different table":     func(r *Result) { r.Tables[1].Verdict = Different },
		"a different schema":    func(r *Result) { r.Schema = []Difference{{}} },
		"some of the tables":    func(r *Result) { r.Filtered = true },
		"hidden tables":         func(r *Result) { r.Hidden = true },
		"an early end":          func(r *Result) { r.Interrupted = true },
		"no tables":             func(r *Result) { r.Tables = nil },
	} {
		r := whole()
		if spoil(r); r.Proves([]string{"a", "b"}) {
			t.Errorf("%s: it is taken for proof", what)
		}
	}
}

func TestNothingIsReadWhileAServerIsBehind(t *testing.T) {
	member := func(change func(*model.Sample)) *model.Node {
		s := &model.Sample{Status: model.Status{
			ClusterStatus: model.Primary, LocalState: model.N(4), StateComment: "Synced", Ready: model.On, RecvQueue: model.N(0),
		}, Server: model.Server{WsrepOn: model.On, Provider: "/lib/galera.so"}}
		change(s)
		return &model.Node{Link: model.LinkUp, Sample: s}
	}
	if why := whyNotComparable(member(func(*model.Sample) {})); why != "" {
		t.Error(why)
	}
	replica := func(l model.Source) *model.Node {
		return &model.Node{Link: model.LinkUp, Sample: &model.Sample{Slow: model.Slow{Replication: &model.Replication{Sources: []model.Source{l}}}}}
	}
	if why := whyNotComparable(replica(model.Source{Receives: model.On, Applies: model.On, Behind: model.N(0)})); why != "" {
		t.Error(why)
	}
	for what, n := range map[string]*model.Node{
		"a donor":                 member(func(s *model.Sample) { s.Status.LocalState, s.Status.StateComment = model.N(2), "Donor/Desynced" }),
		"a long queue":            member(func(s *model.Sample) { s.Status.RecvQueue = model.N(5000) }),
		"no answer":               {Link: model.LinkStale},
		"nobody":                  nil,
		"a server not asked yet":  {Link: model.LinkUp, Sample: &model.Sample{}},
		"hidden replication":      {Link: model.LinkUp, Sample: &model.Sample{Slow: model.Slow{Replication: &model.Replication{Applies: model.On}}}},
		"a stopped replica":       replica(model.Source{Receives: model.On, Applies: model.Off}),
		"a late replica":          replica(model.Source{Receives: model.On, Applies: model.On, Behind: model.N(60)}),
		"a lag that nobody knows": replica(model.Source{Receives: model.On, Applies: model.On}),
	} {
		if whyNotComparable(n) == "" {
			t.Errorf("%s is compared", what)
		}
	}
}

func TestBusyServersAreReadLess(t *testing.T) {
	r := &run{servers: three()}
	p := newThrottle(r)
	s := &model.Snapshot{Nodes: []*model.Node{{ID: "db2", Sample: &model.Sample{}}}}
	s.Nodes[0].Rates.Paused = model.R(0.2)
	for range 10 {
		p.adapt(s)
	}
	p.read(200 * time.Millisecond)
	if p.finishRange(1000); p.owed() < time.Second || p.size >= 1000 {
		t.Errorf("after a slow range it rests %v, and reads %d rows", p.owed(), p.size)
	}
	s.Nodes[0].Rates.Paused = model.R(0)
	for range 30 {
		p.adapt(s)
	}
	if p.owed() != 0 {
		t.Errorf("on an idle cluster it rests %v", p.owed())
	}
	if p.load = 1; p.owed() < 25*p.spent {
		t.Errorf("under load it rests %v after %v", p.owed(), p.spent)
	}
}

func TestLatencyAndRereadsDoNotShrinkRanges(t *testing.T) {
	p := newThrottle(&run{servers: three()})
	for range 60 {
		p.observeLatency(120 * time.Millisecond)
	}
	p.load = 1
	for range 20 {
		p.spent = 0
		for range 3 { // it differed twice
			p.read(120*time.Millisecond + time.Duration(p.size)*5*time.Microsecond)
		}
		p.finishRange(p.size)
		p.first = 0 // as when the next one begins
	}
	if p.size < 5000 || p.size > 20_000 || p.spent > 160*time.Millisecond { // it rests for 150 ms of work, not for the distance
		t.Errorf("it reads %d rows at once, and rests %v", p.size, p.owed())
	}
}

func TestATableWithoutAKeyIsNotCalledOneRow(t *testing.T) {
	w := &tableRun{run: &run{}, t: &table{}, result: &Table{}}
	w.moved([]*suspect{{}, {key: key{"1"}}, {}})
	w.finish(nil)
	if got := strings.Join(w.result.Missing, "; "); got != "rows without a unique key that kept changing; 1 row that kept changing" {
		t.Error(got)
	}
}

func TestRowsWithoutAValueBelongToTheFirstRange(t *testing.T) {
	d := &definition{
		columns: []column{{name: "a", kind: "int", nullable: "YES"}, {name: "b", kind: "int", nullable: "NO"}},
		indexes: []index{{name: "ab", kind: "BTREE", whole: true, columns: []string{"b", "a"}}, {name: "ua", kind: "BTREE", whole: true, unique: true, columns: []string{"a"}}},
	}
	tab := &table{defs: []*definition{d}, columns: []string{"a", "b"}}
	if tab.chooseKey(); tab.key == nil || tab.key.name != "ua" || tab.key.unique {
		t.Fatalf("ranges of %+v", tab.key)
	}
	for want, s := range map[string]span{
		" WHERE 1=1 AND (`a`<=7 OR `a` IS NULL)": {upTo: key{"7"}},
		" WHERE 1=1 AND `a`>7 AND `a`<=9":        {after: key{"7"}, upTo: key{"9"}},
		" WHERE 1=1":                             {},
	} {
		if got := tab.within(0, s); got != want {
			t.Errorf("%s\nnot %s", got, want)
		}
	}
}

func TestLargeTablesThatWereWrittenSinceASplitBrainComeBeforeOthers(t *testing.T) {
	now := time.Now()
	of := func(rows int64, ago time.Duration) *table {
		return &table{rows: rows, defs: []*definition{{updated: now.Add(-ago)}}}
	}
	small, before, since := of(10, 99*time.Hour), of(1e6, 2*time.Hour), of(9e6, time.Minute)
	all := []*table{before, since, small}
	(&run{began: now, first: &model.Snapshot{Partings: []model.Parting{{Since: now.Add(-time.Hour)}}}}).order(all)
	if !slices.Equal(all, []*table{small, since, before}) {
		t.Errorf("by rows: %d, %d, %d", all[0].rows, all[1].rows, all[2].rows)
	}
}

func TestASideThatWasGivenUpOutvotesNobody(t *testing.T) {
	r := differing("db1 db2 | db3")
	sides := []model.PartedSide{{Nodes: []string{"db1:3306", "db2:3306"}}, {Nodes: []string{"db3:3306"}}}
	r.first.Partings = []model.Parting{{Sides: sides}}
	if !r.undecided() {
		t.Error("the majority is taken for the side to keep")
	}
	r.first.Partings[0].Sides[0].GivenUp = true
	if odd, _ := r.outliers(); r.undecided() || !slices.Equal(odd, []string{"db1", "db2"}) {
		t.Errorf("the odd ones out are %v", odd)
	}
}

func TestAnUnreachableServerIsExcludedWithTheReason(t *testing.T) {
	failed := &model.Node{Failure: db.Failure("db1:3306", errors.New("no route"), time.Now())}
	r := &run{first: &model.Snapshot{Nodes: []*model.Node{failed, {Failure: &model.Failure{}}, {}}}}
	r.selectServers()
	if r.servers[0].excluded != "no route" || len(remaining(r.servers)) > 0 {
		t.Errorf("reason %q, %d servers remain", r.servers[0].excluded, len(remaining(r.servers)))
	}
}

func TestAnOversizedRowExcludesNoServer(t *testing.T) {
	servers, tries := three(), make([]int, 3)
	err := new(run).each(t.Context(), servers, func(_ context.Context, i int, _ *server) error {
		tries[i]++
		return errUnreadable
	})
	if left := len(remaining(servers)); !errors.Is(err, errUnreadable) || left != 3 || slices.Max(tries) != 1 {
		t.Errorf("%v; %d servers are left after %v tries", err, left, tries)
	}
}

func TestSlowRoundsEndTheWatchOnlyForRowsThatKeepChanging(t *testing.T) {
	long := time.Now().Add(-2 * watchTimeout)
	still, moving := &tableRun{suspects: []*suspect{{stable: 1}}}, &tableRun{suspects: []*suspect{{}}}
	if !worthAnother(1, long, []*tableRun{moving, still}) {
		t.Error("a row that holds still is given up after one round")
	}
	if worthAnother(1, long, []*tableRun{moving}) || worthAnother(100, long, []*tableRun{still}) {
		t.Error("it watches for ever")
	}
}
