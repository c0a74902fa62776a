//go:build linux

// Command run runs tests on real programs, from the root of the checkout. Many cannot share a process, so each gets its
// own. It retries none, and fails if one fails or skips.
//
//	go run ./internal/testkit/tier/run [OPTION...] TIER|TRAIT|./DIRECTORY|NAME... [TEST FLAG...]
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

var (
	list   = flag.Bool("list", false, "only name the tests")
	places = flag.Int64("j", 3*int64(runtime.NumCPU()), "how many tests run at a time; they mostly wait")
	race   = flag.Bool("race", false, "build with the race detector")
	prefix = flag.String("exec", "", "a command that runs each test, as for go test")
)

func main() {
	flag.Parse()
	if err := run(flag.Args()); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func run(args []string) error {
	words := args
	if i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") }); i >= 0 {
		words = args[:i]
	}
	if len(words) == 0 {
		return errors.New("name a tier, a trait or a test, such as Gate, On118 or TestKillOnARealCluster")
	}
	all, err := find(os.DirFS("."))
	if err != nil {
		return err
	}
	tests, err := choose(all, words)
	if err != nil {
		return err
	}
	if *list {
		for _, t := range tests {
			fmt.Println(t, t.tier, strings.Join(t.traits, " "))
		}
		return nil
	}
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	defer stop()
	if err := tier.CanIsolate(ctx); err != nil {
		fmt.Println(err)
		*places = 1
	}
	built, err := os.MkdirTemp("", "galeratop-tests-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(built) }()
	r := &runner{built: built, flags: args[len(words):]}
	if err := r.build(ctx, tests); err != nil {
		return err
	}
	return r.runAll(ctx, tests)
}

type runner struct {
	built string   // holds the binaries
	flags []string // for the tests

	mutex  sync.Mutex
	failed []error
}

func (r *runner) binary(t test) string { return filepath.Join(r.built, t.dir, "test") }

// build comes before the first server starts, since the compiler would starve it.
func (r *runner) build(ctx context.Context, tests []test) error {
	var builds errgroup.Group
	builds.SetLimit(runtime.NumCPU())
	seen := map[string]bool{}
	for _, t := range tests {
		if seen[t.dir] {
			continue
		}
		seen[t.dir] = true
		builds.Go(func() error {
			// Unlike a plain go test, -c would link debug information, which doubles the time.
			cmd := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", fmt.Sprint("-race=", *race),
				"-o", r.binary(t), "./"+t.dir)
			cmd.Stdout, cmd.Stderr = os.Stdout, os.Stdout
			return cmd.Run()
		})
	}
	return builds.Wait()
}

func (t test) weight() int64 {
	switch {
	case slices.Contains(t.traits, "Alone"):
		return *places
	case slices.Contains(t.traits, "Heavy"):
		return min(2, *places)
	}
	return 1
}

// runAll begins with the heavy tests, which are also the long ones, so that no place idles at the end.
func (r *runner) runAll(ctx context.Context, tests []test) error {
	slices.SortStableFunc(tests, func(a, b test) int { return cmp.Compare(b.weight(), a.weight()) })
	room := semaphore.NewWeighted(*places)
	var running sync.WaitGroup
	for _, t := range tests {
		if room.Acquire(ctx, t.weight()) != nil {
			break
		}
		running.Go(func() {
			defer room.Release(t.weight())
			r.runOne(ctx, t)
		})
	}
	running.Wait()
	return errors.Join(append(r.failed, ctx.Err())...)
}

func (r *runner) runOne(ctx context.Context, t test) {
	argv := slices.Concat(strings.Fields(*prefix), []string{
		r.binary(t), "-test.v", "-test.timeout=22m", "-test.parallel=3", "-test.run=^" + t.name + "$" + t.subtests,
	}, r.flags)
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir = t.dir
	cmd.Env = append([]string{"GALERATOP_LAB=1"}, cmd.Environ()...) // the caller's own value wins
	// Linux shares the processors out by session, and each server has one.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = 20 * time.Second
	began := time.Now()
	out, err := cmd.CombinedOutput()
	said := read(string(out))
	if err == nil {
		err = said.triedAll(t)
	}

	r.mutex.Lock()
	defer r.mutex.Unlock()
	result, used := "ok", time.Duration(0)
	if cmd.ProcessState != nil {
		used = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	if err != nil {
		result = "FAIL"
		r.failed = append(r.failed, fmt.Errorf("failed: %s: %w", t, err))
		fmt.Print(said.log)
	}
	fmt.Printf("%s%-4s %4.0f s, %3.0f s of CPU  %s\n", said.notes, result, time.Since(began).Seconds(), used.Seconds(), t)
}
