package nodes

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/gtid"
)

// LinkEffects describes how stopping a server affects replication from and to it, and which servers could take over.
func LinkEffects(c *Case) []string {
	var out []string
	s, n := c.Whole(), c.node
	links := n.Links()
	for i := range links {
		l := &links[i]
		if l.Idle() {
			continue
		}
		text := "Replication from " + s.SourceName(l) + " stops until " + n.Name + " is back."
		if !n.WithoutGalera() {
			text += " Meanwhile the cluster gets no writes from there. " + takeoverAdvice(s, n, l)
		}
		out = append(out, text)
	}
	replicas := s.Replicas(n)
	if all := slices.Concat(replicas, s.UnseenReplicas(n)); len(all) > 0 {
		out = append(out, actions.Names(all)+" "+humanize.Agree(len(all), "replicates", "replicate")+" from "+n.Name+
			" and "+humanize.Agree(len(all), "gets", "get")+" nothing until it is back.")
	}
	const mostNamed = 3
	for _, r := range replicas[:min(len(replicas), mostNamed)] {
		out = append(out, newSourceAdvice(s, r, n))
	}
	return out
}

// takeoverAdvice says which member could take over a link, or why none can.
func takeoverAdvice(s *model.Snapshot, n *model.Node, l *model.Source) string {
	why := "no other Synced member has a link to it"
	for _, o := range galera.Counterparts(s, n, l) {
		if !o.Synced() || s.GivenUp(o.ID) {
			continue
		}
		var at gtid.Position
		if at, why = galera.TakeoverPosition(s, o, galera.LinkTo(o, l)); why == "" {
			return o.Name + " can take over at " + at.String() + ", with the action \"Take over replication\"."
		}
	}
	return humanize.Join("No member can take over.", why)
}

// newSourceAdvice says which other source a replica could use, judged by the preconditions of move-replica.
func newSourceAdvice(s *model.Snapshot, replica, source *model.Node) string {
	if !replica.Up() {
		return replica.Name + " does not answer, and cannot be moved to another source."
	}
	why, l := "", s.LinkFrom(source, replica)
	for _, to := range s.Nodes {
		if to == replica || to == source || !to.Up() || source.InGroup() && !to.Synced() {
			continue
		}
		refused := ""
		for _, check := range moveRows[0].allChecks() {
			if found := check(&Case{Snapshot: s, node: replica, value: moveTo(replica, l, to)}); found.Verdict != actions.Met {
				refused = found.Evidence
				break
			}
		}
		if refused == "" {
			return replica.Name + " can replicate from " + to.Name + " instead, from " + linkPosition(l) + ", " +
				"with the action \"Change source\"."
		}
		why = cmp.Or(why, refused)
	}
	return humanize.Join(replica.Name+" cannot be moved to another source.", cmp.Or(why, "no other server answers"))
}
