package settings

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
)

// Drift is how a running value relates to its value after a restart.
type Drift int

// The kinds of drift.
const (
	DriftUnknown Drift = iota // the option files were not read, or the origin is unknown
	DriftNone                 // a restart keeps the value
	DriftNext                 // the option files say something else, which takes effect at the next restart
	DriftLost                 // set at runtime, lost at the next restart
	DriftMaybe                // set at runtime; whether the option files say the same is not known
)

// Lost reports whether the value was set at runtime and may not survive a restart.
func (d Drift) Lost() bool { return d == DriftLost || d == DriftMaybe }

// FileSetting is a setting's entry in the option files.
type FileSetting struct {
	Read  bool // the option files were read at all
	Set   bool // they set it
	Value string
}

// transient are the variables that hold a state or give a command, which nobody wants to outlast a restart.
var transient = []string{
	"auto_increment_increment", "auto_increment_offset", "gtid_binlog_state", "gtid_purged", "gtid_slave_pos",
	"innodb_buffer_pool_dump_now", "innodb_buffer_pool_load_abort", "innodb_buffer_pool_load_now", "pc.bootstrap",
	"evs.evict", "gmcast.isolate", "pxc_maint_mode", "sql_slave_skip_counter", "wsrep_desync", "wsrep_reject_queries",
	"wsrep_start_position", "socket.ssl_reload",
}

// Agrees reports whether a server that reads a value in an option file may show it as the running one.
func Agrees(name, running, written string) bool {
	_, showsSwitch := model.ParseBool(running)
	_, isSwitch := model.ParseBool(written)
	switch {
	case Equivalent(name, running, written), HasExpanded(name, running, written):
		return true
	case name == "log_bin": // its value in a file is the name of the logs
		return showsSwitch && Equivalent(name, running, "ON") && (!isSwitch || written == "")
	case strings.HasPrefix(name, "character_set_"), strings.HasPrefix(name, "collation_"):
		return strings.EqualFold(strings.Replace(running, "utf8mb3", "utf8", 1), written)
	}
	return isRounded(name, running, written) || isCompleted(running, written)
}

var compositeMode = regexp.MustCompile(`(?i)\b(ANSI|TRADITIONAL|ORACLE|MSSQL|DB2|MAXDB|POSTGRESQL)\b`)

// HasExpanded reports whether a running list is one that was given, with the items that the server adds to it.
func HasExpanded(name, running, given string) bool {
	expands := Accumulates(name) || (name == "sql_mode" && compositeMode.MatchString(given))
	has := strings.Split(strings.ToLower(running), ",")
	lacks := func(item string) bool { return !slices.Contains(has, strings.TrimSpace(item)) }
	return expands && !slices.ContainsFunc(strings.Split(strings.ToLower(given), ","), lacks)
}

// Accumulates reports whether a value changes only the flags that it names, in a statement as in an option file.
func Accumulates(name string) bool { return name == "optimizer_switch" }

// isRounded reports whether the server has cut decimals, or made a size a multiple of its unit.
func isRounded(name, running, written string) bool {
	if shown, isNumber := quantity(running); isNumber && strings.Contains(running, ".") { // it has six decimals
		given, wasNumber := quantity(written)
		return wasNumber && math.Abs(shown-given) < 1e-6
	}
	have, want := ParseSize(running), ParseSize(written)
	if !have.Known || !want.Known || !sizes.MatchString(name) {
		return false
	}
	unit := int64(4 << 10)
	if name == "innodb_buffer_pool_size" {
		unit = 128 << 20
	}
	return want.V%unit != 0 && max(have.V-want.V, want.V-have.V) < unit
}

// isCompleted reports whether the server has added a directory, a slash, an extension or a scheme to a value.
func isCompleted(running, written string) bool {
	isPlace := strings.Contains(running, "/")
	return isPlace && written != "" && slices.ContainsFunc([]string{"", "/", ".err"}, func(end string) bool {
		return running == written+end || strings.HasSuffix(running, "/"+written+end)
	})
}

// DriftOf compares a running value with the option files, or with the default if they do not set it.
func DriftOf(name string, a *model.Assignment, file FileSetting) Drift {
	if secret.Is(name) || matches(transient, name) {
		return DriftUnknown
	}
	if a.IsPersisted {
		return driftFromPersisted(name, a)
	}
	if !file.Read {
		return driftWithoutFiles(name, a)
	}
	if file.Set {
		switch {
		case Agrees(name, a.Value, file.Value):
			return DriftNone
		case a.Origin == model.OriginRuntime:
			return DriftLost
		case a.Origin == model.OriginCommand, a.Origin == model.OriginPersisted, a.Origin == model.OriginAuto:
			// These override the files, also after a restart.
			return DriftNone
		}
		return DriftNext
	}
	switch a.Origin {
	case model.OriginRuntime:
		if isDefault(name, a) {
			return DriftNone
		}
		return DriftLost
	case model.OriginFile:
		if isDefault(name, a) {
			return DriftNone
		}
		return DriftNext
	case model.OriginUnknown:
		return driftWithoutOrigin(name, a)
	}
	return DriftNone
}

func driftFromPersisted(name string, a *model.Assignment) Drift {
	if Agrees(name, a.Value, a.Persisted) {
		return DriftNone
	}
	if a.Origin == model.OriginRuntime {
		return DriftLost
	}
	return DriftNext
}

// driftWithoutOrigin handles settings that are not in the files and have no reported origin, such as provider options.
func driftWithoutOrigin(name string, a *model.Assignment) Drift {
	switch {
	case a.Default == "", matches(derivedOptions, name):
		return DriftUnknown
	case Equivalent(name, a.Value, a.Default):
		return DriftNone
	}
	return DriftLost
}

func driftWithoutFiles(name string, a *model.Assignment) Drift {
	if a.Origin == model.OriginRuntime && !isDefault(name, a) {
		return DriftMaybe
	}
	return DriftUnknown
}

func isDefault(name string, a *model.Assignment) bool {
	return a.Default != "" && Equivalent(name, a.Value, a.Default)
}

var driftWords = [...]string{
	"", "", "differs in file, takes effect at the next restart", "set at runtime, lost at the next restart",
	"set at runtime, lost at the next restart unless the option file says the same",
}

// String describes the drift. It is empty for DriftNone and DriftUnknown.
func (d Drift) String() string { return driftWords[d] }

// FileSettingOf looks up a variable or provider option in option file values, which are keyed by name with underscores.
func FileSettingOf(written map[string]string, name string) FileSetting {
	out := FileSetting{Read: true}
	if IsOption(name) {
		out.Value, out.Set = model.ProviderOption(strings.Trim(written[ProviderList], `"'`), name)
		return out
	}
	if opposite, skips := strings.CutPrefix(name, "skip_"); skips && written[opposite] == "0" {
		out.Set, out.Value = true, "ON" // without a value, it was read as a switch that is turned off
	}
	if amount, isSet := quantity(written[otherUnits[name].option]); isSet {
		out.Set, out.Value = true, strconv.FormatFloat(math.Round(amount*otherUnits[name].factor*1e6)/1e6, 'f', -1, 64)
	}
	for _, alias := range Aliases(name) {
		if value, ok := written[alias]; ok {
			out.Set, out.Value = true, value
		}
	}
	return out
}

// renamed maps settings to their other names.
var renamed = map[string]string{
	"wsrep_slave_threads": "wsrep_applier_threads", "log_slave_updates": "log_replica_updates",
	"tx_isolation": "transaction_isolation", "storage_engine": "default_storage_engine",
	"tx_read_only": "transaction_read_only", "time_zone": "default_time_zone", "slow_query_log": "log_slow_query",
	"long_query_time": "log_slow_query_time", "slow_query_log_file": "log_slow_query_file",
	"min_examined_row_limit": "log_slow_min_examined_row_limit", "tmp_table_size": "tmp_memory_table_size",
	"table_open_cache": "table_cache", "max_binlog_total_size": "binlog_space_limit",
	"slave_parallel_threads": "slave_parallel_workers",
}

// Aliases returns every name of a setting.
func Aliases(name string) []string {
	out := []string{name}
	for a, b := range renamed {
		if a == name {
			out = append(out, b)
		} else if b == name {
			out = append(out, a)
		}
	}
	return out
}
