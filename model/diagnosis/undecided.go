package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Undecided reports whether monitoring must call the state unknown, whatever the level of the headline. That is so if no server
// answers, unless the cluster is plainly down, and if all looks well only because something is still open, or
// could not be judged.
func Undecided(s *model.Snapshot) bool {
	if len(s.Findings) > 0 && s.Findings[0].Rule == notJudged {
		return true
	}
	suspicious := s.Pending && s.Suspected >= model.LevelWarning
	open := s.Looking || suspicious || slices.ContainsFunc(s.Nodes, (*model.Node).Connecting)
	return (s.AllUnreachable() && !allRefuse(s)) || (open && s.Headline.Level < model.LevelWarning)
}

// allRefuse reports whether the cluster is down: the host of each member shows no server, or says that nothing listens.
// Silence proves less, since it may be our own network, and an address that never was a member may be mistyped.
func allRefuse(s *model.Snapshot) bool {
	known := false
	for _, n := range s.Members().Nodes {
		member := !n.Member.IsZero() || n.Pod != nil
		if judge.Stopped(s, n) {
			known = true
			continue
		}
		refuses := n.Failure != nil && n.Failure.Kind == model.FailRefused && !n.Failure.Forwarded
		if !refuses && (member || n.Connecting()) {
			return false
		}
		known = known || member
	}
	return known
}
