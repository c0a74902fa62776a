package collector

import (
	"context"
	"maps"
	"time"

	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

// Who manages a server hardly ever changes, but one that recovers it can be suspended at any time.
const (
	managerInterval    = 5 * time.Minute
	recovererInterval  = 30 * time.Second
	correctionInterval = 10 * time.Second // somebody may be waiting for a finding to go
	managerPause       = 5 * time.Second  // between looks, however often the membership changes
	managerTimeout     = 8 * time.Second
)

// managerState is what is known of who starts one node's server.
type managerState struct {
	found      *model.Manager
	next       *model.NextStart
	membership string // the node's membershipKey when it was last asked about
	errand
}

// fillManagers adds the nodes' managers to a snapshot, and starts the looks that are due.
func (a *assembler) fillManagers(s *model.Snapshot) {
	maps.DeleteFunc(a.managers, func(id string, _ *managerState) bool { return s.Node(id) == nil })
	for _, n := range s.Nodes {
		if a.c.options.Manager == nil {
			n.Manager = galera.RevealedManager(n)
			continue
		}
		m := a.managers[n.ID]
		if m == nil {
			m = &managerState{}
			a.managers[n.ID] = m
		}
		n.Manager, n.NextStart = m.found, m.next
		if m.isStale(n, s.At) {
			a.askManager(m, n, s.At)
		}
		s.Looking = s.Looking || m.awaited()
	}
}

func (a *assembler) askManager(m *managerState, n *model.Node, now time.Time) {
	m.membership = membershipKey(n)
	a.send("service managers", &m.errand, now, managerTimeout, func(ctx context.Context) func() {
		managed := *n
		managed.Manager, managed.NextStart = a.c.options.Manager(ctx, n), nil
		if a.c.options.NextStart != nil {
			managed.NextStart = a.c.options.NextStart(ctx, &managed)
		}
		return func() { m.found, m.next = managed.Manager, managed.NextStart }
	})
}

func (m *managerState) isStale(n *model.Node, now time.Time) bool {
	wait := managerInterval
	switch {
	case m.busy || n.Connecting():
		return false
	case m.membership != membershipKey(n), n.Pod != nil && !n.Up():
		wait = managerPause
	case m.next != nil && m.next.Bootstraps != "":
		wait = correctionInterval
	case m.found != nil && m.found.Kind.Recovers():
		wait = recovererInterval
	}
	return now.Sub(m.began) >= wait
}
