// Package remote finds a cluster from one of its hosts: which node that is, which members its files list, and how SQL
// gets to them through ssh.
package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

const mostPeers = 32

// machine runs commands on one host.
type machine struct {
	way  transport.Transport
	name string
}

// words returns the output of a command that needs no sudo, whatever its exit code.
func (m machine) words(ctx context.Context, argv ...string) []string {
	out, _ := m.way.Run(ctx, m.name, transport.Command{Argv: argv, OnlyReads: true, AnyUser: true})
	if out == nil {
		return nil
	}
	return strings.Fields(string(out.Stdout))
}

// Identify asks a host about its node.
func Identify(ctx context.Context, way transport.Transport, name string, facts host.Facts) (*member.Identity, error) {
	m := machine{way.Bundled(), name}
	version, err := host.Installed(ctx, m.way, name)
	if failed, ok := errors.AsType[*transport.Error](err); ok && failed.Kind == transport.Missing && failed.Code == "" {
		return &member.Identity{Arbitrator: m.hasArbitrator(ctx)}, nil
	}
	if err != nil {
		return nil, err
	}
	facts.Flavour = version.Flavour
	if facts.Flavour == model.FlavourPlain {
		facts.Flavour = model.FlavourMySQL // which reads the same files
	}
	var network host.Part[host.Network]
	var hostname string
	var reading safe.Group
	reading.Go(func() { network = host.ReadNetwork(ctx, m.way, name) })
	reading.Go(func() { hostname = model.Printable(strings.Join(m.words(ctx, "uname", "-n"), ""), 100) })
	files := host.ReadFileOptions(ctx, m.way, name, facts)
	reading.Wait()
	if why := cmp.Or(files.Unknown, network.Unknown); why != "" {
		return nil, errors.New(why)
	}
	options := files.Value.Values
	id := fromOptions(facts.Flavour, options)
	id.Hostname, id.NodeName = hostname, cmp.Or(options["wsrep_node_name"], hostname)
	id.Addresses, id.Arbitrator = network.Value.Addresses, m.hasArbitrator(ctx)
	m.addMembers(ctx, id, options, &network.Value)
	id.Key = fmt.Sprint(hostname, network.Value.Addresses, options["datadir"], id.Own.Peer)
	return id, ctx.Err()
}

// Configured is the part of Identify that the option files alone tell. It is much quicker: it asks no name server, and
// does not start the server to learn its flavour. MySQL's reader of options refuses the arguments of MariaDB's.
func Configured(ctx context.Context, way transport.Transport, name string, facts host.Facts) (*member.Identity, error) {
	var files host.Part[host.FileOptions]
	for _, facts.Flavour = range []model.Flavour{model.FlavourMariaDB, model.FlavourMySQL} {
		if files = host.ReadFileOptions(ctx, way, name, facts); files.Known() {
			return fromOptions(facts.Flavour, files.Value.Values), nil
		}
	}
	return nil, errors.New(files.Unknown)
}

func fromOptions(flavour model.Flavour, options map[string]string) *member.Identity {
	return &member.Identity{
		Flavour: flavour, Cluster: model.Printable(options["wsrep_cluster_name"], 100), Socket: options["socket"],
		Galera: options["wsrep_provider"]+options["wsrep_cluster_address"] != "",
		Own:    member.Member{SQLPort: int(model.ParseNum(options["port"]).Or(member.SQLPort))},
	}
}

// glance reads the name and the addresses of a host. It fails only if the host cannot be reached.
func (m machine) glance(ctx context.Context) (*member.Identity, error) {
	out, err := m.way.Run(ctx, m.name, transport.Command{Argv: []string{"uname", "-n"}, OnlyReads: true, AnyUser: true})
	if transport.IsUnreachable(err) || ctx.Err() != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	id := &member.Identity{Addresses: host.ReadNetwork(ctx, m.way, m.name).Value.Addresses}
	if out != nil {
		id.Hostname = model.Printable(strings.TrimSpace(string(out.Stdout)), 100)
	}
	return id, ctx.Err()
}

// check returns nil if the host is a member. glanced is asked first; behind NAT, only its option files can tell.
func (m machine) check(ctx context.Context, glanced *member.Identity, listed *member.Member, facts host.Facts) error {
	if glanced.Is(listed) {
		return nil
	}
	id, err := Identify(ctx, m.way, m.name, facts)
	switch {
	case transport.IsUnreachable(err), ctx.Err() != nil:
		return cmp.Or(ctx.Err(), err)
	case err == nil && id.Is(listed):
		return nil
	}
	const text = "the name %s leads to the machine %s, which has not shown an address of the member %s; " +
		"give the member's ssh name under host_names in config.toml"
	return &transport.Error{
		Host: listed.Host, Kind: transport.Unreachable, Code: access.CodeOtherMachine,
		Text: fmt.Sprintf(text, m.name, glanced.Hostname, listed.Host),
	}
}

func leadsElsewhere(err error) bool {
	e, ok := errors.AsType[*transport.Error](err)
	return ok && e.Code == access.CodeOtherMachine
}

// hasArbitrator reports whether garbd runs, or its service is set up.
func (m machine) hasArbitrator(ctx context.Context) bool {
	return len(m.words(ctx, "pgrep", "-x", "garbd")) > 0 ||
		len(m.words(ctx, "grep", "-ls", "^ *GALERA_NODES=...", "/etc/default/garb", "/etc/sysconfig/garb")) > 0
}

// addMembers divides wsrep_cluster_address into the node itself and its peers.
func (m machine) addMembers(ctx context.Context, id *member.Identity, options map[string]string, own *host.Network) {
	_, port, _ := net.SplitHostPort(preflight.Listener(options))
	groupPort := int(model.ParseNum(port).Or(model.GroupPort))
	sqlPort := id.Own.SQLPort
	members := func(list string) []member.Member {
		peers := slices.DeleteFunc(model.Peers(list, groupPort), func(p model.Peer) bool { return !isName(p.Host) })
		all := make([]member.Member, min(len(peers), mostPeers))
		var asking safe.Group
		for i, p := range peers[:len(all)] {
			all[i] = member.Member{Peer: p, SQLPort: sqlPort + p.Port - groupPort}
			asking.Go(func() { all[i].Names = m.namesOf(ctx, p.Host) })
		}
		asking.Wait()
		return all
	}
	if announced := members("gcomm://" + options["wsrep_node_address"]); len(announced) == 1 {
		id.Own, id.Announced = announced[0], slices.Clone(announced[0].Names)
	}
	for _, listed := range members(options["wsrep_cluster_address"]) {
		if listed.Port != groupPort || !isOwn(&listed, &id.Own, own) {
			id.Peers = append(id.Peers, listed)
			continue
		}
		for _, name := range id.Own.Names {
			listed.Names = lists.AppendNew(listed.Names, name)
		}
		id.Own = listed
	}
	if !isLoopback(id.Own.Host) { // Debian resolves a host's own name to 127.0.1.1
		id.Own.Names = slices.DeleteFunc(id.Own.Names, isLoopback)
	}
}

// isOwn reports whether an entry is the node itself. Several nodes on one host differ only in what they announce.
func isOwn(listed, announced *member.Member, network *host.Network) bool {
	if isLoopback(listed.Host) && announced.Host != "" {
		return listed.Host == announced.Host
	}
	return slices.ContainsFunc(listed.Names, func(name string) bool {
		ip, err := netip.ParseAddr(name)
		return name == announced.Host || (err == nil && network.Has(ip))
	})
}

func isLoopback(name string) bool { return net.ParseIP(name).IsLoopback() }

func isName(name string) bool { return transport.CheckName(name) == "" }

// namesOf returns a name or address with the others that the host has for it. This machine may resolve none of them.
func (m machine) namesOf(ctx context.Context, name string) []string {
	database := "ahosts"
	if net.ParseIP(name) != nil {
		database = "hosts"
	}
	names := []string{name}
	for _, word := range m.words(ctx, "timeout", "1", "getent", database, name) {
		if isName(word) && !slices.Contains([]string{"STREAM", "DGRAM", "RAW"}, word) {
			names = lists.AppendNew(names, word)
		}
	}
	return names
}
