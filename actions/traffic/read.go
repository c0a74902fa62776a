package traffic

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// callTimeout limits one exchange with a balancer, which may need a login on its host.
const callTimeout = 10 * time.Second

var errNoClient = errors.New("this console has no access to it")

func clientOf(r *actions.Runner, name string) (balancer.Client, error) {
	for _, c := range r.Options.Balancers {
		if c.Settings().Name == name {
			return c, nil
		}
	}
	return nil, errNoClient
}

// Reread returns fresh readings of balancers. Those that did not answer before are left as they are: one that hangs must not
// hold up the others.
func Reread(ctx context.Context, r *actions.Runner, known []model.Balancer) []model.Balancer {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	out := slices.Clone(known)
	var all safe.Group
	for i := range out {
		if b := &out[i]; b.Up() {
			all.Go(func() {
				if err := reread(ctx, r, b); err != nil {
					b.Link, b.Failure = model.LinkDown, &model.Failure{Kind: model.FailOther, Text: model.Printable(err.Error(), 300)}
				}
			})
		}
	}
	all.Wait()
	return out
}

func reread(ctx context.Context, r *actions.Runner, b *model.Balancer) error {
	c, err := clientOf(r, b.Name)
	if err != nil {
		return err
	}
	fresh, err := c.Read(ctx)
	if err != nil {
		return err
	}
	// The collector has found out which node each server is, and which pools lead to this cluster.
	all, ours := slices.Clone(fresh.Backends), map[string]bool{}
	for i := range all {
		be := &all[i]
		at := slices.IndexFunc(b.Backends, func(old model.Backend) bool {
			return old.Name == be.Name && old.Address == be.Address && (old.Pool == be.Pool || b.Kind != model.BalancerHAProxy)
		})
		if at >= 0 {
			be.Node, ours[be.Pool] = b.Backends[at].Node, true
		}
	}
	b.Backends, b.ReadOnly = where(all, func(be model.Backend) bool { return ours[be.Pool] }), fresh.ReadOnly
	return nil
}
