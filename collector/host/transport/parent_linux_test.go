package transport

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

const orphanVariable = "GALERATOP_TEST_ORPHAN"

// TestParentProcess is the process that the next test's command outlives, or not.
func TestParentProcess(t *testing.T) {
	onlyReads, dir, _ := strings.Cut(os.Getenv(orphanVariable), " ")
	if dir == "" {
		return
	}
	// The command ends its parent, and then takes a second for its work. Each has the timeout usual for the other kind.
	script := `echo $$ >"$1/pid"; kill -KILL $PPID; sleep 1; : >"$1/done"`
	c := Command{Argv: []string{"sh", "-c", script, "sh", dir}, Timeout: 5 * time.Second}
	if onlyReads == "true" {
		c.OnlyReads, c.Timeout = true, time.Hour
	}
	_, err := local.Run(t.Context(), "", c)
	t.Fatalf("the parent lives on: %v", err)
}

func TestOnlyACommandThatOnlyReadsEndsWithItsParent(t *testing.T) {
	t.Parallel()
	for _, onlyReads := range []bool{true, false} {
		dir := t.TempDir()
		parent := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestParentProcess$")
		parent.Env = append(os.Environ(), orphanVariable+"="+strconv.FormatBool(onlyReads)+" "+dir)
		out, _ := parent.CombinedOutput()
		pid, err := os.ReadFile(filepath.Join(dir, "pid"))
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		for {
			stat, err := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/stat")
			if err != nil || strings.Contains(string(stat), ") Z ") {
				break
			}
			time.Sleep(20 * time.Millisecond)
		}
		if _, err := os.Stat(filepath.Join(dir, "done")); (err == nil) == onlyReads {
			t.Errorf("only reads %t: finished %t", onlyReads, err == nil)
		}
	}
}
