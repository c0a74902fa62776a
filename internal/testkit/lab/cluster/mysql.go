package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// mysqlAccounts mirrors the MariaDB accounts, as far as MySQL has the same privileges.
var mysqlAccounts = []string{
	"CREATE USER lab@'%' IDENTIFIED BY 'lab'",
	"GRANT ALL PRIVILEGES ON *.* TO lab@'%' WITH GRANT OPTION",
	"CREATE USER monitor@'%' IDENTIFIED BY 'monitor'",
	"CREATE USER mon@'%' IDENTIFIED BY 'mon'",
	"GRANT PROCESS, REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO mon@'%'",
	"GRANT SELECT ON performance_schema.* TO mon@'%'",
	"GRANT SELECT ON sys.* TO mon@'%'",
}

// StartMySQL starts standalone MySQL servers with GTIDs for a test, and closes them in its cleanup. It requires the
// series that GALERATOP_LAB_MYSQL names, or else the release sid; see mysql.sh and release.sh in internal/testkit/lab.
func StartMySQL(tb testing.TB, n int, opts ...Option) []*Node {
	tb.Helper()
	requireLab(tb)
	ctx, cancel := context.WithTimeout(tb.Context(), maxWait)
	defer cancel()
	release := "sid"
	if series := os.Getenv("GALERATOP_LAB_MYSQL"); series != "" {
		release = "mysql-" + series
	}
	s, err := newSettings(append([]Option{WithRelease(FindRelease(tb, release))}, opts...))
	if err != nil {
		tb.Fatalf("lab: %v", err)
	}
	c, err := prepare(ctx, s)
	if err != nil {
		tb.Fatalf("lab: %v", err)
	}
	tb.Cleanup(func() {
		if tb.Failed() {
			for _, node := range c.plain {
				tb.Logf("%s, end of the error log:\n%s", node.Name, node.logTail())
			}
		}
		if err := c.Close(); err != nil {
			tb.Errorf("lab: %v", err)
		}
	})
	for range n {
		if _, err := c.Plain(ctx); err != nil {
			tb.Fatalf("lab: %v", err)
		}
	}
	return slices.Clone(c.plain)
}

// makeMySQLTemplate installs a data directory. It takes some seconds.
func makeMySQLTemplate(ctx context.Context, sw software, dir string) error {
	accounts := filepath.Join(filepath.Dir(dir), "accounts.sql")
	statements := strings.Join(mysqlAccounts, ";\n") + ";\n"
	if sw.pxc {
		statements += strings.Join(pxcAccounts, ";\n") + ";\n"
	}
	if err := os.WriteFile(accounts, []byte(statements), 0o644); err != nil { //nolint:gosec // the server reads it, as its own user
		return err
	}
	args := []string{
		sw.server, "--no-defaults", "--initialize-insecure", "--datadir=" + dir, "--init-file=" + accounts, "--skip-log-bin",
		"--innodb_flush_log_at_trx_commit=0", "--innodb_doublewrite=OFF",
	}
	for _, s := range sw.seriesSettings() {
		args = append(args, "--"+s.key+"="+s.value)
	}
	if sw.user != "" {
		args = append(args, "--user="+sw.user)
	}
	if out, err := sw.release.command(ctx, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("mysqld --initialize-insecure: %w\n%s", err, tail(string(out), 20))
	}
	// Each copy must generate its own server_uuid.
	return errors.Join(os.Remove(accounts), removeIfThere(filepath.Join(dir, "auto.cnf")))
}

// seriesSettings returns the options that differ between the series of MySQL.
func (sw *software) seriesSettings() []setting {
	if sw.series != "5.7" {
		return []setting{{"loose-mysqlx", "OFF"}, {"innodb_redo_log_capacity", "64M"}}
	}
	return []setting{
		{"lc-messages-dir", filepath.Join(sw.server, "../../share/mysql")},
		{"innodb_log_file_size", "16M"},
		// The defaults of later series.
		{"log_slave_updates", "ON"},
		{"master_info_repository", "TABLE"},
		{"relay_log_info_repository", "TABLE"},
		{"performance_schema_instrument", "wait/lock/metadata/sql/mdl=ON"},
	}
}

func removeIfThere(file string) error {
	if err := os.Remove(file); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// writeMySQLConfig writes my.cnf for a MySQL server.
func (n *Node) writeMySQLConfig() error {
	lines := slices.Concat([]setting{
		{"datadir", n.DataDir},
		{"tmpdir", n.tmpDir()},
		{"socket", n.Socket},
		{"pid-file", n.dir + "/pid"},
		{"log-error", n.ErrorLog},
		{"bind-address", n.ip},
		{"port", strconv.Itoa(sqlPort)},
		{"report_host", n.ip},
		{"secure_file_priv", "NULL"}, // its default is a directory that this machine lacks
		{"skip-name-resolve", "ON"},
		{"innodb_buffer_pool_size", "32M"},
		{"innodb_flush_log_at_trx_commit", "2"}, // a killed server must not lose what its binary log says it has
		{"innodb_doublewrite", "OFF"},
		{"sync_binlog", "0"},
		{"log_bin", "binlog"},
		{"gtid_mode", "ON"},
		{"enforce_gtid_consistency", "ON"},
		{"server_id", strings.TrimPrefix(n.Name, "plain") + "01"},
	}, n.software.seriesSettings(), n.cluster.settings.server, n.cluster.settings.node[n.Name], n.options)
	if n.software.user != "" {
		lines = append(lines, setting{"user", n.software.user})
	}
	var b strings.Builder
	b.WriteString("[mysqld]\n")
	for _, s := range lines {
		fmt.Fprintf(&b, "%s=%s\n", s.key, s.value)
	}
	return os.WriteFile(n.DefaultsFile, []byte(b.String()), 0o644)
}

// FollowMySQL makes a MySQL server a replica of another, by GTID. It gives up after three attempts to connect, a second apart.
func (n *Node) FollowMySQL(ctx context.Context, source *Node) error {
	change := fmt.Sprintf("CHANGE REPLICATION SOURCE TO SOURCE_HOST='%s', SOURCE_PORT=%d, SOURCE_USER='lab', SOURCE_PASSWORD='lab', "+
		"SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1, SOURCE_CONNECT_RETRY=1, SOURCE_RETRY_COUNT=3", source.ip, sqlPort)
	return n.Exec(ctx, change, "START REPLICA")
}
