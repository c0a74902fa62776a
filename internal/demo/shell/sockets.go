package shell

import (
	"fmt"
	"slices"
)

// runSS prints the node's connections to the other members, as ss -tin does.
func runSS(sh *Shell, _ []string) (int, Pending) {
	const connected = "ESTAB 0 0 %s:%d %s:%d\n\t cubic rto:204 rtt:%.3f/0.1 mss:1448 lastrcv:40 minrtt:%.3f\n"
	n, nodes := sh.Node, sh.Node.Engine.Nodes
	sh.print("State Recv-Q Send-Q Local Address:Port Peer Address:Port\n")
	for i, peer := range nodes {
		own, theirs := 4567, 40000+i
		if i < slices.Index(nodes, n) {
			own, theirs = 40000+slices.Index(nodes, n), 4567
		}
		if peer != n && n.Linked(peer) {
			rtt := 0.2 + 1000*max(n.Lag, peer.Lag)
			sh.print(fmt.Sprintf(connected, n.GroupIP(), own, peer.GroupIP(), theirs, rtt, rtt))
		}
	}
	return 0, nil
}
