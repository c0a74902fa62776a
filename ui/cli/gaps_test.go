package cli

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// spoiler sits between a check and a simulated cluster, and spoils the statements or commands with a certain text.
type spoiler struct {
	sim       *demo.Cluster
	text, how string
	hit       atomic.Bool
}

func (s *spoiler) matches(request string) bool {
	matches := s.text != "" && strings.Contains(request, s.text)
	if matches {
		s.hit.Store(true)
	}
	return matches
}

type spoiledConn struct {
	net.Conn
	*spoiler
	answer bytes.Buffer
}

func (c *spoiledConn) Write(packet []byte) (int, error) {
	if !c.matches(string(packet)) {
		return c.Conn.Write(packet)
	}
	if code, answers := map[string]uint16{"denied": 1142, "failed": 1030}[c.how]; answers {
		c.answer.Write(binary.LittleEndian.AppendUint16([]byte{11, 0, 0, 1, 0xff}, code))
		c.answer.WriteString("#HY000no")
	}
	return len(packet), nil
}

func (c *spoiledConn) Read(into []byte) (int, error) {
	if c.answer.Len() > 0 {
		return c.answer.Read(into)
	}
	return c.Conn.Read(into)
}

func (s *spoiler) driver(address string) (*mysql.Config, error) {
	cfg, err := s.sim.Driver(address)
	if err != nil {
		return nil, err
	}
	dial := cfg.DialFunc
	cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &spoiledConn{Conn: conn, spoiler: s}, nil
	}
	return cfg, nil
}

func (s *spoiler) runOnHost(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
	switch {
	case !s.matches(strings.Join(argv, " ")):
		return s.sim.RunOnHost(ctx, name, argv, stdout, stderr)
	case s.how == "denied":
		_, err := io.WriteString(stderr, "sudo: a password is required\n")
		return 1, err
	case s.how == "failed":
		_, err := io.WriteString(stderr, "ssh: connect to host db1 port 22: No route to host\n")
		return 255, err
	}
	<-ctx.Done()
	return 0, ctx.Err()
}

// check returns the snapshot on which a one-shot command gives its verdict.
func (s *spoiler) check(t *testing.T) (last *model.Snapshot) {
	synctest.Test(t, func(t *testing.T) {
		s.sim = simulate(t, demo.Options{Scenario: "calm", Threads: 2, Seed: 1})
		hosts := demoHosts(s.sim)
		hosts.Transport.Through = s.runOnHost
		o := collector.Options{
			Seeds: s.sim.Addresses(), Interval: 500 * time.Millisecond, Driver: s.driver, Resolve: demo.NoSuchHost,
		}
		on := New(Setup{Env: program.NewEnv(t)}).sessions.newSession(&config.Target{}, hosts, o, readsAll)
		must(t, on.start(t.Context(), true))
		defer on.stop()
		last = on.Worst(t.Context(), on.first)
	})
	return last
}

// requestOf has a part of what each source of a calm cluster sends.
var requestOf = map[string]string{
	"host-limits": "stat -f", "ids": "AUTO_INCREMENT", "next-start": "--help", "server-limits": "'Open_files'",
	"account-limits": "mysql.user", "file-owners": "! -user", "time-zone": "CONVERT_TZ", "variables": "'open_files_limit'",
	"replication": "SLAVES STATUS", "members": "node_incoming_address FROM", "view": "= 'wsrep_cluster_members'",
	"transactions": "INNODB_TRX", "files": "transaction_registry", "clock": "AS CLOCK", "tallies": "'Open_tables'",
	"scheduled-events": "EVENT_SCHEMA", "grants": "SHOW GRANTS", "other-engines": "table_lock_waits",
	"managers": "defaults", "error-log": "date +%z", "host-usage": "/proc/meminfo",
	"binary-logs": "SHOW MASTER STATUS", "kept-copies": "readlink -f",
}

func TestNoSourceIsMissedInSilence(t *testing.T) {
	calm := new(spoiler).check(t)
	for _, r := range calm.Nodes[0].Found.Readings {
		if r.State != model.Complete {
			t.Errorf("undisturbed: %+v", r)
		}
		for _, how := range []string{"denied", "failed", "late"} {
			s := &spoiler{text: requestOf[r.Source], how: how}
			got := s.check(t)
			named := slices.ContainsFunc(got.NotSeen, func(u model.Unseen) bool { return u.Source == r.Source })
			if !s.hit.Load() || !named {
				t.Errorf("%s is %s (%t): not seen: %q", r.Source, how, s.hit.Load(), got.Gaps())
			}
		}
	}
}
