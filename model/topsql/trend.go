package topsql

import (
	"cmp"
	"math"
	"time"

	"github.com/galeratop/galeratop/model"
)

// trend compares the window with the time before it.
func (t *Top) trend(r *Row, d *topDigest, slot int64) {
	d.forget(slot)
	from := t.started
	for i := range d.uses {
		if chain := d.uses[i].node.chain; chain.After(from) {
			from = chain
		}
	}
	slots := min(int64(topPast-topWindow), slot-slotOf(from)-topWindow)
	if slots < trendSlots {
		return
	}
	var work, window float32
	for age := range int64(topPast) {
		v := d.past[(slot-age)%topPast]
		switch {
		case age < topWindow:
			window += v
		case age < topWindow+slots:
			work += v
		}
	}
	before := float64(work) / (float64(slots) * topSlot.Seconds())
	now := float64(window) / Window.Seconds()
	r.Before = model.R(before)
	if max(before, now) < trendLeast {
		return
	}
	if k := min(float64(r.All.sampled), t.samplesOf(now, time.Duration(slots)*topSlot)); k > 0 {
		// Ignore changes within sampling noise.
		if expected := before / now * k; math.Abs(k-expected) < 2*math.Sqrt(max(k, expected)+1) {
			return
		}
	}
	switch {
	case now > before*trendRatio:
		r.Trend = Rising
	case now < before/trendRatio:
		r.Trend = Falling
	}
}

// age returns how long a digest has been known, which on no server is longer than it has run.
func (t *Top) age(d *topDigest) time.Duration {
	oldest := time.Second
	for _, u := range d.uses {
		age := cmp.Or(u.age, t.now.Sub(d.first))
		if up := u.node.uptime; up.Known {
			age = min(age, time.Duration(up.V)*time.Second)
		}
		oldest = max(oldest, age)
	}
	return oldest
}

// newcomer returns a digest's age if it is new, else 0. It uses the servers' first-seen time, or else ours after the
// first minute.
func (t *Top) newcomer(d *topDigest) time.Duration {
	age := t.now.Sub(d.first)
	if d.first.Sub(t.started) < time.Minute {
		age = newFor
	}
	for _, u := range d.uses {
		if u.node.source != FromDigests || u.age == 0 {
			continue
		}
		// Everything is new on a server that has just started.
		if u.age >= newFor || 2*u.age > u.node.oldest {
			return 0
		}
		age = u.age
	}
	if age >= newFor {
		return 0
	}
	return max(age, time.Second)
}
