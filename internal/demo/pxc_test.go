package demo

import (
	"bytes"
	"context"
	"net"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

// tapped keeps what a client sends.
type tapped struct {
	net.Conn
	sent *bytes.Buffer
}

func (c tapped) Write(p []byte) (int, error) {
	c.sent.Write(p)
	return c.Conn.Write(p)
}

func openTapped(t *testing.T, c *cluster, sent *bytes.Buffer) *db.Session {
	t.Helper()
	cfg, err := mysql.ParseDSN(c.DSN(0))
	if err != nil {
		t.Fatal(err)
	}
	cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return tapped{conn, sent}, err
	}
	s, err := db.Open(t.Context(), cfg)
	if err != nil {
		t.Fatalf("want a session: %v", err)
	}
	t.Cleanup(s.Close)
	return s
}

func TestASessionSendsPXC57NothingThatCanCrashIt(t *testing.T) {
	const prepare = "\x16"
	for release, want := range map[model.Release]bool{50718: false, 80042: true} {
		c := start(t, Options{Flavour: group.PXC, Release: release, Seed: 1})
		c.act(Action{Do: Deadlock, Node: "db1", Value: 16})
		c.Advance(10 * time.Second)
		var sent bytes.Buffer
		s := openTapped(t, c, &sent)
		sample := model.Sample{Server: s.Server}
		for _, st := range []*db.Statement{db.Status, db.Status, db.Deadlocks} {
			if err := s.AskAll(t.Context(), st, &sample, 100); err != nil {
				t.Fatalf("%s on %s: %v", st.Name, release, err)
			}
		}
		for _, hazard := range []string{prepare + "SHOW GLOBAL STATUS", "SHOW ENGINE INNODB STATUS"} {
			if got := bytes.Contains(sent.Bytes(), []byte(hazard)); got != want {
				t.Errorf("%s was sent %q: %t, want %t", release, hazard, got, want)
			}
		}
	}
}

func TestASessionOpensOnPXC57ThatIsNotReady(t *testing.T) {
	c := start(t, Options{Flavour: group.PXC, Release: 50718, Seed: 1})
	client := c.conn(0)
	client.do("SET GLOBAL wsrep_reject_queries = ALL")
	if _, err := client.ExecContext(t.Context(), "SELECT CONNECTION_ID()"); !db.IsServerError(err, 1047) {
		t.Errorf("a SELECT without tables got %v, want error 1047", err)
	}
	var sample model.Sample
	if err := openTapped(t, c, new(bytes.Buffer)).AskStatus(t.Context(), &sample, 0); err != nil {
		t.Fatal(err)
	}
	if s := sample.Status; !s.LastCommitted.Known || s.FCRequested != model.Unknown {
		t.Errorf("want a seqno, and what 5.7 lacks unknown: %+v", s)
	}
}
