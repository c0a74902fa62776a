package rolling

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/galera"
)

var byA = ddl.IndexChange{
	Table: ddl.Name{Schema: "shop", Table: "t"}, Index: ddl.Index{Name: "by_a", Kind: ddl.Plain, Parts: []ddl.Part{{Column: "a"}}},
}

// indexFixture is about to add byA, to db3 first.
func indexFixture(t *testing.T) *fixture {
	t.Helper()
	s := newFixture()
	s.Hosts = &inventory.Hosts{}
	s.procedure.Kind, s.order.Index = alter.Procedure, &alter.Order{IndexChange: byA}
	for _, n := range s.Snapshot.Nodes {
		table, err := ddl.ParseTable("shop", "CREATE TABLE t (id int NOT NULL, a int, PRIMARY KEY (id)) ENGINE=InnoDB")
		actiontest.Must(t, err)
		s.copies = append(s.copies, alter.Copy{Node: n, Table: &catalog.Table{Table: table, Rows: 2e6, DataBytes: 400 << 20}})
		n.Rates.Replicated, n.Rates.ReplicatedBps = model.R(0), model.R(0)
		n.Sample.Slow.Variables.At = noon
		n.Sample.Slow.Variables.Values["wsrep_provider_options"] += "; gcache.size = 128M"
	}
	return s
}

func (s *fixture) desync() {
	s.addRun(drain, "db3", "done", time.Minute)
	db3 := s.Snapshot.Nodes[2].Sample
	db3.Status.Set("wsrep_local_state", "2")
	db3.Slow.Variables.Values["wsrep_desync"] = "ON"
}

func (s *fixture) give(x ddl.Index, nodes ...int) {
	for _, i := range nodes {
		s.copies[i].Table.Indexes = append(s.copies[i].Table.Indexes, x)
	}
}

func TestTheNextMoveOfAnIndexChange(t *testing.T) {
	db3 := func(s *fixture) *model.Node { return s.Snapshot.Nodes[2] }
	changed := func(s *fixture) { s.desync(); s.give(byA.Index, 2) }
	onID := []ddl.Part{{Column: "id"}}
	for name, c := range map[string]struct {
		change func(*fixture)
		kind   Kind
		what   string // the action, or the code
	}{
		"it begins with a drain":   {func(*fixture) {}, Act, drain},
		"a drained node":           {(*fixture).desync, Act, alter.Index},
		"a desync without a drain": {func(s *fixture) { s.order.Drain = 0 }, Act, desync},
		"writers that stay":        {func(s *fixture) { s.desync(); db3(s).Rates.Replicated = model.R(4) }, Wait, alter.CodeStillWrites},
		"writers that pause": {
			func(s *fixture) { s.desync(); db3(s).LastWrite = noon.Add(-20 * time.Second) }, Wait, alter.CodeStillWrites,
		},
		"writers that have left": {func(s *fixture) { s.desync(); db3(s).LastWrite = noon.Add(-time.Minute) }, Act, alter.Index},
		"writers that a balancer has moved": {
			func(s *fixture) {
				s.desync()
				s.History.Runs[0].Places, s.History.Runs[0].Last = []actions.Place{{Balancer: "lb1"}}, noon.Add(-5*time.Second)
				s.order.Drain, db3(s).LastWrite = time.Second, noon.Add(-6*time.Second)
			}, Act, alter.Index,
		},
		"a long queue":    {func(s *fixture) { changed(s); db3(s).Sample.Status.Set("wsrep_local_recv_queue", "900") }, Wait, "lagging"},
		"caught up":       {changed, Act, resync},
		"a failed change": {func(s *fixture) { s.desync(); s.addRun(alter.Index, "db3", "failed", time.Second) }, Act, resync},
		"a failed resync": {func(s *fixture) { changed(s); s.addRun(resync, "db3", "failed", time.Second) }, Stopped, "step-failed"},
		"the build of a dead console": {
			func(s *fixture) { s.desync(); db3(s).Sample.Status.Set("wsrep_desync_count", "2") }, Wait, "plan-refused",
		},
		"an undo before the change": {func(s *fixture) { s.desync(); s.order.Index.Drop = true }, Act, resync},
		"a node that is down":       {(*fixture).stop, Wait, "unreachable"},
		"too many writes":           {func(s *fixture) { db3(s).Rates.ReplicatedBps = model.R(100 << 20) }, Refused, alter.CodeQueue},
		"a hidden table":            {func(s *fixture) { s.copies[0].Err = catalog.ErrDenied }, Refused, "table-unread"},
		"another unique key": {
			func(s *fixture) { s.give(ddl.Index{Name: "u", Kind: ddl.Unique, Parts: onID}, 0) }, Refused, alter.CodeDiffers,
		},
		"the name is taken": {
			func(s *fixture) { s.give(ddl.Index{Name: "by_a", Kind: ddl.Plain, Parts: onID}, 0) }, Refused, alter.CodeNameTaken,
		},
		"a unique index": {func(s *fixture) { s.order.Index.Index.Kind = ddl.Unique }, Refused, alter.CodeUnsafe},
		"a child of a non-unique index": {
			func(s *fixture) { s.copies[2].Children = []ddl.ForeignKey{{Referred: []string{"a"}}} }, Refused, alter.CodeUnsafe,
		},
		"a table that would be copied": {
			func(s *fixture) { s.give(ddl.Index{Name: "u", Kind: ddl.Unique, Using: "hash", Parts: onID}, 0, 1, 2) }, Refused, alter.CodeUnsafe,
		},
		"no ALTER anywhere": {func(s *fixture) { s.copies[1].LacksAlter = true }, Refused, "no-privilege"},
		"all have it":       {func(s *fixture) { s.give(byA.Index, 0, 1, 2) }, Finished, codeCompleted},
	} {
		s := indexFixture(t)
		c.change(s)
		m := s.next(t)
		what := m.Code
		if m.Plan != nil {
			what = m.Plan.Action
		}
		if m.Kind != c.kind || what != c.what {
			t.Errorf("%s: %d %s, want %d %s: %s", name, m.Kind, what, c.kind, c.what, m.Why)
		}
	}
}

// dump lets something read the binary log of db1.
func (s *fixture) dump() {
	rows := &s.Snapshot.Nodes[0].Sample.Processes.Rows
	*rows = append(*rows, model.Process{Command: "Binlog Dump"})
}

func (s *fixture) onPXC() {
	for _, n := range s.Snapshot.Nodes {
		n.Sample.Server.Flavour = model.FlavourPXC
	}
}

func TestAChangeNodeByNodeEndsInTheBinaryLogs(t *testing.T) {
	const add, drop = "ADD INDEX IF NOT EXISTS `by_a`", "DROP INDEX IF EXISTS `by_a`"
	for name, c := range map[string]struct {
		change func(*fixture)
		sends  string
	}{
		"an index": {func(*fixture) {}, add},
		"a drop": {func(s *fixture) {
			s.order.Index.Drop, s.atOnce.Change.Drop = true, true
			for _, one := range s.copies {
				one.Table.Indexes = one.Table.Indexes[:1]
			}
		}, drop},
		"it is logged":          {func(s *fixture) { s.addRun(alter.IndexAtOnce, "db1", "done", time.Second) }, ""},
		"CALLs, and no replica": {func(s *fixture) { s.atOnce.Called = true }, ""},
		"CALLs, and a replica":  {func(s *fixture) { s.atOnce.Called = true; s.dump() }, add},
		"no IF NOT EXISTS":      {(*fixture).onPXC, ""},
	} {
		s := indexFixture(t)
		s.give(byA.Index, 0, 1, 2)
		s.addRun(alter.Index, "db3", "done", time.Minute)
		s.atOnce = &alter.AtOnce{Change: byA, Copies: s.copies}
		c.change(s)
		m := s.next(t)
		if c.sends == "" && m.Kind != Finished {
			t.Errorf("%s: %d %s, want the end", name, m.Kind, m.Why)
		}
		if c.sends != "" && (m.Kind != Act || !strings.Contains(m.Plan.Steps[0].Text, c.sends)) {
			t.Errorf("%s: %d %s, want a step with %s", name, m.Kind, m.Why, c.sends)
		}
	}
}

func TestNodeByNodeIsNotPresetWhereItWouldMissAReplica(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*fixture)
		asks   bool
	}{
		"MariaDB with a replica": {(*fixture).dump, false},
		"PXC without one":        {(*fixture).onPXC, false},
		"PXC with one":           {func(s *fixture) { s.onPXC(); s.dump() }, true},
		"CALLs, and a replica":   {func(s *fixture) { s.atOnce.Called = true; s.dump() }, true},
	} {
		s := indexFixture(t)
		s.atOnce, s.order.Index.Preset = &alter.AtOnce{Change: byA, Copies: s.copies}, true
		c.change(s)
		galera.Complete(s.Snapshot)
		move := &steps.Move{Question: &steps.Question{Answers: []string{"shop"}}}
		(&Assistant{Requested: s.order, view: s.View}).askForIndex(move, s.Snapshot, &s.order)
		if asks := move.Code == CodeNoSafeWay; asks != c.asks {
			t.Errorf("%s: the code is %q, want a choice of the way: %v", name, move.Code, c.asks)
		}
	}
}

func TestWritersThatNothingCanMoveAreNamedBeforeTheStart(t *testing.T) {
	for _, state := range []model.BackendState{"", model.BackendActive} {
		s := indexFixture(t)
		s.Snapshot.Nodes[0].LastWrite = noon.Add(-5 * time.Second)
		want := []string{"db1"}
		if state != "" {
			s.balance(state, state, state)
			want = nil
		}
		if got := fixedWriters(s.Snapshot, &s.order, s.copies); !slices.Equal(got, want) {
			t.Errorf("at the balancer %q: %q", state, got)
		}
	}
}

func TestTheWayOfAnIndexFollowsFromItsTableAndItsClients(t *testing.T) {
	const small, large = 400_000, 2_000_000
	for name, c := range map[string]struct {
		rows                     int64
		stall                    time.Duration
		direct, called, isAtOnce bool
	}{
		"a small table":                    {rows: small, stall: 5 * time.Second, isAtOnce: true},
		"a small table during an overload": {rows: small, stall: 2 * time.Minute, isAtOnce: true},
		"a small table with CALLs":         {rows: small, stall: 5 * time.Second, called: true},
		"a large table":                    {rows: large, stall: 20 * time.Second},
		"writers that stay":                {rows: large, stall: 20 * time.Second, direct: true, isAtOnce: true},
		"writers that stay, with CALLs":    {rows: large, stall: 20 * time.Second, direct: true, called: true},
		"writers that stay, a long build":  {rows: large, stall: 2 * time.Minute, direct: true},
	} {
		s := indexFixture(t)
		s.Snapshot.Nodes[0].LastWrite = noon.Add(-5 * time.Second)
		if !c.direct {
			s.balance(model.BackendActive, model.BackendActive, model.BackendActive)
		}
		for _, one := range s.copies {
			one.Table.Rows, one.Table.DataBytes = c.rows, 200*c.rows
		}
		galera.Complete(s.Snapshot)
		s.atOnce = &alter.AtOnce{Change: byA, Copies: s.copies, Called: c.called}
		s.atOnce.Stall.High = c.stall
		if got := s.hurtsLessAtOnce(s.Snapshot, &s.order); got != c.isAtOnce {
			refusal := s.atOnce.Plan(s.Snapshot, s.Session).Refusal()
			t.Errorf("%s: at once is %v, want %v; its refusal is %q", name, got, c.isAtOnce, refusal)
		}
	}
}

func TestAWriterGoesLastEvenInAPause(t *testing.T) {
	s := indexFixture(t).Snapshot
	s.Nodes[0].LastWrite = noon.Add(-5 * time.Second)
	if order := RestartOrder(s); order[2].Name != "db1" {
		t.Error(order)
	}
}

func TestAnIndexChangeIsLeftToTheConsoleThatRunsIt(t *testing.T) {
	s := indexFixture(t)
	s.desync()
	s.next(t)
	s.History.Runs[0].Host, s.History.Runs[0].PID = "elsewhere", os.Getpid() // as in two containers
	for state, busy := range map[string]bool{Begun: true, Paused: false} {
		s.procedure.State = state
		s.History.Procedures = []actions.Procedure{s.procedure}
		if err := alter.RunElsewhere(s.History, noon); (err != nil) != busy || alter.RunElsewhere(s.History, noon.Add(time.Hour)) != nil {
			t.Errorf("%s: %v", state, err)
		}
	}
}

func TestAnUnfinishedIndexChangeAdmitsOnlyItsOwnUndo(t *testing.T) {
	audit, o := actiontest.TempAudit(t), indexFixture(t).order
	first, err := Begin(audit, "shop", o, noon)
	actiontest.Must(t, err)
	another := alter.Order{IndexChange: byA}
	another.Index.Name = "other"
	for _, index := range []*alter.Order{nil, &another} {
		if _, err := Begin(audit, "shop", Order{Nodes: o.Nodes, Index: index}, noon); !errors.Is(err, errUnfinished) {
			t.Errorf("%+v: %v", index, err)
		}
	}
	if h, _ := audit.History("shop"); Open(h) != nil {
		t.Error("it passes for a restart")
	}
	o.Index = o.Index.Undo().Undo()
	if undo, err := Begin(audit, "shop", o, noon); err != nil || undo.ID != first.ID || !o.Index.Drop {
		t.Errorf("the undo: %+v, %v", undo, err)
	}
}

func TestNoWayIsProposedWhereEachWouldStopACallHalfway(t *testing.T) {
	for name, c := range map[string]struct{ called, preset, asks bool }{
		"procedures may run":  {true, true, true},
		"a person has chosen": {true, false, false},
		"there are none":      {false, true, false},
	} {
		s := indexFixture(t)
		s.balance(model.BackendActive, model.BackendActive, model.BackendActive)
		galera.Complete(s.Snapshot)
		s.atOnce, s.order.Index.Preset = &alter.AtOnce{Change: byA, Copies: s.copies, Called: c.called}, c.preset
		a := &Assistant{Requested: s.order, view: s.View}
		move := &steps.Move{Question: &steps.Question{Answers: []string{"shop"}}}
		a.askForIndex(move, s.Snapshot, &s.order)
		starts := slices.Contains(move.Question.Answers, "shop")
		if starts == c.asks || (move.Code == CodeNoSafeWay) != c.asks {
			t.Errorf("%s: the answers are %q with the code %q, want a choice of the way: %v",
				name, move.Question.Answers, move.Code, c.asks)
		}
	}
}
