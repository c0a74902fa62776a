package load

import (
	"cmp"
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/stall"
)

func hostCause(all []*stall.Stall) *model.Finding {
	s := all[0]
	c := volumeWait(s.Node, s.Wait)
	if s.Cause == model.CauseHook {
		c = programWait(s.Node, s.Wait, s.Guess)
	}
	for i := 1; i < len(all); i++ {
		c.Nodes = append(c.Nodes, all[i].Node.ID)
		c.Evidence = append(c.Evidence, rule.Fact("", "also seen", hostCause(all[i:i+1]).Title))
	}
	return c
}

func volumeWait(n *model.Node, w model.HostWait) *model.Finding {
	what, where := "a disk or a volume", "its volumes"
	if w.Volume != "" {
		what, where = "the volume "+w.Volume, w.Volume
	}
	return &model.Finding{
		Cause: model.CauseVolume, Nodes: []string{n.ID},
		Title: n.Name + " waits for " + what + ", which does not answer",
		Why:   "A thread of its server sleeps in the kernel until the volume answers. No signal can end that sleep.",
		Advice: []step.Step{
			{Text: "On the host of " + n.Name + ", look at " + where + ": " +
				"dmesg for a failed device or network storage, " +
				"and whether a snapshot has frozen it."},
			{Text: "Do not restart the server: it cannot end while it waits. " +
				"It goes on by itself when the volume answers."},
			step.Cure(model.EffectPowerOff, "If that takes too long, power off the host. "+
				"The others keep quorum, and writes resume when it has left the group.", n.ID),
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "in uninterruptible sleep",
				"a thread, for at least "+humanize.Span(w.For)+", on "+cmp.Or(w.File, "a file that is not known")),
		},
	}
}

func programWait(n *model.Node, w model.HostWait, guess bool) *model.Finding {
	c := &model.Finding{
		Cause: model.CauseHook, Nodes: []string{n.ID},
		Title: fmt.Sprintf("%s waits for its wsrep_notify_cmd, process %d", n.Name, w.Process),
		Why: "The server runs wsrep_notify_cmd when the membership or its own state changes, and applies nothing " +
			"until that has ended.",
		Advice: []step.Step{
			{Text: fmt.Sprintf("On the host of %s, "+
				"see with ps what process %d and its children wait for.", n.Name, w.Process)},
			step.Cure(model.EffectKill,
				"If that will not come, end them: the server then goes on.", n.ID),
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "child process", fmt.Sprintf("%d (%s), for %s", w.Process, w.Program, humanize.Span(w.For))),
		},
	}
	if guess {
		c.Title = fmt.Sprintf("%s may wait for a program that it has started, process %d", n.Name, w.Process)
		c.Rivals = []model.Rival{
			{Cause: "the program belongs to its wsrep_notify_cmd", Check: "that script starts " + w.Program},
			{Cause: "the server waits for something else", Check: "the program is another, such as the script of an SST"},
		}
		return c
	}
	c.Advice = append(c.Advice,
		step.Step{Text: "Have the script give up after a few seconds, or do its work in the background."})
	return c
}

// hostWaits finds such a wait before it stops all writes, and on a node that no longer answers.
func hostWaits(v *rule.View) (out []model.Finding) {
	for _, s := range groupstall.By(v, model.CauseVolume, model.CauseHook) {
		c := describe(v, s)
		f := titled(c, c.Title)
		f.About = s.Node.ID
		if s.Node.Hangs() { // its clients hang too, and soon flow control pauses all others
			f.Level, f.Title = model.LevelCritical, f.Title+"; the server hangs"
		}
		out = append(out, f)
	}
	return out
}
