package routing

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// findUnread finds balancers that do not answer.
func findUnread(f *front) (out []model.Finding) {
	for i := range f.Balancers {
		b := &f.Balancers[i]
		if b.Link == model.LinkConnecting {
			f.Suspect(model.LevelWarning)
		}
		if b.Up() || b.Link == model.LinkConnecting {
			continue
		}
		x := model.Finding{
			About: b.Name, Title: "Not known where " + b.Name + " sends clients: it does not answer",
			Evidence: []model.Evidence{rule.Fact("", b.Name, b.Kind.Name()+" at "+b.Address)},
			Why:      "It may be down, and its clients with it. Or it may send them to a node that cannot serve, unnoticed.",
			Do: []string{
				"See on its host whether " + b.Kind.Name() + " runs.",
				"If it does, compare its address and account with those in config.toml: galeratop doctor tries them.",
			},
		}
		if b.Failure != nil {
			x.Title = "Not known where " + b.Name + " sends clients: " + mark.Message(model.Printable(b.Failure.Text, 120))
			x.Since, x.Evidence = b.Failure.Since, append(x.Evidence, rule.Fact("", "not readable", mark.Message(b.Failure.Text)))
		}
		out = append(out, x)
	}
	return out
}

// lacking returns the names of the balancers that have a node in no pool.
func (f *front) lacking(n *model.Node) (names []string) {
	for i := range f.Balancers {
		if b := &f.Balancers[i]; b.Up() && len(b.Of(n.ID)) == 0 {
			names = append(names, b.Name)
		}
	}
	return names
}

// findMissingBackends finds members that a balancer does not have.
func findMissingBackends(f *front) (out []model.Finding) {
	for _, n := range f.Nodes {
		names := f.lacking(n)
		if len(names) == 0 || !n.Synced() {
			continue
		}
		places := humanize.Some(names)
		x := model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title:    n.Name + " is a member, but " + places + humanize.Agree(len(names), " does", " do") + " not know it",
			Evidence: append([]model.Evidence{rule.Reported(n, "address", n.Address)}, f.evidence(f.routes.to(n.ID))...),
			Why:      "It gets no clients from there, and cannot take over when the others fail.",
			Do:       []string{"Add " + n.Name + " to the pools of " + places + ", unless it is kept free for backups or reports."},
		}
		// Then it was meant to be there.
		dead := f.routes.to("").where(func(r route) bool { return r.failing() && slices.Contains(names, r.pool.balancer.Name) })
		if len(dead) > 0 {
			x.Level, x.Title = model.LevelWarning, x.Title+"; "+humanize.Some(f.servers(dead))+" may be a wrong or old address of it"
			x.Evidence = append(x.Evidence, f.evidence(dead)...)
			x.Do = []string{"Correct the address at " + dead.places() + ". If the node has moved, have the balancer resolve its name anew."}
		}
		out = append(out, x)
	}
	return out
}

// findForeignBackends finds servers in the cluster's pools that are no members. Replicas are at home in a pool for reads,
// and a linked cluster or a source may stand by.
func findForeignBackends(f *front) (out []model.Finding) {
	if f.Looking || slices.ContainsFunc(f.Whole.Nodes, (*model.Node).Connecting) {
		return nil
	}
	foreign := f.routes.where(func(r route) bool {
		if n := f.Whole.Node(r.Node); n != nil {
			return f.Node(n.ID) == nil && r.writes() && r.active() && !f.migratesFrom(n, r.pool)
		}
		return !r.ordered() // HAProxy keeps the free slots of a server-template in maintenance
	})
	byName := foreign.by(func(r route) string { return serverName(f.Whole, r.Backend) })
	for _, name := range f.servers(foreign) {
		out = append(out, f.foreign(name, byName.Of[name]))
	}
	return out
}

// migratesFrom reports whether a server outside is still the only writer, and feeds the cluster.
func (f *front) migratesFrom(n *model.Node, p *pool) bool {
	return f.Whole.Feeds(n) && judge.ReadOnly(n) != model.On && len(p.routes.where(route.active)) == 1
}

func (f *front) foreign(name string, rs routes) model.Finding {
	what, n := "no known member", f.Whole.Node(rs[0].Node)
	x := model.Finding{
		About: name, Nodes: rs.nodes(), Evidence: f.evidence(rs),
		Why: "What clients write there does not reach this cluster, and what they read may be old or somebody else's.",
		Do:  []string{"Find out what answers there. If it is a member, give the balancer the address that the member announces."},
	}
	if n != nil {
		what, x.Do = "no member", []string{readsAdvice(rs[0])}
		if cluster := f.Whole.LinkedClusters()[n.ID]; cluster != "" {
			what = "in cluster " + cluster
		} else if f.Whole.IsReplica(n) {
			what = "an asynchronous replica"
		}
	}
	x.Do = append(x.Do, "Otherwise take it out of the pool.")
	sent := rs.where(func(r route) bool { return r.used() && r.writes() })
	if len(sent) > 0 {
		x.Title = sent.doing("sends", "send") + " clients to " + name + ", which is " + what
		return x
	}
	x.Level, x.Title = model.LevelNotice, rs.doing("has", "have")+" "+name+" in pool "+rs[0].Pool+", which is "+what
	if !rs.has(func(r route) bool { return r.in() && r.writes() }) {
		x.Kind = model.KindStanding // a leftover, or a replica that is not watched
	}
	return x
}
