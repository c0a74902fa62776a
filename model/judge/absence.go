package judge

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// Stopped reports whether a node's host has shown that its server does not run.
func Stopped(s *model.Snapshot, n *model.Node) bool {
	o := s.OutageOf(n.ID)
	return !n.Up() && o != nil && (o.State == model.OutageEnded || o.State == model.OutageFailed)
}

// CalledDown chooses between the words "down" and "no answer". It is no proof to act on: a firewall closes a port too.
func CalledDown(s *model.Snapshot, n *model.Node) bool {
	closed := !n.Up() && n.Failure != nil && n.Failure.Kind == model.FailRefused
	o := s.OutageOf(n.ID)
	hostUnread := o == nil || o.State == model.OutageUnknown
	// A source or replica that never answered may listen on another address.
	neverRead := n.RegisteredOnly() || (n.Origin && n.Sample == nil)
	return Stopped(s, n) || (closed && hostUnread && !neverRead && !ReceivesData(s, n))
}

// EndedHarmlessly reports whether the end of a server in a pod is part of the routine of operators and charts.
func EndedHarmlessly(o *model.Outage) bool {
	// After CauseSameUUID the server removes the file that has the UUID.
	return slices.Contains([]string{model.CauseStopped, model.CauseAlone, model.CauseUnresolved, model.CauseSameUUID}, o.Cause)
}

// PassesByItself reports whether Kubernetes may well end a pod's outage alone. A server that has ended for another
// reason gets one more start before that is given up.
func PassesByItself(o *model.Outage) bool {
	switch {
	case blocksPod(o):
		return false
	case slices.Contains([]string{model.CausePodWaits, model.CausePodDeleted, model.CauseProbeNonPrimary}, o.Cause):
		return true
	}
	return EndedHarmlessly(o) || o.State == model.OutageEnded
}

// blocksPod reports whether no server can run in a pod, whatever the other pods and the operator do.
func blocksPod(o *model.Outage) bool {
	if o.Cause == model.CausePodWaits { // the other reasons are errors, such as ImagePullBackOff
		return !slices.Contains([]string{"Pending", "ContainerCreating", "PodInitializing", "Running"}, o.Line)
	}
	return slices.Contains([]string{model.CausePodRefused, model.CauseUnschedulable, model.CauseSpace}, o.Cause)
}

// KeepsItsFault reports whether a pod's fault may lie in its own spec, which a corrected template does not change.
func KeepsItsFault(n *model.Node, o *model.Outage) bool {
	inSpec := []string{model.CausePodWaits, model.CauseUnschedulable, model.CauseOOM, model.CauseProbe}
	return n.Pod != nil && slices.Contains(inSpec, o.Cause) && !PassesByItself(o)
}

// BlockedPod returns a pod for which an operator that recovers the cluster would wait in vain, and why. It needs every pod.
func BlockedPod(s *model.Snapshot) (*model.Node, *model.Outage) {
	for _, n := range s.Nodes {
		needed := n.Pod != nil && playbook.Applies(n.Manager) && playbook.Elects(n.Manager)
		if o := s.OutageOf(n.ID); needed && o.Explained() && blocksPod(o) {
			return n, o
		}
	}
	return nil, nil
}

// PodCure is the cure for the outage of a pod, in the terms of Kubernetes where those differ from a host's.
func PodCure(n *model.Node, o *model.Outage) string {
	switch {
	case o.Cause == model.CausePodRefused && n.Pod.Holders != "":
		return "Delete the finished pods that hold the claim: " + n.Pod.Holders + ". The backups that they have made stay."
	case n.Manager == nil || n.Manager.Kind != model.ManagerMariaDBOperator:
	case o.Cause == model.CauseOptions:
		return "Correct that option in spec.myCnf of the MariaDB resource, or in the ConfigMap that it names. " +
			"If you only remove myCnf, its old text stays in use."
	case o.Cause == model.CauseSpace:
		return "Raise spec.storage.size in the MariaDB resource; its StorageClass must allow that. An SST needs room for all the data."
	}
	return o.Cure
}

// ReceivesData reports whether a node is the joiner of a state transfer. Its SQL port stays closed until that is over.
func ReceivesData(s *model.Snapshot, n *model.Node) bool {
	return slices.ContainsFunc(s.Transfers, func(t model.Transfer) bool { return t.JoinerID == n.ID })
}

// Absence says of nodes that cannot be read which are down and which do not answer.
func Absence(s *model.Snapshot, nodes []*model.Node) string {
	var down, silent, parts []string
	for _, n := range nodes {
		if CalledDown(s, n) {
			down = append(down, n.Name)
		} else {
			silent = append(silent, n.Name)
		}
	}
	if len(down) > 0 {
		parts = append(parts, humanize.Some(down)+humanize.Agree(len(down), " is down", " are down"))
	}
	if len(silent) > 0 {
		parts = append(parts, "no answer from "+humanize.Some(silent))
	}
	return strings.Join(parts, ", ")
}

// RefusesLogins reports whether a server with an outage is still a member, and only new clients are known to suffer.
func RefusesLogins(n *model.Node, o *model.Outage) bool {
	mute := n.Failure != nil && n.Failure.Mute
	return o.State == model.OutageStuck && IsMember(n) && mute
}
