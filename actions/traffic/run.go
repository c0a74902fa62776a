package traffic

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
)

const (
	// holdTime is how long a node has to stay out. By default, HAProxy asks its agent every 2 s, and ProxySQL's monitor runs
	// every 5 s.
	holdTime     = 6 * time.Second
	pollInterval = 500 * time.Millisecond
	catchUpTime  = 30 * time.Second
	// riseTime is how long a health check may take to pass a node that has returned.
	riseTime = 30 * time.Second
)

// execution is one step in progress.
type execution struct {
	*Shift
	run   *actions.Run
	index int // in the plan
	step  *Step
	now   *model.Snapshot // with the newest readings of the balancers
	ran   []string
}

// Run carries out a step, which has that index in the run's plan, and waits until its effect is seen. It leaves a note on the
// run that says where the node is out now.
func (sh *Shift) Run(ctx context.Context, r *actions.Run, index int, st *Step) actions.Outcome {
	x := &execution{Shift: sh, run: r, index: index, step: st, now: sh.snapshot}
	out := [...]func(context.Context) actions.Outcome{
		takeOut: x.runTakeOut, cutRest: x.runCutRest, giveBack: x.runGiveBack, cutBackup: x.runCutBackup,
	}[st.purpose](ctx)
	last := st == sh.Steps[len(sh.Steps)-1]
	if out.Stage == actions.Done && last && sh.change != balancer.Return {
		out = x.hold(ctx, out)
	}
	if out.Stage != actions.Done {
		x.read(ctx)
	}
	r.Note = Whereabouts(x.now, sh.Node)
	if out.Stage != actions.Done && index > 0 && index == len(r.Plan.Steps)-1 {
		r.Note = humanize.Join(out.Text, r.Note) // the summary quotes only a failure that stops other steps
	}
	out.Ran = x.ran
	return out
}

func done(text string) actions.Outcome { return actions.Outcome{Stage: actions.Done, Text: text} }

func (x *execution) runTakeOut(ctx context.Context) actions.Outcome {
	if failed := x.apply(ctx, x.step, x.change); failed != nil {
		return *failed
	}
	x.changed = time.Now()
	// HAProxy's stats page does not show the drain of a server that is down.
	held := func() bool { return x.all(func(be model.Backend) bool { return !be.State.In() }) }
	if failed := x.expect(ctx, "does not keep "+x.name+" out", held); failed != nil {
		return *failed
	}
	x.step.seen = true
	if x.change == balancer.Cut {
		return x.awaitCut(ctx)
	}
	return done(x.name + " gets no new clients.")
}

func (x *execution) runCutRest(ctx context.Context) actions.Outcome {
	if x.changed.IsZero() { // it was out before
		x.changed = time.Now()
	}
	x.say("The clients of " + x.name + " get time to leave.")
	left, failed := x.await(ctx, x.changed.Add(x.Wait), x.emptied)
	if failed == nil && !left && x.Patient {
		failed = x.awaitTransactions(ctx)
	}
	if b := x.balancer(x.step.Balancer); failed == nil && (!left || balancer.EndsDrainWithCut(b.Kind)) {
		if failed = x.apply(ctx, x.step, balancer.Cut); failed == nil {
			return x.awaitCut(ctx)
		}
	}
	if failed != nil {
		return *failed
	}
	return done("No clients are left on " + x.name + ", so nothing had to be sent.")
}

// awaitTransactions waits until a cut would hit no slow transaction. A driver that reconnects would send the rest of it
// on a new connection, and commit that alone.
func (x *execution) awaitTransactions(ctx context.Context) *actions.Outcome {
	const limit = 10 * time.Minute
	isSlow := func(t threads.Thread) bool {
		return !t.System() && t.Active() && t.Time >= time.Second && t.Changed().Or(1) > 0
	}
	isCalm := func() bool {
		n := x.run.Runner.Latest().Node(x.Node)
		return n == nil || !n.Up() || x.emptied() || !slices.ContainsFunc(threads.Of(n), isSlow)
	}
	if isCalm() {
		return nil
	}
	text := "The connections to " + x.name + " stay open, since closing them could commit half of their transactions. " +
		"Have the application reconnect, as by a graceful reload."
	x.say(text)
	ok, failed := x.await(ctx, time.Now().Add(limit), isCalm)
	if !ok && failed == nil {
		return &actions.Outcome{Stage: actions.NotYet, Code: CodeFailed, Text: text}
	}
	return failed
}

func (x *execution) emptied() bool {
	return x.all(func(be model.Backend) bool { return !hasClients(be) })
}

func (x *execution) awaitCut(ctx context.Context) actions.Outcome {
	gone := func() bool { return x.all(func(be model.Backend) bool { return be.Connections.Or(0) == 0 }) }
	if failed := x.expect(ctx, "still has connections to "+x.name, gone); failed != nil {
		return *failed
	}
	return done("The connections to " + x.name + " are closed.")
}

// hold watches that nothing puts the node back. One that is given up cannot wait for that.
func (x *execution) hold(ctx context.Context, out actions.Outcome) actions.Outcome {
	if x.GivenUp {
		return out
	}
	x.say(out.Text + " The balancers are watched to see that " + x.name + " stays out.")
	if _, failed := x.await(ctx, x.changed.Add(holdTime), func() bool { return false }); failed != nil {
		return *failed
	}
	for _, st := range x.Steps {
		if b := x.balancer(st.Balancer); !b.Up() {
			return actions.Outcome{Stage: actions.NotYet, Code: CodeUnusable, Text: b.Name + " no longer answers."}
		}
	}
	return done(out.Text + " " + x.name + " stays out.")
}

func (x *execution) runGiveBack(ctx context.Context) actions.Outcome {
	if failed := x.apply(ctx, x.step, balancer.Return); failed != nil {
		return *failed
	}
	x.changed = time.Now()
	released := func() bool { return x.all(func(be model.Backend) bool { return !ordered(be) }) }
	if failed := x.expect(ctx, "still keeps "+x.name+" out, perhaps by a weight of 0", released); failed != nil {
		return *failed
	}
	return done(x.name + " takes clients again.")
}

// runCutBackup waits to see whether the writes fail back, and then for the clients of the backup.
func (x *execution) runCutBackup(ctx context.Context) actions.Outcome {
	backup := x.step.backends[0]
	x.say("The clients of " + backup.Name + " get time to leave.")
	rose, failed := x.await(ctx, x.changed.Add(riseTime), func() bool { return x.hasRisen(backup.Pool) })
	switch {
	case failed != nil:
		return *failed
	case !rose:
		text := x.name + " is not seen to pass its check. Once it does, clients that stay on " + backup.Name +
			" make a second writer."
		return actions.Outcome{Stage: actions.NotYet, Code: CodeFailed, Text: text}
	}
	// The donor of the node may pass its check a little later. One that stays down makes no second writer.
	if _, failed := x.await(ctx, x.changed.Add(holdTime), func() bool { return !x.mayRise(backup) }); failed != nil {
		return *failed
	}
	oneWriter := func() bool {
		return x.all(func(be model.Backend) bool {
			return be.Pool != backup.Pool || be.State != model.BackendStandby || !hasClients(be)
		})
	}
	left, failed := x.await(ctx, x.changed.Add(x.Wait), oneWriter)
	switch {
	case failed != nil:
		return *failed
	case left:
		return done("No clients are left behind on " + backup.Name + ", so nothing had to be sent.")
	}
	if failed := x.dismiss(ctx); failed != nil {
		return *failed
	}
	clean := func() bool { return oneWriter() && x.all(func(be model.Backend) bool { return !ordered(be) }) }
	if failed := x.expect(ctx, "does not show "+backup.Name+" in reserve and without clients", clean); failed != nil {
		return *failed
	}
	return done("The connections to " + backup.Name + " are closed.")
}

// hasRisen reports whether the node passes its check in a pool.
func (x *execution) hasRisen(pool string) bool {
	b := x.balancer(x.step.Balancer)
	down := func(be model.Backend) bool { return be.Pool == pool && be.State == model.BackendDown }
	// Where a check names the writer, as serve does, the node stays down in that role, and returns only as a spare.
	spare := func(be model.Backend) bool {
		return be.Pool == pool && be.Backup && be.State.In() && be.Check == model.CheckScript
	}
	return b.Up() && (!slices.ContainsFunc(b.Of(x.Node), down) || slices.ContainsFunc(b.Of(x.Node), spare))
}

// dismiss closes the connections to the step's server. A Return must follow even a Cut that has failed.
func (x *execution) dismiss(ctx context.Context) (first *actions.Outcome) {
	for _, change := range balancer.Dismissal(x.balancer(x.step.Balancer).Kind) {
		failed := x.apply(ctx, x.step, change)
		if failed != nil && change == balancer.Return {
			failed.Text += " " + x.step.backends[0].Name + " may still be out there, so undrain it."
			return failed
		}
		first = cmp.Or(first, failed)
	}
	return first
}

// mayRise reports whether a server in the pool of another fails its check although its node answers.
func (x *execution) mayRise(other model.Backend) bool {
	return slices.ContainsFunc(x.balancer(x.step.Balancer).Backends, func(be model.Backend) bool {
		n := x.now.Node(be.Node)
		return be.Pool == other.Pool && be.State == model.BackendDown && !be.Spare && n != nil && n.Up()
	})
}

func (x *execution) say(text string) {
	x.run.Publish(actions.Progress{Step: x.index, Stage: actions.Verifying, Text: text})
}

func (x *execution) balancer(name string) *model.Balancer { return find(x.now, name) }

// all reports whether the step's balancer answers, and its servers are as wanted.
func (x *execution) all(ok func(model.Backend) bool) bool {
	b := x.balancer(x.step.Balancer)
	current := x.step.serversIn(b)
	return b.Up() && len(where(current, ok)) == len(current)
}

// serversIn returns the step's servers as a newer reading has them.
func (st *Step) serversIn(b *model.Balancer) []model.Backend {
	return where(b.Backends, func(be model.Backend) bool {
		return slices.ContainsFunc(st.backends, func(own model.Backend) bool {
			return own.Name == be.Name && (own.Pool == be.Pool || hasOneState(b, be))
		})
	})
}

func (x *execution) read(ctx context.Context) {
	now := *x.snapshot
	now.Balancers = Reread(ctx, x.run.Runner, x.snapshot.Balancers)
	x.now = &now
}

// apply sends a change for the servers of a step. It returns the outcome if that fails.
func (x *execution) apply(ctx context.Context, st *Step, change balancer.Change) *actions.Outcome {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	c, err := clientOf(x.run.Runner, st.Balancer)
	if err == nil {
		st.sent = true
		x.ran = append(x.ran, balancer.Commands(c.Settings().Kind, change, st.backends)...)
		err = c.Apply(ctx, change, st.backends)
	}
	if err != nil {
		text := humanize.Join("The command failed at "+st.Balancer, model.Printable(err.Error(), 300))
		return &actions.Outcome{Stage: actions.Wrong, Code: CodeFailed, Text: text}
	}
	return nil
}

// expect is await for an effect that has to come. otherwise says what the balancer does if it does not.
func (x *execution) expect(ctx context.Context, otherwise string, seen func() bool) *actions.Outcome {
	ok, failed := x.await(ctx, time.Now().Add(x.run.Runner.Options.VerifyTimeout), seen)
	if ok || failed != nil {
		return failed
	}
	if !x.balancer(x.step.Balancer).Up() {
		otherwise = "no longer answers"
	}
	text := x.step.Balancer + " took the command, but " + otherwise + "."
	return &actions.Outcome{Stage: actions.NotYet, Code: CodeFailed, Text: text}
}

// await reads the balancers until seen says yes or the time is up. It returns an outcome if the run must not go on.
func (x *execution) await(ctx context.Context, until time.Time, seen func() bool) (ok bool, failed *actions.Outcome) {
	for {
		x.read(ctx)
		if failed := x.guard(ctx); failed != nil {
			return false, failed
		}
		if ok := seen(); ok || !time.Now().Before(until) {
			return ok, nil
		}
		select {
		case <-x.run.Stopping():
			const text = "The action was cancelled, so the balancers are no longer watched."
			return false, &actions.Outcome{Stage: actions.NotYet, Code: "cancelled", Text: text}
		case <-time.After(min(pollInterval, time.Until(until))):
		}
	}
}

// guard ends a drain that was undone, or that has left a pool without a server.
func (x *execution) guard(ctx context.Context) *actions.Outcome {
	for _, st := range x.Steps {
		b := x.balancer(st.Balancer)
		if st.purpose != takeOut || !st.sent || !b.Up() || x.GivenUp {
			continue
		}
		if pool := x.abandoned(b); pool != "" {
			return x.revert(ctx, "The other servers of "+pool+" on "+b.Name+" went out meanwhile")
		}
		if st.seen && slices.ContainsFunc(st.serversIn(b), func(be model.Backend) bool { return be.State.In() }) {
			text := fmt.Sprintf("%s has put %s back after %s. An agent, a monitor, a reload or a person can do that.",
				b.Name, x.name, humanize.Span(time.Since(x.changed)))
			return &actions.Outcome{Stage: actions.Wrong, Code: CodePutBack, Text: text}
		}
	}
	return nil
}

// abandoned returns a pool that had the node and others in use when the plan was made, and has none now; or "". No check
// beforehand can rule that out: two people may drain two nodes in the same instant.
func (x *execution) abandoned(now *model.Balancer) string {
	for _, pool := range judge.PoolsWithout(find(x.snapshot, now.Name), x.Node) {
		name := pool[0].Pool
		used := slices.ContainsFunc(pool, func(be model.Backend) bool { return be.Node == x.Node && be.State.In() })
		served := slices.ContainsFunc(now.Backends, func(be model.Backend) bool { return be.Pool == name && be.State.In() })
		// The monitors of other balancers take a moment to move a server into an empty pool.
		settled := now.Kind == model.BalancerHAProxy || time.Since(x.changed) >= holdTime
		if used && len(judge.Successors(pool, x.Node)) > 0 && !served && settled {
			return name
		}
	}
	return ""
}

// revert returns the node wherever this run took it out.
func (x *execution) revert(ctx context.Context, why string) *actions.Outcome {
	out := &actions.Outcome{Stage: actions.Wrong, Code: CodeLast, Text: why + ", so " + x.name + " was put back."}
	for _, st := range x.Steps {
		if !st.sent || len(st.Pools) == 0 {
			continue
		}
		own := *st
		own.backends = where(st.backends, func(be model.Backend) bool { return slices.Contains(st.Pools, be.Pool) })
		if failed := x.apply(ctx, &own, balancer.Return); failed != nil {
			out.Text += " That did not work everywhere. " + failed.Text
		}
	}
	return out
}

// AwaitCatchUp waits until a node is Synced and has next to nothing to apply. It returns an outcome if it does not get there.
func AwaitCatchUp(ctx context.Context, r *actions.Run, n *model.Node) *actions.Outcome {
	for until := time.Now().Add(catchUpTime); ; {
		fresh, err := r.Reread(ctx, n)
		if err == nil && CaughtUp(fresh) {
			return nil
		}
		select {
		case <-r.Stopping():
		case <-time.After(pollInterval):
			if time.Now().Before(until) {
				continue
			}
		}
		text := "The step was not run, since " + n.Name + " was not seen Synced and caught up."
		return &actions.Outcome{Stage: actions.Stopped, Code: CodeLagging, Text: text}
	}
}

// CaughtUp reports whether a node is Synced and has next to nothing to apply.
func CaughtUp(n *model.Node) bool { return n.Synced() && judge.LagOf(n) == judge.CaughtUp }
