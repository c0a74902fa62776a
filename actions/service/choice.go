package service

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// Choices returns the operations on a node's host, each with its current refusal, if any. It ignores o.ID.
func Choices(s *model.Snapshot, session actions.Session, o actions.HostOrder) []actions.NodeChoice {
	if n := s.Node(o.Node); n == nil || n.Plain() {
		return nil // the checks only apply to cluster members
	}
	var out []actions.NodeChoice
	for _, row := range hostRows {
		o.ID = row.id
		p := Plan(s, session, o)
		out = append(out, actions.NodeChoice{
			ID: row.id, Name: row.name, About: row.about, Section: hostSection(row), Level: p.Level, Refused: p.Refusal(), CertainRefusal: p.CertainRefusal(),
			OnHost: true, AllHosts: row.allHosts,
		})
	}
	return out
}

// hostSection returns an operation's menu heading.
func hostSection(row *hostRow) string {
	switch {
	case slices.Contains(serviceRows, row):
		return "On its host: service"
	case slices.Contains(fileRows, row):
		return "On its host: data"
	}
	return "On its host: cluster"
}

// Actions returns the host operations in menu order.
func Actions() []actions.NodeAction {
	out := make([]actions.NodeAction, len(hostRows))
	for i, row := range hostRows {
		out[i] = actions.NodeAction{ID: row.id, Name: row.name, About: row.about}
	}
	return out
}
