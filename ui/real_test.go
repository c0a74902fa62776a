package ui

import (
	"bufio"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
)

// realShell has seen the snapshots of a default MariaDB 10.11 cluster at 400 queries a second, from galeratop record.
func realShell(t *testing.T, name string) *shell {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", "real", name+".jsonl.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	s, lines := staticShell(t, nil, console.Options{}, 0), bufio.NewScanner(text)
	for lines.Buffer(nil, 1<<22); lines.Scan(); {
		snap, err := model.ReadSnapshot(lines.Bytes())
		if err != nil {
			t.Fatal(err)
		}
		s.addSnapshot(snap)
	}
	return s
}

// headings has, for the line that names a table's columns, what the nearest heading above it must be.
var headings = map[*regexp.Regexp]*regexp.Regexp{
	regexp.MustCompile(`^ *seen +share `):       regexp.MustCompile(`Statements under 1s`),
	regexp.MustCompile(`^node▲ +state `):        regexp.MustCompile(`Nodes|Receive queues`),
	regexp.MustCompile(`^node +user .* query`):  regexp.MustCompile(`Running for`),
	regexp.MustCompile(`^ *node +id .* query`):  regexp.MustCompile(`Queries|Open transactions`),
	regexp.MustCompile(`^node +thread .*query`): regexp.MustCompile(`Locks`),
	regexp.MustCompile(`share▼ .*statement`):    regexp.MustCompile(`Top queries`),
}

var foldNote = regexp.MustCompile(`lists all\.|Enter lists them`)

// layoutFaults judges the lines of a pane, and counts the tables that it has recognised.
func layoutFaults(lines []string) (faults []string, tables int) {
	heading := ""
	ends := func(l string) bool {
		return strings.HasPrefix(l, "──") || strings.TrimSpace(l) == "" || foldNote.MatchString(l)
	}
	for i, line := range lines {
		if strings.HasPrefix(line, "──") {
			heading = line
		}
		for columns, want := range headings {
			if !columns.MatchString(line) {
				continue
			}
			tables++
			if !want.MatchString(heading) {
				faults = append(faults, fmt.Sprintf("%q stands under %q", line, heading))
			}
			rows := lines[i+1:]
			if x := dashesOnly(rows[:slices.IndexFunc(append(slices.Clone(rows), ""), ends)]); x >= 0 {
				faults = append(faults, fmt.Sprintf("only dashes in column %d below %q", x, line))
			}
		}
	}
	free := len(slices.DeleteFunc(slices.Clone(lines), func(l string) bool { return strings.TrimSpace(l) != "" }))
	if slices.ContainsFunc(lines, foldNote.MatchString) && free > 1 {
		faults = append(faults, fmt.Sprintf("rows are folded while %d lines are free", free))
	}
	return faults, tables
}

// dashesOnly returns a position at which every row has a lone dash, or -1.
func dashesOnly(rows []string) int {
	for x := 1; len(rows) > 0 && x < len([]rune(rows[0]))-1; x++ {
		if !slices.ContainsFunc(rows, func(row string) bool { return string([]rune(row)[x-1:x+2]) != " - " }) {
			return x
		}
	}
	return -1
}

func TestPanesOfARealClusterUseTheirRoom(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"calm", "pile-up", "table-lock", "partition"} {
		s := realShell(t, name)
		for pane := range s.Panes {
			s.Show(pane)
			for _, size := range [][2]int{{80, 24}, {100, 30}, {120, 35}, {160, 50}} {
				s.Width, s.Height = size[0], size[1]
				screen := ansi.Strip(strings.Join(s.lines(), "\n"))
				faults, tables := layoutFaults(strings.Split(screen, "\n"))
				if tables == 0 && slices.Contains([]string{"Overview", "Queries"}, s.Names[pane]) {
					faults = append(faults, "no table is recognised")
				}
				if faults != nil {
					t.Errorf("%s, %s at %v: %q\n%s", name, s.Names[pane], size, faults, screen)
				}
			}
		}
	}
}

// clients is a node on which thread 7 has run one statement, and is idle since.
func clients() *world {
	return cluster(1).with(func(tick uint64, n *model.Node) {
		p := model.Process{ID: 7, User: "app", Host: "10.0.0.9:1", Command: "Sleep"}
		if tick == 1 {
			p.Command, p.Query = "Query", "SELECT name FROM products"
		}
		n.Sample.Processes.Rows = []model.Process{p}
	})
}

func TestAnIdleClientShowsItsLastStatementAndIsNoTarget(t *testing.T) {
	r := &fakeRunner{}
	watch(t, clients(), console.Options{FakeRunner: r}, 120, 30, func(s *screen) {
		s.Tick(2).Press("4").Line("SELECT name FROM products").Has("idle", "seen earlier: ")
		s.Press("X", "y").Press("Down", "x", "y").Press("Esc", "Esc", "/", "app", "Enter", "\x18", "y")
		if len(r.plans) > 0 {
			t.Errorf("ran %v", r.ran())
		}
	})
}

func TestTheTreePutsWaitersBelowTheirBlockers(t *testing.T) {
	watch(t, queue(1), console.Options{NoColor: true}, 160, 50, func(s *screen) {
		lines := s.Tick(2).Press("4", "\x1b[15~").Text()
		root := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, "blocks 2, idle") })
		if root < 0 || !strings.Contains(lines[root+1], " ╰─") || !strings.Contains(lines[root+2], "   ╰─") {
			t.Errorf("no chain of two below the blocker:\n%s", strings.Join(lines, "\n"))
		}
	})
}

func TestStatementsThatTurnOutLongAreNotCountedAsShort(t *testing.T) {
	w := cluster(1).with(func(tick uint64, n *model.Node) {
		n.Sample.Processes.Rows = []model.Process{client(91, int(tick)-1, "Updating", "UPDATE stock SET n = 1")}
	})
	watch(t, w, console.Options{NoColor: true}, 160, 50, func(s *screen) {
		s.Tick(4).Has("Running for 1s or longer: 1").Lacks("update stock set n = ?")
	})
}

func TestAMessageLeavesTheKeyBarAndGoesByItself(t *testing.T) {
	watch(t, cluster(3), console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("+").Notice().Has("refresh every").Row(-1).Has("/ filter", "P privacy", "[ rewind")
		s.Tick(17).Lacks("refresh every")
	})
}

func TestAColleagueWithAnotherAccountStaysFolded(t *testing.T) {
	feed := cluster(1).with(func(tick uint64, n *model.Node) {
		rows := []model.Process{
			{ID: 7, User: "dba2", Host: "10.0.0.5:1", Command: "Sleep"},
			{ID: 8, User: "dba2", Host: "10.0.0.5:2", Command: "Sleep"},
			{ID: 9, User: "dba2", Host: "10.0.0.5:3", Command: "Query", Query: "SELECT SLEEP(90)", Time: 9 * time.Second},
		}
		if tick <= 2 {
			rows[0].Command, rows[0].Query = "Query", threads.CausalRead
		}
		n.Sample.Server.User, n.Sample.Processes.Rows = "dba1", rows
	})
	watch(t, feed, console.Options{}, 120, 30, func(s *screen) {
		s.Tick(1).Press("4").Tick(4).Has("2 connections of other galeratops", "SLEEP(90)")
	})
}
