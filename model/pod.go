package model

import "time"

// Pod is what Kubernetes says of the pod of a node, and of the server's container in it.
type Pod struct {
	Name     string    `json:"name"`
	Gone     bool      `json:"gone,omitempty"`    // it should exist, but was deleted or is not made yet
	Started  time.Time `json:"started,omitzero"`  // of the running container; zero if none runs
	Waiting  string    `json:"waiting,omitempty"` // why none runs, such as CrashLoopBackOff or Unschedulable
	Restarts int       `json:"restarts,omitempty"`
	LastEnd  *PodEnd   `json:"last_end,omitempty"`
	Deleted  bool      `json:"deleted,omitempty"` // it still exists, and has been told to end
	Refused  string    `json:"refused,omitempty"` // why its StatefulSet could not make one that is Gone
	// Holders are the finished pods of backups that keep its volume claim from being deleted, with spaces between them.
	Holders string `json:"holders,omitempty"`

	MemoryLimit Num `json:"memory_limit_bytes,omitzero"`
	// Probe is the one that kills a container whose server does not come up, and ProbeLimit is after how long. They are
	// zero if there is none, or if it passes during an SST.
	Probe      Probe         `json:"probe,omitempty"`
	ProbeLimit time.Duration `json:"probe_limit_ns,omitempty"`
	// ForcedBootstrap names a setting of the resource or the chart that makes this pod bootstrap, whatever its position.
	ForcedBootstrap string `json:"forced_bootstrap,omitempty"`
}

// Pods is what Kubernetes says of a cluster at one moment. Its parts are never changed.
type Pods struct {
	Members []PodMember // those that exist, and those that should
	Looking bool        // some of their facts are still being read
	Stale   string      // why they may be out of date; "" if they are current
	Notes   []string    // what cannot be known and why, one line each; it only grows
}

// PodMember is a pod as a node.
type PodMember struct {
	Address string   // POD:PORT
	IPs     []string // its own, which change whenever it is made anew
	Pod     *Pod
}

// Probe is a kind of check by the kubelet.
type Probe string

// The probes that kill a container.
const (
	ProbeStartup  Probe = "startup"
	ProbeLiveness Probe = "liveness"
)

// PodEnd is how the container before the present one ended.
type PodEnd struct {
	Started   time.Time `json:"started"`
	At        time.Time `json:"at"`
	ExitCode  int       `json:"exit_code"`
	OOMKilled bool      `json:"oom_killed,omitempty"`
	KilledBy  Probe     `json:"killed_by,omitempty"` // from the pod's events, which are kept for an hour
	// KilledBefore is when the startup probe killed the container before this one, if no probe has killed this one.
	KilledBefore time.Time `json:"killed_before,omitzero"`
}
