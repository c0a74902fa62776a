package haproxy

import (
	"bytes"
	"fmt"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// sessions lists the clients in a line each, or shows both ends of both connections of the one that is asked for.
func sessions(w *bytes.Buffer, b *group.Balancer, asked string) {
	for i, p := range b.Pools {
		for j, s := range p.Servers {
			now := s.Node.Engine.Clock().Format("02/Jan/2006:15:04:05.000000")
			for _, t := range s.Threads() {
				id := fmt.Sprintf("0x55%03x%07x", j, t.ID)
				if asked == "" {
					fmt.Fprintf(w, "%s: proto=tcpv4 src=%s fe=%s be=%[3]s srv=%s\n", id, t.Behind, p.Name, s.Node.Name)
				}
				if asked != id {
					continue
				}
				fmt.Fprintf(w, "%s: [%s] id=%d proto=tcpv4 source=%s\n", id, now, t.ID, t.Behind)
				fmt.Fprintf(w, "  frontend=%s (id=%d mode=tcp), listener=? (id=1) addr=%s:%d\n", p.Name, i+2, b.IP, 3306+i)
				fmt.Fprintf(w, "  backend=%s (id=%d mode=tcp) addr=%s\n", p.Name, i+2, t.Host)
				fmt.Fprintf(w, "  server=%s (id=%d) addr=%s\n", s.Node.Name, j+1, s.Node.Address)
			}
		}
	}
}
