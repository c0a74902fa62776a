package demo

import (
	"math/rand/v2"
	"net"
	"slices"

	"github.com/galeratop/galeratop/internal/demo/answer"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
)

// host is a node's network endpoint. The cluster's lock guards its fields.
type host struct {
	c        *Cluster
	node     *group.Node
	port     int // 0 until the first time it listened
	claim    *net.UDPConn
	listener net.Listener
	wires    map[*wire]bool
	gate     *gate
	crashes  int
}

// Ports are below the ephemeral range, so that a stopped node does not lose its port to an outgoing connection, and a
// client that dials it cannot connect to itself.
const firstPort, ports = 20_000, 12_000

// claimPort makes a port the node's own, and listens on it. The node holds the same port of UDP even while it is down,
// or a node of another simulator might take its address and answer in its place.
func (h *host) claimPort(port int) error {
	claim, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err != nil {
		return err
	}
	if err := h.listenOn(port); err != nil {
		_ = claim.Close()
		return err
	}
	h.claim = claim
	return nil
}

func (h *host) listenOn(port int) error {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err != nil {
		return err
	}
	h.listener, h.port = l, port
	h.c.group.Go(func() { h.accept(l) })
	return nil
}

// listen opens the node's port, on its old address if it has one.
func (h *host) listen() error {
	if h.c.portless {
		h.listener = nopListener{}
		if h.port == 0 {
			h.port = firstPort + h.node.Index
		}
		return nil
	}
	if h.port != 0 {
		return h.listenOn(h.port)
	}
	var err error
	for range 100 {
		if err = h.claimPort(firstPort + rand.IntN(ports)); err == nil {
			break
		}
	}
	return err
}

func (h *host) accept(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		h.c.mu.Lock()
		if h.listener == l {
			h.handshake(conn)
		} else {
			_ = newWire(conn, h.gate).cut(true)
		}
		h.c.mu.Unlock()
	}
}

// handshake starts serving a connection.
func (h *host) handshake(conn net.Conn) {
	w := newWire(conn, h.gate)
	h.wires[w] = true
	h.c.group.Go(func() { h.serve(w) })
}

// serve speaks the protocol on one connection until it ends.
func (h *host) serve(w *wire) {
	s := answer.New(h.node, &h.c.mu, h.c.done, func() { _ = w.cut(false) })
	defer h.removeSession(w, s)
	defer func() { _ = recover() }() // a client's broken packet must not end the demo
	conn, err := h.c.protocol.Handshake(w, s)
	if err != nil || !h.addSession(w, s, conn) {
		return
	}
	for !s.Quit {
		if conn.Answer() != nil {
			return
		}
	}
}

// addSession adds the session to the node's process list.
func (h *host) addSession(w *wire, s *answer.Session, conn *protocol.Conn) bool {
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	if !h.wires[w] {
		return false
	}
	s.ID = uint64(conn.ID)
	s.Thread.ID, s.Thread.User, s.Thread.Host = s.ID, conn.User, w.RemoteAddr().String()
	s.Thread.Since = h.node.Engine.Now
	h.node.Threads.Sessions = append(h.node.Threads.Sessions, s.Thread)
	h.node.Count.Connections++
	return true
}

func (h *host) removeSession(w *wire, s *answer.Session) {
	_ = w.Close()
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	delete(h.wires, w)
	h.node.Threads.Sessions = slices.DeleteFunc(h.node.Threads.Sessions, func(t *group.Thread) bool { return t.Real == s })
}

// close closes the listener and all connections.
func (h *host) close(reset bool) {
	if h.listener != nil {
		_ = h.listener.Close()
		h.listener = nil
	}
	for w := range h.wires {
		_ = w.cut(reset)
	}
	clear(h.wires)
	h.gate.hold(false)
}

// syncNetwork opens, closes or stalls the sockets to match the node's state.
func (h *host) syncNetwork() {
	crashed := h.crashes != h.node.Crashes
	h.crashes = h.node.Crashes
	switch open := h.node.Listening(); {
	case !open || crashed:
		if h.listener != nil {
			h.close(crashed)
		}
	case h.listener == nil:
		// The port may be taken for a moment; the next step tries again.
		_ = h.listen()
	}
	h.gate.hold((h.node.Hung || h.node.SQLUnreachable) && h.node.Listening())
}
