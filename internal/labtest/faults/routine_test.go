package faults

import (
	"database/sql"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/scene"
)

// Each case stages its fault for as long as its subtest runs, and no client fails.
func TestTheWarningComesBeforeTheHarm(t *testing.T) {
	c := cluster.Start(t, 2)
	n := c.Node(1)
	scene.Exec(t, n, "CREATE DATABASE d", "CREATE USER app WITH MAX_USER_CONNECTIONS 20")
	config := scene.Config(t, c, "host_command = []\nservice.defaults_file = '"+n.DefaultsFile+"'\n")
	warned := func(t *testing.T) (rules []string) {
		for _, f := range checkHosts(t, c, "--config", config).Findings {
			if slices.Contains([]string{"running-out", "restart-fails", "unwritable", "time-zones-differ"}, f.Rule) {
				t.Log(f.Title)
				rules = append(rules, f.Rule)
			}
		}
		return slices.Compact(rules)
	}
	for _, fault := range latentFaults {
		t.Run(fault.name, func(t *testing.T) {
			cure := fault.stage(t, n)
			if got := warned(t); !slices.Equal(got, []string{fault.rule}) {
				t.Errorf("with the fault: %q", got)
			}
			cure()
			if got := warned(t); got != nil {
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
	{"prepared statements", "running-out", func(t *testing.T, n *cluster.Node) func() {
		holdConnections(t, n, 10, "PREPARE p FROM 'DO 1'")
		return bySQL("SET GLOBAL max_prepared_stmt_count = 1000", "SET GLOBAL max_prepared_stmt_count = 11")(t, n)
	}},
	{"descriptors", "running-out", func(t *testing.T, n *cluster.Node) func() {
		holdConnections(t, n, 100, "DO 1")
		pid := strconv.Itoa(n.PID())
		open, err := os.ReadDir("/proc/" + pid + "/fd")
		program.Must(t, err)
		limit := func(most int) {
			argv := []string{"prlimit", "-p", pid, "-n" + strconv.Itoa(most) + ":"}
			if os.Geteuid() == 0 { // in a container, root may lack CAP_SYS_RESOURCE
				argv = append([]string{"runuser", "-u", "mysql", "--"}, argv...)
			}
			program.Must(t, exec.CommandContext(t.Context(), argv[0], argv[1:]...).Run())
		}
		limit(len(open) + 12)
		return func() { limit(1000) }
	}},
	{"time zones", "time-zones-differ", bySQL("SET GLOBAL time_zone = SYSTEM", "SET GLOBAL time_zone = '+04:17'")},
	{"a typing error", "restart-fails", byOptions("innodb_bufer_pool_size = 1G")},
	{"no SST account", "restart-fails", byOptions("wsrep_sst_method = mariabackup\nwsrep_sst_auth = gone:x")},
	{"an old SST password", "restart-fails", byOptions("wsrep_sst_method = mariabackup\nwsrep_sst_auth = lab:old")},
	{"a schema of root's", "unwritable", func(t *testing.T, n *cluster.Node) func() {
		if os.Geteuid() != 0 {
			t.Skip("it needs root")
		}
		program.Must(t, os.Chown(n.DataDir+"/d", 0, -1))
		return func() {
			program.Must(t, exec.CommandContext(t.Context(), "chown", "--reference", n.DataDir, n.DataDir+"/d").Run())
		}
	}},
}

func bySQL(cure string, fault ...string) latentFault {
	return func(t *testing.T, n *cluster.Node) func() {
		scene.Exec(t, n, fault...)
		return func() { scene.Exec(t, n, cure) }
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
