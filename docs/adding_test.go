package docs

import (
	"encoding/json"
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// listing matches a new file or a patch in adding.md, with its path in the first line.
var listing = regexp.MustCompile("(?s)```(go|diff)\n(?://|---) (\\S+)\n(.*?)```")

// examples returns the source files as they are after following adding.md.
func examples(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, m := range listing.FindAllStringSubmatch(read(t, "dev/adding.md"), -1) {
		kind, path, text := m[1], m[2], m[3]
		if kind == "go" {
			files[path] = text
			continue
		}
		source := read(t, filepath.Join("..", path))
		for hunk := range strings.SplitSeq(text, "@@\n") {
			anchor, _, _ := strings.Cut(hunk[1:], "\n")
			if n := strings.Count(source, anchor+"\n"); n != 1 {
				t.Fatalf("%s has the line %q %d times", path, anchor, n)
			}
			source = strings.Replace(source, anchor+"\n", strings.ReplaceAll(hunk[1:], "\n+", "\n"), 1)
		}
		files[path] = source
	}
	return files
}

func TestTheWorkedExamplesApplyToTheSource(t *testing.T) {
	files := examples(t)
	if blocks := strings.Count(read(t, "dev/adding.md"), "```") / 2; len(files) != blocks {
		t.Errorf("%d of %d listings were recognised", len(files), blocks)
	}
	for path, source := range files {
		if _, err := format.Source([]byte(source)); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestTheWorkedExamplesBuildAndRunOnARealServer(t *testing.T) {
	tier.Nightly(t)
	node := cluster.Start(t, 1).Nodes()[0]
	binary := build(t, examples(t))
	must(t, node.Exec(t.Context(), "CREATE DATABASE leaky", "SET GLOBAL max_connections = 30"))
	for range 16 {
		conn, err := node.DB().Conn(t.Context())
		must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		_, err = conn.ExecContext(t.Context(), "USE leaky")
		must(t, err)
	}

	check := exec.CommandContext(t.Context(), binary, "check", "--format", "json", "-u", "mon", node.Address)
	check.Env = []string{"HOME=" + t.TempDir(), "MYSQL_PWD=mon"}
	out, exit := check.Output() // not 0 if there is a finding
	var snapshot model.Snapshot
	if err := json.Unmarshal(out, &snapshot); err != nil {
		t.Fatalf("%v, %v: %s", exit, err, out)
	}
	if !slices.ContainsFunc(snapshot.Findings, func(f model.Finding) bool { return f.Rule == "big-pool" }) {
		t.Errorf("the new rule found nothing: %+v", snapshot.Findings)
	}
}

// build compiles galeratop with the files laid over the source tree.
func build(t *testing.T, files map[string]string) string {
	t.Helper()
	replace := map[string]string{}
	for path, source := range files {
		replace[path] = filepath.Join(t.TempDir(), "example.go")
		must(t, os.WriteFile(replace[path], []byte(source), 0o600))
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	must(t, err)
	overlay, binary := filepath.Join(t.TempDir(), "overlay.json"), filepath.Join(t.TempDir(), "galeratop")
	must(t, os.WriteFile(overlay, text, 0o600))
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-C", "..", "-overlay", overlay, "-o", binary, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

var must = cluster.Must
