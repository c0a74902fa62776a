package db

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// NoSyncWait comes before the server is identified: on a stalled node even SHOW would hang for 30 s.
const NoSyncWait = "SET SESSION wsrep_sync_wait = 0"

// DirtyReads lets a session work on a node that is not ready, and NoDirtyReads undoes that.
const (
	DirtyReads   = "SET SESSION wsrep_dirty_reads = ON"
	NoDirtyReads = "SET SESSION wsrep_dirty_reads = OFF"
)

// ServerTimeout bounds every statement on the server side, in case this client disappears.
const ServerTimeout = 10 * time.Second

// A session starts with the site's global values, and then runs its init_connect. These lists undo what either could
// do to our statements. Texts name their character set: they are read before ours is set.
var (
	vital = []string{
		"autocommit = 0", "autocommit = 1", // the change ends a transaction that init_connect has left open
		"completion_type = 0",
		"sql_mode = 0", // '' would be NULL under EMPTY_STRING_IS_NULL
		"sql_select_limit = " + unlimited,
	}
	everywhere = []string{
		"time_zone = _latin1'SYSTEM'", // InnoDB tells the start of a transaction in that zone
		"timestamp = DEFAULT",
		"lc_messages = _latin1'en_US'",
		"max_join_size = " + unlimited,
		"sql_big_selects = 1",
		"sql_quote_show_create = 1",
		atLeast("wait_timeout", 8*60*60),
		atLeast("net_write_timeout", 60),
		atLeast("lock_wait_timeout", 60),
		atLeast("group_concat_max_len", 1<<20),
		atLeast("max_sort_length", 1<<10),
		atLeast("div_precision_increment", 4),
		atLeast("sort_buffer_size", 256<<10),
		atLeast("tmp_table_size", 16<<20),
		atLeast("max_heap_table_size", 16<<20),
	}
	onMariaDB = []string{
		fmt.Sprint("max_statement_time = ", ServerTimeout.Seconds()),
		"idle_transaction_timeout = 0", "idle_readonly_transaction_timeout = 0",
		"system_versioning_asof = DEFAULT",
		atLeast("max_error_count", 64), // on MySQL it needs a privilege
		atLeast("max_session_mem_used", 1<<30),
		atLeast("tmp_disk_table_size", 1<<30),
	}
	onMySQL = []string{fmt.Sprint("max_execution_time = ", ServerTimeout.Milliseconds())}
)

const unlimited = "18446744073709551615"

// atLeast compares two unsigned numbers. With a signed one, servers would make a decimal of the result, or round it.
func atLeast(name string, least int) string {
	return fmt.Sprintf("%[1]s = GREATEST(@@%[1]s, CAST(%[2]d AS UNSIGNED))", name, least)
}

const names = "SET NAMES utf8mb4 COLLATE utf8mb4_general_ci"

// SessionSettings makes a session ours, in one round trip. It comes before the server is identified, so each flavour
// gets its part in a comment that the other one skips.
var SessionSettings = names + ", " + strings.Join(slices.Concat(vital, everywhere), ", ") +
	" /*M! , " + strings.Join(onMariaDB, ", ") + " */ /*!50708 , " + strings.Join(onMySQL, ", ") + " */"

// EachSetting is Settings for a server that does not take one of them. Without one that is needed, we would harm the
// server or misread it. Without one of the others, a statement can fail, which is then told.
func EachSetting() (needed, others []string) {
	return append([]string{names}, statements(vital)...), statements(slices.Concat(everywhere, onMariaDB, onMySQL))
}

func statements(settings []string) (all []string) {
	for _, one := range settings {
		all = append(all, "SET SESSION "+one)
	}
	return all
}

// AsClients precedes a statement that the site's people wrote, and that means what their settings say. AsOurs undoes it.
const (
	AsClients = "SET SESSION sql_mode = DEFAULT, time_zone = DEFAULT"
	AsOurs    = "SET SESSION sql_mode = 0, time_zone = 'SYSTEM'"
)

// TimeLimit returns the statement that limits a session's statements; 0 lifts the limit. MySQL's is only for SELECT.
func TimeLimit(s *model.Server, limit time.Duration) string {
	if s.Flavour == model.FlavourMariaDB {
		return fmt.Sprintf("SET SESSION max_statement_time = %g", limit.Seconds())
	}
	return fmt.Sprintf("SET SESSION max_execution_time = %d", limit.Milliseconds())
}
