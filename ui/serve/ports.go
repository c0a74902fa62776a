package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Port is a listener. With a Node, it answers for that node alone, as clustercheck does.
type Port struct {
	net.Listener
	Node string
}

// Listen opens the port for all questions, [HOST:]PORT, and those of single nodes, NAME=[HOST:]PORT. The first is on
// loopback unless it has a host, and the others are on the host of the first.
func Listen(ctx context.Context, address string, nodePorts []string) ([]Port, error) {
	first, host, err := listen(ctx, address, "127.0.0.1")
	if err != nil {
		return nil, fmt.Errorf("--listen %s: %w", address, err)
	}
	ports := []Port{{Listener: first}}
	for _, text := range nodePorts {
		p, err := listenForNode(ctx, text, host)
		if err != nil {
			Close(ports)
			return nil, fmt.Errorf("--node-port %s: %w", text, err)
		}
		ports = append(ports, p)
	}
	return ports, nil
}

// Close closes the ports.
func Close(ports []Port) {
	for _, p := range ports {
		_ = p.Close()
	}
}

func listenForNode(ctx context.Context, text, defaultHost string) (Port, error) {
	name, address, ok := strings.Cut(text, "=")
	if !ok || name == "" {
		return Port{}, errors.New("write NAME=PORT or NAME=HOST:PORT, as in db1=9200")
	}
	l, _, err := listen(ctx, address, defaultHost)
	return Port{l, name}, err
}

func listen(ctx context.Context, address, defaultHost string) (l net.Listener, host string, err error) {
	if !strings.Contains(address, ":") {
		address = ":" + address
	}
	host, port, err := net.SplitHostPort(address)
	if _, badPort := strconv.ParseUint(port, 10, 16); err != nil || badPort != nil {
		return nil, "", errors.New("write PORT or HOST:PORT, with a port up to 65535")
	}
	host = cmp.Or(host, defaultHost)
	l, err = new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, port))
	if e, ok := errors.AsType[*net.OpError](err); ok {
		err = fmt.Errorf("%w; use a free port at an address of this host", e.Err)
	}
	return l, host, err
}
