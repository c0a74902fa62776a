package counters

import (
	"regexp"
	"strings"
	"sync"
)

var levels = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile("(?i)" + strings.Join([]string{
		`^(open_|max_used_|memory_used|uptime|threads_(running|connected|cached)$|threadpool_|prepared_stmt_count|acl_)`,
		`^innodb_(buffer_pool_(bytes_|pages_(data|dirty|free|misc|old|total)$)|checkpoint_|history_list|mem_|num_open)`,
		`^wsrep_(cluster_|open_|(apply|commit)_(ooo|window)|cert_|local_(state|index|(recv|send)_queue)|flow_control_(paused$|interval))`,
		`^wsrep_.*(_count|_segment)$`,
		`_(avg|min|max|size|version)$|_pending_|_current_`,
	}, "|"))
})

// IsLevel reports whether a status variable is known to be no counter. Servers do not say which are.
func IsLevel(name string) bool { return levels().MatchString(name) }
