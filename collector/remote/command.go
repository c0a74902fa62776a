package remote

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/access"
)

// These bound the wait for another host's word. That host may be down, which only a change waits long enough to learn.
const (
	witnessPatience = 2 * time.Second
	changePatience  = 20 * time.Second
)

// testimony is what came of asking the other hosts.
type testimony int

const (
	tooSlow testimony = iota // it allows reading, and no change
	allDown                  // so nobody can object, and the last host has to be recovered too
	heard
)

// validity is how long a verdict stands.
func (t testimony) validity() time.Duration {
	if t == heard {
		return 5 * time.Minute
	}
	return 30 * time.Second
}

// command is a host_command, which the person has written for these members. So a host is refused only if another
// one lists its name for a machine that it is not. With NAT, its addresses alone would say nothing.
type command struct {
	open             transport.Transport
	facts            host.Facts
	named, witnesses []string
	verdicts         sync.Map // of *verdict, by name
}

type verdict struct {
	sync.Mutex
	basis testimony
	err   error
	at    time.Time
}

// Checked returns a way that runs nothing on another machine than the member. named are the ssh names that the person
// has given members, and witnesses the hosts that are asked about the others. A container is the one that is named.
func Checked(way transport.Transport, facts host.Facts, named, witnesses []string) transport.Transport {
	way = way.Remembering()
	if way.PerHost() && !way.InContainer() && way.Through == nil {
		way.Admit = (&command{open: way, facts: facts, named: named, witnesses: witnesses}).admit
	}
	return way
}

func (c *command) admit(ctx context.Context, name string) (string, error) {
	if slices.Contains(c.named, name) || isLoopback(name) {
		return name, nil
	}
	stored, _ := c.verdicts.LoadOrStore(name, &verdict{})
	v, _ := stored.(*verdict)
	v.Lock()
	defer v.Unlock()
	changes, patience := access.Changes(ctx), witnessPatience
	if changes {
		patience = changePatience
	}
	if time.Since(v.at) > v.basis.validity() || (changes && v.basis == tooSlow) {
		basis, err := c.judge(ctx, name, patience)
		if err != nil && !leadsElsewhere(err) {
			return name, err
		}
		if basis == heard || v.err == nil { // silence does not take back an objection
			v.basis, v.err = basis, err
		}
		v.at = time.Now()
	}
	if changes && v.basis == tooSlow {
		return name, &transport.Error{
			Host: name, Kind: transport.BadName,
			Text: "no other host has confirmed in time that " + name +
				" leads to this member; try again, or name its host under host_names in config.toml",
		}
	}
	return name, v.err
}

func (c *command) judge(ctx context.Context, name string, patience time.Duration) (testimony, error) {
	others := slices.DeleteFunc(slices.Clone(c.witnesses), func(other string) bool { return other == name })
	if len(others) == 0 {
		return heard, nil
	}
	m := machine{c.open, name}
	glanced, err := m.glance(ctx)
	if err != nil {
		return tooSlow, err
	}
	ip, _ := netip.ParseAddr(name)
	if glanced.Addresses == nil || slices.Contains(glanced.Addresses, ip) {
		return heard, nil
	}
	listed, basis := c.listing(ctx, name, others, patience)
	if listed != nil {
		err = m.check(ctx, glanced, listed, c.facts)
	}
	return basis, cmp.Or(ctx.Err(), err)
}

// listing returns the member as the first of some hosts lists it, or nil.
func (c *command) listing(
	ctx context.Context, name string, hosts []string, patience time.Duration,
) (*member.Member, testimony) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	type answer struct {
		listed *member.Member
		basis  testimony
	}
	answers := make(chan answer, len(hosts))
	for _, other := range hosts {
		safe.Go(func() {
			id, err := Identify(ctx, c.open, other, c.facts) // its own reading says why not
			answers <- answer{id.Listing(name), testimonyOf(cmp.Or(ctx.Err(), err))}
		})
	}
	var all []testimony
	for range hosts {
		a := <-answers
		if a.listed != nil {
			return a.listed, heard
		}
		all = append(all, a.basis)
	}
	if slices.Contains(all, tooSlow) { // that host may be the one that lists it
		return nil, tooSlow
	}
	return nil, slices.Max(all)
}

func testimonyOf(err error) testimony {
	failed, _ := errors.AsType[*transport.Error](err)
	switch {
	case errors.Is(err, context.DeadlineExceeded), failed != nil && failed.Kind == transport.TimeOut:
		return tooSlow
	case transport.IsUnreachable(err):
		return allDown
	}
	return heard
}
