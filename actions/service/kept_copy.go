package service

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// The operations on a copy that was kept before an SST.
const (
	TakeBack   = "take-back"
	RemoveCopy = "remove-copy"
)

// keptCopyRows are in no menu. Only a recovery knows when they are due.
var keptCopyRows = []*hostRow{
	{
		id: TakeBack, title: "Put the earlier data of {node} back", level: actions.LevelCluster, does: effect.Adjusts,
		checks: slices.Concat(stoppedChecks, []hostCheck{hasCopyToTakeBack, staysHeld}), tasks: []task{takeBackTask},
		describe: func(c *hostCase, p *actions.Plan) {
			from := c.toTakeBack()
			p.AddEffect(c.node.Name+" gets back its data of "+host.CopiedAt(from).Local().Format(time.DateTime)+".",
				"What the failed start has left goes to "+from+host.ReplacedSuffix+".",
				c.node.Name+" stays held until a later step starts it.")
		},
		verify: "Each file is compared with the copy, by size and time.",
	},
	{
		id: RemoveCopy, title: "Remove the oldest copy on {node}", level: actions.LevelCluster, does: effect.Adjusts,
		checks: slices.Concat(stoppedChecks, []hostCheck{hasCopyToRemove}),
		tasks: []task{changeTask(func(c *hostCase) operations.Change {
			return operations.RemoveCopy(&c.state().Data.Value, c.subject.order.Copy)
		}, hasEnded("The copy is removed."), "")},
		describe: func(c *hostCase, p *actions.Plan) {
			p.AddLoss("Rows that are only in " + c.subject.order.Copy + " are lost.")
		},
		verify: "The command reports any file that it could not remove.",
		undo:   "This cannot be undone.",
	},
}

var takeBackTask = func() task {
	t := changeTask(func(c *hostCase) operations.Change {
		return operations.TakeBack(&c.state().Data.Value, c.toTakeBack())
	}, hasEnded("The data is back, and the node is held."), "")
	takeBack := t.run
	t.lines = func(c *hostCase) ([]string, error) {
		from, to := quote.Shell(c.toTakeBack()), quote.Shell(c.state().Data.Value.Dir)
		return append(c.holdLines(), "rename the files of "+from+" into "+to), nil
	}
	t.run = func(ctx context.Context, w *hostWork) error {
		if !w.state().Held() { // unlike before a stop, a hold that fails ends the step
			if err := runOperation(operations.Hold)(ctx, w); err != nil {
				return err
			}
		}
		from := w.toTakeBack()
		if err := takeBack(ctx, w); err != nil {
			return err
		}
		w.leave(actions.LeftItem{ // in place of the copy's
			Parts: []string{w.node.ID + from},
			Text: "What a failed start had left on " + w.node.Name + " is in " + from + host.ReplacedSuffix +
				". Remove it with rm -r.",
		})
		return nil
	}
	return t
}()

func hasEnded(text string) func(*hostCase) (actions.Stage, string) {
	return func(c *hostCase) (actions.Stage, string) {
		if why := c.unfinished(); why != "" {
			return actions.Wrong, humanize.Sentence(why)
		}
		return actions.Done, text
	}
}

func (c *hostCase) toTakeBack() string {
	return c.state().ToTakeBack(func(dir string) bool { return dir == c.subject.order.Copy })
}

func hasCopyToTakeBack(c *hostCase) actions.Check {
	from := c.toTakeBack()
	found := cmp.Or(from, "it has data of its own, or no copy that is known to be whole")
	return actions.Require(from != "", "a whole copy can take the place of what is left",
		found).RefusedAs("nothing-to-take-back")
}

// staysHeld keeps anybody else from starting the old data, which could join by IST with other rows than its peers.
func staysHeld(c *hostCase) actions.Check {
	const text = "nothing else can start it with that data"
	if c.state().Held() || c.holdLines() != nil {
		return actions.Require(true, text, "it is held")
	}
	return actions.Require(false, text,
		c.node.Name+" cannot be held, so read its rows from the copy instead").RefusedAs("not-held")
}

func hasCopyToRemove(c *hostCase) actions.Check {
	named := c.subject.order.Copy
	isOldest := named != "" && c.state().Data.Value.OldestInTheWay() == named
	return actions.Require(isOldest, "the copy is the oldest, and is not of its present data",
		named).RefusedAs("copy-needed")
}

// CopyOf returns the copy that a plan of this package is about.
func CopyOf(p *actions.Plan) string { return p.Subject.(*hostSubject).order.Copy }
