package rolling

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func (s *fixture) stopCode(name string) string {
	galera.Complete(s.Snapshot)
	if r := (&progress{View: s.View, order: &s.order}).stopRefusal(name); r != nil {
		return r.Code
	}
	return ""
}

func ratedFixture() *fixture {
	s := newFixture()
	s.Snapshot.Nodes[0].Rates.Replicated = model.R(0)
	return s
}

func TestANodeMayBeStoppedOnlyWhenItsTurnCouldBegin(t *testing.T) {
	set := func(name, value string, nodes ...int) func(*fixture) {
		return func(s *fixture) {
			for _, i := range nodes {
				s.Snapshot.Nodes[i].Sample.Status.Set(name, value)
			}
		}
	}
	unfinished := func(s *fixture) { s.History.Procedures = []actions.Procedure{s.procedure} }
	oldLibrary := func(s *fixture) { s.provider("26.4.20", "26.4.23") }
	for name, c := range map[string]struct {
		change func(*fixture)
		code   string
	}{
		"all is well":             {func(*fixture) {}, ""},
		"no host can be read":     {func(s *fixture) { s.Hosts, s.Readings = &inventory.Hosts{}, nil }, ""},
		"a replica is no member":  {func(s *fixture) { s.replica("db3") }, ""},
		"another is down":         {func(s *fixture) { s.Snapshot.Nodes[0].Link = model.LinkDown }, "unreachable"},
		"it is down itself":       {(*fixture).stop, "unreachable"},
		"a sample is old":         {func(s *fixture) { s.Snapshot.Nodes[0].Age = time.Minute }, "stale"},
		"another is desynced":     {set("wsrep_local_state", "2", 0), "not-synced"},
		"it is a donor":           {set("wsrep_local_state", "2", 2), "not-synced"},
		"another lags":            {set("wsrep_local_recv_queue", "99", 0), "lagging"},
		"the membership changes":  {set("wsrep_evs_state", "GATHER", 2), "unstable"},
		"it would need an SST":    {set("wsrep_local_cached_downto", "1001", 0, 1), "sst-risk"},
		"another has just joined": {set("Uptime", "5", 0), "settling"},
		"it has just joined":      {set("Uptime", "5", 2), ""},
		"members are looked for":  {func(s *fixture) { s.Snapshot.Looking = true }, "connecting"},
		"no rate is known":        {func(s *fixture) { s.Snapshot.Nodes[0].Rates = model.Rates{} }, "connecting"},
		"the data has diverged":   {func(s *fixture) { s.Snapshot.Partings = make([]model.Parting, 1) }, "diverged"},
		"a console is busy":       {func(s *fixture) { s.Others = &actions.Others{Busy: []string{"a run"}} }, "busy"},
		"a restart is open":       {unfinished, "busy"},
		"it could not rejoin":     {oldLibrary, "needs-upgrade"},
		"unless it is upgraded":   {func(s *fixture) { oldLibrary(s); s.order.Upgrade = true }, ""},
		"only it takes writes": {func(s *fixture) {
			for _, n := range s.Snapshot.Nodes[:2] {
				n.Sample.Slow.Variables.Values["wsrep_reject_queries"] = "ALL"
			}
		}, "last-serving"},
	} {
		s := ratedFixture()
		c.change(s)
		if got := s.stopCode("db3"); got != c.code {
			t.Errorf("%s: %q, want %q", name, got, c.code)
		}
	}
}

func TestTheNodeToStopIsNamedAsAScriptKnowsIt(t *testing.T) {
	s := ratedFixture()
	for i, machine := range []string{"shared", "shared", "db3.shop"} {
		s.Snapshot.Nodes[i].Sample.Server.Hostname = machine
	}
	const unknown = actions.CodeNodeGone
	for name, code := range map[string]string{"db3:3306": "", "DB3.shop": "", "db4": unknown, "shared": unknown} {
		if got := s.stopCode(name); got != code {
			t.Errorf("%s: %q, want %q", name, got, code)
		}
	}
}
