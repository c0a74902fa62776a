package traffic

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/balancer"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// The codes of refusals and failures.
const (
	CodeUnusable = "balancer-unusable" // it cannot be read or changed
	CodeLast     = "last-in-pool"
	CodePutBack  = "put-back" // something at the balancer has undone the drain
	CodeFailed   = "balancer-failed"
	CodeLagging  = "lagging"
)

// MaxQuietQueue is the longest receive queue that still counts as caught up.
const MaxQuietQueue = 10

// obstacle says why a balancer cannot be told what the shift needs of it, or returns "".
func (sh *Shift) obstacle(b *model.Balancer) string {
	if !b.Up() {
		if b.Failure != nil {
			return "it does not answer: " + b.Failure.Text
		}
		return "it does not answer"
	}
	own := b.Of(sh.Node)
	if sh.change == balancer.Return {
		own = sh.toReturn(b)
	} else if i := slices.IndexFunc(b.Backends, unknown); i >= 0 && len(own) == 0 {
		return "none of its servers is known to be " + sh.name + ", but " + b.Backends[i].Name + " may be"
	}
	if b.ReadOnly != "" && len(own) > 0 {
		return "it cannot be changed: " + b.ReadOnly
	}
	return ""
}

func unknown(b model.Backend) bool { return b.Node == "" && b.State.In() }

// Checks returns the preconditions at the balancers. serves says whether a node takes clients.
func (sh *Shift) Checks(serves func(*model.Node) bool) (out []actions.Check) {
	for i := range sh.snapshot.Balancers {
		b := &sh.snapshot.Balancers[i]
		if sh.Limited && !slices.ContainsFunc(sh.Places, func(p actions.Place) bool { return p.Balancer == b.Name }) {
			continue
		}
		out = append(out, sh.checkBalancer(b, serves))
	}
	return out
}

// checkBalancer requires that a balancer can be told, and that each of its pools keeps a node.
func (sh *Shift) checkBalancer(b *model.Balancer, serves func(*model.Node) bool) actions.Check {
	text := b.Name + " can be changed"
	c := actions.Require(true, text, "it answers")
	if why := sh.obstacle(b); why != "" {
		risk := "if " + b.Name + " has clients, it may go on sending them to " + sh.name + ", while other balancers use another node"
		if sh.change == balancer.Return {
			risk = sh.name + " may stay out at " + b.Name + ", which then sends its clients to another node than the other balancers"
		}
		c = actions.Unproven(text, why).RefusedAs(CodeUnusable)
		c.Waivers = []actions.Waiver{{Risk: risk, Words: "go on without " + b.Name}}
	} else if sh.change != balancer.Return && !sh.GivenUp {
		c = sh.checkPools(b, serves)
	}
	c.ID.Name = "balancer " + b.Name
	return c
}

func (sh *Shift) checkPools(b *model.Balancer, serves func(*model.Node) bool) actions.Check {
	text := b.Name + " keeps a node for its clients"
	var kept, lonely []string
	for _, pool := range b.Pools() {
		next := where(successors(pool, sh.Node), func(be model.Backend) bool { return sh.canServe(be, serves) })
		switch {
		case !sh.needed(pool, serves):
		case len(next) > 0:
			kept = append(kept, pool[0].Pool+" has "+sh.names(next))
		case len(pool) == 1:
			lonely = append(lonely, pool[0].Pool)
		default:
			return actions.Require(false, text, sh.whyLast(pool)).RefusedAs(CodeLast)
		}
	}
	if len(lonely) > 0 { // such a pool would rule out all maintenance
		c := actions.Require(false, text, sh.name+" is the only server of "+phrase.And(lonely)).RefusedAs(CodeLast)
		risk := "the clients of " + phrase.And(lonely) + " have no server until " + sh.name + " is returned"
		c.Waivers = []actions.Waiver{{Risk: risk, Words: "empty " + strings.Join(lonely, " "), Deliberate: true}}
		return c
	}
	if len(kept) == 0 {
		return actions.Require(true, text, "none of them depends on "+sh.name)
	}
	return actions.Require(true, text, strings.Join(kept, "; "))
}

// needed reports whether a pool may lose something with the node. One that cannot be reached from here may serve all the same.
func (sh *Shift) needed(pool []model.Backend, serves func(*model.Node) bool) bool {
	n := sh.snapshot.Node(sh.Node)
	useless := n != nil && n.Up() && (!n.Status().InPrimary() || actions.RejectsQueries(n)) && !serves(n)
	return !useless && slices.ContainsFunc(pool, func(be model.Backend) bool { return be.Node == sh.Node && be.State.In() })
}

// successors returns the servers that a pool would use without a node: the active ones, or else the first in reserve.
func successors(pool []model.Backend, node string) []model.Backend {
	in := where(pool, func(be model.Backend) bool { return be.Node != node && be.State.In() })
	if active := where(in, func(be model.Backend) bool { return be.State == model.BackendActive }); len(active) > 0 {
		return active
	}
	return in[:min(1, len(in))]
}

// canServe reports whether a server is of use to its pool, whatever the balancer's check says.
func (sh *Shift) canServe(be model.Backend, serves func(*model.Node) bool) bool {
	n := sh.snapshot.Node(be.Node)
	if n == nil || !n.Up() || sh.snapshot.GivenUp(n.ID) {
		return false
	}
	if be.Role == model.PoolReads {
		return serves(n) || sh.snapshot.IsReplica(n)
	}
	readOnly, _ := model.ParseBool(n.Setting("read_only"))
	return serves(n) && !readOnly
}

func (sh *Shift) whyLast(pool []model.Backend) string {
	if next := successors(pool, sh.Node); len(next) > 0 {
		return pool[0].Pool + " would be left with " + sh.names(next) + ", not known to be Synced and open to its clients"
	}
	return "all other servers of " + pool[0].Pool + " are out"
}

func (sh *Shift) names(backends []model.Backend) string {
	out := make([]string, len(backends))
	for i := range backends {
		out[i] = backends[i].Name
		if n := sh.snapshot.Node(backends[i].Node); n != nil {
			out[i] = n.Name
		}
	}
	return phrase.And(out)
}
