package kube

import (
	"net"
	"net/http"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// pod is the kubelet's side of a pod. The lab's mutex guards it.
type pod struct {
	node    *cluster.Node
	uid, ip string
	running bool
	env     []string
	// The output of the newest container begins at from in that of the node, and the one before at before.
	from, before int
	started      time.Time
	restarts     int
	lastEnd      object
	forwards     []net.Conn
}

// An End is how a container ends.
type End struct {
	ExitCode int
	Reason   string // Error or OOMKilled
	Probe    string // startup or liveness, if one killed it
}

func (l *Lab) createPod(i, from int) {
	node := l.Cluster.Node(i + 1)
	p := &pod{node: node, env: l.environment(), running: true, from: from, before: from, started: time.Now().Add(-2 * time.Second)}
	p.ip, _, _ = net.SplitHostPort(node.Address)
	owner := object{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": l.Set, "uid": l.setUID}
	p.uid = l.create(core+"/pods", object{
		"metadata": object{"name": l.Pod(i), "labels": l.labels, "ownerReferences": []object{owner}}, "spec": l.podSpec(),
	})
	l.change(i, func(*pod) { l.pods[l.Pod(i)] = p })
}

// change edits a pod under the lock, and reports its status to the API server.
func (l *Lab) change(i int, edit func(*pod)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	edit(l.pods[l.Pod(i)])
	p := l.pods[l.Pod(i)]
	state := object{"running": object{"startedAt": stamp(p.started)}}
	if !p.running {
		state = object{"waiting": object{"reason": "CrashLoopBackOff"}}
	}
	server := object{"name": l.Container, "state": state, "restartCount": p.restarts, "lastState": object{"terminated": p.lastEnd}}
	status := object{"phase": "Running", "podIP": p.ip, "podIPs": []object{{"ip": p.ip}}, "containerStatuses": []object{server}}
	l.must(l.try(http.MethodPatch, core+"/pods/"+l.Pod(i)+"/status", object{"status": status}, nil))
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Delete stops the server of a pod, and deletes the pod.
func (l *Lab) Delete(i int) {
	l.tb.Helper()
	l.must(l.Cluster.Node(i + 1).Stop(l.tb.Context()))
	l.mu.Lock()
	delete(l.pods, l.Pod(i)) // its forwards stay open, as real ones do
	l.mu.Unlock()
	l.must(l.try(http.MethodDelete, core+"/pods/"+l.Pod(i), object{"gracePeriodSeconds": 0}, nil))
}

// Create makes a deleted pod anew, with the same data and another address, and returns when its server is Synced.
func (l *Lab) Create(i int) {
	l.tb.Helper()
	node := l.Cluster.Node(i + 1)
	l.must(node.Move())
	l.createPod(i, len(node.Output()))
	l.must(node.Start(l.tb.Context()))
}

// Kill kills the server of a pod if it still runs, and leaves the pod in CrashLoopBackOff.
func (l *Lab) Kill(i int, end End) {
	l.tb.Helper()
	l.Cluster.Node(i + 1).Crash()
	now := stamp(time.Now())
	l.change(i, func(p *pod) {
		p.running = false
		p.lastEnd = object{"exitCode": end.ExitCode, "reason": end.Reason, "startedAt": stamp(p.started), "finishedAt": now}
		if end.Probe == "" {
			return
		}
		l.create(core+"/events", object{
			"metadata": object{"generateName": l.Pod(i) + "."}, "firstTimestamp": now, "lastTimestamp": now, "type": "Normal",
			"involvedObject": object{"kind": "Pod", "namespace": Namespace, "name": l.Pod(i), "uid": p.uid},
			"reason":         "Killing", "message": "Container " + l.Container + " failed " + end.Probe + " probe, will be restarted",
		})
	})
}

// Restart starts the next container of a pod that was killed. It does not wait for the server.
func (l *Lab) Restart(i int) {
	l.tb.Helper()
	l.change(i, func(p *pod) {
		p.running, p.started, p.before, p.from = true, time.Now(), p.from, len(p.node.Output())
		p.restarts++
	})
	l.must(l.Cluster.Node(i + 1).Launch(l.tb.Context()))
}

// BreakForwards cuts the port-forwards to a pod, and returns how many were opened since the last call.
func (l *Lab) BreakForwards(i int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.pods[l.Pod(i)]
	count := len(p.forwards)
	for _, conn := range p.forwards {
		_ = conn.Close()
	}
	p.forwards = nil
	return count
}
