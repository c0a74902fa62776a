package timeline

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

var update = flag.Bool("update", false, "write the golden files anew")

func contentOf(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// incident is a failed SST, a crash, a split brain and a refused bootstrap.
func incident() (db1, db2, db3 *log) {
	db1, db2, db3 = split(false, 30)
	db1.at(700).start(50).view(51, "db1").synced()
	db2.at(800).start(50).behind(-1).request("db2", "db1").at(805).say("ERROR", "WSREP: Will never receive state. Need to abort.")
	db1.at(800).view(52, "db1", "db2").request("db2", "db1").at(804).say("ERROR", "mariabackup: Error: write: No space left on device")
	db1.say("Warning", "WSREP: 0.0 (db1): State transfer to 1.0 (db2) failed: -32").at(806).view(53, "db1")
	db1.at(900).say("ERROR", "mysqld got signal 11 ;")
	for i := range 100 {
		db3.at(1000 + 3600*i).refusedBootstrap()
	}
	return db1, db2, db3
}

func TestTheFormatsAreAsReviewed(t *testing.T) {
	db1, db2, db3 := incident()
	a := readLogs(t, db1, db2, db3)
	data, err := json.MarshalIndent(readLogs(t, db1.at(0), db2).on(TopicFailedStart), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	possible := read(t, Options{}, text("db1.log", "[ERROR] InnoDB: Unable to lock ./ibdata1 error: 11\n"))
	for name, got := range map[string]string{
		"80.txt": a.Text(80, false), "60.txt": a.Text(60, false), "incident.md": a.Markdown(), "conclusion.json": string(data) + "\n",
		"possible.txt": possible.Text(80, false), "possible.md": possible.Markdown(),
	} {
		if *update {
			if err := os.WriteFile("testdata/"+name, []byte(got), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got != contentOf(t, "testdata/"+name) {
			t.Errorf("%s differs; review it with -update:\n%s", name, got)
		}
	}
}

func TestNoLineIsWiderThanTheTerminal(t *testing.T) {
	for _, nodes := range []int{1, 3, 9, 40} {
		var names []string
		var logs []*log
		for i := range nodes {
			names = append(names, fmt.Sprintf("数据库-with-a-long-name-%d", i))
		}
		for _, name := range names {
			logs = append(logs, logOf(name).start(9).view(10, names...).synced().say("ERROR", "%s", strings.Repeat("x", 900)))
		}
		a := readLogs(t, logs...)
		for _, width := range []int{40, 80, 160} {
			for line := range strings.Lines(a.Text(width, true)) {
				if ansi.StringWidth(line) > width {
					t.Fatalf("%d nodes, %d columns: %q", nodes, width, line)
				}
			}
		}
	}
}

func TestAHundredFailedStartsAreOneRow(t *testing.T) {
	_, _, db3 := incident()
	a := readLogs(t, db3)
	last := a.Entries[len(a.Entries)-1]
	c := only(t, a, TopicFailedStart)
	if last.Kind != KindFailedStart || last.Count != 100 || c.Count != 100 || c.Cause != model.CauseNotLast {
		t.Errorf("%+v, %+v", last, c)
	}
	if all := read(t, Options{All: true}, db3.source()); len(all.Entries) < 300 {
		t.Errorf("%d entries with All", len(all.Entries))
	}
}

func TestTheViewsThatARestartingNodeCausesAreFolded(t *testing.T) {
	db1 := logOf("db1")
	for i := range 50 {
		db1.at(60*i).view(10+2*i, "db1", "db2").view(11+2*i, "db1")
	}
	a := readLogs(t, db1)
	if len(a.Entries) != 4 || a.Entries[0].Count != 49 || a.Entries[3].Count != 1 || a.Nodes[0].Views != 100 {
		t.Error(a.Text(160, false))
	}
}

func TestTheReasonMayBeWithTheDonorOrItsBackupTool(t *testing.T) {
	db1, db2, _ := incident()
	if c := only(t, readLogs(t, db1, db2), TopicFailedStart, TopicTransfer); c.Cause != model.CauseSpace || c.Evidence[0].Node != "db1" {
		t.Errorf("%+v", c)
	}
	if c := only(t, readLogs(t, db1), TopicTransfer); c.Cause != model.CauseSpace {
		t.Errorf("without the joiner's log: %+v", c)
	}
	silent := text("db1.log", strings.ReplaceAll(db1.String(), "[ERROR] mariabackup: Error: write: No space left", "[Note] busy"))
	tool := text("mariabackup.backup.log",
		"[00] 2026-03-12 12:13:21 Failed to connect to MariaDB server: Access denied for user 'sst'@'localhost'\n")
	a := read(t, Options{}, tool, silent, db2.source())
	if c := only(t, a, TopicFailedStart); c.Cause != "sst-password" || c.Evidence[0].File != tool.Name || len(a.Nodes) != 2 {
		t.Errorf("%+v", c)
	}
}

func TestAJoinerThatGotNoDonorIsNotBlamedOnItsScript(t *testing.T) {
	db2 := logOf("db2").start(5).behind(5)
	db2.say("Warning", "WSREP: Member 1.0 (db2) requested state transfer from 'x', but it is impossible to select State Transfer donor: -11")
	db2.at(100).say("ERROR", "Possible timeout in receving first data from donor") //nolint:misspell // as the server spells it
	db2.say("Note", "WSREP: mysqld: Terminated.")
	if c := only(t, readLogs(t, db2), TopicFailedStart); c.Cause != "no-donor" {
		t.Errorf("%+v", c)
	}
}

// facts is what must not depend on how the lines are spread over files.
func facts(a *Account) (out []string) {
	for _, n := range a.Nodes {
		out = append(out, fmt.Sprintln(n.Name, n.Starts, n.FailedStarts, n.Views))
	}
	for _, c := range a.Conclusions {
		out = append(out, fmt.Sprintln(c.Topic, c.Nodes, c.At, c.Count, c.Cause))
	}
	return out
}

func TestRotationOverlapAndOrderChangeNothing(t *testing.T) {
	db1, db2, db3 := incident()
	want := facts(readLogs(t, db1, db2, db3))
	for seed := range uint64(testkit.ShortCount(60)) {
		random := rand.New(rand.NewPCG(seed, 0))
		var sources []Source
		for _, l := range []*log{db1, db2, db3} {
			messages := strings.SplitAfter(strings.ReplaceAll(l.String(), "\n2026", "\n\x002026"), "\x00")
			cut := 1 + random.IntN(len(messages)-1)
			overlap := random.IntN(2) * random.IntN(cut+1)
			join := func(part []string) string { return strings.ReplaceAll(strings.Join(part, ""), "\x00", "") }
			sources = append(sources, text(l.name+"/error.log.1", join(messages[:cut])), text(l.name+"/error.log", join(messages[cut-overlap:])))
		}
		random.Shuffle(len(sources), func(i, j int) { sources[i], sources[j] = sources[j], sources[i] })
		if got := facts(read(t, Options{}, sources...)); !slices.Equal(got, want) {
			t.Fatalf("seed %d:\n%s\nwant\n%s", seed, got, want)
		}
	}
}

func TestFilesAreSortedByNode(t *testing.T) {
	db1, db2, db3 := incident()
	unnamed := func(second int) string {
		return logOf("x").at(second).refusedBootstrap().at(second + 50).refusedBootstrap().String()
	}
	same := strings.NewReplacer(", db1", ", pxc", ", db2", ", pxc", ", db3", ", pxc").Replace
	given := text("what.txt", unnamed(5000))
	given.Node = "db1"
	for want, sources := range map[string][]Source{
		"db1 db2 db3":           {text("all", db2.String()+db1.String()+db3.String())},
		"db1":                   {db1.source(), given, text("db1/old.err", unnamed(-900)), text("copy.log", db1.String())},
		"a/mysqld b/mysqld":     {text("a/mysqld.log", unnamed(0)), text("b/mysqld.log", unnamed(900))},
		"mysqld":                {text("mysqld.log-20260312.gz", unnamed(0)), text("mysqld.log", unnamed(900))},
		"10.0.0.1 10.0.0.2":     {text("10.0.0.1.log", unnamed(0)), text("10.0.0.2.log.1", unnamed(900))},
		"one two":               {text("one.log", same(db1.String())), text("two.log", same(db2.String()))},
		"node.1.log node.2.log": {text("node.1.log", unnamed(0)), text("node.2.log", unnamed(20))},
	} {
		var got []string
		for _, n := range read(t, Options{}, sources...).Nodes {
			got = append(got, n.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q, want %s", got, want)
		}
	}
}

func TestWhatIsNoLogIsSkipped(t *testing.T) {
	junk := []Source{text("empty", ""), text("my.cnf", "[mysqld]\nport=3306\n"), text("app.csv", "2026-03-12 12:00:00,7,paid\n")}
	if a, err := Read(t.Context(), junk, Options{}); !errors.Is(err, ErrNoLog) || len(a.Skipped) != len(junk) {
		t.Errorf("%+v, %v", a, err)
	}
	quiet := logOf("db1").say("Note", "InnoDB: nothing happens")
	if a := read(t, Options{}, append(junk, quiet.source())...); len(a.Nodes) != 1 || !a.Nodes[0].From.Equal(noon) {
		t.Errorf("%+v", a)
	}
}

func TestThePeriodBoundsTheTimelineButNotWhatExplainsIt(t *testing.T) {
	db1, db2, db3 := incident()
	for _, bounds := range [][2]string{{"2026-03-12T12:13", "2026-03-12 12:14:00"}, {"2026-03-12T14:13+02:00", "12:14"}, {"2m", "1m ago"}} {
		o := Options{Now: noon.Add(15 * time.Minute)}
		var err1, err2 error
		o.Since, err1 = ParseBound(bounds[0])
		o.Until, err2 = ParseBound(bounds[1])
		a := read(t, o, db1.source(), db2.source(), db3.source())
		if err1 != nil || err2 != nil || a.Entries[0].At.Minute() != 13 || a.Entries[len(a.Entries)-1].At.Minute() != 13 {
			t.Errorf("%v: %v, %v\n%s", bounds, err1, err2, a.Text(160, false))
		}
		only(t, a, TopicFailedStart, TopicCrash)
		parting(t, a, TopicParted)
	}
}

func TestOnlyTheLatestOfVeryManyEventsAreKept(t *testing.T) {
	db1 := logOf("db1").start(9).view(10, "db1").synced()
	for i := range maxEvents + 1000 {
		db1.at(i).say("ERROR", "Table %d is full", i)
	}
	if a := readLogs(t, db1); a.Nodes[0].Views != 1 || a.Entries[len(a.Entries)-1].Count != maxEvents+1000 {
		t.Errorf("a flood of errors:\n%s", a.Text(160, false))
	}
	for i := range maxEvents {
		db1.at(2*maxEvents+i).view(11+i, "db1")
	}
	a := readLogs(t, db1)
	if only(t, a, TopicGap); a.Nodes[0].Views >= maxEvents || !a.Nodes[0].To.Equal(db1.now) {
		t.Errorf("%+v", a.Nodes)
	}
}

func TestAFloodThatFollowsManyOtherErrorsIsNamed(t *testing.T) {
	const flood = 3000
	db1 := logOf("db1").start(9).view(10, "db1").synced()
	for i := range floodAfter + 2*maxShapes {
		db1.at(i).say("ERROR", "Table %c%c is full", 'a'+i%26, 'a'+i/26%26)
	}
	for i := range flood {
		db1.at(2*floodAfter+i).say("ERROR", "Disk gone")
	}
	a := readLogs(t, db1)
	if last := a.Entries[len(a.Entries)-1]; !strings.Contains(last.Text, "Disk gone") || last.Count < flood*9/10 {
		t.Errorf("the last entry is %d times %q, want nearly %d times the flood", last.Count, last.Text, flood)
	}
}

func TestHostileTextStaysText(t *testing.T) {
	const hostile = "<img src=x>|[a](http://b) `c` \x1b]0;title\a\u202e"
	l := logOf(hostile).start(9).view(10, hostile).say("ERROR", "%s", hostile).say("ERROR", "Aborting")
	a := read(t, Options{All: true}, text(hostile+"\n# x", l.String()))
	if got := a.Text(200, false); strings.ContainsAny(got, "\x1b\a\u202e") || strings.Contains(got, "\n# x") {
		t.Errorf("%q", got)
	}
	bare := strings.NewReplacer(`\|`, "", `\[`, "", "\\`", "", `\:`, "").Replace(a.Markdown())
	for line := range strings.Lines(bare) {
		if strings.ContainsAny(line, "<[`\x1b") || strings.Contains(line, "://") || !slices.Contains([]int{0, 3}, strings.Count(line, "|")) {
			t.Errorf("%q", line)
		}
	}
}

func TestPrivacyHidesValuesEverywhere(t *testing.T) {
	l := logOf("db1").start(9).say("ERROR", "Slave SQL: Duplicate entry 'alice' for key 'PRIMARY'")
	l.WriteString("ERROR of alice, in the second line of a statement\n")
	l.say("ERROR", "WSREP: Inconsistent by consensus on %s:42", stateID).say("ERROR", "Aborting")
	for hidden, o := range map[bool]Options{false: {All: true}, true: {All: true, Redact: privacy.NewRedactor().LogLine}} {
		data, err := json.Marshal(read(t, o, l.source()))
		if err != nil || strings.Contains(string(data), "alice") == hidden {
			t.Errorf("%v: %s", err, data)
		}
	}
}

func FuzzAnyTextsGiveAnAccount(f *testing.F) {
	db1, db2, _ := incident()
	old1, _, old3 := split(true, 30)
	f.Add(db1.String(), db2.String())
	f.Add(old1.String(), old3.String())
	f.Fuzz(func(t *testing.T, one, two string) {
		a, err := Read(t.Context(), []Source{text("a.log", one), text("a.log.1", two)}, Options{})
		if err != nil {
			return
		}
		if _, err := json.Marshal(a); err != nil || strings.Contains(a.Text(80, false)+a.Markdown(), "\x1b") {
			t.Error(err, a)
		}
	})
}

func TestContainersWhoseLinesAreMixedGetAColumnEach(t *testing.T) {
	db1, db2, db3 := incident()
	want := facts(readLogs(t, db1, db2, db3))
	for _, prefix := range []string{"app-%s-1  | ", "[pod/%s/mariadb] ", "app.0.x7@%s    | "} {
		var mixed strings.Builder
		var logs [][]string
		for _, l := range []*log{db1, db2, db3} {
			logs = append(logs, strings.SplitAfter(l.String(), "\n"))
		}
		for i := range logs[2] {
			for n, lines := range logs {
				if i < len(lines) && lines[i] != "" {
					fmt.Fprintf(&mixed, prefix+"%s", fmt.Sprint("host", n), lines[i])
				}
			}
		}
		if got := facts(read(t, Options{}, text("all.log", mixed.String()))); !slices.Equal(got, want) {
			t.Errorf("%q: %s", prefix, got)
		}
	}
}
