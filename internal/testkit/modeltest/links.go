package modeltest

import (
	"net/netip"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sockets"
)

// Connect gives the nodes' hosts the sockets of a full mesh, except between the positions that cut names. Positions
// beyond the nodes are arbitrators. The later member of each pair has dialled the earlier.
func Connect(nodes []*model.Node, members int, cut ...[2]int) {
	at := func(i, port int) netip.AddrPort {
		return netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 9, 0, byte(1 + i)}), uint16(port))
	}
	for i, n := range nodes {
		reading := &sockets.Reading{View: sockets.View{ID: n.Status().ConfID.V, Size: n.Status().ClusterSize.V}}
		for j := range members {
			s := sockets.Socket{State: sockets.Established, Local: at(i, model.GroupPort), Remote: at(j, 40000+i)}
			if j < i {
				s.Local, s.Remote = at(i, 40000+j), at(j, model.GroupPort)
			}
			if i != j && !slices.Contains(cut, [2]int{min(i, j), max(i, j)}) {
				reading.Sockets = append(reading.Sockets, s)
			}
		}
		n.Host = &model.HostUsage{Sockets: reading}
	}
}
