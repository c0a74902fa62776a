package collector

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
)

const (
	// settleWait is how long a tick waits for slow nodes before publishing without them, so that the others keep their
	// cadence.
	settleWait = 250 * time.Millisecond
	// A node is stale once its sample is staleAge old and a poll has been pending for staleWait. At 1 Hz staleAge
	// decides, which flags the node within 2 s; at longer intervals staleWait does.
	staleAge  = 1700 * time.Millisecond
	staleWait = 650 * time.Millisecond
)

// spawner runs a function in the background until it returns or is stopped.
type spawner func(run func(context.Context)) (stop context.CancelFunc)

type nodes []*node

// assembler combines samples into snapshots. A single goroutine owns all of its state.
type assembler struct {
	c         *Collector
	spawn     spawner
	pollers   sync.WaitGroup
	results   chan result
	slow      chan slowResult
	nodes     nodes
	doctor    *diagnosis.Diagnosis
	interval  time.Duration
	tick      uint64
	settling  *time.Timer
	stale     *time.Timer
	waiting   bool      // this tick's snapshot is not published yet
	looking   bool      // member discovery is incomplete
	followed  time.Time // when followLeads last ran
	hosts     map[string]lookup
	later     chan func() // results of background work, to run on this goroutine
	garbds    []string    // group addresses of arbitrators
	strangers []string    // addresses of servers that do not belong here
	greeting  int         // first-time arbitrator probes in flight

	memory    *memory
	clusters  roster.Clusters // as loaded from the roster
	recalled  bool
	forgetful bool           // a roster error has been reported
	gone      []*roster.Node // nodes of this cluster that the user declared gone
	changed   bool
	noted     time.Time

	logs   logReader
	copies copies
}

func newAssembler(ctx context.Context, c *Collector) *assembler {
	a := &assembler{
		c:        c,
		results:  make(chan result, 16),
		slow:     make(chan slowResult, 16),
		hosts:    make(map[string]lookup),
		later:    make(chan func(), 16),
		memory:   newMemory(c.options.Roster),
		recalled: c.options.Roster.Path == "",
		doctor:   diagnosis.NewDiagnosis(),
		interval: c.options.Interval,
		settling: stopped(),
		stale:    stopped(),
	}
	a.spawn = func(run func(context.Context)) context.CancelFunc {
		ctx, cancel := context.WithCancel(ctx)
		a.pollers.Go(func() {
			defer cancel()
			run(ctx)
		})
		return cancel
	}
	a.logs = logReader{read: c.options.Log, spawn: a.spawn, results: make(chan logResult, 16), nodes: map[string]*logState{}}
	a.copies = copies{size: c.options.Size, spawn: a.spawn, results: make(chan copyResult, 16), current: map[string]*copyState{}}
	if a.interval <= 0 {
		a.interval = time.Second
	}
	for _, address := range c.options.Seeds {
		a.add(withPort(address)).seed = true
	}
	for _, address := range c.options.Expected {
		a.add(withPort(address)).expected = true
	}
	return a
}

func stopped() *time.Timer {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return t
}

func (a *assembler) run(ctx context.Context) {
	ticker := time.NewTicker(a.interval)
	defer ticker.Stop()
	a.begin()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			a.finish()
			a.begin()
		case d := <-a.c.interval:
			a.interval = d
			ticker.Reset(d)
		case r := <-a.results:
			a.take(r)
			if a.waiting && !a.nodes.pending() {
				a.finish()
			}
		case r := <-a.slow:
			a.takeSlow(r)
		case take := <-a.later:
			take()
		case r := <-a.memory.tell:
			a.takeMemory(r)
		case r := <-a.logs.results:
			a.takeLog(r)
		case r := <-a.copies.results:
			a.copies.take(r)
		case <-a.settling.C:
			a.settle()
		case <-a.stale.C:
			a.publish(time.Now())
		}
	}
}

// settle ends the tick without waiting for the remaining nodes.
func (a *assembler) settle() {
	a.recalled = true // do not wait for a hung disk
	a.finish()
	if a.nodes.anyUp() {
		a.open()
	}
	a.markSettled()
}

// background runs slow work, then runs the function that it returns on the assembler's goroutine.
func (a *assembler) aside(work func(context.Context) (take func())) {
	a.spawn(func(ctx context.Context) {
		select {
		case a.later <- work(ctx):
		case <-ctx.Done():
		}
	})
}

// beginTick polls every node that has no poll in flight.
func (a *assembler) begin() {
	a.tick++
	a.takeAccepted()
	a.waiting = true
	now, rows := time.Now(), a.rows()
	for _, n := range a.nodes {
		n.ask(now, rows)
	}
	if a.looking {
		a.followLeads(now)
	}
	a.partReplicas(now)
	a.remember(now)
	a.settling.Reset(settleWait)
}

// finishTick publishes the tick's snapshot, at most once.
func (a *assembler) finish() {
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
		if n.poller != nil && !n.lead && !n.asked.IsZero() && (n.link == model.LinkUp || n.link == model.LinkConnecting) {
			return true
		}
	}
	return false
}

// rowLimit caps each node's process list so that a large cluster costs no more than a small one. While the threads are
// on screen, the cap is high enough for a busy cluster's full lists.
func (a *assembler) rows() int {
	all, least, most := 4000, 25, 200
	if model.Subject(a.c.demand.Load())&model.SubjectProcesses != 0 {
		all, least, most = 30_000, 200, 6000
	}
	return min(max(all/max(len(a.nodes), 1), least), most)
}

func (a *assembler) take(r result) {
	n := a.nodes.byPoller(r.poller)
	if n == nil {
		return // a duplicate that was dropped meanwhile
	}
	n.asked = time.Time{}
	if r.failure != nil {
		a.changed = a.changed || n.link == model.LinkUp
		n.failed(r.failure)
		if !a.nodes.anyUp() {
			a.recall(time.Now())
		}
		a.greetArbitrators(time.Now())
		a.markSettled()
		return
	}
	if a.duplicate(n, r.sample) {
		a.markSettled()
		return
	}
	if a.isStranger(n, r.sample) {
		a.letStrangerGo(n, r.sample)
		a.markSettled()
		return
	}
	n.follow(false)
	first := n.sample == nil
	a.changed = n.answered(r.sample) || a.changed
	a.discover(n)
	a.admit(time.Now())
	if first {
		a.looking = true // it may name others
		a.recall(time.Now())
	}
	a.markSettled()
}

func (a *assembler) takeSlow(r slowResult) {
	news := r.subject&model.SubjectRegistry != 0
	for _, n := range a.nodes {
		if n.id == r.id && r.elsewhere {
			a.leaveBalancer(n)
			return
		}
		if n.id == r.id {
			if r.subject == model.SubjectReplication && r.sample.Slow.Replication != nil {
				a.nodes.dateLinks(n, r.sample.Slow.Replication)
			}
			n.slow.Take(r.subject, &r.sample.Slow)
			news = news || r.subject&model.SubjectVariables != 0 && a.hasNews(n, time.Now())
			switch r.subject {
			case model.SubjectMembers:
				a.discoverFormer(n)
			case model.SubjectReplication:
				a.followOrigins(n)
				a.nodes.hurryLogs(n)
			}
			break
		}
	}
	if news {
		a.followLeads(time.Now())
	}
	if r.subject&(model.SubjectVariables|model.SubjectReplication) != 0 {
		a.partImpostors()
	}
}

func (ns nodes) byPoller(p *poller) *node {
	for _, n := range ns {
		if n.poller == p {
			return n
		}
	}
	return nil
}

// markSettled releases Await once every node has answered or failed.
func (a *assembler) markSettled() {
	if !a.recalled {
		return
	}
	for _, n := range a.nodes {
		if n.link == model.LinkConnecting && !n.lead {
			return
		}
	}
	a.open()
}

// releaseAwait publishes the pending snapshot and lets Await return.
func (a *assembler) open() {
	a.c.once.Do(func() {
		a.finish()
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
	var next time.Duration
	for _, n := range a.nodes {
		if d := n.untilStale(now); d > 0 && (next == 0 || d < next) {
			next = d
		}
	}
	if next > 0 {
		a.stale.Reset(next)
	}
}
