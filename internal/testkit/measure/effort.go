package main

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// effort is what one run of a command takes.
type effort struct {
	seconds   float64
	serverCPU float64 // seconds, of all nodes
	loss      float64 // the share of the clients' throughput
}

// effortOf runs a command to its end. With a load, it first takes the throughput without the command.
func effortOf(cmd *exec.Cmd, c *cluster.Cluster, load *cluster.Load) (e effort, err error) {
	run := func() {
		before, errBefore := serverCPU(c)
		begin := time.Now()
		out, failed := cmd.CombinedOutput()
		if failed != nil {
			failed = fmt.Errorf("%s: %w: %.500s", cmd.Path, failed, out)
		}
		after, errAfter := serverCPU(c)
		e = effort{seconds: time.Since(begin).Seconds(), serverCPU: after - before}
		err = errors.Join(errBefore, failed, errAfter)
	}
	if load == nil {
		run()
		return e, err
	}
	time.Sleep(2 * time.Second) // the queues of the run before drain
	alone := throughput(load, func() { time.Sleep(4 * time.Second) })
	during := throughput(load, run)
	e.loss = 1 - during/alone
	return e, err
}

func serverCPU(c *cluster.Cluster) (seconds float64, err error) {
	for _, n := range c.Nodes() {
		used, failed := ticks(n.PID())
		seconds, err = seconds+float64(used)/100, errors.Join(err, failed)
	}
	return seconds, err
}

// throughput returns the transactions a second of a load while do runs.
func throughput(load *cluster.Load, do func()) float64 {
	begin, before := time.Now(), load.Counts()
	do()
	after := load.Counts()
	return float64(after.Orders+after.Reads-before.Orders-before.Reads) / time.Since(begin).Seconds()
}

func median(runs []effort) effort {
	seconds, cpu, loss := make([]float64, len(runs)), make([]float64, len(runs)), make([]float64, len(runs))
	for i, e := range runs {
		seconds[i], cpu[i], loss[i] = e.seconds, e.serverCPU, e.loss
	}
	middle := func(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }
	return effort{middle(seconds), middle(cpu), middle(loss)}
}
