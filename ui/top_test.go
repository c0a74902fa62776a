package ui

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/statements"
)

// shopping is a cluster whose digests grow and whose db2 runs a bad query from
// the 70th second on.
func shopping(perf ...string) *world {
	w := cluster(3)
	w.threads = 2
	texts := []string{
		"SELECT `p` . `id` , `p` . `name` FROM `products` `p` JOIN `stock` `s` ON `s` . `product_id` = `p` . `id` WHERE `p` . `category_id` = ?",
		"UPDATE `stock` SET `quantity` = `quantity` - ? WHERE `product_id` = ?",
		"INSERT INTO `order_items` ( `order_id` , `product_id` ) VALUES (...)",
	}
	return w.with(func(tick uint64, n *model.Node) {
		on := false
		for _, name := range perf {
			on = on || name == n.Name
		}
		n.Sample.Server.PerfSchema, n.Sample.Slow.Digests = model.Off, nil
		n.Sample.Processes.Rows = n.Sample.Processes.Rows[1:]
		if n.Name == "db2" && tick >= 70 {
			n.Sample.Processes.Rows = append(n.Sample.Processes.Rows, model.Process{
				ID: 77, QueryID: model.N(4), User: "report", Host: "10.1.9.9:4711", DB: "shop", Command: "Query", State: "Sending data",
				Time: time.Duration(tick-69) * time.Second, Query: "SELECT a.* FROM orders a, orders b WHERE a.secret = 'Meier' AND a.id > b.id",
			})
		}
		if !on {
			return
		}
		n.Sample.Server.PerfSchema = model.On
		read := tick / 5 * 5
		d := &model.Digests{Reading: model.Reading{At: noon.Add(time.Duration(read) * time.Second)}}
		for i, text := range texts {
			calls := int64(read+1000) * int64(70-20*i)
			d.Rows = append(d.Rows, model.Digest{
				ID: strconv.Itoa(i), Schema: "shop", Text: text, Calls: calls, Total: time.Duration(calls) * time.Duration(3+i) * time.Millisecond,
				Max: 310 * time.Millisecond, Examined: calls * 37, Sent: calls * int64(12-6*i), Age: 300 * time.Hour,
			})
		}
		n.Sample.Slow.Digests = d
	})
}

func TestTheTopPaneSaysWhereItsNumbersComeFrom(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name  string
		world func() *world
		says  []string
		lacks []string
	}{
		{
			"counted", func() *world { return shopping("db1", "db2", "db3") },
			[]string{"Counted by performance_schema on all 3 nodes"},
			[]string{"Sampled", "~"},
		},
		{"sampled", func() *world { return shopping() }, []string{"all 3 nodes: performance_schema is off", "~"}, []string{"Counted"}},
		{"mixed", func() *world { return shopping("db1", "db3") }, []string{"Counted by performance_schema on db1, db3", "Sampled on db2", "≥"}, nil},
	} {
		for _, size := range sizes {
			name := fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1])
			t.Run(name, func(t *testing.T) {
				watch(t, c.world(), console.Options{}, size[0], size[1], func(s *screen) {
					s.Press("5").Past(92).Tick(3).Golden("top-"+name, false)
					if size[0] == 160 {
						s.Has(c.says...).Lacks(c.lacks...)
						s.Press("Enter").Golden("top-detail-"+c.name, false)
					}
				})
			})
		}
	}
}

func TestTheTopPaneWithoutColoursOrUnicode(t *testing.T) {
	watch(t, shopping("db1"), console.Options{NoColor: true, ASCII: true}, 80, 24, func(s *screen) {
		s.Press("5").Past(92).Tick(3).Golden("top-ascii-80x24", false).uncoloured(true)
	})
}

func TestPreparedStatementsAreSampledWhereDigestsLeaveThemOut(t *testing.T) {
	change := func(tick uint64, n *model.Node) {
		for i := range n.Sample.Processes.Rows {
			if p := &n.Sample.Processes.Rows[i]; p.ID == 77 {
				p.Command, p.QueryID, p.Time = "Execute", model.N(int64(tick)), 300*time.Millisecond
			}
		}
	}
	for _, size := range [][2]int{{160, 50}, {80, 24}} {
		watch(t, shopping("db1", "db2", "db3").with(change), console.Options{}, size[0], size[1], func(s *screen) {
			s.Past(92).Tick(3).Press("5").Tick(3).Has("prepared statements", "Counted by performance_schema").
				Line("select a.* from orders").Has("~")
			s.Golden(fmt.Sprintf("top-prepared-%dx%d", size[0], size[1]), false)
			if size[0] > 100 {
				s.Press("Home", "Enter").Line("db2").Has("sampled: prepared statements are not counted")
			}
		})
	}
}

func TestABadQueryIsOnTopWhileItRuns(t *testing.T) {
	for _, perf := range [][]string{nil, {"db1", "db2", "db3"}} {
		watch(t, shopping(perf...), console.Options{}, 160, 50, func(s *screen) {
			s.Press("5").Tick(100)
			s.Line("  1 ").Has("from orders a", "db2 100%", "new ").Lacks("Meier")
			s.Press("Enter").Has("orders", "'Meier'", "Threads running it now", "report@10.1.9.9:4711", "77")
			s.Press("Esc").Press("P", "Enter").Has("Threads running it now").Lacks("Meier")
		})
	}
}

func TestTheTopPaneTurnsBetweenLiveAndTheStart(t *testing.T) {
	watch(t, shopping("db1", "db2", "db3"), console.Options{}, 120, 30, func(s *screen) {
		s.Press("5").Tick(1).Has("since the start;", "update stock")
		s.Tick(12).Has("live, over the last 30s")
		s.Press("m").Has("since the start (m: live)").Press("m").Has("live, over the last 30s")
		s.Press("/", "update", "Enter").Has("update stock").Lacks("insert into")
	})
}

func TestTheTopPaneNamesTheMissingPrivilege(t *testing.T) {
	w := shopping().on("db2", 0, func(n *model.Node) {
		n.Sample.Server.PerfSchema = model.On
		n.Sample.Slow.Digests = &model.Digests{Reading: model.Reading{
			Error: "the account lacks SELECT ON performance_schema.*", Grant: "SELECT ON performance_schema.*",
		}}
	}).on("db3", 0, func(n *model.Node) {
		n.Sample.Processes.OwnOnly, n.Sample.Processes.Grant = true, "PROCESS"
	})
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Press("5").Tick(5).Has("On db2 the account needs GRANT SELECT ON performance_schema.*", "On db3 the account needs GRANT PROCESS ON *.*")
	})
}

// sameDigest is shopping with two more threads running the bad query: one with other values, one truncated.
func sameDigest() *world {
	return shopping().with(func(tick uint64, n *model.Node) {
		if n.Name != "db2" || tick < 70 {
			return
		}
		p := &n.Sample.Processes
		one := p.Rows[len(p.Rows)-1]
		one.ID, one.Host = 78, "10.1.9.9:4712"
		one.Query = "SELECT a.* FROM orders a, orders b WHERE a.secret = 'Schulz' AND a.id > b.id"
		part := one
		part.ID, part.Query = 79, "SELECT a.* FROM orders a, orders b WHERE a.secret = 'Schulz' AND a.i…"
		part.Cut = true
		p.Rows = append(p.Rows, one, part)
	})
}

func TestADigestShowsItsThreadsInTheQueriesPane(t *testing.T) {
	watch(t, sameDigest(), console.Options{}, 160, 50, func(s *screen) {
		s.Past(72).Tick(3).Press("4", "b", "/", "user:web", "Enter").Line("── Queries").Has("by user")
		s.Press("5", "Home", "Enter").Has("Threads running it now").Row(-1).Has("4 its threads").Press("4")
		s.Line("── Queries").Has("3 running on 3 nodes", "select a.*").Lacks("by user", "user:web")
		s.Has("'Meier'", "'Schulz", "   79 ").Lacks("shop_web", "UPDATE stock")
		s.Press("/", "Schulz", "Enter").Line("── Queries").Has("2 of 3 match").Press("Esc").Line("── Queries").Has("3 running")
		s.Press("Down").Press("Esc").Line("── Queries").Has("3 running").Press("Esc").Has("── Top queries")
		s.Press("4").Line("── Queries").Has("by user", "user:web")
	})
}

func TestTheThreadsOfADigestEndWithIt(t *testing.T) {
	w := sameDigest().on("db2", 80, func(n *model.Node) { n.Sample.Processes.Rows = n.Sample.Processes.Rows[:2] })
	watch(t, w, console.Options{}, 120, 30, func(s *screen) {
		s.Past(72).Tick(3).Press("5", "Home", "Enter", "4").Line("── Queries").Has("3 running").Press("P").Lacks("Meier", "Schulz")
		s.Tick(6).Line("── Queries").Has("0 running", "select a.*")
		s.Press("b").Line("── Queries").Has("by user").Press("Esc").Line("── Queries").Lacks("select a.*")
	})
}

func TestStatementsCountBeforeThePaneIsOpen(t *testing.T) {
	w := shopping().with(func(tick uint64, n *model.Node) { n.Sample.Processes.Glance = tick < 100 })
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Past(92).Tick(3).Press("5").Has("live, over the last 30s").Line("  1 ").Has("from orders a")
		s.Lacks("are cut at 100").Press("Enter").Has("are cut at 100")
		s.Tick(12).Has("than 8s", "100 characters")
		s.Past(37).Tick(3).Lacks("100 characters").Press("Esc", "m", "Enter").Has("than 48s")
	})
}

func TestDigestCountsShowThePeriodTheyCover(t *testing.T) {
	stale := map[string]*model.Digests{}
	w := shopping("db1", "db2", "db3").with(func(tick uint64, n *model.Node) {
		switch {
		case tick < 20:
			n.Sample.Slow.Digests = nil
		case tick < 30, tick >= 90:
			stale[n.Name] = n.Sample.Slow.Digests
		default:
			n.Sample.Slow.Digests = stale[n.Name]
		}
	})
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Tick(19).Press("5").Has("Reading performance_schema on all 3 nodes").Lacks("No data")
		s.Press("e").Has("too early")
		s.Tick(7).Press("Enter").Has("Counts only cover the last 6s")
		s.Press("1").Past(61).Tick(3).Press("5").Has("since the start;").Tick(7).Press("Enter")
		s.Has("Counts only cover the last")
		s.Past(37).Tick(3).Lacks("Counts only cover")
	})
}

func TestAFrozenFrameSaysThatItsNumbersGoOn(t *testing.T) {
	watch(t, shopping(), console.Options{}, 160, 50, func(s *screen) {
		s.Past(77).Tick(3).Press("5").Lacks("still updating")
		s.Press("z").Tick(10).Lacks("still updating").Press("1", "5").Has("still updating while the screen is frozen")
		s.Press("z").Lacks("still updating")
	})
}

func TestAThreadOfADigestIsTheOneThatIsKilled(t *testing.T) {
	s := staticShell(t, sameDigest(), console.Options{}, 75)
	q := statements.NewQueries(&s.Env)
	q.ShowDigest(s.Top.Form("SELECT a.* FROM orders a, orders b WHERE a.secret = 'x' AND a.id > b.id"))
	q.Refresh()
	if m := q.Matching(); len(m) != 3 {
		t.Errorf("%d threads of the digest", len(m))
	}
	q.Move(1)
	if c := q.SelectedThreads(); len(c) != 1 || c[0].User != "report" || c[0].Time < time.Second {
		t.Errorf("chosen %+v", c)
	}
}

func TestTheFirstOrSelectedDigestIsShownBelowTheList(t *testing.T) {
	watch(t, shopping("db1", "db2", "db3"), console.Options{}, 160, 50, func(s *screen) {
		s.Press("5").Tick(100).Has("── Statement 1", "── Trend", "── Where it runs").Line("db2 ━").Has("100%")
		s.Press("Down").Has("── Statement 2").Press("Esc").Has("── Statement 1")
	})
}
