package recovery

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

const stallLimit = model.StallLimit

// stage is how far a server has come. Any change of it is progress.
type stage struct {
	up, running, working bool
	stopping             bool
	state                model.State
	seqno                model.Num
}

// stageSince is a node's stage, and since when it has been seen there.
type stageSince struct {
	stage
	since, seen time.Time
}

// withProgress returns the progress of each node, by its ID, as of the snapshot.
func withProgress(before map[string]stageSince, e *Evidence) map[string]stageSince {
	if e.Snapshot == nil {
		return nil
	}
	all, at := map[string]stageSince{}, e.Snapshot.At
	for _, n := range e.Snapshot.Nodes {
		now := stage{up: n.Up(), state: n.Status().State(), seqno: n.Status().LastCommitted}
		if r := e.Readings[n.ID]; r != nil && r.State != nil && !n.Up() {
			now.running, now.working = r.State.Server.Value.Running, recovers(r) || transfers(r)
			now.stopping = e.Choices.IgnoredStop[n.ID] || (r.Service != nil && r.Service.Stopping)
		}
		p, known := before[n.ID]
		if !known || p.stage != now || at.Sub(p.seen) > stallLimit { // nobody has watched meanwhile
			p = stageSince{stage: now, since: at}
		}
		p.seen = at
		all[n.ID] = p
	}
	return all
}

var (
	// recoveryLine is logged while InnoDB or the gcache recovers, and groupLine while a server looks for its group.
	recoveryLine = regexp.MustCompile(`(?i)InnoDB.*(recover|redo log|batch|rolling back)|GCache.*scan|Recovering GCache`)
	groupLine    = regexp.MustCompile(`gcomm: connecting to group|primary = no|NON.PRIM|reconnecting to`)
	closingLine  = regexp.MustCompile(`SELF-LEAVE|-> CLOSED|[Ss]hutdown`)
	endLine      = regexp.MustCompile(`ready for connections|\[ERROR\]|Recovered position`)
)

// loggedLast reports whether the log has a line of one kind, and none of the others after it.
func loggedLast(r *inventory.Reading, kind *regexp.Regexp, others ...*regexp.Regexp) bool {
	return r.State.LastLogged(kind, others...) != ""
}

// recovers reports whether a server is in its crash recovery, which a stop would make start over.
func recovers(r *inventory.Reading) bool {
	server := &r.State.Server.Value
	return server.Running && !server.Frozen && (server.Recovering || loggedLast(r, recoveryLine, groupLine, endLine))
}

func transfers(r *inventory.Reading) bool { return len(r.State.Server.Value.Scripts) > 0 }

func (n *node) recovers() bool { return n.state == unresponsive && recovers(n.reading) }

// mayServe reports whether a server may have clients that only galeratop does not see, as behind a firewall. While no
// Primary Component is visible, its host must show that it has none.
func (n *node) mayServe(anyPrimary bool) bool {
	if n.state != unresponsive {
		return n.state == inPrimary
	}
	server, o := &n.reading.State.Server.Value, n.outage
	switch {
	case server.Frozen:
		return false
	case o != nil && o.Ready, judge.IsMember(n.Node) && !transfers(n.reading):
		return true
	}
	loggedOut := loggedLast(n.reading, host.OutsideLine, host.PrimaryLine)
	shownOut := server.Starting || server.Loops || n.stopping() || loggedOut
	return !anyPrimary && !shownOut
}

// whyNoReunion returns why servers that wait after a crash cannot restore their cluster, or "" if they may. Galera
// restores the last Primary view only with exactly its members.
func whyNoReunion(waiting members) string {
	var saved members
	for _, n := range waiting {
		if n.state != unresponsive || !n.reading.State.Gvwstate.Known() {
			return ""
		}
		if loggedLast(n.reading, host.PrimaryLine, groupLine) {
			return ""
		}
		if n.reading.State.Gvwstate.Value != nil { // a server without it gives up by itself
			saved = append(saved, n)
		}
	}
	if len(saved) == 0 {
		return ""
	}
	view := saved[0].reading.State.Gvwstate.Value
	differs := func(n *node) bool { return n.reading.State.Gvwstate.Value.ViewID != view.ViewID }
	switch {
	case slices.ContainsFunc(saved, differs):
		return "The servers wait for each other in vain: they failed at different times (gvwstate.dat differs)."
	case len(saved) < len(view.Members):
		return "The cluster re-forms by itself only with all " + humanize.Count(len(view.Members), "member") +
			" in gvwstate.dat, and only " + names(saved) + humanize.Agree(len(saved), " is", " are") + " waiting."
	}
	return ""
}

// savedViewNumber returns the number of the view in the node's gvwstate.dat, or 0.
func (n *node) savedViewNumber() int64 {
	if n.state != unresponsive || n.reading.State.Gvwstate.Value == nil {
		return 0
	}
	id := n.reading.State.Gvwstate.Value.ViewID
	return model.ParseNum(id[strings.LastIndex(id, " ")+1:]).V
}

// willReunite reports whether the servers that wait are exactly those of the view that they have saved. Galera then
// restores it within seconds, as it does once the servers of earlier views are stopped.
func willReunite(waiting members) bool {
	lacksView := func(n *node) bool { return n.savedViewNumber() == 0 || n.stopping() || n.loops() }
	return !slices.ContainsFunc(waiting, lacksView) && whyNoReunion(waiting) == ""
}

// withoutVainWait makes the alternative of a wait the default, once nothing shows that the wait will end.
func (w *world) withoutVainWait(m *steps.Move) *steps.Move {
	n := w.find(m.Node)
	if m.Kind != steps.Watch || m.Instead == nil || n == nil {
		return m
	}
	if n.needsRestart {
		const means = "Its log says that it needs a restart. It serves no clients."
		return w.stopOrKill(n, steps.Move{Found: m.Found, Means: means})
	}
	p, watched := w.progress[n.ID]
	stalled := watched && w.At.Sub(p.since) >= stallLimit
	if !stalled || m.Instead.Kind == steps.Refused || takesItsTime(n, m) {
		return m
	}
	for _, o := range w.members {
		covered := slices.Contains(m.Instead.Covers, steps.Order{Node: o.ID, Action: service.Stop})
		if (o == n || covered) && o.mayServe(len(w.primaries) > 0) {
			return m
		}
	}
	m.Instead.Means = n.Name + " has made no progress for over " + humanize.Span(stallLimit) + ". " + m.Instead.Means
	return m.Instead
}

// takesItsTime reports whether a wait may be long without visible progress, and a stop would not shorten it.
func takesItsTime(n *node, m *steps.Move) bool {
	switch {
	case n.recovers(), m.Code == "transfer", n.mayWork():
		return true
	case m.Code == "cut-off": // it rejoins once the network is fixed, and could not start before
		return n.state == nonPrimary
	}
	return n.state == unresponsive && transfers(n.reading) && m.Code != "cannot-join"
}

// mayWork reports whether the node's counter has moved within the limit of a stall.
func (n *node) mayWork() bool {
	work := n.Found.Work
	return work != nil && work.Rate > 0 && !work.Stalled() && !n.awaitsGroup() && !n.waitsOutside()
}

// awaitsGroup reports whether a server that has started only waits for a Primary Component. Its counter then moves with
// the messages of the others that wait.
func (n *node) awaitsGroup() bool {
	if n.state != unresponsive || n.stopping() || transfers(n.reading) {
		return false
	}
	if !n.reading.State.Server.Value.Starting { // only systemd tells that; elsewhere, the closed port does
		return n.waitsOutside() && n.Failure != nil && n.Failure.Kind == model.FailRefused
	}
	return !n.recovers() && loggedLast(n.reading, groupLine, host.PrimaryLine, recoveryLine)
}

// waitsOutside reports whether the log of a server shows it outside a Primary Component, and no shutdown since. A
// server that waits there since its start ignores a stop, and does not log it.
func (n *node) waitsOutside() bool {
	if n.state != unresponsive || transfers(n.reading) || n.recovers() {
		return false
	}
	return loggedLast(n.reading, host.OutsideLine, host.PrimaryLine, recoveryLine, closingLine)
}
