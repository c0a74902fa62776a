package errorlog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// A joiner that is ended from outside leaves errors in its log and its donor's, which look like a failed transfer.
// What came first is the cause.

// scriptExited reads an SST script's exit status. After a signal, that of MariaDB's is 3.
func (p *reader) scriptExited() {
	_, status, _ := strings.Cut(p.line.Text, "status:")
	if code, _ := numberAt(strings.TrimSpace(status)); code == 3 || code == exitTerminated {
		p.signalled(model.CauseSSTEnded)
	} else if p.preparing && p.cause == nil {
		p.cause = CauseByID("sst-prepare")
	}
	p.preparing = false
}

func signals(cause string) func(*reader) {
	return func(p *reader) { p.signalled(cause) }
}

// signalled notes the first sign that a joiner is being ended. A server that has given up signals its script itself.
func (p *reader) signalled(cause string) {
	if r := p.current(); r.inTransfer() && r.End == Unended && r.Signal.Cause == nil {
		r.Signal = Clue{cleanLine(p.line), CauseByID(cause)}
	}
}

func (r *Run) inTransfer() bool { return !r.Joined && r.Donor != "" }

// endFromOutside returns how a joiner was ended, if it was, and the other reasons that do not follow from that.
func endFromOutside(node string, run *Run, reasons []Reason, donor []Event) (end Reason, earlier []Reason) {
	end = Reason{Cause: run.Signal.Cause, Line: run.Signal.Line, Node: node}
	ended := run.Signal.At
	noticed := lossNoticed(cmp.Or(run.Name, node), run, donor)
	if end.Cause == nil {
		if run.End != EndVanished {
			return Reason{}, reasons
		}
		end.Cause, end.Line.At, ended = CauseByID(model.CauseSSTKilled), run.Last, noticed
	}
	if ended.After(run.Start.At) && run.Whole {
		end.Lived = ended.Sub(run.Start.At)
	}
	follows := func(r Reason) bool {
		switch {
		case r.rank() == Root, r.is(model.CauseTimeout), r.is(model.CauseProbe): // the last two say who ended it
			return false
		case r.Node != node && !noticed.IsZero() && !r.Line.At.Before(noticed):
			return true
		case run.Signal.Cause == nil:
			return r.is(model.CauseKilled)
		case r.Node == node && r.Line.File == "":
			return r.Line.Number >= run.Signal.Number
		}
		return ended.Sub(r.Line.At) < windDown
	}
	return end, slices.DeleteFunc(reasons, follows)
}

// lossNoticed returns when the donor began to log the failure of a transfer that its joiner did not live to hear of, or
// zero. That needs no clocks that agree.
func lossNoticed(joiner string, run *Run, donor []Event) time.Time {
	request := requestOf(joiner, run, donor)
	if request < 0 || run.heardFailure {
		return time.Time{}
	}
	later := donor[request+1:]
	next := slices.IndexFunc(later, func(e Event) bool {
		return (e.Kind == Requested || e.Kind == TransferFailed) && e.Transfer.Donor.Name == run.Donor
	})
	if next < 0 || later[next].Kind != TransferFailed {
		return time.Time{}
	}
	first := slices.IndexFunc(later, func(e Event) bool { return later[next].At.Sub(e.At) <= Aftermath })
	return later[first].At
}

// SameLimit returns a clause to follow the meaning of a cause, if the last starts were all ended after the same time,
// or else "". lived has Reason.Lived of each start, the latest last.
func SameLimit(lived []time.Duration) string {
	count := 0
	for _, d := range slices.Backward(lived) {
		last := lived[len(lived)-1]
		if d == 0 || (d-last).Abs() > max(3*time.Second, last/10) {
			break
		}
		count++
	}
	if count < 2 {
		return ""
	}
	return fmt.Sprintf(", about %s into each of its last %d starts", humanize.Span(lived[len(lived)-1]), count)
}

// sameLimit is SameLimit for the starts that have ended, if r is such an end.
func (h *Host) sameLimit(node string, r Reason, events map[string][]Event) string {
	if r.Lived == 0 {
		return ""
	}
	var lived []time.Duration
	for _, run := range h.runs {
		ended := *run
		if h.Gone {
			ended.End = cmp.Or(ended.End, EndVanished)
		}
		if ended.End != Unended {
			lived = append(lived, Explain(node, &ended, events).Lived)
		}
	}
	return SameLimit(lived)
}
