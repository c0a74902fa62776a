package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// IDs of actions that moves use; package service has those of the other host actions.
const (
	opBootstrapAnew = "bootstrap-anew"
	opHold          = service.Hold
	opMakePrimary   = "make-primary"
	opReconnect     = "reconnect"
	opStopSQL       = "stop"
)

// overSQL lists the actions that need no host access.
var overSQL = []string{opMakePrimary, opReconnect, opStopSQL, traffic.DrainKill, traffic.Undrain, model.Unevict}

// bootstraps reports whether an order starts a server as the first of a cluster.
func bootstraps(o steps.Order) bool {
	return o.Action == service.Bootstrap || o.Action == service.MarkAndBootstrap || o.Action == opBootstrapAnew
}

// founds reports whether an order makes a Primary Component.
func founds(o steps.Order) bool { return bootstraps(o) || o.Action == opMakePrimary }

// plan builds the plan for an order and applies the declarations made so far.
func (w *world) plan(o steps.Order) *actions.Plan {
	p := w.basePlan(o)
	if dead := w.where(func(n *node) bool { return n.dead && w.declared(n.deadWords) }); founds(o) && len(dead) > 0 {
		// A host that can be read now needs no declaration, but may be out of reach again when the plan runs.
		for _, n := range dead {
			p.Declared = append(p.Declared, n.deadWords)
		}
		p = actions.Replan(w.Snapshot, w.Session, p)
	}
	for {
		var words []string
		for _, asked := range p.Waivers() {
			if w.accepts(asked.Words, w.find(o.Node)) {
				words = append(words, asked.Words)
			}
		}
		if len(words) == 0 {
			return p
		}
		next, err := actions.Declare(w.Snapshot, w.Session, p, words...)
		if err != nil {
			return p
		}
		p = next
	}
}

// accepts reports whether the operator has typed some words about a node, or has given an answer that implies them.
func (w *world) accepts(words string, n *node) bool {
	switch {
	case w.declared(words):
		return true
	case words == actions.Fixed:
		return n.fixed
	}
	return words == service.LiftWords && w.Choices.ownHolds[n.ID]
}

// impliedWords returns those that a plan may rest on although nobody has typed them.
func (w *world) impliedWords() []string {
	return slices.DeleteFunc([]string{service.LiftWords}, w.declared)
}

func (w *world) basePlan(o steps.Order) *actions.Plan {
	if movesClients(o) {
		return newBalancing(w).planTraffic(o)
	}
	if slices.Contains(overSQL, o.Action) {
		return nodes.Plan(w.Snapshot, w.Session, o.Node, o.Action, "", w.readings()...)
	}
	return service.Plan(w.Snapshot, w.Session, w.hostOrder(o))
}

func (w *world) hostOrder(o steps.Order) actions.HostOrder {
	n := w.find(o.Node)
	return actions.HostOrder{
		ID: o.Action, Node: o.Node, Hosts: w.Hosts, Readings: w.readings(), Losers: w.losers(), Ignored: w.leftOut(),
		Attempts: w.Attempts, Logs: w.Logs, Copied: n.copied, Contained: n.contained, Copy: w.copyOf(o),
		Discard: w.declared(service.DiscardWords(n.Name)), Hold: n.startedByOther || w.wouldJoinLosers(n),
	}
}

// readings returns the host readings that are still usable.
func (ms members) readings() []*inventory.Reading {
	var out []*inventory.Reading
	for _, n := range ms {
		if r := n.recent; r != nil {
			out = append(out, r)
		}
	}
	return out
}

// leftOut returns the IDs of the nodes whose positions are not compared.
func (ms members) leftOut() []string {
	var out []string
	for _, n := range ms {
		if p := n.position; n.dead || n.state == isStopped && p.none != "" {
			out = append(out, n.ID)
		}
	}
	return out
}
