package collector

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

// A login over a long distance takes longer than the first tick waits.
func TestAwaitHasTheAnswerOfASlowSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(context.Background(), demo.Options{Portless: true, Threads: 1})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = sim.Close() }()
		slow := func(address string) (*mysql.Config, error) {
			time.Sleep(settleWait + 50*time.Millisecond)
			return sim.Driver(address)
		}
		c := New(Options{Seeds: sim.Addresses()[:1], Interval: time.Second, Driver: slow, Resolve: demo.NoSuchHost})
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { defer close(ended); c.Run(ctx) }()
		if first := c.Await(ctx); !slices.ContainsFunc(first.Nodes, (*model.Node).Up) {
			t.Error("the first snapshot is from before the answer")
		}
		stop()
		<-ended
	})
}
