package managers

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/kube"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

func TestInKubernetesAColdCheckSaysWhyOneRestarts(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	// With no port in its options, a server that is restarted after a crash listens on none.
	k := kube.Start(t, kube.MariaDBOperator(), 3, cluster.WithOption("port", "3306"))
	node := k.Cluster.Node(3)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	want := func(rule string, state model.OutageState, cause string) {
		t.Helper()
		got := labtest.Command(t, "check", "--format", "json", "--kube", kube.Target)
		s, err := model.ReadSnapshot([]byte(got.Out))
		if err != nil {
			t.Fatalf("%v: %s", err, got.Err)
		}
		t.Log(s.Headline.Text)
		told := slices.ContainsFunc(s.Outages, func(o model.Outage) bool { return o.State == state && o.Cause == cause })
		if !told || s.Findings[0].Rule != rule || !s.DataSize.Known {
			t.Errorf("want %s, %s and %s; got %s, %+v and a size of %v", rule, state, cause, s.Findings[0].Rule, s.Outages, s.DataSize)
		}
	}
	kill := func(end kube.End) {
		t.Helper()
		k.Kill(2, end)
		// A member that dies while a view is installed can cost the others their Primary Component, which is not the
		// subject here. In a Primary Component the statement does nothing.
		must(k.Cluster.Node(1).WaitStatus(t.Context(), "wsrep_cluster_size", "2"))
		must(k.Cluster.Node(1).Exec(t.Context(), "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'"))
		must(k.Cluster.Node(1).WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	}

	kill(kube.End{ExitCode: 137, Reason: "Error"})
	node.SetOption("no_such_option", "1")
	k.Restart(2)
	testkit.Await(t, "the start fail", func() bool { return !node.Running() })
	kill(kube.End{ExitCode: 1, Reason: "Error"})
	want("silent", model.OutageFailed, model.CauseOptions)

	node.Unset("no_such_option")
	must(node.Wipe(t.Context()))
	before := len(node.Output())
	k.Restart(2)
	testkit.Await(t, "an SST", func() bool { return strings.Contains(node.Output()[before:], "-> JOINER") })
	kill(kube.End{ExitCode: 137, Reason: "Error", Probe: "startup"})
	want("silent", model.OutageFailed, model.CauseProbeSST)

	k.Restart(2)
	must(node.WaitSynced(t.Context()))
	want("pod-restarted", model.OutageRestarted, model.CauseProbeSST)

	kill(kube.End{ExitCode: 137, Reason: "OOMKilled"})
	want("silent", model.OutageEnded, model.CauseOOM)

	k.Delete(2)
	want("silent", model.OutageEnded, model.CausePodDeleted)
}
