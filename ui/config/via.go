package config

import (
	"context"
	"fmt"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/tunnel"
)

// readVia sets the target's bastion, if there is one.
func (r *resolver) readVia() error {
	via, where := r.flags.Via, "--via"
	if via == "" && r.cluster.Via == nil {
		return nil
	}
	if via == "" {
		via, where = *r.cluster.Via, r.doc.where("clusters", r.name, "via")
	}
	way := transport.Transport{Prefix: r.cluster.HostCommand}
	switch {
	case !tunnel.IsHost(via):
		const hint = "give [USER@]HOST[:PORT], and put further options into ~/.ssh/config"
		return &Error{Where: where, What: fmt.Sprintf("%q is not a host for ssh", via), Hint: hint}
	case r.target.Kube != nil || r.cluster.Runtime != nil:
		return &Error{Where: where, What: "cannot be combined with kube or runtime", Hint: "they have their own way to the servers"}
	case way.Known() && !way.PerHost(): // a node at 127.0.0.1 would pass for this machine
		return &Error{Where: where, What: "needs a host_command with {host}", Hint: "without it, commands would run on this machine"}
	}
	r.target.Via = via
	return nil
}

// OpenTunnel logs in to Via. With ask, ssh may use the terminal. stop ends the login.
func (t *Target) OpenTunnel(ctx context.Context, ask bool) (stop func(), err error) {
	t.Tunnel, err = tunnel.Open(ctx, t.Via, ask)
	if err != nil {
		return nil, err
	}
	if t.Dial == nil {
		t.Dial = t.Tunnel.Dial
	}
	return t.Tunnel.Close, nil
}
