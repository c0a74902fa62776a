package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

var fullPoolRule = rule.Rule{
	ID: "pool-full", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Gap: 2, Clear: 4,
	Source: "measured on ProxySQL 2.7 and HAProxy 2.6", Find: findFullPools, Reads: []string{"true-clients"},
	Label: "pool full",
	// Where the clients in the pool only wait for something else, that is the cause.
	Causes: rule.Causes{
		Group: []string{"no-writes", "ddl-stall", "flow-control", "flow-control-standstill"},
		Local: []string{
			"idle-transaction", "read-lock", "disk-full", "certification-hung", "zombie", "clients-wait",
			"rollback",
		},
	},
}

// findFullPools finds the clients that wait in a balancer, where no server sees them.
func findFullPools(v *rule.View) (out []model.Finding) {
	if v.LinkedCluster != "" {
		return nil
	}
	for i := range v.Balancers {
		b := &v.Balancers[i]
		if !b.Up() || len(b.Found.Queues) == 0 {
			continue
		}
		whole, pools := usesOf(b)
		for _, q := range b.Found.Queues {
			use := pools[q.Pool]
			if q.Frontend {
				use = whole
			}
			// HAProxy does not show where a frontend leads, so half of its sessions must be connections to our nodes.
			if hurts(&q) && use.busiest != nil && 2*use.connections >= q.Limit {
				out = append(out, fullPool(v, b, &q, use.busiest))
			}
		}
	}
	slices.SortStableFunc(out, func(a, b model.Finding) int { return b.Blame.Clients - a.Blame.Clients })
	return out[:min(len(out), 1)] // the balancers of a pair have the same trouble
}

// hurts reports whether the clients of a queue notice it. A long queue counts with a shorter wait: the wait drops
// whenever several statements end together, and a reading may fall just after that.
func hurts(q *model.Queue) bool {
	const longWait, waitInLongQueue = 500 * time.Millisecond, 100 * time.Millisecond
	isLong := 2*int64(q.Waiting) >= q.Limit && q.Wait >= waitInLongQueue
	shutsOut := q.Refused || q.Frontend
	return isLong || shutsOut || q.Wait >= longWait
}

// poolUse is how many connections lead to our nodes, and which backend has most of them.
type poolUse struct {
	connections int64
	busiest     *model.Backend
}

func (u poolUse) with(b *model.Backend) poolUse {
	u.connections += b.Connections.V
	if u.busiest == nil || b.Connections.V > u.busiest.Connections.V {
		u.busiest = b
	}
	return u
}

// usesOf returns the use of a whole balancer, and that of each pool.
func usesOf(b *model.Balancer) (whole poolUse, pools map[string]poolUse) {
	pools = map[string]poolUse{}
	for i := range b.Backends {
		if backend := &b.Backends[i]; backend.Node != "" {
			whole, pools[backend.Pool] = whole.with(backend), pools[backend.Pool].with(backend)
		}
	}
	return whole, pools
}

func fullPool(v *rule.View, b *model.Balancer, q *model.Queue, busiest *model.Backend) model.Finding {
	const outageWait = 5 * time.Second
	f := model.Finding{
		Nodes: []string{busiest.Node}, Blame: model.Blame{Clients: q.Waiting + int(q.Limit)}, // in the pool, or before it
		Title: fmt.Sprintf("Clients wait in %s: all %d connections of pool %s are in use", b.Name, q.Limit, q.Pool),
		Why:   "They wait in the balancer until they time out, and the servers see nothing of that.",
		Do:    []string{"If the connections are all needed and the node has room, raise the limit in the balancer."},
	}
	waiting := fmt.Sprintf("%s, for up to %s", humanize.Count(q.Waiting, "client"), q.Wait.Round(100*time.Millisecond))
	if q.Frontend {
		f.Title = fmt.Sprintf("%s takes no new clients: all %d sessions of %s are in use", b.Name, q.Limit, q.Pool)
		waiting = "an unknown number, in the kernel"
	}
	f.Evidence = []model.Evidence{rule.Fact("", "waiting in "+b.Name, waiting)}
	if q.Refused || (b.Kind == model.BalancerProxySQL && q.Wait >= outageWait) {
		f.Level = model.LevelCritical
	}
	if n := v.Node(busiest.Node); n != nil && n.Up() {
		blameOccupants(v, n, &f, q, busiest.Connections.V, b.Asked)
	}
	return f
}

const poolPeakAdvice = "The connections are in use, as at a peak of traffic. Spread the clients over more nodes."

// blameOccupants names what has the connections, and offers what frees them.
func blameOccupants(v *rule.View, n *model.Node, f *model.Finding, q *model.Queue, used int64, read time.Time) {
	title, advice := f.Title, step.Of(f)
	occupants := ""
	many := func(connections int) bool { return 4*int64(connections) >= q.Limit }
	switch idle, running := q.Idle, q.Running; {
	case idle.Count > running.Count && many(idle.Count):
		whose := fmt.Sprintf("%d of %s", idle.Count, mark.User(idle.User))
		f.Evidence = append(f.Evidence, rule.Fact("", "idle connections", whose))
		if blameIdle(v, n, f, idleList{user: idle.User, listed: q.Connections, at: read}) {
			rule.DeclineKills(f, poolPeakAdvice)
		}
		if f.Blame.IdleFor > 0 && f.Action == "" {
			f.Title += fmt.Sprintf(", %d by idle sessions of %s", idle.Count, mark.Host(idle.Host))
		}
		return
	case many(running.Count):
		f.Evidence = append(f.Evidence,
			rule.Fact("", "connections that run the statement", humanize.Int(int64(running.Count))))
		blameStatement(v, n, f, rule.Pool{Connections: used}) // of any account, since a routine shows its definer
		occupants = fmt.Sprintf("; %d run %s", running.Count, mark.Statement(model.Printable(running.Form, titleStatement)))
	case running.Count > 0: // at this moment, it may be any statement
		blameStatement(v, n, f, rule.Pool{Connections: used})
		if f.Blame.Form != "" {
			f.Evidence = append(f.Evidence, rule.Fact("", "connections that run the statement", "most, on average"))
			occupants = "; most run " + mark.Statement(model.Printable(f.Blame.Form, titleStatement))
		}
	default:
		blameAccount(v, n, f)
		if f.Blame.Form != "" {
			occupants = "; most run " + mark.Statement(model.Printable(f.Blame.Form, titleStatement))
		}
	}
	declined := f.Action == "" && len(step.Of(f)) > len(advice)
	if !declined || f.Blame.IdleFor > 0 {
		f.Title += occupants
		return
	}
	f.Title = title + occupants
	step.Set(f, advice) // that for a full server is wrong for a full pool
	rule.DeclineKills(f, poolPeakAdvice)
}
