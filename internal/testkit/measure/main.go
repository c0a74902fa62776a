package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// measurement is one part of the run.
type measurement struct {
	name string
	run  func(context.Context, *bench) error
	lab  bool // needs real servers
	load bool // needs them under load
}

var measurements = []measurement{
	{"sources", sources, false, false},
	{"server", server, true, false},
	{"first", firstFrame, true, true},
	{"console", console, true, true},
	{"hang", hang, true, true},
	{"many", many, false, false},
	{"fleet", fleet, false, false},
	{"verify", verifyCosts, true, false},
	{"report", reportCosts, false, false}, // on a cluster of its own
	{"growth", growth, false, false},      // the same
}

// bench is what the measurements share.
type bench struct {
	binary  string
	before  string // another binary to compare with, or ""
	seconds int
	cluster *cluster.Cluster
	kind    string // of load: shop or sysbench
	stop    func() (string, error)
}

func main() {
	seconds := flag.Int("seconds", 60, "length of a measurement")
	only := flag.String("only", "", "comma-separated measurements: "+
		"sources, server, first, console, hang, many, fleet, verify, report, growth")
	load := flag.String("load", "shop", "what keeps the nodes busy: shop, or sysbench where it is installed")
	before := flag.String("before", "", "another galeratop to measure beside this one, in first, console and many")
	binary := flag.String("binary", "", "measure this galeratop instead of building the checkout")
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := measure(ctx, &bench{binary: *binary, seconds: *seconds, kind: *load, before: *before}, *only)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "measure:", err)
		os.Exit(1)
	}
}

func measure(ctx context.Context, b *bench, only string) error {
	if b.before != "" {
		if _, err := exec.LookPath(b.before); err != nil {
			return fmt.Errorf("-before needs a galeratop binary: %w", err)
		}
	}
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if err := os.Setenv("XDG_STATE_HOME", dir); err != nil { // state saved for other clusters must not affect the results
		return err
	}
	if b.binary == "" {
		b.binary = filepath.Join(dir, "galeratop")
		build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w", "-o", b.binary, ".")
		build.Env = append(os.Environ(), "CGO_ENABLED=0") // as it is shipped
		if out, err := build.CombinedOutput(); err != nil {
			return fmt.Errorf("build: %w: %s", err, out)
		}
	}
	var chosen []measurement
	needLab := false
	for _, m := range measurements {
		if only == "" || strings.Contains(","+only+",", ","+m.name+",") {
			chosen = append(chosen, m)
			needLab = needLab || m.lab
		}
	}
	if needLab {
		if b.cluster, err = cluster.New(ctx, 3, cluster.WithOption("userstat", "1")); err != nil {
			return err
		}
		defer func() { _ = b.cluster.Close() }()
	}
	b.printHead()
	for _, m := range chosen {
		if err := b.setLoad(ctx, m.load); err != nil {
			return err
		}
		if err := m.run(ctx, b); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	return b.setLoad(ctx, false)
}

// setLoad starts or stops the load.
func (b *bench) setLoad(ctx context.Context, on bool) error {
	switch {
	case on && b.stop == nil && b.kind == "sysbench":
		s, err := startSysbench(ctx, b.cluster)
		if err != nil {
			return err
		}
		b.stop = s.stop
	case on && b.stop == nil:
		l, err := b.cluster.Load(ctx, cluster.LoadOptions{Threads: 6, Pause: 10 * time.Millisecond})
		if err != nil {
			return err
		}
		b.stop = func() (string, error) { return fmt.Sprintf("%+v", l.Stop()), nil }
	case !on && b.stop != nil:
		did, err := b.stop()
		b.stop = nil
		fmt.Println("the load did", did)
		return err
	}
	return nil
}

func (b *bench) printHead() {
	fmt.Printf("%-44s %12s %12s %7s", "what", "measured", "budget", "ratio")
	if b.before != "" {
		fmt.Printf(" %12s", "before")
	}
	fmt.Println()
}

// row prints one figure beside its budget.
func row(what string, got, budget float64, unit string) { compared(what, []float64{got}, budget, unit) }

// clearlyWorse is the ratio to the other binary at which .ci/long fails.
const clearlyWorse = 1.5

// compared prints a figure for each of the binaries. A budget of 0 means that there is none.
func compared(what string, got []float64, budget float64, unit string) {
	line := fmt.Sprintf("%-44s %9.2f %-2s", what, got[0], unit)
	if budget > 0 {
		line += fmt.Sprintf(" %9.2f %-2s %7.2f", budget, unit, got[0]/budget)
	}
	for _, before := range got[1:] {
		line = fmt.Sprintf("%-78s %9.2f %-2s", line, before, unit)
		if got[0] > clearlyWorse*before && got[0] > budget/2 { // far below the budget, the ratio is noise
			line += " REGRESSION"
		}
	}
	fmt.Println(line)
}

// binaries returns what is compared, this checkout's first.
func (b *bench) binaries() []string {
	if b.before == "" {
		return []string{b.binary}
	}
	return []string{b.binary, b.before}
}

func (b *bench) seed() []string {
	return []string{"-u", "mon", "--password=mon", b.cluster.Addresses()[0]}
}
