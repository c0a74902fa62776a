package panes

import (
	"time"

	"github.com/galeratop/galeratop/threads"
	"github.com/galeratop/galeratop/ui/statements"
)

// SelectedThreads returns the query under the cursor.
func (o *Overview) SelectedThreads() []threads.Thread {
	b := o.queries.Current()
	if b == nil {
		return nil
	}
	return []threads.Thread{b.Thread}
}

// Longest returns the longest-running killable statement of at least a second, on the selected node if there is one. It
// skips backups, and threads that wait for the group: those are victims, and killing them does not help.
func (o *Overview) Longest() []threads.Thread {
	var longest *statements.BusyRow
	var holder time.Duration // age of the oldest skipped blocker
	on := o.nodes.Current()
	for _, b := range o.queries.Rows {
		if on != nil && on.ID != b.Node.ID {
			continue
		}
		if b.Waiters > 0 && (b.Idle() || threads.Dumps(b.Process)) {
			holder = max(holder, b.Time)
		}
		if b.Idle() || b.Phase() != threads.PhaseNone || b.Time < time.Second || (longest != nil && b.Time <= longest.Time) {
			continue
		}
		if !threads.Dumps(b.Process) && threads.Protected(b.Process, b.Node.Sample) == "" {
			longest = b
		}
	}
	if longest == nil || longest.Time < holder { // the user would mean the blocker, not a bystander
		return nil
	}
	return []threads.Thread{longest.Thread}
}

// Matching returns the queries that match the filter.
func (o *Overview) Matching() []threads.Thread {
	out := make([]threads.Thread, 0, len(o.queries.Rows))
	for _, b := range o.queries.Rows {
		out = append(out, b.Thread)
	}
	return out
}

// ReadsTerms marks the Overview's filter as one for threads.
func (o *Overview) ReadsTerms() {}
