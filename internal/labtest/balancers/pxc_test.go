package balancers

import (
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestPXCLosesNoWriteInARollingRestart(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.OnPXC)
	c := cluster.StartPXC(t, cluster.WithProvider("gcache.size=64M"))
	labtest.Exec(t, c.Node(1), "CREATE DATABASE acks",
		"CREATE TABLE acks.writes (client INT, number INT, PRIMARY KEY (client, number))")
	before := map[string]int{}
	for _, n := range c.Nodes() {
		before[n.Name] = n.PID()
	}
	writes := labtest.WriteTo(t, c, 0)
	rollLab(t, c, "")
	writes.End()
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "acks.writes")
	for _, n := range c.Nodes() {
		if n.PID() == before[n.Name] || n.Transfer() != "IST" {
			t.Errorf("want %s restarted, and back by IST; its transfer was %q", n.Name, n.Transfer())
		}
		if lost := writes.Missing(t, n); len(lost) > 0 {
			t.Errorf("%s lacks %d confirmed writes: %.500s", n.Name, len(lost), lost)
		}
	}
	t.Logf("%d confirmed writes", len(writes.Rows))
}
