package innodb

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// maxSeen bounds the folded deadlocks of one server.
const maxSeen = 12

// burstSpan is how long a burst takes in further deadlocks, which bounds their number.
const burstSpan = 5 * time.Second

// CountDeadlocks notes a reading of the server's counter. counts, which may be nil, is the last span of its other
// counters: in a calm this one is not read for hours, and only they tell when it grew.
// Neither Count nor Describe changes the slices that d shares with earlier readings.
func CountDeadlocks(d *model.Deadlocks, total model.Num, counts *model.Counts, now time.Time) {
	before, burst := d.Total, model.DeadlockBurst{From: d.Counted, To: now}
	d.Total, d.Counted = total, now
	d.Bursts = slices.DeleteFunc(slices.Clone(d.Bursts), func(b model.DeadlockBurst) bool { return now.Sub(b.To) > model.DeadlockWindow })
	if total == before {
		return
	}
	d.Unread = total.V > 0
	grown := total.V - before.V
	if !before.Known || !total.Known || grown < 0 { // the server is new to us, or has restarted
		d.Missed, d.Unreadable = 0, false
		return
	}
	d.Missed += grown // until Describe has one of them
	burst.Count = grown
	if now.Sub(burst.From) > model.DeadlockWindow {
		if counts == nil || counts.Span > model.DeadlockWindow {
			return
		}
		burst.From, burst.Count = counts.At.Add(-counts.Span), min(grown, counts.Of[model.CountDeadlocks])
	}
	addBurst(d, burst)
}

func addBurst(d *model.Deadlocks, b model.DeadlockBurst) {
	switch last := len(d.Bursts) - 1; {
	case b.Count == 0:
	case last >= 0 && b.To.Sub(d.Bursts[last].From) <= burstSpan:
		d.Bursts[last].To, d.Bursts[last].Count = b.To, d.Bursts[last].Count+b.Count
	default:
		d.Bursts = append(d.Bursts, b)
	}
}

// DescribeDeadlock folds the latest deadlock of a status text into d, unless it is there already. It follows Count.
func DescribeDeadlock(d *model.Deadlocks, status string, now time.Time) {
	counted := d.Unread || !d.Partial
	if !counted && strings.Contains(status, nextHead) && !strings.Contains(status, sectionHead) {
		d.Uncounted, d.Unreadable = 0, false // none since the server started
		return
	}
	latest, ok := ParseDeadlock(status, now)
	d.Unread, d.Unreadable = false, !ok
	if !ok || (len(d.Seen) > 0 && d.Seen[0].ID == latest.ID) {
		return
	}
	if counted {
		d.Missed = max(d.Missed-1, 0)
	} else {
		d.Uncounted++
	}
	inBurst := counted && len(d.Bursts) > 0 // at first, the counter has nothing to compare with
	if !inBurst && d.Counted.Sub(latest.At) <= model.DeadlockWindow {
		addBurst(d, model.DeadlockBurst{From: latest.At, To: latest.At, Count: 1})
	}
	seen, key := []model.Deadlock{latest}, latest.Key()
	for _, old := range d.Seen {
		if old.Key() != key {
			seen = append(seen, old)
			continue
		}
		seen[0].Times += old.Times
		if latest.At.Sub(old.At) <= model.DeadlockWindow {
			seen[0].Streak += old.Streak
		}
	}
	d.Seen = seen[:min(len(seen), maxSeen)]
}
