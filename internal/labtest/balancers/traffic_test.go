package balancers

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

// clustercheck starts a check that passes a node in state 4, and returns the options with which HAProxy asks it.
func clustercheck(t *testing.T, n *cluster.Node) string {
	t.Helper()
	db, err := sql.Open("mysql", "monitor:monitor@tcp("+n.Address+")/")
	actiontest.Must(t, err)
	db.SetMaxIdleConns(0)
	check := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var name, state string
		if db.QueryRowContext(r.Context(), "SHOW GLOBAL STATUS LIKE 'wsrep_local_state'").Scan(&name, &state) != nil ||
			state != "4" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(func() { check.Close(); _ = db.Close() })
	host, port, _ := net.SplitHostPort(check.Listener.Addr().String())
	return fmt.Sprintf("addr %s port %s", host, port)
}

// rollLab restarts all nodes as `galeratop rolling` does. more is added to config.toml.
func rollLab(t *testing.T, c *cluster.Cluster, more string) {
	t.Helper()
	in, hands := io.Pipe()
	defer func() { _ = in.Close(); _ = hands.Close() }()
	out := &program.Typist{Answers: []string{"shop", "q"}, Input: hands}
	a := cli.New(cli.Setup{In: in, Out: out, Err: io.Discard})
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	o := cli.RollingOptions{Drain: 5 * time.Second, Settle: 3 * time.Second}
	if err := a.Roll(ctx, labtest.Target(t, a, c, more), labtest.Hosts(c), o, actiontest.TempAudit(t)); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestBehindHAProxyARollingRestartFailsNoTransaction(t *testing.T) {
	tier.Gate(t, tier.Heavy)
	c := labtest.RoomyCluster(t)
	labtest.PrepareSysbench(t, c)
	roll := func(t *testing.T, f *labtest.Front, more string) {
		t.Helper()
		load := labtest.StartTransactions(t, f.Binds...)
		rollLab(t, c, more)
		load.AwaitMore(t)
		load.Stop()
		t.Logf("transactions: %v", load.Results())
		if len(load.Results()) != 1 {
			t.Error("some have failed; 1213 is a conflict between two writers")
		}
	}
	t.Run("through the balancers, which check only the port", func(t *testing.T) {
		f := labtest.StartFront(t, c, nil)
		f.Proxies[1].Do("set server galera/db3 state maint")
		roll(t, f, f.TOML())
		if held := f.Held(); held != "lb2/db3" {
			t.Errorf("out afterwards: %q", held)
		}
	})
	t.Run("past balancers that are not configured and ask clustercheck", func(t *testing.T) {
		roll(t, labtest.StartFront(t, c, func(n *cluster.Node) string { return clustercheck(t, n) }, "option httpchk",
			"timeout check 5s"), "")
	})
	labtest.Checksums(t, c, "sbtest.sbtest1")
}
