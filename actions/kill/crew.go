package kill

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

const (
	// passInterval is the shortest pause of a sweeper.
	passInterval = 50 * time.Millisecond
	// calmInterval is for a node on which nothing has matched lately, and for idle connections.
	calmInterval = 500 * time.Millisecond
	tickInterval = 250 * time.Millisecond
	killsAudited = 1000 // between two lines of the audit log; the rest are only counted
)

// crew has a sweeper on each node of a survey. They feed its meters, and may kill.
type crew struct {
	*Survey
	// newPolicy makes that of a node. It is nil if the copies are only counted.
	newPolicy func() policy
	// lasting is true for a run of minutes, which must leave a full node's reserved connection to others in between.
	lasting bool
	// withIdle is true if idle connections matter.
	withIdle        bool
	stopped, paused atomic.Bool

	// The survey's mutex guards these.
	byNode         map[string]nodeState
	killed, spared int
	sent           []string // since the last line of the audit log
}

// nodeState is how the last pass over a node went.
type nodeState struct {
	err     error
	ending  int
	pending bool // kills are still to be sent, or their effect to be read
}

// work keeps a sweeper on each node, also on one that joins later, while goOn says so.
func (c *crew) work(ctx context.Context, r *actions.Runner, goOn func() bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c.mutex.Lock()
	c.byNode, c.measuring = map[string]nodeState{}, c
	c.mutex.Unlock()
	var all safe.Group
	defer func() {
		c.stopped.Store(true)
		hung := time.AfterFunc(actions.StatementTimeout, safe.Guarded(cancel))
		all.Wait()
		hung.Stop()
	}()
	for started := map[string]bool{}; ctx.Err() == nil && goOn(); time.Sleep(tickInterval) {
		for _, n := range c.NodesIn(r.Latest()) {
			if !started[n.ID] {
				started[n.ID] = true
				all.Go(func() { c.post(r).work(ctx, r, n.ID) })
			}
		}
	}
}

func (c *crew) kills() bool { return c.newPolicy != nil && !c.paused.Load() }

// post is the sweeper of a crew on one node, with its pace.
type post struct {
	*sweeper
	crew *crew
	// counted is when the counters were last read, and matched when a statement last matched.
	counted, matched time.Time
	full             bool
	// done is true if the last pass has left nothing to do, and doneOnce if any has.
	done, doneOnce bool
}

func (c *crew) post(r *actions.Runner) *post {
	var chosen policy = repeated{Survey: c.Survey}
	if c.newPolicy != nil {
		chosen = c.newPolicy()
	}
	from := reader{options: &r.Options, typed: c.Filter != nil, withIdle: c.Idle || c.withIdle}
	p := &post{sweeper: newSweeper(from, chosen, &c.stopped), crew: c}
	p.idleFor = c.leastIdle()
	return p
}

func (p *post) work(ctx context.Context, r *actions.Runner, node string) {
	defer p.close()
	for !p.stopped.Load() {
		var last pass
		var err error
		if p.node = r.Latest().Node(node); reachable(p.node) {
			err = p.pass(pool.Urgent(ctx, !p.crew.lasting || (p.crew.kills() && !p.doneOnce)), &last)
		}
		if db.Broken(err) {
			p.close()
		}
		p.crew.note(node, &last, nodeState{err: err, ending: last.ending, pending: !p.done})
		for due := time.Now().Add(p.pause(&last)); time.Now().Before(due) && !p.stopped.Load(); {
			time.Sleep(min(passInterval, time.Until(due)))
		}
	}
}

var errOrderedKills = errors.New("its release runs each KILL in total order")

func (p *post) pass(ctx context.Context, out *pass) error {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	if p.crew.lasting && p.crew.kills() && p.ordersKills() {
		return errOrderedKills
	}
	if err := p.prepare(ctx, out); err != nil {
		return err
	}
	if err := p.look(ctx, out); err != nil {
		return err
	}
	if slices.ContainsFunc(out.copies, func(t *thread) bool { return t.Active() }) {
		p.matched = out.at
	}
	if !p.crew.kills() || p.stopped.Load() {
		p.sparesAll(out)
		return nil
	}
	err := p.killDue(ctx, out, true)
	p.done = p.policy.isDone(out, p.attempts) && err == nil
	p.doneOnce = p.doneOnce || p.done || len(out.sent) > 0
	return err
}

// prepare reads what is due less often than the threads.
func (p *post) prepare(ctx context.Context, out *pass) (err error) {
	if err := p.connect(ctx); err != nil {
		return err
	}
	if p.crew.Origin.Host != "" {
		if err := p.readOrigins(ctx); err != nil && len(p.origins) == 0 {
			return err
		}
	}
	if time.Since(p.counted) >= calmInterval {
		if out.counters, err = p.readCounters(ctx); err != nil {
			return err
		}
		p.counted, p.full = time.Now(), out.counters.full
	}
	return nil
}

func (p *post) pause(last *pass) time.Duration {
	// A statement does its harm until it is killed, so passes come as often as InnoDB renews its list of transactions.
	// Two consoles in step would keep it from doing so.
	least := innoDBCache + passInterval/5 + rand.N(passInterval)
	switch {
	case last.unfinished && len(last.sent) > 0:
		return 0
	case last.at.IsZero(), time.Since(p.matched) > leastMeasured:
		least = calmInterval
	case !p.crew.kills() && p.full: // each pass may take the administrator's connection
		least = 2 * calmInterval
	}
	return max(least, min(p.budget.Wait(time.Now()), measuredOver))
}

func (c *crew) note(node string, p *pass, state nodeState) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.measuring == c && p.at.After(c.meterOf(node).sum.at) { // the last pass of an earlier crew may end late
		c.meterOf(node).add(p)
		for _, t := range p.others {
			c.noteOther(t)
		}
	}
	c.byNode[node] = state
	c.killed += p.killed
	c.spared += p.spared
	c.sent = append(c.sent, p.sent[:min(len(p.sent), killsAudited-len(c.sent))]...)
}

// sumNodes leaves out the nodes that are down: their clients have moved on.
func (c *crew) sumNodes(s *model.Snapshot) (all nodeState) {
	nodes := model.NodesWhere(c.NodesIn(s), reachable)
	if len(nodes) == 0 {
		all.err = errors.New("no node answers")
	}
	for _, n := range nodes {
		state, read := c.byNode[n.ID]
		all.ending += state.ending
		all.pending = all.pending || state.pending || !read
		if state.err != nil {
			all.err = fmt.Errorf("%s: %w", n.Name, state.err)
		}
	}
	return all
}

// reachable is also true for a node that is only late or full, as an overloaded one is.
func reachable(n *model.Node) bool {
	const hung = 30 * time.Second
	if n == nil || n.Sample == nil {
		return false
	}
	late := n.Link == model.LinkStale && n.Age < hung
	return n.Up() || late || judge.IsFull(n)
}
