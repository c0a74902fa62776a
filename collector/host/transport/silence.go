package transport

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
)

// Remembering returns a transport on which a host that has just failed to answer does not hold up each further reading.
// Such a host is probed first, over a new connection with a short timeout: a persistent one would hang with the host, and
// would not see it come back. So a reading never rests on a silence that is more than a moment old. Commands that change
// something are always tried.
func (w Transport) Remembering() Transport {
	if plainSSH := w.shells() == 1 && w.last("ssh") >= 0; plainSSH && w.Through == nil && w.Logins == nil {
		w.suspects = &suspects{hosts: map[string]*suspect{}}
	}
	return w.withShells()
}

// suspects are the hosts on which a reading has had no answer.
type suspects struct {
	mutex sync.Mutex
	hosts map[string]*suspect
}

type suspect struct {
	probe   *probe // the latest
	patient bool   // a login without haste is under way
}

// probe is one short attempt to log in, which all commands of a reading share.
type probe struct {
	done  chan struct{}
	ended time.Time // zero until then
	err   *Error    // nil if the host has answered
}

// probeShared is for how long after its end a probe counts. Tests shorten it.
var probeShared = time.Second

var probeOptions = []string{"-o", "ControlPath=none", "-o", "ConnectTimeout=2"}

// IsSilent reports whether nothing came from the host, not even a refusal.
func IsSilent(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && (e.Kind == TimeOut || e.silent)
}

// note records how a command that reads has ended.
func (s *suspects) note(name string, err error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	switch {
	case err == nil:
		delete(s.hosts, name)
	case s.hosts[name] == nil && (IsUnreachable(err) || errors.Is(err, context.DeadlineExceeded)):
		s.hosts[name] = &suspect{}
	}
}

// check fails if the host is a suspect, and is silent now.
func (s *suspects) check(ctx context.Context, w Transport, name string, c Command) error {
	s.mutex.Lock()
	h := s.hosts[name]
	if h == nil {
		s.mutex.Unlock()
		return nil
	}
	if h.probe == nil || !h.probe.ended.IsZero() && time.Since(h.probe.ended) > probeShared {
		h.probe = &probe{done: make(chan struct{})}
		plain := Transport{Prefix: w.WithoutSudo().Prefix, Containers: w.Containers, Proxy: w.Proxy}
		probe := h.probe
		safe.Go(func() { s.runProbe(context.WithoutCancel(ctx), plain, name, h, probe) })
	}
	p := h.probe
	s.mutex.Unlock()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-p.done:
	}
	if p.err == nil {
		return nil
	}
	return &Error{Host: name, Kind: Unreachable, Command: quote.ShellLine(c.Argv), Text: p.err.Text, silent: true}
}

func (s *suspects) runProbe(ctx context.Context, w Transport, name string, h *suspect, p *probe) {
	hasty := w
	hasty.Prefix = slices.Insert(slices.Clone(w.Prefix), w.last("ssh")+1, probeOptions...) // ssh takes the first value of an option
	_, err := hasty.runOnce(ctx, name, Reading("true"))
	s.mutex.Lock()
	if IsSilent(err) {
		p.err, _ = errors.AsType[*Error](err)
	}
	patient := p.err != nil && !h.patient
	p.ended, h.patient = time.Now(), h.patient || patient
	if p.err == nil {
		delete(s.hosts, name)
	}
	s.mutex.Unlock()
	close(p.done)
	if !patient {
		return
	}
	// Behind a slow jump host, every probe would fail.
	_, err = w.runOnce(ctx, name, Reading("true"))
	s.mutex.Lock()
	defer s.mutex.Unlock()
	h.patient = false
	if !IsUnreachable(err) {
		delete(s.hosts, name)
	}
}

// IsGone reports whether a host that is reached by ssh gives no answer within a limit. It enters no container.
func (w Transport) IsGone(ctx context.Context, name string, limit time.Duration) bool {
	if e := w.Engine(name); e != nil {
		w, name = e.way, e.at
	}
	if w.last("ssh") < 0 || w.InContainer() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	_, err := w.WithoutSudo().Run(ctx, name, Reading("true"))
	return IsUnreachable(err) || errors.Is(err, context.DeadlineExceeded)
}

// lateError is the end of a caller's time, in a person's words.
type lateError struct{ host string }

func (e lateError) Error() string { return cmp.Or(e.host, "this host") + " did not answer in time" }
func (lateError) Unwrap() error   { return context.DeadlineExceeded }
