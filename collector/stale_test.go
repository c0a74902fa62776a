package collector

import (
	"bytes"
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/demo"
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

func TestALateProcessListStaysWithItsAgeAndTheNodeAnswers(t *testing.T) {
	for _, takes := range []time.Duration{1500 * time.Millisecond, 3 * time.Second, 8 * time.Second} {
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
			listed := false
			for s := range c.Snapshots() {
				n := s.Nodes[0]
				if n.Connecting() {
					continue
				}
				if !n.Up() || n.Age > 2*time.Second {
					t.Fatalf("with lists of %v, the node is %s, and its status %v old", takes, n.Link, n.Age)
				}
				list := n.Sample.Processes
				if list.Age == 0 || (listed && len(list.Rows) == 0) || s.Headline.Level == model.LevelOK {
					t.Errorf("with lists of %v: %d rows of age %v: %v", takes, len(list.Rows), list.Age, s.Headline)
				}
				listed = len(list.Rows) > 0
			}
			if !listed {
				t.Errorf("no list of %v has arrived", takes)
			}
		})
	}
}
