package collector

import (
	"context"
	"errors"
	"net/netip"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestAnUnresolvedPeerIsNoNewNodeWhileASeedHasNotAnswered(t *testing.T) {
	a := newAssembler(t.Context(), New(Options{Resolve: func(context.Context, string, string) ([]netip.Addr, error) {
		return nil, errors.New("no such host")
	}}))
	a.nodes = nodes{{id: "192.0.2.3:3306", address: "192.0.2.3:3306", seed: true, link: model.LinkConnecting}}
	a.resolve("db3")
	(<-a.callbacks)()
	a.followPeer(nil, &model.Node{Address: "192.0.2.1:3306"}, model.Peers("gcomm://db3", 4567)[0])
	if len(a.nodes) != 1 || !a.discovering {
		t.Errorf("%d nodes, discovering: %v", len(a.nodes), a.discovering)
	}
}
