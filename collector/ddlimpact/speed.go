package ddlimpact

import (
	"context"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
)

// speed is what a timed read says about a server as it is loaded now.
type speed struct {
	factor float64       // by which it is slower than the rates; 0 if unknown
	disk   time.Duration // to fetch the whole table
	node   string
}

// timeFor adapts a cost to the slowest node, and says what the range rests on.
func (c *cluster) timeFor(ctx context.Context, t *table, cost time.Duration) (took Range, basis string) {
	if t.speed == nil && t.stored != nil && t.stored.Engine == innoDB && t.stored.Rows >= 1000 && cost > overhead/20 {
		speeds := make([]speed, len(c.nodes))
		// All at once, as they would make the change: they may share a host or a disk.
		c.each(func(i int, n *node) { speeds[i], _ = read(ctx, n, measure, t.stored) })
		t.speed = &speed{}
		for i, s := range speeds {
			t.speed.disk = max(t.speed.disk, s.disk)
			if s.factor > t.speed.factor {
				t.speed.factor, t.speed.node = s.factor, c.nodes[i].Name
			}
		}
	}
	size := t.now.DataBytes + t.now.IndexBytes
	took, basis = around(cost), "the speed of a usual server"
	if s := t.speed; s != nil && s.factor > 0 {
		took, basis = around(time.Duration(float64(cost)*s.factor)).plus(Range{High: s.disk}), "a timed read on "+s.node
	}
	basis = fmt.Sprintf("about %s in %s, and %s", rowCount(t.now.Rows), humanize.Bytes(size), basis)
	if size > c.least("innodb_buffer_pool_size") {
		took.High *= 2
		basis += "; the table is larger than the buffer pool, so a slow disk can make it longer"
	}
	return took.plus(Range{High: overhead}), basis
}

// measure reads the start of a table several times. The first may come from disk; the others show the processor.
func measure(ctx context.Context, s *db.Session, t *catalog.Table) (speed, error) {
	const mostRows, mostBytes, window = 100_000, 16 << 20, 200 * time.Millisecond
	width := max(t.DataBytes/t.Rows, 1)
	rows := min(t.Rows, mostRows, mostBytes/width+1)
	var err error
	timed := func(offset int64) time.Duration {
		begin := time.Now()
		if err == nil {
			_, err = number(ctx, s, fmt.Sprintf("SELECT SQL_NO_CACHE 1 FROM %s USE INDEX () LIMIT %d, 1", t.Name.SQL(), offset))
		}
		return time.Since(begin)
	}
	roundTrip, first := min(timed(0), timed(0), timed(0)), timed(rows)
	var total, reads time.Duration
	for ; err == nil && total < window && reads < 50; reads++ {
		total += timed(rows)
	}
	if err != nil {
		return speed{}, err
	}
	warm := total / reads
	factor := float64(warm-roundTrip) / float64(scanning.of(rows, rows*width))
	return speed{factor: min(max(factor, 0.7), 20), disk: max(first-warm, 0) * time.Duration(t.Rows/rows)}, nil
}
