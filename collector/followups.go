package collector

import (
	"context"
	"maps"
	"time"

	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/model"
)

// looker is the checks that follow symptoms.
type looker interface {
	Due(s *model.Snapshot, n *model.Node) clue.Checks
	Look(ctx context.Context, s *model.Snapshot, n *model.Node, checks clue.Checks) clue.Found
	Traced(n *model.Node, now time.Time) *clue.Errors
}

// routineLooker is a looker that also checks nodes that work.
type routineLooker interface {
	Routine(ctx context.Context, s *model.Snapshot, n *model.Node) clue.Routine
}

// limitLooker is a looker that knows the accounts that galeratop has limited.
type limitLooker interface {
	Limited(ctx context.Context, s *model.Snapshot) []clue.AccountLimit
}

// ownLimits is what it has last said.
type ownLimits struct {
	all []clue.AccountLimit
	errand
}

func (a *assembler) readOwnLimits(s *model.Snapshot) {
	const interval = 5 * time.Second
	from, knows := a.c.options.FollowUps.(limitLooker)
	if !knows || !a.limits.isDue(s.At) || s.AllUnreachable() {
		return
	}
	a.limits.due = s.At.Add(interval)
	a.send("the limited accounts", &a.limits.errand, s.At, lookTimeout, func(ctx context.Context) func() {
		all := from.Limited(ctx, s)
		return func() { a.limits.all = all }
	})
}

const (
	lookInterval    = 20 * time.Second // while the symptom lasts
	routineInterval = time.Minute
	routineWait     = 4 * time.Second // of a one-shot command
	lookTimeout     = 10 * time.Second
)

// followUp is the state of the checks on one node.
type followUp struct {
	found clue.Found
	done  clue.Checks // that found is from
	errand

	routine clue.Routine
	timer   errand
}

// fillFound adds what the checks have found to a snapshot.
func (a *assembler) fillFound(s *model.Snapshot) {
	maps.DeleteFunc(a.followUps, func(id string, _ *followUp) bool { return s.Node(id) == nil })
	if a.c.options.FollowUps == nil {
		return
	}
	for _, n := range s.Nodes {
		if f := a.followUps[n.ID]; f != nil {
			n.Found = f.found
			n.Found.Routine = f.routine
		}
		n.Found.Limited = a.limits.all
		if traced := a.c.options.FollowUps.Traced(n, s.At); traced != nil {
			n.Found.Errors = traced
		}
	}
}

// followSymptoms starts the checks that the findings call for, and has one-shot commands wait for their first results.
func (a *assembler) followSymptoms(s *model.Snapshot) {
	if a.c.options.FollowUps == nil {
		return
	}
	a.readOwnLimits(s)
	for _, n := range s.Nodes {
		due, f := a.c.options.FollowUps.Due(s, n), a.followUps[n.ID]
		if f == nil {
			f = &followUp{}
			a.followUps[n.ID] = f
		}
		a.runRoutine(s, n, f)
		if due == 0 {
			f.found, f.done = clue.Found{}, 0
			continue
		}
		first := due&^f.done != 0
		s.Pending = s.Pending || first
		if f.busy || !first && s.At.Sub(f.began) < lookInterval {
			continue
		}
		a.send("the causes of symptoms", &f.errand, s.At, lookTimeout, func(ctx context.Context) func() {
			found := a.c.options.FollowUps.Look(ctx, s, n, due)
			return func() { f.found, f.done = found, due }
		})
	}
}

// runRoutine starts the checks of a node that works, when they are due.
func (a *assembler) runRoutine(s *model.Snapshot, n *model.Node, f *followUp) {
	checks, has := a.c.options.FollowUps.(routineLooker)
	if !has || !n.Up() || n.Sample.Slow.Variables == nil || !n.Synced() && !n.WithoutGalera() {
		return
	}
	if !f.timer.busy && (s.At.Sub(f.timer.began) >= routineInterval || n.Since.After(f.timer.began)) {
		a.send("the routine checks", &f.timer, s.At, lookTimeout, func(ctx context.Context) func() {
			found := checks.Routine(ctx, s, n)
			return func() { f.routine = found }
		})
	}
	s.Pending = s.Pending || !f.timer.answered && s.At.Sub(f.timer.began) < routineWait
}
