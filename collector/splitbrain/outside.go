package splitbrain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// A node outside the group keeps the membership table of its last Primary Component. If none of those members is in the
// group now, and a server of the group was running all along without being listed, the two ran side by side and no node
// has brought their writes into the group. Detecting this needs neither logs nor a console that was watching.

// primaryTimes holds when each node, by ID, was last seen Primary. A table read before then may be stale.
type primaryTimes map[string]time.Time

func (m primaryTimes) update(s *model.Snapshot) {
	for _, n := range s.Nodes {
		if n.Up() && n.Status().InPrimary() {
			m[n.ID] = n.Sample.At
		}
	}
}

// addOutsiders records nodes whose last Primary Component ran alongside the group.
func (r *record) addOutsiders(s *model.Snapshot, inside primaryTimes) bool {
	group, changed := s.SolePrimary(), false
	if group == nil {
		return false
	}
	for _, n := range s.Nodes {
		last, since, known := lastPrimaryView(n, inside[n.ID])
		if !known || historyOf(n) != historyOf(s.Node(group.Nodes[0])) {
			continue
		}
		witness := findWitness(s, group, last, since)
		if witness == nil {
			continue
		}
		next := parting{Since: since, Known: model.PartingReported, Proof: []model.Evidence{
			{Node: n.Name, Variable: "mysql.wsrep_cluster_members", Value: "its last Primary Component was " + namesOf(last) + ", since " + formatTime(since)},
			{Node: witness.Name, Variable: "Uptime", Value: "it was running then, was not a member of that one, and is in the group now"},
		}}
		for _, m := range s.Nodes {
			switch {
			case slices.Contains(group.Nodes, m.ID), slices.Contains(group.Silent, m.ID):
				next.Members = append(next.Members, memberOf(m, 0))
			case listsNode(last, m):
				next.Members = append(next.Members, memberOf(m, 1))
			}
		}
		if !r.covers(s, &next) {
			r.add(s, next)
			changed = true
		}
	}
	return changed
}

// lastPrimaryView returns the members and start time of a non-Primary node's last Primary Component; known is false
// unless both were read after the node was last Primary.
func lastPrimaryView(n *model.Node, inside time.Time) (members []model.Member, since time.Time, known bool) {
	st := n.Status()
	if !n.Up() || !st.Galera() || st.InPrimary() || st.State() == model.StateJoining {
		return nil, since, false
	}
	m, v := n.Sample.Slow.Members, n.Sample.Slow.View
	if m == nil || v == nil || m.Error != "" || !v.Known || !m.At.After(inside) || !v.At.After(inside) {
		return nil, since, false
	}
	return m.Rows, v.At.Add(-v.Age), listsNode(m.Rows, n)
}

// findWitness returns a server of the group that was already running when the outside view began. It returns nil if a
// member of that view is in the group, since it may have brought the data along.
func findWitness(s *model.Snapshot, group *model.Component, last []model.Member, since time.Time) *model.Node {
	const margin = 5 * time.Second // for clock skew and one-second resolution
	var witness *model.Node
	for _, n := range s.Nodes {
		if !slices.Contains(group.Nodes, n.ID) && !slices.Contains(group.Silent, n.ID) {
			continue
		}
		if listsNode(last, n) {
			return nil
		}
		up := n.Status().Uptime
		if witness == nil && n.Up() && up.Known && n.Sample.At.Add(-time.Duration(up.V)*time.Second).Before(since.Add(-margin)) {
			witness = n
		}
	}
	return witness
}

func listsNode(rows []model.Member, n *model.Node) bool {
	return slices.ContainsFunc(rows, func(m model.Member) bool { return n.IsRow(m, rows) })
}

func namesOf(rows []model.Member) string {
	names := make([]string, len(rows))
	for i, m := range rows {
		names[i] = cmp.Or(m.Name, m.Address)
		if slices.ContainsFunc(rows, func(o model.Member) bool { return o != m && o.Name == m.Name }) {
			names[i] = cmp.Or(m.Address, m.Name)
		}
	}
	slices.SortFunc(names, humanize.CompareNatural)
	return strings.Join(names, ", ")
}
