package promise

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model/metrics"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/gather"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/ui/pager"
	"github.com/galeratop/galeratop/ui/table"
)

const storedDir = "../../../testdata/stored"

// oldStateDir makes a copy of the old state directory the current one. The checkout itself may be writable by a group,
// and such state is refused.
func oldStateDir(t *testing.T) string {
	t.Helper()
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	dir := statefile.Dir()
	files, err := os.ReadDir(storedDir + "/state")
	if err = errors.Join(err, os.Mkdir(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(dir, f.Name()), contents(t, storedDir+"/state/"+f.Name()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func contents(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func wantWhole[T any](t *testing.T, path string, read func() (T, error)) {
	t.Helper()
	value, err := read()
	if err != nil {
		t.Fatal(err)
	}
	if paths := Lost(t, contents(t, path), value); len(paths) > 0 {
		t.Errorf("%s loses %q", filepath.Base(path), paths)
	}
}

func TestOldRecordingsOpenWhole(t *testing.T) {
	unzip, err := zstd.NewReader(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer unzip.Close()
	for _, name := range []string{"snapshots-v1.jsonl", "recording-v1.gtr", "recording-v2.gtr", "recording-v3.gtr"} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(storedDir, name)
			text := contents(t, path)
			if filepath.Ext(name) == ".gtr" {
				if text, err = unzip.DecodeAll(text, nil); err != nil {
					t.Fatal(err)
				}
			}
			lines, read := slices.Collect(bytes.Lines(text)), snapshotsIn(t, path)
			if len(read) != len(lines) || len(read) < 2 {
				t.Fatalf("%d snapshots from %d lines", len(read), len(lines))
			}
			for i, s := range read {
				paths := Lost(t, lines[i], s)
				if bytes.Contains(lines[i], []byte(`"same":`)) {
					// The line holds only how its threads differ from those before.
					paths = slices.DeleteFunc(paths, func(p string) bool {
						return strings.HasPrefix(p, ".same.") || strings.Contains(p, ".processes.rows")
					})
				}
				if len(paths) > 0 {
					t.Errorf("line %d loses %q", i+1, paths)
				}
			}
			for _, n := range read[len(read)-1].Nodes {
				if len(n.Sample.Processes.Rows) == 0 || n.Sample.Slow.Variables == nil {
					t.Errorf("%s ends without its threads or settings", n.Name)
				}
			}
		})
	}
}

func TestAnOldSummaryOpensWhole(t *testing.T) {
	unzip, err := zstd.NewReader(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer unzip.Close()
	const recording = storedDir + "/summed.gtr"
	text, err := unzip.DecodeAll(contents(t, record.SummaryPath(recording)+"/2027-01-10.minutes.zst"), nil)
	if err != nil {
		t.Fatal(err)
	}
	all := longterm.Query{To: time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC), Step: time.Minute, Work: true, Tables: true}
	read, err := record.History(recording).Read(t.Context(), all)
	lines := slices.Collect(bytes.Lines(text))
	if err != nil || len(read) == 0 || len(lines) != 3*len(read) {
		t.Fatalf("%d minutes from %d lines, want a third: %v", len(read), len(lines), err)
	}
	for i, in := range read {
		paths := slices.Concat(Lost(t, lines[3*i], in), Lost(t, lines[3*i+1], in.Work), Lost(t, lines[3*i+2], in.Tables))
		if len(paths) > 0 {
			t.Errorf("minute %d loses %q", i+1, paths)
		}
	}
	for m := range metrics.All {
		delete(read[1].Nodes["node1"], m.String())
	}
	if left := read[1].Nodes["node1"]; len(left) > 0 {
		t.Errorf("these metrics are no longer known: %v", left)
	}
}

func snapshotsIn(t *testing.T, path string) []*model.Snapshot {
	t.Helper()
	r, err := record.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if r.Damage != nil {
		t.Error(r.Damage)
	}
	from, to := r.Span()
	return slices.Collect(r.Between(from, to, func(err error) { t.Error(err) }))
}

func TestOldAuditLogsOpenWhole(t *testing.T) {
	for _, path := range []string{storedDir + "/audit-v1.jsonl", storedDir + "/state/audit.jsonl"} {
		log := &actions.Audit{Path: path}
		var read []*actions.AuditLine
		err := log.Each(func(line *actions.AuditLine) { read = append(read, line) })
		lines := slices.Collect(bytes.Lines(contents(t, path)))
		if err != nil || len(read) != len(lines) {
			t.Fatalf("%s: %d of %d lines, %v", path, len(read), len(lines), err)
		}
		for i, line := range read {
			if paths := Lost(t, lines[i], line); len(paths) > 0 {
				t.Errorf("%s, line %d loses %q", path, i+1, paths)
			}
		}
		if h, err := log.ReadLog("lab"); err != nil || len(h.Runs) != 1 || h.Runs[0].Action != "desync" || !h.Runs[0].Ended {
			t.Errorf("%s: %+v, %v", path, h, err)
		}
	}
}

func TestOldResultsOpenWhole(t *testing.T) {
	path := storedDir + "/report-v1.json"
	wantWhole(t, path, func() (*report.Report, error) { return report.Read(bytes.NewReader(contents(t, path))) })
	path = storedDir + "/verify-v1.json"
	wantWhole(t, path, func() (*verify.Result, error) {
		var r verify.Result
		return &r, json.Unmarshal(contents(t, path), &r)
	})
}

// The record of split brains is opened by a test of package splitbrain.
func TestAnOldStateDirectoryOpensWhole(t *testing.T) {
	state := oldStateDir(t)
	logPath := statefile.In(state, statefile.Audit)
	wantWhole(t, state+"/journal-audit.jsonl.state", (&actions.Audit{Path: logPath}).Journal().Read)
	wantWhole(t, state+"/members.json", roster.File{Path: statefile.In(state, statefile.Members)}.Read)
	var acks actions.Acks
	acks.File.Path = statefile.In(state, statefile.Acks)
	wantWhole(t, state+"/acknowledged.json", acks.File.Read)
	wantWhole(t, state+"/pages.json", statefile.File[pager.Stored]{Path: state + "/pages.json"}.Read)
	wantWhole(t, state+"/lists.json", statefile.File[map[string]map[string]table.Prefs]{Path: state + "/lists.json"}.Read)
	wantWhole(t, state+"/report.json", statefile.File[gather.Unfinished]{Path: state + "/report.json"}.Read)
	wantWhole(t, state+"/comparisons.json", func() (map[string]*verify.Checkpoint, error) {
		last := verify.StoreOf("lab", []string{"app.orders", "app.events"}).Last()
		return map[string]*verify.Checkpoint{"lab app.orders app.events": last}, nil
	})
}

func TestOldNotesOnAHostOpenWhole(t *testing.T) {
	text := slices.Concat(contents(t, storedDir+"/notes-v1.jsonl"), contents(t, storedDir+"/notes-lost-writes-v1.jsonl"))
	lines, read := slices.Collect(bytes.Lines(text)), hostnotes.Parse(string(text))
	if len(read) != len(lines) || len(read) < 2 {
		t.Fatalf("%d notes from %d lines", len(read), len(lines))
	}
	for i, note := range read {
		if paths := Lost(t, lines[i], note); len(paths) > 0 {
			t.Errorf("line %d: %v", i+1, paths)
		}
	}
}

func TestWhatIsNotReadIsLost(t *testing.T) {
	read := struct {
		Kept    int   `json:"kept"`
		Changed int   `json:"changed"`
		Short   []int `json:"short"`
	}{1, 2, []int{1}}
	paths := Lost(t, []byte(`{"kept":1, "changed":3, "short":[1,2], "gone":{"inner":true}}`), read)
	if slices.Sort(paths); !slices.Equal(paths, []string{".changed", ".gone.inner", ".short"}) {
		t.Error(paths)
	}
}
