package ui

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// legend explains the symbols.
func legend(s *console.Console, p *console.Page) {
	sign := func(st draw.Style, symbol, text string) { helpRow(&s.Env, p, st, symbol, text) }
	state := func(st draw.Style, w model.State, text string) { sign(st, s.G.State[w], w.String()+": "+text) }
	state(s.St.Ok, model.StateSynced, "serves as a full member")
	state(s.St.Notice, model.StateJoined, "has its data, catching up with the group")
	state(s.St.Notice, model.StateJoining, "receives its data from a donor")
	state(s.St.Warn, model.StateDonor, "sends data to a joiner, or was desynced manually or by a backup")
	state(s.St.Crit, model.StateInitialized, "in no Primary Component")
	state(s.St.Crit, model.StateInconsistent, "voted out: its data differs")
	sign(s.St.Crit, s.G.Down, "no answer, or not working; the reason is shown")
	sign(s.St.Warn, s.G.Stale, "stale: connected but silent; the time is the age of its values")
	sign(s.St.Warn, "?", "in a box: a member listed by the group that does not answer here")
	sign(s.St.Notice, s.G.Arbitrator, "arbitrator (garbd): votes, holds no data")
	sign(s.St.Crit, s.G.Sends, "asks the group to pause its writers: flow control")
	sign(s.St.Dim, draw.Unknown, "unknown: not reported by a server. Never zero")
}
