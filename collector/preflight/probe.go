package preflight

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/collector/grouptls"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// ProbeTimeout limits a connection or the lookup of a name.
const ProbeTimeout = 3 * time.Second

// DialLocal connects from this host and hangs up.
func DialLocal(ctx context.Context, address string) error {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// Probe tries every IP address of a peer. It returns Listens if any accepts, and Closed only if all refuse.
func Probe(ctx context.Context, dial func(context.Context, string) error, address string) (Answer, string) {
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	name, port, err := net.SplitHostPort(address)
	if err != nil {
		return Unresolved, err.Error()
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, name)
	if err != nil {
		if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound {
			return Unresolved, model.Printable(err.Error(), 200)
		}
		return Silent, model.Printable(err.Error(), 200)
	}
	type reply struct {
		answer Answer
		text   string
	}
	replies := make(chan reply, len(ips))
	for _, ip := range ips {
		safe.Go(func() {
			answer, text := answerOf(dial(ctx, net.JoinHostPort(ip, port)))
			replies <- reply{answer, text}
		})
	}
	worst := reply{answer: Closed}
	for range ips {
		switch r := <-replies; r.answer {
		case Listens:
			return r.answer, r.text
		case Closed:
			if worst.answer == Closed {
				worst = r
			}
		default:
			worst = r
		}
	}
	return worst.answer, worst.text
}

// answerOf classifies a dial result. An unrecognised error proves nothing.
func answerOf(err error) (Answer, string) {
	if err == nil {
		return Listens, ""
	}
	text := model.Printable(err.Error(), 200)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return Closed, text
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH),
		errors.Is(err, syscall.EACCES), errors.Is(err, syscall.EPERM):
		return Unreachable, text
	}
	return Silent, text
}

// ProbeAll connects to all peers concurrently, and notes their answers.
func ProbeAll(ctx context.Context, dial func(context.Context, string) error, peers []Peer) {
	var all safe.Group
	for i := range peers {
		all.Go(func() { peers[i].Answer, peers[i].Text = Probe(ctx, dial, peers[i].Address) })
	}
	all.Wait()
}

func resolve(ctx context.Context, names []string) map[string][]netip.Addr {
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	out := map[string][]netip.Addr{}
	for _, name := range names {
		ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", name)
		if dns, ok := errors.AsType[*net.DNSError](err); err != nil && (!ok || !dns.IsNotFound) {
			continue
		}
		for i := range ips {
			ips[i] = ips[i].Unmap()
		}
		out[name] = ips
	}
	return out
}

// Greet begins a TLS handshake with the peers that listen.
func Greet(ctx context.Context, peers []Peer) (out []Greeting) {
	for _, p := range peers {
		if p.Answer == Listens {
			out = append(out, Greeting{Address: p.Address})
		}
	}
	var all safe.Group
	for i := range out {
		all.Go(func() {
			chain, err := grouptls.Presented(ctx, out[i].Address)
			out[i].Chain, out[i].Plain = chain, errors.Is(err, grouptls.ErrPlain)
		})
	}
	all.Wait()
	return out
}
