package balancer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Sessions are looked up so many to a line, which must fit HAProxy's buffer, and so many to a call.
const sessionsPerLine, sessionsPerCall = 200, 4000

var errManySessions = refusal("it has more new sessions than are looked up at once")

// clientSession is one client of an HAProxy. seenAs is the host and port that its server sees.
type clientSession struct{ id, client, seenAs string }

// sessionKey is a session as "show sess" lists it. The ID is a pointer, which the next session may get, but that one
// has a later epoch. The state of the server's side changes when a retry may have changed the port.
type sessionKey struct{ id, epoch, client, state string }

// sessions returns all sessions by seenAs, or none: one that is left out may share its port with another. It looks up
// only those that it does not know, because HAProxy's manual warns against "show sess all". It needs level operator;
// below that it finds nothing.
func (r *runtimeSocket) sessions(ctx context.Context) (map[string]clientSession, error) {
	var known map[sessionKey]clientSession
	select {
	case known = <-r.known:
		defer func() { r.known <- known }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	list, err := r.poll(ctx, "show sess")
	if err != nil {
		return nil, err
	}
	var fresh []sessionKey
	known, fresh = stillListed(list[0], known)
	for keys := range slices.Chunk(fresh[:min(len(fresh), sessionsPerCall)], sessionsPerLine) {
		if err := r.lookUp(ctx, keys, known); err != nil {
			return nil, err
		}
	}
	if len(fresh) > sessionsPerCall {
		return nil, errManySessions
	}
	all := map[string]clientSession{}
	for _, s := range known {
		if _, twice := all[s.seenAs]; twice { // one port may lead to several servers
			s = clientSession{seenAs: s.seenAs}
		}
		all[s.seenAs] = s
	}
	return all, nil
}

// stillListed returns the known sessions that are in a list, and the others of the list that have reached a server.
func stillListed(list string, known map[sessionKey]clientSession) (map[sessionKey]clientSession, []sessionKey) {
	kept, fresh := map[sessionKey]clientSession{}, []sessionKey(nil)
	for line := range strings.Lines(list) {
		id, _, _ := strings.Cut(line, ": ")
		state := valueIn(line, " scb=[") + valueIn(line, " s1=[") // the latter before 2.6
		key := sessionKey{id, valueIn(line, " epoch="), valueIn(line, " src="), state}
		if s, ok := known[key]; ok {
			kept[key] = s
		} else if strings.HasPrefix(id, "0x") && isHAProxyName(id) && !strings.Contains(line, "fd=-1") {
			fresh = append(fresh, key)
		}
	}
	return kept, fresh
}

// lookUp adds sessions to known, except those that have ended since they were listed.
func (r *runtimeSocket) lookUp(ctx context.Context, keys []sessionKey, known map[sessionKey]clientSession) error {
	commands := make([]string, len(keys))
	for i, key := range keys {
		commands[i] = "show sess " + key.id
	}
	dumps, err := r.poll(ctx, commands...)
	for i, dump := range dumps[:min(len(dumps), len(keys))] {
		_, backend, _ := strings.Cut(dump, "\n  backend=")
		backend, _, _ = strings.Cut(backend, "\n")
		if seenAs := valueIn(backend, " addr="); seenAs != "" && valueIn(dump, " source=") == keys[i].client {
			client := model.Printable(keys[i].client, maxName)
			known[keys[i]] = clientSession{keys[i].id, client, strings.Clone(seenAs)}
		}
	}
	return err
}

func (r *runtimeSocket) ClientOf(ctx context.Context, seenAs string) (string, error) {
	all, err := r.sessions(ctx)
	return all[seenAs].client, err
}

// Origins returns the clients of each HAProxy with a runtime socket, by the host and port that the servers see. With an
// error, it still returns those of the other balancers.
func Origins(ctx context.Context, all []Client) (origins map[string]model.ClientOrigin, failed error) {
	origins = map[string]model.ClientOrigin{}
	for _, c := range all {
		if proxy, is := c.(*proxySQL); is {
			if err := proxy.addOrigins(ctx, origins); err != nil {
				failed = fmt.Errorf("%s: %w", proxy.settings.Name, err)
			}
		}
		socket, tells := c.(*runtimeSocket)
		if !tells {
			continue
		}
		sessions, err := socket.sessions(ctx)
		if err != nil {
			failed = fmt.Errorf("%s: %w", socket.settings.Name, err)
		}
		for seenAs, s := range sessions {
			host := model.WithoutPort(s.client)
			if isHAProxyName(host) {
				origins[seenAs] = model.ClientOrigin{
					Host: host, Balancer: socket.settings.Name, Stream: s.id, Address: s.client,
				}
			}
		}
	}
	return origins, failed
}
