package remote

import (
	"cmp"
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/internal/around/member"
	"github.com/galeratop/galeratop/internal/around/tunnel"
	"github.com/galeratop/galeratop/internal/lists"
)

// SSH reaches hosts, and the sockets of their servers, with the person's own ssh.
type SSH struct {
	Way   host.Transport
	facts host.Facts

	mutex   sync.Mutex
	members map[string]*placed // by each of their names
	servers map[string]*server // by the name that ssh is given
}

// placed is a host that a person or a trusted host has named.
type placed struct {
	login string // the name that ssh is given
	names []string
}

// peerPatience is how long the start waits for the other hosts while they ask nothing.
const peerPatience = 2 * time.Second

// NewSSH returns the site behind some logins. facts are what the configuration says about its servers.
func NewSSH(logins *tunnel.Logins, facts host.Facts) *SSH {
	way := host.Transport{Prefix: []string{"ssh", "{host}", "sudo", "-n"}, Logins: logins}
	return &SSH{Way: way.Remembering(), facts: facts, members: map[string]*placed{}, servers: map[string]*server{}}
}

// Enter logs in to the hosts that a person has named, and to the members that their files list. It returns an address
// for each of the former, and fails only if none of them can be read.
func (s *SSH) Enter(ctx context.Context, names []string) (seeds []string, err error) {
	began := time.Now()
	found, failures := make([]*server, len(names)), make([]error, len(names))
	var named, all sync.WaitGroup
	for i, name := range names {
		named.Go(func() { found[i], failures[i] = s.server(ctx, name) })
	}
	named.Wait()
	if !slices.Contains(failures, nil) {
		return nil, asDialError(names[0], failures[0])
	}
	patience := peerPatience + min(time.Since(began), peerPatience)
	for i, name := range names {
		seeds = append(seeds, s.placeSeed(ctx, name, found[i]))
	}
	for i, seed := range found {
		for j := 0; seed != nil && j < len(seed.Peers); j++ {
			login := s.placePeer(ctx, &seed.Peers[j], names[i])
			all.Go(func() { _, _ = s.server(ctx, login) }) // a failure shows on its node
		}
	}
	done := make(chan struct{})
	go func() { all.Wait(); close(done) }()
	s.Way.Logins.Await(done, patience)
	return seeds, nil
}

// placeSeed returns the address of the node that a name has led to. That name may be a virtual IP, so the host's own is
// preferred if it works too.
func (s *SSH) placeSeed(ctx context.Context, name string, found *server) string {
	if found == nil || found.Own.Host == "" {
		s.add(&placed{name, []string{name}})
		return net.JoinHostPort(name, strconv.Itoa(defaultSQLPort))
	}
	if !found.IsCalled(name) {
		own := s.Way.Logins.Choose(ctx, candidates(ctx, &found.Own), name)
		if direct, err := s.server(ctx, own); err == nil && direct.Key == found.Key {
			name = own
		}
	}
	s.add(&placed{name, found.Own.Names})
	return found.Own.Addresses()[0]
}

// placePeer returns the name by which ssh reaches a member.
func (s *SSH) placePeer(ctx context.Context, peer *member.Member, sibling string) string {
	m := s.member(peer.Names...)
	if m == nil {
		m = &placed{login: s.Way.Logins.Choose(ctx, candidates(ctx, peer), sibling)}
	}
	s.add(&placed{m.login, peer.Names})
	return m.login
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

func (s *SSH) add(m *placed) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, name := range m.names {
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
	return cmp.Or(s.member(name), &placed{login: name}).login
}

// Resolve looks up a name as the cluster's hosts do, as far as they were asked.
func (s *SSH) Resolve(ctx context.Context, network, name string) (all []netip.Addr, _ error) {
	for _, other := range cmp.Or(s.member(name), &placed{}).names {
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
