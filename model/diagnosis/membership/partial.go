package membership

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/threads"
)

func answersInPart(n *model.Node) bool { return n.Failure != nil && n.Failure.Partial != nil }

// describePartial completes the finding for a server that answers all but SHOW STATUS.
func describePartial(n *model.Node, f *model.Finding) {
	const shown = 5
	sample, running := n.Failure.Partial, 0
	for i := range sample.Processes.Rows {
		p := &sample.Processes.Rows[i]
		if !p.Active() || threads.OwnThread(p, sample) {
			continue
		}
		running++
		if running <= shown {
			f.Evidence = append(f.Evidence, rule.Reported(n, "runs", rule.DraftThread(p)))
		}
	}
	f.Level, f.Kind = model.LevelWarning, model.KindFault
	f.Title = n.Name + " answers, but SHOW STATUS hangs there, with " + humanize.Count(running, "statement") + " running"
	f.Why = "Logins and the process list work, so the network is not the cause. The status waits for a lock within the " +
		"server, and clients and health checks may wait too."
	step.Set(f, step.Harmless("Check the disks of "+n.Name+" (iostat -x), and the statements in the evidence."))
	f.Rivals = []model.Rival{
		{
			Cause: "InnoDB waits for a slow disk",
			Check: "the disk is busy, as when the buffer pool is too small for the reads",
		},
		{Cause: "a thread hangs while it holds that lock", Check: "the disk is idle, and the statements do not change"},
	}
}
