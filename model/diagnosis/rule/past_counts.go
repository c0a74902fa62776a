package rule

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// A span is remembered for countsKept after its end. At a slow refresh that would be too few, so spansKept always stay.
const (
	countsKept = 10 * time.Second
	spansKept  = 3
)

// Counted is a node's recent counts and tallies, the oldest first.
type Counted struct {
	Counts  []*model.Counts
	Tallies []*model.Tallies
	// Written is when each table that is not InnoDB was last seen written, in the last ten minutes.
	Written map[string]time.Time
	// OtherWork is when its high cost for each SELECT was last found to come from statements that peers lack.
	OtherWork time.Time
}

func (c *Counted) update(s *model.Sample) {
	// A new connection starts over, and a reading that failed ends what the earlier ones showed.
	if next := s.Counts; next == nil || next.Span == 0 {
		c.Counts = nil
	} else if !slices.Contains(c.Counts, next) {
		c.Counts = append(c.Counts, next)
	}
	if next := s.Slow.Tallies; next == nil || next.Span == 0 {
		c.Tallies = nil
	} else if !slices.Contains(c.Tallies, next) {
		c.Tallies = append(c.Tallies, next)
		c.noteWritten(next)
	}
	for len(c.Counts) > spansKept && s.At.Sub(c.Counts[0].At) >= countsKept {
		c.Counts = slices.Delete(c.Counts, 0, 1)
	}
	for len(c.Tallies) > spansKept && s.At.Sub(c.Tallies[0].At) >= countsKept {
		c.Tallies = slices.Delete(c.Tallies, 0, 1)
	}
	maps.DeleteFunc(c.Written, func(_ string, at time.Time) bool { return s.At.Sub(at) > FlapSpan })
}

var writingVerbs = []string{"insert", "insert_select", "replace", "replace_select", "update", "delete", "load"}

// noteWritten leaves out a table if failed statements may explain its write locks, since those take one too.
func (c *Counted) noteWritten(t *model.Tallies) {
	var failed int64
	for _, row := range t.Rows {
		if row.Kind == model.TallyVerb && slices.Contains(writingVerbs, row.Name) {
			failed += row.Failed
		}
	}
	for _, row := range t.Rows {
		if row.Kind != model.TallyTable || row.Count <= 2*failed { // the two are not read at the same instant
			continue
		}
		if c.Written == nil {
			c.Written = make(map[string]time.Time)
		}
		c.Written[row.Name] = t.At
	}
}
