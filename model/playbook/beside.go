package playbook

import "github.com/galeratop/galeratop/model"

// Applies reports whether servers are started and stopped by this manager's commands, suspended or not. m may be nil.
func Applies(m *model.Manager) bool { return m != nil && m.Kind.Recovers() }

func inPods(k model.ManagerKind) bool { return k.Recovers() && k != model.ManagerPacemaker }

// OwnsFiles reports whether a server may be started on the data at any moment. The kubelet does that whatever an operator
// is told. m may be nil.
func OwnsFiles(m *model.Manager) bool {
	return m.InCharge() || (m != nil && (m.Kind == model.ManagerMariaDBOperator || m.Kind == model.ManagerPerconaOperator))
}

// Reaction is what a manager makes of an action over SQL.
type Reaction struct {
	Text    string // a clause; "" if it does not notice
	Refuses bool   // the action amounts to stopping or bootstrapping a server behind its back
}

// React returns what a manager makes of the action with the given ID. m may be nil.
func React(m *model.Manager, action string) Reaction {
	if !Applies(m) {
		return Reaction{}
	}
	// Suspending an operator does not suspend the probes.
	watches := OwnsFiles(m)
	switch {
	case action == "make-primary":
		return Reaction{Refuses: m.InCharge(), Text: when(watches, "its checks end servers that are not Primary, and it may bootstrap another")}
	case !watches:
		return Reaction{}
	case action == "stop":
		return Reaction{Refuses: m.InCharge(), Text: "the server is taken for failed, and started again"}
	case action == "reconnect":
		return Reaction{Refuses: true, Text: "its check fails while the server is outside the group, and the server is restarted"}
	case action == "evict":
		return Reaction{Text: "its check then fails, and the server is restarted"}
	case action == "drain", action == "drain-kill":
		return toDrain(m.Kind, action == "drain-kill")
	case action == "desync" && inPods(m.Kind) && m.Kind != model.ManagerBitnami:
		return Reaction{Text: "the pod is no longer ready and gets no new clients, unless it is set to be available as a donor"}
	}
	return Reaction{}
}

func toDrain(k model.ManagerKind, disconnects bool) Reaction {
	switch {
	case k == model.ManagerBitnami:
		return Reaction{Refuses: true, Text: "the liveness probe reads a table, gets error 1047, and has the server killed"}
	case k == model.ManagerMariaDBOperator:
		return Reaction{Text: "the pod stays ready, so its services keep sending it clients"}
	case k == model.ManagerPacemaker && disconnects:
		return Reaction{Text: "if its monitor is connected at that instant, that fails, and the server is restarted"}
	}
	return Reaction{}
}

func when(ok bool, text string) string {
	if !ok {
		return ""
	}
	return text
}

// Election says in sentences how a manager brings back a cluster without a Primary Component.
func Election(m *model.Manager) string {
	switch m.Kind {
	case model.ManagerPacemaker:
		if !Elects(m) {
			return "Its resource only starts the servers: it bootstraps none."
		}
		return "Pacemaker stops servers that are not Primary. It bootstraps one that is marked safe, or else the highest seqno once " +
			"every node has reported. It does not compare histories."
	case model.ManagerMariaDBOperator:
		return "The operator bootstraps a pod that is marked safe, or else the highest seqno once it has that of every pod. " +
			"It does not compare histories."
	case model.ManagerPerconaOperator:
		return "The probe restarts servers that are not Primary. Once every pod waits, the operator bootstraps the highest seqno. " +
			"It does not compare histories."
	}
	return "The chart compares nothing: pods restart until it is told which one to bootstrap."
}

// Elects reports whether a manager chooses a node to bootstrap by itself.
func Elects(m *model.Manager) bool {
	otherAgent := m.Kind == model.ManagerPacemaker && m.Resource != "" && m.Primitive == ""
	return m.Kind != model.ManagerBitnami && !otherAgent
}
