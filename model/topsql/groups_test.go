package topsql

import (
	"math"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

var app = model.Who{Name: "app"}

// grouped plays one snapshot a second, with a node for each script, and returns the last rows.
func grouped(by By, seconds int, scripts ...func(second int, s *model.Sample)) map[model.Who]Group {
	g, start := NewGroups(by), time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	var snap *model.Snapshot
	for second := range seconds {
		snap = &model.Snapshot{At: start.Add(time.Duration(second) * time.Second)}
		for i, script := range scripts {
			s := &model.Sample{At: snap.At}
			script(second, s)
			snap.Nodes = append(snap.Nodes, &model.Node{ID: string(rune('a' + i)), Link: model.LinkUp, Sample: s})
		}
		g.Add(snap)
	}
	rows, _ := g.Rows(snap)
	out := map[model.Who]Group{}
	for _, row := range rows {
		out[row.Who] = row
	}
	return out
}

func running(query string) model.Process {
	return model.Process{User: "app", Host: "2001:db8::1:5:40000", DB: "shop", Command: "Query", Query: query}
}

func always(rows ...model.Process) func(int, *model.Sample) {
	return func(_ int, s *model.Sample) { s.Processes.Rows = rows }
}

// counts gives a sample the counters of app, and the age of what it runs.
func counts(s *model.Sample, seconds, read, elapsed float64) {
	s.Slow.ByAccount = &model.Summary{
		Reading: model.Reading{At: s.At}, Source: model.SummaryPerfSchema, Clients: map[model.Who]model.Clients{app: {Elapsed: elapsed}},
		Work: map[model.Who]model.Work{app: {model.FigureTime: model.R(seconds), model.FigureRead: model.R(read)}},
	}
}

func expectAmount(t *testing.T, what string, got, want Amount) {
	t.Helper()
	if math.Abs(got.V-want.V) > 1e-6 || got.Known != want.Known || got.Sampled != want.Sampled || got.AtLeast != want.AtLeast {
		t.Errorf("%s: %+v, want %+v", what, got, want)
	}
}

func exactly(v float64) Amount   { return Amount{Real: model.R(v)} }
func estimated(v float64) Amount { return Amount{Real: model.R(v), Sampled: true} }
func atLeast(v float64) Amount   { return Amount{Real: model.R(v), AtLeast: true} }

func TestAStatementCountsForEachOfItsTablesAndSchemas(t *testing.T) {
	load := always(running("SELECT 1 FROM a JOIN other.b"), running("UPDATE a SET x = 1"), model.Process{User: model.SystemUser})
	tables, schemas := grouped(ByTable, 5, load), grouped(BySchema, 5, load)
	expectAmount(t, "shop.a", tables[model.Who{Name: "shop", Table: "a"}].Share, estimated(1))
	expectAmount(t, "other.b", tables[model.Who{Name: "other", Table: "b"}].Share, estimated(0.5))
	expectAmount(t, "running in other", schemas[model.Who{Name: "other"}].All.Running, exactly(1))
	expectAmount(t, "connected to other", schemas[model.Who{Name: "other"}].All.Connections, exactly(0))
	expectAmount(t, "IPv6", grouped(ByHost, 5, load)[model.Who{Name: "2001:db8::1:5"}].All.Connections, exactly(2))
	if len(tables) != 2 || tables[model.Who{Name: "shop", Table: "a"}].All.Rates[model.FigureRead].Known {
		t.Errorf("tables: %+v", tables)
	}
}

func TestNodesWithAndWithoutCountersAddUp(t *testing.T) {
	counting := func(second int, s *model.Sample) { counts(s, 1000+float64(second)/4, 5e6+100*float64(second), 0) }
	alone, mixed := grouped(ByAccount, 40, counting)[app], grouped(ByAccount, 40, counting, always(running("DO 1")))[app]
	expectAmount(t, "time", alone.All.Rates[model.FigureTime], exactly(0.25))
	expectAmount(t, "rows", alone.All.Rates[model.FigureRead], exactly(100))
	expectAmount(t, "mixed time", mixed.All.Rates[model.FigureTime], estimated(1.25))
	expectAmount(t, "mixed rows", mixed.All.Rates[model.FigureRead], atLeast(100))
}

func TestLongStatementsResetsAndOldReadingsGiveNoWildNumbers(t *testing.T) {
	for name, c := range map[string]struct {
		script func(second float64, s *model.Sample)
		want   Amount
	}{
		"it runs": {func(second float64, s *model.Sample) { counts(s, 7, 0, 600+second) }, exactly(1)},
		"it ends during a reading": {func(second float64, s *model.Sample) {
			switch counts(s, 7, 0, 600+second); {
			case second == 20:
				counts(s, 7, 0, 0)
			case second > 20:
				counts(s, 627, 0, second-20)
			}
		}, exactly(1)},
		"a CALL runs": {func(_ float64, s *model.Sample) { counts(s, 7, 0, 0) }, estimated(1)},
		"a CALL ends": {func(second float64, s *model.Sample) { counts(s, 7+600*math.Floor(second/35), 0, 0) }, estimated(1)},
		"a reset":     {func(second float64, s *model.Sample) { counts(s, math.Mod(9970+second, 1e4), 0, 0) }, exactly(1)},
		"an old reading": {func(_ float64, s *model.Sample) {
			counts(s, 7, 0, 0)
			s.Slow.ByAccount.At = time.Time{}
		}, estimated(1)},
	} {
		rows := grouped(ByAccount, 40, func(second int, s *model.Sample) {
			s.Processes.Rows = []model.Process{running("DO 1")}
			c.script(float64(second), s)
		})
		expectAmount(t, name, rows[app].All.Rates[model.FigureTime], c.want)
	}
}

func TestIdleConnectionsCountWhenTheListIsCut(t *testing.T) {
	cut := func(_ int, s *model.Sample) {
		s.Processes = model.Processes{Rows: []model.Process{running("DO 1"), {User: "app", Host: "h:1", Command: "Sleep"}}, Left: 9000}
	}
	seen := grouped(ByAccount, 2, cut)[app].All
	expectAmount(t, "connections seen", seen.Connections, atLeast(2))
	expectAmount(t, "running", seen.Running, exactly(1))
	leak := model.Who{Name: "leak"}
	counted := grouped(ByAccount, 2, func(second int, s *model.Sample) {
		cut(second, s)
		s.Slow.ByAccount = &model.Summary{Reading: model.Reading{At: s.At}, Clients: map[model.Who]model.Clients{leak: {Connections: 9000}}}
	})
	expectAmount(t, "idle, as counted", counted[leak].All.Idle, exactly(9000))
}
