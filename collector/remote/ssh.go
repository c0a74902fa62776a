package remote

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
)

// SSH reaches hosts, and the sockets of their servers, with the person's own ssh.
type SSH struct {
	// Way runs commands only on a host that the person has named, or that has shown that it is the member.
	Way transport.Transport

	open   transport.Transport // on any
	asUser transport.Transport // likewise, without sudo
	facts  host.Facts
	named  []string // by the person

	mutex   sync.Mutex
	members map[string]*placed // by each of their names
	servers map[string]*server // by name
	first   string             // the login of the first host that was read
}

var sshPrefix = []string{"ssh", "{host}"}

// peerPatience is how long the start waits for the other hosts while they ask nothing.
const peerPatience = 2 * time.Second

// NewSSH returns the site behind some logins. facts are what the configuration says about its servers, and named are
// the ssh names that it gives them.
func NewSSH(logins *tunnel.Logins, facts host.Facts, named []string) *SSH {
	s := &SSH{facts: facts, named: named, members: map[string]*placed{}, servers: map[string]*server{}}
	s.open = transport.Transport{Prefix: append(slices.Clip(sshPrefix), "sudo", "-n"), Logins: logins}
	s.asUser = transport.Transport{Prefix: sshPrefix, Logins: logins.AsUser()}
	s.Way = s.open.Remembering() // its shells are its own, so that none is on another machine
	s.Way.Admit = s.admit
	return s
}

// Enter logs in to the hosts that a person has named, and to the members that their files list. It returns an address
// for each of the former, and fails only if none of them can be read.
func (s *SSH) Enter(ctx context.Context, names []string) (seeds []string, err error) {
	began := time.Now()
	s.named = append(s.named, names...)
	found, failures := make([]*server, len(names)), make([]error, len(names))
	var named, all safe.Workers
	for i, name := range names {
		named.Go(func() { found[i], failures[i] = s.server(ctx, name) })
	}
	named.Wait()
	if !slices.Contains(failures, nil) {
		return nil, asDialError(names[0], failures[0])
	}
	s.first = names[slices.Index(failures, nil)]
	patience := peerPatience + min(time.Since(began), peerPatience)
	for i, name := range names {
		seeds = append(seeds, s.placeSeed(ctx, name, found[i]))
	}
	for i, seed := range found {
		for j := 0; seed != nil && j < len(seed.Peers); j++ {
			name := s.place(ctx, &seed.Peers[j], names[i]).name()
			all.Go(func() { _, _ = s.server(ctx, name) }) // a failure shows on its node
		}
	}
	done := make(chan struct{})
	safe.Go(func() { all.Wait(); close(done) })
	s.Way.Logins.Await(done, patience)
	return seeds, nil
}

// placeSeed returns the address of the node that a name has led to. That name may be a virtual IP, so the host's own is
// preferred if it works too.
func (s *SSH) placeSeed(ctx context.Context, name string, found *server) string {
	if found == nil || found.Own.Host == "" {
		return net.JoinHostPort(name, strconv.Itoa(member.SQLPort))
	}
	if !found.IsCalled(name) {
		own := &placed{Member: found.Own, choice: s.choose(ctx, &found.Own, name), refuted: map[string]error{}}
		if s.try(ctx, own, own.choice) == nil {
			name = own.choice
		}
	}
	s.add(&placed{Member: found.Own, choice: name, shown: name}, name)
	return found.Own.Addresses()[0]
}

// choose returns the name under which ssh most likely knows a member.
func (s *SSH) choose(ctx context.Context, m *member.Member, sibling string) string {
	names := candidates(ctx, m)
	name := append(s.open.Logins.Known(ctx, names), names...)[0]
	s.open.Logins.Like(ctx, name, sibling)
	return name
}

// place notes a member that sibling has listed.
func (s *SSH) place(ctx context.Context, listed *member.Member, sibling string) *placed {
	m := s.member(listed.Names...)
	if m == nil {
		m = &placed{Member: *listed, sibling: sibling, refuted: map[string]error{}}
		m.choice = s.choose(ctx, listed, sibling)
	}
	s.add(m, append(slices.Clone(listed.Names), m.choice)...)
	return m
}

// candidates returns the names under which ssh may know a member. The first is one that this machine can connect to.
func candidates(ctx context.Context, m *member.Member) []string {
	ctx, cancel := context.WithTimeout(ctx, time.Second/2)
	defer cancel()
	names := slices.Clone(m.Names)
	if _, err := net.DefaultResolver.LookupHost(ctx, m.Host); err != nil {
		names = append(names[1:], m.Host)
	}
	for _, name := range m.Names {
		if short, _, _ := strings.Cut(name, "."); net.ParseIP(name) == nil && short != "" {
			names = lists.AppendNew(names, short)
		}
	}
	return names
}

func (s *SSH) add(m *placed, more ...string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, name := range slices.Concat(m.Names, more) {
		s.members[name] = m
	}
}

// member returns the one that has any of the names, or nil.
func (s *SSH) member(names ...string) (m *placed) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, name := range names {
		m = cmp.Or(m, s.members[name])
	}
	return m
}

// LoginOf returns the name by which ssh reaches a host. s may be nil.
func (s *SSH) LoginOf(name string) string {
	if s == nil {
		return name
	}
	if m := s.member(name); m != nil && !slices.Contains(s.named, name) {
		return m.name()
	}
	return name
}

// Resolve looks up a name as the cluster's hosts do, as far as they were asked.
func (s *SSH) Resolve(ctx context.Context, network, name string) (all []netip.Addr, _ error) {
	for _, other := range cmp.Or(s.member(name), &placed{}).Names {
		if ip, err := netip.ParseAddr(other); err == nil {
			all = append(all, ip)
		}
	}
	if all != nil {
		return all, nil
	}
	return net.DefaultResolver.LookupNetIP(ctx, network, name)
}

// Entered returns the hosts that have been read.
func (s *SSH) Entered() []string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Sorted(maps.Keys(s.servers))
}

// Unchecked returns the way to hosts that are no members, such as a balancer's.
func (s *SSH) Unchecked() transport.Transport { return s.open }

// NoRoot returns why a way has no shell as root on a member's host, or nil. Only --ssh can have one.
func NoRoot(ctx context.Context, way transport.Transport, name string) (err error) {
	if way.Logins == nil {
		return errors.New("it is not reached by --ssh")
	}
	if way.Admit != nil {
		if name, err = way.Admit(ctx, name); err != nil {
			return err
		}
	}
	login, err := way.Logins.Access(ctx, name)
	if err != nil {
		return err
	}
	return login.NoRoot
}
