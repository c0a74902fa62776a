package recovery

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/history"
)

const flushVariable = "innodb_flush_log_at_trx_commit"

// lostBy describes what a bootstrap from the node gives up.
func (ms members) lostBy(best candidate) []string {
	out := append(ms.lostByDeclared(best.Seqno), ms.lostByRollback(best.node, best.Seqno)...)
	if text := ms.lostByCrash(best); text != "" {
		out = append(out, text)
	}
	return out
}

// lostByDeclared describes what is given up with the nodes that were declared lost.
func (ms members) lostByDeclared(seqno int64) (out []string) {
	const lost = "%s was declared lost, and so is whatever it committed beyond seqno %d. The amount is unknown."
	for _, n := range ms {
		if n.dead {
			out = append(out, fmt.Sprintf(lost, n.Name, seqno))
		}
	}
	return out
}

// lostByRollback names the nodes that may have gone on without the most advanced one, and no longer have what they wrote:
// their disks were restored, replaced or emptied. The highest seqno is then not the newest that there was.
func (ms members) lostByRollback(best *node, seqno int64) (out []string) {
	view := splitbrain.LatestView(map[string]*splitbrain.Log{best.ID: best.log})
	leftEarly := false // it stopped in order, and others stayed
	if best.state == isStopped {
		g := best.reading.State.Grastate.Value
		if g != nil && g.SafeToBootstrap {
			return nil
		}
		leftEarly = g != nil && g.Exact()
	}
	for _, n := range ms.inState(isStopped) {
		if n == best || n.fate.GivenUp || (view != nil && !isNamedIn(n, view)) {
			continue
		}
		p := n.position
		behind := p.none != "" || p.Seqno < seqno
		if (leftEarly && behind) || p.isBefore(view) || n.reading.State.Empty {
			const lost = "%s may have run longer than %s, but its data is older or gone. " +
				"Whatever it committed beyond seqno %d is lost. If its disk was restored or replaced, " +
				"look for the newer disk first."
			out = append(out, fmt.Sprintf(lost, n.Name, best.Name, seqno))
		}
	}
	return out
}

func (p position) isBefore(v *history.Entry) bool {
	return v != nil && p.none == "" && p.Exact() && p.Seqno < v.Seqno
}

// isNamedIn reports whether a node may have been a member of a view. Its own log may be as old as its data.
func isNamedIn(n *node, v *history.Entry) bool {
	l := n.log
	named := func(name string) bool { return n.hasHost(name) || (l != nil && l.Name == name) }
	return len(v.Names()) == 0 || slices.ContainsFunc(v.Names(), named)
}

// lostByCrash warns that the newest commits may not have reached any disk. Positions cannot show this: a node that lost
// them recovers an earlier position. Only the last node to stop cleanly proves that there were no more; after any
// other, the rest kept running.
func (ms members) lostByCrash(best candidate) string {
	if g := best.reading.State.Grastate.Value; g != nil && g.Exact() && g.SafeToBootstrap {
		return ""
	}
	flushed := func(n *node) bool { return n.reading.Recovered == nil || n.Found.StoppedCleanly }
	return lostIfCrashed(slices.DeleteFunc(ms.inState(isStopped), flushed))
}

// lostIfCrashed returns that warning for the given nodes; "" if all flushed every commit.
func lostIfCrashed(nodes []*node) string {
	var loose, untold, undoing []string
	for _, n := range nodes {
		switch durable, known := wasDurable(n); {
		case undoesLastCommits(n):
			undoing = append(undoing, n.Name)
		case !known:
			untold = append(untold, n.Name)
		case !durable:
			loose = append(loose, n.Name)
		}
	}
	const lost = "Commits of the last second or so before a crash may be lost"
	switch {
	case len(loose) > 0:
		return fmt.Sprintf("%s: %s did not flush each commit to disk (%s was not 1).", lost, humanize.And(loose),
			flushVariable)
	case len(undoing) > 0:
		return fmt.Sprintf("%s: PXC 5.7 with a binary log can roll them back on %s.", lost, humanize.And(undoing))
	case len(untold) > 0:
		return fmt.Sprintf("%s, unless %s was 1 on %s. Its value is unknown.", lost, flushVariable, humanize.And(untold))
	}
	return ""
}

// undoesLastCommits reports whether crash recovery may roll back commits that a node has flushed and confirmed. PXC
// 5.7.18 does so if it has a binary log. Which later release of 5.7 stops doing so is unknown.
func undoesLastCommits(n *node) bool {
	r := n.reading
	if r == nil || r.State == nil || r.Flavour != model.FlavourPXC || r.Installed.Release >= 80000 {
		return false
	}
	_, logs := r.State.Options.Value.Values["log_bin"]
	return logs
}

// wasDurable reports whether a node flushed each commit before acknowledging it. It uses the last running value, or
// else the option files, where the default is 1.
func wasDurable(n *node) (durable, known bool) {
	if durable, known = configuration.Durable(n.Node); known {
		return durable, true
	}
	if n.reading == nil || n.reading.State == nil || !n.reading.State.Options.Known() {
		return false, false
	}
	options := &n.reading.State.Options
	value, set := options.Value.Values[flushVariable]
	return !set || value == "1", true
}
