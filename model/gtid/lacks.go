package gtid

import "slices"

// Lacks reports whether done, one position or several joined by commas, is missing part of written. Domains and servers
// absent from done are ignored, since nothing can be concluded about them.
func Lacks(done, written string) bool {
	if ids := Parse(written); len(ids) > 0 {
		have := make(map[uint32]uint64)
		for _, id := range Parse(done) {
			have[id.Domain] = max(have[id.Domain], id.Number)
		}
		return slices.ContainsFunc(ids, func(id ID) bool { return have[id.Domain] > 0 && have[id.Domain] < id.Number })
	}
	have, _ := ParseSet(done)
	all, _ := ParseSet(written)
	for of, spans := range all {
		if len(have[of]) > 0 && len(Set{of: spans}.Without(have)) > 0 {
			return true
		}
	}
	return false
}

// Covers reports whether the position or set have includes all of wanted.
func Covers(have, wanted string) bool {
	if ids := Parse(wanted); len(ids) > 0 {
		at := Parse(have)
		return !slices.ContainsFunc(ids, func(id ID) bool {
			last, known := at.In(id.Domain)
			return !known || last.Number < id.Number
		})
	}
	all, whole := ParseSet(wanted)
	got, _ := ParseSet(have)
	return whole && len(all) > 0 && len(all.Without(got)) == 0
}

// Count returns the number of transactions between two MariaDB positions; ok is false if they share no domain.
func Count(done, written string) (missing int64, ok bool) {
	have := Parse(done)
	for _, id := range Parse(written) {
		if at, known := have.In(id.Domain); known {
			missing, ok = missing+max(0, int64(id.Number-at.Number)), true //nolint:gosec // a difference below 0 is none
		}
	}
	return missing, ok
}
