package exporter

import "github.com/galeratop/galeratop/model"

func balancerFamilies() []family {
	return []family{
		{
			name: "balancer_up", labels: []string{"balancer", "kind"},
			help:    "1 if the load balancer answers galeratop.",
			collect: collectBalancers,
		},
		{
			name: "balancer_writers", labels: []string{"balancer"},
			help:    "How many nodes get new clients for writing from the balancer.",
			collect: collectWriters,
		},
		{
			name: "balancer_backend_state", labels: []string{"balancer", "pool", "role", "backend", "node", "state"},
			help: "1 for the state of a server in a pool for writes or reads: active, standby, draining, maintenance or down.",
			collect: perBackend(func(b *model.Backend, add adder, labels []string) {
				oneOf(add, b.State, []model.BackendState{
					model.BackendActive, model.BackendStandby, model.BackendDraining, model.BackendMaintenance, model.BackendDown,
				}, labels...)
			}),
		},
		{
			name: "balancer_backend_connections", labels: []string{"balancer", "pool", "role", "backend", "node"},
			help:    "Connections that clients hold to the server through the pool.",
			collect: perBackend(func(b *model.Backend, add adder, labels []string) { add(number(b.Connections), labels...) }),
		},
	}
}

func collectBalancers(v *view, add adder) {
	for i := range v.Balancers {
		if b := &v.Balancers[i]; b.Link != model.LinkConnecting {
			add(truth(b.Up()), b.Name, string(b.Kind))
		}
	}
}

func collectWriters(v *view, add adder) {
	for i := range v.Balancers {
		if b := &v.Balancers[i]; b.Up() {
			add(count(len(b.Receivers(model.PoolWrites))), b.Name)
		}
	}
}

// perBackend skips a balancer that does not answer: its backends are those of an earlier time.
func perBackend(collect func(b *model.Backend, add adder, labels []string)) func(*view, adder) {
	return func(v *view, add adder) {
		for i := range v.Balancers {
			balancer := &v.Balancers[i]
			if !balancer.Up() {
				continue
			}
			for k := range balancer.Backends {
				b := &balancer.Backends[k]
				collect(b, add, []string{balancer.Name, b.Pool, string(b.Role), b.Name, v.nodeName(b.Node)})
			}
		}
	}
}
