package writeset

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"
)

// A node logs the seqno of a replicated transaction as its Xid. The Xid of a write with wsrep_on=0 is a query id, and
// nothing in its events tells the two apart. But seqnos rise through a log, closely, and agree with the gcache.

// cached is what the gcache has shown, which is certain.
type cached struct {
	seqnos    Ranges
	latest    time.Time
	lastWrite int64            // a seqno
	origins   map[string]Range // of their rows
	issued    map[Issue]bool
}

func (c *cached) add(t *Transaction) {
	if c.issued == nil {
		c.issued, c.origins = map[Issue]bool{}, map[string]Range{}
	}
	c.seqnos.Add(t.Seqno)
	if t.Origin != "" && len(t.Changes) > 0 {
		span := c.origins[t.Origin]
		c.origins[t.Origin] = Range{min(cmp.Or(span.First, t.Seqno), t.Seqno), max(span.Last, t.Seqno)}
	}
	if t.Writes() {
		c.lastWrite = max(c.lastWrite, t.Seqno)
	}
	if t.At.After(c.latest) {
		c.latest = t.At
	}
	if t.Issue != (Issue{}) {
		c.issued[t.Issue] = true
	}
}

func (c *cached) endsBefore(seqno int64) bool {
	return len(c.seqnos) > 0 && c.seqnos.Span().Last < seqno
}

// refutes reports whether a group began too late for its Xid to be a seqno.
func (c *cached) refutes(g *group) bool {
	const clockSkew = time.Minute
	late := time.Unix(g.started, 0).Sub(c.latest) > clockSkew
	return late && g.xid <= c.lastWrite
}

// ceiling returns a number above all seqnos of the groups. A running server's log goes on where its gcache ended.
func (c *cached) ceiling(last int64, groups []*group) int64 {
	const closely = 4
	end := c.seqnos.Span().Last
	goesOn := func(g *group) bool { return g.xid > end && (g.foreign || g.xid <= end+closely) }
	if unbounded := end == 0 || last > end; unbounded || slices.ContainsFunc(groups, goesOn) {
		return math.MaxInt64
	}
	return end + 1
}

// replicated returns the indexes of the groups whose Xids are seqnos. last is the seqno before them, or 0.
func (c *cached) replicated(groups []*group, last int64) []int {
	const muchCloser = 16
	xids := make([]int64, len(groups))
	for i, g := range groups {
		if !g.refuted && !c.refutes(g) {
			xids[i] = g.xid
		}
	}
	ceiling := c.ceiling(last, groups)
	chain := longestRise(xids, last, ceiling)
	// Query ids start anew with the server, so many low ones can outnumber the seqnos around them.
	step := widestStep(xids, chain, ceiling)
	above := longestRise(xids, step.First, ceiling)
	if len(above) == 0 || xids[above[0]] >= step.Last {
		return chain
	}
	if other := widestStep(xids, above, ceiling); other.Last-other.First < (step.Last-step.First)/muchCloser {
		return above
	}
	return chain
}

// longestRise returns the indexes of the longest rising sequence between two bounds, with the lowest values.
func longestRise(xids []int64, floor, ceiling int64) []int {
	var ends []int // by length
	before := make([]int, len(xids))
	for i, xid := range xids {
		if xid <= floor || xid >= ceiling {
			continue
		}
		length := sort.Search(len(ends), func(n int) bool { return xids[ends[n]] >= xid })
		if length > 0 {
			before[i] = ends[length-1]
		}
		if length == len(ends) {
			ends = append(ends, i)
		}
		ends[length] = i
	}
	for n := len(ends) - 1; n > 0; n-- {
		ends[n-1] = before[ends[n]]
	}
	return ends
}

func widestStep(xids []int64, chain []int, ceiling int64) (widest Range) {
	for n, i := range chain {
		next := ceiling
		if n+1 < len(chain) {
			next = xids[chain[n+1]]
		}
		if next < math.MaxInt64 && next-xids[i] > widest.Last-widest.First {
			widest = Range{xids[i], next}
		}
	}
	return widest
}
