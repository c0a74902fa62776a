package kill

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
)

// endSessions ends the victims that are clients of a ProxySQL on its admin port, and returns the others. A KILL on the
// server would not free their place in the pool.
func (w *sweeper) endSessions(ctx context.Context, victims []*thread, out *pass) (others []*thread, failure error) {
	for _, p := range balancer.Proxies(w.options.Balancers) {
		name, bySession := p.Settings().Name, map[uint64]*thread{}
		var ids []uint64
		for _, t := range victims {
			if t.origin.Balancer == name {
				ids, bySession[t.origin.Session] = append(ids, t.origin.Session), t
			}
		}
		if len(ids) == 0 {
			continue
		}
		ended, err := p.EndUnused(ctx, ids, w.idleFor)
		for _, id := range ended {
			w.noteKill(bySession[id], fmt.Sprintf("%s, on %s", balancer.EndSession(id), name), w.options.Clock(), nil, out)
		}
		out.unfinished = out.unfinished || (len(ended) > 0 && len(ended) < len(ids))
		failure = cmp.Or(failure, err)
	}
	return slices.DeleteFunc(victims, func(t *thread) bool { return t.origin.Session != 0 }), failure
}

// ByHand returns the statements for ProxySQL's admin port, if a plan to end idle sessions is refused only because this
// console may change nothing.
func ByHand(p *actions.Plan) []string {
	k, is := p.Subject.(*Kills)
	if !is || len(k.sessions) == 0 || p.RefusalCode() != actions.CodeReadOnly {
		return nil
	}
	statements := make([]string, len(k.sessions))
	for i, id := range k.sessions {
		statements[i] = balancer.EndSession(id)
	}
	return []string{
		"-- on the admin port of " + k.Origin.Balancer + ", at once: a session may come into use. This cannot be undone",
		strings.Join(statements, "; ") + ";",
	}
}
