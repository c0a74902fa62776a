package nodes

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/model"
)

// Actions returns the actions that the node's server supports, in menu order.
func Actions(n *model.Node) []actions.NodeAction {
	var out []actions.NodeAction
	for _, row := range nodeRows {
		if row.appliesTo(n) {
			out = append(out, actions.NodeAction{ID: row.id, Name: row.name, About: row.about})
		}
	}
	return out
}

// Choices returns the supported actions, each with the reason if it is currently refused.
func Choices(s *model.Snapshot, session actions.Session, node string) []actions.NodeChoice {
	n := s.Node(node)
	if n == nil {
		return nil
	}
	var out []actions.NodeChoice
	for _, section := range nodeSections {
		for _, row := range section.rows {
			if !row.appliesTo(n) {
				continue
			}
			p := planNode(s, session, &nodeSubject{row: row, node: n.ID}, nil, 0)
			out = append(out, actions.NodeChoice{
				ID: row.id, Name: row.name, About: row.about, Section: section.name,
				Current: row.currentValue(s, n), Level: p.Level, Refused: p.Refusal(), NeedsValue: row.ask != nil,
			})
		}
	}
	return out
}

// currentValue returns the value of the first setting that the action would change.
func (row *nodeRow) currentValue(s *model.Snapshot, n *model.Node) string {
	if row.atBalancers != nil {
		return drainValue(s, n)
	}
	if n.Sample == nil {
		return ""
	}
	for i := range row.statements {
		t := &row.statements[i]
		if t.sql != "" || t.isCommand || t.flavours != nil && !slices.Contains(t.flavours, n.Sample.Server.Flavour) {
			continue
		}
		value, _ := t.setting.value(n)
		return value
	}
	return ""
}

// drainValue says in a word whether the node takes clients, or what keeps them away.
func drainValue(s *model.Snapshot, n *model.Node) string {
	for _, l := range []setting{rejectQueries, pxcMaintMode} {
		if value, ok := l.value(n); ok && !equal(value, l.undrained()) {
			return value
		}
	}
	desync, known := wsrepDesync.value(n)
	switch {
	case equal(desync, "ON"):
		return "desynced"
	case traffic.Whereabouts(s, n.ID) != "" && len(traffic.Senders(s, n.ID)) == 0:
		return "out"
	case known:
		return "open"
	}
	return ""
}

// planAfresh plans the action from scratch, against the node's current settings.
func planAfresh(s *model.Snapshot, session actions.Session, p *actions.Plan) *actions.Plan {
	subject := p.Subject.(*nodeSubject)
	asked := drainState{order: subject.drain.order, resets: subject.drain.resets}
	return planRow(s, session, &nodeSubject{
		row: subject.row, node: subject.node, value: subject.value, before: s.Node(subject.node), drain: asked,
	})
}
