package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// killRow ends a server that ignores a normal stop. The service manager allows a shutdown up
// to 15 minutes: too long while a node blocks the others.
var killRow = &hostRow{
	id: Kill, name: "Kill the server", title: "Kill the server of {node}",
	about: "kills a hung server that ignores a normal stop, like a crash", level: actions.LevelNode,
	does: effect.Expels.And(effect.StaysDown), checks: []hostCheck{serverRuns, hangs},
	tasks: []task{givingUp(task{
		lines: func(c *hostCase) ([]string, error) { return c.commands(operations.Kill) },
		run:   keepingEvidence(kill), verify: wasKilled,
	})},
	describe: func(c *hostCase, p *actions.Plan) {
		p.AddRisk("The process of " + c.node.Name + " ends at once, and open transactions are rolled back at its next " +
			"start.")
		if judge.IsMember(c.node) {
			p.AddRisk(c.node.Name + " is still a member. If only the connection from here is broken, " +
				"it has clients, and they are cut off.")
		}
		if len(c.state().Server.Value.Scripts) > 0 {
			p.AddRisk("If " + c.node.Name + " is receiving the state transfer that runs on its host, " +
				"the transfer starts over.")
		}
		describeHold(c, p)
		describeEvidence(c, p)
	},
	unknowns: []string{"Something other than systemd may watch the server and restart it."},
	verify:   "The host is checked until the process is gone.",
	undo:     undoStop,
}

func kill(ctx context.Context, w *hostWork) error {
	if w.subject.loops() {
		return endLoop(ctx, w)
	}
	return runOperation(operations.Kill)(ctx, w)
}

// endLoop kills a container until it stays stopped: between two turns there is nothing to stop, and the runtime goes
// on. It asks only the runtime, since a command inside may hang.
func endLoop(ctx context.Context, w *hostWork) error {
	const limit, restartTime, pause = time.Minute, 2 * time.Second, 100 * time.Millisecond
	var killErr error // between two turns, a kill fails
	for end := time.Now().Add(limit); time.Now().Before(end); time.Sleep(pause) {
		killErr = runOperation(operations.Kill)(ctx, w)
		w.ran = slices.Compact(w.ran)
		if errors.As(killErr, new(rejoinedError)) {
			return killErr
		}
		// Without an answer there is no proof that it still loops, and so no further kill.
		if stays, err := transport.StaysStopped(ctx, w.hosts.Transport, w.host, restartTime); stays || err != nil {
			return err
		}
	}
	return cmp.Or(killErr, errors.New("its runtime keeps starting the container; take its restart policy away"))
}

// longSilence is how long a server must be unresponsive before it may be killed: longer than a hiccup of the network,
// the server or this machine.
const longSilence = 10 * time.Second

// hangs requires an unresponsive server; any other can be stopped normally.
func hangs(c *hostCase) actions.Check {
	text := c.node.Name + " has not answered for a while"
	silent := c.silence(c.node)
	if c.node.Up() {
		return actions.Require(false, text, c.node.Name+" answers at "+c.node.Address+": stop it instead").
			RefusedAs(codeServerAnswers)
	}
	if judge.Of(c.Snapshot).StillCommits(c.node.ID) {
		return actions.Require(false, text, "its clients still commit: only new logins fail").RefusedAs("not-hung")
	}
	return actions.Require(silent >= longSilence, text, c.node.Name+" has not answered for "+humanize.Span(silent)).RefusedAs("not-hung")
}

// silence returns how long a node has been unresponsive.
func (c *hostCase) silence(n *model.Node) time.Duration {
	if n.Sample != nil {
		return c.At.Sub(n.Sample.At)
	}
	return c.At.Sub(n.Since)
}

func wasKilled(c *hostCase) (actions.Stage, string) {
	was, now := c.subject.initial.State.Server.Value.PID, &c.reading().State.Server
	switch {
	case !c.reading().At.After(c.startedAt) || !now.Known():
		return actions.Verifying, processUnseen
	case now.Value.Running && now.Value.SameRun(&c.subject.initial.State.Server.Value):
		if why := c.failed(); why != "" {
			return actions.Wrong, humanize.Join("The server is still running, as process "+was+".", why)
		}
		return actions.Verifying, "Process " + was + " is still there."
	case now.Value.Running:
		return actions.Done, "Process " + was + " is gone, but the server was started again as process " +
			now.Value.PID + "."
	}
	return actions.Done, "Process " + was + " is gone."
}
