package diagnosis

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Undecided reports whether monitoring must call the state unknown, whatever the level of the headline. That is so if no server
// answers, since unreachable never means dead, and if all looks well only because something is still open, or
// could not be judged.
func Undecided(s *model.Snapshot) bool {
	if len(s.Findings) > 0 && s.Findings[0].Rule == notJudged {
		return true
	}
	suspicious := s.Pending && s.Suspected >= model.LevelWarning
	open := s.Looking || suspicious || slices.ContainsFunc(s.Nodes, (*model.Node).Connecting)
	return s.AllUnreachable() || (open && s.Headline.Level < model.LevelWarning)
}
