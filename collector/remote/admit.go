package remote

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
)

// A name in the person's ssh configuration may lead to any machine. So only what shows who a host is runs there, until
// it has shown that it is the member.

// placed is a member, and the logins that may lead to it.
type placed struct {
	member.Member
	sibling string // the login of the host that has listed it

	mutex    sync.Mutex
	choice   string           // the name that ssh is given first
	nodeName string           // as the group tells it
	others   []string         // more logins; nil until they are needed
	shown    string           // the login that has led to it
	search   *search          // the one that is under way
	refuted  map[string]error // the logins that have led elsewhere
}

// name is what the member's host is called in commands that are printed or configured.
func (m *placed) name() string {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	switch {
	case isName(m.shown):
		return m.shown
	case m.refuted[m.choice] != nil:
		return m.Host
	}
	return m.choice
}

// Suggest takes the name that the group has for the node of a host. It is tried only if ssh knows it. s may be nil.
func (s *SSH) Suggest(name, nodeName string) {
	if s == nil || !isName(nodeName) {
		return
	}
	if m := s.member(name); m != nil {
		m.mutex.Lock()
		defer m.mutex.Unlock()
		if m.nodeName != nodeName {
			m.nodeName, m.others = nodeName, nil
		}
	}
}

// admit returns the login that leads to the member with a name. The error is that of the first choice.
func (s *SSH) admit(ctx context.Context, name string) (login string, err error) {
	if slices.Contains(s.named, name) {
		return name, nil
	}
	m := s.member(name)
	if m == nil { // the person has accepted it
		listed := member.Member{Names: machine{s.open, s.first}.namesOf(ctx, name)}
		listed.Host = name
		m = s.place(ctx, &listed, s.first)
	}
	m.mutex.Lock()
	if m.shown == "" && m.search == nil {
		m.search = &search{done: make(chan struct{})}
		search := m.search
		safe.Go(func() { s.find(context.WithoutCancel(ctx), m, search) })
	}
	login, current := m.shown, m.search
	m.mutex.Unlock()
	if login != "" {
		return login, nil
	}
	select {
	case <-current.done:
		return current.login, current.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// search is one round of attempts to reach a member, which all commands that wait for it share.
type search struct {
	done  chan struct{}
	login string
	err   error
}

func (s *SSH) find(ctx context.Context, m *placed, result *search) {
	var err error
	tried := make(chan struct{})
	safe.Go(func() {
		defer close(tried)
		err = s.try(ctx, m, m.choice)
	})
	// An address on a private network is silent, and a jump may have to ask for a host key before the start is over.
	s.open.Logins.Await(tried, peerPatience/2)
	result.login = s.tryOthers(ctx, m)
	if result.login == "" {
		<-tried
		result.login, result.err = m.choice, err
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.search = nil
	close(result.done)
}

func (s *SSH) try(ctx context.Context, m *placed, login string) error {
	m.mutex.Lock()
	refuted := m.refuted[login]
	m.mutex.Unlock()
	if refuted != nil {
		return refuted
	}
	there := machine{s.asUser, login}
	if !isName(login) { // a jump
		there.name, there.way.Admit = m.Host, func(context.Context, string) (string, error) { return login, nil }
	}
	glanced, err := there.glance(ctx)
	if err == nil {
		err = there.check(ctx, glanced, &m.Member, s.facts)
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	switch {
	case err == nil:
		m.shown = cmp.Or(m.shown, login)
	case leadsElsewhere(err) && glanced.Addresses != nil:
		m.refuted[login] = err
	}
	return err
}

// tryOthers returns the login that has led to the member, if any does so soon.
func (s *SSH) tryOthers(ctx context.Context, m *placed) string {
	shown := make(chan struct{})
	end := sync.OnceFunc(func() { close(shown) })
	var all safe.Group
	for _, login := range s.otherLogins(ctx, m) {
		all.Go(func() {
			if s.try(ctx, m, login) == nil {
				end()
			}
		})
	}
	safe.Go(func() { all.Wait(); end() })
	s.open.Logins.Await(shown, peerPatience)
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.shown
}

// otherLogins begins them: the other names that ssh knows, and a jump through the host that has listed the member.
func (s *SSH) otherLogins(ctx context.Context, m *placed) []string {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.shown != "" {
		return nil
	}
	if m.others == nil {
		names := candidates(ctx, &m.Member)
		if m.nodeName != "" {
			names = lists.AppendNew(names, m.nodeName)
		}
		known := s.open.Logins.Known(ctx, names)
		for _, name := range known {
			s.open.Logins.Like(ctx, name, m.sibling)
		}
		keyed := slices.DeleteFunc(slices.Clone(known), func(name string) bool { return !slices.Contains(m.Names, name) })
		m.others = append(slices.DeleteFunc(known, func(name string) bool { return name == m.choice }),
			s.open.Logins.Through(ctx, append(keyed, m.Host)[0], m.sibling))
	}
	return m.others
}
