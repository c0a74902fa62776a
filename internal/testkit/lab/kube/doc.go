// Package kube puts real nodes into a real Kubernetes API server, for tests with the real kubectl.
//
// etcd, kube-apiserver with RBAC, kubectl and the database servers are real. The kubelet is a stand-in that speaks the real
// protocols: it forwards ports to the nodes, runs commands on this host, and serves the nodes' output as logs. No operator
// and no controller runs: the test deletes, restarts and scales, and the objects have the shape that the operators and the
// chart give them.
//
//	k := kube.Start(t, kube.MariaDBOperator(), 3) // galeratop --kube shop/db now works in this process and its children
//	k.Delete(1)
//	k.Create(1) // with another address
package kube
