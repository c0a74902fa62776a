package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/moby/spdystream"
)

// upgrade switches a request to SPDY. It returns the streams that the client opens, until it hangs up.
func upgrade(w http.ResponseWriter, protocol string) (net.Conn, <-chan *spdystream.Stream, <-chan bool, error) {
	w.Header().Set("Connection", "Upgrade")
	w.Header().Set("Upgrade", "SPDY/3.1")
	w.Header().Set("X-Stream-Protocol-Version", protocol)
	w.WriteHeader(http.StatusSwitchingProtocols)
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, nil, nil, err
	}
	session, err := spdystream.NewConnection(conn, true)
	if err != nil {
		return nil, nil, nil, errors.Join(err, conn.Close())
	}
	streams := make(chan *spdystream.Stream, 64)
	go session.Serve(func(s *spdystream.Stream) {
		_ = s.SendReply(http.Header{}, false)
		streams <- s
	})
	return conn, streams, session.CloseChan(), nil
}

// serveForward serves one kubectl port-forward. Each connection is a stream for errors, and then one for data.
func (l *Lab) serveForward(w http.ResponseWriter, r *http.Request, p *pod) {
	conn, streams, closed, err := upgrade(w, "portforward.k8s.io")
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	l.mu.Lock()
	if own := l.pods[r.PathValue("pod")]; own != nil {
		own.forwards = append(own.forwards, conn)
	}
	l.mu.Unlock()
	errorStreams := map[string]*spdystream.Stream{}
	for {
		select {
		case <-closed:
			return
		case s := <-streams:
			id := s.Headers().Get("requestID")
			if s.Headers().Get("streamType") == "error" {
				errorStreams[id] = s
				continue
			}
			go relay(l.tb.Context(), p, s, errorStreams[id])
		}
	}
}

// relay joins a stream to a port of the pod. Like containerd it reports a refused or reset connection, which ends kubectl.
func relay(ctx context.Context, p *pod, data, errorStream *spdystream.Stream) {
	defer func() { _, _ = data.Close(), errorStream.Close() }()
	port := data.Headers().Get("port")
	server, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(p.ip, port))
	if err == nil {
		defer func() { _ = server.Close() }()
		go func() {
			_, _ = io.Copy(server, data)
			time.AfterFunc(time.Second, func() { _ = server.Close() })
		}()
		_, err = io.Copy(data, server)
	}
	if err != nil && !errors.Is(err, net.ErrClosed) {
		_, _ = fmt.Fprintf(errorStream, "error forwarding port %s to pod %s, uid : %v", port, p.uid, err)
	}
}

// serveExec runs a command on this host, where the server's programs read the node's option file last.
func serveExec(w http.ResponseWriter, r *http.Request, p *pod) {
	if !p.running {
		http.Error(w, fmt.Sprintf("container not found (%q)", r.PathValue("container")), http.StatusInternalServerError)
		return
	}
	conn, opened, closed, err := upgrade(w, "v4.channel.k8s.io")
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	query, streams := r.URL.Query(), map[string]*spdystream.Stream{}
	for len(streams) < 1+len(query["input"])+len(query["output"])+len(query["error"]) {
		select {
		case s := <-opened:
			streams[s.Headers().Get("streamType")] = s
		case <-closed:
			return
		}
	}
	_ = json.NewEncoder(streams["error"]).Encode(execute(p, query["command"], streams))
	for _, s := range streams {
		_ = s.Close()
	}
	select {
	case <-closed:
	case <-time.After(5 * time.Second):
	}
}

// execute returns the status of a command, as the protocol has it.
func execute(p *pod, argv []string, streams map[string]*spdystream.Stream) object {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "MARIADB_HOME=" + filepath.Dir(p.node.DefaultsFile)}, p.env...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = streams["stdout"], streams["stderr"], time.Second
	if input := streams["stdin"]; input != nil {
		pipe, _ := cmd.StdinPipe() // if that fails, so does Run
		go func() {
			_, _ = io.Copy(pipe, input)
			_ = pipe.Close()
		}()
	}
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		cause := object{"reason": "ExitCode", "message": strconv.Itoa(exit.ExitCode() & 0xff)}
		return object{"status": "Failure", "reason": "NonZeroExitCode", "details": object{"causes": []object{cause}}}
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return object{"status": "Failure", "message": "Internal error occurred: error executing command in container: " + err.Error()}
	}
	return object{"status": "Success"}
}
