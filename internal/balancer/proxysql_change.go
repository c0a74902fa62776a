package balancer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

// A server is drained by weight 0. OFFLINE_SOFT would not last: the Galera monitor sets a healthy server ONLINE at its next
// check. It keeps weight and comment, though, and takes the lightest server last as a writer. The old weight goes into the
// comment, so that any galeratop can restore it.
//
// Scripts in the scheduler look at the status and may give the comment a meaning, so there OFFLINE_SOFT is all that can be tried.
const (
	drainMark   = "galeratop drained weight "
	loadServers = "LOAD MYSQL SERVERS TO RUNTIME"
)

// proxyChange is a change to one node, which ProxySQL may have under several addresses.
type proxyChange struct {
	servers  []string // for each address, the condition for its rows in mysql_servers
	updates  []string // of mysql_servers; loadServers follows if there are any
	sessions []string // the queries for the sessions to kill
}

func newProxyChange(change Change, backends []model.Backend) (*proxyChange, error) {
	byAddress := map[string][]model.Backend{}
	for _, b := range backends {
		_, isAddress := addressIs("", "", b.Address)
		if _, err := strconv.ParseUint(b.Pool, 10, 32); err != nil || !isAddress {
			return nil, refusal(fmt.Sprintf("%q in %q is not a server in a hostgroup of ProxySQL's", b.Address, b.Pool))
		}
		byAddress[b.Address] = append(byAddress[b.Address], b)
	}
	c := &proxyChange{}
	for _, address := range slices.Sorted(maps.Keys(byAddress)) {
		c.add(change, address, byAddress[address])
	}
	return c, nil
}

func (c *proxyChange) add(change Change, address string, backends []model.Backend) {
	server, _ := addressIs("hostname", "port", address)
	rows, scripted := server, byScript(backends)
	if scripted {
		rows += inPools(backends)
	}
	c.servers = append(c.servers, rows)
	drained := !slices.ContainsFunc(backends, func(b model.Backend) bool { return !b.State.Held() || b.Automatic })
	switch {
	case change == Return:
		c.putBack(server, backends)
	case change == Cut && drained: // loading disturbs all clients, so it is not repeated
	case scripted:
		c.update("status = 'OFFLINE_SOFT'", rows+" AND UPPER(status) <> 'OFFLINE_HARD'")
	default:
		c.update("comment = '"+drainMark+"' || weight || ': ' || comment, weight = 0", rows+" AND weight > 0")
	}
	if change == Cut {
		condition, _ := addressIs("srv_host", "srv_port", address)
		c.sessions = append(c.sessions, "SELECT SessionID FROM stats_mysql_processlist WHERE "+condition)
	}
}

func (c *proxyChange) update(set, where string) {
	c.updates = append(c.updates, "UPDATE mysql_servers SET "+set+" WHERE "+where)
}

// putBack restores the weights, and changes the status only of rows that no drain has marked: one that was offline before
// the drain stays so.
func (c *proxyChange) putBack(server string, backends []model.Backend) {
	offline := slices.DeleteFunc(slices.Clone(backends), func(b model.Backend) bool {
		if b.Check == model.CheckMonitor { // it ends OFFLINE_SOFT by itself
			return b.State != model.BackendMaintenance
		}
		return b.Check != model.CheckScript && !b.State.Held()
	})
	if unmarked := server + " AND instr(comment, '" + drainMark + "') = 0"; checkedBy(model.CheckMonitor, offline) {
		c.update("status = 'ONLINE'", unmarked) // the monitor moves rows, so the hostgroup in memory may be another
	} else if len(offline) > 0 {
		c.update("status = 'ONLINE'", unmarked+inPools(offline))
	}
	const restore = "weight = CAST(substr(comment, %d) AS INTEGER), comment = substr(comment, instr(comment, ': ') + 2)"
	c.update(fmt.Sprintf(restore, len(drainMark)+1), server+" AND weight = 0 AND comment LIKE '"+drainMark+"%'")
}

// byScript reports whether the scheduler, not the Galera monitor, looks after the server.
func byScript(backends []model.Backend) bool {
	return checkedBy(model.CheckScript, backends) && !checkedBy(model.CheckMonitor, backends)
}

func inPools(backends []model.Backend) string {
	pools := make([]string, len(backends))
	for i, b := range backends {
		pools[i] = b.Pool
	}
	return " AND hostgroup_id IN (" + strings.Join(pools, ", ") + ")"
}

func proxySQLCommands(change Change, backends []model.Backend) []string {
	c, err := newProxyChange(change, backends)
	if err != nil {
		return nil
	}
	commands := c.updates
	if len(commands) > 0 {
		commands = append(commands, loadServers)
	}
	for _, query := range c.sessions {
		commands = append(commands, "KILL CONNECTION, for each of: "+query)
	}
	return commands
}

func (p *proxySQL) Apply(ctx context.Context, change Change, backends []model.Backend) error {
	c, err := newProxyChange(change, backends)
	if err != nil {
		return err
	}
	return p.withSession(ctx, func() error {
		p.setup = nil
		if len(c.updates) > 0 {
			if err := p.updateServers(ctx, change, c); err != nil {
				return err
			}
		}
		for _, query := range c.sessions {
			if err := p.killSessions(ctx, query); err != nil {
				return err
			}
		}
		return nil
	})
}

func (p *proxySQL) updateServers(ctx context.Context, change Change, c *proxyChange) error {
	for _, rows := range c.servers {
		var found, usable bool
		err := p.each(ctx, "SELECT weight, comment FROM mysql_servers WHERE "+rows, 2, func(r ask.Row) {
			found, usable = true, usable || r.Num(0).V > 0 || strings.HasPrefix(r.Raw(1), drainMark)
		})
		switch {
		case err != nil:
			return err
		case !found:
			return refusal("mysql_servers has no row with " + rows + ", so loading it would remove the server: ask who is editing it")
		case change == Return && !usable:
			return refusal("somebody else set weight 0 where " + rows + ": set the weight that it should have, and " + loadServers)
		}
	}
	for _, update := range c.updates {
		if err := p.session.Exec(ctx, update); err != nil {
			return err
		}
	}
	err := p.session.Exec(ctx, loadServers)
	if _, text, refused := ask.ServerError(err); refused {
		return refusal("mysql_servers is changed, but not loaded to runtime; the next LOAD will apply it. " + text)
	}
	return err
}

// killSessions is needed because OFFLINE_HARD ends a connection only when its client next uses it.
func (p *proxySQL) killSessions(ctx context.Context, query string) error {
	var ids []int64
	if err := p.each(ctx, query, 1, func(r ask.Row) { ids = append(ids, r.Num(0).V) }); err != nil {
		return err
	}
	for _, id := range ids {
		if err := p.session.Exec(ctx, fmt.Sprintf("KILL CONNECTION %d", id)); ask.Broken(err) { // otherwise it has left by itself
			return err
		}
	}
	return nil
}
