package actions

import (
	"context"
	"fmt"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// RereadOrStale is like Reread, but on error also returns the node, marked stale.
func (r *Run) RereadOrStale(ctx context.Context, n *model.Node) (*model.Node, error) {
	fresh, err := r.Reread(ctx, n)
	if err == nil {
		return fresh, nil
	}
	silent := *n
	silent.Link = model.LinkStale
	return &silent, err
}

// Probe retries an unreachable node: the collector retries rarely, and a node declared dead may be back.
func (r *Run) Probe(ctx context.Context, n *model.Node) *model.Node {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	var spare model.Num
	if n.Sample != nil {
		spare = n.Sample.Server.SparePort
	}
	session, err := db.Dial(ctx, r.links.driver, n.Address, spare)
	if err != nil {
		return n
	}
	defer session.Close()
	sample, err := session.Sample(ctx)
	if err != nil {
		return n
	}
	back := *n
	back.Link, back.Failure, back.Age, back.Sample = model.LinkUp, nil, 0, sample
	return &back
}

// Reread returns a copy of the node with fresh status and variables.
func (r *Run) Reread(ctx context.Context, n *model.Node) (*model.Node, error) {
	l, err := r.Link(ctx, n)
	if err != nil {
		return nil, err
	}
	sample, err := l.sample(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %s", n.Name, model.Printable(err.Error(), 300))
	}
	out, merged := *n, *n.Sample
	merged.At, merged.Took, merged.Status = sample.At, sample.Took, sample.Status
	merged.Slow.Variables, merged.Slow.Replication = sample.Slow.Variables, sample.Slow.Replication
	out.Sample, out.Age = &merged, 0
	return &out, nil
}
