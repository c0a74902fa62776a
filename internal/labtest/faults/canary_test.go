//go:build linux

package faults

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// No output may have the password, and none under --privacy the value.
const password, value = "tr0ub4dor", "jane4711"

// plantCanaries puts both into the process list, InnoDB's status, performance_schema, the SQL error log of db2, the
// error logs and the write-sets.
func plantCanaries(t *testing.T) *cluster.Cluster {
	c := cluster.Start(t, 2, cluster.WithNodeOption("db1", "performance_schema", "ON"),
		cluster.WithOption("performance_schema_consumer_events_statements_current", "ON"),
		cluster.WithOption("performance_schema_consumer_events_statements_history", "ON"),
		cluster.WithNodeOption("db2", "plugin_load_add", "sql_errlog"))
	labtest.Exec(t, c.Node(1), "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, day DATE, password TEXT)",
		"INSERT INTO d.t (id) VALUES (1)", "CREATE USER u IDENTIFIED BY '"+password+"'",
		"CREATE TABLE d.guarded (name CHAR(99) PRIMARY KEY)", `CREATE TRIGGER d.refuse BEFORE INSERT ON d.guarded
		FOR EACH ROW BEGIN SET @why = NEW.name; SIGNAL SQLSTATE '23000' SET MYSQL_ERRNO = 1452, MESSAGE_TEXT = @why; END`)
	for _, n := range c.Nodes() {
		repeat(t, n, 100*time.Millisecond, "ALTER USER u IDENTIFIED BY BY '"+password+"'",
			"INSERT INTO d.t (id, day) VALUES (2, 'a : "+value+"')", "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = '"+value+"'",
			"UPDATE d.gone SET password = '"+password+"'")
		repeat(t, n, 50*time.Millisecond, "INSERT INTO d.guarded VALUES ('Please run "+value+" : select "+value+"')")
		repeat(t, n, 3*time.Second, "ALTER USER nobody IDENTIFIED BY '"+password+"'")
		repeat(t, n, 0, "SELECT SLEEP(4), '"+value+"' FROM d.t WHERE id = 1 OR password = '"+password+"' FOR UPDATE")
	}
	return c
}

func TestCanariesReachNoScreenOutputOrFile(t *testing.T) {
	tier.Quick(t)
	config := labtest.Config(t, plantCanaries(t), "host_command = []\n")
	for flag, canaries := range map[string][]string{"--privacy=false": {password}, "--privacy": {password, value}} {
		home, all := t.TempDir(), ""
		common := []string{"--no-defaults", "--config", config, "-ulab", "-plab", flag, "shop"}
		search := func(where, text string) {
			all += text
			for _, canary := range canaries {
				if at := strings.Index(text, canary); at >= 0 {
					t.Errorf("%s %s: %s", where, flag, text[max(at-200, 0):at+len(canary)])
				}
			}
		}
		record := append([]string{"record", "-o", home + "/r.gtr"}, common...)
		recorder := program.OnScreen(t, program.Process(t, home, record...))
		console := program.OnScreen(t, program.Process(t, home, common...))
		for _, command := range []string{"check --details", "check --trace --format json", "report", "logs", "writes"} {
			out, _ := program.Process(t, home, append(strings.Fields(command), common...)...).CombinedOutput()
			if strings.Contains(string(out), "unknown flag") {
				t.Errorf("%s: %s", command, out)
			}
			search(command, string(out))
		}
		for _, keys := range []string{"1", "v", "2", "3", "4", "j\r", "5", "\r", "6", "7", "8", "9"} {
			console.Press(keys, "")
			search("the screen after "+keys, console.Text())
		}
		console.Close()
		must(t, recorder.Cmd.Process.Signal(os.Interrupt))
		recorder.Exit()
		must(t, filepath.WalkDir(home, func(path string, _ fs.DirEntry, err error) error {
			search(path, unpacked(t, path))
			return err
		}))
		for _, seen := range []string{"error 1064", "error 1644", "error 1452"} {
			if !strings.Contains(all, seen) {
				t.Errorf("%s: %s was not seen", flag, seen)
			}
		}
	}
}

func unpacked(t *testing.T, path string) string {
	data, _ := os.ReadFile(path) // a directory has none
	if filepath.Ext(path) != ".gtr" {
		return string(data)
	}
	r, err := zstd.NewReader(bytes.NewReader(data))
	must(t, err)
	defer r.Close()
	data, err = io.ReadAll(r)
	must(t, err)
	return string(data)
}
