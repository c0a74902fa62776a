package threads

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// IsApplier excludes the threads of asynchronous replication, which wait like any client. It misses the working
// appliers of PXC; see Applies.
func IsApplier(p *model.Process) bool { return p.User == model.SystemUser && p.Command == "Sleep" }

// Applies reports whether a thread of a sample is an applier. Those of MySQL's descendants show the command Query while
// they work, like the workers of an asynchronous link: where there is such a link, only their own states tell them apart.
func Applies(on *model.Sample, p *model.Process) bool {
	if p.User != model.SystemUser || p.Command != "Query" {
		return IsApplier(p)
	}
	if f := on.Server.Flavour; f != model.FlavourPXC && f != model.FlavourMySQL {
		return false
	}
	return strings.HasPrefix(p.State, "wsrep: appl") || !slices.ContainsFunc(on.Processes.Rows, func(o model.Process) bool {
		return o.User == model.SystemUser && o.Command == "Connect" // a link's receiver, or an idle worker
	})
}

// AppliersIdle reports whether the node's appliers are visible and none has worked for a second. With write-sets queued,
// that means that the provider is paused.
func AppliersIdle(n *model.Node) bool {
	idle := false
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !Applies(n.Sample, p) || p.State == "" {
			continue
		}
		if phase := PhaseOf(p.State, true); phase != PhaseStandby && (phase != PhaseApplied || p.Time < time.Second) {
			return false
		}
		idle = true
	}
	return idle
}

// Rests reports whether an applier has nothing to do.
func (t *Thread) Rests() bool {
	phase := t.Phase()
	return t.State == "" || phase == PhaseStandby || phase == PhaseApplied
}

// AppliersBusy returns the share of a node's appliers that have a write-set. It is unknown if none is visible.
func AppliersBusy(n *model.Node) model.Real {
	var busy, all float64
	for i := range n.Sample.Processes.Rows {
		t := Thread{Node: n, Process: &n.Sample.Processes.Rows[i]}
		if !Applies(n.Sample, t.Process) || IsRollbacker(t.Process) {
			continue
		}
		all++
		if !t.Rests() {
			busy++
		}
	}
	return model.Real{V: busy / max(all, 1), Known: all > 0}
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
