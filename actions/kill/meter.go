package kill

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// The service is measured over at most measuredOver, and at least leastMeasured.
const measuredOver, leastMeasured = 10 * time.Second, 2 * time.Second

// counters are a server's own, since its start.
type counters struct {
	reads, commits, refused int64
	connections             int64 // that are open
	full                    bool
}

const countersSQL = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_select','Qcache_hits','wsrep_local_commits'," +
	"'Com_insert','Com_update','Com_delete','Com_replace','Threads_connected'," +
	"'Aborted_connects','Aborted_connects_preauth','Connection_errors_max_connections')"

// readCounters does not rely on the collector, which reads these every ten seconds, and later still on a full node.
func (r *reader) readCounters(ctx context.Context) (*counters, error) {
	of := map[string]int64{}
	if err := r.session.Each(ctx, countersSQL, 2, func(row db.Row) { of[row.Text(0, 64)] = row.Num(1).V }); err != nil {
		return nil, err
	}
	var logins model.Counts
	logins.Of[model.CountFull] = of["Connection_errors_max_connections"]
	logins.Of[model.CountFailedLogins] = of["Aborted_connects"]
	logins.Of[model.CountProbes] = of["Aborted_connects_preauth"]
	limit := cmp.Or(judge.MaxConnections(r.node), r.session.Server.MaxConnections.V)
	c := &counters{
		reads:   of["Com_select"] + of["Qcache_hits"] - cost.OwnSelects(r.session.Server.UUID).Load(),
		commits: of["wsrep_local_commits"], refused: r.node.Sample.RefusedLogins(&logins),
		connections: of["Threads_connected"], full: limit > 0 && of["Threads_connected"] >= limit,
	}
	if r.node.WithoutGalera() { // no counter has its commits, and so its writes stand in
		c.commits = of["Com_insert"] + of["Com_update"] + of["Com_delete"] + of["Com_replace"]
	}
	return c, nil
}

// totals are those of one node up to a time.
type totals struct {
	at time.Time
	counters
	selects, killed int     // copies that are SELECTs; our kills
	waiting, copies float64 // clients times seconds
}

// meter adds up the passes over one node.
type meter struct {
	sum     totals
	marks   []totals                 // one for each reading of the counters, the oldest first
	running map[uint64]model.Process // the copies of the last pass
}

// add weighs a pass by the time before it: on a full server, passes come in bursts, and the storm in between.
func (m *meter) add(p *pass) {
	gap := min(p.at.Sub(m.sum.at), Patience).Seconds()
	running := make(map[uint64]model.Process, len(p.copies))
	for _, t := range p.copies {
		if t.Idle() {
			continue
		}
		running[t.ID] = model.Process{QueryID: t.QueryID, Time: t.Time}
		if old, ran := m.running[t.ID]; ran && old.QueryID == t.QueryID && old.Time <= t.Time {
			continue
		}
		if t.reads() {
			m.sum.selects++
		}
	}
	m.sum.at, m.running = p.at, running
	m.sum.copies += gap * float64(len(running))
	m.sum.waiting += gap * float64(len(p.others))
	if p.counters != nil {
		m.mark(p.counters)
	}
	m.sum.killed += p.killed
}

func (m *meter) mark(c *counters) {
	if c.commits < m.sum.commits || c.refused < m.sum.refused/2 { // the server has restarted, or was flushed
		m.marks = nil
	}
	m.sum.counters = *c
	m.marks = append(m.marks, m.sum)
	for len(m.marks) > 2 && m.sum.at.Sub(m.marks[1].at) >= measuredOver {
		m.marks = m.marks[1:]
	}
}

// addTo adds the node's service since a time, and reports whether it was measured for long enough.
func (m *meter) addTo(s *Service, since time.Time) bool {
	at := slices.IndexFunc(m.marks, func(t totals) bool { return !t.at.Before(since) })
	if at < 0 {
		return false
	}
	first, last := &m.marks[at], &m.marks[len(m.marks)-1]
	seconds := last.at.Sub(first.at).Seconds()
	if seconds < leastMeasured.Seconds() {
		return false
	}
	rate := func(count int) float64 { return float64(max(count, 0)) / seconds }
	s.Commits += rate(int(last.commits - first.commits))
	s.Reads += rate(int(last.reads-first.reads) - (last.selects - first.selects))
	s.Refused += rate(int(last.refused - first.refused))
	s.Killed += rate(last.killed - first.killed)
	s.Waiting += (last.waiting - first.waiting) / seconds
	s.Connections += float64(last.connections)
	s.copies += (last.copies - first.copies) / seconds
	s.Known = true
	return true
}
