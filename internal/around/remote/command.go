package remote

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/internal/around/member"
)

// witnessPatience bounds the wait for another host's word. That host may be down.
const witnessPatience = 2 * time.Second

// command is a host_command, which the person has written for these members. So a host is refused only if another
// one lists its name for a machine that it is not. With NAT, its addresses alone would say nothing.
type command struct {
	open             host.Transport
	facts            host.Facts
	named, witnesses []string
	verdicts         sync.Map // of *verdict, by name
}

type verdict struct {
	sync.Mutex
	err error
	at  time.Time
}

// Checked returns a way that runs nothing on another machine than the member. named are the ssh names that the person
// has given members, and witnesses the hosts that are asked about the others. A container is the one that is named.
func Checked(way host.Transport, facts host.Facts, named, witnesses []string) host.Transport {
	way = way.Remembering()
	if way.PerHost() && !way.InContainer() && way.Through == nil {
		way.Admit = (&command{open: way, facts: facts, named: named, witnesses: witnesses}).admit
	}
	return way
}

func (c *command) admit(ctx context.Context, name string) (string, error) {
	const valid = 5 * time.Minute
	if slices.Contains(c.named, name) || isLoopback(name) {
		return name, nil
	}
	stored, _ := c.verdicts.LoadOrStore(name, &verdict{})
	v, _ := stored.(*verdict)
	v.Lock()
	defer v.Unlock()
	if time.Since(v.at) > valid {
		var judged bool
		if judged, v.err = c.judge(ctx, name); judged {
			v.at = time.Now()
		}
	}
	return name, v.err
}

func (c *command) judge(ctx context.Context, name string) (judged bool, err error) {
	others := slices.DeleteFunc(slices.Clone(c.witnesses), func(other string) bool { return other == name })
	if len(others) == 0 {
		return true, nil
	}
	m := machine{c.open, name}
	glanced, err := m.glance(ctx)
	if err != nil {
		return false, err
	}
	ip, _ := netip.ParseAddr(name)
	if glanced.Addresses == nil || slices.Contains(glanced.Addresses, ip) {
		return true, nil
	}
	if listed := c.listing(ctx, name, others); listed != nil {
		err = m.check(ctx, glanced, listed, c.facts)
	}
	err = cmp.Or(ctx.Err(), err)
	return err == nil || leadsElsewhere(err), err
}

// listing returns the member as the first of some hosts lists it, or nil.
func (c *command) listing(ctx context.Context, name string, hosts []string) *member.Member {
	ctx, cancel := context.WithTimeout(ctx, witnessPatience)
	defer cancel()
	found := make(chan *member.Member, len(hosts))
	for _, other := range hosts {
		go func() {
			id, _ := Identify(ctx, c.open, other, c.facts) // its own reading says why not
			found <- id.Listing(name)
		}()
	}
	for range hosts {
		if listed := <-found; listed != nil {
			return listed
		}
	}
	return nil
}
