package routing

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

const (
	handoverTime = 6 * time.Second // the old writer may finish its transactions
	stickyCrowd  = 4               // clients that are not all on one of several servers by chance
)

// writing reports whether clients are on a route while its node commits writes of its own.
func (f *front) writing(r route) bool {
	n, spells := f.Node(r.Node), &f.Past.Spells
	if n == nil || !n.Up() || !n.Status().InPrimary() {
		return false
	}
	// The writer may be seen without a connection: ProxySQL holds one only for a statement, and some clients for a request.
	inTurns := r.active() && len(r.pool.routes.where(route.active)) == 1 && r.pool.routes.has(route.occupied)
	clients := rule.Spell{What: "clients", About: r.pool.balancer.Name + "\x00" + r.Pool + "\x00" + r.Name}
	occupied := spells.Lately(clients, r.occupied() || inTurns)
	return spells.Lately(rule.Spell{What: "writes", About: n.ID}, n.Rates.LocalCommits.V+n.Rates.LostToConflicts() > 0) && occupied
}

// singleWriter reports whether a pool is meant to have one writer. HAProxy's stats page hides a stick table.
func (p *pool) singleWriter() bool {
	sticks := p.routes.clients() >= stickyCrowd && len(p.routes.where(route.occupied)) == 1
	return p.writes && (len(p.routes.where(route.active)) == 1 || sticks)
}

// findTwoWriters finds writes on several nodes through pools that are meant to have one writer.
func findTwoWriters(f *front) []model.Finding {
	var writers routes
	for _, p := range f.pools {
		if p.singleWriter() {
			writers = append(writers, p.routes.where(f.writing)...)
		}
	}
	writers = f.rivals(writers)
	if len(writers) == 0 || f.SolePrimary() == nil { // in a split brain that is not the news
		return nil
	}
	x := model.Finding{
		Nodes: writers.nodes(), Evidence: f.evidence(writers),
		Why: "When both change the same row, one transaction is rolled back with a deadlock error, and a client may not read what " +
			"another has just written. An application that relies on a single writer does not expect either.",
	}
	lost := f.addConflicts(&x)
	// Clients of a drained writer are on their way out.
	leaving := len(writers.where(func(r route) bool { return !r.ordered() }).nodes()) < 2
	// Each change of the writer has its own time: a failover and its failback may follow each other within seconds.
	chosen := f.routes.where(func(r route) bool { return r.active() && r.writes() }).nodes()
	spell := rule.Spell{What: "two-writers", About: strings.Join(chosen, " ")}
	if (leaving && lost == "") || !f.lasts(spell, handoverTime, model.LevelWarning) {
		return nil
	}
	if left := writers.where(func(r route) bool { return !r.active() && r.pool.routes.has(f.writesActively) }); len(left) > 0 {
		f.describeLeftBehind(&x, left)
	} else {
		x.Title = f.destinations(writers, "writes")
		x.Do = []string{
			"Make the balancers agree: the same servers in the same order, with the same weights and checks, and none drained at only one.",
			"Then close the connections to the node that is no longer the writer.",
		}
	}
	x.Title = "Two writers: " + x.Title + lost
	return []model.Finding{x}
}

func (f *front) writesActively(r route) bool { return r.active() && f.writing(r) }

// rivals returns the writers whose clients another takes to a different node. Several pools of one balancer may well
// have a writer each.
func (f *front) rivals(writers routes) routes {
	inOnlyPool := func(r route) bool { return f.sites[r.pool.balancer].singleWriters == 1 }
	byPool, counterparts := writers.by(func(r route) string { return r.Pool }), writers.where(inOnlyPool)
	return writers.where(func(r route) bool {
		elsewhere := func(other route) bool { return other.Node != r.Node }
		return slices.ContainsFunc(byPool.Of[r.Pool], elsewhere) || (inOnlyPool(r) && counterparts.has(elsewhere))
	})
}

func (f *front) describeLeftBehind(x *model.Finding, left routes) {
	current, old := left[0].pool.routes.where(route.active), humanize.Some(f.servers(left))
	x.Title = left.doing("sends", "send") + " writes to " + humanize.Some(f.servers(current)) + ", but clients stayed on " + old
	x.Do = []string{"Close the balancer's connections to " + old + ", by a drain that cuts them; then put it back. Its clients reconnect."}
	option := "on-marked-down shutdown-sessions"
	if left[0].in() {
		x.Title += " after a failback"
		option = "on-marked-up shutdown-backup-sessions"
	}
	x.Do = append(x.Do, closeAdvice(left, option)...)
	// Not if another balancer has it as its writer: that one would be left without.
	if n := f.Node(left[0].Node); !f.routes.to(n.ID).where(route.writes).has(route.active) && f.othersCanServe(n) {
		x.Action, x.Nodes = "drain-kill", first(n.ID, x.Nodes)
	}
}

// addConflicts adds the transactions that the group loses, and returns the end of the title that tells of them, or "".
func (f *front) addConflicts(x *model.Finding) string {
	lost := 0.0
	for _, n := range f.Nodes {
		if n.Up() && n.Rates.LostToConflicts() > 0 {
			lost += n.Rates.LostToConflicts()
			f.Want(n, model.SubjectConflicts)
			x.Evidence = append(x.Evidence, rule.Conflicts(n))
		}
	}
	if !f.Past.Spells.Lately(rule.Spell{What: "conflicts"}, lost > 0) {
		return ""
	}
	x.Kind = model.KindFault
	if lost < 1 {
		return "; transactions fail in conflicts"
	}
	return fmt.Sprintf("; %.0f transactions a second fail in conflicts", lost)
}

// destinations says where routes lead, balancer by balancer: "lb1 sends writes to db1, lb2 to db3".
func (f *front) destinations(rs routes, what string) string {
	targets := map[string]string{}
	for place, there := range rs.by(route.place).Of {
		targets[place] = strings.Join(f.servers(there), "+")
	}
	target := func(r route) string { return targets[r.place()] }
	var parts []string
	for i, to := range rs.distinct(target) {
		same := rs.where(func(r route) bool { return target(r) == to })
		if i == 0 {
			parts = append(parts, same.doing("sends", "send")+" "+what+" to "+to)
		} else {
			parts = append(parts, same.places()+" to "+to)
		}
	}
	return strings.Join(parts, ", ")
}
