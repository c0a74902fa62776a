package exporter

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/demo"
)

// TestIncidentsOfTheSimulator runs a collector that is asked for no slow subject: the metrics must need none.
func TestIncidentsOfTheSimulator(t *testing.T) {
	for scenario, want := range map[string]scraped{
		"split-brain": {
			`verdict{level="critical"}`: 1, "split_brain": 1, "data_diverged": 1, "primary_components": 2, `node_component{node="db3"}`: 2,
			`findings{rule="split-brain",level="critical"}`: 1,
		},
		"accidental-bootstrap": {"split_brain": 1},
		"quorum-lost":          {"primary_components": 0, "components": 3, "split_brain": 0, `node_state{node="db1",state="non_primary"}`: 1},
		"flow-control":         {`node_flow_control_sender{node="db3"}`: 1, `node_flow_control_sender{node="db1"}`: 0},
		"crashed-node":         {"crashes_survived": 0, `node_up{node="db2",role="member"}`: 0},
		"broken-link": {
			`replica_running{node="db2",source="old-master"}`: 0, `findings{rule="link-broken",level="critical",node="db2"}`: 1,
		},
		"two-writers": {`findings{rule="two-writers",level="warning"}`: 1},
		"evicted":     {`node_state{node="db3",state="inconsistent"}`: 1},
	} {
		t.Run(scenario, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { watchUntil(t, scenario, want) })
		})
	}
}

// watchUntil ends when one snapshot has all the wanted values.
func watchUntil(t *testing.T, scenario string, want scraped) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	sim, err := demo.Start(ctx, demo.Options{Scenario: scenario, Threads: 4, Seed: 1, Portless: true})
	if err != nil {
		t.Fatal(err)
	}
	col := collector.New(collector.Options{
		Cluster: "shop", Seeds: sim.Addresses(), Interval: time.Second, Driver: sim.Driver, Balancers: sim.Balancers(),
		Resolve: demo.NoSuchHost,
	})
	var running sync.WaitGroup
	running.Go(func() { col.Run(ctx) })
	defer func() {
		stop()
		running.Wait()
		_ = sim.Close()
	}()
	var got scraped
	for range 120 {
		got = scrape(t, <-col.Snapshots(), time.Now())
		if got.includes(want) {
			return
		}
	}
	got.has(t, want)
}

func (s scraped) includes(want scraped) bool {
	for series, value := range want {
		if got, there := s[series]; !there || got != value {
			return false
		}
	}
	return true
}
