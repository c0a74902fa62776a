package config

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/tunnel"
)

// readSSH takes what is meant for ssh out of the hosts of the command line.
func (r *resolver) readSSH(hosts []string) ([]string, error) {
	where := "--ssh"
	switch {
	case !r.flags.SSH && !r.cluster.SSH:
		return hosts, nil
	case !r.flags.SSH:
		where = r.doc.where("clusters", r.name, "ssh")
	}
	if r.target.Kube != nil || r.cluster.Runtime != nil || r.flags.Socket != "" {
		const hint = "they have their own way to the servers"
		return nil, &Error{Where: where, What: "cannot be combined with kube, runtime or --socket", Hint: hint}
	}
	if len(hosts)+len(r.cluster.addresses()) == 0 {
		return nil, &Error{
			Where: where, What: "needs the host of one node",
			Hint: "for example: --ssh db1, or --ssh admin@db1",
		}
	}
	r.target.SSH = []string{}
	names := strings.FieldsFunc(strings.Join(hosts, ","), func(c rune) bool { return c == ',' || c == ' ' })
	for i, text := range names {
		if !tunnel.IsHost(text) || MayHoldPassword(text) {
			return nil, &Error{Where: where, What: fmt.Sprintf("%q is not a host", shown(text)), Hint: "give [USER@]HOST[:PORT]"}
		}
		var options []string
		names[i], options = cutLogin(text)
		if options != nil && len(r.target.SSH) > 0 && !slices.Equal(options, r.target.SSH) {
			return nil, &Error{Where: where, What: "the hosts differ in user or port", Hint: "set those in ~/.ssh/config"}
		} else if options != nil {
			r.target.SSH = options
		}
	}
	return names, nil
}

// cutLogin turns the user and the port of [USER@]HOST[:PORT] into options of ssh.
func cutLogin(text string) (name string, options []string) {
	if at := strings.LastIndex(text, "@"); at >= 0 {
		text, options = text[at+1:], []string{"-l", text[:at]}
	}
	if name, port, err := net.SplitHostPort(text); err == nil && port != strconv.Itoa(DefaultPort) {
		return name, append(options, "-p", port)
	}
	return text, options
}

// borrowHostAccess gives addresses of one configured cluster its way to the hosts, with all that makes actions there
// safe. The account stays that of the command line.
func (r *resolver) borrowHostAccess(hosts []string) {
	matching := slices.DeleteFunc(slices.Clone(r.doc.names), func(name string) bool {
		c := r.doc.config.Clusters[name]
		hasAccess := c.SSH || c.hostCommand() != nil
		return !hasAccess || !c.hasAll(hosts, cmp.Or(r.flags.Port, DefaultPort))
	})
	if len(hosts) == 0 || len(matching) != 1 {
		return
	}
	c := r.doc.config.Clusters[matching[0]]
	r.name, r.cluster = matching[0], &clusterConfig{
		SSH: c.SSH, Via: c.Via, HostCommand: c.HostCommand, HostNames: c.HostNames, Service: c.Service, Nodes: c.Nodes,
		Runtime: c.Runtime, Containers: c.Containers, Manager: c.Manager, Production: c.Production, Balancers: c.Balancers,
	}
	if c.Runtime != nil {
		r.cluster.Nodes = c.addresses()
	}
}

// hasAll reports whether the cluster lists each of some hosts.
func (c *clusterConfig) hasAll(hosts []string, port int) bool {
	addresses := func(list []string, port int) (all []string) {
		for _, text := range list {
			if p, err := parsePasted(text); err == nil {
				for _, a := range p.addresses {
					all = append(all, strings.ToLower(a.join(port)))
				}
			}
		}
		return all
	}
	own := addresses(slices.Concat(c.Seeds, c.Nodes), *cmp.Or(c.Port, new(DefaultPort)))
	given := addresses(joinLists(hosts), port)
	return given != nil && !slices.ContainsFunc(given, func(a string) bool { return !slices.Contains(own, a) })
}

// clusterLayer returns the options of the cluster's section. One that only lends its host access can only forbid.
func (r *resolver) clusterLayer() layer {
	l := r.doc.clusterLayer(r.name, r.env)
	if r.name != r.target.Cluster {
		maps.DeleteFunc(l, func(name string, s setting) bool {
			forbids := name == "read-only" || name == "privacy"
			return !forbids || s.value != "true"
		})
	}
	return l
}
