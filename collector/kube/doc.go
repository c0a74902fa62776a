// Package kube reaches the servers of a cluster in Kubernetes through the user's kubectl: it finds their pods and the
// account, keeps a port-forward to each, and follows what Kubernetes and the operators say of them.
//
// kubectl takes long to start, so nothing here starts one per tick: lists are watched, and forwards stay open.
package kube
