package settings

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// sizes are the settings in bytes. Others that end in _size count threads, entries or rows.
var sizes = regexp.MustCompile(`^(gcache\.(page_|keep_pages_)?size|gcs\.max_packet_size|gcs\.recv_q_hard_limit|(max_|slave_max_|` +
	`replica_max_)allowed_packet|` +
	`wsrep_max_ws_size|tmp_table_size|tmp_memory_table_size|max_heap_table_size|max_binlog_size|max_relay_log_size|relay_log_space_limit|` +
	`query_cache_size|query_cache_limit|binlog_(stmt_)?cache_size|max_binlog_(stmt_)?cache_size|max_session_mem_used|` +
	`.+_(buffer|buffer_pool|chunk|file|block|page|write_ahead)_size|.+_pagecache_buffer_size|innodb_redo_log_capacity|temptable_max_ram)$`)

// IsSize reports whether a setting is in bytes.
func IsSize(name string) bool { return sizes.MatchString(name) }

// IsAsTyped reports whether the value that a server has taken differs from the given one by no more than rounding.
func IsAsTyped(name, taken, given string) bool {
	have, isNumber := quantity(taken)
	want, wasNumber := quantity(given)
	if !isNumber || !wasNumber {
		return Agrees(name, taken, given)
	}
	const chunk = 128 << 20 // of a buffer pool
	isWholeChunks := name == "innodb_buffer_pool_size" && want >= chunk && isRounded(name, taken, given)
	return isWholeChunks || math.Abs(have-want) <= want/20
}

// FormatSize abbreviates a byte-valued setting: 128M for 134217728, or 2G-1 for limits one byte short. Other values are
// returned unchanged.
func FormatSize(name, value string) string {
	n, err := strconv.ParseInt(value, 10, 64)
	unit, less := "", ""
	if err == nil && (n+1)%(1<<20) == 0 {
		n, less = n+1, "-1"
	}
	if err != nil || n < 1<<10 || n%(1<<10) != 0 || !sizes.MatchString(strings.ToLower(name)) {
		return value
	}
	for _, next := range []string{"K", "M", "G", "T"} {
		if n%(1<<10) != 0 {
			break
		}
		n, unit = n>>10, next
	}
	return strconv.FormatInt(n, 10) + unit + less
}

// MissingItems returns the items of whole that part lacks, or "" if part is not a subset.
func MissingItems(name, whole, part string) string {
	if !orderless[name] {
		return ""
	}
	all, some := strings.Split(whole, ","), strings.Split(part, ",")
	if slices.ContainsFunc(some, func(item string) bool { return item != "" && !slices.Contains(all, item) }) {
		return ""
	}
	return strings.Join(slices.DeleteFunc(all, func(item string) bool { return slices.Contains(some, item) }), ",")
}

// TrimCommon drops the items that all lists share, so their differences stand out.
func TrimCommon(name string, values []string) []string {
	if !orderless[name] || strings.Contains(name, "address") || len(values) < 2 {
		return values
	}
	lists := make([][]string, len(values))
	for i, v := range values {
		lists[i] = strings.Split(v, ",")
	}
	common := func(item string) bool {
		return !slices.ContainsFunc(lists, func(l []string) bool { return !slices.Contains(l, item) })
	}
	out := slices.Clone(values)
	for i, list := range lists {
		if own := slices.DeleteFunc(slices.Clone(list), common); len(own) > 0 && len(own) < len(list) {
			out[i] = "…" + strings.Join(own, ",")
		}
	}
	return out
}

// ParseSize reads a number of bytes as settings have it: 16777216, 128M, 1G.
func ParseSize(text string) model.Num {
	text = strings.TrimSpace(text)
	if text == "" {
		return model.Num{}
	}
	shift := strings.Index("KMGT", strings.ToUpper(text[len(text)-1:])) + 1
	if shift > 0 {
		text = text[:len(text)-1]
	}
	n := model.ParseNum(text)
	if !n.Known || n.V < 0 || n.V > 1<<62>>(10*shift) {
		return model.Num{}
	}
	return model.N(n.V << (10 * shift))
}
