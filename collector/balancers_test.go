package collector

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
)

// fakeBalancer has fixed backends, and hangs when told to.
type fakeBalancer struct {
	balancer.Client
	settings     balancer.Settings
	backends     []model.Backend
	hung, closed atomic.Bool
}

func (f *fakeBalancer) Settings() *balancer.Settings { return &f.settings }
func (f *fakeBalancer) Close()                       { f.closed.Store(true) }

func (f *fakeBalancer) Read(ctx context.Context) (balancer.Reading, error) {
	if f.hung.Load() {
		<-ctx.Done()
		return balancer.Reading{}, ctx.Err()
	}
	return balancer.Reading{Backends: slices.Clone(f.backends)}, nil
}

// watchBehind runs a collector of two stopped nodes, and returns a function that lets time pass and returns the snapshot then.
func watchBehind(t *testing.T, balancers ...balancer.Client) (after func(time.Duration) *model.Snapshot, stop func()) {
	t.Helper()
	c := New(Options{
		Expected: []string{"db1.shop:3306", "10.0.0.12:3306"}, Balancers: balancers,
		Driver: func(address string) (*mysql.Config, error) {
			config := mysql.NewConfig()
			config.Net, config.Addr = "tcp", address
			config.DialFunc = func(context.Context, string, string) (net.Conn, error) { return nil, syscall.ECONNREFUSED }
			return config, nil
		},
		Resolve: func(_ context.Context, _, host string) ([]netip.Addr, error) {
			ip, err := netip.ParseAddr(map[string]string{"db1.shop": "10.0.0.11", "db2.shop": "10.0.0.12"}[host])
			return []netip.Addr{ip}, err
		},
	})
	ctx, cancel := context.WithCancel(t.Context())
	go c.Run(ctx)
	after = func(d time.Duration) *model.Snapshot {
		time.Sleep(d)
		synctest.Wait()
		return c.latest.Load()
	}
	return after, func() { cancel(); synctest.Wait() }
}

func TestAHungBalancerDelaysNothingElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := []model.Backend{{Pool: "galera", Name: "a", Address: "10.0.0.11:3306"}}
		hanging, other := &fakeBalancer{backends: pool}, &fakeBalancer{backends: pool}
		after, stop := watchBehind(t, hanging, other)
		after(3500 * time.Millisecond)
		hanging.hung.Store(true)
		for _, want := range []model.Link{model.LinkStale, model.LinkDown} {
			s := after(4 * time.Second)
			if b := s.Balancers[0]; b.Link != want || len(b.Backends) != 1 {
				t.Errorf("want %s with its last reading: %+v", want, b)
			}
			if !s.Balancers[1].Up() || time.Since(s.Balancers[1].Asked) > 2*time.Second || time.Since(s.At) > time.Second {
				t.Errorf("the other is behind: %+v", s.Balancers[1])
			}
		}
		hanging.hung.Store(false)
		if b := after(10 * time.Second).Balancers[0]; !b.Up() || b.Failure != nil {
			t.Errorf("it is not back: %+v", b)
		}
		stop()
		if !hanging.closed.Load() {
			t.Error("it was not closed")
		}
	})
}

func TestOnlyAnAddressProvesThatAPoolLeadsToTheCluster(t *testing.T) {
	const db1, db2 = "db1.shop:3306", "10.0.0.12:3306"
	rabbit, bare := model.Backend{Pool: "rabbit", Name: "db1", Address: "10.0.0.11:5672"}, model.Backend{Pool: "galera", Name: "db1"}
	in := func(name, address string) model.Backend {
		return model.Backend{Pool: "galera", Name: name, Address: address}
	}
	for name, c := range map[string]struct {
		backends []model.Backend
		writes   []string
		want     []string // addresses of the nodes; nil if it must count as unreadable
	}{
		"resolved either way":     {[]model.Backend{rabbit, in("a", "10.0.0.11:3306"), in("b", "db2.shop:3306")}, nil, []string{db1, db2}},
		"an outdated address":     {[]model.Backend{in("db1", "10.0.0.99:3306"), in("b", db2)}, nil, []string{"", db2}},
		"only other services":     {[]model.Backend{rabbit}, nil, nil},
		"no addresses":            {[]model.Backend{bare}, nil, nil},
		"no addresses, but named": {[]model.Backend{bare}, []string{"galera"}, []string{db1}},
		"a mistyped pool":         {[]model.Backend{in("b", db2)}, []string{"galera", "galrea"}, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			after, stop := watchBehind(t, &fakeBalancer{backends: c.backends, settings: balancer.Settings{Writes: c.writes}})
			defer stop()
			s := after(10 * time.Second)
			var got []string
			for _, b := range s.Balancers[0].Backends {
				address := ""
				if n := s.Node(b.Node); n != nil {
					address = n.Address
				}
				got = append(got, address)
			}
			if !slices.Equal(got, c.want) || (s.Balancers[0].Link == model.LinkDown) != (c.want == nil) {
				t.Errorf("%s: %q, %+v", name, got, s.Balancers[0])
			}
		})
	}
}

func TestAPoolOfEqualsBesideOneWithBackupsIsForReadsUnlessItIsNamed(t *testing.T) {
	backends := []model.Backend{
		{Pool: "one", Role: model.PoolWrites, Address: "10.0.0.11:3306", Backup: true},
		{Pool: "all", Role: model.PoolWrites, Address: "10.0.0.11:3306"},
	}
	for want, writes := range map[model.PoolRole][]string{model.PoolReads: nil, model.PoolWrites: {"one", "all"}} {
		synctest.Test(t, func(t *testing.T) {
			settings := balancer.Settings{Kind: model.BalancerHAProxy, Writes: writes}
			after, stop := watchBehind(t, &fakeBalancer{backends: backends, settings: settings})
			defer stop()
			if got := after(10 * time.Second).Balancers[0].Backends; got[0].Role != model.PoolWrites || got[1].Role != want {
				t.Errorf("with writes = %q: %+v", writes, got)
			}
		})
	}
}
