package model

// ManagerKind is what starts and stops a server. The values are also those of manager in config.toml.
type ManagerKind string

// The kinds of manager.
const (
	ManagerSystemd         ManagerKind = "systemd"
	ManagerContainer       ManagerKind = "container" // docker, podman, or a StatefulSet that no known chart or operator made
	ManagerPacemaker       ManagerKind = "pacemaker"
	ManagerMariaDBOperator ManagerKind = "mariadb-operator"
	ManagerPerconaOperator ManagerKind = "percona-operator"
	ManagerBitnami         ManagerKind = "bitnami"
)

// ManagerKinds lists them all.
var ManagerKinds = []ManagerKind{
	ManagerSystemd, ManagerContainer, ManagerPacemaker, ManagerMariaDBOperator, ManagerPerconaOperator, ManagerBitnami,
}

var managerNames = map[ManagerKind]string{
	ManagerContainer: "a container runtime", ManagerPacemaker: "Pacemaker",
	ManagerPerconaOperator: "Percona's operator", ManagerBitnami: "Bitnami's chart",
}

// Name returns the manager as a sentence calls it.
func (k ManagerKind) Name() string {
	if name, ok := managerNames[k]; ok {
		return name
	}
	return string(k)
}

// Recovers reports whether such a manager decides by itself which server starts or bootstraps.
func (k ManagerKind) Recovers() bool {
	return k == ManagerPacemaker || k == ManagerMariaDBOperator || k == ManagerPerconaOperator || k == ManagerBitnami
}

// Manager is who starts and stops a node's server.
type Manager struct {
	Kind     ManagerKind `json:"kind"`
	Evidence string      `json:"evidence"` // how it is known, in one line
	// Resource is its name for the cluster or the server: a Pacemaker resource, a resource or StatefulSet of Kubernetes,
	// a unit or a container. Member is its name for the node: a Pacemaker node or a pod. Each is "" if unknown.
	Resource string `json:"resource,omitempty"`
	Member   string `json:"member,omitempty"`
	// Primitive is Pacemaker's resource of the galera agent, which may be inside Resource; "" for any other agent.
	Primitive string `json:"primitive,omitempty"`
	// Namespace and Context say where Resource is in Kubernetes.
	Namespace string `json:"namespace,omitempty"`
	Context   string `json:"context,omitempty"`
	// Suspended is true only if the manager itself says that it leaves the server alone.
	Suspended bool `json:"suspended,omitempty"`
	// Recovering is true if it has begun a recovery that no setting stops.
	Recovering bool `json:"recovering,omitempty"`
	// Paused is true if it was told to stop all servers, and keeps them so.
	Paused bool `json:"paused,omitempty"`
	// Activity is what it does about the cluster, and Doing says that in a sentence. Both are "" if it has nothing to do,
	// or does not tell.
	Activity ManagerActivity `json:"activity,omitempty"`
	Doing    string          `json:"doing,omitempty"`
	// Primary is true for the node to which it sends the writers.
	Primary bool `json:"primary,omitempty"`
	// Deployment is NAMESPACE/NAME of an operator's own deployment; "" if that may not be read.
	Deployment string `json:"deployment,omitempty"`
	// Record is what it has noted of the node in order to choose the one that starts first; nil if nothing, or unknown.
	Record *ManagerRecord `json:"record,omitempty"`
}

// ManagerActivity is what a manager does about a cluster.
type ManagerActivity string

// The activities.
const (
	ManagerWaiting    ManagerActivity = "waiting" // for the servers to regroup, before it recovers them
	ManagerRecovering ManagerActivity = "recovering"
	ManagerSuspended  ManagerActivity = "suspended"
	ManagerStopped    ManagerActivity = "stopped" // its own process was
	ManagerStuck      ManagerActivity = "stuck"
)

// ManagerRecord is a stopped node's position as its manager has found it, from grastate.dat or by recovering it.
type ManagerRecord struct {
	History string `json:"history,omitempty"` // state UUID; "" if the manager keeps none
	Seqno   Num    `json:"seqno,omitzero"`
	Safe    bool   `json:"safe_to_bootstrap,omitempty"`
	Chosen  bool   `json:"chosen,omitempty"` // the manager has decided, or was told, to bootstrap this node
}

// InCharge reports whether the manager may start, stop or bootstrap the server at any moment. m may be nil.
func (m *Manager) InCharge() bool { return m != nil && m.Kind.Recovers() && !m.Suspended }
