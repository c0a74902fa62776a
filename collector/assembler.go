package collector

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

const (
	// settleWait is how long a tick waits for slow nodes before publishing without them, so that the others keep their
	// cadence.
	settleWait = 250 * time.Millisecond
	// A node is stale once its status is staleAge old and a poll has been pending for staleWait. At 1 Hz staleAge
	// decides, which flags the node within 2 s; at longer intervals staleWait does.
	staleAge  = 1700 * time.Millisecond
	staleWait = 650 * time.Millisecond
)

// spawner runs a function in the background until it returns or is stopped.
type spawner func(run func(context.Context)) (stop context.CancelFunc)

type nodes []*node

// assembler combines samples into snapshots. A single goroutine owns all of its state. Nothing on it may wait: servers,
// hosts, DNS and files are all reached from other goroutines.
type assembler struct {
	c             *Collector
	spawn         spawner
	pollers       safe.Workers
	results       chan result
	slow          chan slowResult
	nodes         nodes
	known         map[string]*node // room for the index that discover makes
	diagnosis     *diagnosis.Diagnosis
	sources       *source.Scheduler
	interval      time.Duration
	tick          uint64
	settling      *time.Timer
	stale         *time.Timer
	waiting       bool      // this tick's snapshot is not published yet
	discovering   bool      // member discovery is incomplete
	followed      time.Time // when followLeads last ran
	hosts         map[string]nameLookup
	callbacks     chan func() // results of background work, to run on this goroutine
	garbds        []string    // group addresses of arbitrators
	ignored       []string    // addresses of servers that do not belong here
	pendingProbes int         // first-time probes of arbitrators and hosts in flight

	rosterWorker *rosterWorker
	clusters     roster.Clusters // as loaded from the roster
	rosterLoaded bool
	rosterFailed bool           // a roster error has been reported
	own          roster.Cluster // the entry of this cluster, once it is known
	gone         []*roster.Node // nodes of this cluster that the user declared gone
	rosterDirty  bool
	rosterSaved  time.Time

	began          time.Time
	newChance      time.Time // for a refused login; see noteAccounts
	partingsFailed bool      // an error of the record of diverged data has been reported
	handoverFailed bool      // likewise

	balancers []*balancerWatch
	failures  readFailures

	pods  model.Pods
	logs  logReader
	usage hostWatches
}

func newAssembler(ctx context.Context, c *Collector) *assembler {
	a := &assembler{
		c:            c,
		began:        time.Now(),
		results:      make(chan result, 16),
		slow:         make(chan slowResult, 16),
		known:        make(map[string]*node),
		hosts:        make(map[string]nameLookup),
		callbacks:    make(chan func(), 16),
		rosterWorker: newRosterWorker(c.options.Roster),
		rosterLoaded: c.options.Roster.Path == "",
		diagnosis:    diagnosis.NewDiagnosis(),
		interval:     c.options.Interval,
		settling:     stoppedTimer(),
		stale:        stoppedTimer(),
	}
	a.spawn = func(run func(context.Context)) context.CancelFunc {
		ctx, cancel := context.WithCancel(ctx)
		a.pollers.Go(func() {
			defer cancel()
			run(ctx)
		})
		return cancel
	}
	a.logs = logReader{read: c.options.Log, nodes: map[string]*logState{}}
	a.usage = hostWatches{open: c.options.Resources, spawn: a.spawn, failures: &a.failures, nodes: map[string]*hostWatch{}}
	a.sources = source.NewScheduler(a.allSources(), a.background)
	if a.interval <= 0 {
		a.interval = time.Second
	}
	for _, address := range c.options.Seeds {
		a.add(withPort(address)).seed = true
	}
	for _, address := range c.options.Expected {
		a.add(withPort(address)).expected = true
	}
	a.watchBalancers()
	return a
}

func stoppedTimer() *time.Timer {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return t
}

func (a *assembler) run(ctx context.Context) {
	ticker := time.NewTicker(a.interval)
	defer ticker.Stop()
	diskLate := time.After(settleWait)
	a.beginTick()
	for {
		select {
		case <-diskLate:
			a.rosterLoaded = true // go on without it
			a.markSettled()
		case <-ctx.Done():
			return
		case <-ticker.C:
			a.vary(ticker)
			a.finishTick()
			a.beginTick()
		case d := <-a.c.interval:
			a.interval = d
			ticker.Reset(d)
		case r := <-a.results:
			a.handleResult(r)
			if a.waiting && !a.nodes.pending() {
				a.finishTick()
			}
		case r := <-a.slow:
			a.handleSlowResult(r)
		case take := <-a.callbacks:
			take()
		case r := <-a.rosterWorker.results:
			a.handleRoster(r)
		case <-a.settling.C:
			a.settle()
		case <-a.stale.C:
			a.publish(time.Now())
		}
	}
}

// settle ends the tick without waiting for the remaining nodes.
func (a *assembler) settle() {
	if a.nodes.anyUp() {
		a.releaseAwait()
	}
	a.markSettled()
	a.finishTick()
}

// beginTick polls every node that has no poll in flight.
func (a *assembler) beginTick() {
	a.tick++
	a.c.options.Apart.Refresh()
	a.drainAccepted()
	a.followPods(time.Now())
	a.followContainers()
	a.mergeSynonyms()
	a.pollBalancers(time.Now())
	a.waiting = true
	now, rows := time.Now(), a.rowLimit()
	for _, n := range a.nodes {
		a.useCertifiedName(n)
		if !a.wouldRefuse(n, now) {
			n.requestPoll(now, rows)
		}
	}
	if a.discovering {
		a.followLeads(now)
	}
	a.expireReplicas(now)
	a.saveRoster(now)
	a.settling.Reset(settleWait)
}

// finishTick publishes the tick's snapshot, at most once.
func (a *assembler) finishTick() {
	if !a.waiting {
		return
	}
	a.waiting = false
	a.settling.Stop()
	a.publish(time.Now())
}

// pending reports whether a poll that should return soon is still in flight.
func (ns nodes) pending() bool {
	for _, n := range ns {
		if n.poller != nil && !n.lead && !n.pollStarted.IsZero() && (n.link == model.LinkUp || n.link == model.LinkConnecting) {
			return true
		}
	}
	return false
}

// rowLimit caps each node's process list so that a large cluster costs no more than a small one. While the threads are
// on screen, the cap is high enough for a busy cluster's full lists.
func (a *assembler) rowLimit() int {
	all, least, most := 2500, 25, 200
	if model.Subject(a.c.demand.Load())&model.SubjectProcesses != 0 {
		all, least, most = 30_000, 200, 6000
	}
	return min(max(all/max(len(a.nodes), 1), least), most)
}

func (a *assembler) handleResult(r result) {
	n := a.nodes.byPoller(r.poller)
	if n == nil {
		return // a duplicate that was dropped meanwhile
	}
	if r.failure != nil && r.failure.Partial != nil { // the poll goes on
		a.followPartial(n, &r.failure.Partial.Server)
	} else {
		n.pollStarted = time.Time{}
	}
	if r.failure != nil {
		a.rosterDirty = a.rosterDirty || n.link == model.LinkUp
		n.recordFailure(r.failure)
		n.misnamed = r.misnamed
		a.useCertifiedName(n)
		if !a.nodes.anyUp() {
			a.applyRoster(time.Now())
		}
		a.identify(n, time.Now())
		a.probeArbitrators(time.Now())
		a.markSettled()
		return
	}
	if a.duplicate(n, r.sample) {
		a.markSettled()
		return
	}
	if a.isForeign(n, r.sample) {
		a.ignoreForeign(n, r.sample)
		a.markSettled()
		return
	}
	n.setLead(false)
	n.misnamed = nil
	a.noteAccounts(n, r)
	first := n.sample == nil
	a.rosterDirty = n.recordSample(r.sample) || a.rosterDirty
	a.dropStandIn(n)
	a.discover(n)
	a.admit(time.Now())
	if first {
		a.discovering = true // it may name others
		a.applyRoster(time.Now())
	}
	a.markSettled()
}

func (a *assembler) handleSlowResult(r slowResult) {
	news := r.subject&model.SubjectRegistry != 0
	for _, n := range a.nodes {
		if n.id == r.id && r.elsewhere {
			a.leaveBalancer(n)
			return
		}
		if n.id == r.id {
			if r.subject == model.SubjectReplication && r.sample.Slow.Replication != nil {
				a.nodes.estimateLag(n, r.sample.Slow.Replication)
			}
			n.slow.CopySubject(r.subject, &r.sample.Slow)
			n.recordUsage(nil, r.sample.Slow.Usage)
			news = news || r.subject&model.SubjectVariables != 0 && a.leadsDue(n, time.Now())
			switch r.subject {
			case model.SubjectVariables:
				a.usage.watch(n.view(time.Now())) // without waiting for the next tick
			case model.SubjectMembers:
				a.discoverFormer(n)
			case model.SubjectReplication:
				a.followSources(n)
				a.nodes.refreshBinlogs(n)
			}
			break
		}
	}
	if news {
		a.followLeads(time.Now())
	}
	if r.subject&(model.SubjectVariables|model.SubjectReplication) != 0 {
		a.dropImpostors()
	}
}

func (ns nodes) byPoller(p *poller) *node {
	return lists.Find(ns, func(n *node) bool { return n.poller == p })
}

// markSettled releases Await once every node has answered or failed.
func (a *assembler) markSettled() {
	if !a.rosterLoaded {
		return
	}
	for _, n := range a.nodes {
		// The cluster's name is what a person types, and what the journal goes by.
		naming := n.identity.busy && a.c.options.Cluster+a.nodes.clusterInFiles() == ""
		if (n.link == model.LinkConnecting || naming) && !n.lead {
			return
		}
	}
	a.releaseAwait()
}

// releaseAwait publishes the pending snapshot and lets Await return.
func (a *assembler) releaseAwait() {
	a.c.once.Do(func() {
		a.waiting = true // the tick may have ended before the seeds answered
		a.finishTick()
		close(a.c.settled)
	})
}

func (ns nodes) anyUp() bool {
	return slices.ContainsFunc(ns, func(n *node) bool { return n.link == model.LinkUp })
}

// publish sends a snapshot and schedules another for when the next node would become stale.
func (a *assembler) publish(now time.Time) {
	a.c.publish(a.snapshot(now))
	a.stale.Stop()
	var next time.Time
	for _, n := range a.nodes {
		if at, ok := n.staleAt(); ok && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	if !next.IsZero() {
		a.stale.Reset(max(next.Sub(now), time.Millisecond))
	}
}

// vary keeps the samples from falling into step with a fault that repeats.
func (a *assembler) vary(ticker *time.Ticker) {
	if a.c.varied {
		ticker.Reset(a.interval*3/4 + rand.N(a.interval/2)) //nolint:gosec // no secret
	}
}
