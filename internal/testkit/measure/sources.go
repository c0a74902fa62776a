package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// connections is the number of clients during the measurement: most idle, a tenth in an open transaction, a twentieth
// in a row lock wait.
const connections = 1000

// baselineQuery is what all other statements are compared with.
const baselineQuery = "SHOW GLOBAL STATUS LIKE 'wsrep%'"

// sources measures the cost of each collector statement on a server with many connections.
func sources(ctx context.Context, b *bench) error {
	c, err := cluster.New(ctx, 1, cluster.WithOption("userstat", "1"), cluster.WithOption("max_connections", "1200"),
		cluster.WithPerformanceSchema())
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	n := c.Node(1)
	end, err := openConnections(ctx, n)
	if err != nil {
		return err
	}
	defer end()
	m, err := newMeter(ctx, n, "mon")
	if err != nil {
		return err
	}
	defer m.close()
	length := time.Duration(b.seconds) * time.Second / 10
	base, err := m.read(ctx, baselineQuery, length)
	if err != nil {
		return err
	}
	fmt.Printf("%d connections, performance_schema on\n%-34s %10s %10s %10s %8s\n", connections, "one reading of", "server ms", "with network", "bytes", "against")
	m.print("the plain wsrep status", base, base)
	for _, st := range db.Statements() {
		form, ok := st.Form(m.server)
		if !ok {
			continue
		}
		cost, err := m.read(ctx, form.Bounded(cmp.Or(rowLimits[st.Name], st.Cadence.Rows)), length)
		if err != nil {
			return fmt.Errorf("%s: %w", st.Name, err)
		}
		m.print(st.Name, cost, base)
	}
	return nil
}

// rowLimits holds the collector's LIMIT for each statement whose cadence does not give it.
var rowLimits = map[string]int{
	"processes": 6000, "row locks": 1000, "metadata lock info": 1000, "metadata locks": 1000,
}

func openConnections(ctx context.Context, n *cluster.Node) (end func(), err error) {
	if err := n.Exec(ctx, "USE mysql", "INSTALL SONAME 'metadata_lock_info'", "INSTALL SONAME 'disks'", "CREATE DATABASE shop",
		"CREATE TABLE shop.t (a INT PRIMARY KEY, b INT)", "INSERT INTO shop.t SELECT seq, seq FROM seq_1_to_2000"); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	for i := range connections {
		if err := openConnection(ctx, n, i); err != nil {
			cancel()
			return nil, err
		}
	}
	return cancel, nil
}

// openConnection opens the i-th client and puts it in its state.
func openConnection(ctx context.Context, n *cluster.Node, i int) error {
	conn, err := n.DB().Conn(ctx)
	if err != nil {
		return err
	}
	update := fmt.Sprintf("UPDATE shop.t SET b = 0 WHERE a = %d", i-i%10)
	switch {
	case i%10 == 0:
		if _, err := conn.ExecContext(ctx, "BEGIN"); err != nil {
			return err
		}
		_, err = conn.ExecContext(ctx, update)
	case i%20 == 1:
		_, err = conn.ExecContext(ctx, "SET SESSION innodb_lock_wait_timeout = 10000")
		go func() { _, _ = conn.ExecContext(ctx, update) }()
	}
	return err
}
