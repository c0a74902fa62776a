package schema

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

var partitionChecks = []scan{{
	Kind: check.Kind{
		ID: "partitions-end", Name: "Partitions by date that end soon", Level: model.LevelWarning,
		Why: "Rows beyond the last bound are rejected, or all end up in one partition, which takes a long rebuild to split.",
	},
	Find: perTable(partitionsEnd),
}}

// partitionWarning is how long before the last bound the check fires.
const partitionWarning = 14 * 24 * time.Hour

// archived is how long after its last bound a table is assumed to be an archive: failing inserts would have been
// noticed.
const archived = 60 * 24 * time.Hour

func partitionsEnd(s *indexedScope, t *Table) []fault {
	n := len(t.Partitions)
	if n == 0 || !strings.HasPrefix(t.Partitions[0].Method, "RANGE") {
		return nil
	}
	last, open := &t.Partitions[n-1], false
	if strings.HasPrefix(last.Bound, "MAXVALUE") {
		if open = true; n == 1 {
			return nil
		}
		last = &t.Partitions[n-2]
	}
	end, known := last.day()
	if !known || end.Sub(s.Now) > partitionWarning {
		return nil
	}
	when := "on " + end.Format(time.DateOnly)
	f := fault{
		Object: t.Name, Title: fmt.Sprintf("The last partition of %s ends %s: later rows will be rejected", s.qualified(t.Name), when),
		Evidence: []model.Evidence{check.Fact(s.Node, last.Name, last.Expression+" < "+last.Bound)},
		Do:       []string{"Add partitions for the next months, and a job that keeps adding them."},
	}
	switch {
	case open:
		ends := "ends"
		if !end.After(s.Now) {
			ends = "ended"
		}
		f.Level = model.LevelNotice
		f.Title = fmt.Sprintf("The last dated partition of %s %s %s: later rows all go to %s", s.qualified(t.Name), ends, when, t.Partitions[n-1].Name)
		f.Do = []string{"Split " + t.Partitions[n-1].Name + " with REORGANIZE PARTITION while it is small."}
	case !end.After(s.Now):
		f.Level = model.LevelCritical
		f.Title = fmt.Sprintf("The last partition of %s ended %s ago: newer rows are rejected", s.qualified(t.Name), humanize.Roughly(s.Now.Sub(end)))
		if s.Now.Sub(end) > archived {
			f.Level = model.LevelNotice
			f.Do = []string{"If nothing is written to it any more, nothing is wrong. Otherwise add partitions, and a job that keeps adding them."}
		}
	}
	return []fault{f}
}

// yearZero is TO_DAYS('1970-01-01').
const yearZero = 719528

// day returns the partition's exclusive upper bound, if that is a date.
func (p *Partition) day() (time.Time, bool) {
	expression := strings.ToLower(p.Expression)
	bound := strings.Trim(p.Bound, "'")
	number, err := strconv.ParseInt(bound, 10, 64)
	switch {
	case err != nil:
		day, err := time.Parse(time.DateOnly, bound[:min(len(bound), len(time.DateOnly))])
		return day, err == nil
	case strings.HasPrefix(expression, "to_days("):
		return time.Unix((number-yearZero)*24*3600, 0).UTC(), true
	case strings.HasPrefix(expression, "unix_timestamp("):
		return time.Unix(number, 0).UTC(), true
	case strings.HasPrefix(expression, "year("):
		return time.Date(int(number), 1, 1, 0, 0, 0, 0, time.UTC), true
	}
	return time.Time{}, false
}
