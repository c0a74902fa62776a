package answer

import "github.com/galeratop/galeratop/internal/demo/group"

func used(f func(*group.Used) float64) func(*group.Node) value {
	return func(n *group.Node) value { return intValue(int64(f(&n.Used))) }
}

func ofNode(f func(*group.Node) float64) func(*group.Node) value {
	return func(n *group.Node) value { return intValue(int64(f(n))) }
}

func checkpointAge(n *group.Node) float64 { return n.CheckpointShare() * group.RedoCapacity }

// usageRows lists the status variables about resources. userstat is on.
var usageRows = append([]statusRow{
	{"Cpu_time", group.MariaDB, func(n *group.Node) value { return fixedValue(n.Used.CPU, 6) }},
	{"Created_tmp_disk_tables", "", used(func(u *group.Used) float64 { return u.DiskTemporaries })},
	{"Handler_read_key", "", used(func(u *group.Used) float64 { return u.Looked })},
	{"Handler_read_rnd_next", "", used(func(u *group.Used) float64 { return u.Scanned })},
	{"Innodb_buffer_pool_pages_dirty", "", ofNode(func(n *group.Node) float64 {
		return min(9_000+2_000*n.Engine.Pace/max(n.Flow.Speed, 0.01), group.PoolPages*0.9)
	})},
	{"Innodb_buffer_pool_pages_free", "", ofNode(func(n *group.Node) float64 { return 8192 + n.Strain.PoolFree*group.PoolPages })},
	{"Innodb_buffer_pool_pages_total", "", always(intValue(group.PoolPages))},
	{"Innodb_buffer_pool_read_requests", "", used(func(u *group.Used) float64 { return u.Requests })},
	{"Innodb_buffer_pool_reads", "", used(func(u *group.Used) float64 { return u.Misses })},
	{"Innodb_checkpoint_age", "", ofNode(checkpointAge)},
	{"Innodb_checkpoint_max_age", "", always(intValue(group.RedoCapacity))},
	{"Innodb_data_fsyncs", "", used(func(u *group.Used) float64 { return u.Fsyncs })},
	{"Innodb_data_pending_fsyncs", "", used(func(u *group.Used) float64 { return u.PendingFsyncs })},
	{"Innodb_data_pending_reads", "", used(func(u *group.Used) float64 { return u.PendingReads })},
	{"Innodb_data_pending_writes", "", used(func(u *group.Used) float64 { return u.PendingWrites })},
	{"Innodb_data_reads", "", used(func(u *group.Used) float64 { return u.Misses * 1.05 })},
	{"Innodb_data_writes", "", used(func(u *group.Used) float64 { return u.Writes })},
	{"Innodb_log_waits", "", used(func(u *group.Used) float64 { return u.RedoWaits })},
	{"Innodb_page_size", "", always(intValue(group.PageBytes))},
	{"Innodb_rows_read", "", used(func(u *group.Used) float64 { return u.Looked + u.Scanned })},
	{"Innodb_rows_updated", "", used(func(u *group.Used) float64 { return u.Changed })},
	{"Memory_used", group.MariaDB, ofNode((*group.Node).Memory)},
}, zero("Innodb_buffer_pool_wait_free", "Innodb_rows_deleted", "Innodb_rows_inserted", "Table_open_cache_misses")...)

// summed returns a column of a table with one row, which shows a total of the node.
func summed(name string, get func(*group.Node) float64) column {
	return column{name, func(s *Session, _ any) value { return fixedValue(get(s.Node), 0) }}
}

const timerUnits = 1e12 // in a second

var (
	fileWaitColumns = []column{
		constant("EVENT_NAME", textValue("wait/io/file/innodb/innodb_data_file")),
		summed("waited", func(n *group.Node) float64 { return n.Used.Waited * timerUnits }),
		summed("synced", func(n *group.Node) float64 { return n.Used.Synced * timerUnits }),
		summed("syncs", func(n *group.Node) float64 { return n.Used.Fsyncs }),
	}
	memoryColumns = []column{summed("memory", (*group.Node).Memory)}
	cpuColumn     = summed("cpu", func(n *group.Node) float64 { return n.Used.CPU * timerUnits })
	metricColumns = []column{
		constant("NAME", textValue("trx_rseg_history_len")), constant("STATUS", textValue("enabled")),
		summed("COUNT", func(n *group.Node) float64 { return float64(historyLength(n)) }),
	}
)
