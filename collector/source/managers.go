package source

import (
	"context"
	"errors"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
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
	membership string // the node's MembershipKey when it was last asked about
}

// Managers finds out who starts each server, and whether that start would bootstrap. Both arguments may be nil.
func Managers(
	manager func(context.Context, *model.Node) *model.Manager, next func(context.Context, *model.Node) *model.NextStart,
) Source {
	if manager == nil {
		return &Of[struct{}]{
			ID: "managers", State: func(Job) error { return ErrNoHost },
			Put: func(j Job, _ struct{}) { j.Node.Manager = galera.RevealedManager(j.Node) },
		}
	}
	return &Of[managerState]{
		ID: "managers", What: "how the server is started", Timeout: managerTimeout, Decides: true, Due: managerIsDue,
		Read: func(ctx context.Context, j Job, m *managerState) error {
			m.membership = MembershipKey(j.Node)
			m.found = manager(ctx, j.Node)
			if next != nil {
				managed := *j.Node
				managed.Manager, managed.NextStart = m.found, nil
				m.next = next(ctx, &managed)
			}
			if m.next != nil && m.next.Unknown != "" {
				return errors.New(m.next.Unknown)
			}
			return nil
		},
		Put: func(j Job, m managerState) { j.Node.Manager, j.Node.NextStart = m.found, m.next },
	}
}

func managerIsDue(j Job, m *managerState) bool {
	wait := managerInterval
	switch n := j.Node; {
	case n.Connecting():
		return false
	case m.membership != MembershipKey(n), n.Pod != nil && !n.Up():
		wait = managerPause
	case m.next != nil && m.next.Bootstraps != "":
		wait = correctionInterval
	case m.found != nil && m.found.Kind.Recovers():
		wait = recovererInterval
	}
	return j.Age() >= wait
}

// MembershipKey changes whenever a node's host is worth rereading.
func MembershipKey(n *model.Node) string {
	s := n.Status()
	switch {
	case !n.Up() && n.Pod != nil && n.Pod.LastEnd != nil: // each end of a container leaves last words
		return "silent since " + n.Pod.LastEnd.At.String()
	case !n.Up():
		return "silent"
	}
	return s.GcommUUID + " " + s.ClusterStatus + " " + s.IncomingAddrs
}
