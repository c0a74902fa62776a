package kube

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"
)

// The pause before a forward that has ended is started again grows between these.
const (
	firstPause = 100 * time.Millisecond
	lastPause  = 3 * time.Second
)

// forward is one run of kubectl port-forward.
type forward struct {
	pod     string
	run     run
	began   time.Time
	pause   time.Duration // before the next one, should this one never carry a byte
	stop    context.CancelFunc
	stderr  tail
	heard   atomic.Int64 // when a byte last came through, in nanoseconds since 1970
	printed []byte

	ready chan struct{} // closed once local is set
	local string
	done  chan struct{} // closed once ended and err are set
	ended time.Time
	err   error
}

// run tells one container of a pod from the next.
type run struct {
	uid     string
	started time.Time
}

func (w *workload) runOf(p *pod) run {
	if p == nil {
		return run{}
	}
	return run{p.Metadata.UID, w.describe(p).Started}
}

// Write takes kubectl's output, and finds the port that it has chosen.
func (f *forward) Write(p []byte) (int, error) {
	if f.local != "" || len(f.printed) > 4096 {
		return len(p), nil
	}
	f.printed = append(f.printed, p...)
	_, rest, _ := bytes.Cut(f.printed, []byte("Forwarding from "))
	text, _, whole := strings.Cut(string(rest), " ")
	if at, err := netip.ParseAddrPort(text); whole && err == nil && at.Addr().IsLoopback() {
		f.local = text
		close(f.ready)
	}
	return len(p), nil
}

func (f *forward) hasEnded() bool {
	select {
	case <-f.done:
		return true
	default:
		return false
	}
}

// forwardTo returns the forward to a port of a pod, and starts one if the last has ended long enough ago. Until then it
// returns that one, whose error stands.
func (c *Cluster) forwardTo(ctx context.Context, address string) (*forward, error) {
	name, port, _ := net.SplitHostPort(address)
	if c.expectsProxyProtocol() {
		port = perconaAdminPort
		address = net.JoinHostPort(name, port) // a forward from before the resource was read leads to the other port
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.checkRunning(name); err != nil {
		return nil, err
	}
	pause := firstPause
	if last := c.forwards[address]; last != nil {
		unused := last.heard.Load() == 0
		if !last.hasEnded() || unused && time.Since(last.ended) < last.pause {
			return last, nil
		}
		if unused {
			pause = min(4*last.pause, lastPause)
		}
	}
	pods, _ := c.pods.get()
	stopped, stop := context.WithCancel(context.WithoutCancel(ctx)) // it outlives the connection that asks for it
	f := &forward{
		pod: name, run: c.runOf(pods[name]), began: time.Now(), pause: pause, stop: stop,
		ready: make(chan struct{}), done: make(chan struct{}),
	}
	c.forwards[address] = f
	c.spawn(func(ctx context.Context) {
		defer stop()
		defer context.AfterFunc(ctx, stop)()
		f.err = c.kubectl.run(stopped, f, &f.stderr, "port-forward", "--address=127.0.0.1", "pod/"+name, ":"+port)
		f.ended = time.Now()
		close(f.done)
		if f.heard.Load() != 0 && ctx.Err() == nil {
			_, _ = c.forwardTo(ctx, address) // to be ready at the next tick, which gets the error too
		}
	})
	return f, nil
}

// dropForwards ends the forwards to containers that are no more: kubectl would notice only at the next connection. The
// caller holds c.mu.
func (c *Cluster) dropForwards(pods map[string]*pod) {
	for address, f := range c.forwards {
		if now := c.runOf(pods[f.pod]); now.uid != f.run.uid || !now.started.Equal(f.run.started) {
			f.stop()
			delete(c.forwards, address)
		}
	}
}

// Connect starts the forwards to all pods, and returns when the first is ready or has failed. Its error is one that no
// pod would be spared.
func (c *Cluster) Connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout/2)
	defer cancel()
	members := c.Pods().Members
	settled, started := make(chan error, len(members)), false
	for _, m := range members {
		if f, err := c.forwardTo(ctx, m.Address); err == nil {
			started = true
			c.spawn(func(context.Context) { settled <- f.await(ctx) })
		}
	}
	if !started {
		return nil
	}
	if err := <-settled; KindOf(err) == Forbidden {
		return err
	}
	return nil
}
