package bottleneck

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// A candidate is a cause with its test, which returns nil unless the evidence supports it.
type candidate struct {
	cause   model.Cause
	test    func(*comparison) *rule.Bottleneck
	figures []*figure // the evidence
}

// Of candidates with equally strong evidence, the first wins. A cause stands before those that it brings about:
// a missing index makes statements heavy,
// these empty the buffer pool, its misses keep the disk busy, and on a busy disk any number of appliers is too few.
var candidates = []candidate{
	{model.CauseSwap, swapping, []*figure{swapped, majorFaults, poolSize}},
	{model.CauseIndex, missingIndex, []*figure{rowsRead, rowsScanned, rowsChanged}},
	{model.CauseKeyless, keyless, []*figure{rowsRead, rowsChanged}},
	{model.CauseLarge, largeWrites, []*figure{received, rowsChanged}},
	{model.CauseSteal, stolenCPU, []*figure{steal, cpu}},
	{model.CauseNeighbour, neighbour, []*figure{cpu, serverCPU, cores, throttled}},
	{model.CauseStatementIO, statementIO, []*figure{serverIO, diskIO, diskLimit, diskBusy, diskLatency, misses}},
	{model.CauseStatements, localStatements, []*figure{working, rowsRead, misses, serverCPU, cores, answer}},
	{model.CauseCores, fewCores, []*figure{cores, serverCPU, throttled}},
	{model.CauseColdPool, coldPool, []*figure{misses, pendingReads, poolFree, poolSize, diskBusy}},
	{model.CauseSmallPool, smallPool, []*figure{misses, pendingReads, poolFree, poolSize, diskBusy}},
	{model.CauseRedo, smallRedoLog, []*figure{checkpoint, redoWritten, diskBusy}},
	{model.CauseCommitWait, commitWait, []*figure{fsyncs, diskBusy}},
	{model.CauseNetwork, slowNetwork, []*figure{answer}},
	{model.CauseDurability, durability, []*figure{fsyncs, diskLatency, diskBusy}},
	{model.CauseDisk, slowDisk, []*figure{diskLatency, diskBusy, diskLimit, fsyncs, pendingReads, checkpoint, answer}},
	{model.CauseAppliers, fewAppliers, []*figure{cpu, diskBusy, fsyncs, answer}},
	{model.CauseSurge, surge, []*figure{received, rowsChanged}},
	{model.CauseSchemaChange, recentChange, overview},
}

// overview is the evidence when no test passes.
var overview = []*figure{answer, working, rowsRead, misses, pendingReads, fsyncs, checkpoint, cpu, serverCPU, diskBusy, diskLatency}

// leastReadings is how many readings of the usage a verdict needs.
const leastReadings = 2

func (c *comparison) judge() rule.Bottleneck {
	if len(c.own.usage) < leastReadings || c.oneWriteSet() {
		return c.undecided()
	}
	if h := c.own.Host; h != nil && h.Error == "" && len(c.own.host) < leastReadings {
		c.incomplete = true
	}
	var best *rule.Bottleneck
	var strongest int
	for _, candidate := range candidates {
		b := candidate.test(c)
		if b == nil {
			continue
		}
		b.Cause = cmp.Or(b.Cause, candidate.cause)
		if strength := proofStrength(b.Cause, b.Rivals, b.Alike); best == nil || strength > strongest {
			b.Evidence = append(b.Evidence, c.evidence(candidate.figures...)...)
			best, strongest = b, strength
		}
	}
	if best == nil {
		best = new(c.undecided())
	}
	best.Shared = best.Shared || len(c.alsoLagging()) > 0
	return *best
}

// also returns the other members of whose appliers something holds.
func (c *comparison) also(holds func(*comparison) bool) (nodes []*model.Node) {
	for _, other := range c.others {
		if c.kind == ofAppliers && holds(&comparison{View: c.View, own: other, peers: c.peers}) {
			nodes = append(nodes, other.Node)
		}
	}
	return nodes
}

// alsoLagging disregards the bursts with which writers overrun all nodes after each pause.
func (c *comparison) alsoLagging() []*model.Node {
	share := func(t *trail) float64 { return mean(t.looks, func(l look) model.Real { return count(l.lags) }).V }
	return c.also(func(o *comparison) bool { return share(o.own) > 0.6*share(c.own) })
}

// oneWriteSet reports whether the node changes many rows and commits none. A huge write-set strains every resource, and none of
// them is to blame.
func (c *comparison) oneWriteSet() bool {
	const many = 100
	f := c.flow()
	return f != nil && slices.ContainsFunc(c.own.usage, func(u *model.Usage) bool {
		return u.RowsChanged.V >= many && c.own.Sample.At.Sub(u.At)+u.Span <= f.Trend.Frozen
	})
}

// flow returns the node's part in flow control, or nil if that is not the question.
func (c *comparison) flow() *model.FlowNode {
	if c.kind != ofAppliers {
		return nil
	}
	return groupstall.Flow(c.View, c.own.Node)
}

// undecided says what would decide.
func (c *comparison) undecided() rule.Bottleneck {
	name := c.own.Name
	b := rule.Bottleneck{
		Cause: model.CauseUndecided, Says: "its metrics do not show why",
		Why:      "Its buffer pool, redo log, statements, CPU and disk were compared with its peers, and none of them explains it.",
		Do:       []string{"Profile the server on " + name + " while it is slow, for instance with perf top."},
		Evidence: append(c.evidence(overview...), c.commitEvidence()),
	}
	if c.hasHost() {
		return b
	}
	b.Says, b.Why = "SQL alone cannot tell why", "What the server reports does not decide between its CPU, its memory and its disk."
	first := "disk latency (iostat -x), CPU, memory and swap, other jobs such as a backup"
	if c.sluggish() {
		b.Why += " It is also slow to answer simple statements, which points to CPU or memory, unless it is far away."
		first = "CPU and its quota, other programs, steal and swap (top, vmstat)"
	}
	b.Do = []string{"Look at the host of " + name + ": " + first + "."}
	if c.own.Host == nil {
		b.Do = append(b.Do, "With --ssh HOST or host_command, galeratop reads these itself and decides.")
	} else {
		b.Do = append(b.Do, "Run galeratop doctor: the host's figures would decide, and they cannot be read.")
	}
	return b
}

func (c *comparison) commitEvidence() model.Evidence {
	return rule.Reported(c.own.Node, c.workers()+" in commit", humanize.Percent(c.own.inCommit(c.kind))+" of the time")
}
