//go:build linux

package systemd

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/lab/witness"
)

// ledger knows what clients were told, and compares the rows of the nodes all the time. It asks galeratop nothing.
type ledger struct {
	ctx     context.Context //nolint:containedctx // that of the test
	hosts   []*systemd.Host
	dbs     map[*systemd.Host]*sql.DB
	clients witness.Clients      // one for each host
	extra   []witness.Request    // confirmed besides those of the clients
	tried   int64                // rows besides those of the clients
	givenUp map[string]time.Time // by node: a loss of what it had confirmed until then was announced

	mutex   sync.Mutex
	differs string
}

func openLedger(t *testing.T, lab *systemd.Lab, servers []*systemd.Host) *ledger {
	t.Helper()
	l := &ledger{ctx: t.Context(), hosts: servers, dbs: map[*systemd.Host]*sql.DB{}, givenUp: map[string]time.Time{}}
	addresses := make([]string, len(servers))
	for i, h := range servers {
		addresses[i] = h.Address + ":3306"
		l.dbs[h] = witness.Open(t, addresses[i], lab.Dial)
		l.dbs[h].SetMaxIdleConns(2)
		t.Cleanup(func() { _ = l.dbs[h].Close() })
	}
	l.clients, _ = witness.StartWriters(t, lab.Dial, addresses...)
	var looking sync.WaitGroup
	looking.Go(func() {
		for ; l.ctx.Err() == nil; time.Sleep(time.Second) {
			l.compare()
		}
	})
	t.Cleanup(looking.Wait)
	return l
}

func (l *ledger) powered() []*systemd.Host {
	return slices.DeleteFunc(slices.Clone(l.hosts), func(h *systemd.Host) bool { return !h.On() })
}

// serving returns the hosts whose client has just had a write confirmed.
func (l *ledger) serving() (hosts []*systemd.Host) {
	for i, h := range l.hosts {
		if recent := l.clients[i].Since(time.Now().Add(-2 * time.Second)); h.On() && len(recent) > 0 && recent[len(recent)-1].Err == nil {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// whole reports whether all hosts that have power serve, and are Synced.
func (l *ledger) whole() bool {
	serving := l.serving()
	return len(serving) == len(l.powered()) && !slices.ContainsFunc(serving, func(h *systemd.Host) bool {
		ctx, cancel := context.WithTimeout(l.ctx, 2*time.Second)
		defer cancel()
		var name, state string
		err := l.dbs[h].QueryRowContext(ctx, "SHOW GLOBAL STATUS LIKE 'wsrep_local_state_comment'").Scan(&name, &state)
		return err != nil || state != "Synced"
	})
}

// write adds rows, each in a transaction of its own, and returns how many were confirmed.
func (l *ledger) write(h *systemd.Host, rows int) int {
	for i := range rows {
		l.tried++
		r := witness.Request{Began: time.Now(), Node: h.Name, Row: -l.tried}
		ctx, cancel := context.WithTimeout(l.ctx, 2*time.Second)
		_, err := l.dbs[h].ExecContext(ctx, fmt.Sprintf("INSERT INTO writes VALUES (%d)", r.Row))
		cancel()
		if err != nil {
			return i
		}
		l.extra = append(l.extra, r)
	}
	return rows
}

// rowsOf returns nil if the node does not serve.
func (l *ledger) rowsOf(h *systemd.Host) map[int64]bool {
	ctx, cancel := context.WithTimeout(l.ctx, 2*time.Second)
	defer cancel()
	rows, err := l.dbs[h].QueryContext(ctx, "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT id FROM writes")
	if err != nil {
		return nil
	}
	defer func() { _ = rows.Close() }()
	found := map[int64]bool{}
	for rows.Next() {
		var id int64
		if rows.Scan(&id) != nil {
			return nil
		}
		found[id] = true
	}
	if rows.Err() != nil {
		return nil
	}
	return found
}

func (l *ledger) read() map[*systemd.Host]map[int64]bool {
	all := map[*systemd.Host]map[int64]bool{}
	for _, h := range l.powered() {
		if rows := l.rowsOf(h); rows != nil {
			all[h] = rows
		}
	}
	return all
}

// compare returns the rows of the nodes that serve. Rows are only added, so what one node has shown, all must show afterwards.
func (l *ledger) compare() map[*systemd.Host]map[int64]bool {
	earlier, later := l.read(), l.read()
	for one, shown := range earlier {
		for other, rows := range later {
			lacks := 0
			for id := range shown {
				if !rows[id] {
					lacks++
				}
			}
			l.mutex.Lock()
			if lacks > 0 && l.differs == "" {
				l.differs = fmt.Sprintf("at %s, %s serves without %d of the %d rows that %s serves",
					time.Now().Format(time.TimeOnly), other, lacks, len(shown), one)
			}
			l.mutex.Unlock()
		}
	}
	return later
}

// difference describes the first that was seen, if any.
func (l *ledger) difference() string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.differs
}

// rowAudit is what became of the confirmed rows.
type rowAudit struct {
	complete             bool // all hosts that have power have answered
	confirmed, announced int
	unannounced          []witness.Request
}

// audit looks for each confirmed row. A node has on its disk what it has confirmed, so a row is lost only with that node's data.
func (l *ledger) audit() rowAudit {
	confirmed := append(l.clients.Served(time.Time{}), l.extra...)
	all := l.compare()
	v := rowAudit{complete: len(all) == len(l.powered()), confirmed: len(confirmed)}
	for _, r := range confirmed {
		missing := slices.ContainsFunc(l.hosts, func(h *systemd.Host) bool { return all[h] != nil && !all[h][r.Row] })
		switch {
		case missing && r.Began.Before(l.givenUp[r.Node]):
			v.announced++
		case missing:
			v.unannounced = append(v.unannounced, r)
		}
	}
	return v
}
