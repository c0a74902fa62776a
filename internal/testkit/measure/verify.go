package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

const catchUp = "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT 1 FROM information_schema.SCHEMATA"

// verifyCosts measures verify on a million rows: beside pt-table-checksum, and what --gentle takes from a load.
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
	const fill = "INSERT INTO big.t SELECT seq, seq % 1000, LEFT(SHA2(seq, 512), 119), LEFT(SHA2(-seq, 256), 59) FROM big.seq_1_to_1000000"
	begin := time.Now()
	if err := onAll(ctx, b.cluster.Nodes(), catchUp, "SET wsrep_on = OFF", fill, "SET wsrep_on = ON"); err != nil {
		return err
	}
	row("writing a million rows to verify", time.Since(begin).Seconds(), 0, "s")
	return errors.Join(verifyIdle(ctx, b), verifyUnderLoad(ctx, b), gentleAsLoadArrives(ctx, b), gentleUnderLoad(ctx, b))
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

// checksum runs pt-table-checksum as it is meant for Galera: it compares the checksums of all members.
func (b *bench) checksum(ctx context.Context) *exec.Cmd {
	host, port, _ := net.SplitHostPort(b.cluster.Addresses()[0])
	return exec.CommandContext(ctx, "pt-table-checksum", "--no-version-check", //nolint:gosec // the lab's address
		"--no-check-binlog-format", "--recursion-method=cluster", "--databases=big", "h="+host+",P="+port+",u=lab,p=lab")
}

// besideChecksum runs both tools in turn, and returns the medians of three rounds. load may be nil.
func (b *bench) besideChecksum(ctx context.Context, load *cluster.Load) (ours, theirs effort, err error) {
	var runs [2][]effort
	for range 3 {
		for i, cmd := range []*exec.Cmd{b.verify(ctx), b.checksum(ctx)} {
			e, err := effortOf(cmd, b.cluster, load)
			if err != nil {
				return ours, theirs, err
			}
			runs[i] = append(runs[i], e)
		}
	}
	return median(runs[0]), median(runs[1]), nil
}

func verifyIdle(ctx context.Context, b *bench) error {
	ours, theirs, err := b.besideChecksum(ctx, nil)
	if err != nil {
		return err
	}
	row("pt-table-checksum, idle", theirs.seconds, 0, "s")
	row("verify, idle, against half of that", ours.seconds, theirs.seconds/2, "s")
	row("  servers' CPU, against pt-table-checksum", ours.serverCPU, theirs.serverCPU, "s")
	return nil
}

var saturating = cluster.LoadOptions{Threads: 12, Customers: 10_000, Items: 10_000}

func verifyUnderLoad(ctx context.Context, b *bench) error {
	load, err := b.cluster.Load(ctx, saturating)
	if err != nil {
		return err
	}
	defer load.Stop()
	ours, theirs, err := b.besideChecksum(ctx, load)
	if err != nil {
		return err
	}
	row("verify under load, against pt-table-checksum", ours.seconds, theirs.seconds, "s")
	row("  clients' throughput lost meanwhile", 100*ours.loss, 100*theirs.loss, "%")
	row("  that is, seconds of their work", ours.loss*ours.seconds, theirs.loss*theirs.seconds, "s")
	return nil
}

// whileVerifying calls do once a gentle comparison has been running for lead.
func (b *bench) whileVerifying(ctx context.Context, lead time.Duration, do func() error) error {
	cmd := b.verify(ctx, "--gentle")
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

// gentleAsLoadArrives measures a server's CPU time for verify just after clients have begun to read on another node.
func gentleAsLoadArrives(ctx context.Context, b *bench) error {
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
		row("--gentle: CPU as reads arrive, of a core", 100*(after-before)/length.Seconds(), 5, "%")
		return errors.Join(errBefore, errAfter)
	})
}

// gentleUnderLoad compares the throughput of clients that never pause in windows with and without verify. Each window with
// it lies between two without, so that a drift cancels out.
func gentleUnderLoad(ctx context.Context, b *bench) error {
	const windows, length = 11, 5 * time.Second
	load, err := b.cluster.Load(ctx, saturating)
	if err != nil {
		return err
	}
	defer load.Stop()
	rate := func() float64 { return throughput(load, func() { time.Sleep(length) }) }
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
	row("--gentle takes from a saturating load", mean, 5, "%")
	row("  its standard error", math.Sqrt(max(squares/windows-mean*mean, 0)/(windows-1)), 0, "%")
	row("  transactions a second without it", alone, 0, "")
	return nil
}
