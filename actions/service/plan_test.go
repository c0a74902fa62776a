package service

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

func TestOperationsOnHostsSayWhatTheyRun(t *testing.T) {
	for _, c := range []struct {
		id     string
		change func(m *machines)
		level  actions.Level
		runs   string
		effect string
	}{
		{Start, func(m *machines) { m.stop(1, 990) }, actions.LevelNode, "systemctl start mariadb", "IST from "},
		{Start, func(m *machines) { m.stop(1, 50) }, actions.LevelCluster, "systemctl start mariadb", "all data is replaced"},
		{Stop, func(*machines) {}, actions.LevelNode, "systemctl stop mariadb", "The rest stays Primary"},
		{
			Stop, func(m *machines) { m.provider("26.4.20", 1); m.provider("26.4.23", 2, 3) },
			actions.LevelNode, "systemctl stop mariadb",
			"There is no way back: Galera 26.4.20 is older than Galera 26.4.23 on db2 and db3",
		},
		{Start, func(m *machines) {
			m.stop(1, 990)
			m.provider("26.4.20", 1)
			m.provider("26.4.23", 2, 3)
			m.state(1).Library.Value = galera.Library{Major: 4, Minor: 23}
		}, actions.LevelNode, "systemctl start mariadb", "IST from "},
		{Restart, func(*machines) {}, actions.LevelNode, "systemctl restart mariadb", "rejoins by IST"},
		{
			Kill, func(m *machines) { m.longSilent(1) }, actions.LevelNode,
			"systemctl stop --no-block mariadb; systemctl kill --signal=KILL mariadb", "ends at once",
		},
		// A member hung in shutdown still votes, so both can be killed in turn.
		{
			Kill, func(m *machines) { m.longSilent(1); m.longSilent(2) }, actions.LevelNode,
			"systemctl stop --no-block mariadb; systemctl kill --signal=KILL mariadb", "ends at once",
		},
		{Upgrade, func(m *machines) {
			m.stop(1, 990)
			m.readings[0].Service.Custom = map[operations.Operation][]string{operations.Upgrade: {"apt-get", "install", "-y", "mariadb-server"}}
		}, actions.LevelNode, "apt-get install -y mariadb-server", "Another version"},
		{RecoverPosition, func(m *machines) { m.stop(1, -1) }, actions.LevelYes, "galera_recovery; or if that does not exist: mariadbd --user=mysql --wsrep-recover --disable-log-error", "no data is changed"},
		{
			CopyData, func(m *machines) { m.stop(1, 990) }, actions.LevelNode,
			"cp -a --reflink=auto /var/lib/mysql /var/lib/mysql.galeratop-20261123T120000Z", "use 20 GiB",
		},
		{
			ForceSST, func(m *machines) { m.stop(1, 1005) }, actions.LevelCluster,
			"mv -n -T /var/lib/mysql/grastate.dat /var/lib/mysql/grastate.dat.galeratop-20261123T120000Z; " +
				"rm -f -- /var/lib/mysql/gvwstate.dat /var/lib/mysql/galera.cache; systemctl start mariadb",
			"saved for galeratop salvage",
		},
		{
			ForceSSTWithCopy, func(m *machines) { m.stop(1, 990); m.losers = []string{"db1"} }, actions.LevelCluster,
			"cp -a --reflink=auto /var/lib/mysql /var/lib/mysql.galeratop-20261123T120000Z; mv -n -T /var/lib/mysql/grastate.dat " +
				"/var/lib/mysql/grastate.dat.galeratop-20261123T120000Z; " +
				"rm -f -- /var/lib/mysql/gvwstate.dat /var/lib/mysql/galera.cache; systemctl start mariadb",
			"saved for galeratop salvage",
		},
		{
			ForceSST, func(m *machines) { m.stop(1, 990); m.state(1).Grastate.Value = nil }, actions.LevelCluster,
			"rm -f -- /var/lib/mysql/grastate.dat; " +
				"rm -f -- /var/lib/mysql/gvwstate.dat /var/lib/mysql/galera.cache; systemctl start mariadb",
			"may have data that the cluster lacks",
		},
		{
			ForceSSTAnew, func(m *machines) { m.stop(1, 990); m.state(1).Grastate.Value = nil }, actions.LevelCluster,
			"rm -f -- /var/lib/mysql/grastate.dat; rm -f -- /var/lib/mysql/gvwstate.dat /var/lib/mysql/galera.cache; rm -f -- /var/lib/mysql/ibdata1 /var/lib/mysql/ib_logfile0 " +
				"/var/lib/mysql/ib_logfile1 /var/lib/mysql/undo001 /var/lib/mysql/undo002 /var/lib/mysql/undo003 " +
				"/var/lib/mysql/aria_log_control; systemctl start mariadb", "unreadable for good",
		},
		{
			ClearLeftovers, func(m *machines) { m.stop(1, 990); m.state(1).Leftovers.Value = []string{"sst_in_progress", ".sst"} }, actions.LevelNode,
			"rm -- /var/lib/mysql/sst_in_progress", "SST was not finished",
		},
		{
			MarkSafe, func(m *machines) { *m = *allDown(); m.grastate(1).SafeToBootstrap = false }, actions.LevelCluster,
			"sed -i -e 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat", "no longer refused",
		},
		{
			MarkAndBootstrap, func(m *machines) { *m = *allDown(); m.grastate(1).SafeToBootstrap = false }, actions.LevelCluster,
			"sed -i -e 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat; galera_new_cluster", "db1 becomes Primary alone",
		},
		{
			Bootstrap, func(m *machines) { *m = *allDown() }, actions.LevelCluster, "galera_new_cluster",
			"db1 becomes Primary alone at seqno 1007",
		},
	} {
		m := newMachines()
		m.copied = true
		c.change(m)
		p := m.plan(actions.Session{}, c.id)
		var lines []string
		for _, s := range p.Steps {
			lines = append(lines, s.Text)
		}
		runs, effects := strings.Join(lines, "; "), strings.Join(p.Effects(), "; ")
		word := map[actions.Level]string{actions.LevelYes: "db1", actions.LevelNode: "db1", actions.LevelCluster: "shop"}[c.level]
		if p.Refusal() != "" || runs != c.runs || p.Level != c.level || p.Word != word || !contains(effects, c.effect) || p.Verify == "" {
			t.Errorf("%s: refused %q, level %d, word %q\nruns %s\neffects %s", c.id, p.Refusal(), p.Level, p.Word, runs, effects)
		}
	}
}

func TestTheBootstrapAfterAMarkSurvivesANewSnapshot(t *testing.T) {
	m := allDown()
	m.grastate(1).SafeToBootstrap = false
	p := m.plan(actions.Session{}, MarkAndBootstrap)
	subject := p.Subject.(*hostSubject)
	subject.addReadings(asMarked(*subject.Reading(subject.order.Node)))
	if rest := replan(m.Snapshot, actions.Session{}, p, 1); rest.Refusal() != "" || m.grastate(1).SafeToBootstrap {
		t.Errorf("refused: %q; the shared reading is marked: %t", rest.Refusal(), m.grastate(1).SafeToBootstrap)
	}
}

func TestAReadingIsReadAgainBeforeItIsReliedOn(t *testing.T) {
	m := newMachines()
	m.stop(1, 990)
	m.readings[0].At = actiontest.Noon.Add(-3 * time.Minute)
	if got := m.plan(actions.Session{}, Start).RefusalCode(); got != "reading-stale" {
		t.Error(got)
	}
	m.readings = append(m.readings, &inventory.Reading{Node: "db1", At: actiontest.Noon, Flavour: model.FlavourMariaDB, State: m.state(1), Service: m.readings[0].Service})
	if got := m.plan(actions.Session{}, Start).Refusal(); got != "" {
		t.Error(got)
	}
}

func TestAForcedSSTRemovesTheGcacheThatTheOptionFilesName(t *testing.T) {
	m := newMachines()
	down(m)
	m.copied = true
	written := "--wsrep-provider-options=" + strings.Repeat("pc.weight=1;", 1000) + "gcache.dir=/ssd/galera\n"
	maps.Copy(m.state(1).Options.Value.Values, host.ParseOptions(written))
	if p := m.plan(actions.Session{}, ForceSST); p.Refusal() != "" || !strings.HasSuffix(p.Steps[1].Text, " /ssd/galera/galera.cache") {
		t.Errorf("refused %q, steps %+v", p.Refusal(), p.Steps)
	}
}
