package judge

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// setting returns a variable as it is now, or as it was when the node last answered; "" if that is unknown.
func setting(n *model.Node, name string) string {
	if !n.Up() {
		return n.Setting(name)
	}
	value, _ := n.Running(name)
	return value
}

func differs(n *model.Node, name, open string) bool {
	value := setting(n, name)
	return value != "" && !strings.EqualFold(value, open)
}

// ReadOnly reports whether a server refuses its clients' writes. Only OFF takes them: MariaDB 12 has NO_LOCK and
// NO_LOCK_NO_ADMIN beside ON.
func ReadOnly(n *model.Node) model.Flag {
	switch value := setting(n, "read_only"); {
	case differs(n, "super_read_only", "OFF"):
		return model.On
	case value == "":
		return model.Unknown
	case model.ParseFlag(value) == model.Off:
		return model.Off
	}
	return model.On
}

// Rejects reports whether wsrep_reject_queries turns the node's clients away.
func Rejects(n *model.Node) bool { return differs(n, "wsrep_reject_queries", "NONE") }

// Disconnects reports whether the node rejects queries, and has also ended the sessions that it had. Otherwise an open
// transaction can still commit: by COMMIT under wsrep_dirty_reads, or by SET autocommit = 1.
func Disconnects(n *model.Node) bool {
	return strings.EqualFold(setting(n, "wsrep_reject_queries"), "ALL_KILL")
}

// InMaintenance reports whether pxc_maint_mode asks the balancers to send no clients. Those that come are served. It
// means nothing outside a Primary Component, where PXC sets it by itself.
func InMaintenance(n *model.Node) bool {
	return differs(n, "pxc_maint_mode", "DISABLED") && n.Status().InPrimary()
}

// Closed reports whether a setting keeps clients from the node.
func Closed(n *model.Node) bool { return Rejects(n) || InMaintenance(n) }

// closedByHand leaves out the maintenance that PXC enters by itself when it shuts down.
func closedByHand(n *model.Node) bool {
	return Rejects(n) || (InMaintenance(n) && strings.EqualFold(setting(n, "pxc_maint_mode"), "MAINTENANCE"))
}

// Refusal returns why a Galera node answered every query with an error when it was last seen.
func Refusal(n *model.Node) (why Reason, refuses bool) {
	why, refuses = stateRefusal(n)
	if !refuses && Rejects(n) {
		return Rejecting, true
	}
	return why, refuses
}

// Joins reports whether a node that answers is on its way to Synced, which implies a Primary Component.
func Joins(n *model.Node) bool {
	state := n.Status().State()
	catchesUp := state == model.StateJoining || state == model.StateJoined
	inGroup := n.Status().InPrimary() || n.AwaitsState()
	return n.Up() && inGroup && catchesUp
}

func stateRefusal(n *model.Node) (why Reason, refuses bool) {
	switch status := n.Status(); {
	case !status.InPrimary() && !n.AwaitsState():
		return NonPrimary, true
	case !status.InPrimary(), status.Ready == model.Off:
		return NotReady, true
	}
	return Reason{}, false
}
