package load

import (
	"github.com/galeratop/galeratop/diagnosis/internal/step"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/stall"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

func deadlockCause(v *rule.View, all []*stall.Stall) *cause {
	c := &cause{
		id: model.CauseDeadlock,
		why: "A replicated statement waits for a row whose holder waits for its turn to commit. If that turn is later, " +
			"neither ever continues. pt-table-checksum under load can cause this.",
		do: step.Harmless(
			"Stop the job that sent the statement. The server refuses KILL for these threads, and a desync hangs."),
	}
	for _, s := range all {
		c.nodes = append(c.nodes, s.Node.ID)
		c.evidence = append(c.evidence, rule.Reported(s.Node, "waits for a row", rule.DraftThread(s.Threads[0])),
			rule.Reported(s.Node, "holds the row", rule.DraftThread(s.Threads[1])))
	}
	names := phrase.Some(v.Names(c.nodes))
	c.text = "applier deadlock on " + names
	if all[len(all)-1].Guess {
		c.text = "possible " + c.text
		c.rivals = []model.Rival{
			{Cause: "the two threads wait for each other", Check: "nothing moves for a minute, and the next step shows here"},
			rivalDisk,
		}
		return c
	}
	c.evidence = append(c.evidence, rule.Fact("", waitForEachOther, "neither has moved for a minute or more"))
	c.do = append(c.do, restartAdvice(names, c.nodes...)...)
	return c
}

// waitForEachOther labels the evidence of a deadlock that the server cannot end.
const waitForEachOther = "wait for each other"

func restartAdvice(names string, ids ...string) []step.Step {
	return []step.Step{
		step.On(model.EffectRestart,
			"Shut down "+names+". The stop may hang: kill a server once it has left the group, or if the rest keeps quorum.",
			ids...),
		step.Then("Then bring the stopped nodes back with galeratop recover."),
	}
}

var rivalDisk = model.Rival{Cause: "the disk does not answer", Check: "iostat -x or dmesg on the host shows it"}
