package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/model"
)

// firstFrame measures the time from start to the first screen with all nodes.
func firstFrame(ctx context.Context, b *bench) error {
	times := make([][]float64, len(b.binaries()))
	for range 10 {
		for i, binary := range b.binaries() {
			begin := time.Now()
			t, err := open(ctx, "3 of 3 nodes", binary, b.seed()...)
			if err != nil {
				return err
			}
			at, err := t.awaitText()
			t.quit()
			if err != nil {
				return err
			}
			times[i] = append(times[i], float64(at.Sub(begin).Milliseconds()))
		}
	}
	medians := make([]float64, len(times))
	for i, of := range times {
		slices.Sort(of)
		medians[i] = of[len(of)/2]
	}
	compared("first useful frame, median of 10", medians, 200, "ms")
	return nil
}

// console measures the console's output, CPU and memory.
func console(ctx context.Context, b *bench) error {
	var peer usage
	var peerErr error
	var beside sync.WaitGroup
	beside.Go(func() { peer, peerErr = b.innotop(ctx) })
	time.Sleep(1250 * time.Millisecond) // so that their ticks do not fall together
	u, err := b.consoles(ctx, "3 of 3 nodes", b.seed()...)
	beside.Wait()
	if err != nil {
		return err
	}
	compared("bytes to the terminal a second", u.kbPerSecond, 1.5, "KB")
	compared("CPU of the console, of a core", u.cpuPercent, peer.cpuPercent/2, "%")
	compared("private memory (RssAnon)", u.privateMB, 16, "MB")
	if peerErr != nil {
		fmt.Println("innotop does not run, so the CPU has no budget:", peerErr)
		fmt.Println("it needs Perl's Term::ReadKey, and DBD::MariaDB or DBD::mysql")
	} else {
		row("  innotop, one node: bytes a second", peer.bytesPerSecond/1000, 0, "KB")
		row("  innotop: CPU, of a core", peer.cpuPercent, 0, "%")
		row("  innotop: private memory", peer.privateMB, 0, "MB")
	}
	return nil
}

// innotop measures that program's list of queries on one node, at the console's size and interval.
func (b *bench) innotop(ctx context.Context) (usage, error) {
	host, port, err := net.SplitHostPort(b.cluster.Addresses()[0])
	if err != nil {
		return usage{}, err
	}
	t, err := open(ctx, "Query List", "innotop", "-h", host, "-P", port, "-u", "mon", "-p", "mon", "-d", "1", "-m", "Q")
	if err != nil {
		return usage{}, err
	}
	defer t.quit()
	if _, err := t.awaitText(); err != nil {
		return usage{}, err
	}
	time.Sleep(warmUp)
	return t.usage(ctx, b.seconds)
}

// warmUp leaves out the first full screens.
const warmUp = 5 * time.Second

// usages holds the usage of each binary.
type usages struct{ kbPerSecond, cpuPercent, privateMB []float64 }

// consoles runs the consoles of all binaries at the same time, so that they meet the same cluster and the same noise.
// Each starts half a second after the one before, or they would compete for the machine on every tick.
func (b *bench) consoles(ctx context.Context, await string, args ...string) (all usages, err error) {
	var terminals []*terminal
	defer func() {
		for _, t := range terminals {
			t.quit()
		}
	}()
	begin := time.Now()
	for i, binary := range b.binaries() {
		if i > 0 {
			time.Sleep(time.Second - (time.Since(begin)+time.Second/2)%time.Second)
		}
		t, err := open(ctx, await, binary, args...)
		if err != nil {
			return all, err
		}
		terminals = append(terminals, t)
		if _, err := t.awaitText(); err != nil {
			return all, err
		}
	}
	time.Sleep(warmUp)
	used, errs := make([]usage, len(terminals)), make([]error, len(terminals))
	var running sync.WaitGroup
	for i, t := range terminals {
		running.Go(func() { used[i], errs[i] = t.usage(ctx, b.seconds) })
	}
	running.Wait()
	for _, u := range used {
		all.kbPerSecond = append(all.kbPerSecond, u.bytesPerSecond/1000)
		all.cpuPercent = append(all.cpuPercent, u.cpuPercent)
		all.privateMB = append(all.privateMB, u.privateMB)
	}
	return all, errors.Join(errs...)
}

// server measures what the console costs a server. The server is otherwise idle, so its counters are all due to the
// console.
func server(ctx context.Context, b *bench) error {
	t, err := open(ctx, "3 of 3 nodes", b.binary, b.seed()...)
	if err != nil {
		return err
	}
	defer t.quit()
	if _, err := t.awaitText(); err != nil {
		return err
	}
	time.Sleep(5 * time.Second)
	before, err := b.served(ctx)
	if err != nil {
		return err
	}
	m, err := newMeter(ctx, b.cluster.Node(3), "monitor")
	if err != nil {
		return err
	}
	defer m.close()
	begin := time.Now()
	alone, err := m.paced(ctx, baselineQuery, time.Duration(b.seconds)*time.Second, time.Second)
	if err != nil {
		return err
	}
	n := time.Since(begin).Seconds()
	after, err := b.served(ctx)
	if err != nil {
		return err
	}
	row("statements a tick on a node", (after.questions-before.questions)/n, 2, "")
	row("bytes a tick with a node, few processes", (after.bytes-before.bytes)/n/1000, 3.5, "KB")
	row("server CPU a tick on a node", (after.cpu-before.cpu)/n*1000, 1.3*alone.server, "ms")
	fmt.Printf("%-44s %9.2f ms, of which the tick is %.2f times\n", "  SHOW GLOBAL STATUS LIKE 'wsrep%' as often",
		alone.server, (after.cpu-before.cpu)/n*1000/alone.server)
	return nil
}

// served holds a server's counters. Reading them adds two statements to the whole measurement.
type served struct{ questions, bytes, cpu float64 }

func (b *bench) served(ctx context.Context) (s served, err error) {
	n := b.cluster.Node(2)
	values, err := n.Status(ctx, "Questions", "Bytes_received", "Bytes_sent")
	if err != nil {
		return s, err
	}
	for name, target := range map[string]*float64{"Questions": &s.questions, "Bytes_received": &s.bytes, "Bytes_sent": &s.bytes} {
		v, err := strconv.ParseFloat(values[name], 64)
		if err != nil {
			return s, err
		}
		*target += v
	}
	err = n.DB().QueryRowContext(ctx,
		"SELECT CPU_TIME FROM information_schema.USER_STATISTICS WHERE USER = 'mon'").Scan(&s.cpu)
	return s, err
}

// hang freezes one node and measures the effect on polling the others.
func hang(ctx context.Context, b *bench) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, b.binary, append([]string{"record"}, b.seed()...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer func() { cancel(); _ = cmd.Wait() }()
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 16<<20)
	for range 5 {
		lines.Scan()
	}
	victim := b.cluster.Node(3)
	if err := victim.Hang(); err != nil {
		return err
	}
	defer func() { _ = victim.Resume() }()
	begin := time.Now()
	var stale time.Duration
	gaps := newGaps()
	for time.Since(begin) < 15*time.Second && lines.Scan() {
		s, err := model.ReadSnapshot(lines.Bytes())
		if err != nil {
			return err
		}
		for _, n := range s.Nodes {
			if n.Name == victim.Name && n.Link != model.LinkUp && stale == 0 {
				stale = s.At.Sub(begin)
			} else if n.Name != victim.Name && n.Sample != nil {
				gaps.add(n.Name, n.Sample.At)
			}
		}
	}
	if stale == 0 {
		return errors.Join(fmt.Errorf("%s was never shown stale", victim.Name), lines.Err())
	}
	row("a hung node is stale after", stale.Seconds(), 2, "s")
	row("longest interval of the other nodes", gaps.longest.Seconds(), 1, "s")
	return nil
}

// gaps tracks the longest interval between two samples of a node.
type gaps struct {
	last    map[string]time.Time
	longest time.Duration
}

func newGaps() *gaps { return &gaps{last: make(map[string]time.Time)} }

func (g *gaps) add(node string, at time.Time) {
	if last, ok := g.last[node]; ok {
		g.longest = max(g.longest, at.Sub(last))
	}
	g.last[node] = at
}

// many measures the console on 100 nodes simulated in another process.
func many(ctx context.Context, b *bench) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	serve := exec.CommandContext(ctx, b.binary, "demo", "--serve", "--nodes", "100", "--threads", "1000")
	out, err := serve.StdoutPipe()
	if err != nil {
		return err
	}
	if err := serve.Start(); err != nil {
		return err
	}
	defer func() { cancel(); _ = serve.Wait() }()
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return err
	}
	words := strings.Fields(line) // MYSQL_PWD=... galeratop -u USER ADDRESS
	password := strings.TrimPrefix(words[0], "MYSQL_PWD=")
	u, err := b.consoles(ctx, "of 100 nodes", words[2], words[3], "--password="+password, words[4])
	if err != nil {
		return err
	}
	compared("100 nodes: CPU of the console, of a core", u.cpuPercent, 10, "%")
	compared("100 nodes: private memory, with the past", u.privateMB, 100+record.Limit>>20, "MB")
	compared("100 nodes: bytes to the terminal a second", u.kbPerSecond, 0, "KB")
	return nil
}
