package ddlimpact

import (
	"flag"
	"os"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model/ddl"
)

var update = flag.Bool("update", false, "rewrite the golden file")

func TestAFileReadsAsInTheGoldenFile(t *testing.T) {
	donor := []Note{{Code: UnfitNode, Verdict: Stalls, Node: "db2", Text: "donor or desynced"}}
	report := &Report{Cluster: "shop", Galera: true, Verdict: Unknown, FreeBytes: map[string]int64{"db1": 1 << 30}}
	report.Statements = []*Result{
		{Line: 1, Statement: "USE `<b>`", Way: AsItIs},
		{
			Line: 2, Statement: "ALTER TABLE t ADD x int", Verdict: Stalls, Algorithm: ddl.Instant, Way: AsItIs,
			Blockers: donor,
		},
		{
			Line: 3, Statement: "CREATE INDEX x ON t (x)", Verdict: Stalls, Algorithm: ddl.NoCopy, Reason: "it builds x",
			Blockers: donor,
			Stall:    Range{Low: 2 * time.Second, High: 15 * time.Second}, Basis: "its rows", DiskBytes: 1 << 20,
			Way: NodeByNode, Advice: "node by node", Command: "galeratop ddl --run",
		},
		{Line: 4, Statement: "CALL p()", Verdict: Unknown, Notes: []Note{{Verdict: Unknown, Text: "what it runs"}}},
	}
	const path = "testdata/file.golden"
	got := report.Text() + "\n" + report.Markdown()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || got != string(want) {
		t.Errorf("%v\n%s", err, got)
	}
}
