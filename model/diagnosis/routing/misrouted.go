package routing

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// findMisrouted finds members that get clients, or still have some, although they cannot serve them.
func findMisrouted(f *front) (out []model.Finding) {
	for _, n := range f.Nodes {
		used := f.routes.to(n.ID).where(route.used)
		if len(used) == 0 {
			continue
		}
		a := f.ailmentOf(n, model.PoolReads)
		if writes := used.where(route.writes); len(writes) > 0 && a.harm == harmNone && f.anyWritable() {
			a, used = f.ailmentOf(n, model.PoolWrites), writes
		}
		if a.harm != harmNone && f.unnoticed(n, a, used) {
			out = append(out, f.misrouted(n, a, used))
		}
	}
	return out
}

// anyWritable reports whether there is a better place for writes. If not, the cluster is a standby, or no-node-writable tells.
func (f *front) anyWritable() bool {
	return slices.ContainsFunc(f.Nodes, func(n *model.Node) bool { return n.Up() && f.ruling.Passes(n.ID, model.PoolWrites) })
}

// unnoticed reports whether the balancers have had their time to notice an ailment.
func (f *front) unnoticed(n *model.Node, a ailment, used routes) bool {
	spell, needs := rule.Spell{What: "misrouted", About: n.ID}, noticeTime
	blind := used.has(func(r route) bool { return r.active() && blindSpots[r.Check].total })
	if a.harm == harmSplit || (blind && a.harm != harmGone && a.harm != harmStale) {
		needs = blindTime
	}
	level := misroutedLevel(a, used)
	if a.harm == harmRejects || a.harm == harmReadOnly {
		f.Want(n, model.SubjectVariables) // to see its end, too
		if !f.settingsHold(spell, n, level) {
			return false
		}
	}
	return f.lasts(spell, needs, level)
}

func misroutedLevel(a ailment, used routes) model.Level {
	// A pool that spreads its clients may be for reading without saying so.
	soleWriter := func(r route) bool { return r.active() && len(r.pool.routes.where(route.active)) == 1 }
	used = used.where(route.inUse)
	switch {
	case len(used) == 0:
		return model.LevelNotice
	case a.harm == harmSplit, a.harm == harmDiverged:
		return model.LevelCritical
	case a.harm == harmStale, !used.has(route.active), a.harm == harmReadOnly && !used.has(soleWriter):
		return model.LevelWarning
	}
	return model.LevelCritical
}

// blindSpots says what each kind of check misses.
var blindSpots = map[model.HealthCheck]struct {
	total       bool // it sees nothing of Galera
	short, long string
}{
	model.CheckNothing: {true, "nothing checks it", "The balancer does not check its servers at all."},
	model.CheckPort: {
		true, "the check sees only the port",
		"The check only opens the port, which says nothing about Galera's state.",
	},
	model.CheckLogin: {true, "the check only logs in", "The check only logs in, and does not ask for Galera's state."},
	model.CheckScript: {
		false, "the check passes it",
		"The check asks a script. clustercheck passes any node that calls itself Synced, whatever its settings, its queue and its peers.",
	},
	model.CheckMonitor: {
		false, "the monitor passes it",
		"The balancer's monitor passes it: it may be switched off for these servers, and it does not see every setting, queue or split.",
	},
}

var consequences = map[harm]string{
	harmGone:     "Its clients hang or fail. If it serves them after all, it does so outside the cluster: a split brain.",
	harmClosed:   "Its clients get error 1047 for every query.",
	harmRejects:  "Its clients get error 1047 for every query.",
	harmSplit:    "What they write there never reaches the other side.",
	harmDiverged: "They miss the rows of the side that is kept, and a write to such a row can get a node expelled.",
	harmReadOnly: "Their writes fail with error 1290.",
	harmStale:    "They read old data, and their writes wait or lose in conflicts.",
}

func (f *front) misrouted(n *model.Node, a ailment, used routes) model.Finding {
	x := model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Level: misroutedLevel(a, used), Why: consequences[a.harm],
		Evidence: append([]model.Evidence{a.evidence}, f.evidence(used)...),
		Do:       []string{f.TakeOut(n) + ", and close the connections that stay."},
	}
	node, clients := n.Name+", which "+a.what, "clients"
	if a.harm == harmReadOnly {
		clients = "writes"
	}
	sent := used.where(route.active)
	switch live := sent.where(route.inUse); {
	case len(live) > 0:
		x.Title, sent = live.doing("sends", "send")+" "+clients+" to "+node, live
	case used.has(route.occupied):
		x.Title, sent = humanize.Count(used.clients(), "client")+" of "+used.where(route.occupied).places()+" still on "+node, nil
		x.Why += " The balancer sends it no new ones, but leaves open connections alone, and a connection pool never gives them up."
		x.Do = append(x.Do, closeAdvice(used, "on-marked-down shutdown-sessions")...)
	default:
		x.Title, x.Kind = sent.places()+" would send "+clients+" to "+node, model.KindExposed
		x.Why += " That begins when this balancer takes over: it has no clients now."
	}
	if len(sent) > 0 && sent[0].AsksServe {
		x.Why += " Its check is galeratop serve, which passes the node: it may have stopped, or have other limits or another user."
		x.Do = append(x.Do, "Read the log of galeratop serve, and see that it runs.")
	} else if len(sent) > 0 {
		if spot, known := blindSpots[sent[0].Check]; known {
			x.Title, x.Why = x.Title+"; "+spot.short, x.Why+" "+spot.long
		}
		x.Do = append(x.Do, checkAdvice(sent[0].pool.balancer))
	}
	f.addRemedy(&x, n, a, used)
	return x
}

// addRemedy offers a drain only where it is sure to be right, and leaves the clients another node.
func (f *front) addRemedy(x *model.Finding, n *model.Node, a ailment, used routes) {
	switch a.harm {
	case harmSplit:
		x.Do[0] = "Choose the side to keep, then take the nodes of every other side out at all balancers: galeratop recover does both."
		return
	case harmReadOnly:
		x.Do = slices.Insert(x.Do, 1, "If it should take writes, set read_only=OFF there instead. "+readsAdvice(used[0]))
	case harmRejects:
		x.Do = slices.Insert(x.Do, 1, "If it should serve, set wsrep_reject_queries to NONE there instead.")
	default:
	}
	if !f.othersCanServe(n) {
		x.Do[0] = "Give the balancers another node first: without " + n.Name + " they have none that can serve."
		return
	}
	x.Action = "drain"
	if !used.has(route.active) {
		x.Action = "drain-kill"
	}
}

// othersCanServe reports whether each pool that uses a node has another for its clients.
func (f *front) othersCanServe(n *model.Node) bool {
	return !f.routes.to(n.ID).has(func(r route) bool {
		next, _ := f.ruling.WithoutIn(r.pool.backends, n.ID)
		return r.in() && !r.Reserve && len(next.To) == 0
	})
}

func readsAdvice(r route) string {
	return "If pool " + r.Pool + " is only for reading, list it under reads in config.toml."
}

func checkAdvice(b *model.Balancer) string {
	if b.Kind == model.BalancerHAProxy {
		return "Have " + b.Name + " ask galeratop serve: that check knows about rejected queries, queues and split brains."
	}
	return "See why the Galera monitor of " + b.Name + " keeps it in: its log, and whether it covers these servers."
}

// closeAdvice names the option with which HAProxy closes connections by itself.
func closeAdvice(rs routes, option string) []string {
	if !rs.has(func(r route) bool { return r.pool.balancer.Kind == model.BalancerHAProxy && !r.ordered() }) {
		return nil
	}
	return []string{"For the next time, give HAProxy's servers the option " + option + "."}
}
