package load

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/lockholder"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/stall"
)

func deadlockCause(v *rule.View, all []*stall.Stall) *model.Finding {
	c := &model.Finding{
		Cause: model.CauseDeadlock,
		Why: "A replicated statement waits for a row whose holder waits for its turn to commit. If that turn is later, " +
			"neither ever continues. pt-table-checksum under load can cause this.",
		Advice: step.Harmless(
			"Stop the job that sent the statement. The server refuses KILL for these threads, and a desync hangs."),
	}
	for _, s := range all {
		c.Nodes = append(c.Nodes, s.Node.ID)
		c.Evidence = append(c.Evidence, rule.Reported(s.Node, "waits for a row", rule.DraftThread(s.Threads[0])),
			rule.Reported(s.Node, "holds the row", rule.DraftThread(s.Threads[1])))
	}
	names := humanize.Some(v.Names(c.Nodes))
	c.Title = "applier deadlock on " + names
	if all[len(all)-1].Guess {
		c.Title = "possible " + c.Title
		c.Rivals = []model.Rival{
			{Cause: "the two threads wait for each other", Check: "nothing moves for a minute, and the next step shows here"},
			rivalDisk,
		}
		return c
	}
	c.Evidence = append(c.Evidence, rule.Fact("", lockholder.WaitForEachOther, "neither has moved for a minute or more"))
	c.Advice = append(c.Advice, lockholder.RestartAdvice(names, c.Nodes...)...)
	return c
}

var rivalDisk = model.Rival{Cause: "the disk does not answer", Check: "iostat -x or dmesg on the host shows it"}
