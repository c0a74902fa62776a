package checks

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

// origins asks the balancers whose the connections are, while idle ones fill a node.
func (c *Site) origins() source.Source {
	leaks := func(f model.Finding) bool { return f.Blame.IdleFor > 0 }
	return &source.Of[map[string]model.ClientOrigin]{
		ID: "true-clients", ForCluster: true, Every: 10 * time.Second, Timeout: timeout, Wait: source.UsualWait,
		Applies: func(source.Job) bool { return len(c.Balancers) > 0 },
		Symptom: func(j source.Job) bool { return slices.ContainsFunc(j.Findings, leaks) },
		Read: func(ctx context.Context, _ source.Job, known *map[string]model.ClientOrigin) (err error) {
			*known, err = balancer.Origins(ctx, c.Balancers)
			return err
		},
		Put: func(j source.Job, known map[string]model.ClientOrigin) {
			for _, n := range j.Nodes {
				n.Found.Origins = known
			}
		},
	}
}
