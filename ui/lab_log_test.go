package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	lab "github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/console"
)

func TestAConsoleThatComesLateShowsRealLogsAndWhatTheyTell(t *testing.T) {
	tier.Nightly(t)
	t.Parallel()
	c := lab.Start(t, 2)
	if err := c.Node(2).Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Second) // what was logged in the second of the console's start is not earlier
	h := service.Of(c)
	hosts := inventory.Hosts{Transport: h.Way, Custom: h.Own, DefaultsFile: h.DefaultsFile}
	opt := console.Options{Interval: 500 * time.Millisecond, Cluster: "lab", ReadOnly: true, FollowLog: hosts.FollowLog}
	s := onHosts(t, c.Addresses(), actiontest.LabUser("ops"), hosts, opt)
	s.Press("8").shows("log: db1: bootstrapped", "log: db2: shut down", "log: transfer db1 -> db2 sent")
	if text := s.text(); strings.Count(text, "db1 -> db2 begins") != 1 {
		t.Errorf("both nodes logged the transfer, and it is not one event:\n%s", text)
	}
	s.Press("L").shows("Shutdown complete").Press("m").shows("only marked lines")
	if err := c.Node(2).Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if !testkit.Eventually(func() bool { return strings.Count(s.text(), "Starting M") >= 2 }) {
		t.Fatalf("the second start was not followed:\n%s", s.text())
	}
}
