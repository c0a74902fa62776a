package collector

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// block matches a code block and the server that it runs on.
var block = regexp.MustCompile("(?s)```(sql|sh)\n(?:-- (?:on|look on) ([a-z0-9-]+)[^\n]*\n)?(.*?)```")

// TestTheMigrationPageIsTrue does what docs/replication.md says, in its order and with its own
// commands, while clients write.
func TestTheMigrationPageIsTrue(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	page, err := os.ReadFile(filepath.Join("..", "docs", "replication.md"))
	must(t, err)
	c := cluster.Start(t, 3, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"), cluster.WithOption("skip_slave_start", "ON"))
	ctx := timeoutContext(t, 4*time.Minute)
	old, err := c.Plain(ctx)
	must(t, err)
	old.SetOption("server_id", "99")
	must(t, old.Stop(ctx))
	must(t, old.Launch(ctx))
	must(t, old.WaitStatus(ctx, "Slave_running", "OFF"))
	slave, err := c.Plain(ctx)
	must(t, err)
	must(t, slave.Exec(ctx, "SET GLOBAL server_id = 98"))
	must(t, slave.Follow(ctx, old))
	must(t, old.Exec(ctx, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY AUTO_INCREMENT, v INT)", "INSERT INTO shop.t (v) VALUES (1), (2)"))
	servers := map[string]*cluster.Node{"old-master": old, "db1": c.Node(1), "db2": c.Node(2)}
	m := &pageRunner{t: t, ctx: ctx, servers: servers}

	blocks := block.FindAllStringSubmatch(string(page), -1)
	if len(blocks) != 10 {
		t.Fatalf("%d blocks of commands on the page", len(blocks))
	}
	for _, b := range blocks[:2] {
		m.run(b)
	}
	writing, stop := context.WithCancel(ctx)
	written := make(chan int, 1)
	go m.writes(writing, old, written)
	for _, b := range blocks[2:5] {
		m.run(b)
	}
	w := watch(t, Options{Seeds: []string{c.Node(1).Address}, Driver: credentials("mon")})
	w.within(14, "what the page promises", func(s *model.Snapshot) bool {
		return s.Headline.Level == model.LevelOK && strings.HasPrefix(s.Headline.Text, "3 of 3 nodes Synced, Primary, with ") && strings.Contains(s.Headline.Text, "1 source outside")
	})
	stop()
	if n := <-written; n < 10 {
		t.Fatalf("only %d writes", n)
	}
	m.run(blocks[5])
	m.equal(old, slave, c.Node(1), c.Node(3))
	for _, b := range blocks[6:9] {
		m.run(b)
	}
	must(t, c.Node(3).Exec(ctx, "INSERT INTO shop.t (v) VALUES (77)"))
	m.equal(c.Node(3), old, slave)
	m.run(blocks[9])
	must(t, old.Exec(ctx, "INSERT INTO shop.t (v) VALUES (78)"))
	m.equal(old, slave)
}

// pageRunner runs the commands of a documentation page.
type pageRunner struct {
	t       *testing.T
	ctx     context.Context
	servers map[string]*cluster.Node
}

// run executes a block, substituting only addresses and accounts.
func (m *pageRunner) run(b []string) {
	m.t.Helper()
	text := b[3]
	for name, n := range m.servers {
		host, port, err := net.SplitHostPort(n.Address)
		must(m.t, err)
		text = strings.NewReplacer("--host="+name, "--host="+host+" --port="+port+" --user=lab --password=lab",
			"MASTER_HOST='"+name+"'", "MASTER_HOST='"+host+"', MASTER_PORT="+port).Replace(text)
	}
	text = strings.NewReplacer("MASTER_USER='repl'", "MASTER_USER='lab'", "MASTER_PASSWORD='...'", "MASTER_PASSWORD='lab'").Replace(text)
	if b[1] == "sh" {
		out, err := exec.CommandContext(m.ctx, "sh", "-c", text).CombinedOutput()
		if err != nil {
			m.t.Fatalf("%s: %v: %s", text, err, out)
		}
		return
	}
	for _, name := range []string{"gtid_binlog_pos", "gtid_slave_pos"} {
		var at string
		must(m.t, m.servers["db1"].DB().QueryRowContext(m.ctx, "SELECT @@GLOBAL."+name).Scan(&at))
		text = strings.ReplaceAll(text, "{"+name+" of db1}", at)
	}
	for statement := range strings.SplitSeq(text, ";\n") {
		if strings.TrimSpace(statement) != "" {
			if err := m.servers[b[2]].Exec(m.ctx, statement); err != nil {
				m.t.Fatalf("%s: %s: %v", b[2], statement, err)
			}
		}
	}
}

// writes is a client that connects anew for each write.
func (m *pageRunner) writes(ctx context.Context, n *cluster.Node, written chan<- int) {
	count := 0
	defer func() { written <- count }()
	for ctx.Err() == nil {
		if err := n.Exec(ctx, "SET gtid_domain_id = 7", fmt.Sprintf("INSERT INTO shop.t (v) VALUES (%d)", count)); err == nil {
			count++
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// equal waits until all have the same rows.
func (m *pageRunner) equal(nodes ...*cluster.Node) {
	m.t.Helper()
	cluster.AwaitSameRows(m.t, "shop.t", nodes...)
}
