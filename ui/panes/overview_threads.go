package panes

import (
	"time"

	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/statements"
)

// Chosen is the busy query under the cursor.
func (o *Overview) Chosen() []threads.Thread {
	b := o.queries.Current()
	if b == nil {
		return nil
	}
	return []threads.Thread{b.Thread}
}

// Longest is the statement that has run longest of those that may be killed and are no backup, on the selected node if
// one is; none if none has run for a second. What waits for the group is a victim, and killing it helps nobody.
func (o *Overview) Longest() []threads.Thread {
	var longest *statements.BusyRow
	var holder time.Duration // of the longest that blocks others and is passed over
	on := o.nodes.Current()
	for _, b := range o.queries.Rows {
		if on != nil && on.ID != b.Node.ID {
			continue
		}
		if b.Behind > 0 && (b.Idle() || threads.Dumps(b.Process)) {
			holder = max(holder, b.Time)
		}
		if b.Idle() || b.Phase() != threads.PhaseNone || b.Time < time.Second || (longest != nil && b.Time <= longest.Time) {
			continue
		}
		if !threads.Dumps(b.Process) && threads.Protected(b.Process, b.Node.Sample) == "" {
			longest = b
		}
	}
	if longest == nil || longest.Time < holder { // whoever presses x then means the holder, not a bystander
		return nil
	}
	return []threads.Thread{longest.Thread}
}

// Matching is the busy queries that pass the filter.
func (o *Overview) Matching() []threads.Thread {
	out := make([]threads.Thread, 0, len(o.queries.Rows))
	for _, b := range o.queries.Rows {
		out = append(out, b.Thread)
	}
	return out
}

// ReadsTerms marks the Overview's filter as one for threads.
func (o *Overview) ReadsTerms() {}
