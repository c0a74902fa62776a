package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/threads"
)

// importing is db1 as MariaDB 10.11 showed it: thread 42 holds LOCK TABLES, and a CREATE DATABASE waits for it.
func importing(holder model.Process, more change) change {
	return func(i int, a, b, c *model.Node) {
		t := halted(i, a, b, c)
		if t == 0 {
			return
		}
		stuck(b, 1, t)
		a.Rates.Committed = model.R(0)
		holder.ID, holder.User, holder.Host, holder.Time = 42, "app", "web1", t-time.Millisecond
		modeltest.AddThreads(a, holder, model.Process{
			ID: 43, User: "app", Host: "web1", Command: "Query", Time: t,
			State: "Waiting for schema metadata lock", Query: "CREATE DATABASE IF NOT EXISTS shop",
		})
		more(i, a, b, c)
	}
}

func TestAdviceFollowsWhatIsShown(t *testing.T) {
	testkit.SkipIfShort(t)
	commits := model.Process{Command: "Query", State: "Freeing items", Query: "INSERT INTO t VALUES (1)"}
	drops := model.Process{Command: "Query", State: threads.Isolated, Query: "DROP TABLE t"}
	killed := commits
	killed.Command = "Killed"
	listed := func(_ int, a, _, _ *model.Node) { holdLock(a, "SHARED_NO_READ_WRITE", "shop.t") }
	pool := func(_ int, a, _, _ *model.Node) {
		modeltest.AddThreads(a, model.Process{ID: 50, User: "app", Host: "web1", Command: "Sleep", Time: time.Hour})
	}
	diskUnknown := func(_ int, a, _, _ *model.Node) { a.Sample.Slow.Usage = nil }
	leak := filling(func(s int64) (int64, int64) { return 6000 + s, 4000 })
	resident := func(growth int64) change {
		return together(leak, func(s int, _, b, _ *model.Node) { b.Host.Resident = model.N((180 + growth*int64(s)) << 20) })
	}
	noGreeting := func(_ int, _, b, _ *model.Node) {
		b.Link, b.Sample, b.Listed = model.LinkDown, nil, true
		b.Failure = &model.Failure{Kind: model.FailTimeout, Mute: true}
	}
	outvoted := func(_ int, _, b, _ *model.Node) {
		disconnect(b)
		b.Sample.Status.LocalState, b.Sample.Status.StateComment = model.N(5), "Inconsistent"
	}
	logged := func(_ int, _, b, _ *model.Node) {
		b.Exit = &model.Exit{Reason: model.ExitOutvoted, Line: "by consensus"}
	}
	full := func(i int, a, b, c *model.Node) {
		pool(i, a, b, c)
		modeltest.Set(a, "max_connections", "10")
		a.Sample.Status.ThreadsConnected = model.N(11)
	}
	const shown, possible = model.GradeShown, model.GradePossible
	restart := []harm.Kind{harm.Kill, harm.Restart} // the server may have to be killed
	for name, c := range map[string]struct {
		rule  string
		do    change
		grade model.Grade
		harm  []harm.Kind
		acts  bool
	}{
		"an idle holder":           {"no-writes", importing(model.Process{Command: "Sleep"}, listed), shown, []harm.Kind{harm.Kill}, true},
		"only marked as killed":    {"no-writes", importing(model.Process{Command: "Killed"}, listed), shown, []harm.Kind{harm.Kill}, true},
		"a holder that rolls back": {"no-writes", importing(model.Process{Command: "Killed", State: "Rollback"}, listed), shown, nil, false},
		"a holder in its commit":   {"no-writes", importing(commits, together(listed, pool)), shown, restart, true},
		"its disk is unknown":      {"no-writes", importing(commits, together(listed, diskUnknown)), shown, nil, false},
		"killed in its commit":     {"no-writes", importing(killed, listed), shown, restart, true},
		"nobody else can hold it":  {"no-writes", importing(commits, together()), shown, restart, true},
		"another may hold it":      {"no-writes", importing(commits, pool), possible, nil, false},
		"a holder in its next DDL": {"no-writes", importing(drops, together(listed, pool)), shown, restart, true},
		"it is the only one":       {"no-writes", importing(drops, together()), shown, restart, true},
		"it is the likeliest":      {"no-writes", importing(drops, pool), possible, nil, false},
		"appliers for minutes":     {"no-writes", deadlocks, shown, restart, false},
		"inconsistent":             {"evicted", outvoted, possible, nil, false},
		"voted out":                {"evicted", together(outvoted, logged), shown, []harm.Kind{harm.Remove, harm.Restart}, false},
		"full of idle clients":     {"turns-away", full, shown, []harm.Kind{harm.Kill}, true},
		"no greeting":              {"silent", noGreeting, possible, nil, false},
		"the server grows":         {"memory-limit", resident(1), shown, []harm.Kind{harm.Restart}, false},
		"other programs grow":      {"memory-limit", resident(0), shown, nil, false},
		"something grows":          {"memory-limit", leak, possible, nil, false},
	} {
		f := findingOf(diagnosed(Rules(), 140, c.do), c.rule)
		if f == nil || f.Grade != c.grade || !slices.Equal(harm.In(f.Do...), c.harm) || (f.Action != "") != c.acts {
			t.Errorf("%s: %+v", name, f)
			continue
		}
		checkTitle(t, name, f, "db")
		checkTexts(t, f)
	}
}

func TestEverySettingThatLetsDataDifferIsFoundWithoutAWrite(t *testing.T) {
	for id, option := range map[string][2]string{
		"binlog-filter":  {"binlog_do_db", "billing"},
		"binlog-ignores": {"binlog_ignore_db", "sys,shop"},
		"apply-filter":   {"replicate_ignore_db", "shop"},
		"table-filter":   {"replicate_wild_ignore_table", "shop.tmp"},
		"forced-format":  {"wsrep_forced_binlog_format", "STATEMENT"},
		"local-ddl":      {"wsrep_osu_method", "RSU"},
		"forced-engine":  {"enforce_storage_engine", "Aria"},
		"binlog-format":  {"binlog_format", "MIXED"},
	} {
		f := findingOf(diagnosed(Rules(), 4, setting(option[0], option[1])), id)
		inFile := configuration.Diverging("db2", map[string]string{option[0]: option[1]})
		if f == nil || len(inFile) != 1 || inFile[0].Title != f.Title {
			t.Fatalf("%s: %+v; from the option files: %+v", id, f, inFile)
		}
		checkTexts(t, f)
	}
	if s := diagnosed(Rules(), 4, setting("binlog_ignore_db", "sys,performance_schema")); len(s.Findings) > 0 {
		t.Error(ids(s))
	}
}

func TestAnOKSaysWhatItCouldNotSee(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(*model.Sample)
		want []string
	}{
		"all is seen":     {func(s *model.Sample) { s.Slow.BinaryLogs = &model.BinaryLogs{FiltersRead: true} }, nil},
		"it is off":       {func(s *model.Sample) { s.Server.PerfSchema = model.Off }, []string{"sql-errors"}},
		"it is denied":    {func(s *model.Sample) { s.Slow.Tallies = &model.Tallies{Denied: true} }, []string{"sql-errors"}},
		"there is no log": {func(s *model.Sample) { s.Slow.BinaryLogs = &model.BinaryLogs{} }, []string{"binlog-filters"}},
	} {
		s := diagnosed(Rules(), 4, func(_ int, db1, db2, db3 *model.Node) {
			allOf(func(n *model.Node) { n.Sample.Server.PerfSchema = model.On }, db1, db2, db3)
			c.do(db2.Sample)
		})
		var got []string
		for _, u := range s.NotSeen {
			got = append(got, u.ID)
		}
		if !slices.Equal(got, c.want) || s.Headline.Level != model.LevelOK || (Caveats(s) == nil) != (c.want == nil) {
			t.Errorf("%s: %+v, %+v", name, s.Headline, s.NotSeen)
		}
	}
}

func TestWithoutGaleraASchemaChangeThatWaitsMayBeCancelled(t *testing.T) {
	s := diagnosed(Rules(), 8, func(_ int, a, b, c *model.Node) {
		allOf(func(n *model.Node) { n.Sample.Status = model.Status{} }, a, b, c)
		modeltest.AddThreads(a, model.Process{
			ID: 43, User: "app", Host: "web1", Command: "Query", Time: time.Minute,
			State: "Waiting for table metadata lock", Query: alter,
		})
	})
	if f := findingOf(s, "ddl-stall"); f == nil || !slices.Equal(harm.In(f.Do...), []harm.Kind{harm.Kill}) {
		t.Errorf("%s: %+v", ids(s), f)
	}
}
