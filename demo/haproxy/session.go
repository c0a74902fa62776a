package haproxy

import (
	"bytes"
	"fmt"

	"github.com/galeratop/galeratop/demo/group"
)

// sessions lists the clients, each with both ends of both its connections.
func sessions(w *bytes.Buffer, b *group.Balancer) {
	for i, p := range b.Pools {
		for j, s := range p.Servers {
			now := s.Node.Engine.Clock().Format("02/Jan/2006:15:04:05.000000")
			for _, t := range s.Threads() {
				fmt.Fprintf(w, "0x55%03x%07x: [%s] id=%d proto=tcpv4 source=%s\n", j, t.ID, now, t.ID, t.Behind)
				fmt.Fprintf(w, "  frontend=%s (id=%d mode=tcp), listener=? (id=1) addr=%s:%d\n", p.Name, i+2, b.IP, 3306+i)
				fmt.Fprintf(w, "  backend=%s (id=%d mode=tcp) addr=%s\n", p.Name, i+2, t.Host)
				fmt.Fprintf(w, "  server=%s (id=%d) addr=%s\n", s.Node.Name, j+1, s.Node.Address)
			}
		}
	}
}
