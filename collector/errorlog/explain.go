package errorlog

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Reason is why a run failed or ended. It is zero if nothing tells.
type Reason struct {
	Cause *Cause // nil: unknown
	Line  Line   // the trace, or the first real error; only a time if the run was stopped or vanished
	Node  string // whose log has it
	// Lived is how long after its start a joiner was ended from outside; 0 if it was not, or no log tells when.
	Lived time.Duration
}

// Found reports whether there is a cause, or at least an error to quote.
func (r Reason) Found() bool { return r.Cause != nil || r.Line.Text != "" }

func (r Reason) is(id string) bool { return r.Cause != nil && r.Cause.ID == id }

func (r Reason) rank() Rank {
	if r.Cause == nil {
		return unmatched
	}
	return r.Cause.Rank
}

const (
	// lastWords is how long before the end of a member an error may have ended it.
	lastWords = 2 * time.Minute
	// Aftermath is how long after the joiner's last line a donor may log why the transfer failed.
	Aftermath = 15 * time.Second
	// maxSkew is how far the clocks of joiner and donor may differ.
	maxSkew = time.Minute
)

// Explain says why a node's run failed or ended. others has the events of the other nodes in the order of their logs, by
// node name; under the node's own name it may have those of its backup tool, journal and kernel. An Unended run is
// explained as a server that still tries to join: a caller that knows it is gone passes EndVanished.
func Explain(node string, run *Run, others map[string][]Event) Reason {
	if run == nil {
		return Reason{}
	}
	r := reasonOf(node, run, others)
	switch {
	case r.is(causeDataVersion) && run.Donor != "":
		r.Cause = CauseByID(causeSSTVersion)
	case r.is(model.CauseKilled) && run.Joined && run.Told:
		r.Cause = CauseByID(causeStopCutShort)
	}
	return r
}

func reasonOf(node string, run *Run, others map[string][]Event) Reason {
	ending := Reason{Node: node, Line: Line{At: run.Last}}
	if run.Joined && run.End == EndStopped {
		ending.Cause = CauseByID(model.CauseStopped)
		return ending
	}
	own, group := ownReasons(node, run, others[node])
	var outside Reason
	if run.inTransfer() {
		own = append(own, donorReasons(cmp.Or(run.Name, node), run, others[run.Donor])...)
		outside, own = endFromOutside(node, run, own, others[run.Donor])
	}
	best := strongest(own)
	if (best.gaveUpWaiting() || !best.Found()) && !run.Joined && run.Donor == "" {
		if r := strongest(append(group, memberReasons(node, run, others, best.Found())...)); r.Found() {
			return r
		}
	}
	switch {
	case best.Found():
		return best
	case outside.Found():
		return outside
	case run.End == EndStopped:
		ending.Cause = CauseByID(model.CauseStopped)
	case run.End == EndCrashed:
		ending.Cause = CauseByID(model.CauseCrashed)
	case run.End == EndVanished:
		ending.Cause = CauseByID(model.CauseKilled)
	default:
		return Reason{}
	}
	return ending
}

// gaveUpWaiting reports whether the reason says no more than that the node did not get on.
func (r Reason) gaveUpWaiting() bool {
	return r.is(model.CauseAlone) || r.is(model.CauseTimeout) || (r.rank() == Vague && !r.is(model.CauseCrashed))
}

// strongest returns the first reason, unless a later one beats it.
func strongest(reasons []Reason) Reason {
	if len(reasons) == 0 {
		return Reason{}
	}
	best := reasons[0]
	for _, r := range reasons[1:] {
		if r.beats(best) {
			best = r
		}
	}
	return best
}

// beats reports whether a reason explains more than one that was found before it.
func (r Reason) beats(first Reason) bool {
	sameLog := r.Node == first.Node && r.Line.File == first.Line.File
	mild := first.Line.Level == Note || first.Line.Level == Warning
	follows := sameLog && !mild && r.Line.At.Sub(first.Line.At) <= windDown
	switch {
	case isCleanup(r.Line.Text) && first.Line.Level == Error:
		return false // the script cleans up because it has failed
	case follows && r.rank() != Root && (first.Cause == nil || r.Cause == nil):
		return false // nothing says that the later error is more than a consequence
	case first.is(causeDonorFailed) && r.Node != first.Node:
		return true
	case r.rank() == Likely && first.rank() == Likely:
		// A donor finds the port closed once systemd has ended the joiner, and systemd ends one whose port is closed.
		return r.Line.At.Truncate(time.Second).Before(first.Line.At.Truncate(time.Second))
	}
	return r.rank() < first.rank()
}

// explains reports whether a line is a trace, or an error that is neither harmless nor a consequence.
func explains(l Line, c *Cause) bool {
	return c != nil || (l.Level == Error && l.Text != "" && !isConsequence(l.Text))
}

// ownReasons returns what the node itself logged. Troubles with reaching the group are apart, since a node may overcome them.
func ownReasons(node string, run *Run, beside []Event) (own, group []Reason) {
	clues := slices.Clone(run.Clues)
	for i := range beside {
		e := &beside[i]
		inTime := run.End == EndVanished || !e.At.After(run.Last.Add(Aftermath))
		if e.File != "" && !e.At.Before(run.Start.At) && inTime {
			clues = append(clues, Clue{e.Line, e.Cause})
		}
	}
	for _, c := range clues {
		switch {
		case survived(run, c), !explains(c.Line, c.Cause):
		case c.Cause != nil && c.Cause.Side == AnyMember:
			group = append(group, Reason{Cause: c.Cause, Line: c.Line, Node: node})
		default:
			own = append(own, Reason{Cause: c.Cause, Line: c.Line, Node: node})
		}
	}
	return own, group
}

// survived reports whether a member lived on after a clue.
func survived(run *Run, c Clue) bool {
	if !run.Joined || (c.Cause != nil && c.Cause.Lasting) {
		return false
	}
	// A member that is killed does not announce it, so its last error is just the last thing that it survived.
	unrelated := run.End == EndVanished && (c.Cause == nil || c.File == "")
	return unrelated || run.Last.Sub(c.At) > lastWords
}

// donorReasons returns the donor's troubles with this transfer.
func donorReasons(joiner string, run *Run, events []Event) (reasons []Reason) {
	from, until := run.Start.At, run.Last.Add(Aftermath)
	if i := requestOf(joiner, run, events); i >= 0 {
		from, until, events = time.Time{}, until.Add(distance(events[i].At, run)), events[i+1:]
	}
	for i := range events {
		e := &events[i]
		next := e.Kind == Requested && e.Transfer != nil && e.Transfer.Donor.Name == run.Donor && from.IsZero()
		switch {
		case next:
			return reasons
		case e.At.Before(from), run.End != Unended && e.At.After(until), !explains(e.Line, e.Cause):
		case e.Cause == nil || e.Cause.Side == JoinerDonor:
			reasons = append(reasons, Reason{Cause: e.Cause, Line: e.Line, Node: run.Donor})
		}
	}
	return reasons
}

// requestOf finds the run's request in the donor's log, or returns -1. What follows it there belongs to the transfer,
// whatever the clocks say.
func requestOf(joiner string, run *Run, events []Event) int {
	found, nearest := -1, maxSkew
	for i := range events {
		if e := &events[i]; e.Kind == Requested && e.Transfer != nil && e.Transfer.Joiner.Name == joiner && distance(e.At, run) <= nearest {
			found, nearest = i, distance(e.At, run)
		}
	}
	return found
}

// distance is how long before or after a run something happened.
func distance(at time.Time, run *Run) time.Duration {
	return max(run.Start.At.Sub(at), at.Sub(run.Last), 0)
}

// memberReasons returns what the members logged about a node that did not get in. They do not name it, so their lines
// count only if it is known to have found nobody, or still tries.
func memberReasons(node string, run *Run, others map[string][]Event, alone bool) (reasons []Reason) {
	if !alone && run.End != Unended {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(others)) {
		for _, e := range others[name] {
			during := !e.At.Before(run.Start.At) && (run.End == Unended || !e.At.After(run.Last))
			if name != node && during && e.Cause != nil && e.Cause.Side == AnyMember {
				reasons = append(reasons, Reason{Cause: e.Cause, Line: e.Line, Node: name})
			}
		}
	}
	return reasons
}
