package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
)

const arbitratorMeans = "An arbitrator left alone stays Primary. A server started next to it aborts with the " +
	"misleading \"Group requested repl_proto_ver: 127\"."

// stopArbitrators requires every garbd of the cluster to be stopped. One left alone stays Primary, and starting
// servers abort with a misleading message.
func (cr *crash) stopArbitrators() *steps.Move {
	for _, n := range cr.inState(isStopped) {
		garbds := n.reading.State.Arbitrators
		if !garbds.Known() {
			return refuse("arbitrator-unknown", "Whether an arbitrator runs on the host of "+n.Name+" is unknown",
				arbitratorMeans+" "+garbds.Unknown, []*node{n})
		}
		if m := cr.stopArbitrator(n.Name, garbds.Value, n); m != nil {
			return m
		}
	}
	for _, name := range cr.arbitratorHosts {
		if m := cr.stopArbitrator(name, cr.garbds[name]); m != nil {
			return m
		}
	}
	return nil
}

// stopArbitrator returns the move if one of the garbds on a host is the cluster's, and else nil.
func (cr *crash) stopArbitrator(name string, garbds []host.Arbitrator, beside ...*node) *steps.Move {
	for _, g := range garbds {
		if g.Group != "" && cr.clusterName() != "" && g.Group != cr.clusterName() {
			continue
		}
		why := "garbd runs there as process " + g.PID + "; if no unit started it: kill " + g.PID
		m := cr.reach.byHand("stop-arbitrator", "Stop the arbitrator on the host of "+name, arbitratorMeans, beside,
			[]steps.ManualCommand{{Node: name, Line: "systemctl stop garb", Why: why}})
		m.Found = append(m.Found, row(name, "arbitrator", "garbd, process "+g.PID+", group "+cmp.Or(g.Group, "unknown")))
		m.Will = []string{"galeratop waits for garbd to end. It does not stop garbd, " +
			"because it cannot tell what started it."}
		return m
	}
	return nil
}

// arbitratorsSeen counts the arbitrators in the newest Primary view that any node reported.
func (ms members) arbitratorsSeen() int {
	var newest *model.Node
	for _, n := range ms {
		if n.Sample != nil && n.Status().InPrimary() && (newest == nil || n.Sample.At.After(newest.Sample.At)) {
			newest = n.Node
		}
	}
	if newest == nil {
		return 0
	}
	if m := newest.Sample.Slow.Members; m != nil && m.Error == "" && int64(len(m.Rows)) == newest.Status().ClusterSize.Or(-1) {
		empty := 0
		for _, r := range m.Rows {
			if r.Address == "" {
				empty++
			}
		}
		return empty
	}
	members, _ := newest.Status().Members()
	return max(0, int(newest.Status().ClusterSize.Or(0))-len(members))
}

// withLargerView returns a stopped node whose last view had more members than there are known ones, or nil.
func (ms members) withLargerView(arbitrators int) *node {
	for _, n := range ms.inState(isStopped) {
		if g := n.reading.State.Gvwstate; g.Known() && g.Value != nil && len(g.Value.Members) > len(ms)+arbitrators {
			return n
		}
	}
	return nil
}

// clusterName returns wsrep_cluster_name; "" if unknown.
func (ms members) clusterName() string {
	for _, n := range ms {
		if n.Sample != nil && n.Sample.Server.ClusterName != "" {
			return n.Sample.Server.ClusterName
		}
		if n.reading != nil && n.reading.State != nil && n.reading.State.Options.Known() {
			if name := n.reading.State.Options.Value.Values["wsrep_cluster_name"]; name != "" {
				return name
			}
		}
	}
	return ""
}

// allStoppedWords declares that all members that cannot be checked are stopped.
const allStoppedWords = "all members are stopped"

// requireMembers requires that every member named in an option file or last view is known, arbitrators included.
func (cr *crash) requireMembers() *steps.Move {
	stopped := cr.stoppedArbitrators()
	strangers, crowded := cr.strangers(stopped), cr.withLargerView(len(stopped))
	arbitrators := max(cr.arbitratorsSeen(), len(cr.arbitratorHosts))
	allKnown := len(strangers) == 0 && arbitrators <= len(stopped) && crowded == nil
	if (allKnown && cr.hasMemberList()) || cr.declared(allStoppedWords) {
		return nil
	}
	risk := "If such a member still runs, there will be two clusters, or the first server does not start. " +
		"If it has newer writes, they are lost."
	m := &steps.Move{
		Kind: steps.Ask, Title: "Are there members that cannot be checked from here?", Found: rowsOf(cr.members),
		Lost: []string{risk},
		Means: "The cluster had a member that is not listed above. It may be the most advanced one, or still be running; " +
			"an arbitrator left alone stays Primary.",
		Will: []string{
			"Add the address of that member to config.toml or to the command line, and restart galeratop.",
			"For an arbitrator, check its host with pgrep garbd, and stop it with systemctl stop garb.",
			"If each is stopped, or is only another name for a known node, type " + quoted(allStoppedWords) + ".",
		},
		Question: &steps.Question{Need: steps.NeedWords, Words: allStoppedWords, Risk: risk, Text: "declare that no other member runs"},
	}
	m.ByHand = onArbitrators(cr.arbitratorHosts, "systemctl stop garb", "an arbitrator must be stopped before a bootstrap")
	for name := range cr.garbds { // stopArbitrators has found none there
		m.ByHand = slices.DeleteFunc(m.ByHand, func(c steps.ManualCommand) bool { return c.Node == name })
	}
	if allKnown {
		m.Means = "No option file that could be read lists the members. Another one may still be running."
	}
	for _, s := range strangers {
		m.Found = append(m.Found, row(s.by, s.in, s.address))
	}
	if crowded != nil {
		had := len(crowded.reading.State.Gvwstate.Value.Members)
		text := fmt.Sprintf("%d members in its last view, but only %d nodes are known", had, len(cr.members))
		m.Found = append(m.Found, row(crowded.Name, "gvwstate.dat", text))
	}
	if arbitrators > 0 {
		m.Found = append(m.Found, row("", "arbitrators in the last Primary Component", strconv.Itoa(arbitrators)))
	}
	return m
}

// hasMemberList reports whether anything but the command line has told who the members are.
func (ms members) hasMemberList() bool {
	return slices.ContainsFunc(ms, func(n *node) bool {
		return n.Belongs() || n.peersInFiles() != nil
	})
}

// unknownMember is a member that is listed somewhere but matches no known node.
type unknownMember struct{ address, by, in string }

// stoppedArbitrators returns the arbitrators' hosts that show no garbd, or that a person has declared dead.
func (cr *crash) stoppedArbitrators() (hosts []string) {
	if cr.declared(arbitratorDead) && len(cr.arbitratorHosts) <= 1 { // stopArbitrators has found none that runs
		return []string{cmp.Or(cr.arbitratorHosts...)}
	}
	for _, name := range cr.arbitratorHosts {
		if running, read := cr.garbds[name]; read && len(running) == 0 {
			hosts = append(hosts, name)
		}
	}
	return hosts
}

func (cr *crash) strangers(arbitrators []string) []unknownMember {
	var out []unknownMember
	add := func(address, by, in string) {
		bare := hostport.Host(address)
		if bare == "" || slices.Contains(arbitrators, bare) || slices.Contains(cr.retiredHosts, bare) {
			return
		}
		if !slices.ContainsFunc(cr.members, func(n *node) bool { return n.hasHost(bare) }) &&
			!slices.ContainsFunc(out, func(s unknownMember) bool { return s.address == bare }) {
			out = append(out, unknownMember{bare, by, in})
		}
	}
	for _, name := range cr.unknownInLogs(len(arbitrators)) {
		out = append(out, unknownMember{name, "", "a member of the last Primary Component, by the error logs"})
	}
	for _, n := range cr.members {
		members, _ := n.Status().Members()
		for _, m := range members {
			add(m, n.Name, "wsrep_incoming_addresses")
		}
		for _, p := range n.peersInFiles() {
			add(p.String(), n.Name, "wsrep_cluster_address")
		}
	}
	return out
}

// unknownInLogs returns the members of the newest logged view that match no node, such as an arbitrator. Each node
// whose log was not read may account for one of them. A node whose name is not unique must show that it was in the view.
func (cr *crash) unknownInLogs(arbitrators int) []string {
	v := cr.loggedView
	if v == nil {
		return nil
	}
	names, unnamed := slices.Clone(v.Names()), 0
	for range arbitrators {
		if i := slices.Index(names, model.ArbitratorName); i >= 0 {
			names = slices.Delete(names, i, i+1)
		}
	}
	for _, n := range cr.members {
		l := n.log
		if l == nil {
			unnamed++
		}
		i := slices.IndexFunc(names, func(name string) bool { return l != nil && l.Name == name || n.hasHost(name) })
		if i < 0 {
			continue
		}
		shared := n.SharedName != "" || slices.Contains(v.Names()[slices.Index(v.Names(), names[i])+1:], names[i])
		if !shared || l != nil && l.WasIn(v) {
			names = slices.Delete(names, i, i+1)
		}
	}
	if len(names) <= unnamed {
		return nil
	}
	return slices.Compact(names)
}

// hasHost reports whether a host name or IP address belongs to the node.
func (n *node) hasHost(bare string) bool {
	all, names := append([]string{n.Address, n.Name}, n.Aliases...), []string(nil)
	if n.Sample != nil {
		all = append(all, n.Sample.Server.Incoming, n.Sample.Server.Hostname)
		names = append(names, n.Sample.Server.NodeName)
	}
	if n.reading != nil && n.reading.State != nil {
		all = append(all, n.reading.State.Host)
		if o := &n.reading.State.Options; o.Known() {
			all = append(all, o.Value.Values["wsrep_node_address"], o.Value.Values["bind_address"])
			names = append(names, o.Value.Values["wsrep_node_name"])
		}
	}
	if n.SharedName == "" { // or else it may be another member's host name
		all = append(all, names...)
	}
	return slices.ContainsFunc(all, func(a string) bool { return a != "" && strings.EqualFold(hostport.Host(a), bare) }) ||
		(n.SharedName == "" && n.IsPeer(model.Peer{Host: bare, Port: n.GroupPort()}))
}
