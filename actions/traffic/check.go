package traffic

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// The codes of refusals and failures.
const (
	CodeUnusable = "balancer-unusable" // it cannot be read or changed
	CodeLast     = "last-in-pool"
	CodePutBack  = "put-back" // something at the balancer has undone the drain
	CodeFailed   = "balancer-failed"
	CodeLagging  = "lagging"
)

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

// Checks returns the preconditions at the balancers.
func (sh *Shift) Checks() (out []actions.Check) {
	for i := range sh.snapshot.Balancers {
		b := &sh.snapshot.Balancers[i]
		if sh.Limited && !slices.ContainsFunc(sh.Places, func(p actions.Place) bool { return p.Balancer == b.Name }) {
			continue
		}
		out = append(out, sh.checkBalancer(b))
	}
	return out
}

// checkBalancer requires that a balancer can be told, and that each of its pools keeps a node.
func (sh *Shift) checkBalancer(b *model.Balancer) actions.Check {
	text := b.Name + " can be changed"
	c := actions.Require(true, text, "it answers")
	if why := sh.obstacle(b); why != "" {
		risk := "If " + b.Name + " has clients, it may go on sending them to " + sh.name + ", while other balancers " +
			"use another node."
		if sh.change == balancer.Return {
			risk = sh.name + " may stay out at " + b.Name + ", which then sends its clients to another node than " +
				"the other balancers."
		}
		c = actions.Unproven(text, why).RefusedAs(CodeUnusable)
		c.Waivers = []actions.Waiver{{Risk: risk, Words: "go on without " + b.Name}}
	} else if sh.change != balancer.Return && !sh.GivenUp {
		c = sh.checkPools(b.Name, judge.PoolsWithout(b, sh.Node))
	}
	c.ID.Name = "balancer " + b.Name
	return c
}

// PoolsKeepANode requires that no pool of a balancer that answers is left without a node when one closes. A pool of one
// server is passed over: it would rule out all maintenance.
func PoolsKeepANode(s *model.Snapshot, node string) (out []actions.Check) {
	sh := &Shift{Order: Order{Node: node}, snapshot: s, name: s.NameOf(node)}
	for i := range s.Balancers {
		if b := &s.Balancers[i]; b.Up() {
			shared := slices.DeleteFunc(judge.PoolsWithout(b, node), isDoor)
			out = append(out, sh.checkPools(b.Name, shared))
		}
	}
	return out
}

func (sh *Shift) checkPools(name string, pools [][]model.Backend) actions.Check {
	text, ruling := name+" keeps a node for its clients", judge.Of(sh.snapshot)
	var kept, lonely []string
	for _, pool := range pools {
		switch next, needed := ruling.WithoutIn(pool, sh.Node); {
		case !needed:
		case len(next.To) > 0:
			kept = append(kept, "the "+string(pool[0].Role)+" of pool "+pool[0].Pool+" go to "+actions.Names(next.To))
		case slices.ContainsFunc(pool, readsUntilWriter) && len(next.Unfit) == 0:
			c := actions.Require(false, text, "all reads of pool "+pool[0].Pool+" would fail: only the writer would "+
				"be left, "+
				"and it takes no reads (writer_is_also_reader=2). Bring another node back first")
			c.Waivers = []actions.Waiver{sh.emptying(pool[0].Pool)}
			return c.RefusedAs(CodeLast)
		case len(pool) == 1:
			lonely = append(lonely, pool[0].Pool)
		default:
			return LastNode(text, sh.whyLast(pool, next), sh.name, next).RefusedAs(CodeLast)
		}
	}
	if len(lonely) > 0 { // such a pool would rule out all maintenance
		c := actions.Require(false, text, sh.name+" is the only server of "+humanize.And(lonely)).RefusedAs(CodeLast)
		c.Waivers = []actions.Waiver{sh.emptying(lonely...)}
		return c
	}
	if len(kept) == 0 {
		return actions.Require(true, text, "none of them depends on "+sh.name)
	}
	return actions.Require(true, text, strings.Join(kept, "; "))
}

func readsUntilWriter(b model.Backend) bool { return b.ReadsUntilWriter }

// isDoor reports whether a pool is meant to lead to one node only.
func isDoor(pool []model.Backend) bool { return len(pool) == 1 && !pool[0].ReadsUntilWriter }

func (sh *Shift) emptying(pools ...string) actions.Waiver {
	risk := "Every client of pool " + humanize.And(pools) + " hangs or fails until a node is back in it."
	return actions.Waiver{Risk: risk, Words: "empty " + strings.Join(pools, " "), Deliberate: true}
}

func (sh *Shift) whyLast(pool []model.Backend, next judge.Handover) string {
	switch rest := judge.Successors(pool, sh.Node); {
	case len(next.Unfit) > 0:
		return pool[0].Pool + " would be left with " + next.Why()
	case len(rest) > 0:
		return pool[0].Pool + " would be left with " + rest[0].Name + ", which is no known node"
	}
	return "all other servers of " + pool[0].Pool + " are out"
}

// LastNode refuses to take the clients off a node that nobody can stand in for. In a split brain a person may: closing the
// side that is kept is how another one is chosen.
func LastNode(text, evidence, name string, next judge.Handover) actions.Check {
	c := actions.Require(false, text, evidence)
	if slices.ContainsFunc(next.Unfit, func(u judge.Unfit) bool { return u.Why.WrongSide() }) {
		c.Waivers = []actions.Waiver{LosingSide(name)}
	}
	return c
}

// LosingSide is a person's word that a node's side of a split brain is not the one to keep.
func LosingSide(name string) actions.Waiver {
	return actions.Waiver{
		Risk: "What was written only on the side of " + name + " is lost when it rejoins by SST. " +
			"It is lost for good if that is the side to keep.",
		Words: name + " is on the losing side",
	}
}

// SendsWrites reports whether the shift returns the node to a pool for writes whose check does not know of read_only.
func (sh *Shift) SendsWrites() bool {
	return slices.ContainsFunc(sh.Steps, func(st *Step) bool {
		return st.purpose == giveBack && slices.ContainsFunc(st.backends, func(be model.Backend) bool {
			blind := !be.AsksServe && be.Check != model.CheckMonitor
			return be.Role == model.PoolWrites && blind && !be.Backup && !be.Reserve
		})
	})
}
