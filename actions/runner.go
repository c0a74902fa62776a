package actions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Options configures a Runner.
type Options struct {
	// Driver gives the driver's settings for a node's address.
	Driver  func(address string) (*mysql.Config, error)
	Session Session
	Hosts   inventory.Hosts // how commands get to the nodes' hosts
	// Balancers are those that the snapshots show, matched by name.
	Balancers []balancer.Client
	// Audit is the log; without one every action is refused.
	Audit *Audit
	// Apart is the shared record of diverged data. If nil, the runner uses the snapshots and its own decisions.
	Apart *splitbrain.Store
	// Roster has the members that this machine remembers. The zero value stores nothing.
	Roster roster.File
	Clock  func() time.Time // nil: time.Now
	// VerifyTimeout is how long to wait for an effect before a step ends as NotYet. The default is 10 s.
	VerifyTimeout time.Duration
}

// Logs returns the nodes' parsed error logs, by node ID.
func (r *Runner) Logs() map[string]*splitbrain.Log { return r.apart.Logs() }

// Runner runs plans. Pass every snapshot to Observe. It is safe for concurrent use.
type Runner struct {
	Options Options

	mutex   sync.Mutex
	latest  *model.Snapshot
	apart   *splitbrain.Store
	updated chan struct{} // closed and replaced with every snapshot
	// lastOperation holds each node's latest host operation, for its readings.
	lastOperation map[string]readingSource
	attempts      map[string]*Attempt // by node ID
	untold        []*Run              // that run, or whose context had ended before them
	unshared      atomic.Bool         // a decision is not noted on the hosts yet
}

// readingSource provides the readings taken by a host operation.
type readingSource interface {
	// Reading returns a node's latest reading, or nil.
	Reading(node string) *inventory.Reading
	// All returns the latest reading of every node.
	All() []*inventory.Reading
}

// NewRunner makes a runner.
func NewRunner(o Options) *Runner {
	if o.Clock == nil {
		o.Clock = time.Now
	}
	if o.VerifyTimeout == 0 {
		o.VerifyTimeout = 10 * time.Second
	}
	return &Runner{
		Options: o, updated: make(chan struct{}), apart: cmp.Or(o.Apart, splitbrain.New("")), lastOperation: map[string]readingSource{},
		attempts: map[string]*Attempt{},
	}
}

// Observe stores the newest snapshot. It never blocks.
func (r *Runner) Observe(s *model.Snapshot) {
	if s == nil {
		return
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.latest = s
	close(r.updated)
	r.updated = make(chan struct{})
}

// Latest returns the newest snapshot, or nil before the first.
func (r *Runner) Latest() *model.Snapshot {
	s, _ := r.Observed()
	return s
}

// Observed returns the newest snapshot and a channel that is closed when a newer one arrives. Divergence is looked up
// on every call, so that any console's decision applies immediately.
func (r *Runner) Observed() (*model.Snapshot, <-chan struct{}) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.latest == nil {
		return nil, r.updated
	}
	now := *r.latest
	r.apart.Fill(&now)
	if r.Options.Apart == nil {
		now.Partings = slices.Concat(r.latest.Partings, now.Partings)
	}
	return &now, r.updated
}

// Stale returns why the snapshot is too old to act on, or "".
func (r *Runner) Stale(s *model.Snapshot) string {
	if s == nil {
		return "no data from the cluster yet"
	}
	if age := r.Options.Clock().Sub(s.At); age > MaxAge(s) {
		return fmt.Sprintf("the data on screen is %s old: no action is run on stale data", age.Round(100*time.Millisecond))
	}
	return ""
}

// MaxAge returns how old a snapshot or sample may be for an action: three intervals, but at least 3 s.
func MaxAge(s *model.Snapshot) time.Duration { return max(3*s.Interval, 3*time.Second) }

// Start runs a plan in the background. Cancelling ctx ends the run after the statement in flight.
func (r *Runner) Start(ctx context.Context, p *Plan) *Run {
	run := newRun(ctx, r, p)
	r.mutex.Lock()
	r.untold = append(r.untold, run)
	r.mutex.Unlock()
	safe.Go(run.deliver)
	safe.Go(func() { run.run(ctx) })
	return run
}
