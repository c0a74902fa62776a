package variables

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// Only a real start shows whether a line in an option file works.
func TestEachKindOfSettingOutlastsARealRestart(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.On118, tier.OnOtherLTS)
	t.Parallel()
	c := cluster.Start(t, 3)
	node, session := c.Node(2), actions.Session{Cluster: "shop"}
	dir := filepath.Join(filepath.Dir(node.DefaultsFile), "conf.d")
	actiontest.Must(t, os.Mkdir(dir, 0o755))
	appendTo(t, node.DefaultsFile, "\n!includedir "+dir+"\n")
	actiontest.Must(t, node.Exec(t.Context(), "INSTALL SONAME 'sql_errlog'"))
	console := actiontest.LabConsole(t, c, "ops", session)
	hosts := *actiontest.LabHosts(c)
	hosts.Transport = transport.Transport{Prefix: []string{"env", "NODE={host}"}} // the lab's own passes no input
	console.Options.Hosts = hosts
	readSettings(console)
	id := console.NodeID("db2")
	forecast := func() []settings.Change {
		readSettings(console)
		n := console.Latest().Node(id)
		written := console.Hosts().Files(t.Context(), []*model.Node{n})[0].Options
		if !written.Known() {
			t.Fatal(written.Unknown)
		}
		return settings.AtRestart(n, written.Value.Values)
	}
	if changes := forecast(); len(changes) > 0 {
		t.Errorf("a restart of an untouched node is said to change %+v", changes)
	}
	write := func(e Edit) actions.Result {
		return console.Runner.Start(t.Context(), PlanFile(console.Latest(), session, WriteFile, id, e)).Result()
	}
	wanted := []Edit{
		{Name: "max_connections", Value: "300"},
		{Name: "innodb_read_io_threads", Value: "3"},
		{Name: "innodb_buffer_pool_size", Value: "256M"},
		{Name: "sql_mode", Value: "NO_ZERO_DATE,STRICT_ALL_TABLES"},
		{Name: "optimizer_switch", Value: "mrr=on"},
		{Name: "optimizer_switch", Value: "index_merge=off"},
		{Name: "time_zone", Value: "+01:00"},
		{Name: "init_connect", Value: "SET @a = 'x' # y"},
		{Name: "gcs.fc_limit", Value: "100"},
		{Name: "gcache.size", Value: "32M"},
		{Name: "sql_error_log_rate", Value: "7"},
	}
	for _, e := range wanted {
		if result := write(e); result.Stage != actions.Done {
			t.Fatalf("%s: %+v", e, result)
		}
	}
	for _, e := range []Edit{
		{Name: "sql_mode", Value: "NO_SUCH_MODE"},
		{Name: "gcache.size", Value: "big"},
		{Name: "wsrep_sst_method", Value: "rsnyc"},
	} {
		if result := write(e); result.Code != codeRejected {
			t.Errorf("%s: %+v; want %s", e, result, codeRejected)
		}
	}
	if changes := forecast(); len(changes) != len(wanted)-1 { // one is there twice
		t.Errorf("a restart is said to change %+v; want %v", changes, wanted)
	}
	actiontest.Must(t, node.Stop(t.Context()))
	actiontest.Must(t, node.LaunchAsIs())
	actiontest.Must(t, node.WaitSynced(t.Context()))
	console = actiontest.LabConsole(t, c, "ops", session)
	console.Options.Hosts, id = hosts, console.NodeID("db2")
	if changes := forecast(); len(changes) > 0 {
		t.Errorf("after the restart, the next one is said to change %+v", changes)
	}
	for _, e := range append(wanted, Edit{Name: "evs.suspect_timeout", Value: "PT60S"}) { // the last is in the lab's list
		if a, _, _ := settings.AssignmentOf(console.Latest().Node(id), e.Name); !settings.Agrees(e.Name, a.Value, e.Value) {
			t.Errorf("%s is %q after the restart; want %q", e.Name, a.Value, e.Value)
		}
	}
	if !strings.Contains(node.Log(), "Flow-control interval: [173, 173]") { // 100 times the root of the number of nodes
		t.Error("Galera has not started with gcs.fc_limit = 100")
	}
}
