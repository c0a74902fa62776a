package kube

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Manager returns who manages the server of a pod. It never waits.
func (c *Cluster) Manager(name string) *model.Manager {
	m := &model.Manager{Kind: c.kind, Resource: c.name, Member: name, Namespace: c.kubectl.namespace, Context: c.kubectl.context}
	resources, err := c.resources.get()
	r := resources[c.name]
	if r == nil || err != nil {
		r = &resource{} // what it said earlier proves nothing
	}
	owner, remark := "StatefulSet", ""
	switch c.kind {
	case model.ManagerMariaDBOperator:
		owner, m.Record = "MariaDB", r.record(name, r.notesHold(c.lastRun(r.Status.GaleraRecovery.Bootstrap.Pod)))
		c.describeOperator(m, r)
		if r.toldToRest() && m.Recovering {
			remark = "; its recovery has begun, and neither suspend nor recovery.enabled stops that"
		}
	case model.ManagerPerconaOperator:
		owner, m.Suspended = "PerconaXtraDBCluster", isOff(r.Spec.PXC.AutoRecovery)
		m.Paused = r.Spec.Pause
	case model.ManagerBitnami:
		if pods, err := c.pods.get(); err == nil && pods[name] != nil {
			server, _ := c.server(pods[name])
			m.Suspended = slices.Equal(server.Command, []string{"sleep"}) // the chart's diagnosticMode
			if forcedByChart(name, &server) != "" {
				m.Record = &model.ManagerRecord{Chosen: true}
			}
		}
	}
	m.Evidence = "the pod belongs to the " + owner + " " + c.kubectl.namespace + "/" + c.name + remark
	return m
}

func isOff(setting *bool) bool { return setting != nil && !*setting }

// recoveringSince returns when mariadb-operator found that a recovery is needed. It clears its notes then, and at no other time.
func (r *resource) recoveringSince() (since time.Time, recovers bool) {
	if c := conditionOf(r.Status.Conditions, "GaleraReady"); c.Status == "False" {
		return c.LastTransitionTime, true
	}
	return time.Time{}, false
}

// notesHold reports whether mariadb-operator's notes are younger than the last run of a server that could take writes. That
// is only the pod which it has chosen; lastRun is when the last run of that began which has ended.
func (r *resource) notesHold(lastRun time.Time) bool {
	noted := &r.Status.GaleraRecovery
	since, recovers := r.recoveringSince()
	if !recovers || noted.PodsRestarted {
		return false
	}
	chosenAt := noted.Bootstrap.Time
	return chosenAt.IsZero() || (!chosenAt.Before(since) && !lastRun.After(chosenAt))
}

func (c *Cluster) lastRun(pod string) time.Time {
	for _, m := range c.Pods().Members {
		if m.Pod.Name == pod && m.Pod.LastEnd != nil {
			return m.Pod.LastEnd.Started
		}
	}
	return time.Time{}
}

// record returns what mariadb-operator has noted of a pod during a recovery, or nil. Without current notes, that is only
// whether a person has chosen it.
func (r *resource) record(pod string, current bool) *model.ManagerRecord {
	noted := &r.Status.GaleraRecovery
	if !current {
		noted = &new(resource).Status.GaleraRecovery
	}
	record := model.ManagerRecord{Chosen: pod == cmp.Or(r.Spec.Galera.Recovery.ForceClusterBootstrapInPod, noted.Bootstrap.Pod)}
	if state := noted.State[pod]; state != nil {
		record.Safe = state.SafeToBootstrap
	}
	if at := cmp.Or(noted.Recovered[pod], noted.State[pod]); at != nil {
		record.History = model.Printable(at.UUID, 36)
		if at.Seqno >= 0 {
			record.Seqno = model.Num{V: at.Seqno, Known: true}
		}
	}
	if record == (model.ManagerRecord{}) {
		return nil
	}
	return &record
}

// forcedBootstrap returns the setting that makes a pod bootstrap whatever its position, or "". p may be nil.
func (c *Cluster) forcedBootstrap(name string, p *pod) string {
	resources, _ := c.resources.get()
	if r := resources[c.name]; r != nil && r.Spec.Galera.Recovery.ForceClusterBootstrapInPod == name {
		return "spec.galera.recovery.forceClusterBootstrapInPod"
	}
	if p == nil {
		return ""
	}
	server, _ := c.server(p)
	return forcedByChart(name, &server)
}

// forcedByChart is forcedBootstrap for Bitnami's image. The chart writes its value into the container's script, which
// compares the number of the pod.
func forcedByChart(name string, server *container) string {
	const variable = "MARIADB_GALERA_CLUSTER_BOOTSTRAP"
	script, number := strings.Join(server.Command, " "), name[strings.LastIndexByte(name, '-')+1:]
	if strings.Contains(script, variable+"=yes") && strings.Contains(script, `-eq "`+number+`"`) {
		return "galera.bootstrap.forceBootstrap"
	}
	isSet := slices.Contains([]string{"yes", "true", "1"}, strings.ToLower(server.variable(variable).Value))
	if isSet && !strings.Contains(script, variable) {
		return variable
	}
	return ""
}

// perconaAdminPort takes a client without the proxy protocol, which the port for clients may refuse.
const perconaAdminPort = "33062"

func (c *Cluster) expectsProxyProtocol() bool {
	resources, _ := c.resources.get()
	r := resources[c.name]
	return r != nil && proxyProtocol.MatchString(r.Spec.PXC.Configuration)
}

var proxyProtocol = regexp.MustCompile(`(?m)^ *proxy[-_]protocol[-_]networks *= *["']?[^"'\s]`)
