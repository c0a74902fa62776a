package load

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
)

// idleList is the connections of a node or of a balancer's pool, which one account fills with idle ones.
type idleList struct {
	user   string
	listed []model.Connection
	left   int // not listed; none has been idle for longer than those that are
	at     time.Time
	// least is the idleness that is demanded in any case, where a step that hurts nobody can be tried first.
	least time.Duration
}

// blameIdle offers to close the connections that are unused. It reports whether they are at work instead. If it is too
// early to tell, it claims neither.
func blameIdle(v *rule.View, n *model.Node, f *model.Finding, list idleList) (atWork bool) {
	watched := list.at.Sub(v.Past.Spells.Note(rule.Spell{What: "idle " + list.user, About: n.ID}))
	limits, unused, held := map[string]time.Duration{}, map[string]int{}, map[string]int{}
	var idle, allUnused, usedSince int
	unusedAfter := func(host string, watched time.Duration) time.Duration {
		return max(v.Past.Idle.UnusedAfter(list.user, host, watched), list.least)
	}
	for _, c := range list.listed {
		if c.User != list.user || c.InUse {
			continue
		}
		if limits[c.Host] == 0 {
			limits[c.Host] = unusedAfter(c.Host, watched)
		}
		idle++
		held[c.Host]++
		switch {
		case c.Idle >= limits[c.Host]:
			unused[c.Host]++
			allUnused++
		case c.Idle < rule.IdleWatch:
			usedSince++
		}
	}
	if refills := leakRefills(v, n, list.at, held, unused); 10*allUnused > idle && !refills {
		offerToClose(f, n, list, unused)
		f.Blame.IdleFor = unusedAfter(f.Blame.Host, watched)
		f.Blame.IdleForAll = unusedAfter("", watched)
		return false
	}
	if watched >= rule.IdleWatch && 10*usedSince > 9*idle {
		return true
	}
	f.Blame.IdleFor = unusedAfter("", rule.IdleWatch)
	const text = "It is not known yet whether the idle connections of %s are a leak or a pool at work. " +
		"The console offers to close those that stay unused for %s while it watches."
	first := step.Harmless(fmt.Sprintf(text, mark.User(list.user), humanize.Span(f.Blame.IdleFor)))
	step.Set(f, append(first, step.Of(f)...))
	return false
}

// leakRefills reports whether the host that was leaking has just taken most connections again. Until those have been
// idle for long enough, only the spare ones of a healthy pool look unused.
func leakRefills(v *rule.View, n *model.Node, now time.Time, held, unused map[string]int) bool {
	most, spells := overload.LeakingHost(held), &v.Past.Spells
	leak, isNamed := rule.Spell{What: "leak " + most, About: n.ID}, most == overload.LeakingHost(unused)
	hasLeaked := spells.Lately(leak, isNamed || spells.Lately(leak, false))
	if isNamed || !hasLeaked {
		return false
	}
	return now.Sub(spells.Note(rule.Spell{What: "refill " + most, About: n.ID})) < 2*model.LeastIdle
}

// offerToClose takes the unused connections by client host.
func offerToClose(f *model.Finding, n *model.Node, list idleList, unused map[string]int) {
	f.Action, f.Blame.User = model.CloseIdle, list.user
	step.Add(f, step.On(model.EffectKill,
		"To make room now, kill unused connections of "+mark.User(list.user)+" that have changed nothing.", n.ID))
	host := overload.LeakingHost(unused)
	if unused[host] < list.left { // the rest of a cut list may be another host's
		return
	}
	f.Blame.Host = host
	f.Title += fmt.Sprintf(", %d unused from %s", unused[host], mark.Host(host))
}

// blameIdleOnNode returns how many idle connections may be a leak.
func blameIdleOnNode(v *rule.View, n *model.Node, f *model.Finding, pool rule.Pool) int {
	list := idleList{user: pool.User, listed: rule.Connections(n), left: n.Sample.Processes.Left, at: n.Sample.At}
	// A pool that works in bursts looks like a leak between two of them. But it does not outgrow a higher limit.
	isFull := judge.IsFull(n) || wasJustFull(v, n)
	if isFull && raisedLimit(v, n) > 0 && !v.Past.Idle.WasRaised(n) {
		list.least = 5 * time.Minute
	}
	if blameIdle(v, n, f, list) {
		rule.DeclineKills(f, peakAdvice)
		return 0
	}
	return int(pool.Idle)
}

// offerToRaise proposes a higher max_connections for a node whose connections are mostly idle, and so cost only memory.
func offerToRaise(v *rule.View, n *model.Node, f *model.Finding) {
	limit := raisedLimit(v, n)
	if limit == 0 {
		return
	}
	f.Action, f.Blame.MaxConnections = model.RaiseConnections, limit
	text := fmt.Sprintf("To let clients in now, raise max_connections on %s to %d.", n.Name, limit)
	step.Set(f, append(step.Harmless(text), step.Of(f)...))
}

// raisedLimit returns 0 if max_connections should not be raised.
func raisedLimit(v *rule.View, n *model.Node) int64 {
	status := n.Status()
	mostlyIdle := status.ThreadsRunning.Known && 2*status.ThreadsRunning.V < status.ThreadsConnected.V
	if !mostlyIdle || groupstall.SaturationOf(v, n) != nil {
		return 0
	}
	limit := judge.MaxConnections(n)
	more := min(limit/2, affordableConnections(n))
	if 20*more < min(limit, 200) { // so few would be taken at once
		return 0
	}
	return limit + more
}

// affordableConnections returns how many more connections a node's host has the memory for.
func affordableConnections(n *model.Node) int64 {
	const (
		unmeasured = 50 // they take some megabytes while idle, and 150 MiB if all work
		share      = 4  // the rest is for the buffer pool, and for statements that need more than usual
	)
	left := n.MemoryLeft()
	switch {
	case !left.Known:
		return unmeasured
	case float64(left.V) < min(leftNotice*float64(n.HostUsage().MemoryLimit.V), bytesNotice):
		return 0
	}
	return left.V / share / model.SessionBytes
}
