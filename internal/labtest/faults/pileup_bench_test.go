//go:build linux

package faults

import (
	"fmt"
	"net"
	"os/exec"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
)

// BenchmarkPileUp needs innotop and pt-kill. Run it with -benchtime 1x.
func BenchmarkPileUp(b *testing.B) {
	n := startGalera(b)[0]
	calm := timeCheck(b, n)
	for _, s := range []shape{
		{waiters: 200, lock: "changed row"}, {waiters: 2000, lock: "changed row"}, {waiters: 2000, lock: "table"},
	} {
		b.Run(fmt.Sprint(s.waiters, " ", s.lock), func(b *testing.B) {
			p := stage(b, n, s)
			stop := bystander(b, n)
			b.ReportMetric(timeCheck(b, n).Seconds()/calm.Seconds(), "check/calm")
			overview, queries := console(b, n), console(b, n)
			innotop := program.OnScreen(b, peer(b, n, "innotop", "-d", "1", "-m", "Q"))
			queries.Press("4")
			innotop.Shows("Query List")
			time.Sleep(20 * time.Second)
			b.ReportMetric(float64(stop().Milliseconds()), "bystander-ms")
			theirs := cpuOf(innotop)
			b.ReportMetric(cpuOf(overview)/theirs, "overview/innotop")
			b.ReportMetric(cpuOf(queries)/theirs, "queries/innotop")
			c := console(b, n)
			freed := make(chan time.Time, 1)
			go func() {
				p.waiters.Wait()
				freed <- time.Now()
			}()
			finished := killAll(c, "query:stock", s.waiters)
			begin := time.Now().Add(-finished)
			ours := (<-freed).Sub(begin)
			c.Shows(" 0 left")
			c.Close()
			p.close()
			ptKill := timePTKill(b, n, s).Seconds()
			b.ReportMetric(ours.Seconds(), "freed-s")
			b.ReportMetric(ours.Seconds()/ptKill, "freed/pt-kill")
			b.ReportMetric(finished.Seconds()/ptKill, "verified/pt-kill")
		})
	}
}

func timeCheck(b *testing.B, n *cluster.Node) time.Duration {
	begin := time.Now()
	program.Run(b, login(n, "check")...)
	return time.Since(begin)
}

// cpuOf ends a program, and returns its seconds of CPU.
func cpuOf(c *program.Console) float64 {
	c.Close()
	return (c.Cmd.ProcessState.UserTime() + c.Cmd.ProcessState.SystemTime()).Seconds()
}

func peer(b *testing.B, n *cluster.Node, name string, args ...string) *exec.Cmd {
	host, port, err := net.SplitHostPort(n.Address)
	must(b, err)
	return exec.CommandContext(b.Context(), name, append(args, "-h", host, "-P", port, "-u", "lab", "-p", "lab")...)
}

func timePTKill(b *testing.B, n *cluster.Node, s shape) time.Duration {
	p := stage(b, n, s)
	cmd := peer(b, n, "pt-kill", "--no-version-check", "--match-info", "stock", "--victims", "all", "--kill-query")
	begin := time.Now()
	defer program.OnScreen(b, cmd).Close()
	p.waiters.Wait()
	return time.Since(begin)
}

// BenchmarkPanes measures what a node answers for each pane.
func BenchmarkPanes(b *testing.B) {
	n := startGalera(b)[0]
	for _, state := range []struct {
		name, panes string
		shape       shape
	}{
		{"calm", "123456789", shape{}},
		{"2000 waiters", "12456", shape{waiters: 2000, lock: "changed row"}},
		{"100 of 1 MB", "4", shape{waiters: 100, lock: "changed row", padding: 1 << 20}},
	} {
		b.Run(state.name, func(b *testing.B) {
			if state.shape.waiters > 0 {
				stage(b, n, state.shape)
			}
			c := console(b, n)
			time.Sleep(10 * time.Second) // more is read at the start
			for _, pane := range state.panes {
				c.Press(string(pane))
				b.Run(string(pane), func(b *testing.B) { measureTraffic(b, n) })
			}
		})
	}
}

func measureTraffic(b *testing.B, n *cluster.Node) {
	const seconds = 12
	read := func() (statements, kilobytes float64) {
		got, err := n.Status(b.Context(), "Questions", "Bytes_sent")
		must(b, err)
		return model.ParseReal(got["Questions"]).V, model.ParseReal(got["Bytes_sent"]).V / 1000
	}
	time.Sleep(2 * time.Second)
	statements, kilobytes := read()
	time.Sleep(seconds * time.Second)
	moreStatements, moreKilobytes := read()
	b.ReportMetric((moreStatements-statements-1)/seconds, "statements/s")
	b.ReportMetric((moreKilobytes-kilobytes)/seconds, "KB/s")
}
