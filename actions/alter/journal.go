package alter

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Procedure is the kind of a rolling index change in the journal. An older release must not resume it as a restart.
const Procedure = "rolling-index"

// Order is a rolling index change, as stored in the journal.
type Order struct {
	ddl.IndexChange
	Undoes bool    `json:"undoes,omitempty"`
	AtOnce bool    `json:"at_once,omitempty"` // by a plain ALTER, and not node by node
	Preset bool    `json:"preset,omitempty"`  // galeratop has chosen the way
	Before *Timing `json:"before,omitempty"`

	Chosen  bool    `json:"-"` // the user has chosen the way
	Hint    string  `json:"-"` // what the advice says that the statement needs to use the index
	Adviser Adviser `json:"-"` // may be nil
}

// Undo returns the opposite order. An undo that was interrupted is its own, so that the same command continues it.
func (o *Order) Undo() *Order {
	if o.Undoes {
		return o
	}
	return &Order{IndexChange: ddl.IndexChange{Table: o.Table, Index: o.Index, Drop: !o.Drop}, Undoes: true}
}

// By returns the order for another way.
func (o Order) By(atOnce bool) *Order {
	o.AtOnce, o.Chosen, o.Preset = atOnce, true, false
	return &o
}

// SameIndex reports whether two orders are about one index, whether they add or drop it.
func (o *Order) SameIndex(other *Order) bool {
	return o.Table == other.Table && strings.EqualFold(o.Index.Name, other.Index.Name)
}

// Unfinished returns the rolling index change that has not ended, or was aborted after it may have changed a node.
// Both results are nil if there is none.
func Unfinished(h *actions.History) (*actions.Procedure, *Order) {
	for _, p := range slices.Backward(h.Procedures) {
		var details struct{ Index *Order }
		if p.Kind != Procedure || json.Unmarshal(p.Details, &details) != nil || details.Index == nil {
			continue
		}
		changed := slices.ContainsFunc(h.Runs, func(r actions.PastRun) bool {
			alters := r.Part == p.ID && (r.Action == Index || r.Action == IndexAtOnce)
			return alters && r.Stage != actions.Stopped.String() && r.Stage != actions.Wrong.String()
		})
		if p.State != "done" && (p.State != "aborted" || changed) {
			return &p, details.Index
		}
	}
	return nil, nil
}

// idleFor is how long a living console may run no step, as while a node catches up, before its change counts as left.
const idleFor = 10 * time.Minute

// atWork reports whether the console of a procedure's last run goes on with it.
func atWork(p *actions.Procedure, r *actions.PastRun, now time.Time) bool {
	return p.State == "begun" && r.Alive(now) && (!r.Ended || now.Sub(r.Last) < idleFor)
}

// ErrRunElsewhere refuses to touch a change that another process is making.
var ErrRunElsewhere = errors.New("wait for it, or pause or end it there")

// RunElsewhere returns ErrRunElsewhere, with who it is, or nil.
func RunElsewhere(h *actions.History, now time.Time) error {
	machine, _ := os.Hostname() // as the audit log has it, empty if unknown
	p, o := Unfinished(h)
	for _, r := range slices.Backward(h.Runs) {
		if p == nil || r.Part != p.ID {
			continue
		}
		own := r.Host == machine && r.PID == os.Getpid()
		if own || r.Began.Before(p.At) || !atWork(p, &r, now) {
			break
		}
		return fmt.Errorf("%q is being run by %s on %s (process %d): %w", Title(o.IndexChange), r.User, r.Host, r.PID, ErrRunElsewhere)
	}
	return nil
}

// Standing describes the unfinished change for the diagnosis, or returns nil.
func Standing(h *actions.History, now time.Time) *model.IndexChange {
	p, o := Unfinished(h)
	for _, r := range slices.Backward(h.Runs) {
		if p != nil && r.Part == p.ID {
			return &model.IndexChange{
				Table: model.Printable(o.Table.String(), 200), Title: Title(o.IndexChange),
				LastStep: model.Printable(r.Title, 300), At: r.Last,
				Running: atWork(p, &r, now),
			}
		}
	}
	return nil
}

// Desyncs returns the desyncs that no later run has ended, those of a drain too.
func Desyncs(h *actions.History) (out []model.OwnDesync) {
	p, o := Unfinished(h)
	for _, r := range h.Runs {
		for _, s := range r.Steps {
			value, sets := s.Assigns("wsrep_desync")
			notSent := r.Ended && s.Stage != actions.Done.String() && s.Stage != actions.NotYet.String()
			if !sets || notSent {
				continue
			}
			out = slices.DeleteFunc(out, func(d model.OwnDesync) bool { return s.RanOn(d.Node, d.Address) })
			what := r.Title
			if p != nil && r.Part == p.ID {
				what = Title(o.IndexChange)
			}
			if model.ParseFlag(value) == model.On {
				out = append(out, model.OwnDesync{
					Node: s.Node, Address: s.Address, At: r.Last,
					User: model.Printable(r.User, 80), Host: model.Printable(r.Host, 80), For: model.Printable(what, 300),
				})
			}
		}
	}
	return out
}
