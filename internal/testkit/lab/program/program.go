// Package program runs galeratop in tests as a user does: in a process of its own, from a cold start.
package program

import (
	"encoding/json"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/cli"
)

const asProgram = "GALERATOP_TEST_RUN"

// Main is the TestMain of a package that uses Run. It lets the test binary stand in for galeratop.
func Main(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		os.Exit(cli.Main())
	}
	os.Exit(m.Run())
}

// Outcome is what a run printed and how it ended.
type Outcome struct {
	Out, Err string
	Code     int
}

// Command returns the process for a command line, with nothing but home to remember things in.
func Command(tb testing.TB, home string, args ...string) *exec.Cmd {
	tb.Helper()
	c := exec.CommandContext(tb.Context(), os.Args[0], args...) //nolint:gosec // the test itself
	c.Env = []string{asProgram + "=1", "HOME=" + home, "PATH=" + os.Getenv("PATH")}
	return c
}

// Run runs a command line in a new home directory.
func Run(tb testing.TB, args ...string) Outcome {
	tb.Helper()
	var out, said strings.Builder
	c := Command(tb, tb.TempDir(), args...)
	c.Stdout, c.Stderr = &out, &said
	if err := c.Run(); c.ProcessState == nil {
		tb.Fatal(err)
	}
	return Outcome{out.String(), said.String(), c.ProcessState.ExitCode()}
}

// JSON runs a command line with --format json, and returns its result.
func JSON[T any](tb testing.TB, args ...string) (result T) {
	tb.Helper()
	got := Run(tb, append(args, "--format", "json")...)
	if err := json.Unmarshal([]byte(got.Out), &result); err != nil {
		tb.Fatalf("%v: %+v", err, got)
	}
	return result
}

// Seeds returns the seeds of some rounds. They count up from GALERATOP_SEED.
func Seeds(rounds int) (seeds []uint64) {
	next, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64)
	for ; len(seeds) < rounds; next++ {
		seeds = append(seeds, next)
	}
	return seeds
}

// Must ends the test at an error.
func Must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
