package bottleneck

import (
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/threads"
)

var received = &figure{"received a second", func(t *trail) model.Real {
	return mean(t.looks, func(l look) model.Real { return l.bytes })
}, size}

// largeWrites finds a batch job. Some node is always the slowest to apply it, and is not to blame for that.
func largeWrites(c *comparison) *rule.Bottleneck {
	const manyRows, rowsEach = 5000, 20 // per second; on average, among the small write-sets of other clients
	const manyBytes, bytesEach = 1 << 20, 32 << 10
	sets := mean(c.own.looks, func(l look) model.Real { return l.writeSets }).V
	rows, bytes := c.value(rowsChanged), c.value(received)
	large := rows >= max(manyRows, rowsEach*sets) || bytes >= max(manyBytes, bytesEach*sets)
	if !large || sets == 0 || !c.likeTheOthers() {
		return nil
	}
	b := c.blameWriter("large write-sets, " + number(rows) + " rows and " + size(bytes) + " a second")
	b.Why = "Each node applies a write-set with one thread, and all later commits wait for it."
	return b
}

// surge finds writes that have grown, against all the time since the node's start.
func surge(c *comparison) *rule.Bottleneck {
	const much = 100 << 10
	status := c.own.Status()
	usual := float64(status.ReceivedBytes.V) / float64(max(status.Uptime.V, 1))
	established := time.Duration(status.Uptime.V)*time.Second > model.TroubleSpan
	if !established || c.value(received) < max(much, clearly*usual) || len(c.alsoLagging()) == 0 {
		return nil
	}
	b := c.blameWriter(size(c.value(received)) + " of writes a second, against " + size(usual) + " on average")
	b.Why = "Several nodes cannot apply that much."
	return b
}

// recentChange is for the moments between two schema changes, in which no thread shows why the queues have filled.
func recentChange(c *comparison) *rule.Bottleneck {
	all := c.Past.Holdups.Stalls
	if c.kind != ofAppliers || len(all) == 0 {
		return nil
	}
	last := &all[len(all)-1]
	source := c.Node(last.Work.Node)
	if source == nil || c.At.Sub(last.To) > latest || !threads.DefinesTables(last.Work.Thread.Query) {
		return nil
	}
	changes := "schema changes from " + source.Name
	return &rule.Bottleneck{
		Says: "may wait for " + changes, Subject: changes + " may hold up the appliers", Alike: true, Shared: true,
		Why: "A schema change has just stalled the writers. No node applies anything else while one runs.",
		Do:  []string{"Pause the job that sends them, or run it at a quiet hour."},
		Evidence: []model.Evidence{
			rule.Reported(source, "the last schema change", rule.DraftThread(&last.Work.Thread)),
		},
		Rivals: []model.Rival{{Cause: c.own.Name + " is slow by itself", Check: "the pauses go on without them"}},
	}
}

// likeTheOthers reports whether nothing hints at a fault of this node's own.
func (c *comparison) likeTheOthers() bool {
	unhindered := c.hasCPU() && !c.boundByCommits()
	return c.kind == ofAppliers && (len(c.alsoLagging()) > 0 || unhindered)
}

func (c *comparison) blameWriter(what string) *rule.Bottleneck {
	return &rule.Bottleneck{
		Says: "gets " + what, Subject: what + ", come from " + rule.MainWriter(c.View).Who, Alike: true, Shared: true,
		Do: []string{
			"Pause the job behind these writes, or have it commit a few hundred rows at a time, with pauses.",
			"Do not desync a node: the next one would pause the writers instead.",
		},
	}
}
