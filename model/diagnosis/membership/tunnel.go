package membership

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

func withoutTunnel(n *model.Node) bool { return n.Failure != nil && n.Failure.Kind == model.FailTunnel }

// tunnelBroken reports whether the way through the bastion explains that no node answers.
func tunnelBroken(v *rule.View) bool {
	return slices.ContainsFunc(v.Nodes, withoutTunnel) && !slices.ContainsFunc(v.Nodes, (*model.Node).Up)
}

func findBrokenTunnel(v *rule.View) []model.Finding {
	if !tunnelBroken(v) {
		return nil
	}
	cut := v.Select(withoutTunnel)
	return []model.Finding{{
		Nodes:    model.IDs(cut),
		Title:    "The tunnel is broken: the state of the cluster is unknown",
		Why:      "galeratop reaches the nodes through a bastion, and that way is closed. This says nothing about the servers.",
		Do:       []string{lockedOut[model.FailTunnel]},
		Evidence: []model.Evidence{rule.Reported(cut[0], "connection", mark.Message(cut[0].Failure.Text))},
	}}
}

// neverReached reports whether nothing has ever come back from a node's address.
func neverReached(n *model.Node) bool { return n.Sample == nil && n.Pod == nil && !mute(n) }

// bastionAdvice is for a member that may only be out of this machine's reach.
func bastionAdvice(n *model.Node) []string {
	if !neverReached(n) {
		return nil
	}
	return []string{"If you reach the nodes through a bastion, name it with --via HOST: one tunnel then serves all of them. " +
		"For tunnels of your own, see address_map. With only ssh open: " + access.Command("", n.Address)}
}
