package kube

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"time"
)

// startKubelet serves what the API server passes on to a kubelet, and registers it as a node.
func (l *Lab) startKubelet() {
	mux := http.NewServeMux()
	for pattern, serve := range map[string]func(http.ResponseWriter, *http.Request, *pod){
		"/portForward/{namespace}/{pod}":               l.serveForward,
		"/exec/{namespace}/{pod}/{container}":          serveExec,
		"/containerLogs/{namespace}/{pod}/{container}": serveLogs,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			p, container := l.podNow(r.PathValue("pod")), r.PathValue("container")
			if p == nil || container != "" && container != l.Container {
				http.Error(w, "the lab has no such pod, or nothing in that container", http.StatusNotFound)
				return
			}
			serve(w, r, p)
		})
	}
	server := httptest.NewUnstartedServer(mux)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	l.tb.Cleanup(server.Close)
	_, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	number, _ := strconv.Atoi(port)
	l.create("/api/v1/nodes", object{"metadata": object{"name": nodeName}, "status": object{
		"addresses":       []object{{"type": "InternalIP", "address": "127.0.0.1"}},
		"daemonEndpoints": object{"kubeletEndpoint": object{"Port": number}},
	}})
}

// podNow returns a copy of a pod, or nil.
func (l *Lab) podNow(name string) *pod {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.pods[name]; p != nil {
		return new(*p)
	}
	return nil
}

// serveLogs answers as a kubelet does: while no container runs, both the current and the previous one are the last to have run.
func serveLogs(w http.ResponseWriter, r *http.Request, p *pod) {
	query, all := r.URL.Query(), p.node.Output()
	from, to := p.from, len(all)
	switch previous := query.Get("previous") == "true"; {
	case previous && p.lastEnd == nil:
		text := fmt.Sprintf("previous terminated container %q in pod %q not found", r.PathValue("container"), r.PathValue("pod"))
		http.Error(w, text, http.StatusBadRequest)
		return
	case previous && p.running:
		from, to = p.before, p.from
	}
	var lines []string
	for line := range strings.Lines(all[from:to]) {
		if from += len(line); query.Get("timestamps") == "true" { // the stamps need only stay the same, and in order
			line = time.Unix(1e9, int64(from)).UTC().Format("2006-01-02T15:04:05.000000000Z ") + line
		}
		lines = append(lines, line)
	}
	if tail, err := strconv.Atoi(query.Get("tailLines")); err == nil {
		lines = slices.Delete(lines, 0, max(0, len(lines)-tail))
	}
	_, _ = io.WriteString(w, strings.Join(lines, ""))
}
