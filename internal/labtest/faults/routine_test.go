package faults

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// Each case stages its fault for as long as its subtest runs, and no client fails.
func TestTheWarningComesBeforeTheHarm(t *testing.T) {
	tier.Nightly(t)
	c := startOnSmallDisks(t)
	n := c.Node(1)
	labtest.Exec(t, n, "CREATE DATABASE d", "CREATE USER app WITH MAX_USER_CONNECTIONS 20",
		"CREATE TABLE d.witness (id SERIAL PRIMARY KEY)")
	for _, fault := range latentFaults {
		t.Run(fault.name, func(t *testing.T) {
			cure := fault.stage(t, n)
			if got := warnings(t, c); !slices.Equal(got, []string{fault.rule}) {
				t.Errorf("with the fault: %q", got)
			}
			labtest.Exec(t, n, "INSERT INTO d.witness VALUES (NULL)")
			cure()
			if got := warnings(t, c); got != nil {
				t.Errorf("after the cure: %q", got)
			}
		})
	}
}

type latentFault func(*testing.T, *cluster.Node) (cure func())

var latentFaults = []struct {
	name, rule string
	stage      latentFault
}{
	{"ids", "running-out", bySQL("ALTER TABLE d.t MODIFY id BIGINT AUTO_INCREMENT",
		"CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)", "INSERT INTO d.t VALUES (2147480000)")},
	{"an account", "running-out", func(t *testing.T, n *cluster.Node) func() {
		holdConnections(t, n, 19, "DO 1")
		return bySQL("ALTER USER app WITH MAX_USER_CONNECTIONS 500")(t, n)
	}},
	{"one of two accounts with its name", "running-out", func(t *testing.T, n *cluster.Node) func() {
		labtest.Exec(t, n, "CREATE USER app@'127.%' WITH MAX_USER_CONNECTIONS 20")
		holdConnections(t, n, 19, "DO 1")
		return bySQL("DROP USER app@'127.%'")(t, n)
	}},
	{"prepared statements", "running-out", func(t *testing.T, n *cluster.Node) func() {
		holdConnections(t, n, 10, "PREPARE p FROM 'DO 1'")
		return bySQL("SET GLOBAL max_prepared_stmt_count = 1000", "SET GLOBAL max_prepared_stmt_count = 11")(t, n)
	}},
	{"descriptors", "running-out", func(t *testing.T, n *cluster.Node) func() {
		holdConnections(t, n, 100, "DO 1")
		pid := strconv.Itoa(n.PID())
		open, err := os.ReadDir("/proc/" + pid + "/fd")
		program.Must(t, err)
		limitFiles(t, n, len(open)+12)
		return func() { limitFiles(t, n, 1000) }
	}},
	{"threads", "running-out", func(t *testing.T, n *cluster.Node) func() {
		holdConnections(t, n, 100, "DO 1")
		threads, err := os.ReadDir("/proc/" + strconv.Itoa(n.PID()) + "/task")
		program.Must(t, err)
		limit := limitTasks(t, n)
		limit(len(threads) + 10)
		return func() { limit(1000) }
	}},
	{"the data disk", "running-out", byShrinking("datadir", "size")},
	{"its inodes", "running-out", byShrinking("datadir", "nr_inodes")},
	{"tmpdir", "running-out", byShrinking("tmpdir", "size")},
	{"time zones", "time-zones-differ", bySQL("SET GLOBAL time_zone = SYSTEM", "SET GLOBAL time_zone = '+04:17'")},
	{"a typing error", "restart-fails", byOptions("innodb_bufer_pool_size = 1G")},
	{"one in an option of Galera", "restart-fails", byOptions("wsrep_provider_options = gcache.sise=64M")},
	{"one in the SST method", "restart-fails", byOptions("wsrep_sst_method = rsnyc")},
	{"a missing directory", "restart-fails", byOptions("log_bin = /srv/gone/bin")},
	{"a missing certificate", "restart-fails", byOptions("ssl_cert = /srv/gone.pem")},
	{"a file of root's", "restart-fails", byOptions("init_file = /proc/1/environ")},
	{"no SST account", "restart-fails", byOptions("wsrep_sst_method = mariabackup\nwsrep_sst_auth = gone:x")},
	{"an old SST password", "restart-fails", byOptions("wsrep_sst_method = mariabackup\nwsrep_sst_auth = lab:old")},
	{"a locked SST account", "restart-fails", func(t *testing.T, n *cluster.Node) func() {
		labtest.Exec(t, n, "GRANT ALL ON *.* TO sst@localhost IDENTIFIED BY 'x'", "ALTER USER sst@localhost ACCOUNT LOCK")
		t.Cleanup(byOptions("wsrep_sst_method = mariabackup\nwsrep_sst_auth = sst:x")(t, n))
		return bySQL("ALTER USER sst@localhost ACCOUNT UNLOCK")(t, n)
	}},
	{"a missing file of keys", "restart-fails", byOptions(
		"plugin_load_add = file_key_management\nfile_key_management_filename = /srv/gone.keys")},
	{"a schema of root's", "unwritable", byOwner("/d")},
	{"a table of root's", "unwritable", byOwner("/d/witness.ibd")},
}

func byOwner(file string) latentFault {
	return func(t *testing.T, n *cluster.Node) func() {
		if os.Geteuid() != 0 {
			t.Skip("it needs root")
		}
		program.Must(t, os.Chown(n.DataDir+file, 0, 0))
		return func() {
			program.Must(t, exec.CommandContext(t.Context(), "chown", "--reference", n.DataDir, n.DataDir+file).Run())
		}
	}
}

// startOnSmallDisks gives the first node file systems of its own, where that is allowed.
func startOnSmallDisks(t *testing.T) *cluster.Cluster {
	if os.Geteuid() != 0 {
		return cluster.Start(t, 2)
	}
	scratch, err := os.MkdirTemp("", "tmpdir") //nolint:usetesting // the server's user cannot enter t.TempDir
	program.Must(t, err)
	program.Must(t, exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "tmpfs", scratch).Run())
	t.Cleanup(func() {
		_ = exec.CommandContext(context.WithoutCancel(t.Context()), "umount", "--lazy", scratch).Run()
		_ = os.Remove(scratch)
	})
	program.Must(t, os.WriteFile(scratch+"/dump.sql", make([]byte, 50<<20), 0o600))
	c := cluster.Start(t, 2, cluster.WithNodeOption("db1", "tmpdir", scratch))
	n := c.Node(1)
	program.Must(t, n.Stop(t.Context()))
	unmount, err := n.UseSmallDisk(t.Context(), 1000)
	program.Must(t, err)
	t.Cleanup(func() { _ = unmount() })
	program.Must(t, n.Start(t.Context()))
	return c
}

// byShrinking leaves 5 % of a file system's bytes or inodes. The cure enlarges it.
func byShrinking(variable, option string) latentFault {
	return func(t *testing.T, n *cluster.Node) func() {
		if os.Geteuid() != 0 {
			t.Skip("it needs root")
		}
		var dir string
		var disk syscall.Statfs_t
		program.Must(t, n.DB().QueryRowContext(t.Context(), "SELECT @@"+variable).Scan(&dir))
		if variable == "datadir" && option == "size" { // with less than 16 MiB left, the disk would count as full
			program.Must(t, exec.CommandContext(t.Context(), "mount", "-o", "remount,size=1g", dir).Run())
			filler := filepath.Join(dir, "filler")
			program.Must(t, exec.CommandContext(t.Context(), "fallocate", "-l", "400M", filler).Run())
			t.Cleanup(func() { _ = os.Remove(filler) })
		}
		program.Must(t, syscall.Statfs(dir, &disk))
		used := float64(disk.Files - disk.Ffree)
		if option == "size" {
			used = float64(disk.Blocks-disk.Bfree) * float64(disk.Bsize)
		}
		resize := func(share float64) {
			to := fmt.Sprintf("remount,%s=%.0f", option, used/share)
			program.Must(t, exec.CommandContext(t.Context(), "mount", "-o", to, dir).Run())
		}
		resize(0.95)
		return func() { resize(0.1) }
	}
}

// limitTasks moves a server into a cgroup of its own. ulimit -u would count the servers of other tests too.
func limitTasks(t *testing.T, n *cluster.Node) (to func(int)) {
	root := "/sys/fs/cgroup"
	if _, err := os.Stat(root + "/pids"); err == nil {
		root += "/pids"
	}
	write := func(file string, value int) error { return os.WriteFile(file, []byte(strconv.Itoa(value)), 0o600) }
	group := root + "/galeratop-" + strconv.Itoa(n.PID())
	t.Cleanup(func() {
		_ = write(root+"/cgroup.procs", n.PID())
		_ = os.Remove(group)
	})
	err := errors.Join(os.Mkdir(group, 0o755), write(group+"/pids.max", 1000), write(group+"/cgroup.procs", n.PID()))
	if err != nil {
		t.Skip("it needs root, and the cgroup controller for pids")
	}
	return func(most int) { program.Must(t, write(group+"/pids.max", most)) }
}

func limitFiles(t *testing.T, n *cluster.Node, most int) {
	argv := []string{"prlimit", "-p", strconv.Itoa(n.PID()), "--nofile=" + strconv.Itoa(most) + ":"}
	if os.Geteuid() == 0 { // in a container, root may lack CAP_SYS_RESOURCE
		argv = append([]string{"runuser", "-u", "mysql", "--"}, argv...)
	}
	program.Must(t, exec.CommandContext(t.Context(), argv[0], argv[1:]...).Run())
}

func bySQL(cure string, fault ...string) latentFault {
	return func(t *testing.T, n *cluster.Node) func() {
		labtest.Exec(t, n, fault...)
		return func() { labtest.Exec(t, n, cure) }
	}
}

func byOptions(lines string) latentFault {
	return func(t *testing.T, n *cluster.Node) func() {
		before, err := os.ReadFile(n.DefaultsFile)
		program.Must(t, err)
		program.Must(t, os.WriteFile(n.DefaultsFile, []byte(string(before)+"[mysqld]\n"+lines+"\n"), 0o600))
		return func() { program.Must(t, n.WriteConfig()) }
	}
}

func holdConnections(t *testing.T, n *cluster.Node, count int, statement string) {
	db, err := sql.Open("mysql", "app@tcp("+n.Address+")/")
	program.Must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	for range count {
		conn, err := db.Conn(t.Context())
		program.Must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		_, err = conn.ExecContext(t.Context(), statement)
		program.Must(t, err)
	}
}

func TestAnSSTAndRestartsRaiseNoWarningOfWhatIsToCome(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3)
	for _, n := range c.Nodes() {
		program.Must(t, n.Stop(t.Context()))
		if n == c.Node(3) {
			program.Must(t, os.Remove(n.DataDir+"/grastate.dat"))
		}
		started := make(chan error, 1)
		go func() { started <- n.Start(t.Context()) }()
		for done := false; !done; {
			done = len(started) > 0
			if got := warnings(t, c); got != nil {
				t.Errorf("while %s comes back: %q", n.Name, got)
			}
		}
		program.Must(t, <-started)
	}
}

// warnings returns the rules that warn before a harm.
func warnings(t *testing.T, c *cluster.Cluster) (rules []string) {
	config := labtest.Config(t, c, "host_command = []\nservice.defaults_file = '"+c.Node(1).DefaultsFile+"'\n")
	for _, f := range checkHosts(t, c, "--config", config).Findings {
		if slices.Contains([]string{"running-out", "restart-fails", "unwritable", "time-zones-differ"}, f.Rule) {
			t.Log(f.Title)
			rules = append(rules, f.Rule)
		}
	}
	return slices.Compact(rules)
}
