package answer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

// statusRow is one variable of SHOW GLOBAL STATUS.
type statusRow struct {
	name    string
	flavour model.Flavour // "" for all
	get     func(*group.Node) value
}

const (
	noSeqno   = "18446744073709551615" // -1 as the servers print it
	protocols = 11
)

func always(v value) func(*group.Node) value { return func(*group.Node) value { return v } }

func count(f func(*group.Counters) int64) func(*group.Node) value {
	return func(n *group.Node) value { return intValue(f(&n.Count)) }
}

func zero(names ...string) []statusRow {
	out := make([]statusRow, len(names))
	for i, name := range names {
		out[i] = statusRow{name, "", always(intValue(0))}
	}
	return out
}

// fraction formats a number with six significant digits, as servers do.
func fraction(f float64) value { return textValue(strconv.FormatFloat(f, 'g', 6, 64)) }

func trueFalse(b bool) value { return textValue(strconv.FormatBool(b)) }

// statusRows lists SHOW GLOBAL STATUS in MariaDB's order, with PXC's variables interspersed.
var statusRows = slices.Concat(
	[]statusRow{
		{"wsrep_local_state_uuid", "", func(n *group.Node) value { return textValue(group.OrNil(n.History)) }},
		{"wsrep_protocol_version", "", always(intValue(protocols))},
		{"wsrep_protocol_application", "", always(intValue(4))},
		{"wsrep_protocol_replicator", "", always(intValue(protocols))},
		{"wsrep_protocol_gcs", "", always(intValue(5))},
		{"wsrep_last_applied", group.PXC, func(n *group.Node) value { return intValue(n.Committed) }},
		{"wsrep_last_committed", "", func(n *group.Node) value { return intValue(n.Committed) }},
		{"wsrep_monitor_status (L/A/C)", group.PXC, func(n *group.Node) value {
			s := strconv.FormatInt(n.Committed, 10)
			return textValue("[ (" + s + ", " + s + "), (" + s + ", " + s + "), (" + s + ", " + s + ") ]")
		}},
		{"wsrep_replicated", "", count(func(c *group.Counters) int64 { return c.Replicated })},
		{"wsrep_replicated_bytes", "", count(func(c *group.Counters) int64 { return c.ReplicatedBytes })},
		{"wsrep_repl_keys", "", count(func(c *group.Counters) int64 { return c.Keys })},
		{"wsrep_repl_keys_bytes", "", count(func(c *group.Counters) int64 { return c.Keys * 16 })},
		{"wsrep_repl_data_bytes", "", count(func(c *group.Counters) int64 { return c.ReplicatedBytes * 9 / 10 })},
		{"wsrep_repl_other_bytes", "", always(intValue(0))},
		{"wsrep_received", "", count(func(c *group.Counters) int64 { return c.Received })},
		{"wsrep_received_bytes", "", count(func(c *group.Counters) int64 { return c.ReceivedBytes })},
		{"wsrep_local_commits", "", count(func(c *group.Counters) int64 { return c.Commits })},
		{"wsrep_local_cert_failures", "", count(func(c *group.Counters) int64 { return c.CertFailures })},
		{"wsrep_local_replays", "", count(func(c *group.Counters) int64 { return c.Replays })},
		{"wsrep_local_send_queue", "", func(n *group.Node) value {
			if n.Load.Stalled() == group.WaitCertify && n.View.SuspectSince > 0 {
				return intValue(n.Load.Backlog + int64(n.Load.Unsent))
			}
			return intValue(int64(n.Load.Unsent))
		}},
		{"wsrep_local_send_queue_max", "", count(func(c *group.Counters) int64 { return c.SendMax })},
		{"wsrep_local_send_queue_min", "", always(intValue(0))},
		{"wsrep_local_send_queue_avg", "", func(n *group.Node) value {
			return fraction(float64(n.Count.SendSum) / float64(max(n.Count.QueueSamples, 1)))
		}},
		{"wsrep_local_recv_queue", "", func(n *group.Node) value { return intValue(n.Flow.Queue) }},
		{"wsrep_local_recv_queue_max", "", count(func(c *group.Counters) int64 { return c.RecvMax })},
		{"wsrep_local_recv_queue_min", "", always(intValue(0))},
		{"wsrep_local_recv_queue_avg", "", func(n *group.Node) value {
			return fraction(float64(n.Count.QueueSum) / float64(max(n.Count.QueueSamples, 1)))
		}},
		{"wsrep_local_cached_downto", "", cachedDownto},
		{"wsrep_flow_control_paused_ns", "", func(n *group.Node) value { return intValue(int64(n.Count.Paused)) }},
		{"wsrep_flow_control_paused", "", func(n *group.Node) value {
			return fraction(n.Count.PausedShare(n.Engine.Now))
		}},
		{"wsrep_flow_control_sent", "", count(func(c *group.Counters) int64 { return c.FCSent })},
		{"wsrep_flow_control_recv", "", count(func(c *group.Counters) int64 { return c.FcRecv })},
		{"wsrep_flow_control_active", "", func(n *group.Node) value {
			return trueFalse(n.View != nil && n.View.PausedBy() != nil)
		}},
		{"wsrep_flow_control_requested", "", func(n *group.Node) value { return trueFalse(n.Flow.Requested) }},
		{"wsrep_flow_control_interval", group.PXC, func(n *group.Node) value {
			low, high := flowInterval(n)
			return textValue(fmt.Sprintf("[ %d, %d ]", low, high))
		}},
		{"wsrep_flow_control_interval_low", group.PXC, func(n *group.Node) value { low, _ := flowInterval(n); return intValue(low) }},
		{"wsrep_flow_control_interval_high", group.PXC, func(n *group.Node) value { _, high := flowInterval(n); return intValue(high) }},
		{"wsrep_flow_control_status", group.PXC, func(n *group.Node) value { return textValue(group.OnOff(n.Flow.Requested)) }},
		{"wsrep_cert_deps_distance", "", func(n *group.Node) value { return fraction(n.Count.Average(n.Engine.Now, n.Flow.Parallelism())) }},
		{"wsrep_apply_oooe", "", always(fraction(0.0312))},
		{"wsrep_apply_oool", "", always(fraction(0.0021))},
		{"wsrep_apply_window", "", always(fraction(1.0712))},
		{"wsrep_apply_waits", "", count(func(c *group.Counters) int64 { return c.Received / 210 })},
		{"wsrep_commit_oooe", "", always(intValue(0))},
		{"wsrep_commit_oool", "", always(intValue(0))},
		{"wsrep_commit_window", "", always(fraction(1.0381))},
		{"wsrep_local_state", "", func(n *group.Node) value { return intValue(int64(n.State)) }},
		{"wsrep_local_state_comment", "", func(n *group.Node) value { return textValue(n.State.String()) }},
		{"wsrep_cert_index_size", "", func(n *group.Node) value { return intValue(int64(n.Flow.Parallelism() * 41)) }},
		{"wsrep_cert_bucket_count", group.PXC, always(intValue(1482))},
		{"wsrep_gcache_pool_size", group.PXC, func(n *group.Node) value { return intValue((n.Committed - n.CachedDownto) * group.WriteBytes) }},
		{"wsrep_causal_reads", "", always(intValue(0))},
		{"wsrep_cert_interval", "", func(n *group.Node) value { return fraction(n.Count.Average(n.Engine.Now, n.Flow.Parallelism()/9)) }},
		{"wsrep_open_transactions", "", func(n *group.Node) value { return intValue(n.Load.Backlog) }},
		{"wsrep_open_connections", "", func(n *group.Node) value { return intValue(int64(len(n.Threads.Clients))) }},
		{"wsrep_ist_receive_status", group.PXC, istStatus},
		{"wsrep_ist_receive_seqno_start", group.PXC, istSeqno(func(j *group.Join) int64 { return j.From + 1 })},
		{"wsrep_ist_receive_seqno_current", group.PXC, istSeqno(func(j *group.Join) int64 { return int64(j.At) })},
		{"wsrep_ist_receive_seqno_end", group.PXC, istSeqno(func(j *group.Join) int64 { return j.To })},
		{"wsrep_incoming_addresses", "", func(n *group.Node) value {
			if n.View == nil {
				return textValue("")
			}
			return textValue(n.View.Incoming())
		}},
		{"wsrep_cluster_weight", "", func(n *group.Node) value {
			if n.View == nil {
				return intValue(0)
			}
			return intValue(n.View.Weight())
		}},
		{"wsrep_desync_count", "", func(n *group.Node) value { return intValue(int64(n.DesyncCount())) }},
		{"wsrep_evs_delayed", "", delayed},
		{"wsrep_evs_evict_list", "", func(n *group.Node) value { return textValue(strings.Join(n.EvictList, ",")) }},
		{"wsrep_evs_repl_latency", "", latency},
		{"wsrep_evs_state", "", evsState},
		{"wsrep_gcomm_uuid", "", func(n *group.Node) value {
			if n.View == nil {
				return textValue(group.NilUUID)
			}
			return textValue(n.UUID)
		}},
		{"wsrep_gmcast_segment", "", always(intValue(0))},
		{"wsrep_checkpoint_position", group.MariaDB, func(n *group.Node) value {
			return textValue(group.OrNil(n.History) + ":" + strconv.FormatInt(n.Committed, 10))
		}},
		{"wsrep_se_checkpoint", group.MariaDB, func(n *group.Node) value {
			return textValue(group.OrNil(n.History) + ":" + strconv.FormatInt(n.Committed, 10))
		}},
		{"wsrep_applier_thread_count", group.MariaDB, func(n *group.Node) value { return intValue(int64(n.Appliers())) }},
		{"wsrep_cluster_capabilities", "", always(textValue(""))},
		{"wsrep_cluster_conf_id", "", func(n *group.Node) value {
			if n.View == nil || !n.View.Primary {
				return textValue(noSeqno)
			}
			return intValue(n.View.Conf)
		}},
		{"wsrep_cluster_size", "", func(n *group.Node) value {
			if n.View == nil {
				return intValue(0)
			}
			return intValue(int64(len(n.View.Members)))
		}},
		{"wsrep_cluster_state_uuid", "", func(n *group.Node) value {
			switch {
			case n.Evicted:
				return textValue(group.NilUUID)
			case n.View == nil:
				return textValue(group.OrNil(n.LastView.History))
			}
			return textValue(group.OrNil(n.View.History))
		}},
		{"wsrep_cluster_status", "", func(n *group.Node) value { return textValue(clusterStatus(n)) }},
		{"wsrep_connected", "", func(n *group.Node) value { return textValue(group.OnOff(n.View != nil)) }},
		{"wsrep_local_bf_aborts", "", count(func(c *group.Counters) int64 { return c.BfAborts })},
		{"wsrep_local_index", "", func(n *group.Node) value {
			if n.View == nil {
				return textValue(noSeqno)
			}
			return intValue(int64(n.LocalIndex))
		}},
		{"wsrep_provider_capabilities", "", always(textValue(":MULTI_MASTER:CERTIFICATION:PARALLEL_APPLYING:TRX_REPLAY:" +
			"ISOLATION:PAUSE:CAUSAL_READS:INCREMENTAL_WRITESET:UNORDERED:PREORDERED:STREAMING:NBO:"))},
		{"wsrep_provider_name", "", always(textValue("Galera"))},
		{"wsrep_provider_vendor", "", always(textValue("Codership Oy <info@codership.com>"))},
		{"wsrep_provider_version", "", func(n *group.Node) value { return textValue(n.Engine.Profile.Provider) }},
		{"wsrep_ready", "", func(n *group.Node) value { return textValue(group.OnOff(n.Ready())) }},
		{"wsrep_rollbacker_thread_count", group.MariaDB, always(intValue(1))},
		{"wsrep_thread_count", "", func(n *group.Node) value { return intValue(int64(n.Appliers() + 1)) }},
	},
	serverRows,
	usageRows,
	zero("Com_kill", "Delayed_errors", "Prepared_stmt_count",
		"Qcache_hits", "Slave_connections", "Sort_merge_passes", "Ssl_accepts", "Table_locks_waited"),
)

// serverRows lists the variables that are not Galera's.
var serverRows = []statusRow{
	{"Aborted_clients", "", count(func(c *group.Counters) int64 { return c.Aborted })},
	{"Bytes_received", "", count(func(c *group.Counters) int64 { return c.Questions * 140 })},
	{"Bytes_sent", "", count(func(c *group.Counters) int64 { return c.Questions * 1900 })},
	{"Binlog_snapshot_file", group.MariaDB, always(textValue(""))}, // log_bin is OFF
	{"Com_select", "", count(func(c *group.Counters) int64 { return c.Questions - c.Failed - c.Local })},
	{"Com_insert", "", count(localWrites)},
	{"Com_update", "", count(func(c *group.Counters) int64 { return c.Received })}, // by the appliers
	{"Key_write_requests", "", count(localWrites)},
	{"Aborted_connects", "", count(refusedLogins)},
	{"Access_denied_errors", group.MariaDB, count(refusedLogins)},
	{"Connections", "", count(func(c *group.Counters) int64 { return c.Connections })},
	{"Innodb_deadlocks", group.MariaDB, count(func(c *group.Counters) int64 { return c.Deadlocks })},
	{"Innodb_history_list_length", group.MariaDB, func(n *group.Node) value { return intValue(historyLength(n)) }},
	{"Innodb_os_log_written", "", count(func(c *group.Counters) int64 { return c.ReceivedBytes + c.ReplicatedBytes })},
	{"Innodb_row_lock_current_waits", "", func(n *group.Node) value { _, _, w := n.Threads.Counts(); return intValue(int64(w)) }},
	{"Innodb_row_lock_waits", "", count(func(c *group.Counters) int64 { return c.RowLockWaits })},
	{"Max_used_connections", "", func(n *group.Node) value { return intValue(n.Threads.MaxUsed()) }},
	{"Queries", "", count(func(c *group.Counters) int64 { return c.Questions + c.Questions/90 })},
	{"Questions", "", count(func(c *group.Counters) int64 { return c.Questions })},
	{"Slave_running", group.MariaDB, always(textValue("OFF"))},
	{"Slow_queries", "", count(func(c *group.Counters) int64 { return c.Slow })},
	{"Threads_cached", "", always(intValue(4))},
	{"Threads_connected", "", func(n *group.Node) value { c, _, _ := n.Threads.Counts(); return intValue(int64(c)) }},
	{"Threads_created", "", count(func(c *group.Counters) int64 { return c.Connections / 3 })},
	{"Threads_running", "", func(n *group.Node) value { _, r, _ := n.Threads.Counts(); return intValue(int64(r)) }},
	{"Uptime", "", func(n *group.Node) value { return intValue(int64((n.Engine.Now - n.Started) / time.Second)) }},
	{"Uptime_since_flush_status", "", func(n *group.Node) value { return intValue(int64((n.Engine.Now - n.Count.Since) / time.Second)) }},
}

// Status returns a status variable of a node, and whether it exists.
func Status(n *group.Node, name string) (text string, ok bool) {
	for i := range statusRows {
		if r := &statusRows[i]; r.name == name && n.Engine.Profile.Is(r.flavour) {
			return r.get(n).s, true
		}
	}
	return "", false
}

// clusterStatus is Disconnected without a group; a joiner says non-Primary
// although its component is Primary.
func clusterStatus(n *group.Node) string {
	switch {
	case n.View == nil:
		return model.Disconnected
	case n.Primary():
		return model.Primary
	}
	return model.NonPrimary
}

func cachedDownto(n *group.Node) value {
	if n.Join != nil || n.Committed < 0 {
		return textValue(noSeqno)
	}
	return intValue(n.CachedDownto)
}

func evsState(n *group.Node) value {
	switch {
	case n.View == nil:
		return textValue("CLOSED")
	case n.View.Gather:
		return textValue("GATHER")
	}
	return textValue("OPERATIONAL")
}

// delayed returns wsrep_evs_delayed: the members that were slow recently, each with a count.
func delayed(n *group.Node) value {
	if n.View == nil {
		return textValue("")
	}
	text := ""
	for _, m := range n.Engine.Nodes {
		if m == n || !n.SeesDelayed(m) {
			continue
		}
		if text != "" {
			text += ","
		}
		total := max(m.Delay.Total, n.Delay.Total)
		text += m.UUID + ":tcp://" + m.Address + ":" + strconv.Itoa(min(int(total/time.Second), 255))
	}
	return textValue(text)
}

func latency(n *group.Node) value {
	if n.View == nil || len(n.View.Members) < 2 || n.Count.Replicated == 0 {
		return textValue("0/0/0/0/0")
	}
	base := 0.00021 + 0.00002*float64(n.Index%5) + n.View.Lag
	return textValue(fmt.Sprintf("%.6g/%.6g/%.6g/%.6g/%d", base, base*2.1*n.Load.Noise, base*9.7, base*0.8, int(n.Load.Rate()*60)))
}

func flowInterval(n *group.Node) (low, high int64) {
	if n.View == nil {
		return 0, 0
	}
	l, h := n.Flow.Limits(n.View)
	return int64(l), int64(h)
}

func istStatus(n *group.Node) value {
	j := n.Join
	if j == nil || j.SST {
		return textValue("")
	}
	done := 100 * (j.At - float64(j.From)) / max(float64(j.To-j.From), 1)
	return textValue(fmt.Sprintf("%d%% complete, received seqno %d of %d-%d", int(done), int64(j.At), j.From+1, j.To))
}

func istSeqno(f func(*group.Join) int64) func(*group.Node) value {
	return func(n *group.Node) value {
		if n.Join == nil || n.Join.SST {
			return intValue(0)
		}
		return intValue(f(n.Join))
	}
}

// historyLength grows while an old transaction keeps purge from working.
func historyLength(n *group.Node) int64 {
	length := n.Unpurged()
	for _, t := range n.Threads.Clients {
		if t.Opened != group.NoTransaction && t.Role != "" || t.Role == group.RoleRunaway {
			length += (n.Engine.Now - t.Since).Seconds() * n.Load.UsualRate()
		}
	}
	return int64(length)
}
