package ui

import (
	"encoding/base64"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// withVariable returns a change that sets a variable.
func withVariable(name, value string) func(*model.Node) {
	return func(n *model.Node) { n.Sample.Slow.Variables.Values[name] = value }
}

// marks expects that exactly these nodes are marked in a row of the Nodes pane.
func (s *screen) marks(label string, want ...string) *screen {
	s.t.Helper()
	var got []string
	lines := s.Text()
	names := []rune(lines[header+1])
	for _, line := range lines {
		for x, r := range []rune(line) {
			if strings.HasPrefix(line, "   "+label+" ") && r == '≠' && x < len(names) {
				got = append(got, strings.Fields(string(names[x:]))[0])
			}
		}
	}
	if strings.Join(got, " ") != strings.Join(want, " ") {
		s.t.Errorf("%s: %q are marked, not %q:\n%s", label, got, want, strings.Join(lines, "\n"))
	}
	return s
}

func TestNodesAreComparedByMeaningNotByText(t *testing.T) {
	w := cluster(3).with(func(_ uint64, n *model.Node) {
		withVariable("wsrep_node_address", n.Address)(n)
		withVariable("auto_increment_offset", n.Name[2:])(n)
		withVariable("wsrep_cluster_address", "gcomm://"+n.Address)(n)
	})
	w.on("db2", 0, withVariable("innodb_buffer_pool_size", "32G")).on("db2", 0, withVariable("read_only", "0"))
	w.on("db2", 0, func(n *model.Node) { n.Sample.Server.Version = strings.TrimSuffix(n.Sample.Server.Version, "-log") })
	w.on("db3", 40, withVariable("max_connections", "501")).on("db1", 40, withVariable("wsrep_cluster_address", "gcomm://"))
	w.with(func(tick uint64, n *model.Node) { // noisy, but alike
		n.Rates.Questions = model.R(1000 + 900*wave(tick, int(n.Name[2])))
		n.Rates.Replicated, n.Rates.Received = model.R(8*wave(tick, int(n.Name[2]))), n.Rates.Questions
	})
	watch(t, w, console.Options{}, 160, 80, func(s *screen) {
		s.Tick(1).Press("2")
		for range 38 {
			s.Tick(1).Lacks("≠")
		}
		s.Tick(1).marks("max_connections", "db3").marks("wsrep_cluster_address", "db1").marks("read_only").marks("address")
	})
}

func TestAMarkIgnoresABlipAndOutlastsItsCause(t *testing.T) {
	w := cluster(3).with(func(tick uint64, n *model.Node) {
		if n.Name == "db2" && (tick == 5 || tick >= 10 && tick < 15) {
			n.Sample.Status.RowLockWaits, n.Sample.Status.RecvQueue = model.N(40), model.N(90)
		}
	})
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Tick(1).Press("2")
		for range 8 {
			s.Tick(1).marks("row lock waits").marks("receive queue")
		}
		s.Tick(5).marks("row lock waits", "db2").marks("receive queue", "db2")
		s.Tick(5).marks("row lock waits", "db2").Tick(10).marks("row lock waits").marks("receive queue")
		s.Press("@", "12:00:14", "Enter").marks("row lock waits", "db2").marks("receive queue", "db2")
		s.Press("z").marks("row lock waits")
	})
}

func TestOnlyPeersThatAnswerAreCompared(t *testing.T) {
	w := cluster(5).on("db3", 0, withVariable("max_connections", "9")).on("db3", 3, func(n *model.Node) { n.Link = model.LinkStale })
	for _, name := range []string{"db4", "db5"} {
		w.on(name, 0, func(n *model.Node) {
			n.Listed, n.Rates, n.Sample.Server.WsrepOn = false, model.Rates{Questions: model.R(1)}, model.Off
			n.Sample.Status = model.Status{ThreadsRunning: model.N(1)}
			n.Sample.Slow.Replication = &model.Replication{Sources: []model.Source{{Receives: model.On, Applies: model.On}}}
			withVariable("read_only", "ON")(n)
			withVariable("wsrep_sync_wait", "0")(n)
			withVariable("innodb_buffer_pool_size", n.Name[2:]+"G")(n)
		})
	}
	watch(t, w, console.Options{}, 160, 90, func(s *screen) {
		s.Tick(2).Press("2").marks("max_connections", "db3").marks("read_only").marks("queries/s")
		s.marks("innodb_buffer_pool_size", "db4", "db5").Golden("nodes-peers", false)
		s.Tick(1).marks("max_connections").Line("  component").Has("was Primary")
	})
}

func TestSectionsFoldAndSayWhatTheyHide(t *testing.T) {
	w := cluster(3).on("db2", 0, withVariable("max_connections", "9")).on("db2", 0, withVariable("wsrep_sync_wait", "1"))
	watch(t, w, console.Options{}, 80, 25, func(s *screen) {
		s.Tick(1).Press("2").marks("max_connections", "db2").Lacks("wsrep_on").Has("  queries/s")
		s.Press(" ", " ").Lacks("  queries/s").Press(" ").Has("  queries/s").Press(" ")
		s.click("Variables").Press("PgDn").Has("wsrep_on").click("Variables").Lacks("  max_connections")
		s.Line("Variables").Has("2 differ", "≠ 2")
	})
}

func TestOutliersOutOfSightArePointedTo(t *testing.T) {
	for _, count := range []int{9, 100} {
		name := "db" + strconv.Itoa(count-2)
		w := cluster(count).on(name, 0, withVariable("max_connections", "9")).with(func(_ uint64, n *model.Node) {
			n.Rates = model.Rates{}
		})
		watch(t, w, console.Options{}, 80, 24, func(s *screen) {
			s.Tick(1).Press("2").Row(header).Has("▶ " + name).Line("  max_connections").Has("≠▶")
			s.Press("d").marks("max_connections", name).Press("Enter").Line("≠ max_connections").Has(name)
		})
	}
}

func TestTheNodesPaneIsFilteredClickedAndCopied(t *testing.T) {
	w := cluster(3).on("db2", 0, withVariable("max_connections", "9"))
	copied := func(s *screen) string {
		all := s.sent("52")
		text, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(all[len(all)-1], "c;"))
		return string(text)
	}
	watch(t, w, withTerminal(console.Options{}), 120, 30, func(s *screen) {
		s.Tick(1).Press("2", "/", "!db1", "Enter").Row(header+1).Lacks("db1").marks("max_connections", "db2")
		s.Press("Esc", "/", "gcs", "Enter").Has("gcs.fc_limit", "db1").Lacks("receive queue").Press("Esc").Has("receive queue")
		if text := copied(s.Press("Y")); !strings.Contains(text, "| max_connections | 500 | ≠ 9 | 500 |") {
			t.Errorf("the list was copied as:\n%s", text)
		}
		if text := copied(s.click("≠ 9").Press("y")); !strings.HasPrefix(text, "node: db2\n") || !strings.Contains(text, "gcs.fc_limit: 64") {
			t.Errorf("the node was copied as:\n%s", text)
		}
	})
}

func TestOtherPanesOpenTheDetailsOfANode(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 160, 50, func(s *screen) {
		s.Tick(30).Press("3", "Home", "Down", "Enter").Has("── db2").Golden("nodes-details", false)
		s.Press("Right").Has("── db3").Press("Esc").Has("── Writers paused")
		s.Press("2", "Enter").Has("── db3").Press("Esc").Has("▼ Flow control")
	})
}

func TestTheOnlyWriterIsNotMarkedForHavingTheClients(t *testing.T) {
	w := cluster(3).with(func(tick uint64, n *model.Node) {
		n.Rates.Questions, n.Rates.Replicated, n.Rates.Received = model.R(3), model.R(0), model.R(300)
		if n.Name == "db1" {
			n.Rates.Questions, n.Rates.Replicated, n.Rates.Received = model.R(3000), model.R(300), model.R(0)
			n.Sample.Status.RowLockWaits = model.N(40)
		} else if tick > 10 {
			n.Rates.Replicated = model.R(20)
		}
	})
	watch(t, w, console.Options{}, 160, 80, func(s *screen) {
		s.Tick(1).Press("2").Tick(7).marks("queries/s").marks("write-sets out/s").marks("write-sets in/s").marks("row lock waits", "db1")
		s.Tick(10).marks("write-sets out/s", "db1")
	})
}
