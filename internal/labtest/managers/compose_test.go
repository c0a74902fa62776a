package managers

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/containers"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

func TestInPodmanTheOfficialEntrypointIsRecoveredAndRolled(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.WithImages)
	composed(t, containers.Official)
}

func TestInPodmanBitnamisEntrypointIsRecoveredAndRolled(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.WithImages)
	composed(t, containers.Bitnami)
}

func composed(t *testing.T, maker containers.Maker) {
	t.Helper()
	l := inContainers(t, containers.StartComposed(t, maker))
	got := labtest.Command(t, "rolling", "--config", l.config, "--dry-run", "shop")
	if got.Code != program.ExitRefused || strings.Contains(got.Out, "kubectl") {
		t.Errorf("the founder would bootstrap at its next start: %+v", got)
	}

	stop := l.load()
	time.Sleep(2 * time.Second)
	acknowledged := stop()
	l.rows() // all are at one position, so the founder may be the first again
	l.Run("kill", "db1", "db2", "db3")
	l.Run("start", "db1", "db2", "db3") // as the runtime does when the power is back
	time.Sleep(10 * time.Second)
	l.recover(&labtest.Person{Again: 10})
	l.hasAll(acknowledged)
	l.noHelperIsLeft()

	l.Run("stop", "-t", "120", "db1")
	l.Compose(l.Nodes[0], maker, false)
	if v := l.preflight("db1"); v.Kind != preflight.JoinIST {
		t.Errorf("its peers are known by names of their network only: %+v", v)
	}
	l.Run("start", "db1")
	l.AwaitWhole()
	l.rollUnderLoad()
	if got := labtest.Command(t, "logs", "--config", l.config, "shop"); !strings.Contains(got.Out, "Synced") {
		t.Errorf("%+v", got)
	}
	l.noHelperIsLeft()
}

func (l *containerLab) noHelperIsLeft() {
	l.t.Helper()
	testkit.AwaitValue(l.t, "containers", len(l.Nodes), func() int {
		return len(strings.Fields(l.Run("ps", "--all", "--format={{.Names}}")))
	})
}

func (l *containerLab) rollUnderLoad() {
	l.t.Helper()
	l.exec(0, "DELETE FROM acks.writes")
	stop := l.load()
	operator := &labtest.Person{Words: []string{"shop"}, Again: 3}
	l.lead(operator, func(ctx context.Context, a *cli.App, t *config.Target, audit *actions.Audit) error {
		return a.Roll(ctx, t, cli.HostsOf(t), cli.RollingOptions{Drain: time.Second, Settle: time.Second}, audit)
	})
	l.hasAll(stop())
}

func TestInDockerAComposedClusterIsRolledAndRecovered(t *testing.T) {
	tier.OnRequest(t, tier.Heavy, tier.InDocker)
	l := inContainers(t, containers.StartByCompose(t))
	l.rollUnderLoad()
	rows := l.rows()
	l.Run("kill", "db1", "db2", "db3")
	l.recover(&labtest.Person{Again: 10})
	l.hasAll(rows)
	l.noHelperIsLeft()

	home := t.TempDir()
	labtest.CommandAt(t, home, nil, "check", "--config", l.config, "shop") // all three are remembered
	l.Run("stop", "-t", "120", "db3")
	l.Run("pause", "db2")
	labtest.CommandAt(t, home, nil, "check", "--config", l.config, "shop")
	l.Run("unpause", "db2")
	known, err := roster.File{Path: statefile.In(statefile.Dir(), statefile.Members)}.Read()
	if err != nil || len(known[0].Nodes) != 3 || known[0].Node("db2:3306") == known[0].Node("db3:3306") {
		t.Errorf("one is stopped, and one paused: %+v, %v", known, err)
	}

	// As after a clean-up of the engine's records.
	image := strings.Replace(l.Run("inspect", "--format={{.Image}}", "db1"), ":", "/", 1)
	must(t, os.Remove(l.Dir+"/docker/image/overlay2/imagedb/content/"+image))
	if r := l.inspect("db1"); r.State.OneWay == "" {
		t.Error("a container would be stopped for which no helper can be made")
	}
}

func TestInPodmanNodesWithAnAddressInTheirOptionsAreRestarted(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	l := startContainers(t)
	l.Nodes[2].IP = l.Address(1)
	for n, options := range map[*containers.Node][]string{l.Nodes[1]: nil, l.Nodes[2]: {"--network=host"}} {
		l.Run("stop", "-t", "120", n.Name)
		l.Create(n, options, "--wsrep-node-address="+n.IP, "--bind-address="+n.IP+",127.0.0.1",
			"--wsrep-provider-options=gcache.size=32M;gmcast.listen_addr=tcp://"+n.IP+":4567")
		l.Run("start", n.Name)
		l.Follow(n)
		l.Await(n, "wsrep_local_state_comment", "Synced")
	}
	l.rollUnderLoad()
}
