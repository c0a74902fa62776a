package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/creack/pty"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// scales are the two sizes of each input.
var scales = [2]int{1, 10}

// trial is one command on one input.
type trial struct {
	name string
	args []string
	// peer does the same job, or the least that any program has to do. It may be nil.
	peer []string
	// worstCode is the highest exit code that still means a result. Codes above 0 are findings.
	worstCode int
	terminal  bool // the command needs one
}

// workshop makes the inputs of growth. Each maker is called with the small scale, and then with the large one.
type workshop struct {
	*bench
	dir    string
	random *rand.Rand
	// closers are the simulators of the current input.
	closers []io.Closer
}

type maker func(w *workshop, ctx context.Context, scale int) ([]trial, error)

// Each command has a long input and a wide one, and each of these lists has a cluster of its own. A split brain comes
// last, since it leaves the cluster in two parts.
var (
	longInputs = []maker{
		(*workshop).slowLog, (*workshop).errorLogs, (*workshop).recording, (*workshop).clusters,
		(*workshop).migration, (*workshop).rows, (*workshop).tables, (*workshop).splitBrain,
	}
	wideInputs = []maker{
		(*workshop).slowLogShapes, (*workshop).logFiles, (*workshop).recordingShapes, (*workshop).nodes,
		(*workshop).columns, (*workshop).accounts, (*workshop).splitTables,
	}
)

// growth runs the commands on generated inputs of two sizes. It judges no figure, and fails only if a command does.
func growth(ctx context.Context, b *bench) error {
	seed := uint64(time.Now().UnixNano())
	w := &workshop{bench: &bench{binary: b.binary}, dir: os.Getenv("XDG_STATE_HOME")}
	w.random = rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // it only varies the inputs
	fmt.Printf("seed %d; each pair is the small input and the large one\n", seed)
	fmt.Printf("%-36s %13s %6s %11s %6s %13s  %s\n", "", "CPU, s", "growth", "peak, MB", "growth", "time, s", "our speed")
	if err := w.onNewCluster(ctx, longInputs); err != nil {
		return err
	}
	return w.onNewCluster(ctx, wideInputs)
}

func (w *workshop) onNewCluster(ctx context.Context, makers []maker) (err error) {
	w.cluster, err = cluster.New(ctx, 3, cluster.WithProvider("gcache.size=128M"), cluster.WithPartitions(),
		cluster.WithLifetime(time.Hour))
	if err != nil {
		return err
	}
	defer func() { _ = w.cluster.Close() }()
	for _, makeInput := range makers {
		if err := w.compareScales(ctx, makeInput); err != nil {
			return err
		}
	}
	return nil
}

func (w *workshop) compareScales(ctx context.Context, makeInput maker) error {
	defer func() {
		for _, c := range w.closers {
			_ = c.Close()
		}
		w.closers = nil
	}()
	var trials []trial
	var ours, peers [2][]expense
	for i, scale := range scales {
		var err error
		if trials, err = makeInput(w, ctx, scale); err != nil {
			return err
		}
		for _, t := range trials {
			own, peer, err := w.try(ctx, t)
			if err != nil {
				return fmt.Errorf("%s: %w", t.name, err)
			}
			ours[i], peers[i] = append(ours[i], own), append(peers[i], peer)
		}
	}
	for k, t := range trials {
		small, large := ours[0][k], ours[1][k]
		fmt.Printf("%-36s %6.2f %6.2f %6.1f %5.0f %5.0f %6.1f %6.2f %6.2f", t.name, small.cpu, large.cpu,
			large.cpu/small.cpu, small.peakMB, large.peakMB, large.peakMB/small.peakMB, small.seconds, large.seconds)
		if t.peer != nil {
			fmt.Printf("  %.3g and %.3g times %s", peers[0][k].seconds/small.seconds, peers[1][k].seconds/large.seconds,
				t.peer[0])
		}
		fmt.Println()
	}
	return nil
}

func (w *workshop) try(ctx context.Context, t trial) (own, peer expense, err error) {
	own, err = w.expenseOf(ctx, t, append([]string{w.binary}, t.args...))
	if err != nil || t.peer == nil {
		return own, peer, err
	}
	const differs = 16 // pt-table-checksum
	peer, err = w.expenseOf(ctx, trial{worstCode: differs}, t.peer)
	return own, peer, err
}

// expense is what one run of a command has taken.
type expense struct{ seconds, cpu, peakMB float64 }

// expenseOf asks GNU time for the memory, since the kernel counts that of this process for its direct children.
func (w *workshop) expenseOf(ctx context.Context, t trial, argv []string) (c expense, err error) {
	state, err := os.MkdirTemp(w.dir, "state")
	if err != nil {
		return c, err
	}
	peak := filepath.Join(state, "peak")
	args := append([]string{"--quiet", "--format=%M", "--output=" + peak}, argv...)
	cmd, stderr := exec.CommandContext(ctx, "time", args...), &strings.Builder{}
	cmd.Dir, cmd.Env, cmd.Stderr = state, append(os.Environ(), "XDG_STATE_HOME="+state), stderr
	if t.terminal {
		screen, tty, err := pty.Open()
		if err != nil {
			return c, err
		}
		defer func() { _, _ = screen.Close(), tty.Close() }()
		cmd.Stdin, cmd.Stdout = tty, tty
		_, _ = screen.WriteString("q\n") // for any question
	}
	begin := time.Now()
	err = cmd.Run()
	crashed := strings.Contains(stderr.String(), "\ngoroutine ") // Go then exits with 2, as some findings do
	if crashed || cmd.ProcessState == nil || cmd.ProcessState.ExitCode() > t.worstCode {
		return c, fmt.Errorf("%s: %w: %.500s", argv[0], err, stderr)
	}
	c.seconds, c.cpu = time.Since(begin).Seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	text, err := os.ReadFile(peak)
	if err != nil {
		return c, err
	}
	_, err = fmt.Sscan(string(text), &c.peakMB)
	c.peakMB /= 1024
	return c, err
}

// write makes a file of the workshop, and returns its path.
func (w *workshop) write(name string, content []byte) (string, error) {
	path := filepath.Join(w.dir, name)
	return path, os.WriteFile(path, content, 0o600)
}
