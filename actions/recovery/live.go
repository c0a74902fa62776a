package recovery

import (
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// A member of the live view is never dead, whatever its host says and whatever was typed. Plans need no such rule:
// they take a node for dead only where no Primary Component exists.

// inLiveView reports whether a Primary Component has a node in its current view, or may have it. A node that has never
// answered may be known by its group address or name only, while the view has its client address.
func (w *world) inLiveView(n *node) bool {
	if n.Up() {
		return false // it speaks for itself
	}
	if judge.IsMember(n.Node) || n.Sample != nil || n.state == isStopped {
		return judge.IsMember(n.Node)
	}
	var servers int64
	for _, p := range w.primaries {
		servers += p.Size.Or(0) - int64(p.Arbitrators)
	}
	identified := model.NodesWhere(w.Nodes, func(o *model.Node) bool {
		if o.Up() {
			return o.Status().InPrimary()
		}
		return judge.IsMember(o) && (o.Sample != nil || o.Named)
	})
	return servers > int64(len(identified))
}

// askSSHName asks for the way to the host of a member.
func (a *reach) askSSHName(n *node) *steps.Move {
	title := n.Name + " is a member, but its host cannot be read"
	means := "The Primary Component has " + n.Name + " in its view, so the node is not lost."
	if !judge.IsMember(n.Node) {
		title = n.Name + " may be a member, but its host cannot be read"
		means = "The Primary Component has members that cannot be identified from here, and it may be one of them."
	}
	m := refuse("member-unread", title, means+" Nothing shows that it needs a recovery.", []*node{n},
		"If ssh knows its host by another name, give that name too: "+a.overSSH()+" HOST",
		"You can also put the name into config.toml: "+hostNamesLine(n),
		"Otherwise fix the reported error, and press Enter.")
	m.Node, m.Name = n.ID, "The cluster is up, but not all members can be read"
	return m
}
