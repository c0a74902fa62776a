package routing

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// findFailingChecks finds healthy members that a balancer takes for broken.
func findFailingChecks(f *front) (out []model.Finding) {
	for _, n := range f.Nodes {
		failing := f.routes.to(n.ID).where(func(r route) bool { return r.failing() && !f.passedOver(r) })
		if len(failing) == 0 || !f.healthy(n, failing.role()) {
			continue
		}
		level := model.LevelWarning
		if n.Status().Uptime.Known && time.Duration(n.Status().Uptime.V)*time.Second < rule.RestartGrace {
			level = model.LevelNotice // some checks must pass many times in a row
		}
		spell, suspicion := rule.Spell{What: "check-fails", About: n.ID}, level
		if f.Active("no-node-left") {
			suspicion = model.LevelOK // that says it all, so nobody should wait for this
		}
		if !f.settingsHold(spell, n, suspicion) || !f.lasts(spell, noticeTime, suspicion) {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Level: level,
			Title:    n.Name + " is healthy, but fails the check of " + failing.places() + failing.quoteWhy(),
			Evidence: append(f.evidence(failing), rule.Reported(n, "wsrep_local_state_comment", n.Status().State().String())),
			Why:      "It gets no clients and cannot take over when another node fails. What broke its check may break the others' too.",
			Do:       []string{failingCheckAdvice(failing[0])},
		})
	}
	return out
}

// passedOver reports whether a server is out of a pool because of its role, like the writer in a pool for reads. Then the
// pool has another, and the check says so or the same balancer uses this one elsewhere.
func (f *front) passedOver(r route) bool {
	spare := r.Spare || slices.Contains(f.sites[r.pool.balancer].active, r.Node)
	return spare && r.pool.routes.has(route.active)
}

func failingCheckAdvice(r route) string {
	if r.AsksServe {
		return "Read the log of galeratop serve, which is that check: it gives the reason. Look for a disable file too."
	}
	switch r.Check {
	case model.CheckScript:
		return "Run the check by hand, from the balancer's host: clustercheck says \"not synced\" also if its account cannot log in. " +
			"Look for a stopped listener and for /var/tmp/clustercheck.disabled too."
	case model.CheckMonitor:
		return "Read the balancer's log, and try its monitor account on the node, from the balancer's host."
	default:
		return "Connect to the node from the balancer's host: look for a firewall, an old address, or a host blocked by max_connect_errors."
	}
}

// forgottenAfter is how long a node that could serve may be held out before that looks forgotten.
const forgottenAfter = time.Hour

// findDrained finds members that are out everywhere by an order, and have no clients left.
func findDrained(f *front) (out []model.Finding) {
	for _, n := range f.Nodes {
		if !n.Up() || !f.Drained(n) {
			continue
		}
		x := f.heldOut(n, f.routes.to(n.ID).where(route.ordered))
		for _, name := range []string{"wsrep_reject_queries", "pxc_maint_mode"} {
			if value := n.Setting(name); value != "" {
				x.Evidence = append(x.Evidence, rule.Reported(n, name, value))
			}
		}
		out = append(out, x)
	}
	return out
}

// findHeldOut finds drains that are not complete: clients have not left yet, or a pool still has the node.
func findHeldOut(f *front) (out []model.Finding) {
	for _, n := range f.Nodes {
		all := f.routes.to(n.ID)
		// The schedulers of ProxySQL keep the writer from reads with the same order as a person.
		scheduled := func(r route) bool {
			return r.pool.balancer.Kind == model.BalancerProxySQL && !r.writes() && f.passedOver(r)
		}
		held := all.where(func(r route) bool { return r.ordered() && !scheduled(r) })
		if len(held) == 0 || !n.Up() || f.Drained(n) {
			continue
		}
		x := f.heldOut(n, held)
		if in := all.where(route.in); len(in) > 0 {
			x.Title += ", but not in pool " + in[0].Pool + " of " + in.places()
			x.Evidence = append(x.Evidence, f.evidence(in)...)
			x.Do = append(x.Do, "If it should be out, drain it everywhere before you stop it. A reload of HAProxy forgets a drain.")
		} else if all.clients() > 0 {
			x.Title += "; " + humanize.Count(all.clients(), "client") + " still on it"
			x.Do = append(x.Do, "If it should be out, close the connections that stay: a connection pool never gives them up.")
		}
		out = append(out, x)
	}
	return out
}

func (f *front) heldOut(n *model.Node, held routes) model.Finding {
	since := f.Past.Spells.Note(rule.Spell{What: "held", About: n.ID})
	for _, r := range held {
		if !r.Since.IsZero() && r.Since.Before(since) {
			since = r.Since
		}
	}
	state := "drained"
	if !held.has(route.returnable) {
		state = "at weight 0"
	} else if !held.has(func(r route) bool { return r.State == model.BackendDraining }) {
		state = "in maintenance"
	}
	x := model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Since: since, Title: n.Name + " is " + state + " on " + held.places(),
		Evidence: f.evidence(held),
		Why:      "It gets no new clients there however healthy it is, and cannot take over when another node fails.",
		Do:       []string{"Ask whether somebody is working on it."},
	}
	if !f.mayReturn(n) {
		x.Do = append(x.Do, "Leave it out until it is Synced in the one cluster, with the same data, and has caught up.")
		return x
	}
	if held.has(route.returnable) {
		x.Action, x.Do = "undrain", append(x.Do, "If not, put it back.")
	} else {
		x.Do = append(x.Do, "If not, give it the weight of the others, at the balancer and in its configuration.")
	}
	if age := f.At.Sub(since); age >= forgottenAfter {
		x.Level, x.Timed = model.LevelWarning, true
		x.Title = n.Name + " could serve, but has been " + state + " on " + held.places() + " for " + humanize.Roughly(age)
	}
	return x
}
