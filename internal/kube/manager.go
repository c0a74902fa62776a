package kube

import (
	"cmp"
	"slices"
	"strings"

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
	isOff := func(setting *bool) bool { return setting != nil && !*setting }
	owner := "StatefulSet"
	switch c.kind {
	case model.ManagerMariaDBOperator:
		owner, m.Record = "MariaDB", r.record(name)
		m.Suspended = r.Spec.Suspend || isOff(r.Spec.Galera.Recovery.Enabled)
	case model.ManagerPerconaOperator:
		owner, m.Suspended = "PerconaXtraDBCluster", isOff(r.Spec.PXC.AutoRecovery)
	case model.ManagerBitnami:
		if pods, err := c.pods.get(); err == nil && pods[name] != nil {
			server, _ := c.server(pods[name])
			m.Suspended = slices.Equal(server.Command, []string{"sleep"}) // the chart's diagnosticMode
			if forcedByChart(name, &server) != "" {
				m.Record = &model.ManagerRecord{Chosen: true}
			}
		}
	}
	m.Evidence = "the pod belongs to the " + owner + " " + c.kubectl.namespace + "/" + c.name
	return m
}

// record returns what mariadb-operator has noted of a pod during a recovery, or nil.
func (r *resource) record(pod string) *model.ManagerRecord {
	noted := &r.Status.GaleraRecovery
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
