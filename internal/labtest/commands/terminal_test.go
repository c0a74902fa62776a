//go:build linux

package commands

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestOnARealCluster(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	seed := c.Addresses()[0]
	t.Run("one seed shows all nodes", func(t *testing.T) {
		x := program.InTerminal(t, "-u", "mon", "-pmon", seed)
		x.Shows("3 of 3 nodes Synced, Primary")
		for _, n := range c.Nodes() {
			x.Shows(n.Name)
		}
		_, _ = x.Screen.WriteString("q")
		x.WaitExit()
	})
	t.Run("a lost terminal ends it with no connection left", func(t *testing.T) {
		x := program.InTerminal(t, "-u", "mon", "-pmon", seed)
		x.Shows("3 of 3 nodes Synced, Primary")
		_ = x.Screen.Close()
		x.WaitExit()
		for _, n := range c.Nodes() {
			x.Wait("to leave "+n.Name, func() bool {
				var left int
				err := n.DB().QueryRowContext(t.Context(),
					"SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'mon'").Scan(&left)
				return err == nil && left == 0
			})
		}
	})
	t.Run("a wrong password is one line, before any screen", func(t *testing.T) {
		x := program.InTerminal(t, "-u", "mon", "-pwrong", seed)
		if code := x.WaitExit(); code != program.ExitUnknown {
			t.Errorf("exit %d", code)
		}
		x.Shows("Access denied for user 'mon'")
		if strings.Contains(x.Text(), "\x1b[?1049h") {
			t.Errorf("flashed a screen: %q", x.Text())
		}
	})
	t.Run("check knows a healthy cluster from one without quorum", func(t *testing.T) {
		if got := labtest.Command(t, "check", "-u", "mon", "-pmon", seed); got.Code != 0 ||
			!strings.Contains(got.Out, "3 of 3 nodes Synced") {
			t.Errorf("%+v", got)
		}
		c.Node(2).Crash()
		c.Node(3).Crash()
		ctx := t.Context()
		if err := c.Node(1).WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"); err != nil {
			t.Fatal(err)
		}
		if got := labtest.Command(t, "check", "--format", "nagios", "-u", "mon", "-pmon", seed); got.Code != 2 ||
			!strings.HasPrefix(got.Out, "GALERA CRITICAL") {
			t.Errorf("%+v", got)
		}
	})
	t.Run("a cluster that is down altogether is watched until it returns", func(t *testing.T) {
		c.Node(1).Crash()
		x := program.InTerminal(t, append([]string{"-u", "mon", "-pmon"}, c.Addresses()...)...)
		x.Shows("3 nodes seem to be down")
		if err := c.Bootstrap(t.Context()); err != nil {
			t.Fatal(err)
		}
		x.Shows("3 of 3 nodes Synced")
		_, _ = x.Screen.WriteString("q")
		x.WaitExit()
	})
}

func TestAServerWithoutGaleraHasAConsoleAndNoRecovery(t *testing.T) {
	tier.Nightly(t)
	n, err := cluster.Start(t, 1).Plain(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	x := program.InTerminal(t, "recover", "-u", "mon", "-pmon", n.Address)
	if code := x.WaitExit(); code != program.ExitUnknown || !strings.Contains(x.Text(), "is not a Galera node") {
		t.Errorf("exit %d: %q", code, x.Text())
	}
	if got := labtest.Command(t, "check", "-u", "mon", "--password=mon", n.Address); got.Code != program.ExitOK ||
		!strings.Contains(got.Out, "runs alone: MariaDB 10.11") {
		t.Errorf("exit %d: %s%s", got.Code, got.Out, got.Err)
	}
	x = program.InTerminal(t, "-u", "mon", "-pmon", n.Address)
	x.Shows("Running for 1s")
	_, _ = x.Screen.WriteString("q")
	if code := x.WaitExit(); code != program.ExitOK {
		t.Errorf("exit %d", code)
	}
}

func TestTLSMeansWhatItMeansToTheMysqlClient(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 1, cluster.WithTLS())
	seed := c.Addresses()[0]
	for _, mode := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"--ssl-mode", "REQUIRED"}, 0, "1 of 1 node Synced"},
		{[]string{"--ssl-mode", "VERIFY_IDENTITY", "--ssl-ca", c.CA()}, 0, "1 of 1 node Synced"},
		{[]string{"--ssl-ca", c.CA()}, 0, "1 of 1 node Synced"},
		{[]string{"--ssl-mode", "DISABLED"}, 0, "1 of 1 node Synced"},
		{[]string{"--ssl-mode", "VERIFY_CA"}, 3, "requires ssl-ca"},
		{[]string{"--ssl-ca", "/nonexistent/ca.pem"}, 3, "/nonexistent/ca.pem"},
	} {
		got := labtest.Command(t, append([]string{"check", "-u", "mon", "-pmon", seed}, mode.args...)...)
		if got.Code != mode.code || !strings.Contains(got.Out+got.Err, mode.says) {
			t.Errorf("%v: %+v", mode.args, got)
		}
	}
}
