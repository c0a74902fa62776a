package collector

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/model"
)

const (
	// rosterInterval is how often the roster is reloaded, and saved if outdated.
	rosterInterval = time.Minute
	// rosterFlushTimeout bounds the last write at exit, in case the disk hangs.
	rosterFlushTimeout = 300 * time.Millisecond
	// rememberedFor is how long a departed member is still polled.
	rememberedFor = 30 * 24 * time.Hour
)

// rosterWorker does all roster I/O on its own goroutine, so that nothing else waits for the disk.
type rosterWorker struct {
	file     roster.File
	updates  chan roster.Cluster
	results  chan rosterResult
	done     chan struct{}
	reload   chan struct{}
	reloaded time.Time // when that was last asked for; only the assembler uses it
}

type rosterResult struct {
	clusters roster.Clusters
	err      error
}

func newRosterWorker(file roster.File) *rosterWorker {
	return &rosterWorker{
		file: file, updates: make(chan roster.Cluster, 1), results: make(chan rosterResult, 1),
		done: make(chan struct{}), reload: make(chan struct{}, 1),
	}
}

// reloadSoon has the file read again, at most every two seconds.
func (m *rosterWorker) reloadSoon(now time.Time) {
	if now.Sub(m.reloaded) >= 2*time.Second && len(m.reload) == 0 {
		m.reloaded = now
		m.reload <- struct{}{}
	}
}

// run loads the file and saves updates until the context ends.
func (m *rosterWorker) run(ctx context.Context) {
	defer close(m.done)
	if m.file.Path == "" {
		return
	}
	ticker := time.NewTicker(rosterInterval)
	defer ticker.Stop()
	for {
		clusters, err := m.file.Read()
		select {
		case m.results <- rosterResult{clusters, err}:
		case <-ctx.Done():
		}
		select {
		case <-ticker.C:
		case <-m.reload:
		case seen := <-m.updates:
			m.write(&seen)
		case <-ctx.Done():
			select {
			case seen := <-m.updates:
				m.write(&seen)
			default:
			}
			return
		}
	}
}

func (m *rosterWorker) write(seen *roster.Cluster) {
	_, err := m.file.Update(func(c *roster.Clusters) bool {
		if !c.NeedsUpdate(seen) {
			return false
		}
		c.Merge(*seen)
		return true
	})
	if err != nil {
		select {
		case m.results <- rosterResult{err: err}:
		default:
		}
	}
}

func (a *assembler) handleRoster(r rosterResult) {
	a.rosterLoaded = true
	if r.err != nil {
		if !a.rosterFailed {
			a.diagnosis.Note(time.Now(), "the member list cannot be saved on this machine: "+model.Printable(r.err.Error(), 300))
		}
		a.rosterFailed = true
	} else {
		a.clusters = r.clusters.DropInvalid()
		a.applyRoster(time.Now())
		a.admit(time.Now()) // a node may have been accepted
	}
	a.markSettled()
}

// wait waits briefly for the last write.
func (m *rosterWorker) wait() {
	select {
	case <-m.done:
	case <-time.After(rosterFlushTimeout):
	}
}

// saveRoster queues the current members for saving.
func (a *assembler) saveRoster(now time.Time) {
	if a.rosterWorker.file.Path == "" || a.discovering || !a.rosterDirty && now.Sub(a.rosterSaved) < rosterInterval {
		return
	}
	name, history, _ := a.nodes.identity()
	if history == "" {
		name, history, _ = a.nodes.plainIdentity()
	}
	if name == "" || history == "" {
		return
	}
	seen := roster.Cluster{Name: name, Histories: []string{history}, Seen: now, Arbitrators: a.arbitratorsToSave()}
	for _, n := range a.nodes {
		if !n.belongs(name) {
			continue
		}
		entry, known := a.rosterEntry(n, now)
		if !known {
			return
		}
		seen.Nodes = append(seen.Nodes, entry)
	}
	if name == roster.Plain {
		a.addSources(&seen)
	}
	if len(seen.Nodes) == 0 {
		return
	}
	select {
	case <-a.rosterWorker.updates:
	default:
	}
	a.rosterWorker.updates <- seen
	a.rosterDirty, a.rosterSaved = false, now
}

// arbitratorsToSave keeps a remembered one until its host has said that it is none.
func (a *assembler) arbitratorsToSave() []string {
	all := slices.Clone(a.garbds)
	for _, n := range a.nodes {
		undecided := n.configOnly() && n.identity.told == nil
		if undecided && slices.Contains(a.own.Arbitrators, n.group) {
			all = append(all, n.group)
		}
	}
	return all
}

// belongs reports whether to save the node with a cluster, as a member or a discovered replica. Members of other
// clusters may be monitored alongside.
func (n *node) belongs(cluster string) bool {
	if n.sample != nil && n.sample.Status.Galera() && n.sample.Server.ClusterName != cluster {
		return false
	}
	return !n.member.IsZero() || n.named || n.fedBy != ""
}

// addSources adds the sources of discovered replicas, which identify the roster entry next time.
func (a *assembler) addSources(seen *roster.Cluster) {
	for _, n := range a.nodes {
		if len(seen.Nodes) > 0 && n.fedBy == "" && n.sample != nil {
			entry, _ := a.rosterEntry(n, seen.Seen) // without Galera, nothing is announced
			seen.Nodes = append(seen.Nodes, entry)
		}
	}
	for i := range seen.Nodes {
		seen.Nodes[i].Name = "" // a host name, which servers may share
	}
}

// rosterEntry returns what to remember of a node; known is false while it is open which address that is.
func (a *assembler) rosterEntry(n *node, now time.Time) (e roster.Node, known bool) {
	view := n.view(now)
	e = roster.Node{Address: n.address, Member: n.member, Name: n.name, Group: n.group, Replica: n.fed}
	known = true
	if n.lead && n.sample == nil && !n.member.IsZero() {
		e.Name = "" // it is only remembered, and a member with that name may be the same server at a new address
	}
	if n.sample != nil {
		var accepted bool
		e.Address, accepted, known = a.rememberedAddress(n)
		if accepted {
			e.Accepted = now
		}
		e.Name = view.Name
		if segment := view.Segment(); segment.Known {
			e.Segment = &segment.V
		}
		if place := view.GroupAddress(); place.Host != "" {
			e.Group = place.String()
		}
	}
	if a.isPinned(n) { // its IP address may be another container's tomorrow
		e.Address, e.Group = n.address, ""
		return e, true
	}
	for _, address := range append([]string{n.address}, n.aliases...) {
		if address != e.Address && (!isLocal(address) || isLocal(e.Address)) {
			e.Aliases = append(e.Aliases, address)
		}
	}
	return e, known
}

// identity returns the cluster's name, state UUID and member addresses. They are empty until a node has answered.
func (ns nodes) identity() (name, history string, addresses []string) {
	for _, n := range ns {
		if n.sample == nil || n.lead || !n.sample.Status.Galera() {
			continue
		}
		if name == "" || history == "" {
			members, _ := n.sample.Status.Members()
			name, history, addresses = n.sample.Server.ClusterName, n.sample.Status.ClusterStateUUID, members
		}
		addresses = append(addresses, n.address)
	}
	return name, history, addresses
}

// plainIdentity is identity for servers without Galera. They need a roster entry too, to remember accepted replicas and
// to find them when their source is down.
func (ns nodes) plainIdentity() (name, history string, addresses []string) {
	for _, n := range ns {
		switch {
		case n.sample == nil:
		case !(&model.Node{Sample: n.sample}).WithoutGalera():
			return "", "", nil
		default:
			name, history, addresses = roster.Plain, cmp.Or(history, n.sample.Server.UID, n.address), append(addresses, n.address)
		}
	}
	return name, history, addresses
}

// applyRoster adds members seen earlier and drops those that the user declared gone.
func (a *assembler) applyRoster(now time.Time) {
	name, history, addresses := a.nodes.identity()
	if name != "" {
		cluster := a.clusters.Find(name, history, addresses)
		if cluster == nil {
			cluster = a.clusters.Find(a.nodes.plainIdentity())
		}
		if cluster != nil {
			a.restoreNodes(cluster, true, now)
		}
		return
	}
	// No seed answers. If the seeds match exactly one known cluster, try its other members.
	if a.nodes.anyConnecting() {
		return
	}
	for _, n := range a.nodes {
		addresses = append(addresses, n.address)
	}
	if found := a.clusters.WithAddress(addresses); len(found) == 1 {
		a.restoreNodes(found[0], false, now)
	}
}

func (ns nodes) anyConnecting() bool {
	return slices.ContainsFunc(ns, func(n *node) bool { return n.link == model.LinkConnecting })
}

func (a *assembler) restoreNodes(cluster *roster.Cluster, lead bool, now time.Time) {
	a.own, a.gone = *cluster, nil
	for i := range cluster.Nodes {
		r := &cluster.Nodes[i]
		if r.Gone() {
			a.gone = append(a.gone, r)
			continue
		}
		// A virtual IP may be an alias of several, but one node stands for one of them only.
		at := slices.IndexFunc(a.nodes, func(n *node) bool {
			return n.hasAddress(r.Address) || (n.sample == nil && cluster.Node(n.address) == r) || n.isRemembered(r)
		})
		if at >= 0 {
			a.nodes[at].restore(r)
			a.nodes[at].identity.remembered = r.Address
			continue
		}
		if r.Member.IsZero() && !a.nodes.anyUp() {
			a.restoreReplica(r, now)
		}
		if r.Member.IsZero() || now.Sub(r.Member) > rememberedFor || len(a.nodes) >= maxLeads || a.nodes.moved(r.Name, r.NameShared) {
			continue
		}
		var n *node
		if !cluster.Accepts(r) {
			if n = a.addUntrusted(withPort(r.Address), ""); n == nil {
				continue
			}
		} else {
			n = a.add(withPort(r.Address))
		}
		n.setLead(lead)
		n.restore(r)
		n.requestPoll(now, a.rowLimit())
	}
	a.dropGone()
}

// restoreReplica adds a replica that its source listed when it last answered.
func (a *assembler) restoreReplica(r *roster.Node, now time.Time) {
	if r.Replica.IsZero() || now.Sub(r.Replica) > rememberedFor {
		return
	}
	if n := a.addReplica(withPort(r.Address), a.nodes[0].id); n != nil {
		n.fed = r.Replica
		n.setLead(false) // nothing else can be shown
	}
}

// isRemembered reports whether a node that has answered is that of an entry with another address.
func (n *node) isRemembered(r *roster.Node) bool {
	return n.sample != nil && r.Has(n.address) && slices.Contains([]string{"", n.view(time.Now()).Name}, r.Name)
}

// restore fills in from the roster what the node has not reported itself.
func (n *node) restore(r *roster.Node) {
	if r.Member.After(n.member) {
		n.member = r.Member
	}
	if n.sample == nil {
		n.name, n.group, n.nameShared = cmp.Or(n.name, r.Name), cmp.Or(n.group, r.Group), r.NameShared
		n.segment = r.Segment
	}
}

// dropGone drops nodes that were declared gone or have moved, unless they are up, seeds or expected.
func (a *assembler) dropGone() {
	a.nodes = slices.DeleteFunc(a.nodes, func(n *node) bool {
		drop := n.link != model.LinkUp && !n.seed && !n.expected &&
			(a.isGone(n.address, n.group) || n.lead && n.sample == nil && a.nodes.moved(n.name, n.nameShared))
		if drop {
			n.stop()
		}
		return drop
	})
}

// moved reports whether a node with this unique name is up at any address, so that it is not reported missing at its
// old one.
func (ns nodes) moved(name string, namesakes bool) bool {
	return name != "" && !namesakes && slices.ContainsFunc(ns, func(n *node) bool {
		return n.link == model.LinkUp && n.sample.Server.NodeName == name
	})
}

// isGone reports whether the user declared the node with this client or group address gone. Running servers may still
// list it by a host name, which leads to its address or, once that is removed too, begins with its name.
func (a *assembler) isGone(address, group string) bool {
	host, port, _ := net.SplitHostPort(group)
	resolved := a.hosts[host].addresses
	return slices.ContainsFunc(a.gone, func(r *roster.Node) bool {
		leadsThere := func(ip string) bool { return net.JoinHostPort(ip, port) == r.Group }
		switch {
		case r.Has(address), group != "" && r.Group == group:
			return true
		case len(resolved) > 0:
			return slices.ContainsFunc(resolved, leadsThere)
		}
		return r.Name != "" && !r.NameShared && strings.HasPrefix(host+".", r.Name+".")
	})
}
