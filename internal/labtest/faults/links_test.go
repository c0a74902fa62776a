package faults

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// cutLab is a cluster and the cuts that were made in it.
type cutLab struct {
	*testing.T
	c    *cluster.Cluster
	r    *rand.Rand
	cuts map[[2]string]bool // from, to
}

var thisHost = inventory.Hosts{Transport: transport.Transport{Prefix: []string{}}}

// regrouped is longer than the lab's evs.inactive_timeout and the views that follow it.
const regrouped = 14 * time.Second

func startCutLab(t *testing.T, size int, options ...cluster.Option) *cutLab {
	tier.RequireRoot(t)
	return &cutLab{T: t, c: cluster.Start(t, size, append(options,
		cluster.WithTimeouts(cluster.Short))...), cuts: map[[2]string]bool{}}
}

func (l *cutLab) drop(from, to *cluster.Node) {
	l.cuts[[2]string{from.Name, to.Name}] = true
	must(l, from.DropTo(l.Context(), to))
}

// keepOnly cuts all links but some, given by positions in the order.
func (l *cutLab) keepOnly(order []*cluster.Node, kept func(i, j int) bool) {
	for i, a := range order {
		for j, b := range order {
			if i != j && !kept(min(i, j), max(i, j)) {
				l.drop(a, b)
			}
		}
	}
}

var shapes = []string{"one link", "one direction", "bridge", "ring", "healing in part"}

func (l *cutLab) draw(shape string) {
	order := l.c.Nodes()
	l.r.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	last := len(order) - 1
	switch shape {
	case "one link":
		l.keepOnly(order, func(_, j int) bool { return j > 1 })
	case "one direction":
		l.drop(order[0], order[1])
	case "bridge":
		bridge := 1 + l.r.IntN(last-1)
		l.keepOnly(order, func(i, j int) bool { return j <= bridge || i >= bridge })
	case "ring": // of three, it is a chain
		l.keepOnly(order, func(i, j int) bool { return j == i+1 || (j-i == last && last > 2) })
	default:
		l.keepOnly(order, func(int, int) bool { return false })
		time.Sleep(regrouped)
		sides := make([]int, len(order))
		for i := range sides {
			sides[i] = l.r.IntN(2)
		}
		sides[0], sides[1], sides[last] = 0, 0, 1
		for i, a := range order {
			for j, b := range order {
				if sides[i] == sides[j] {
					delete(l.cuts, [2]string{a.Name, b.Name})
					must(l, a.PassTo(l.Context(), b))
				}
			}
		}
	}
	time.Sleep(regrouped)
}

var (
	loggedView   = regexp.MustCompile(`view\(view_id\([^)]*\) memb \{([^}]*)\}`)
	loggedMember = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}`)
)

// loggedViews returns each node's last view by its own log, and a text that changes with every view.
func (l *cutLab) loggedViews() (views map[string]string, stamp string) {
	views = map[string]string{}
	var counts strings.Builder
	for _, n := range l.c.Nodes() {
		all := loggedView.FindAllStringSubmatch(n.Log(), -1)
		views[n.Name] = strings.Join(loggedMember.FindAllString(all[len(all)-1][1], -1), " ")
		counts.WriteString(strconv.Itoa(len(all)) + " ")
	}
	return views, counts.String()
}

// steadyChecks returns a check with the hosts and one without, between two equal looks at the logs.
func (l *cutLab) steadyChecks() (withHosts, alone *model.Snapshot, views map[string]string) {
	for range 4 {
		views, before := l.loggedViews()
		withHosts = coldCheck(l.T, l.c.Addresses(), thisHost)
		alone = coldCheck(l.T, l.c.Addresses(), inventory.Hosts{})
		if _, after := l.loggedViews(); after == before {
			return withHosts, alone, views
		}
	}
	l.Fatal("not staged: the views keep changing")
	return nil, nil, nil
}

func (l *cutLab) checkComponents(s *model.Snapshot, views map[string]string, mayDoubt bool) {
	for _, a := range s.Nodes {
		c := s.ComponentOf(a.ID)
		if c == nil {
			l.Fatalf("%s is in no component", a.Name)
		}
		for _, b := range s.Nodes {
			doubted := slices.Contains(c.MayInclude, b.ID) && mayDoubt
			if got, want := slices.Contains(c.Nodes, b.ID), views[a.Name] == views[b.Name]; got != want && !doubted {
				l.Errorf("%s with %s: %v, but the logs have %q", a.Name, b.Name, got, views)
			}
		}
	}
}

func (l *cutLab) checkLinks(s *model.Snapshot, views map[string]string) {
	if want := len(s.Nodes) * (len(s.Nodes) - 1) / 2; len(s.PeerLinks) != want {
		l.Fatalf("%d links, want %d", len(s.PeerLinks), want)
	}
	relayed := false
	for _, link := range s.PeerLinks {
		a, b := s.Node(link.Ends[0]).Name, s.Node(link.Ends[1]).Name
		want := model.PeerCut
		switch {
		case !l.cuts[[2]string{a, b}] && !l.cuts[[2]string{b, a}]:
			want = model.PeerDirect
		case views[a] == views[b]:
			want, relayed = model.PeerRelayed, true
		}
		if link.State != want {
			l.Errorf("%s to %s: %+v, want %s", a, b, link, want)
		}
	}
	found := slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "peer-link-down" })
	if found != relayed {
		l.Errorf("link-down: %v, want %v", found, relayed)
	}
}

// stopOne stops a node that is called stoppable: the one with most links, as the likeliest to relay.
func (l *cutLab) stopOne(s *model.Snapshot) (what string) {
	primary := s.SolePrimary()
	if primary == nil {
		return "no Primary Component"
	}
	stoppable := slices.DeleteFunc(slices.Clone(primary.Nodes), func(id string) bool {
		return nodes.QuorumAfterStop(nodes.CaseOf(s, s.Node(id), nil)).Verdict != actions.Met
	})
	if len(stoppable) == 0 { // as in a ring of five
		if l.survivesStop(s, primary.Nodes[0]) {
			l.Error("no node may be stopped, but the rest has survived a stop")
		}
		return "none stoppable"
	}
	broken := func(id string) int {
		sound := func(p model.PeerLink) bool { return !p.Bad() || !p.Joins(id) }
		return len(slices.DeleteFunc(slices.Clone(s.PeerLinks), sound))
	}
	id := slices.MinFunc(stoppable, func(a, b string) int { return broken(a) - broken(b) })
	if !l.survivesStop(s, id) {
		l.Errorf("%s was called stoppable, and the rest has fallen apart", s.Node(id).Name)
	}
	return fmt.Sprintf("%d of %d stoppable", len(stoppable), len(primary.Nodes))
}

// survivesStop stops a node, and reports whether all other members are still in one Primary Component.
func (l *cutLab) survivesStop(s *model.Snapshot, stopped string) bool {
	all, members := l.c.Nodes(), s.SolePrimary().Nodes
	server := func(id string) *cluster.Node {
		return all[slices.IndexFunc(all, func(n *cluster.Node) bool { return n.Name == s.Node(id).Name })]
	}
	must(l, server(stopped).Stop(l.Context()))
	time.Sleep(regrouped)
	return !slices.ContainsFunc(members, func(id string) bool {
		if id == stopped {
			return false
		}
		status, err := server(id).Status(l.Context())
		must(l, err)
		return status["wsrep_cluster_status"] != "Primary" || status["wsrep_cluster_size"] != strconv.Itoa(len(members)-1)
	})
}

func TestRandomCutsAreToldAsTheyWereMade(t *testing.T) {
	tier.Nightly(t)
	for _, seed := range program.Seeds(t, len(shapes)) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 98))
			l := startCutLab(t, 3+r.IntN(3))
			l.r = r
			shape := shapes[seed%uint64(len(shapes))]
			l.draw(shape)
			t.Logf("%s among %d", shape, len(l.c.Nodes()))
			withHosts, alone, views := l.steadyChecks()
			l.checkComponents(withHosts, views, false)
			l.checkComponents(alone, views, true)
			l.checkLinks(withHosts, views)
			t.Log(l.stopOne(withHosts))
		})
	}
}

func TestSoundLinksRaiseNothing(t *testing.T) {
	tier.Nightly(t)
	l := startCutLab(t, 3, cluster.WithNodeOption("db3", "wsrep_provider_options", "gmcast.segment=1"))
	_, err := l.c.Garbd(t.Context())
	must(t, err)
	_, err = l.c.Load(t.Context(), cluster.LoadOptions{Pause: 10 * time.Millisecond})
	must(t, err)
	changed := make(chan error, 1)
	go func() {
		ctx, db2, db3 := t.Context(), l.c.Node(2), l.c.Node(3)
		stop := func(n *cluster.Node) error {
			defer time.Sleep(7 * time.Second) // with segments, a rejoin within a second or two can cost the quorum
			return n.Stop(ctx)
		}
		changed <- errors.Join(stop(db2), db2.Start(ctx), stop(db3), db3.Wipe(ctx), db3.Start(ctx))
	}()
	for len(changed) == 0 {
		for _, s := range coldSnapshots(t, l.c.Addresses(), "mon", thisHost) {
			for _, f := range s.Findings {
				if strings.HasPrefix(f.Rule, "peer-link-") {
					t.Errorf("during restarts and an SST: %+v", f)
				}
			}
		}
	}
	must(t, <-changed)
	links := coldCheck(t, l.c.Addresses(), thisHost).PeerLinks
	if len(links) != 6 || slices.ContainsFunc(links, func(p model.PeerLink) bool { return p.State != model.PeerDirect }) {
		t.Errorf("with two segments and garbd: %+v", links)
	}
}
