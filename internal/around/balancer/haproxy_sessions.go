package balancer

import (
	"context"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/model"
)

// clientSession is one client of an HAProxy.
type clientSession struct{ client, pool string }

// sessions needs level operator; below that it finds nothing.
func (r *runtimeSocket) sessions(ctx context.Context) (map[string]clientSession, error) {
	answers, err := r.once(ctx, "show sess all")
	if err != nil {
		return nil, err
	}
	return sessionsIn(answers[0]), nil
}

// sessionsIn returns the sessions of a dump, by the host and port that their server sees.
func sessionsIn(dump string) map[string]clientSession {
	var client string
	all := map[string]clientSession{}
	for line := range strings.Lines(dump) {
		if strings.HasPrefix(line, "0x") {
			client = model.Printable(valueIn(line, " source="), maxName)
		}
		seenAs := valueIn(line, " addr=")
		if !strings.HasPrefix(line, "  backend=") || seenAs == "" {
			continue
		}
		found := clientSession{client, valueIn(line, "backend=")}
		if _, twice := all[seenAs]; twice { // one port may lead to several servers
			found = clientSession{}
		}
		all[seenAs] = found
	}
	return all
}

func (r *runtimeSocket) ClientOf(ctx context.Context, seenAs string) (string, error) {
	all, err := r.sessions(ctx)
	return all[seenAs].client, err
}

// Origins returns the clients of each HAProxy with a runtime socket, by the host and port that the servers see. With an
// error, it still returns those of the other balancers.
func Origins(ctx context.Context, all []Client) (origins map[string]clue.Origin, failed error) {
	origins = map[string]clue.Origin{}
	for _, c := range all {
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
			if isHAProxyName(host) && isHAProxyName(s.pool) { // both go into a command
				command := socket.shutdownCommand(host, s.pool)
				origins[strings.Clone(seenAs)] = clue.Origin{Host: host, Balancer: socket.settings.Name, Command: command}
			}
		}
	}
	return origins, failed
}

// shutdownCommand returns a shell command that ends the sessions of one host. HAProxy ends them only one by one.
func (r *runtimeSocket) shutdownCommand(host, pool string) string {
	address := r.settings.Address
	if !strings.HasPrefix(address, "/") {
		address = "TCP:" + address
	}
	const command = `echo show sess | socat - '%[1]s' | grep -F ' src=%s:' | grep -F ' be=%s ' | cut -d: -f1 | ` +
		`while read id; do echo shutdown session $id | socat - '%[1]s'; done`
	return fmt.Sprintf(command, strings.ReplaceAll(address, "'", `'\''`), host, pool)
}
