// Package overload groups the threads of an overload. A finding and its kill both ask here, and so mean the same ones.
package overload

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model/sqltext"
)

// These match the normal form of a SELECT, and of one that locks its rows.
var (
	Selects = regexp.MustCompile(`^[( ]*(select|with) `)
	Locks   = regexp.MustCompile(` for (update|share)\b| in share mode\b`)
)

// Table returns the first table of a SELECT that locks no rows. It is empty for any other normal form.
func Table(form string) string {
	if !Selects.MatchString(form) || Locks.MatchString(form) {
		return ""
	}
	if tables := sqltext.Tables(form); len(tables) > 0 {
		return tables[0].Name
	}
	return ""
}

// IsSpread reports whether the commonest statement has so few of the copies on its table that killing it alone would
// not help.
func IsSpread(commonest, onTable int) bool { return onTable-commonest > max(onTable/3, 2) }

// LeakingHost returns the host with the most unused connections, or "" if there are none. If others leak as well, the
// verdict names the next one afterwards.
func LeakingHost(unused map[string]int) string {
	mostFirst := func(a, b string) int { return cmp.Or(unused[b]-unused[a], cmp.Compare(a, b)) }
	return cmp.Or(slices.SortedFunc(maps.Keys(unused), mostFirst)...)
}

// ManyRows is how many a transaction must lock to count as a job. A checkout locks one, or a few.
const ManyRows = 10

// Young is the age under which copies are taken to recur: once they are killed, new ones take their place.
const Young = 30 * time.Second
