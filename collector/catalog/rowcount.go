package catalog

import (
	"slices"
	"strings"
)

// This file compares tables that cannot be read without blocking their writers, by the number of their rows.

// CountsExactly reports whether information_schema.TABLES has the exact number of rows for an engine. Reading it there
// takes no table lock and waits for none, unlike COUNT(*).
func CountsExactly(engine string) bool {
	return slices.Contains([]string{"myisam", "aria", "memory", "archive"}, strings.ToLower(engine))
}

// RowCounts is the counts of one table on one server, in the order in which they were read.
type RowCounts []int64

// Last returns the newest count.
func (s RowCounts) Last() int64 { return s[len(s)-1] }

// RowCountsApart reports whether one server always had fewer rows than another ever had. If the servers have applied
// each other's writes between the first reading and the last, that is no write in flight, even while the table keeps
// growing.
func RowCountsApart(servers []RowCounts) bool {
	servers = slices.DeleteFunc(slices.Clone(servers), func(s RowCounts) bool { return len(s) == 0 })
	return slices.ContainsFunc(servers, func(low RowCounts) bool {
		return slices.ContainsFunc(servers, func(high RowCounts) bool { return slices.Max(low) < slices.Min(high) })
	})
}
