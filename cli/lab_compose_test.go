package cli

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/preflight"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/testkit/lab/containers"
)

func TestInPodmanTheOfficialEntrypointIsRecoveredAndRolled(t *testing.T) {
	composed(t, containers.Official)
}

func TestInPodmanBitnamisEntrypointIsRecoveredAndRolled(t *testing.T) {
	composed(t, containers.Bitnami)
}

func composed(t *testing.T, maker containers.Maker) {
	t.Helper()
	l := inContainers(t, containers.StartComposed(t, maker))
	got := command(t, "rolling", "--config", l.config, "--dry-run", "shop")
	if got.code != exitRefused || strings.Contains(got.out, "kubectl") {
		t.Errorf("the founder would bootstrap at its next start: %+v", got)
	}

	stop := l.load()
	time.Sleep(2 * time.Second)
	acknowledged := stop()
	l.rows() // all are at one position, so the founder may be the first again
	l.Run("kill", "db1", "db2", "db3")
	l.Run("start", "db1", "db2", "db3") // as the runtime does when the power is back
	time.Sleep(10 * time.Second)
	l.recover(&person{again: 10})
	l.hasAll(acknowledged)
	l.noHelperIsLeft()

	l.Run("stop", "-t", "120", "db1")
	l.Compose(l.Nodes[0], maker, false)
	if v := l.preflight("db1"); v.Kind != preflight.JoinIST {
		t.Errorf("its peers are known by names of their network only: %+v", v)
	}
	l.Run("start", "db1")
	l.AwaitWhole()
	l.exec(0, "DELETE FROM acks.writes")
	stop = l.load()
	l.lead(&person{words: []string{"shop"}, again: 3}, func(ctx context.Context, a *app, t *config.Target, audit *actions.Audit) error {
		return a.rollTarget(ctx, t, hostsOf(t), rollingOptions{drain: time.Second, settle: time.Second}, audit)
	})
	l.hasAll(stop())
	if got := command(t, "logs", "--config", l.config, "shop"); !strings.Contains(got.out, "Synced") {
		t.Errorf("%+v", got)
	}
	l.noHelperIsLeft()
}

func (l *containerLab) noHelperIsLeft() {
	l.t.Helper()
	var names []string
	for limit := time.Now().Add(20 * time.Second); time.Now().Before(limit); time.Sleep(time.Second) {
		names = slices.Sorted(strings.FieldsSeq(l.Run("ps", "--all", "--format={{.Names}}")))
		if len(names) == len(l.Nodes) {
			return
		}
	}
	l.t.Errorf("these containers are there: %q", names)
}
