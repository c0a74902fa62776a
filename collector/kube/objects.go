package kube

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// These types hold only the fields of the API's objects that are used here. Fields match their keys regardless of case.

type metadata struct {
	Name, UID         string
	ResourceVersion   string
	Labels            map[string]string
	OwnerReferences   []owner
	DeletionTimestamp time.Time
}

type owner struct{ Kind, Name string }

// ownedBy returns the name of the owner of this kind, or "".
func (m *metadata) ownedBy(kind string) string {
	if i := slices.IndexFunc(m.OwnerReferences, func(o owner) bool { return o.Kind == kind }); i >= 0 {
		return m.OwnerReferences[i].Name
	}
	return ""
}

// label returns one of the labels that Kubernetes recommends.
func (m *metadata) label(name string) string { return m.Labels["app.kubernetes.io/"+name] }

type list[T any] struct {
	Metadata metadata
	Items    []*T
}

type statefulSet struct {
	Metadata metadata
	Spec     struct {
		Replicas int
		Ordinals struct{ Start int }
		Selector struct{ MatchLabels map[string]string }
		Template pod
	}
}

type pod struct {
	Metadata metadata
	Spec     podSpec
	Status   struct {
		Phase, Reason                            string
		PodIPs                                   []struct{ IP string }
		Conditions                               []condition
		InitContainerStatuses, ContainerStatuses []containerStatus
	}
}

type condition struct {
	Type, Status, Reason string
	LastTransitionTime   time.Time
}

// conditionOf returns the condition of a type, or an empty one.
func conditionOf(all []condition, kind string) condition {
	if i := slices.IndexFunc(all, func(c condition) bool { return c.Type == kind }); i >= 0 {
		return all[i]
	}
	return condition{}
}

type podSpec struct {
	Containers []container
	Volumes    []volume
}

type container struct {
	Name, Image   string
	Command, Args []string
	Ports         []containerPort
	Env           []variable
	EnvFrom       []struct {
		Prefix    string
		SecretRef struct{ Name string }
	}
	VolumeMounts                []struct{ Name, MountPath, SubPath string }
	Resources                   struct{ Limits struct{ Memory string } }
	StartupProbe, LivenessProbe *probe
}

type containerPort struct {
	Name          string
	ContainerPort int
}

type variable struct {
	Name, Value string
	ValueFrom   struct{ SecretKeyRef secretKey }
}

type secretKey struct{ Name, Key string }

type volume struct {
	Name                  string
	Secret                secretFiles
	PersistentVolumeClaim struct{ ClaimName string }
	Projected             struct {
		Sources []struct{ Secret secretFiles }
	}
}

// secretFiles is a secret as a volume, which calls it SecretName, or as a part of one, which calls it Name.
type secretFiles struct {
	Name, SecretName string
	Items            []struct{ Key, Path string }
}

type probe struct {
	InitialDelaySeconds, PeriodSeconds, FailureThreshold int
	Exec                                                 struct{ Command []string }
}

type containerStatus struct {
	Name             string
	RestartCount     int
	State, LastState containerState
}

type containerState struct {
	Running    *struct{ StartedAt time.Time }
	Waiting    *struct{ Reason string }
	Terminated *struct {
		Reason                string
		ExitCode              int
		StartedAt, FinishedAt time.Time
	}
}

type event struct {
	Reason, Message                          string
	FirstTimestamp, LastTimestamp, EventTime time.Time
	InvolvedObject                           struct{ Kind, Name string }
}

// resource is a MariaDB or a PerconaXtraDBCluster.
type resource struct {
	Metadata metadata
	Spec     struct {
		Replicas int
		Suspend  bool
		Pause    bool
		Galera   struct {
			Recovery struct {
				Enabled                    *bool
				ForceClusterBootstrapInPod string
				ClusterHealthyTimeout      string
			}
		}
		PXC struct {
			Size          int
			AutoRecovery  *bool
			Configuration string
		}
	}
	Status struct {
		Conditions     []condition
		CurrentPrimary string
		GaleraRecovery struct {
			PodsRestarted    bool
			State, Recovered map[string]*position // by pod
			Bootstrap        struct {
				Pod  string
				Time time.Time
			}
		}
	}
}

type position struct {
	UUID            string
	Seqno           int64
	SafeToBootstrap bool
}

// variable returns the entry of the container's environment that counts, or an empty one.
func (c *container) variable(name string) variable {
	for _, v := range slices.Backward(c.Env) {
		if v.Name == name {
			return v
		}
	}
	return variable{}
}

// quantity parses an amount of memory, such as 512Mi, 2G or 1e9. Kubernetes writes 1.1Gi in thousandths of a byte.
func quantity(text string) model.Num {
	number := strings.TrimRight(text, "kKMGTPim")
	value, err := strconv.ParseFloat(number, 64)
	factor, known := map[string]float64{
		"m": 1e-3, "": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15,
		"Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40, "Pi": 1 << 50,
	}[text[len(number):]]
	if bytes := value * factor; err == nil && known && bytes > 0 && bytes < 1<<62 {
		return model.Num{V: int64(bytes), Known: true}
	}
	return model.Num{}
}
