package collector

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// An arbitrator (garbd) appears in wsrep_cluster_address like any member but has no client port. Every member greets
// connections to its group port with its gcomm UUID, and membership tables list an arbitrator's UUID with an empty
// address.

const (
	greetingTimeout  = 2 * time.Second
	greetingInterval = 30 * time.Second
	// arbitratorPatience is how long the host of a remembered arbitrator has to say that it is a server's now.
	arbitratorPatience = time.Second
)

// greeting is the result of probing a node's group port.
type greeting struct {
	node     *node
	first    bool   // the first probe of this node
	refused  bool   // the host is up but nothing listens
	instance string // wsrep_gcomm_uuid; "" without a greeting, as with TLS
}

// handshake connects to a group port and only reads, which leaves no trace on the member.
func (c *Collector) handshake(ctx context.Context, place string) (g greeting) {
	conn, err := c.options.Tunnel.Dial(ctx, "tcp", place)
	if err != nil {
		g.refused = errors.Is(err, syscall.ECONNREFUSED)
		return g
	}
	defer func() { _ = conn.Close() }()
	end, _ := ctx.Deadline()
	_ = conn.SetReadDeadline(end)
	message := make([]byte, 28)
	if _, err := io.ReadFull(conn, message); err == nil {
		g.instance = instanceOf(message)
	}
	return g
}

// instanceOf parses a member's first message: 8 bytes of length and checksum, 4 of version and type, then the UUID.
func instanceOf(message []byte) string {
	const handshake = 1
	if message[9] != handshake {
		return ""
	}
	id := hex.EncodeToString(message[12:28])
	return id[:8] + "-" + id[8:12] + "-" + id[12:16] + "-" + id[16:20] + "-" + id[20:]
}

// probeArbitrators checks whether unreachable nodes known only from option files are the group's arbitrators.
func (a *assembler) probeArbitrators(now time.Time) {
	for _, n := range slices.Clone(a.nodes) {
		asking := n.identity.busy && now.Sub(n.identity.began) < arbitratorPatience
		silent := n.failure != nil && !n.failure.Answered && !asking
		if n.configOnly() && silent && slices.Contains(a.own.Arbitrators, n.group) {
			a.takeForArbitrator(n)
		}
	}
	if a.unidentifiedArbitrators() <= 0 {
		return
	}
	for _, n := range a.nodes {
		if !n.configOnly() || n.failure == nil || n.group == "" || now.Sub(n.probed) < greetingInterval {
			continue
		}
		first, place := n.probed.IsZero(), n.group
		if first {
			a.pendingProbes++
		}
		n.probed = now
		var g greeting
		a.background("arbitrators", greetingTimeout, func(ctx context.Context) { g = a.c.handshake(ctx, place) },
			func(error) {
				g.node, g.first = n, first
				a.handleGreeting(g)
			})
	}
}

// configOnly reports whether the node is known only from the servers' options.
func (n *node) configOnly() bool {
	return n.lead && n.sample == nil && n.member.IsZero() && !n.seed && !n.expected
}

// unidentifiedArbitrators counts the members without a client address that no probe has identified yet.
func (a *assembler) unidentifiedArbitrators() int {
	most := 0
	for _, n := range a.nodes {
		if n.link == model.LinkUp && n.sample.Status.InPrimary() {
			members, _ := n.sample.Status.Members()
			most = max(most, int(n.sample.Status.ClusterSize.Or(0))-len(members))
		}
	}
	return most - len(a.garbds)
}

// handleGreeting drops the node if it turned out to be an arbitrator.
func (a *assembler) handleGreeting(g greeting) {
	if g.first {
		a.pendingProbes--
	}
	if g.refused || !g.node.configOnly() || !slices.Contains(a.nodes, g.node) {
		return
	}
	listed, arbitrator := a.nodes.memberOf(g.instance)
	if !listed {
		// Infer it: the process runs, its client port is closed, and the group has an unidentified arbitrator.
		refused := g.node.failure != nil && g.node.failure.Kind == model.FailRefused
		arbitrator = refused && a.unidentifiedArbitrators() > 0 && (g.instance == "" || !a.nodes.haveMemberTable())
	}
	if arbitrator {
		a.takeForArbitrator(g.node)
	}
}

func (a *assembler) takeForArbitrator(n *node) {
	if told := n.identity.told; told != nil && told.Galera && !told.Arbitrator {
		return // a recovery must not overlook its data
	}
	a.garbds, a.rosterDirty = lists.AppendNew(a.garbds, n.group), true
	a.drop(n)
}

// arbitratorHosts returns the hosts of the arbitrators. One that has become a server since is none any more.
func (a *assembler) arbitratorHosts(views []*model.Node) (hosts []string) {
	known := a.garbds
	if len(known) == 0 && !a.nodes.anyUp() {
		known = a.own.Arbitrators
	}
	for _, p := range model.Peers("gcomm://"+strings.Join(known, ","), model.GroupPort) {
		if !slices.ContainsFunc(views, func(n *model.Node) bool { return n.Sample != nil && n.IsPeer(p) }) {
			hosts = append(hosts, p.Host)
		}
	}
	return hosts
}

// memberOf looks up a gcomm UUID in the membership tables.
func (ns nodes) memberOf(instance string) (listed, arbitrator bool) {
	for _, n := range ns {
		if n.slow.Members == nil || n.link != model.LinkUp {
			continue
		}
		for _, m := range n.slow.Members.Rows {
			if m.UUID == instance && instance != "" {
				return true, m.Address == ""
			}
		}
	}
	return false, false
}

func (ns nodes) haveMemberTable() bool {
	return slices.ContainsFunc(ns, func(n *node) bool {
		return n.link == model.LinkUp && n.slow.Members != nil && len(n.slow.Members.Rows) > 0
	})
}
