package host

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// This file tells from the error log where a server stands that waits for a Primary Component.

// WaitsToFollow reports whether a server waits in the non-Primary component of the leader, and would join it by IST.
// Such a server is not Primary elsewhere, and has no writes that the leader lacks.
func WaitsToFollow(state *State, leader *model.Node) bool {
	own, saved := leader.Status(), state.Gvwstate.Value
	// If its last Primary view had this run of the leader, it has not gone its own way since.
	if !state.Server.Value.Running || saved == nil || !slices.Contains(saved.Members, own.GcommUUID) {
		return false
	}
	view := history.CurrentView(errorlog.Facts(errorlog.Parse(strings.Join(state.Log.Value.Lines, "\n"), time.UTC)))
	if view == nil || view.Primary || view.Own < 0 || int64(view.Size) != own.ClusterSize.Or(0) {
		return false
	}
	isLeader := func(m history.Member) bool { return m.UUID == own.GcommUUID }
	if !slices.ContainsFunc(view.Members, isLeader) || view.UUID != own.ClusterStateUUID || view.Seqno < 0 {
		return false
	}
	last, oldest := own.LastCommitted.Or(-1), own.CachedDownto.Or(0)
	inCache := oldest > 0 && oldest <= view.Seqno+1
	return view.Seqno == last || (view.Seqno < last && inCache)
}
