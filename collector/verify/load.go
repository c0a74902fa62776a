package verify

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// activity is one reading of a server's counters, taken while the comparison runs nothing else on it.
type activity struct {
	at         time.Time
	statements model.Num // without those of the comparison
	writeSets  int64
	running    model.Num // statements of others
}

// gauge estimates how busy others keep a server. Snapshots would tell a second late, and count the comparison too.
type gauge struct {
	last activity
	// The sums fade, so that they cover about the last second.
	seconds, statements, writeSets float64
	running                        float64 // a moving average
}

// A server counts as fully loaded from any of these. They are low because SQL does not tell how much more it could take.
const (
	fullStatements = 500 // a second
	fullWriteSets  = 100 // a second
	fullRunning    = 0.5 // statements at once, on average
)

// Monitors are no load: they send a few statements a second, and now and then a reading catches one.
const (
	monitorStatements = 30
	readingWeight     = 0.25 // of one reading in the average of running statements
)

// overload caps the sums, so that they fade soon after a heavy load ends.
const overload = 4

func (g *gauge) observe(now activity) {
	last := g.last
	g.last = now
	g.running = min(g.running+(float64(now.running.Or(0))-g.running)*readingWeight, overload*fullRunning)
	if !last.statements.Known || !now.statements.Known || now.statements.V < last.statements.V {
		g.seconds, g.statements, g.writeSets = 0, 0, 0
		return
	}
	passed := now.at.Sub(last.at).Seconds()
	kept := math.Exp(-passed)
	g.seconds = g.seconds*kept + passed
	g.statements = min(g.statements*kept+float64(now.statements.V-last.statements.V), overload*fullStatements*max(g.seconds, 1))
	g.writeSets = min(g.writeSets*kept+float64(max(now.writeSets-last.writeSets, 0)), overload*fullWriteSets*max(g.seconds, 1))
}

// load returns 0 for an idle server, and up to 1 for one that is fully loaded or whose load is unknown.
func (g *gauge) load() float64 {
	if g.seconds == 0 || !g.last.running.Known {
		return 1
	}
	statements := (g.statements - monitorStatements*max(g.seconds, 1)) / g.seconds / fullStatements
	writeSets := g.writeSets / g.seconds / fullWriteSets
	running := (g.running - readingWeight) / fullRunning
	return min(max(statements, writeSets, running, 0), 1)
}

const activitySQL = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Questions', 'Threads_running', 'wsrep_last_committed')"

// gaugeLoad reads the activity of all servers, and returns the load of the busiest.
func (r *run) gaugeLoad(ctx context.Context) (load float64) {
	latest := r.Latest()
	_ = r.each(ctx, r.servers, func(ctx context.Context, _ int, s *server) error {
		var now activity
		err := r.query(ctx, s, activitySQL, 2, func(row db.Row) {
			switch value := row.Num(1); {
			case !value.Known:
			case strings.EqualFold(row.Raw(0), "Questions"):
				now.statements = model.N(value.V - s.asked)
			case strings.EqualFold(row.Raw(0), "Threads_running"):
				now.running = model.N(othersRunning(latest.Node(s.node.ID), value.V))
			default:
				now.writeSets = value.V
			}
		})
		now.at = time.Now()
		s.gauge.observe(now) // after an error, as unknown
		return err
	})
	for _, s := range remaining(r.servers) {
		load = max(load, s.gauge.load())
	}
	return load
}

// othersRunning returns how many statements of others run, given Threads_running. That includes the reading itself and,
// depending on the server, threads that never sleep: replication, the event scheduler. In case the server does not count
// those, the clients in the process list are the lower bound.
func othersRunning(n *model.Node, threadsRunning int64) int64 {
	var standing, clients int64
	if n != nil && n.Up() {
		list := &n.Sample.Processes
		for i := range list.Rows {
			p := &list.Rows[i]
			monitor := slices.Contains(list.Own, p.ID) || (p.User == n.Sample.Server.User && p.Time < time.Second)
			switch {
			case p.Active() && !monitor:
				clients++
			case !p.Active() && p.Command != "Sleep":
				standing++
			}
		}
	}
	return max(threadsRunning-1-standing, clients)
}
