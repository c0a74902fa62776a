package collector

import "slices"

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

// isPinned reports whether a node's address leads to one pod or container only, whose server looks new at each new address.
func (a *assembler) isPinned(n *node) bool {
	return n.pod != nil || a.c.options.Announced != nil && n.expected
}
