package faults

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

func TestClaimsAgreeWithTheServers(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 2, cluster.WithOption("loose_sql_error_log_filename", "own.log"))
	first := c.Node(1)
	labtest.Exec(t, first, "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, v INT)",
		"INSERT INTO d.t VALUES (1, 0)")
	config := labtest.Config(t, c, "host_command = []\nservice.defaults_file = '"+first.DefaultsFile+"'\n")

	t.Run("two traces into the file that the options name", func(t *testing.T) {
		for range 2 {
			repeat(t, first, 100*time.Millisecond, "SELECT * FROM d.missing")
			_, evidence := wantFinding(t, checkHosts(t, c, "--trace", "--config", config), "statements-fail")
			if files, _ := filepath.Glob(first.DataDir + "/own.log*"); files != nil || !strings.Contains(evidence, "1146") {
				t.Errorf("files %v: %s", files, evidence)
			}
		}
	})
	t.Run("each check sees steady conflicts", func(t *testing.T) {
		for _, n := range c.Nodes() {
			repeat(t, n, 0, "BEGIN", "UPDATE d.t SET v = v + 1", "DO SLEEP(RAND() / 20)", "COMMIT")
		}
		for range 4 {
			f, _ := wantFinding(t, checkHosts(t, c), "conflicts")
			if t.Log(f.Title); f.Level != model.LevelWarning {
				t.Errorf("its level is %v", f.Level)
			}
		}
	})
}
