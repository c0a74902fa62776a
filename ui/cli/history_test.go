package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/cli/top"
)

// The summary is of five deploys on real nodes at 02:26.
func TestTopComparesInTheSummaryWhatTheRecordingLacks(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.gtr")
	if err := os.CopyFS(record.SummaryPath(path), os.DirFS("../../testdata/stored/summed.gtr.summary")); err != nil {
		t.Fatal(err)
	}
	old, err := os.ReadFile("../../testdata/stored/recording-v3.gtr")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, old, 0o600); err != nil {
		t.Fatal(err)
	}
	got := runCommand(t, "top", "--zone", "UTC", "--compare", "2027-01-10 02:26", "--until", "2027-01-10 02:34",
		"--format", "json", path)
	var r top.Ranking
	if err := json.Unmarshal([]byte(got.Out), &r); err != nil {
		t.Fatalf("%v: %+v", err, got)
	}
	var found []topsql.Change
	for _, s := range r.Statements {
		if s.Change.Certain() && len(s.Accounts) == 1 {
			found = append(found, s.Change)
		}
	}
	if want := []topsql.Change{top.Slower, top.Busier, top.New, topsql.Failing}; !slices.Equal(found, want) {
		t.Errorf("changes with an account: %v, want %v", found, want)
	}
}
