package resources

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sockets"
)

// readSockets returns the server's connections to the other members, or nil. ss sees only the network of the login, so
// for a server in a container, and where ss is missing, the server's own /proc/PID/net has to do.
func (r *Reader) readSockets(ctx context.Context, server Server) *sockets.Reading {
	if server.groupPorts == nil || r.err != nil {
		return nil
	}
	var text string
	text, r.err = r.session.Sockets(ctx, sockets.Filter(*server.groupPorts))
	all, ok := sockets.ParseSS(text, (*server.groupPorts)[0])
	if len(all) == 0 {
		all, ok = r.socketsInProc(ctx, *server.groupPorts)
	}
	if !ok {
		return nil
	}
	r.packets.Add(all, time.Now())
	reading := &sockets.Reading{View: server.view, Sockets: all}
	alive := slices.DeleteFunc(slices.Clone(all), func(s sockets.Socket) bool { return !s.Alive() })
	if server.arbitrated && int64(len(alive)) < server.view.Size-1 && r.err == nil {
		reading.Outgoing = r.readOutgoing(ctx, server)
	}
	return reading
}

// readOutgoing leaves out clients, and replication from a source. The end that connects has the higher port.
func (r *Reader) readOutgoing(ctx context.Context, server Server) []sockets.Socket {
	var text string
	filter := fmt.Sprintf("sport ne :%d and dport ne :%[1]d and dport ne :3306", server.sqlPort)
	text, r.err = r.session.Sockets(ctx, strings.Fields(filter))
	all, _ := sockets.ParseSS(text, (*server.groupPorts)[0])
	return slices.DeleteFunc(all, func(s sockets.Socket) bool {
		return !s.Alive() || s.Local.Port() < s.Remote.Port() || slices.Contains(*server.groupPorts, int(s.Remote.Port()))
	})
}

func (r *Reader) socketsInProc(ctx context.Context, ports []int) ([]sockets.Socket, bool) {
	dir := "/proc/net/"
	if r.process.pid != "" {
		dir = r.process.file("net/")
	}
	patterns := make([]string, len(ports))
	for i, port := range ports {
		patterns[i] = fmt.Sprintf("[0-9A-F]:%04X ", port)
	}
	f := r.search(ctx, transport.Search{Pattern: strings.Join(patterns, "|"), Files: []string{dir + "tcp", dir + "tcp6"}})
	return sockets.ParseProc(slices.Concat(f[dir+"tcp"], f[dir+"tcp6"]), ports[0])
}

// groupPorts begins with the node's own.
func groupPorts(n *model.Node) []int {
	ports := []int{n.GroupPort()}
	for _, p := range n.Peers() {
		ports = lists.AppendNew(ports, p.Port)
	}
	return ports[:min(len(ports), model.MostLinked)]
}
