package db

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
)

// Servers do not say what a variable is. testdata/status.txt has all that they list, with the kind that follows from these.
var (
	levels = anyOf(
		`^(open_|max_used_|(max_)?memory_used|uptime|threads_(running|connected|cached)$|threadpool_|prepared_stmt_count|acl_)`,
		`^(last_query_|ongoing_|not_flushed_|slaves_|stack_usage|binlog_disk_use|tc_log_max_|error_log_(buffered|latest)_)`,
		`^innodb_buffer_pool_(bytes_|resize_|pages_(data|dirty|free|latched|misc|old|total)$)`,
		`^innodb_(checkpoint_|history_list|mem_|num_open|max_trx_id|available_|onlineddl_|undo_tablespaces_|ibuf_free_list)`,
		`^ssl_.*(verify_|timeout$|entries$|reused$)`,
		`^wsrep_(cluster_|open_|(apply|commit)_(ooo|window)|cert_|local_(state|index|(recv|send)_queue)|flow_control_(paused$|interval))`,
		`^wsrep(_(protocol|last|ist_receive)_|_.*(_count|_segment|_downto)$|$)`,
		`_(avg|min|max|size|version|position|period|uuid|memory|blocks|pending|running|instances|iops|resized)$`,
		`(_in_cache|space_used|(master|source)_clients|wait_sessions|insert_threads|longest_seen|current_waits)$`,
		`_(pending|avg|blocks_(not|un|used|warm)|open_temp)`,
	)
	byteCounters = anyOf(
		`bytes|memory_used|^stack_usage|^binlog_disk_use|(_memory|space_used|page_size|pool_size)$`,
		`^innodb_(mem_|checkpoint_|data_(read|written)$|os_log_written|page_compression_saved|redo_log_.*(_size|_resized)$)`,
	)
)

func anyOf(patterns ...string) func() *regexp.Regexp {
	return lazy.Regexp("(?i)" + strings.Join(patterns, "|"))
}

// IsLevel reports whether a status variable is known to be no counter: an amount as it is now, a position or a setting.
func IsLevel(name string) bool { return levels().MatchString(name) }

// InBytes reports whether a status variable is known to be a number of bytes.
func InBytes(name string) bool { return byteCounters().MatchString(name) }
