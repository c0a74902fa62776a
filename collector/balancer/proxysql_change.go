package balancer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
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
	change    Change
	addresses []string
	updates   []string // of mysql_servers
	loads     bool
	sessions  []string // the queries for the sessions to kill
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
	c := &proxyChange{change: change}
	for _, address := range slices.Sorted(maps.Keys(byAddress)) {
		c.add(address, byAddress[address])
	}
	return c, nil
}

func (c *proxyChange) add(address string, backends []model.Backend) {
	server, _ := addressIs("hostname", "port", address)
	sessions, _ := addressIs("srv_host", "srv_port", address)
	switch {
	case c.change == Return:
		c.putBack(server, backends)
	case c.change == Dismiss:
		sessions += " AND hostgroup = " + backends[0].Pool
	case byScript(backends):
		c.update("status = 'OFFLINE_SOFT'", server+inPools(backends)+" AND UPPER(status) <> 'OFFLINE_HARD'")
	default:
		c.update("comment = "+quote.SQLite(drainMark)+" || weight || ': ' || comment, weight = 0", server+" AND weight > 0")
	}
	c.addresses = append(c.addresses, address)
	c.loads = len(c.updates) > 0 || checkedBy(model.CheckMonitor, backends)
	if c.change == Cut || c.change == Dismiss {
		c.sessions = append(c.sessions, "SELECT SessionID FROM stats_mysql_processlist WHERE "+sessions)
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
	if unmarked := server + " AND instr(comment, " + quote.SQLite(drainMark) + ") = 0"; checkedBy(model.CheckMonitor, offline) {
		c.update("status = 'ONLINE'", unmarked) // the monitor moves rows, so the hostgroup in memory may be another
	} else if len(offline) > 0 {
		c.update("status = 'ONLINE'", unmarked+inPools(offline))
	}
	const restore = "weight = CAST(substr(comment, %d) AS INTEGER), comment = substr(comment, instr(comment, ': ') + 2)"
	c.update(fmt.Sprintf(restore, len(drainMark)+1), server+" AND weight = 0 AND comment LIKE "+quote.SQLite(drainMark+"%"))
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
	if c.loads {
		commands = append(commands, loadServers+", while mysql_servers has the rows of runtime_mysql_servers with that change")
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
		if c.loads {
			if err := p.load(ctx, c); err != nil {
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

// check returns why the change would not help.
func (c *proxyChange) check(running serverTable) error {
	for _, address := range c.addresses {
		var found, usable bool
		for key, row := range running {
			if key.address == address {
				found, usable = true, usable || row.weight() > 0 || strings.HasPrefix(row[commentColumn], drainMark)
			}
		}
		switch {
		case !found:
			return refusal(address + " is no longer in runtime_mysql_servers: ask who is editing the servers")
		case c.change == Return && !usable:
			return refusal("somebody else set weight 0 for " + address + ": set the weight that it should have, and " + loadServers)
		}
	}
	return nil
}

// killSessions is needed because OFFLINE_HARD ends a connection only when its client next uses it.
func (p *proxySQL) killSessions(ctx context.Context, query string) error {
	var ids []int64
	if err := p.each(ctx, query, 1, func(r db.Row) { ids = append(ids, r.Num(0).V) }); err != nil {
		return err
	}
	for _, id := range ids {
		if err := p.session.Exec(ctx, EndSession(uint64(id))); db.Broken(err) { // otherwise it has left by itself
			return err
		}
	}
	return nil
}
