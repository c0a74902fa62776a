package kill

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// leastIdle is how long a connection must have been idle to be closed.
func (s *Selector) leastIdle() time.Duration {
	if s.Broad {
		return max(s.IdleFor, s.IdleForAll, model.LeastIdle)
	}
	return max(s.IdleFor, model.LeastIdle)
}

func (s *Selector) idleStep() string {
	return "KILL CONNECTION for each that is idle for " + humanize.Span(s.leastIdle()) + " and has changed nothing"
}

// addSlotEffects says what becomes of the slots in each HAProxy that leads to the nodes. HAProxy counts a session until
// its client closes too, which a client that has leaked it never does.
func (v *Survey) addSlotEffects(s *model.Snapshot, p *actions.Plan) {
	const (
		frees = "%s then ends the sessions of the closed connections with shutdown session, which frees their slots."
		keeps = "Those that come through %s keep their slots there until their clients close: galeratop needs a " +
			"stats socket of level admin to end them. With \"timeout client-fin 2s\", HAProxy frees them itself."
	)
	for i := range s.Balancers {
		b := &s.Balancers[i]
		serves := func(n *model.Node) bool { return len(b.Of(n.ID)) > 0 }
		if b.Kind != model.BalancerHAProxy || !slices.ContainsFunc(v.Busy(s), serves) {
			continue
		}
		switch listsThem := v.Origin.Balancer == b.Name; {
		case listsThem && b.ReadOnly == "":
			p.AddEffect(fmt.Sprintf(frees, b.Name))
		case listsThem, v.Origin.Balancer == "" && (!b.Found.ListsSessions || v.originsErr != nil):
			p.AddRisk(fmt.Sprintf(keeps, b.Name))
		}
	}
}

// freeSlots ends HAProxy's sessions of the idle victims, as far as the server has closed them.
func (w *sweeper) freeSlots(ctx context.Context, victims []*thread, out *pass) (failure error) {
	for _, c := range w.options.Balancers {
		name := c.Settings().Name
		var origins []model.ClientOrigin
		for _, t := range victims {
			if t.origin.Balancer == name && t.origin.Stream != "" {
				origins = append(origins, t.origin)
			}
		}
		sent, err := balancer.EndClosed(ctx, c, origins)
		for _, command := range sent {
			out.sent = append(out.sent, command+", on "+name)
		}
		if err != nil {
			failure = cmp.Or(failure, fmt.Errorf("%s may keep the slots: %w", name, err))
		}
	}
	return failure
}
