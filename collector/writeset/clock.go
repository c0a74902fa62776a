package writeset

import (
	"slices"
	"time"
)

// clock dates transactions by their commits. Their events only have the times at which the statements began.
type clock struct {
	seqno    int64
	previous time.Time
	// offsets are the last differences between the events' times and the stamps, by origin. The largest is that of
	// the shortest statement. Only a few are kept, since a clock can be set back.
	offsets map[string][]time.Duration
}

// date moves At to the latest time that the commit is known not to precede. stamp is the monotonic clock of the origin
// when it sent the write-set, or 0.
func (c *clock) date(t *Transaction, stamp time.Duration) {
	const remembered = 4
	if t.At.IsZero() {
		return
	}
	if c.offsets == nil || t.Seqno < c.seqno {
		*c = clock{offsets: map[string][]time.Duration{}}
	}
	own := t.At
	if stamp > 0 {
		offsets := c.offsets[t.Origin]
		offsets = append(offsets[max(len(offsets)-remembered, 0):], time.Duration(t.At.UnixNano())-stamp)
		c.offsets[t.Origin] = offsets
		own = time.Unix(int64((stamp+slices.Max(offsets))/time.Second), 0)
	}
	// Seqnos are in the order of the commits. Only one step is taken, so that a wrong clock does not date all others.
	t.At = own
	if c.previous.After(own) {
		t.At = c.previous
	}
	c.seqno, c.previous = t.Seqno, own
}
