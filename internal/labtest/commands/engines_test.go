package commands

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// keepInserting inserts into a table until the test ends.
func keepInserting(t *testing.T, n *cluster.Node, table string) {
	done := make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		for ; t.Context().Err() == nil; time.Sleep(30 * time.Millisecond) {
			if err := n.Exec(context.WithoutCancel(t.Context()), "INSERT INTO "+table+" VALUES (1)"); err != nil {
				t.Error(err)
				return
			}
		}
	}()
}

// countedBy runs verify and report on a schema, and returns their results by table.
func countedBy(t *testing.T, c *cluster.Cluster, user, schema string, code int) (map[string]verify.Table, map[string]model.Finding) {
	t.Helper()
	login := append([]string{"-u", user, "-p" + user}, c.Addresses()...)
	var compared verify.Result
	got := labtest.Command(t, append([]string{"verify", "--json", "--table", schema}, login...)...)
	must(t, json.Unmarshal([]byte(got.Out), &compared))
	if got.Code != code || len(compared.Outliers) > 0 {
		t.Errorf("verify ends with %d: %s", got.Code, got.Out)
	}
	tables, findings := map[string]verify.Table{}, map[string]model.Finding{}
	for _, table := range compared.Tables {
		tables[table.Name] = table
	}
	var checked report.Report
	must(t, json.Unmarshal([]byte(labtest.Command(t,
		append([]string{"report", "--format", "json", "--schema", schema}, login...)...).Out), &checked))
	for _, f := range checked.Checked.Findings {
		if f.Rule == "not-replicated" {
			findings[f.About] = f
			t.Log(f.Title)
		}
	}
	return tables, findings
}

func TestRowsThatGaleraDoesNotReplicateAreCountedOnEachNode(t *testing.T) {
	tier.Gate(t, tier.On118)
	c := cluster.Start(t, 3)
	one := c.Node(1)
	labtest.Exec(t, one, "CREATE DATABASE apart", "CREATE DATABASE replayed", "GRANT SELECT ON *.* TO mon@'%'",
		"CREATE TABLE apart.busy (a INT) ENGINE=MyISAM", "CREATE TABLE apart.alike (a INT) ENGINE=MyISAM",
		"CREATE TABLE replayed.myisam (a INT) ENGINE=MyISAM", "CREATE TABLE replayed.aria (a INT) ENGINE=Aria")
	engines := []string{"MyISAM", "Aria", "MEMORY"}
	for _, e := range engines {
		labtest.Exec(t, one, "CREATE TABLE apart."+e+" (a INT) ENGINE="+e,
			"INSERT INTO apart."+e+" SELECT seq FROM apart.seq_1_to_137")
	}
	for _, n := range c.Nodes() {
		labtest.Exec(t, n, "INSERT INTO apart.alike VALUES (RAND() * 1000)")
	}
	for _, user := range []string{"mon", "lab"} {
		t.Run("as "+user+", while one table is locked and one is written", func(t *testing.T) {
			keepInserting(t, one, "apart.busy")
			holder, err := one.DB().Conn(t.Context())
			must(t, err)
			defer func() { _ = holder.Close() }()
			_, err = holder.ExecContext(t.Context(), "LOCK TABLES apart.MyISAM WRITE")
			must(t, err)
			tables, findings := countedBy(t, c, user, "apart", 2)
			_, err = holder.ExecContext(t.Context(), "UNLOCK TABLES")
			must(t, err)
			want := []verify.Count{{Server: "db1", Rows: 137}, {Server: "db2"}, {Server: "db3"}}
			for _, e := range engines {
				f := findings["apart."+e]
				if !slices.Equal(tables["apart."+e].Counts, want) ||
					!slices.Contains(f.Evidence, model.Evidence{Node: "db1", Variable: "rows", Value: "137"}) ||
					!slices.Contains(f.Evidence, model.Evidence{Node: "db3", Variable: "rows", Value: "0"}) {
					t.Errorf("%+v\n%+v", tables["apart."+e], f)
				}
			}
			for _, name := range append(engines, "busy") {
				if name = "apart." + name; tables[name].Verdict != verify.Different || findings[name].Level != model.LevelCritical {
					t.Errorf("%+v\n%+v", tables[name], findings[name])
				}
			}
			if alike := tables["apart.alike"]; alike.Verdict != verify.NotCompared || len(alike.Counts) != 3 ||
				findings[alike.Name].Level != model.LevelWarning {
				t.Errorf("equal counts: %+v", alike)
			}
		})
	}
	t.Run("writes that wsrep_mode replicates are no difference", func(t *testing.T) {
		for _, n := range c.Nodes() {
			labtest.Exec(t, n, "SET GLOBAL wsrep_mode = 'REPLICATE_MYISAM,REPLICATE_ARIA'")
		}
		keepInserting(t, one, "replayed.myisam")
		keepInserting(t, one, "replayed.aria")
		tables, findings := countedBy(t, c, "mon", "replayed", program.ExitUnknown) // nothing was proven equal
		for _, name := range []string{"replayed.myisam", "replayed.aria"} {
			if table := tables[name]; table.Verdict != verify.NotCompared || len(table.Counts) != 3 || findings[name].Level != model.LevelWarning {
				t.Errorf("%+v\n%+v", table, findings[name])
			}
		}
	})
}
