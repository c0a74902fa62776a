package bottleneck

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/stall"
)

func swapping(c *comparison) *rule.Bottleneck {
	const faults, bytes = 20, 16 << 20 // pages that merely lie in swap do no harm, and mapped files fault too
	if c.value(majorFaults) < faults || c.value(swapped) < bytes {
		return nil
	}
	return &rule.Bottleneck{
		Says: "swaps, " + number(c.value(majorFaults)) + " pages a second with " + size(c.value(swapped)) + " in swap",
		Why:  "The server waits for its own memory to come back from disk. A larger buffer pool or more appliers would make it worse.",
		Do: []string{
			"Free memory on the host of " + c.own.Name + ": stop other programs, or lower innodb_buffer_pool_size.",
			"Do not turn swap off before that: the kernel would kill the server.",
		},
	}
}

// A pool with so much room is still filling.
const roomInPool = 0.1

// waitsForReads reports whether a page is being read most of the time.
func (c *comparison) waitsForReads() bool { return c.value(pendingReads) >= 0.5 }

// waitsForPages reports whether the node reads far more pages than usual, and waits for them.
func (c *comparison) waitsForPages() bool {
	const some = 10                          // a second
	if stall.RollbackOn(c.own.Node) != nil { // it reads what it undoes, which no larger pool would spare it
		return false
	}
	return c.standsOut(misses, some) && c.waitsForReads() && !c.boundByCommits()
}

func coldPool(c *comparison) *rule.Bottleneck {
	if !c.waitsForPages() || c.value(poolFree) < roomInPool {
		return nil
	}
	for _, p := range c.peers {
		if held := poolSize.of(p).V * (1 - poolFree.of(p).V); c.value(poolSize) < held/2 { // filling it will not be enough
			return nil
		}
	}
	return &rule.Bottleneck{
		Says: "has a cold buffer pool, " + humanize.Percent(1-c.value(poolFree)) + " filled, " + c.against(misses, " misses a second"),
		Why:  "It reads from disk what the others have in memory. That ends by itself as the pool fills.",
		Do: []string{
			"Let it warm up, and send few clients to " + c.own.Name + " until then.",
			"Turn on innodb_buffer_pool_dump_at_shutdown and innodb_buffer_pool_load_at_startup, so that it starts warm the next time.",
		},
	}
}

func (c *comparison) smallerPool() bool {
	theirs, _ := c.onPeers(poolSize)
	return c.value(poolSize) < 0.9*theirs.V
}

func smallPool(c *comparison) *rule.Bottleneck {
	if !c.waitsForPages() || !poolFree.of(c.own).Known {
		return nil
	}
	b := &rule.Bottleneck{
		Says: "has too small a buffer pool for what it reads, " + c.against(misses, " misses a second"),
		Why:  "It reads from disk what the others have in memory. The busy disk is only the result.",
		Do:   []string{"Raise innodb_buffer_pool_size on " + c.own.Name + " as far as its memory allows, or send its readers elsewhere."},
	}
	if c.smallerPool() {
		b.Says = "has too small a buffer pool, " + c.against(poolSize, "") + ", " + number(c.value(misses)) + " misses a second"
	}
	return b
}
