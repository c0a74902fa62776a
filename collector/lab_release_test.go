package collector

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/diagnosis/configuration"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

// TestNewerServersAreNoFault watches healthy clusters of MariaDB 11.8, and one in the
// middle of an upgrade to it.
func TestNewerServersAreNoFault(t *testing.T) {
	t.Parallel()
	newer, durable := cluster.FindRelease(t, "trixie"), cluster.WithOption("innodb_flush_log_at_trx_commit", "1")
	t.Run("all", func(t *testing.T) {
		t.Parallel()
		c := cluster.Start(t, 3, cluster.WithRelease(newer), durable)
		runSteps(t, c, labStep{"no finding and no difference", nothingWrong}, labStep{"an unknown way to log in", loginByParsec})
	})
	t.Run("one", func(t *testing.T) {
		t.Parallel()
		c := cluster.Start(t, 3, cluster.WithRelease(newer, "db1"), durable)
		runSteps(t, c, labStep{"no finding and no difference", nothingWrong}, labStep{"the state before the versions", stateFirst})
	})
}

func stateFirst(t *testing.T, c *cluster.Cluster) {
	for _, account := range []string{"mon", "lab"} {
		checkLate(t, []*watcher{watchFirst(t, c, account)}, func(s *model.Snapshot) bool {
			return finding(s, "versions-differ") != nil && strings.HasPrefix(s.Headline.Text, "3 of 3 nodes Synced")
		})
	}
}

func nothingWrong(t *testing.T, c *cluster.Cluster) {
	diagnoseHealthy(t, c)
	w := watch(t, Options{Seeds: c.Addresses(), Expected: c.Addresses(), Driver: credentials("mon")})
	w.Demand(model.SubjectSettings)
	w.within(6, "all settings of all nodes", func(s *model.Snapshot) bool {
		for _, n := range s.Nodes {
			if n.Sample == nil || n.Sample.Slow.Settings == nil {
				return false
			}
		}
		return len(s.Nodes) == 3
	})
	for _, f := range w.last.Findings {
		t.Logf("%s: %s", f.Rule, f.Title)
		if f.Rule == "settings-differ" {
			t.Error("a difference that is none")
		}
	}
	m := configuration.SideBySide(w.last)
	for i := range m.Rows {
		// The default character set really does differ between the releases.
		if r := &m.Rows[i]; r.Notable() && !slices.Contains([]string{"version", "character_set_server", "collation_server"}, r.Name) {
			t.Errorf("%s: %s; wrong %q, %d findings, %+v", r.Name, r.Summary(m.Nodes), r.Wrong, len(r.Findings), r.Cells)
		}
	}
}

// loginByParsec uses the authentication plugin that MariaDB 11.8 recommends and the driver lacks.
func loginByParsec(t *testing.T, c *cluster.Cluster) {
	must(t, c.Node(1).Exec(t.Context(), "INSTALL SONAME 'auth_parsec'", "CREATE USER modern@'%' IDENTIFIED VIA parsec USING PASSWORD('modern')"))
	w := watchFirst(t, c, "modern")
	w.within(3, "the plugin's name", func(s *model.Snapshot) bool {
		f := s.Nodes[0].Failure
		return f != nil && f.Kind == model.FailAccess && strings.Contains(f.Text, "plugin parsec") && strings.Contains(f.Text, "ed25519")
	})
}
