package kube

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"strconv"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// Where the cluster is.
const (
	Namespace = "shop"
	Name      = "db"
	Target    = Namespace + "/" + Name // for --kube
)

const (
	nodeName = "lab"
	core     = "/api/v1/namespaces/" + Namespace
	sets     = "/apis/apps/v1/namespaces/" + Namespace + "/statefulsets"
)

// A Lab is one Galera cluster in Kubernetes. Pods are counted from 0; pod i is Cluster.Node(i+1). Its methods fail the
// test on any error, so they belong on the goroutine of the test that started it.
type Lab struct {
	*Shape
	Cluster  *cluster.Cluster
	Password string // of Shape.User, as in the secret

	tb         testing.TB
	url, token string
	client     *http.Client
	roles      int
	setUID     string

	mu   sync.Mutex
	pods map[string]*pod // by name
}

// Start starts size nodes as pods of the given shape, and sets KUBECONFIG and PATH for the test.
// The servers log to their output, as in the images.
func Start(tb testing.TB, shape *Shape, size int, options ...cluster.Option) *Lab {
	tb.Helper()
	l := &Lab{Shape: shape, Password: rand.Text(), tb: tb, pods: map[string]*pod{}}
	own := []cluster.Option{
		cluster.WithDefaultPort(), cluster.WithOption("port", "3306"), cluster.WithoutLogFile(),
		cluster.WithProvider("evs.suspect_timeout=PT10S;evs.inactive_timeout=PT20S"), // the API server takes the CPU for a while
	}
	for i := range size + 1 { // one more for Scale
		node := "db" + strconv.Itoa(i+1)
		own = append(own, cluster.WithNodeOption(node, "wsrep_node_name", l.Pod(i)))
		if shape.announces != "" {
			address := l.Pod(i) + "." + shape.announces + "." + Namespace + ".svc.cluster.invalid:3306"
			own = append(own, cluster.WithNodeOption(node, "wsrep_node_incoming_address", address))
		}
	}
	l.Cluster = cluster.Start(tb, size, append(own, options...)...)
	account := shape.User + "@'127.0.0.1'" // a forward comes from the pod's loopback
	l.must(l.Cluster.Node(1).Exec(tb.Context(),
		"CREATE OR REPLACE USER "+account+" IDENTIFIED BY '"+l.Password+"'", "GRANT ALL ON *.* TO "+account))
	l.startAPI()
	l.startKubelet()
	l.deploy(size)
	for i := range size {
		l.createPod(i, 0)
	}
	return l
}

func (l *Lab) must(err error) {
	l.tb.Helper()
	if err != nil {
		l.tb.Fatalf("lab: %v", err)
	}
}

// Pod returns the name of a pod.
func (l *Lab) Pod(i int) string { return l.Set + "-" + strconv.Itoa(i) }

// deploy makes everything but the pods.
func (l *Lab) deploy(size int) {
	l.create("/api/v1/namespaces", object{"metadata": object{"name": Namespace}})
	l.create(rbac+"/rolebindings", object{
		"metadata": object{"name": "galeratop"}, "roleRef": object{"kind": "Role", "name": "galeratop"},
		"subjects": []object{{"kind": "User", "name": "dba"}},
	})
	l.Allow()
	l.create(core+"/secrets", object{"metadata": object{"name": l.secret}, "stringData": object{l.key: l.Password, "root": "unused"}})
	set := object{"name": l.Set, "labels": l.labels}
	if l.kind != "" {
		version := l.group + "/" + l.version
		l.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", l.definition())
		l.must(l.eventually(func() error { return l.try(http.MethodGet, l.resources(), nil, nil) }))
		resource := object{"apiVersion": version, "kind": l.kind, "metadata": object{"name": Name}, "spec": l.spec(size)}
		uid := l.create(l.resources(), resource)
		set["ownerReferences"] = []object{{"apiVersion": version, "kind": l.kind, "name": Name, "uid": uid}}
	}
	l.setUID = l.create(sets, object{"metadata": set, "spec": object{
		"replicas": size, "selector": object{"matchLabels": l.labels},
		"template": object{"metadata": object{"labels": l.labels}, "spec": l.podSpec()},
	}})
}

// Patch merges JSON into the operator's resource, status included.
func (l *Lab) Patch(patch string) {
	l.tb.Helper()
	l.must(l.try(http.MethodPatch, l.resources()+"/"+Name, json.RawMessage(patch), nil))
}

// ScaleSet changes the replicas of the StatefulSet alone, as an operator does for a recovery. It leaves the pods as they are.
func (l *Lab) ScaleSet(size int) {
	l.tb.Helper()
	l.must(l.try(http.MethodPatch, sets+"/"+l.Set, object{"spec": object{"replicas": size}}, nil))
}

// Scale asks for one pod more than at the start, or for fewer, and adds or deletes the last.
func (l *Lab) Scale(size int) {
	l.tb.Helper()
	if l.kind != "" {
		l.must(l.try(http.MethodPatch, l.resources()+"/"+Name, object{"spec": l.spec(size)}, nil))
	}
	l.ScaleSet(size)
	if size <= len(l.Cluster.Nodes()) {
		l.Delete(size)
		return
	}
	_, err := l.Cluster.Add(l.tb.Context())
	l.must(err)
	l.createPod(size-1, 0)
}
