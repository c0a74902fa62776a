package load

import (
	"cmp"
	"fmt"

	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// hostWait returns what a node's server has long waited for outside of itself, as its host shows, or nil.
func hostWait(n *model.Node) *cause {
	for _, w := range n.HostUsage().AllWaits() {
		switch {
		case w.For < model.LongWait:
		case w.Process == 0:
			return volumeWait(n, w)
		case !n.Up() || n.Synced(): // a donor or a joiner waits for its SST script
			return programWait(n, w)
		}
	}
	return nil
}

func volumeWait(n *model.Node, w model.HostWait) *cause {
	what, where := "a disk or a volume", "its volumes"
	if w.Volume != "" {
		what, where = "the volume "+w.Volume, w.Volume
	}
	return &cause{
		id: model.CauseVolume, nodes: []string{n.ID},
		text: n.Name + " waits for " + what + ", which does not answer",
		why:  "A thread of its server sleeps in the kernel until the volume answers. No signal can end that sleep.",
		do: []string{
			"On the host of " + n.Name + ", look at " + where + ": dmesg for a failed device or network storage, " +
				"and whether a snapshot has frozen it.",
			"Do not restart the server: it cannot end while it waits. It goes on by itself when the volume answers.",
			"If that takes too long and the others keep quorum without it, power off the host: writes resume when it has left the group.",
		},
		evidence: []model.Evidence{
			rule.Reported(n, "in uninterruptible sleep",
				"a thread, for at least "+phrase.Span(w.For)+", on "+cmp.Or(w.File, "a file that is not known")),
		},
	}
}

func programWait(n *model.Node, w model.HostWait) *cause {
	what := "a program that it has started"
	if n.Setting("wsrep_notify_cmd") != "" { // a Synced server starts no other
		what = "its wsrep_notify_cmd"
	}
	return &cause{
		id: model.CauseHook, nodes: []string{n.ID},
		text: fmt.Sprintf("%s waits for %s, process %d", n.Name, what, w.Process),
		why:  "The server runs wsrep_notify_cmd when the membership or its own state changes, and applies nothing until that has ended.",
		do: []string{
			fmt.Sprintf("On the host of %s, see with ps what process %d and its children wait for. ", n.Name, w.Process) +
				"If you end them, the server goes on.",
			"Have the script give up after a few seconds, or do its work in the background.",
		},
		evidence: []model.Evidence{
			rule.Reported(n, "child process", fmt.Sprintf("%d (%s), for %s", w.Process, w.Program, phrase.Span(w.For))),
		},
	}
}

// waitsOnHost blames a stop on what a node waits for.
func waitsOnHost(v *rule.View, _ *stop) *cause {
	var found *cause
	for _, n := range v.Select(threads.StandsStill) {
		switch c := hostWait(n); {
		case c == nil:
		case found == nil:
			found = c
		default:
			found.nodes, found.evidence = append(found.nodes, n.ID), append(found.evidence, rule.Fact("", "also seen", c.text))
		}
	}
	return found
}

// hostWaits finds such a wait before it stops all writes, and on a node that no longer answers.
func hostWaits(v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		c := hostWait(n)
		if c == nil {
			continue
		}
		f := model.Finding{About: n.ID, Nodes: c.nodes, Cause: c.id, Title: c.text, Why: c.why, Do: c.do, Evidence: c.evidence}
		if n.Hangs() { // its clients hang too, and soon flow control pauses all others
			f.Level, f.Title = model.LevelCritical, f.Title+"; the server hangs"
		}
		out = append(out, f)
	}
	return out
}
