package bottleneck

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// How many looks and readings are averaged, and how old a reading may be when it is first seen.
const (
	looksKept    = 12
	readingsKept = 8
	freshFor     = 5 * time.Second
	longestSpan  = 15 * time.Second // an average over more is mostly about the time before the trouble
)

// trail is the last seconds of one node.
type trail struct {
	*model.Node
	looks []look
	usage []*model.Usage
	host  []*model.HostUsage
	// measured is the node at each of those readings. Whose threads they were may be told only later.
	measured []*model.Node
}

// look is what one sample shows.
type look struct {
	at               time.Time
	took             time.Duration
	threads          [kinds]activity
	bytes, writeSets model.Real // received per second
	lags             bool
}

// activity counts threads by what they do.
type activity struct {
	busy       int
	committing int    // of these
	writing    int    // of these: they commit or change rows
	seeksIn    string // the table in which one of them looks for a row
}

func (t *trail) add(n *model.Node) {
	if t.Node != nil && model.Restarted(t.Sample, n.Sample) {
		*t = trail{}
	}
	t.Node = n
	if len(t.looks) == 0 || n.Sample.At.After(t.looks[len(t.looks)-1].at) {
		t.looks = keep(t.looks, lookAt(n), looksKept)
	}
	fresh := func(at time.Time, span time.Duration) bool {
		return span > 0 && span <= longestSpan && n.Sample.At.Sub(at) <= freshFor
	}
	if u := n.Usage(); fresh(u.At, u.Span) && (len(t.usage) == 0 || u.At.After(t.usage[len(t.usage)-1].At)) {
		t.usage = keep(t.usage, u, readingsKept)
	}
	if h := n.HostUsage(); h.Error != "" {
		t.host, t.measured = nil, nil
	} else if fresh(h.At, h.Span) && (len(t.host) == 0 || h.At.After(t.host[len(t.host)-1].At)) {
		t.host, t.measured = keep(t.host, h, readingsKept), keep(t.measured, n, readingsKept)
	}
}

func keep[T any](list []T, next T, most int) []T {
	return append(slices.Delete(list, 0, max(len(list)+1-most, 0)), next)
}

func lookAt(n *model.Node) look {
	l := look{at: n.Sample.At, took: n.Sample.Took, bytes: n.Rates.ReceivedBps, writeSets: n.Rates.Received}
	l.lags = lags(n) || n.Rates.FCSent.V > 0
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		whose, busy := workOf(n.Sample, p)
		if !busy {
			continue
		}
		a := &l.threads[whose]
		a.busy++
		if commits(p) {
			a.committing++
		}
		if whose != ofClients || commits(p) || stall.Writes(p) {
			a.writing++
		}
		if a.seeksIn == "" && whose != ofClients && seeks(p) {
			if tables := threads.Tables(p); len(tables) > 0 {
				a.seeksIn = tables[0]
			}
		}
	}
	return l
}

// workOf returns whose work a thread does. It is not busy while it idles or waits for a lock.
func workOf(on *model.Sample, p *model.Process) (whose kind, busy bool) {
	switch {
	case p.Active():
		return ofClients, commits(p) || threads.Works(p.State)
	case p.Command == "Slave_SQL" || p.Command == "Slave_worker":
		return ofReplica, commits(p) || !humanize.ContainsFold(p.State, "waiting")
	case p.User != model.SystemUser || p.Command == "Slave_IO" || p.State == "":
		return ofAppliers, false
	}
	phase := threads.PhaseOf(p.State, true)
	return ofAppliers, phase != threads.PhaseStandby && phase != threads.PhaseApplied && (threads.Applies(on, p) || phase != threads.PhaseNone)
}

// syncStates are those in which MariaDB's threads were seen to wait for the redo log.
var syncStates = []string{"innobase_commit_low", "Updating status"}

// commits reports whether a thread commits or waits for its turn to. MariaDB shows "Waiting for certification" for both.
func commits(p *model.Process) bool {
	phase := threads.PhaseOf(p.State, p.System())
	return phase >= threads.PhaseReplicating && phase <= threads.PhaseCommitting || slices.Contains(syncStates, p.State)
}

// seekStates are parts of the states in which an applier looks for rows to change: MariaDB's, then MySQL's and PXC's.
var seekStates = []string{
	"update_rows_log_event", "delete_rows_log_event", "row changes (update)", "row changes (delete)",
	"wsrep: updating row", "wsrep: deleting row",
}

func seeks(p *model.Process) bool {
	return slices.ContainsFunc(seekStates, func(part string) bool { return humanize.ContainsFold(p.State, part) })
}

// mean is unknown unless one of the values is known.
func mean[T any](list []T, value func(T) model.Real) model.Real {
	var sum, count float64
	for _, x := range list {
		if v := value(x); v.Known {
			sum, count = sum+v.V, count+1
		}
	}
	return model.R(sum / count)
}

// inCommit returns how much of their time the threads spend committing. Appliers commit in order, so while one still
// changes rows, those that wait for their turn wait for it.
func (t *trail) inCommit(whose kind) float64 {
	return mean(t.looks, func(l look) model.Real {
		a := l.threads[whose]
		if whose != ofClients && a.committing < a.busy {
			return model.R(0)
		}
		return model.R(float64(a.committing) / float64(max(a.busy, 1)))
	}).V
}

// mostlyReads reports whether most of the busy threads change nothing.
func (t *trail) mostlyReads(whose kind) bool {
	readers := mean(t.looks, func(l look) model.Real {
		a := l.threads[whose]
		return model.R(float64(a.busy-a.writing) / float64(max(a.busy, 1)))
	})
	return readers.V >= 0.5
}

// soughtIn returns the table in which the threads look for rows most often, and in what share of the looks.
func (t *trail) soughtIn(whose kind) (table string, share float64) {
	for _, l := range t.looks {
		name := l.threads[whose].seeksIn
		times := mean(t.looks, func(other look) model.Real { return count(other.threads[whose].seeksIn == name) }).V
		if name != "" && times > share {
			table, share = name, times
		}
	}
	return table, share
}

func count(yes bool) model.Real {
	if yes {
		return model.R(1)
	}
	return model.R(0)
}

// answerTime returns the seconds that a sample takes: the time that a third of them exceed, so that one hiccup does not count.
func (t *trail) answerTime() model.Real {
	if len(t.looks) == 0 {
		return model.Real{}
	}
	times := make([]time.Duration, len(t.looks))
	for i := range t.looks {
		times[i] = t.looks[i].took
	}
	slices.Sort(times)
	return model.R(times[(len(times)-1)*2/3].Seconds())
}
