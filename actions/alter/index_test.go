package alter

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

var (
	noon = actiontest.Noon
	byA  = ddl.IndexChange{
		Table: ddl.Name{Schema: "shop", Table: "t"},
		Index: ddl.Index{Name: "by_a", Kind: ddl.Plain, Parts: []ddl.Part{{Column: "a"}}},
	}
)

// tableWith returns shop.t with further columns or keys.
func tableWith(t *testing.T, more string) *catalog.Table {
	t.Helper()
	table, err := ddl.ParseTable("shop", "CREATE TABLE t (id int NOT NULL, a int, b int, PRIMARY KEY (id)"+more+") ENGINE=InnoDB")
	actiontest.Must(t, err)
	return &catalog.Table{Table: table, Rows: 2e6, DataBytes: 400 << 20}
}

// scene is a cluster in which db3 is desynced, and about to get byA.
type scene struct {
	actiontest.World
	turn Turn
	db3  *model.Node
}

func newScene(t *testing.T) *scene {
	t.Helper()
	s := &scene{World: actiontest.Group(model.FlavourMariaDB), turn: Turn{Change: byA, Node: "db3"}}
	for _, n := range s.Nodes {
		n.Rates.Replicated, n.Rates.ReplicatedBps = model.R(0), model.R(0)
		n.Sample.Slow.Variables.Values["wsrep_provider_options"] += "; gcache.size = 128M"
		s.turn.Copies = append(s.turn.Copies, Copy{Node: n, Table: tableWith(t, "")})
	}
	s.db3 = s.Nodes[2]
	s.Set(3, "wsrep_desync", "ON")
	s.Status(3, "wsrep_local_state", "2", "wsrep_desync_count", "1")
	return s
}

func TestATurnIsRefusedWhereItWouldStallOrDiverge(t *testing.T) {
	onAll := func(s *scene, more string) {
		for i := range s.turn.Copies {
			s.turn.Copies[i].Table = tableWith(t, more)
		}
	}
	for name, c := range map[string]struct {
		change func(*scene)
		code   string
	}{
		"all is ready":              {func(*scene) {}, ""},
		"another node has it":       {func(s *scene) { s.turn.Copies[0].Table = tableWith(t, ", KEY by_a (a)") }, ""},
		"the node is gone":          {func(s *scene) { s.turn.Node = "db9" }, actions.CodeNodeGone},
		"one table is unread":       {func(s *scene) { s.turn.Copies[0].Err = errSilent }, "table-unread"},
		"a column differs":          {func(s *scene) { s.turn.Copies[1].Table = tableWith(t, ", c int") }, CodeDiffers},
		"a unique key differs":      {func(s *scene) { s.turn.Copies[1].Table = tableWith(t, ", UNIQUE KEY u (b)") }, CodeDiffers},
		"the index is unique":       {func(s *scene) { s.turn.Change.Index.Kind = ddl.Unique }, CodeUnsafe},
		"its name is taken":         {func(s *scene) { onAll(s, ", KEY by_a (b)") }, CodeNameTaken},
		"the gcache is too small":   {func(s *scene) { s.Nodes[0].Rates.ReplicatedBps = model.R(1e9) }, CodeQueue},
		"the rate is unknown":       {func(s *scene) { s.Nodes[0].Rates.ReplicatedBps = model.Real{} }, CodeQueue},
		"it serves a joiner":        {func(s *scene) { s.Set(3, "wsrep_desync", "OFF") }, "donor"},
		"a client writes there":     {func(s *scene) { s.db3.Rates.Replicated = model.R(1) }, CodeStillWrites},
		"its writes are unknown":    {func(s *scene) { s.db3.Rates.Replicated = model.Real{} }, CodeStillWrites},
		"its writers pause":         {func(s *scene) { s.db3.LastWrite = noon.Add(time.Second - QuietFor) }, CodeStillWrites},
		"its writers have left":     {func(s *scene) { s.db3.LastWrite = noon.Add(-QuietFor) }, ""},
		"a balancer has moved them": {func(s *scene) { s.db3.LastWrite, s.turn.Moved = noon, noon }, ""},
		"it is in flow control": {func(s *scene) {
			s.Set(3, "wsrep_desync", "OFF")
			s.Status(3, "wsrep_local_state", "4", "wsrep_desync_count", "0")
		}, "not-desynced"},
		"a foreign key needs it": {func(s *scene) {
			onAll(s, ", KEY by_a (a), CONSTRAINT up FOREIGN KEY (a) REFERENCES parent (id)")
			s.turn.Change.Drop = true
		}, CodeUnsafe},
		"the queue's limit is lower": {func(s *scene) {
			s.Nodes[0].Rates.ReplicatedBps = model.R(1000)
			s.Set(3, "wsrep_provider_options", "pc.weight = 1; gcache.size = 128M; gcs.recv_q_hard_limit = 100")
		}, CodeQueue},
	} {
		s := newScene(t)
		c.change(s)
		p := s.turn.Plan(s.Snapshot, actions.Session{}, nil)
		if p.RefusalCode() != c.code || (p.Refusal() == "") != (c.code == "") {
			t.Errorf("%s: %q, want %q: %s", name, p.RefusalCode(), c.code, p.Refusal())
		}
	}
}

func TestATurnStaysOnItsNodeAndOutOfTheBinaryLog(t *testing.T) {
	for logBin, hidden := range map[string]bool{"ON": true, "": true, "OFF": false} {
		s := newScene(t)
		s.Set(3, "log_bin", logBin)
		setup := Setup(s.db3)
		if setup[0] != "SET SESSION wsrep_OSU_method = 'RSU'" || slices.Contains(setup, "SET SESSION sql_log_bin = 0") != hidden {
			t.Errorf("log_bin=%s: %q", logBin, setup)
		}
		if steps := s.turn.Plan(s.Snapshot, actions.Session{}, nil).Steps; len(steps) != 1 || steps[0].Node != "db3" {
			t.Errorf("%+v", steps)
		}
	}
}

func TestOnlyATransactionThatMayOutlastTheWaitIsNamed(t *testing.T) {
	s := newScene(t)
	s.Transaction(1, model.Transaction{Thread: 1, Age: time.Second})
	s.Transaction(2, model.Transaction{Thread: 2, Age: time.Second})
	s.Transaction(2, model.Transaction{Thread: 3, Age: lockWait})
	for i, want := range []int{0, 1, 0} {
		if got := OldTransactions(nil, s.Nodes[i]); len(got) != want {
			t.Errorf("%s: %q", s.Nodes[i].Name, got)
		}
	}
}

func TestAChangeAtOnceHidesItsIndexFirst(t *testing.T) {
	const (
		add    = "ALTER TABLE `shop`.`t` ADD INDEX `by_a` (`a`)"
		addNew = "ALTER TABLE `shop`.`t` ADD INDEX IF NOT EXISTS `by_a` (`a`)"
		alter  = "ALTER TABLE `shop`.`t` ALTER INDEX `by_a`"
		shown  = ", KEY by_a (a)"
		hidden = shown + " INVISIBLE"
	)
	mariaDB, mySQL := model.FlavourMariaDB, model.FlavourPXC
	for name, c := range map[string]struct {
		flavour model.Flavour
		release model.Release
		keys    [3]string
		want    []string
	}{
		"MariaDB 10.6": {mariaDB, 100600, [3]string{}, []string{add + " IGNORED", alter + " NOT IGNORED"}},
		"MariaDB 10.5": {mariaDB, 100527, [3]string{}, []string{add}},
		"8.0":          {mySQL, 80036, [3]string{}, []string{add + " INVISIBLE", alter + " VISIBLE"}},
		"5.7":          {mySQL, 50744, [3]string{}, []string{add}},
		"interrupted":  {mySQL, 80036, [3]string{hidden, hidden, shown}, []string{alter + " VISIBLE"}},
		"half done":    {mariaDB, 101100, [3]string{shown}, []string{addNew + " IGNORED", alter + " NOT IGNORED"}},
	} {
		all := newScene(t).turn.Copies
		for i := range all {
			all[i].Table = tableWith(t, c.keys[i])
			all[i].Node.Sample.Server.Flavour, all[i].Node.Sample.Server.Release = c.flavour, c.release
			if has := all.Has(all[i].Node.ID, byA); has != (c.keys[i] == shown) {
				t.Errorf("%s: with %q, the change counts as made: %v", name, c.keys[i], has)
			}
		}
		got := (&AtOnce{Change: byA, Copies: all}).script()
		if !slices.EqualFunc(got, c.want, func(got, want string) bool { return got == want+online }) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestACopyThatWasNotReadProvesNothing(t *testing.T) {
	all := newScene(t).turn.Copies
	all[0].Table = tableWith(t, ", KEY by_a (a)")
	if !all.Has("db1", byA) || all.Has("db2", byA) || len(all.Differences(true)) != 2 || len(all.Differences(false)) != 0 {
		t.Errorf("only db1 has the index: %q", all.Differences(true))
	}
	all[0].Err, all[1].Err, all[2].Err = errors.New("timeout"), catalog.ErrMissing, catalog.ErrMissing
	if all.Has("db1", byA) || all.Gone() || all.Known().Verdict == actions.Met {
		t.Error("db1 was not read")
	}
	all[0].Err = catalog.ErrMissing
	if !all.Gone() {
		t.Error("no node has the table")
	}
	if none := (Copies{}); none.Gone() || none.Known().Verdict == actions.Met {
		t.Error("no node was asked")
	}
}
