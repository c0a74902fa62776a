package topsql

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/sqltext"
)

// merge adds what another entry has counted; with sign -1 it takes that away.
func (u *topUse) merge(o *topUse, slot, sign int64) {
	u.ring.forget(slot)
	o.ring.forget(slot)
	for i := range u.ring.cells {
		u.ring.cells[i].add(&o.ring.cells[i], sign)
	}
	u.since.add(&o.since, sign)
}

// merge does the same for the trend.
func (d *topDigest) merge(o *topDigest, slot, sign int64) {
	d.forget(slot)
	o.forget(slot)
	for i := range d.past {
		d.past[i] = max(0, d.past[i]+float32(sign)*o.past[i])
	}
	if o.first.Before(d.first) {
		d.first = o.first
	}
}

// moveTo gives a running statement another digest, with what was counted while only its start was known.
func (r *runningStatement) moveTo(to *topUse, slot int64) {
	if part := r.truncated; part != nil && to != r.use {
		r.use.merge(part, slot, -1)
		r.use.digest.merge(part.digest, slot, -1)
		r.use.owed = max(0, r.use.owed-part.owed)
		to.merge(part, slot, 1)
		to.digest.merge(part.digest, slot, 1)
		to.owed += part.owed
	}
	r.use, r.truncated = to, nil
}

// mergeTruncated adds the statements that ended while only their start was known to the full statement with that start.
func (t *Top) mergeTruncated() {
	gone := make(map[*topDigest]bool)
	for _, d := range t.digests {
		if d.full || d.seen.Equal(t.now) {
			continue
		}
		if full := t.onlyOneLike(d.example); full != nil {
			t.absorb(full, d)
			gone[d] = true
		}
	}
	t.remove(gone)
}

// onlyOneLike returns the full statement that begins as a truncated one does, unless there are several.
func (t *Top) onlyOneLike(truncated string) (found *topDigest) {
	start := sqltext.Normalise(strings.TrimSuffix(truncated, "…")) // with the ellipsis, its last clause would be left out
	start = start[:strings.LastIndexByte(start, ' ')+1]            // possibly half a word
	if len(start) < minPrefix {
		return nil
	}
	for text, d := range t.digests {
		if !d.full || !strings.HasPrefix(text, start) {
			continue
		}
		if found != nil {
			return nil
		}
		found = d
	}
	return found
}

// mergeStarts makes one row of a very long statement, which the lists of a storm cut at different lengths.
func (t *Top) mergeStarts() {
	var whole []*topDigest
	for text, d := range t.digests {
		if !sqltext.IsCut(text) {
			whole = append(whole, d)
		}
	}
	isLong := func(d *topDigest) bool { return len(d.text) >= sqltext.DigestLimit/2 }
	if !slices.ContainsFunc(whole, isLong) {
		return
	}
	gone := make(map[*topDigest]bool)
	for text, d := range t.digests {
		start, cut := strings.CutSuffix(text, sqltext.CutMark)
		if !cut || len(start) < minPrefix || slices.ContainsFunc(d.uses, func(u *topUse) bool { return u.counted }) {
			continue
		}
		alike := slices.DeleteFunc(slices.Clone(whole), func(o *topDigest) bool { return !strings.HasPrefix(o.text, start) })
		if len(alike) == 1 && isLong(alike[0]) {
			t.absorb(alike[0], d)
			t.cut[text], gone[d] = alike[0], true
		}
	}
	t.remove(gone)
}

func (t *Top) absorb(full, part *topDigest) {
	for _, u := range part.uses {
		t.use(full, u.node).merge(u, t.slot(), 1)
	}
	full.merge(part, t.slot(), 1)
}
