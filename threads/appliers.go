package threads

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// IsApplier excludes the threads of asynchronous replication, which wait like any client.
func IsApplier(p *model.Process) bool { return p.User == model.SystemUser && p.Command == "Sleep" }

// AppliersIdle reports whether the node's appliers are visible and none has worked for a second. With write-sets queued,
// that means that the provider is paused.
func AppliersIdle(n *model.Node) bool {
	idle := false
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !IsApplier(p) || p.State == "" {
			continue
		}
		if phase := PhaseOf(p.State, true); phase != PhaseStandby && (phase != PhaseApplied || p.Time < time.Second) {
			return false
		}
		idle = true
	}
	return idle
}

// SeeksRows reports whether an applier changes or deletes rows, each of which it has to find first.
func SeeksRows(p *model.Process) bool {
	seeks := strings.HasPrefix(p.State, "Delete_rows_log_event::") || strings.HasPrefix(p.State, "Update_rows_log_event::")
	return seeks && IsApplier(p)
}

// ShowsSeeking reports whether an applier of a sample seeks rows.
func ShowsSeeking(s *model.Sample) bool {
	return slices.ContainsFunc(s.Processes.Rows, func(p model.Process) bool { return SeeksRows(&p) })
}

// KeylessTable returns the table without a key that one of the node's appliers is changing, and that applier.
func KeylessTable(n *model.Node) (table string, applier *model.Process) {
	if n.Sample == nil || n.Sample.Slow.Transactions == nil || len(n.Sample.Slow.Transactions.Keyless) == 0 {
		return "", nil
	}
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !SeeksRows(p) {
			continue
		}
		if table := first(Tables(p)); slices.Contains(n.Sample.Slow.Transactions.Keyless, table) {
			return table, p
		}
	}
	return "", nil
}
