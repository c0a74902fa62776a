package kube

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Where the API keeps pods and StatefulSets.
const (
	coreGroup = "/api/v1"
	appsGroup = "/apis/apps/v1"
)

// workload is the StatefulSet of a cluster's servers. Both operators and the chart make one.
type workload struct {
	set       *statefulSet
	kind      model.ManagerKind
	name      string // of the operator's resource, or else of the StatefulSet
	container *container
	// fromPods is set if StatefulSets may not be listed, and set was made from its pods.
	fromPods bool
}

// workloadOf returns what a StatefulSet runs, or nil if it has no database server.
func workloadOf(set *statefulSet) *workload {
	template := &set.Spec.Template
	w := &workload{set: set, kind: model.ManagerContainer, name: set.Metadata.Name, container: serverContainer(template.Spec.Containers)}
	if w.container == nil {
		return nil
	}
	app, instance := template.Metadata.label("name"), template.Metadata.label("instance")
	switch {
	case app == "percona-xtradb-cluster" && template.Metadata.label("component") != "pxc":
		return nil // a proxy
	case app == "percona-xtradb-cluster":
		w.kind, w.name = model.ManagerPerconaOperator, strings.TrimSuffix(w.name, "-pxc")
	case set.Metadata.ownedBy("MariaDB") != "", app == "mariadb" && instance == w.name && w.container.variable("MARIADB_NAME").Name != "":
		w.kind = model.ManagerMariaDBOperator
	case w.container.Name == "mariadb-galera" && w.container.variable("MARIADB_GALERA_CLUSTER_ADDRESS").Name != "":
		w.kind = model.ManagerBitnami
	}
	return w
}

// serverContainer picks the database server among its sidecars, by the surest sign that any of them has.
func serverContainer(all []container) *container {
	hasPort := func(port int) func(container) bool {
		return func(c container) bool {
			return slices.ContainsFunc(c.Ports, func(p containerPort) bool { return p.ContainerPort == port })
		}
	}
	named := func(c container) bool {
		return slices.Contains([]string{"mariadb", "mariadb-galera", "pxc", "mysql", "galera"}, c.Name)
	}
	byImage := func(c container) bool {
		has := func(word string) bool { return strings.Contains(c.Image[strings.LastIndexByte(c.Image, '/')+1:], word) }
		return slices.ContainsFunc([]string{"mariadb", "mysql", "galera", "xtradb"}, has) && !has("exporter") && !has("operator")
	}
	for _, sign := range []func(container) bool{hasPort(model.GroupPort), named, hasPort(defaultPort), byImage} {
		if i := slices.IndexFunc(all, sign); i >= 0 {
			return &all[i]
		}
	}
	return nil
}

const defaultPort = 3306

// port returns the port for clients.
func (w *workload) port() int {
	for _, p := range w.container.Ports {
		if slices.Contains([]string{"mysql", "mariadb", "sql"}, strings.TrimPrefix(p.Name, "tcp-")) {
			return p.ContainerPort
		}
	}
	return defaultPort
}

// selector returns the query that lists the pods.
func (w *workload) selector() url.Values {
	terms := make([]string, 0, len(w.set.Spec.Selector.MatchLabels))
	for _, key := range slices.Sorted(maps.Keys(w.set.Spec.Selector.MatchLabels)) {
		terms = append(terms, key+"="+w.set.Spec.Selector.MatchLabels[key])
	}
	return url.Values{"labelSelector": {strings.Join(terms, ",")}}
}

// find returns the workload of a name: that of a resource or a StatefulSet, or else that of a Helm release.
func find(ctx context.Context, k *kubectl, name string) (*workload, error) {
	sets, err := get[list[statefulSet]](ctx, k, k.path(appsGroup, "statefulsets"))
	fromPods := KindOf(err) == Forbidden
	if fromPods {
		sets, err = setsFromPods(ctx, k)
	}
	if err != nil {
		return nil, err
	}
	var released []*workload
	var names []string
	for _, set := range sets.Items {
		w := workloadOf(set)
		if w == nil {
			continue
		}
		w.fromPods = fromPods
		if name == w.name || name == set.Metadata.Name {
			return w, nil
		}
		if name == set.Spec.Template.Metadata.label("instance") {
			released = append(released, w)
		}
		names = append(names, model.Printable(w.name, 253))
	}
	if len(released) == 1 {
		return released[0], nil
	}
	there := "it has no MariaDB, PerconaXtraDBCluster or StatefulSet of database servers at all: check the namespace and the context"
	if len(names) > 0 {
		there = "it has " + humanize.And(names[:min(len(names), 20)])
	}
	return nil, &Error{Misconfigured, fmt.Sprintf("no cluster %s in the namespace %s of %s; %s", name, k.namespace, k.server(), there)}
}

// setsFromPods tells the StatefulSets from their pods. How many there should be stays unknown.
func setsFromPods(ctx context.Context, k *kubectl) (*list[statefulSet], error) {
	pods, err := get[list[pod]](ctx, k, k.path(coreGroup, "pods"))
	if err != nil {
		return nil, err
	}
	sets := &list[statefulSet]{}
	for _, p := range pods.Items {
		name := p.Metadata.ownedBy("StatefulSet")
		if name == "" || slices.ContainsFunc(sets.Items, func(s *statefulSet) bool { return s.Metadata.Name == name }) {
			continue
		}
		set := &statefulSet{Metadata: metadata{Name: name}}
		set.Spec.Template = *p
		sets.Items = append(sets.Items, set)
	}
	return sets, nil
}
