package actions

import (
	"path"
	"slices"
	"sync/atomic"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

// Acks stores the findings acknowledged on this machine, by cluster. They affect only the display, so they have their
// own file and read-only consoles may change them.
type Acks struct {
	File statefile.File[map[string][]diagnosis.Ack]
	By   string // who acknowledges here, as user@machine

	errand statefile.Errand
	read   atomic.Pointer[map[string][]diagnosis.Ack] // nil until the file has answered
}

// Of returns the cluster's acknowledgements. If the file is unreadable it returns none, so every finding is shown.
// While the disk hangs it returns what was read last.
func (a *Acks) Of(s *model.Snapshot) []diagnosis.Ack {
	if a == nil {
		return nil
	}
	a.errand.Try(statefile.Patience, func() {
		all, _ := a.File.Read() // empty after an error
		a.read.Store(&all)
	})
	if all := a.read.Load(); all != nil {
		return (*all)[groupName(s)]
	}
	return nil
}

// Toggle acknowledges a finding, or revokes its acknowledgement, and returns the cluster's updated list.
func (a *Acks) Toggle(s *model.Snapshot, f *model.Finding) ([]diagnosis.Ack, error) {
	name := groupName(s)
	all, err := a.File.Update(func(all *map[string][]diagnosis.Ack) bool {
		if *all == nil {
			*all = make(map[string][]diagnosis.Ack)
		}
		held := false
		rest := slices.DeleteFunc((*all)[name], func(ack diagnosis.Ack) bool {
			covers := ack.Covers(s, f)
			held = held || covers
			return covers || !s.At.Before(ack.Until)
		})
		if !held {
			ack := diagnosis.NewAck(s, f, s.At)
			ack.By = a.By
			rest = append(rest, ack)
		}
		(*all)[name] = rest
		return true
	})
	return all[name], err
}

// groupName returns the cluster name the servers report, since consoles may use other names. Clusters that share a name
// are told apart by their node names.
func groupName(s *model.Snapshot) string {
	for _, n := range s.Nodes {
		if n.Sample != nil && n.Sample.Server.ClusterName != "" && !n.WithoutGalera() {
			if m := n.Manager; m != nil && m.Namespace != "" { // pods have the same names in each namespace
				return path.Join(m.Context, m.Namespace, n.Sample.Server.ClusterName)
			}
			return n.Sample.Server.ClusterName
		}
	}
	return s.Cluster
}
