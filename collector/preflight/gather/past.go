package gather

import (
	"context"
	"net"
	"slices"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// past finds out whether the node was on the wrong side of a split brain, while no member can be asked. Its own
// grastate.dat says that it left last all the same.
func (o *Options) past(ctx context.Context, f *preflight.Facts, facts host.Facts, me *member.Member) {
	if slices.ContainsFunc(nodesOf(f.Snapshot), (*model.Node).Up) || f.Chosen {
		return
	}
	f.GivenUp = lostOnRecord(ctx, f, me)
	if g := f.State.Grastate.Value; g == nil || !g.SafeToBootstrap {
		return // Galera refuses it anyway, or it has nothing to go by
	}
	h, err := host.ReadHistory(ctx, o.Transport, o.Host, facts)
	if err != nil {
		// The unit's account often may not read the journal, and a refusal would stop every proper bootstrap there.
		f.LogNotRead = "its error log cannot be read: " + err.Error()
		return
	}
	trace, _ := errorlog.Follow(errorlog.Parse(h.Text, h.Zone))
	f.Minority = trace.Minority
}

// lostOnRecord asks the state directory, which knows nodes by their addresses.
func lostOnRecord(ctx context.Context, f *preflight.Facts, me *member.Member) bool {
	values := f.Options.Value.Values
	self := &model.Node{ID: "self", Name: f.Name, Address: preflight.ClientAddress(me, values)}
	s := &model.Snapshot{Nodes: []*model.Node{self}}
	listed := preflight.ListedPeers(values, func(string) bool { return false })
	for _, p := range slices.Concat(listed, f.Peers, []preflight.Peer{{Address: values["wsrep_node_address"]}}) {
		bare, _, err := net.SplitHostPort(p.Address)
		if err != nil {
			bare = p.Address
		}
		switch address := me.ClientAddress(bare); {
		case bare == "" || s.Node(address) != nil:
		case me.HasClientAddress(ctx, address):
			self.Aliases = append(self.Aliases, address)
		default:
			s.Nodes = append(s.Nodes, &model.Node{ID: address, Address: address})
		}
	}
	splitbrain.Default().Fill(s)
	return judge.Of(s).HasDiverged(self.ID)
}
