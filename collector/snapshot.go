package collector

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// snapshot builds the snapshot of one tick. Each stage reads only what the stages before it have written.
func (a *assembler) snapshot(now time.Time) *model.Snapshot {
	s := a.gatherSamples(now)
	a.identifyCluster(s)
	a.addFacts(s)
	a.addFindings(s)
	a.followUp(s)
	a.sources.Start() // the reads that have become due use the snapshot, so it must not change any more
	return s
}

// gatherSamples returns a snapshot with what each node has last answered, seeds first.
func (a *assembler) gatherSamples(now time.Time) *model.Snapshot {
	if !a.inKubernetes() {
		a.nodes.nameUnsampled()
	}
	s := &model.Snapshot{Tick: a.tick, At: now, Interval: a.interval, Cluster: a.c.options.Cluster}
	s.MembersFound = !a.discovering && !a.pods.Looking
	s.Looking = !s.MembersFound || a.pendingProbes > 0 || !a.rosterLoaded
	for _, n := range a.nodes {
		if !n.isLeftOut() {
			s.Nodes = append(s.Nodes, n.view(now))
		}
	}
	s.ArbitratorHosts = a.arbitratorHosts(s.Nodes)
	blameTunnel(s, a.c.options.Tunnel.Broken())
	return s
}

// identifyCluster names the cluster and its nodes, sorts those, and marks the ones that the group lists.
func (a *assembler) identifyCluster(s *model.Snapshot) {
	// Seeds come first, so they determine the home cluster.
	runsGalera := func(n *model.Node) bool { return n.Sample != nil && !n.WithoutGalera() }
	if i := slices.IndexFunc(s.Nodes, runsGalera); i >= 0 {
		s.Home = s.Nodes[i].Sample.Server.ClusterName
	}
	s.Cluster = cmp.Or(s.Cluster, s.Home, a.nodes.clusterInFiles())
	disambiguateNames(s.Nodes)
	slices.SortStableFunc(s.Nodes, func(x, y *model.Node) int {
		return cmp.Or(humanize.CompareNatural(x.Name, y.Name), cmp.Compare(x.ID, y.ID))
	})
	markListed(s.Nodes)
}

// addFacts adds what was read beside the samples, and what follows from both without a judgement.
func (a *assembler) addFacts(s *model.Snapshot) {
	a.usage.fill(s)
	a.logs.fillUnreached(s)
	galera.Complete(s) // it reads the hosts' facts, and writes the components that the rest needs
	a.fillBalancers(s)
	a.sources.Fill(s)
	a.fillPartings(s)
}

// addFindings adds where each node stands, and then the findings and the verdict.
func (a *assembler) addFindings(s *model.Snapshot) {
	if err := a.c.options.Handover.Fill(a.diagnosis, s); err != nil && !a.handoverFailed {
		a.diagnosis.Note(s.At, "a restart would forget what was seen: "+model.Printable(err.Error(), 300))
		a.handoverFailed = true
	}
	a.diagnosis.Limited(a.c.Limits()).Next(s)
}

// followUp decides from the findings what is read next, says what was not seen, and stores what must be remembered.
func (a *assembler) followUp(s *model.Snapshot) {
	a.usage.pace(s, model.Subject(a.c.demand.Load()))
	for _, n := range a.nodes {
		n.wanted.Store(uint32(s.Wanted[n.id]))
	}
	a.logs.update(s)
	a.sources.Finish(s)
	a.fillRetired(s)
	s.NotSeen = append(a.failures.unseen(s.At), s.NotSeen...)
	a.c.options.Apart.Observe(s)
	a.c.options.Handover.Keep(a.diagnosis, s)
}

// disambiguateNames names servers by address if all they have is a shared host name.
func disambiguateNames(nodes []*model.Node) {
	shared := map[string]int{}
	for _, n := range nodes {
		shared[n.Name]++
	}
	for _, n := range nodes {
		if shared[n.Name] > 1 && n.Sample != nil && (n.Sample.Server.NodeName == "" || n.Plain()) {
			n.Name = strings.TrimSuffix(n.Address, ":3306")
		}
	}
}

// markListed marks the nodes that the newest view of a reachable Primary Component names.
func markListed(nodes []*model.Node) {
	witnesses := model.NodesWhere(nodes, func(o *model.Node) bool {
		return o.Up() && o.Status().InPrimary() && !model.Superseded(nodes, o)
	})
	for _, n := range nodes {
		n.Listed = slices.ContainsFunc(witnesses, func(o *model.Node) bool {
			return o.Status().HasMember(n.HasAddress) || listsByName(o, n)
		})
	}
}

// listsByName reports whether a member's current table has a node that announces no address.
func listsByName(member, n *model.Node) bool {
	table := member.Sample.Slow.Members
	if table == nil || int64(len(table.Rows)) != member.Status().ClusterSize.Or(-1) {
		return false
	}
	return slices.ContainsFunc(table.Rows, func(m model.Member) bool {
		return isPlaceholder(m.Address) && (m.Name == n.Name || n.IsPeer(model.Peer{Host: m.Name, Port: n.GroupPort()}))
	})
}
