package balancer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Session is a client of ProxySQL that has a connection to a server, or waits for one.
type Session struct {
	ID         uint64
	User, Host string
	// SeenAs is the host and port that the server sees. It is empty while the client waits.
	SeenAs    string
	Statement string // its start; empty unless one runs
	// Time is that since its last packet, with any wait for a connection.
	Time time.Duration

	hostgroup int64
	idle      bool
	// holds is true if it is idle with something that its client may count on for as long as it likes.
	holds bool
}

// Bits of status_flags, from ProxySQL's include/mysql_connection.h. A savepoint exists only inside a transaction.
const (
	flagLockTables     = 0x10
	flagTemporaryTable = 0x20
	flagGetLock        = 0x40
	flagSavepoint      = 0x800
)

// inUse reports whether a session must stay, however long it has been idle. Whether a transaction has changed or locked
// a row, only its server can tell.
func (s *Session) inUse() bool { return !s.idle || s.holds }

// Sessions implements Proxy.
func (p *proxySQL) Sessions(ctx context.Context) (all []Session, err error) {
	const textLength = 4096 // more than the 2,048 characters of a digest
	err = p.withSetup(ctx, func() (err error) {
		all, err = p.readSessions(ctx, textLength)
		return err
	})
	return all, err
}

func (p *proxySQL) withSetup(ctx context.Context, work func() error) error {
	return p.withSession(ctx, func() error {
		if err := p.refreshSetup(ctx, time.Now()); err != nil {
			return err
		}
		return work()
	})
}

func (p *proxySQL) readSessions(ctx context.Context, textLength int) (all []Session, err error) {
	const sql = "SELECT SessionID, user, cli_host, hostgroup, l_srv_host, l_srv_port, command, time_ms, status_flags, " +
		"substr(info, 1, %d) FROM stats_mysql_processlist WHERE srv_port > 0 OR command = 'Connect'"
	err = p.each(ctx, fmt.Sprintf(sql, textLength), 10, func(r db.Row) {
		s := Session{
			ID: uint64(r.Num(0).V), User: r.Word(1, maxName), Host: r.Word(2, maxName), hostgroup: r.Num(3).V,
			idle: r.Raw(6) == "Sleep", Time: r.Duration(7, time.Millisecond),
		}
		if r.Raw(4) != "" {
			s.SeenAs = proxyAddress(r, 4)
		}
		if s.idle {
			s.holds = r.Num(8).V&(flagLockTables|flagTemporaryTable|flagGetLock|flagSavepoint) != 0
		} else {
			s.Statement = scrub.Statement(r.Raw(9), textLength)
		}
		all = append(all, s)
	})
	return all, err
}

// EndUnused implements Proxy.
func (p *proxySQL) EndUnused(ctx context.Context, ids []uint64, idleFor time.Duration) (ended []uint64, err error) {
	const outdatedAfter = 200 * time.Millisecond
	err = p.withSetup(ctx, func() error {
		all, err := p.readSessions(ctx, 1)
		if err != nil {
			return err
		}
		read := time.Now()
		for _, s := range all {
			unused := !s.inUse() && s.Time >= idleFor
			if !unused || !slices.Contains(ids, s.ID) || time.Since(read) > outdatedAfter {
				continue
			}
			err := p.session.Exec(ctx, EndSession(s.ID))
			if db.Broken(err) {
				return err
			}
			if err == nil { // otherwise it has left by itself
				ended = append(ended, s.ID)
			}
		}
		return nil
	})
	return ended, err
}

// EndSession returns the statement for the admin port that ends a client's session.
func EndSession(id uint64) string { return fmt.Sprint("KILL CONNECTION ", id) }

func (p *proxySQL) addOrigins(ctx context.Context, origins map[string]model.ClientOrigin) error {
	return p.withSetup(ctx, func() error {
		all, err := p.readSessions(ctx, 1)
		for _, s := range all {
			if s.SeenAs != "" {
				origins[s.SeenAs] = model.ClientOrigin{
					Host: s.Host, Balancer: p.settings.Name, Session: s.ID, InUse: s.inUse(),
				}
			}
		}
		return err
	})
}

// readQueues asks for the sessions only while a pool is full, since that holds up each of ProxySQL's threads in turn.
func (p *proxySQL) readQueues(ctx context.Context, state *proxyState) (queues []model.Queue, err error) {
	const textLength = 300
	full := fullPools(p.setup, state)
	if len(full) == 0 {
		p.timeouts = model.Num{}
		return nil, nil
	}
	sessions, err := p.readSessions(ctx, textLength)
	if err != nil {
		return nil, err
	}
	before := p.timeouts
	const timeouts = "SELECT Variable_Value FROM stats_mysql_global WHERE Variable_Name = 'max_connect_timeouts'"
	if err := p.each(ctx, timeouts, 1, func(r db.Row) { p.timeouts = r.Num(0) }); err != nil {
		return nil, err
	}
	for _, group := range slices.Sorted(maps.Keys(full)) {
		q := queueOf(group, sessions)
		q.Limit, q.Refused = full[group], before.Known && p.timeouts.V > before.V
		queues = append(queues, q)
	}
	return queues, nil
}

// fullPools returns the limits of the hostgroups in which each server that takes clients is full. A connection that
// is just being handed on counts as free, so nine in ten are enough.
func fullPools(setup *proxySetup, state *proxyState) map[int64]int64 {
	limits, hasRoom := map[int64]int64{}, map[int64]bool{}
	for key, row := range state.rows {
		if row.status != online || setup.weight(key) == 0 {
			continue
		}
		limit := cmp.Or(setup.limits[key], setup.limits[proxyKey{anyGroup, key.address}])
		limits[key.group] += limit
		hasRoom[key.group] = hasRoom[key.group] || row.used < max(limit*9/10, 1)
	}
	maps.DeleteFunc(limits, func(group, _ int64) bool { return hasRoom[group] })
	return limits
}

func queueOf(group int64, sessions []Session) model.Queue {
	q := model.Queue{Pool: strconv.FormatInt(group, 10)}
	idle, running := map[model.Occupant]int{}, map[model.Occupant]int{}
	var forms sqltext.Forms
	for _, s := range sessions {
		if s.hostgroup != group {
			continue
		}
		if s.SeenAs != "" {
			q.Connections = append(q.Connections, s.connection())
		}
		switch {
		case s.SeenAs == "":
			q.Waiting, q.Wait = q.Waiting+1, max(q.Wait, s.Time)
		case !s.inUse() && s.Time >= time.Second:
			idle[model.Occupant{User: s.User, Host: s.Host}]++
		case s.Statement != "":
			running[model.Occupant{User: s.User, Form: forms.Of(s.Statement)}]++
		}
	}
	q.Idle, q.Running = commonest(idle), commonest(running)
	return q
}

func (s *Session) connection() model.Connection {
	c := model.Connection{ID: s.ID, User: s.User, Host: s.Host, InUse: s.inUse()}
	if s.idle {
		c.Idle = s.Time
	}
	return c
}

func commonest(counts map[model.Occupant]int) (most model.Occupant) {
	for o, count := range counts {
		if count > most.Count || (count == most.Count && o.Host+o.Form < most.Host+most.Form) {
			most, most.Count = o, count
		}
	}
	return most
}
