package collector

import (
	"bytes"
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/model"
)

// slowLists is a connection on which each process list takes so long, and longer while the server hangs.
type slowLists struct {
	net.Conn
	takes      time.Duration
	hangsUntil time.Time
}

func (c slowLists) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte("PROCESSLIST")) {
		time.Sleep(max(c.takes, time.Until(c.hangsUntil)))
	}
	return c.Conn.Write(p)
}

func TestANodeIsStaleOnlyWhileItIsSilent(t *testing.T) {
	for takes, want := range map[time.Duration]bool{1500 * time.Millisecond: false, 3 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			driver, address := simulated(t, model.FlavourMariaDB)
			hangsUntil := time.Now().Add(pollTimeout + time.Second)
			slow := func(address string) (*mysql.Config, error) {
				cfg, err := driver(address)
				dial := cfg.DialFunc
				cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
					c, err := dial(ctx, network, address)
					return slowLists{c, takes, hangsUntil}, err
				}
				return cfg, err
			}
			c := New(Options{Seeds: []string{address}, Driver: slow, Resolve: demo.NoSuchHost})
			ctx, stop := context.WithTimeout(t.Context(), 30*time.Second)
			defer stop()
			go c.Run(ctx)
			seen := map[model.Link]bool{}
			for s := range c.Snapshots() {
				seen[s.Nodes[0].Link] = true
			}
			if !seen[model.LinkUp] || seen[model.LinkStale] != want {
				t.Errorf("with lists of %v: %v", takes, seen)
			}
		})
	}
}
