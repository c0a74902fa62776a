package db

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
)

// usageNames are the status variables behind model.Usage, for all flavours.
var usageNames = []string{
	"Created_tmp_disk_tables", "Cpu_time", "Memory_used", "Rows_tmp_read", "Table_open_cache_misses", sinceFlush,
	"Handler_read_key", "Handler_read_next", "Handler_read_prev", "Handler_read_rnd", "Handler_read_rnd_next",
	"Handler_write", "Handler_update", "Handler_delete",
	"Innodb_rows_read", "Innodb_rows_inserted", "Innodb_rows_updated", "Innodb_rows_deleted",
	"Innodb_page_size", "Innodb_buffer_pool_pages_total", "Innodb_buffer_pool_pages_free", "Innodb_buffer_pool_pages_dirty",
	"Innodb_buffer_pool_read_requests", "Innodb_buffer_pool_reads", "Innodb_buffer_pool_wait_free",
	"Innodb_data_reads", "Innodb_data_writes", "Innodb_data_fsyncs",
	"Innodb_data_pending_reads", "Innodb_data_pending_writes", "Innodb_data_pending_fsyncs",
	"Innodb_os_log_written", "Innodb_log_waits", "Innodb_checkpoint_age", "Innodb_checkpoint_max_age",
	"Innodb_redo_log_logical_size", "Innodb_redo_log_capacity_resized",
}

const sinceFlush = "Uptime_since_flush_status"

// usageStatus takes the place of Status while the usage is wanted and the counters are not due.
var usageStatus = &Statement{
	Name:     "status with usage",
	Prepared: true,
	Forms: []Form{{
		SQL:     statusOf(slices.Concat(statusNames(), usageNames)),
		Columns: Status.Forms[0].Columns,
	}},
	Start: Status.Start,
	Row:   Status.Row,
}

// askWithUsage reads a status that includes usageNames, and shows each row to also.
func (s *Session) askWithUsage(ctx context.Context, status *Statement, sample *model.Sample, also func(Row)) error {
	var now totals
	st := *status
	st.Row = func(sample *model.Sample, r Row) {
		status.Row(sample, r)
		now.keep(r)
		also(r)
	}
	if err := s.Ask(ctx, &st, sample, 0); err != nil {
		return err
	}
	now.at = time.Now()
	i := interval{s.usage, now}
	s.usage, sample.Slow.Usage = now, i.usage(&sample.Status)
	return nil
}

// totals are the figures that a server reported at one time. What it lacks is missing.
type totals struct {
	at time.Time
	of map[string]float64
}

func (t *totals) set(name string, value model.Real) {
	if t.of == nil {
		t.of = make(map[string]float64, len(usageNames))
	}
	if value.Known && value.V >= 0 {
		t.of[name] = value.V
	}
}

// keep takes a row of the status, if the usage needs it.
func (t *totals) keep(r Row) {
	if i := slices.Index(usageNames, r.Raw(0)); i >= 0 {
		t.set(usageNames[i], r.Real(1))
	}
}

func (t *totals) get(name string) model.Real {
	v, known := t.of[name]
	return model.Real{V: v, Known: known}
}

func (t *totals) whole(name string) model.Num { return wholeOf(t.get(name)) }

func wholeOf(r model.Real) model.Num {
	if !r.Known || r.V >= math.MaxInt64 {
		return model.Num{}
	}
	return model.N(int64(r.V))
}

// share returns part/whole to a thousandth.
func (t *totals) share(part, whole string) model.Real {
	p, w := t.get(part), t.get(whole)
	if !p.Known || w.V == 0 {
		return model.Real{}
	}
	return model.R(math.Round(min(p.V/w.V, 1)*1000) / 1000)
}

// interval is two readings in a row.
type interval struct{ before, now totals }

// maxUsageSpan is the longest interval whose average still passes as current.
const maxUsageSpan = time.Minute

// span is 0 if there are no rates: at first, after a long gap, and across FLUSH STATUS, which resets some totals.
func (i *interval) span() time.Duration {
	span := i.now.at.Sub(i.before.at)
	if span > maxUsageSpan || i.now.of[sinceFlush] < i.before.of[sinceFlush] {
		return 0
	}
	return span
}

// rate returns how fast the sum of some totals grew. It is unknown if one of them is missing or was reset.
func (i *interval) rate(names ...string) model.Real {
	var grown float64
	for _, name := range names {
		before, now := i.before.get(name), i.now.get(name)
		if !before.Known || !now.Known || now.V < before.V {
			return model.Real{}
		}
		grown += now.V - before.V
	}
	return model.R(grown / i.span().Seconds()) // unknown if there is no span
}

// rateDigits is the precision of rates. More would be noise, which recordings pay for.
const rateDigits = 2

func (i *interval) rough(names ...string) model.Real { return i.rate(names...).Rounded(rateDigits) }

// memoryDigits is fine enough for a trend.
const memoryDigits = 4

func (i *interval) usage(status *model.Status) *model.Usage {
	now := &i.now
	u := &model.Usage{
		Reading: model.Reading{At: now.at.Truncate(time.Millisecond)}, Span: i.span().Round(100 * time.Millisecond),

		PoolFree:     now.share("Innodb_buffer_pool_pages_free", "Innodb_buffer_pool_pages_total"),
		PoolDirty:    now.share("Innodb_buffer_pool_pages_dirty", "Innodb_buffer_pool_pages_total"),
		PoolRequests: i.rough("Innodb_buffer_pool_read_requests"),
		PoolMisses:   i.rough("Innodb_buffer_pool_reads"),
		PoolWaits:    i.rough("Innodb_buffer_pool_wait_free"),

		Reads:         i.rough("Innodb_data_reads"),
		Writes:        i.rough("Innodb_data_writes"),
		Fsyncs:        i.rough("Innodb_data_fsyncs"),
		PendingReads:  now.whole("Innodb_data_pending_reads"),
		PendingWrites: now.whole("Innodb_data_pending_writes"),
		PendingFsyncs: now.whole("Innodb_data_pending_fsyncs"),

		RedoBytes:  i.rough("Innodb_os_log_written"),
		RedoWaits:  i.rough("Innodb_log_waits"),
		Checkpoint: now.share("Innodb_checkpoint_age", "Innodb_checkpoint_max_age"),
		History:    status.HistoryLength,

		DiskTemporaries:  i.rough("Created_tmp_disk_tables"),
		TableCacheMisses: i.rough("Table_open_cache_misses"),
		Memory:           wholeOf(now.get("Memory_used").Rounded(memoryDigits)),
		CPU:              ifCounted(i.rough("Cpu_time")),
	}
	if bytes := now.of["Innodb_buffer_pool_pages_total"] * now.of["Innodb_page_size"]; bytes > 0 {
		u.PoolBytes = wholeOf(model.R(bytes))
	}
	if !u.Checkpoint.Known {
		u.Checkpoint = now.share("Innodb_redo_log_logical_size", "Innodb_redo_log_capacity_resized")
	}
	i.rows(u)
	return u
}

// ifCounted makes a time of 0 unknown. Where time is counted, our own statements add some.
func ifCounted(r model.Real) model.Real {
	if r.V == 0 {
		return model.Real{}
	}
	return r
}

// rows prefers InnoDB's own counts, which MariaDB dropped in 10.11. Those of the handlers include internal temporary
// tables, such as the one that this very status is read from.
func (i *interval) rows(u *model.Usage) {
	read, changed := i.rate("Innodb_rows_read"), i.rate("Innodb_rows_inserted", "Innodb_rows_updated", "Innodb_rows_deleted")
	scanned, temporary := i.rate("Handler_read_rnd_next"), i.rate("Rows_tmp_read").V
	scanned.V = max(scanned.V-temporary, 0)
	if !read.Known {
		read = i.rate("Handler_read_key", "Handler_read_next", "Handler_read_prev", "Handler_read_rnd", "Handler_read_rnd_next")
		read.V = max(read.V-temporary, 0)
	}
	if !changed.Known {
		changed = i.rate("Handler_write", "Handler_update", "Handler_delete")
	}
	scanned.V = min(scanned.V, read.Or(scanned.V))
	u.RowsRead, u.RowsScanned, u.RowsChanged = read.Rounded(rateDigits), scanned.Rounded(rateDigits), changed.Rounded(rateDigits)
}
