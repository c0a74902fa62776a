package kube

import (
	"fmt"
	"maps"
	"strconv"
)

// A Shape is what an operator or a chart makes for a cluster that is called Name, as far as galeratop reads it.
type Shape struct {
	Set       string // the StatefulSet
	Container string
	User      string // the account that galeratop should choose

	group, version, kind, plural string // of the operator's resource; "" without one
	spec                         func(size int) object
	labels                       object
	secret, key                  string
	server                       object // the container, without name and image
	sidecar                      string // stands before the server
	volumes                      []object
	announces                    string // the service by whose name servers announce themselves; "" for their IP address
}

func fromSecret(variable, secret, key string) object {
	return object{"name": variable, "valueFrom": object{"secretKeyRef": object{"name": secret, "key": key}}}
}

func ports(client string) []object {
	return []object{{"name": client, "containerPort": 3306}, {"name": "galera", "containerPort": 4567}}
}

func labels(app string, more ...string) object {
	all := object{"app.kubernetes.io/name": app, "app.kubernetes.io/instance": Name}
	for _, component := range more {
		all["app.kubernetes.io/component"] = component
	}
	return all
}

func probe(delay int, command ...string) object {
	return object{"initialDelaySeconds": delay, "periodSeconds": 10, "exec": object{"command": command}}
}

// MariaDBOperator is a MariaDB of mariadb-operator.
func MariaDBOperator() *Shape {
	agent := object{"initialDelaySeconds": 20, "periodSeconds": 10, "httpGet": object{"path": "/liveness", "port": 5566}}
	return &Shape{
		Set: Name, Container: "mariadb", User: "root", sidecar: "agent",
		group: "k8s.mariadb.com", version: "v1alpha1", kind: "MariaDB", plural: "mariadbs",
		spec: func(size int) object {
			return object{"replicas": size, "galera": object{"enabled": true, "recovery": object{"enabled": true}}}
		},
		labels: labels("mariadb"), secret: Name + "-root", key: "password",
		server: object{
			"ports": ports("mariadb"), "startupProbe": agent, "livenessProbe": agent,
			"resources": object{"limits": object{"memory": "1Gi"}},
			"env": []object{
				{"name": "MARIADB_NAME", "value": Name}, fromSecret("MARIADB_ROOT_PASSWORD", Name+"-root", "password"),
			},
		},
	}
}

// PerconaOperator is a PerconaXtraDBCluster. Its servers are MariaDB all the same.
func PerconaOperator() *Shape {
	const secret = "internal-" + Name
	return &Shape{
		Set: Name + "-pxc", Container: "pxc", User: "monitor", sidecar: "logs", announces: Name + "-pxc",
		group: "pxc.percona.com", version: "v1", kind: "PerconaXtraDBCluster", plural: "perconaxtradbclusters",
		spec:   func(size int) object { return object{"pxc": object{"size": size}} },
		labels: labels("percona-xtradb-cluster", "pxc"), secret: secret, key: "monitor",
		server: object{
			"ports": ports("mysql"), "livenessProbe": probe(300, "/var/lib/mysql/liveness-check.sh"),
			"env": []object{fromSecret("MYSQL_ROOT_PASSWORD", secret, "root"), fromSecret("MONITOR_PASSWORD", secret, "monitor")},
		},
	}
}

// Bitnami is a release of the chart mariadb-galera, with the password in a file. If forced is not negative, the pod of that
// number is forced to bootstrap.
func Bitnami(forced int) *Shape {
	const set, secrets = Name + "-mariadb-galera", "/opt/bitnami/mariadb/secrets/"
	script := "exec run.sh"
	if forced >= 0 {
		script = `[[ "${MY_POD_NAME##*-}" -eq "` + strconv.Itoa(forced) + `" ]] && export MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes; ` + script
	}
	return &Shape{
		Set: set, Container: "mariadb-galera", User: "root", sidecar: "metrics",
		labels: labels("mariadb-galera"), secret: set, key: "mariadb-root-password",
		volumes: []object{{"name": "credentials", "secret": object{"secretName": set}}},
		server: object{
			"command": []string{"bash", "-ec", script}, "ports": ports("mysql"), "livenessProbe": probe(120, "mysqladmin", "status"),
			"volumeMounts": []object{{"name": "credentials", "mountPath": secrets}},
			"env": []object{
				{"name": "MARIADB_GALERA_CLUSTER_ADDRESS", "value": "gcomm://" + set + "-headless"},
				{"name": "MARIADB_ROOT_PASSWORD_FILE", "value": secrets + "mariadb-root-password"},
			},
		},
	}
}

// environment returns the variables of the server's container that have a literal value.
func (s *Shape) environment() (out []string) {
	variables, _ := s.server["env"].([]object)
	for _, v := range variables {
		if value, literal := v["value"].(string); literal {
			out = append(out, fmt.Sprint(v["name"], "=", value))
		}
	}
	return out
}

func (s *Shape) podSpec() object {
	server := object{"name": s.Container, "image": "server"}
	maps.Copy(server, s.server)
	return object{"nodeName": nodeName, "volumes": s.volumes, "containers": []object{{"name": s.sidecar, "image": "sidecar"}, server}}
}

// definition returns a CRD that takes any fields.
func (s *Shape) definition() object {
	schema := object{"openAPIV3Schema": object{"type": "object", "x-kubernetes-preserve-unknown-fields": true}}
	return object{
		"metadata": object{"name": s.plural + "." + s.group},
		"spec": object{
			"group": s.group, "scope": "Namespaced", "names": object{"kind": s.kind, "plural": s.plural},
			"versions": []object{{"name": s.version, "served": true, "storage": true, "schema": schema}},
		},
	}
}

func (s *Shape) resources() string {
	return "/apis/" + s.group + "/" + s.version + "/namespaces/" + Namespace + "/" + s.plural
}
