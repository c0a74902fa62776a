package main

import (
	"context"
	"fmt"
	"os/exec"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// reportCosts measures report on 500 and on 5,000 tables, with performance_schema on.
func reportCosts(ctx context.Context, b *bench) error {
	c, err := cluster.New(ctx, 3, cluster.WithPerformanceSchema())
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	small, err := b.reportOn(ctx, c, 0, 20)
	if err != nil {
		return err
	}
	large, err := b.reportOn(ctx, c, 20, 200)
	if err != nil {
		return err
	}
	row("report, 500 tables", small.seconds, 0, "s")
	row("  servers' CPU", small.serverCPU, 0, "s")
	row("report, 5,000 tables", large.seconds, 20, "s")
	row("  servers' CPU, against 12 times the above", large.serverCPU, 12*small.serverCPU, "s")
	return nil
}

// reportOn adds schemas of 25 tables, and returns the median of three reports.
func (b *bench) reportOn(ctx context.Context, c *cluster.Cluster, from, to int) (effort, error) {
	const tables, table = 25, "CREATE TABLE s%d.t%d (id INT PRIMARY KEY, a INT, b INT, c INT, KEY (a), KEY (b), KEY (c))"
	for s := from; s < to; s++ {
		statements := append(make([]string, 0, 1+tables), fmt.Sprintf("CREATE DATABASE s%d", s))
		for t := range tables {
			statements = append(statements, fmt.Sprintf(table, s, t))
		}
		if err := c.Node(1).Exec(ctx, statements...); err != nil {
			return effort{}, err
		}
	}
	if err := onAll(ctx, c.Nodes(), catchUp); err != nil {
		return effort{}, err
	}
	var runs []effort
	for range 3 {
		cmd := exec.CommandContext(ctx, b.binary, "report", "-u", "lab", "--password=lab", c.Addresses()[0]) //nolint:gosec // our own build
		e, err := effortOf(cmd, c, nil)
		if code := cmd.ProcessState.ExitCode(); err != nil && code != 1 && code != 2 { // those are findings
			return e, err
		}
		runs = append(runs, e)
	}
	return median(runs), nil
}
