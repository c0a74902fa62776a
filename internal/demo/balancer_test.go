package demo_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

// balanced is a cluster on a manual clock, read through the real client of its first balancer.
type balanced struct {
	*demo.Cluster
	t  *testing.T
	lb balancer.Client
}

func withBalancer(t *testing.T, o demo.Options, do func(*balanced)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		o.Portless, o.Speed, o.Threads, o.Balancers = true, demo.Manual, 12, 1
		c, err := demo.Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		do(&balanced{c, t, c.Balancers()[0]})
	})
}

func (b *balanced) pool() []model.Backend {
	b.t.Helper()
	reading, err := b.lb.Read(b.t.Context())
	if err != nil {
		b.t.Fatal(err)
	}
	return (&model.Balancer{Backends: reading.Backends}).Pools()[0]
}

// after lets time pass, and compares the state and the connections of each server for writes.
func (b *balanced) after(d time.Duration, want string) {
	b.t.Helper()
	b.Advance(d)
	var got []string
	for _, s := range b.pool() {
		got = append(got, fmt.Sprintf("%s %d", s.State, s.Connections.V))
	}
	if strings.Join(got, ", ") != want {
		b.t.Fatalf("at %v: %q, want %q", b.Now(), got, want)
	}
}

func (b *balanced) apply(change balancer.Change, server int) {
	b.t.Helper()
	if err := b.lb.Apply(b.t.Context(), change, b.pool()[server:server+1]); err != nil {
		b.t.Fatal(err)
	}
}

func (b *balanced) happens(a demo.Action) {
	b.t.Helper()
	if err := b.Do(a); err != nil {
		b.t.Fatal(err)
	}
}

func TestTheClientsOfADrainedNodeLeaveAndComeBack(t *testing.T) {
	withBalancer(t, demo.Options{}, func(b *balanced) {
		b.apply(balancer.Drain, 1)
		b.after(0, "active 12, draining 12, active 12")
		b.after(10*time.Second, "active 12, draining 0, active 12")
		b.happens(demo.Action{Do: demo.Reload, Text: "lb1"})
		b.after(time.Second, "active 12, active 12, active 12")
	})
}

func TestPooledClientsStayOnTheBackupUntilTheyAreCut(t *testing.T) {
	withBalancer(t, demo.Options{Balancing: group.Balancing{OneWriter: true, Pooled: true}}, func(b *balanced) {
		b.after(0, "active 12, standby 0, standby 0")
		b.apply(balancer.Cut, 0)
		b.after(time.Second, "maintenance 0, active 12, standby 0")
		b.apply(balancer.Return, 0)
		b.after(5*time.Second, "active 12, standby 12, standby 0")
		b.apply(balancer.Cut, 1)
		b.after(0, "active 12, maintenance 0, standby 0")
	})
}

func TestHealthChecksFollowTheNodesAsClustercheckDoes(t *testing.T) {
	withBalancer(t, demo.Options{}, func(b *balanced) {
		b.happens(demo.Action{Do: demo.Desync, Node: "db3"})
		b.after(3*time.Second, "active 12, active 12, down 0")
	})
	withBalancer(t, demo.Options{Balancing: demo.OneBalancer()}, func(b *balanced) {
		b.happens(demo.Action{Do: demo.Partition, Nodes: []string{"db1"}})
		b.happens(demo.Action{Do: demo.Desync, Node: "db3"})
		b.happens(demo.Action{Do: demo.Set, Node: "db2", Text: "wsrep_reject_queries=ALL_KILL"})
		b.after(15*time.Second, "down 0, active 0, active 12")
		if s := b.pool()[0]; !strings.Contains(s.Why, "503") || s.Check != model.CheckScript || s.Address != b.Addresses()[0] {
			b.t.Errorf("the non-Primary node: %+v", s)
		}
		b.apply(balancer.Drain, 0)
		b.happens(demo.Action{Do: demo.Heal})
		b.after(0, "draining 0, active 0, active 12")
		b.apply(balancer.Return, 0)
		b.after(20*time.Second, "active 12, active 0, active 12")
	})
}

func TestTheScenarioOfTwoWritersHasTwoAndEndsByItself(t *testing.T) {
	withBalancer(t, demo.Options{Scenario: "two-writers"}, func(b *balanced) {
		b.Advance(30 * time.Second)
		if pool := b.pool(); pool[0].Connections.V == 0 || pool[1].Connections.V == 0 || pool[2].Connections.V > 0 || !b.Unserved() {
			b.t.Errorf("after the failback: %+v", pool)
		}
		if b.after(105*time.Second, "active 6, standby 0, standby 0"); b.Unserved() {
			b.t.Error("the conflicts go on")
		}
	})
}

func TestAMuteBalancerLetsItsReaderTimeOut(t *testing.T) {
	withBalancer(t, demo.Options{}, func(b *balanced) {
		b.happens(demo.Action{Do: demo.Mute, Text: "lb1"})
		ctx, cancel := context.WithTimeout(b.t.Context(), time.Second)
		defer cancel()
		if _, err := b.lb.Read(ctx); !errors.Is(err, context.DeadlineExceeded) {
			b.t.Errorf("got %v", err)
		}
		b.happens(demo.Action{Do: demo.Unmute, Text: "lb1"})
		b.after(0, "active 12, active 12, active 12")
	})
}
