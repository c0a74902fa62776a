package ddlimpact

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/ddl"
)

// Range is an estimate of a duration.
type Range struct {
	Low  time.Duration `json:"low_ns"`
	High time.Duration `json:"high_ns"`
}

func (r Range) String() string {
	const tenth = 100 * time.Millisecond
	span := func(d time.Duration) string {
		if d < 10*time.Second {
			return fmt.Sprintf("%.1fs", d.Seconds())
		}
		return humanize.Roughly(d)
	}
	high := span(max(r.High+tenth-1, tenth).Truncate(tenth))
	if r.Low < tenth {
		return "up to " + high
	}
	return span(r.Low.Truncate(tenth)) + " to " + high
}

func (r Range) plus(o Range) Range { return Range{r.Low + o.Low, r.High + o.High} }

func around(d time.Duration) Range { return Range{d * 2 / 5, d * 3} }

// overhead is the most that any change takes for its locks, files and dictionary.
const overhead = 200 * time.Millisecond

// rate is the cost of a step, in nanoseconds.
type rate struct{ row, byte float64 }

// The rates were measured on MariaDB 10.11, with a core to itself and tables of 70 and 1,200 bytes a row in memory.
var (
	scanning   = rate{130, 0.08}
	rebuilding = rate{500, 7}
	copying    = rate{1100, 12}
	sorting    = rate{900, 7} // by the bytes of the index
	tokenizing = rate{7000, 30}
	linking    = rate{150_000, 40} // into the graph of a VECTOR index, on 11.8 with 3 and 768 dimensions
	applying   = rate{5000, 8}     // by the bytes of the write-set
)

// rowByRow is how much longer COPY takes for an index than sorting does.
const rowByRow = 2

func (r rate) of(rows, bytes int64) time.Duration {
	const year = 365 * 24 * time.Hour // keeps a join's worst case from overflowing
	return time.Duration(min(r.row*float64(rows)+r.byte*float64(bytes), float64(year)))
}

// sortCost grows faster than the index: each doubling adds a pass to the merge sort.
func sortCost(rows, bytes int64) time.Duration {
	passes := math.Log2(max(float64(bytes)/(8<<20), 1))
	return time.Duration(float64(sorting.of(rows, bytes)) * (1 + passes/8))
}

// dropCost is a guess: file systems differ widely.
func dropCost(t *catalog.Table) time.Duration {
	return 10*time.Millisecond + rate{byte: 0.1}.of(0, t.DataBytes+t.IndexBytes)
}

// CopyTime estimates ALGORITHM=COPY for a table of which only the sizes are known.
func CopyTime(rows, dataBytes, indexBytes int64) Range {
	const entryBytes, mostIndexes = 30, 10
	return around(copying.of(rows, dataBytes) + rowByRow*sortCost(min(indexBytes/entryBytes, rows*mostIndexes), indexBytes))
}

// IndexTime estimates how long one node of usual speed takes to build an index.
func IndexTime(t *catalog.Table, x ddl.Index) Range {
	return around(indexCost(t, x)).plus(Range{High: overhead})
}

func indexCost(t *catalog.Table, x ddl.Index) time.Duration {
	if x.Kind == ddl.Vector {
		return linking.of(t.Rows, IndexBytes(t, x))
	}
	if x.Kind == ddl.Fulltext || x.Kind == ddl.Spatial {
		return tokenizing.of(t.Rows, IndexBytes(t, x))
	}
	return scanning.of(t.Rows, t.DataBytes) + sortCost(t.Rows, IndexBytes(t, x))
}

// IndexBytes estimates the size of an index.
func IndexBytes(t *catalog.Table, x ddl.Index) int64 {
	const header = 8 // with the free space of a page
	parts := x.Parts
	if key := rowKey(t.Table); key != nil {
		parts = slices.Concat(parts, slices.DeleteFunc(slices.Clone(key.Parts), func(p ddl.Part) bool { return slices.Contains(parts, p) }))
	}
	var width int64
	for _, p := range parts {
		bytes := 8
		if c := t.Column(p.Column); c != nil {
			bytes = c.Bytes()
		}
		if p.Prefix > 0 {
			bytes = min(bytes, p.Prefix)
		}
		width += int64(bytes)
	}
	if x.Kind == ddl.Fulltext { // the definition says little about the length of texts
		return t.DataBytes / rowWidth(t.Table) * width
	}
	return t.Rows * (header + width)
}

const rowHeader = 18 // bytes

// rowWidth guesses the bytes of a row from the definition.
func rowWidth(t *ddl.Table) int64 {
	width := rowHeader
	for _, c := range t.Columns {
		width += c.Bytes()
	}
	return int64(width)
}

// changeCost returns the time of a change at the measured rates, and the disk space for new files and sorting.
func changeCost(t catalog.Table, c *ddl.Change) (cost time.Duration, disk int64) {
	t.Table = c.After
	indexes, slower := c.Builds, time.Duration(1)
	if c.Rebuilds {
		indexes, cost, disk = t.Indexes, rebuilding.of(t.Rows, t.DataBytes), t.DataBytes
	}
	switch {
	case c.Algorithm == ddl.Copy: // it fills the indexes, and looks up the parents, row by row
		cost, slower = copying.of(t.Rows*int64(1+len(t.Foreign)), t.DataBytes), rowByRow
	case slices.ContainsFunc(c.Builds, func(x ddl.Index) bool { return x.Kind == ddl.Primary }):
		cost, disk = cost+sortCost(t.Rows, t.DataBytes), disk+2*t.DataBytes
	}
	var built, largest int64
	for _, x := range indexes {
		if x.Kind != ddl.Primary {
			bytes := IndexBytes(&t, x)
			cost += slower * indexCost(&t, x)
			built, largest = built+bytes, max(largest, bytes)
		}
	}
	if c.Rebuilds {
		built = max(built, t.IndexBytes)
	}
	return cost, disk + built + 2*largest
}
