package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// verifyCosts measures verify on a million rows: its speed on an idle cluster, and what it takes from a load.
func verifyCosts(ctx context.Context, b *bench) error {
	statements := []string{
		"CREATE USER verifier IDENTIFIED BY 'verifier'", "GRANT SELECT, PROCESS, BINLOG MONITOR, SLAVE MONITOR ON *.* TO verifier",
		"CREATE DATABASE big", "USE big",
		"CREATE TABLE t (id INT PRIMARY KEY, k INT NOT NULL, c CHAR(120) NOT NULL, pad CHAR(60) NOT NULL)",
	}
	if err := b.cluster.Node(1).Exec(ctx, statements...); err != nil {
		return err
	}
	// Each node writes its own rows: replicating them takes several times as long.
	const catchUp = "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT 1 FROM information_schema.SCHEMATA"
	const fill = "INSERT INTO big.t SELECT seq, seq % 1000, LEFT(SHA2(seq, 512), 119), LEFT(SHA2(-seq, 256), 59) FROM big.seq_1_to_1000000"
	begin := time.Now()
	if err := onAll(ctx, b.cluster.Nodes(), catchUp, "SET wsrep_on = OFF", fill, "SET wsrep_on = ON"); err != nil {
		return err
	}
	row("writing a million rows to verify", time.Since(begin).Seconds(), 0, "s")
	return errors.Join(verifyIdle(ctx, b), verifyAsLoadArrives(ctx, b), verifyUnderLoad(ctx, b))
}

func (b *bench) verify(ctx context.Context, flags ...string) *exec.Cmd {
	args := []string{"verify", "--fresh", "--table=big", "-u", "verifier", "--password=verifier", b.cluster.Addresses()[0]}
	return exec.CommandContext(ctx, b.binary, slices.Concat(args, flags)...)
}

// onAll runs statements on nodes at the same time.
func onAll(ctx context.Context, nodes []*cluster.Node, statements ...string) error {
	errs := make([]error, len(nodes))
	var running sync.WaitGroup
	for i, n := range nodes {
		running.Go(func() { errs[i] = n.Exec(ctx, statements...) })
	}
	running.Wait()
	return errors.Join(errs...)
}

// verifyIdle takes the median of three rounds. The times of verify are those of the whole command.
func verifyIdle(ctx context.Context, b *bench) error {
	ways := []func() error{
		func() error { return onAll(ctx, b.cluster.Nodes()[:1], "CHECKSUM TABLE big.t") },
		func() error { return onAll(ctx, b.cluster.Nodes(), "CHECKSUM TABLE big.t") },
		func() error { return b.verify(ctx, "--fast").Run() },
		func() error { return b.verify(ctx).Run() },
	}
	times := make([][]float64, len(ways))
	for range 3 {
		for i, way := range ways {
			begin := time.Now()
			if err := way(); err != nil {
				return err
			}
			times[i] = append(times[i], time.Since(begin).Seconds())
		}
	}
	median := func(i int) float64 { return slices.Sorted(slices.Values(times[i]))[1] }
	row("CHECKSUM TABLE on one node", median(0), 0, "s")
	row("CHECKSUM TABLE on all three at once", median(1), 0, "s")
	row("verify --fast, against 3 times one node", median(2), 3*median(0), "s")
	row("verify --fast, against 3 times all three", median(2), 3*median(1), "s")
	row("verify, idle", median(3), 1.5*median(2), "s")
	return nil
}

// whileVerifying calls do once a comparison at the default pace has been running for lead.
func (b *bench) whileVerifying(ctx context.Context, lead time.Duration, do func() error) error {
	cmd := b.verify(ctx)
	if err := cmd.Start(); err != nil {
		return err
	}
	time.Sleep(lead)
	err := do()
	_ = cmd.Process.Kill()
	if _ = cmd.Wait(); cmd.ProcessState.Exited() {
		return errors.Join(err, fmt.Errorf("verify ended before the measurement did: %v", cmd.ProcessState))
	}
	return err
}

// verifyAsLoadArrives measures a server's CPU time for verify just after clients have begun to read on another node.
func verifyAsLoadArrives(ctx context.Context, b *bench) error {
	const length = 4 * time.Second
	m := &meter{node: b.cluster.Node(2), user: "verifier"}
	return b.whileVerifying(ctx, 1500*time.Millisecond, func() error {
		load, err := b.cluster.Load(ctx, cluster.LoadOptions{Nodes: b.cluster.Nodes()[2:], Reads: 1})
		if err != nil {
			return err
		}
		defer load.Stop()
		before, errBefore := m.cpu(ctx)
		time.Sleep(length)
		after, errAfter := m.cpu(ctx)
		row("verify's CPU as reads arrive, of a core", 100*(after-before)/length.Seconds(), 5, "%")
		return errors.Join(errBefore, errAfter)
	})
}

// verifyUnderLoad compares the throughput of clients that never pause in windows with and without verify. Each window with
// it lies between two without, so that a drift cancels out.
func verifyUnderLoad(ctx context.Context, b *bench) error {
	const windows, length = 11, 5 * time.Second
	load, err := b.cluster.Load(ctx, cluster.LoadOptions{Threads: 12, Customers: 10_000, Items: 10_000})
	if err != nil {
		return err
	}
	defer load.Stop()
	rate := func() float64 {
		begin, before := time.Now(), load.Counts()
		time.Sleep(length)
		after := load.Counts()
		return float64(after.Orders+after.Reads-before.Orders-before.Reads) / time.Since(begin).Seconds()
	}
	rate() // warms up
	var sum, squares float64
	alone := rate()
	for range windows {
		var during float64
		if err := b.whileVerifying(ctx, 1500*time.Millisecond, func() error { during = rate(); return nil }); err != nil {
			return err
		}
		next := rate()
		loss := 100 * (1 - 2*during/(alone+next))
		sum, squares, alone = sum+loss, squares+loss*loss, next
	}
	mean := sum / windows
	row("verify takes from a saturating load", mean, 5, "%")
	row("  its standard error", math.Sqrt(max(squares/windows-mean*mean, 0)/(windows-1)), 0, "%")
	row("  transactions a second without it", alone, 0, "")
	return nil
}
