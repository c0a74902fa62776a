package splitbrain

import "slices"

// A joiner receives whatever its donor held, including rows that no other member has. The joiner's log shows neither
// the views before an SST nor the view that an IST starts in. The donor's log does.

// withDonorSegments returns the logs with those gaps filled from one another.
func withDonorSegments(logs []nodeLog) []nodeLog {
	for more := true; more; { // a donor may have been a joiner earlier
		more = false
		next := make([]nodeLog, len(logs))
		for i, t := range logs {
			next[i] = t
			if held, lent := t.log.fillGaps(logs); lent {
				l := *t.log
				l.segments, next[i].log, more = held, &l, true
			}
		}
		logs = next
	}
	return logs
}

// fillGaps returns the log's segments completed from other logs, and whether any were added.
func (l *Log) fillGaps(logs []nodeLog) (held []segment, lent bool) {
	if len(l.segments) > 0 && !l.Copied.IsZero() {
		held = l.beforeSST(logs)
		lent = held != nil
	}
	for i, x := range l.segments {
		if x.view == nil && i+1 < len(l.segments) && l.segments[i+1].view != nil {
			if part := istSegments(logs, l, l.segments[i+1].view, x); part != nil {
				held, lent = append(held, part...), true
				continue
			}
		}
		held = append(held, x)
	}
	return held, lent
}

// beforeSST returns the SST donor's segments that precede the joiner's first view.
func (l *Log) beforeSST(logs []nodeLog) []segment {
	first := l.segments[0]
	for _, t := range logs {
		if t.log == l || !t.served(l.sst()) || first.view == nil {
			continue
		}
		for _, held := range t.log.versions() {
			if at := indexOf(held, first.view); at > 0 {
				return between(held[:at], 0, first.from-1)
			}
		}
	}
	return nil
}

// istSegments returns the donor's segments for an IST gap that ends at the view next, or another member's if the
// donor's log does not go back that far. It returns nil if no log covers the gap.
func istSegments(logs []nodeLog, to *Log, next *View, gap segment) []segment {
	var lent []segment
	for _, t := range logs {
		if t.log == to {
			continue
		}
		for _, held := range t.log.versions() {
			at := indexOf(held, next)
			if at <= 0 {
				continue
			}
			out := between(held[:at], gap.from, gap.to)
			known := fullyTraced(out, gap.from)
			if t.served(gap.ist) {
				if !known {
					return nil // wait until the donor's own gap is filled
				}
				return out
			}
			if known && lent == nil {
				lent = out
			}
		}
	}
	return lent
}

// versions returns the segments of every data set that the node has held, newest first.
func (l *Log) versions() [][]segment {
	out := append(slices.Clone(l.earlier), l.segments)
	slices.Reverse(out)
	return out
}

func indexOf(held []segment, v *View) int {
	return slices.IndexFunc(held, func(x segment) bool { return x.view != nil && x.view.same(v) })
}

// between clips segments to a range of seqnos.
func between(held []segment, from, to int64) []segment {
	var out []segment
	for _, x := range held {
		if x.from, x.to = max(x.from, from), min(x.to, to); x.from <= x.to {
			out = append(out, x)
		}
	}
	return out
}

// fullyTraced reports whether the segments start at from and all have a known view. A node that itself received part of
// them by IST may have had different data before.
func fullyTraced(held []segment, from int64) bool {
	return len(held) > 0 && held[0].from == from && !slices.ContainsFunc(held, func(x segment) bool { return x.view == nil })
}
