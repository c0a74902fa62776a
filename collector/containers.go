package collector

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// followContainers gives the addresses that containers have now to their nodes. The group lists a container that is joining
// before it answers, so a node may have been made for its new address meanwhile.
func (a *assembler) followContainers() {
	if a.c.options.Announced == nil {
		return
	}
	for announced, address := range a.c.options.Announced() {
		i := slices.IndexFunc(a.nodes, func(n *node) bool { return n.address == address })
		if i < 0 {
			continue
		}
		n := a.nodes[i]
		if i := slices.IndexFunc(a.nodes, func(o *node) bool { return o != n && o.address == announced }); i >= 0 {
			a.drop(a.nodes[i])
		}
		a.nodes.giveAlias(n, announced)
	}
}

// unplaced returns the containers whose address is unknown: the runtime forgets that of a stopped one, but the group may still
// list it. It returns none if the containers have no network of their own.
func (a *assembler) unplaced() []*node {
	if a.c.options.Announced == nil || len(a.c.options.Announced()) == 0 {
		return nil
	}
	placed := func(n *node) bool { return !n.expected || n.sample != nil || len(n.aliases) > 0 }
	return slices.DeleteFunc(slices.Clone(a.nodes), placed)
}

// place gives an address to the stopped container that the group calls by its name, or else to the only one in question.
// It returns nil rather than guess: a recovery goes by who was a member.
func (ns nodes) place(address string, candidates []*node) *node {
	name := ns.memberName(address)
	isCalled := func(n *node) bool { return strings.HasPrefix(n.address, name+":") }
	i := slices.IndexFunc(candidates, isCalled)
	if other := slices.IndexFunc(ns, isCalled); other >= 0 && i < 0 { // as a paused one, which has its address
		return ns[other]
	}
	if len(candidates) == 1 && candidates[0].link == model.LinkDown {
		i = 0
	}
	if i < 0 {
		return nil
	}
	ns.giveAlias(candidates[i], address)
	return candidates[i]
}

// memberName returns the name that a membership table has for an address, or "".
func (ns nodes) memberName(address string) string {
	for _, n := range ns {
		if n.slow.Members == nil {
			continue
		}
		for _, m := range n.slow.Members.Rows {
			if withPort(m.Address) == address {
				return m.Name
			}
		}
	}
	return ""
}

// isPinned reports whether a node's address leads to one pod or container only, whose server looks new at each new address.
func (a *assembler) isPinned(n *node) bool {
	return n.pod != nil || a.c.options.Announced != nil && n.expected
}
