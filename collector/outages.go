package collector

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// A new attempt to start changes no membership, so the host of an absent node is read again and again: less often the
// longer it lasts, and the more a read costs.
const (
	minRefresh   = 3 * time.Second
	maxRefresh   = 30 * time.Second
	refreshShare = 10 // a host spends at most one part in so many on being read
)

// refresh schedules the next read of a host whose news no change of the membership would announce.
func (r *logReader) refresh(s *model.Snapshot, n *model.Node) {
	l := r.nodes[n.ID]
	if l == nil {
		return
	}
	l.examined = l.examined && n.Absent()
	if l.listed != n.Listed && l.examined && !n.Up() && (l.routine || l.due.IsZero()) {
		// It has entered or left the group, so what was read is of an earlier stage.
		l.due, l.routine, l.examined = s.At, true, !n.Listed
	}
	l.listed = n.Listed
	if l.busy || !l.due.IsZero() {
		return
	}
	if l.host != nil && l.host.Full() { // somebody is making room, and waits for the verdict
		l.due, l.routine = l.began.Add(max(minRefresh, l.took*refreshShare/2)), true
	} else if since, wanted := r.wantedSince(s, n, l); wanted {
		pause := min(max(s.At.Sub(since)/refreshShare, minRefresh), maxRefresh)
		l.due, l.routine = l.began.Add(max(pause, l.took*refreshShare)), true
	} else if s.At.Sub(l.began) >= l.calmRefresh(s) {
		l.due, l.routine = s.At, true
	}
}

// calmRefresh returns how often the log of a calm member is read. Only there do unusual lines and damaged pages show.
// Those matter most while another node may need it as its donor.
func (l *logState) calmRefresh(s *model.Snapshot) time.Duration {
	const soonest, share = time.Minute, 500 // a host spends at most one part in so many on it
	if slices.ContainsFunc(s.Members().Nodes, (*model.Node).Absent) {
		return maxRefresh
	}
	return min(max(soonest, l.took*share), model.TroubleSpan)
}

// hasFault reports whether clients of a running node are in trouble, of which its log may have the cause.
func hasFault(s *model.Snapshot, n *model.Node) bool {
	return n.Up() && slices.ContainsFunc(s.Findings, func(f model.Finding) bool {
		return f.Kind == model.KindFault && f.Level >= model.LevelWarning && slices.Contains(f.Nodes, n.ID)
	})
}

// joinerOf returns an absent node about whose last attempt a member's log may have more than was read, or nil.
func (r *logReader) joinerOf(s *model.Snapshot, member *model.Node, l *logState) *model.Node {
	for _, n := range s.Nodes {
		joiner := r.nodes[n.ID]
		if n == member || !member.Up() || joiner == nil || !joiner.examined || joiner.host == nil {
			continue
		}
		run := joiner.host.LastRun()
		concerned := run != nil && !run.Joined && (run.Donor == "" || run.Donor == member.OwnName())
		if concerned && (joiner.host.Running || l.began.Before(joiner.changed)) {
			return n
		}
	}
	return nil
}

// takeHost keeps what a read has found on a host.
func (l *logState) takeHost(h *errorlog.Host, examined bool) {
	var last time.Time
	if h != nil && h.LastRun() != nil {
		last = h.LastRun().Last
	}
	if l.host != nil && !last.Equal(l.lastLine) {
		l.changed = time.Now()
	}
	l.host, l.examined, l.lastLine = h, examined, last
}

// fillOutages adds why nodes are absent, and whose disks are full.
func (r *logReader) fillOutages(s *model.Snapshot) {
	hosts := map[string]*errorlog.Host{}
	for _, n := range s.Nodes {
		l := r.nodes[n.ID]
		if l == nil || l.host == nil {
			continue
		}
		n.Hold = l.host.Hold
		l.explainWork(n)
		if hosts[n.OwnName()] == nil || n.Up() { // of two with one name, the member is the donor
			hosts[n.OwnName()] = l.host
		}
		for _, t := range l.host.Troubles(n.OwnName(), s.At.Add(-model.TroubleSpan)) {
			t.Node = n.ID
			s.Troubles = append(s.Troubles, t)
		}
		if l.host.Full() {
			s.FullDisks = append(s.FullDisks, model.FullDisk{Node: n.ID, Total: l.host.Total, Available: l.host.Free})
		}
	}
	for _, n := range s.Nodes {
		for _, o := range cmp.Or(r.nodes[n.ID], &logState{}).outages(s, n, hosts) {
			o.Node = n.ID
			s.Outages = append(s.Outages, o)
		}
	}
}

// explainWork adds what the log of an absent node says about its server.
func (l *logState) explainWork(n *model.Node) {
	run := l.host.LastRun()
	if !l.examined || run == nil {
		return
	}
	n.Found.StoppedCleanly = l.host.StoppedCleanly()
	if !n.Found.Work.In(model.Working) || run.End != errorlog.Unended {
		return
	}
	work := *n.Found.Work
	switch {
	case run.Told:
		work.Phase = model.Flushing
	case !run.Joined:
		work.Phase = model.Recovering
	}
	n.Found.Work = &work
}

// restartShown is how long the restart of a container is reported. The events of a pod last as long.
const restartShown = time.Hour

// outages returns why a node is absent or, failing that, why its container was restarted.
func (l *logState) outages(s *model.Snapshot, n *model.Node, hosts map[string]*errorlog.Host) (all []model.Outage) {
	absent := n.Absent() && !s.IsReplica(n)
	var examined *errorlog.Host
	if l.examined {
		examined = l.host
	}
	switch {
	case absent && n.Pod != nil:
		all = append(all, examined.PodOutage(n.OwnName(), n.Pod, hosts, n.Member, s.At))
	case absent && examined != nil:
		all = append(all, examined.Outage(n.OwnName(), hosts, n.Member, s.At))
	}
	restarted := n.Pod != nil && n.Pod.LastEnd != nil && s.At.Sub(n.Pod.LastEnd.At) < restartShown
	if restarted && !n.Connecting() && (all == nil || !all[0].Explained()) {
		all = append(all, l.host.Restart(n.OwnName(), n.Pod, hosts))
	}
	return all
}

// wantedSince reports whether a node's log has to be read again and again, and since when.
func (r *logReader) wantedSince(s *model.Snapshot, n *model.Node, l *logState) (since time.Time, wanted bool) {
	diskFull := l.host != nil && l.host.Full()
	absentMember := n.Absent() && !s.IsReplica(n)
	if diskFull || absentMember || n.Hold != "" {
		return n.Since, true
	}
	if joiner := r.joinerOf(s, n, l); joiner != nil {
		return joiner.Since, true
	}
	return time.Time{}, hasFault(s, n)
}
