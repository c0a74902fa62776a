package verify

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/collector/db"
)

// buckets selects rows by the hash of their identity. The zero value is all rows. One scan sums all buckets of a span,
// however many of them differ, where halving would read the span once more for each level.
type buckets struct {
	of      int64 // how many the rows are spread over
	numbers []string
}

const (
	// bucketRows weighs the sums that are sent against the equal rows that are listed with each one that differs.
	bucketRows = 32
	// maxBuckets keeps the server's temporary table within a few megabytes.
	maxBuckets = 30_000
	// maxPartRows is how many rows one statement lists.
	maxPartRows = 10_000
)

// bucket returns the expression for a row's bucket. CRC32 only spreads the rows: it compares nothing.
func (t *table) bucket(of int64) string {
	return fmt.Sprintf("MOD(IFNULL(CRC32(%s),0),%d)", t.serialised(t.identity), of)
}

// differingParts returns the parts that have to be listed of a span with so many rows, and counts the other rows.
func (w *tableRun) differingParts(ctx context.Context, s span, rows int64) ([]span, error) {
	if rows <= maxListedRows {
		return []span{s}, nil
	}
	w.throttle.rest(ctx)
	sums, err := w.bucketSums(ctx, s, min(rows/bucketRows, maxBuckets))
	if err != nil {
		return nil, err
	}
	parts, equal := partsOf(w.t.servers, s, sums)
	w.count(equal)
	return parts, nil
}

// bucketSums returns the sums by server, then by bucket.
func (w *tableRun) bucketSums(ctx context.Context, s span, of int64) ([][]sum, error) {
	out := make([][]sum, len(w.t.servers))
	for i := range out {
		out[i] = make([]sum, of)
	}
	sql := "SELECT " + w.t.summed() + "," + w.t.bucket(of) + w.t.from()
	begin := time.Now()
	err := w.each(ctx, w.t.servers, func(ctx context.Context, i int, server *server) error {
		clear(out[i])
		err := w.query(ctx, server, sql+w.t.within(i, s)+" GROUP BY 3 ORDER BY NULL", 3, func(row db.Row) {
			out[i][min(max(row.Num(2).V, 0), of-1)] = sumOf(row)
		})
		if err == nil && slices.ContainsFunc(out[i], sum.poisoned) {
			return errUnreadable
		}
		return err
	})
	w.throttle.worked(time.Since(begin))
	return out, err
}

// partsOf packs the buckets that differ into parts of a span. It also returns the number of rows in the other buckets.
func partsOf(servers []*server, s span, sums [][]sum) (parts []span, equalRows int64) {
	s.buckets.of = int64(len(sums[0]))
	one, room := make([]sum, len(servers)), int64(0)
	for number := range sums[0] {
		for i := range one {
			one[i] = sums[i][number]
		}
		equal, rows, _ := compareSums(servers, one)
		if equal {
			equalRows += rows
			continue
		}
		if len(parts) == 0 || rows > room {
			parts, room = append(parts, s), maxPartRows
		}
		last := &parts[len(parts)-1].buckets
		last.numbers, room = append(last.numbers, strconv.Itoa(number)), room-rows
	}
	return parts, equalRows
}
