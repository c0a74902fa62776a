package panes

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/settings"
)

// tuned are the settings that a DBA looks at first, in groups.
var tuned = []struct {
	group string
	names []string
}{
	{"memory", strings.Fields(`innodb_buffer_pool_size tmp_table_size max_heap_table_size table_open_cache
		sort_buffer_size join_buffer_size`)},
	{"durability", strings.Fields(`innodb_flush_log_at_trx_commit innodb_log_file_size innodb_redo_log_capacity
		innodb_doublewrite innodb_io_capacity log_bin sync_binlog`)},
	{"Galera", strings.Fields(`wsrep_slave_threads wsrep_applier_threads gcache.size gcs.fc_limit wsrep_sync_wait
		wsrep_sst_method wsrep_max_ws_size evs.suspect_timeout pc.weight gmcast.segment`)},
	{"connections", strings.Fields(`max_connections max_user_connections wait_timeout max_allowed_packet
		innodb_lock_wait_timeout max_statement_time max_execution_time`)},
}

// tunedPlace returns the group of a setting and its rank among them all. For any other setting it returns "" and 0.
func tunedPlace(name string) (group string, rank int) {
	for _, t := range tuned {
		if i := slices.Index(t.names, name); i >= 0 {
			return t.group, rank + i + 1
		}
		rank += len(t.names)
	}
	return "", 0
}

func (r *configRow) isTuned() bool { return r.group != "" || r.needsAttention() }

// isChanged leaves out the options that the provider derives from the server's own paths and address.
func (r *configRow) isChanged() bool {
	derived := r.Class == settings.ConfigLocal && (strings.HasPrefix(r.Name, "base_") || strings.Contains(r.Name, "."))
	return !r.AllDefault && !derived || r.needsAttention()
}

// isSame reports whether one value can stand for all nodes.
func (r *configRow) isSame() bool {
	for i := range r.Cells {
		if !r.Cells[i].Known || r.Cells[i].Value != r.Cells[0].Value || r.drifts[i] > settings.DriftNone {
			return false
		}
	}
	return len(r.Cells) > 1
}

// otherDefault returns the default of a setting that has been changed from it, or "".
func (r *configRow) otherDefault() string {
	if r.AllDefault || len(r.Cells) == 0 {
		return ""
	}
	return settings.FormatSize(r.Name, r.Cells[0].Default)
}
