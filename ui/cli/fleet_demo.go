package cli

import (
	"context"
	"maps"
	"slices"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/fleet"
)

const fleetScenario = "fleet"

// demoFleet has the scenario of each cluster.
var demoFleet = map[string]string{"shop-prod": "split-brain", "shop-staging": "calm", "billing": "flow-control", "search": "runaway"}

func watchDemoFleet(
	ctx context.Context, std *streams, sessions sessionBuilder, o demo.Options, look *config.Target,
) error {
	names := slices.Sorted(maps.Keys(demoFleet))
	clusters := make([]*fleet.Cluster, len(names))
	for i, name := range names {
		o, t := o, *look
		o.Scenario, o.Seed = demoFleet[name], uint64(i)
		t.Cluster, t.Production = name, name == "shop-prod"
		connect := func(ctx context.Context, _ bool) (*fleet.Source, error) {
			return demoSource(ctx, std, sessions, o, &t, names)
		}
		clusters[i] = &fleet.Cluster{Name: name, Connect: connect}
	}
	return showFleet(ctx, std, clusters, look, fleetScenario)
}

func demoSource(
	ctx context.Context, std *streams, sessions sessionBuilder, o demo.Options, t *config.Target, names []string,
) (*fleet.Source, error) {
	sim, err := demo.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	col, setup, stop, err := collectDemo(ctx, sessions, o.Scenario, sim, t)
	if err != nil {
		_ = sim.Close()
		return nil, err
	}
	return &fleet.Source{
		Feed: col, Refresh: t.Refresh, Judge: listed(t, nil), Stop: func() { stop(); _ = sim.Close() },
		Console: func(ctx context.Context, v *fleet.Visit) error {
			setup.fleet, setup.visit = names, v
			return runConsole(ctx, std, v.Feed, *setup)
		},
	}, nil
}
