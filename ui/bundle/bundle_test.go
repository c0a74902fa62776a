package bundle

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// Private data that must not appear in a bundle.
const (
	customer = "4111740119283"
	user     = "shop_app"
	client   = "10.4.7.9"
)

// failingNode is a minute in which db2 fails; noon is in UTC.
func failingNode(yield func(*model.Snapshot) bool) {
	for second := range 60 {
		s := &model.Snapshot{
			Version: model.SnapshotVersion, Tick: uint64(second), At: modeltest.Noon.Add(time.Duration(second) * time.Second),
			Cluster: "shop", Nodes: modeltest.Healthy(second), Headline: model.Headline{Text: "3 of 3 nodes Synced"},
		}
		modeltest.AddThreads(s.Nodes[0], model.Process{
			ID: 7, User: user, Host: client + ":5000", Command: "Query", Query: "UPDATE cards SET n = " + customer,
		})
		if second == 30 {
			text := "db2 does not answer | thread 7 of " + user + ", Query 3s: UPDATE cards SET n = " + customer
			s.Events = []model.Event{{Number: 1, At: s.At, Level: model.LevelWarning, Text: text}}
		}
		if !yield(s) {
			return
		}
	}
}

const errorLog = `2026-12-01 11:00:00 0 [ERROR] an old trouble
2026-12-01 12:00:10 0 [Warning] Aborted connection 7 to db: 'shop' user: '` + user + `' host: '` + client + `' (Got timeout)
2026-12-01 12:00:11 0 [Warning] Aborted connection 8 to db: 'shop' user: '` + user + `' host: '` + client + `' (Got timeout)
2026-12-01 12:00:20 0 [ERROR] Slave SQL: Error 'Duplicate entry '` + customer +
	`' for key 'PRIMARY'' on query. Query: 'INSERT INTO cards VALUES (` + customer + `)'
UPDATE cards SET n = ` + customer + `
2026-12-01 12:00:25 0 [Note] WSREP: nothing of interest
2026-12-01 12:00:40 0 [Note] mariadbd: ready for connections.
`

const auditLog = `{"v":1,"time":"NOON:35Z","event":"intent","run":"a","console":{"user":"` + user + `"},"cluster":"shop","action":"kill-query","plan":{"title":"kill the query of thread 7 of ` + user + `","steps":[{"node":"db1","text":"KILL QUERY 7"}]}}
{"v":1,"time":"NOON:36Z","event":"end","run":"a","cluster":"shop","action":"kill-query","result":{"stage":"done","text":"it has ended"}}
{"v":1,"time":"NOON:37Z","event":"intent","run":"b","cluster":"bank","action":"kill-query","plan":{"title":"of another cluster"}}
`

// source returns the incident with simulated hosts; db3's is unreachable.
func source(t *testing.T) Source {
	t.Helper()
	day := modeltest.Noon.UTC().Format(time.DateOnly)
	audit := filepath.Join(t.TempDir(), "audit.jsonl")
	if err := os.WriteFile(audit, []byte(strings.ReplaceAll(auditLog, "NOON", day+"T12:00")), 0o600); err != nil {
		t.Fatal(err)
	}
	through := func(_ context.Context, name string, argv []string, out, _ io.Writer) (int, error) {
		text := strings.ReplaceAll(errorLog, "2026-12-01", day)
		switch {
		case strings.Contains(name, "db3"):
			return 0, errors.New("no route to host")
		case slices.Contains(argv, "date"):
			text = "+0000\n"
		}
		_, err := io.WriteString(out, text)
		return 0, err
	}
	return Source{
		Past: failingNode, Audit: &actions.Audit{Path: audit},
		Hosts: &inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: through}, Name: func(address string) string { return strings.TrimSuffix(address, ":3306") }},
	}
}

// unpacked writes a bundle and returns its files by name, with the recording decompressed.
func unpacked(t *testing.T, s Source) map[string]string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "x.tar.gz")
	if _, err := Write(t.Context(), name, s); err != nil {
		t.Fatal(err)
	}
	in, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = in.Close() }()
	if info, err := in.Stat(); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
	zip, err := gzip.NewReader(in)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for archive := tar.NewReader(zip); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		from := io.Reader(archive)
		if path.Ext(h.Name) == ".gtr" {
			if from, err = zstd.NewReader(archive); err != nil {
				t.Fatal(err)
			}
		}
		text, err := io.ReadAll(from)
		if err != nil {
			t.Fatal(err)
		}
		out[strings.TrimPrefix(h.Name, "x/")] = string(text)
	}
}

func TestABundleIsRedactedUnlessPlain(t *testing.T) {
	for name, text := range unpacked(t, source(t)) {
		for _, mark := range []string{customer, user, client} {
			if strings.Contains(text, mark) {
				t.Errorf("%s has %s:\n%.3000s", name, mark, text)
			}
		}
	}
	s := source(t)
	s.Plain = true
	plain := unpacked(t, s)
	for name, mark := range map[string]string{
		"recording.gtr": customer, "timeline.md": user, "actions.md": user,
		"logs/db1.log": "UPDATE cards SET n = " + customer,
	} {
		if !strings.Contains(plain[name], mark) {
			t.Errorf("%s has no %s: nothing is tested", name, mark)
		}
	}
}

func TestTheTimeLineHasEventsLogsAndActionsInTheirOrder(t *testing.T) {
	var times, sources []string
	page := unpacked(t, source(t))["timeline.md"]
	for line := range strings.Lines(page) {
		if cells := strings.Split(strings.ReplaceAll(line, `\|`, ""), "|"); len(cells) == 5 && strings.Count(cells[1], ":") == 2 {
			times, sources = append(times, strings.TrimSpace(cells[1])), append(sources, strings.Fields(cells[2])[0])
		}
	}
	if !slices.IsSorted(times) || strings.Join(sources, " ") != "galeratop log log galeratop action action log" {
		t.Errorf("%v\n%s", sources, page)
	}
	if !strings.Contains(page, "1 more time") || !strings.Contains(page, "no route to host") || strings.Contains(page, "old trouble") {
		t.Error(page)
	}
}

func TestWriteOverwritesNothingAndCleansUpAfterAFailure(t *testing.T) {
	name := filepath.Join(t.TempDir(), "x.tar.gz")
	empty := Source{Past: func(func(*model.Snapshot) bool) {}}
	if _, err := Write(t.Context(), name, empty); !errors.Is(err, ErrEmpty) {
		t.Error(err)
	}
	if _, err := os.Stat(name); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("something is left: %v", err)
	}
	if err := os.WriteFile(name, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Write(t.Context(), name, source(t)); !errors.Is(err, os.ErrExist) {
		t.Error(err)
	}
}

func TestABundleCanBeUnpackedBesideItself(t *testing.T) {
	for archive, want := range map[string]string{"x/b.tar.gz": "b", "b.tgz": "b", "b": "b-files"} {
		if got := folderFor(archive); got != want {
			t.Errorf("%s has the folder %s", archive, got)
		}
	}
}

func TestAServerNameCannotEscapeTheArchive(t *testing.T) {
	for name, want := range map[string]string{"db1": "db1", "../../etc/passwd": "_.._etc_passwd", "db 1/ü": "db_1__", "-rf": "rf"} {
		if got := fileName(name); got != want {
			t.Errorf("%s becomes %s", name, got)
		}
	}
}

func TestTheEvidenceOfAHangIsBundledLikeTheRest(t *testing.T) {
	s := source(t)
	record := errorlog.Evidence{
		Cluster: "shop", Node: "db2", At: modeltest.Noon.Add(-time.Hour), Threads: []string{"77 Dl io_schedule"},
		Missing:   []string{"InnoDB status: Access denied for user '" + user + "'"},
		Processes: []model.Process{{User: user, Host: client + ":5000", Query: "UPDATE cards SET n = " + customer}},
		InnoDB: []string{
			"SEMAPHORES", "TRANSACTIONS", "INSERT '", "FILE I/O", customer + "'", "FILE I/O", "Pending flushes",
		},
		Log: errorlog.EvidenceLogLines(errorLog, time.UTC),
	}
	if _, err := errorlog.SaveEvidence(errorlog.EvidenceDir(s.Audit.Path), &record); err != nil {
		t.Fatal(err)
	}
	name := "evidence/db2-" + record.At.Local().Format("20060102-150405") + ".txt"
	for _, plain := range []bool{false, true} {
		s.Plain = plain
		text := unpacked(t, s)[name]
		for mark, want := range map[string]bool{
			customer: plain, user: plain, client: plain,
			"SEMAPHORES": true, "Pending flushes": true, "io_schedule": true, "an old trouble": true,
		} {
			if strings.Contains(text, mark) != want {
				t.Errorf("plain %t, %s:\n%s", plain, mark, text)
			}
		}
	}
}

func TestABundleSaysWhatARunningRecorderHoldsBack(t *testing.T) {
	var missing [2]int
	for i, growing := range []bool{false, true} {
		s := source(t)
		s.Growing = growing
		made, err := Write(t.Context(), filepath.Join(t.TempDir(), "b.tar.gz"), s)
		if err != nil {
			t.Fatal(err)
		}
		missing[i] = len(made.Missing)
	}
	if missing[1] != missing[0]+1 {
		t.Errorf("%d things are missing of a growing recording, want one more than %d", missing[1], missing[0])
	}
}
