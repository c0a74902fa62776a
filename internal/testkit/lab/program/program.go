// Package program runs galeratop in tests as a user does: in a process of its own, from a cold start.
package program

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

const asProgram = "GALERATOP_TEST_RUN"

// Main is the TestMain of a package that runs galeratop. With cli.Main, the test binary stands in for the program.
func Main(m *testing.M, main func() int) {
	statefile.Package = statefile.Team{} // this machine may have it
	if os.Getenv(asProgram) != "" {
		injectPanics()
		os.Exit(main())
	}
	// Do not pick up state left by the clusters of earlier runs.
	state, err := os.MkdirTemp("", "galeratop-state-")
	if err != nil {
		panic(err)
	}
	_ = os.Setenv("XDG_STATE_HOME", state)
	// The signal goroutine never exits, so start it outside any synctest bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP)
	signal.Stop(signals)
	flag.Parse()
	if !tier.Asked() { // real servers need the CPU
		_ = flag.Set("test.parallel", "8")
		debug.SetGCPercent(400) // simulations keep little of what they allocate
	}
	code := m.Run()
	_ = os.RemoveAll(state)
	os.Exit(code)
}

// Outcome is what a run printed and how it ended.
type Outcome struct {
	Out, Err string
	Code     int
}

// Process returns the process for a command line, with nothing but home to remember things in.
func Process(tb testing.TB, home string, args ...string) *exec.Cmd {
	tb.Helper()
	c := exec.CommandContext(tb.Context(), os.Args[0], args...) //nolint:gosec // the test itself
	c.Env = []string{asProgram + "=1", "HOME=" + home, "PATH=" + os.Getenv("PATH")}
	return c
}

// Run runs a command line in a new home directory.
func Run(tb testing.TB, args ...string) Outcome {
	tb.Helper()
	var out, said strings.Builder
	c := Process(tb, tb.TempDir(), args...)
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

// Must ends the test at an error.
func Must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// PanicFile is a variable that names a file. Work panics for as long as that file has its name; see safe.Try.
const PanicFile = "GALERATOP_TEST_PANIC_FILE"

func injectPanics() {
	path := os.Getenv(PanicFile)
	if path == "" {
		return
	}
	safe.Before = func(what string) {
		if name, _ := os.ReadFile(path); string(name) == what {
			panic("injected")
		}
	}
}
