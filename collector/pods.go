package collector

import (
	"net"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// In Kubernetes the nodes are the pods, and nothing else. What servers announce is an address inside the cluster, where a
// pod was or is: it identifies a node, but is never dialled.

// inKubernetes reports whether the nodes are pods.
func (a *assembler) inKubernetes() bool { return a.c.options.Pods != nil }

// followPods adds and drops nodes as pods come and go.
func (a *assembler) followPods(now time.Time) {
	if !a.inKubernetes() {
		return
	}
	before := a.pods
	a.pods = a.c.options.Pods()
	for _, note := range a.pods.Notes[len(before.Notes):] {
		a.diagnosis.Note(now, note)
	}
	if a.pods.Stale != "" && before.Stale == "" {
		a.diagnosis.Note(now, "what is shown of the pods may be out of date: "+a.pods.Stale)
	}
	for _, m := range a.pods.Members {
		n := a.add(m.Address)
		n.seed, n.expected, n.pod, n.name = true, true, m.Pod, m.Pod.Name
		_, port, _ := net.SplitHostPort(m.Address)
		for _, ip := range m.IPs {
			a.nodes.giveAlias(n, net.JoinHostPort(ip, port))
		}
	}
	for _, n := range slices.Clone(a.nodes) {
		if !slices.ContainsFunc(a.pods.Members, func(m model.PodMember) bool { return m.Address == n.address }) {
			a.diagnosis.Note(now, n.name+" was removed by scaling down")
			a.drop(n)
		}
	}
}

// podAt returns the pod that an announced address stands for, by its IP address or its name in a service; or nil.
func (a *assembler) podAt(address string) *node {
	address = withPort(address)
	host, _, _ := net.SplitHostPort(address)
	label, _, _ := strings.Cut(host, ".")
	for _, m := range a.pods.Members {
		if n := a.nodes.byAddress(m.Address); n != nil && (label == m.Pod.Name || slices.Contains(m.IPs, host)) {
			a.nodes.giveAlias(n, address)
			return n
		}
	}
	return a.nodes.byAddress(address)
}

// giveAlias makes an address a pod's, and no longer that of the pod that had it before. A pod keeps its last few, since the
// group lists it by the old one for a while.
func (ns nodes) giveAlias(to *node, address string) {
	const keep = 4
	if address == to.address || slices.Contains(to.aliases, address) {
		return
	}
	for _, n := range ns {
		n.aliases = slices.DeleteFunc(n.aliases, func(alias string) bool { return alias == address })
	}
	to.aliases = append(to.aliases[max(0, len(to.aliases)-keep+1):], address)
}
