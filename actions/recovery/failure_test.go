package recovery

import (
	"fmt"
	"testing"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

func TestAServerThatDoesNotStartIsNotJustStartedAgain(t *testing.T) {
	for _, c := range []struct {
		cause  transport.Cause
		begins string
		words  []string
	}{
		{model.CauseOwner, asksMended, []string{"it says why", "chown -R mysql: /var/lib/mysql"}},
		{model.CausePort, asksMended, []string{"ss -ltnp"}},
		{model.CauseAlone, "stopped act start db3: IST", []string{"it says why"}},
		{"", asksMended, []string{"it says why", quoted(waySST)}},
		{model.CauseCorrupt, "stopped ask", []string{"it says why"}},
	} {
		w := oneStopped()
		w.read(3, 900).State.Failed.Value = host.Failure{At: "2026-11-23 11:59:00", Text: "it says why", Cause: c.cause}
		expect(t, string(c.cause), w.next(), c.begins, c.words...)
	}
}

func TestANodeThatCannotRecoverItsPositionIsNotDead(t *testing.T) {
	w := allCrashed()
	r := w.read(2, -1)
	r.StartFailure = &host.Failure{Text: "it says why", Cause: model.CauseOwner}
	expect(t, "all crashed", w.next(), "full-crash refused words db2 is dead: cannot-start (db2)", "it says why",
		"chown", checkAgain)
}

func TestAServerThatCannotStartDoesNotBlockOthers(t *testing.T) {
	w := oneStopped()
	w.gone(2)
	w.view(1)
	w.read(3, 900)
	w.read(2, 900).StartFailure = &host.Failure{Text: "it says why", Cause: model.CauseOwner}
	expect(t, "the other", w.next(), "stopped act start db3")
}

func TestAnUnexplainedStartFailureOffersSST(t *testing.T) {
	w := oneStopped()
	r := w.read(3, 900)
	r.StartFailure = &host.Failure{Text: "it says why"}
	expect(t, "hindered", w.next(), "stopped refused way: cannot-start (db3)", "it says why", quoted(waySST))
	w.Choices.Way = map[string]string{"db3:3306": waySST}
	expect(t, "replaced", w.next(), "apart act force-sst-copy db3")
	declinesCopy(w)
	expect(t, "without a copy", w.next(), "apart act force-sst-anew db3", "it says why")
}

func TestANodeWithAnotherClusterNameIsNotStarted(t *testing.T) {
	w := oneStopped()
	w.node(1).Sample.Server.ClusterName = "shop"
	r := w.read(3, 900)
	r.State.Options.Value.Values["wsrep_cluster_name"] = "shpo"
	expect(t, "misspelled", w.next(), "held-up refused: wrong-cluster-name (db3)", "shpo", "Correct wsrep_cluster_name")
}

func TestOnlyAHostThatIsNotReachedMayBeLost(t *testing.T) {
	for kind, want := range map[transport.Kind]string{
		transport.Unreachable: "declare-lost", transport.Denied: "no-access", transport.Failed: "command-failed",
	} {
		w := allCrashed()
		w.read(2, -1).Err = fmt.Errorf("no position: %w", &transport.Error{Kind: kind, Begun: kind == transport.Failed})
		if m := w.next(); m.Code != want {
			t.Errorf("%s: %s", kind, m.Code)
		}
	}
}

func TestAnotherClustersServerIsNotRenamed(t *testing.T) {
	estrange := func(r *inventory.Reading) {
		r.State.Options.Value.Values["wsrep_cluster_name"], r.State.Grastate.Value.UUID = "crm", foreign
	}
	w := oneStopped()
	estrange(w.read(3, 900))
	expect(t, "beside a cluster", w.next(), "two-clusters refused: other-cluster (db3)", "crm")
	world := newWorld(w.Evidence)
	if c := world.mayStart(world.find("db3:3306"), service.ForceSST); c.Code != "other-cluster" {
		t.Errorf("a forced SST: %s: %s", c.Code, c.Evidence)
	}

	w = allCrashed()
	estrange(w.read(1, 5000))
	expect(t, "after a crash", w.next(), "two-clusters refused: other-cluster (db1)", "crm")
	estrange(w.running(1))
	expect(t, "it is not stopped", w.next(), "two-clusters refused: other-cluster (db1)", "crm")
}
