package settings

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Snippets holds the lines that persist a setting across restarts, for a person to put into the files.
type Snippets struct {
	OptionFile []string // including the section header
	Hiera      []string // YAML for the module puppetlabs-mysql
	Ansible    []string // YAML for a role that writes the section [mysqld] from variables
}

// SnippetsFor returns the lines that set a variable or provider option. written holds what the option files say: other
// provider options, and their name for the setting, are kept. There are none for a variable that no option sets.
func SnippetsFor(name, value string, written map[string]string) Snippets {
	if !HasOption(name) {
		return Snippets{}
	}
	key, value := OptionFor(name, value, written)
	value = OptionFileValue(value)
	return Snippets{
		OptionFile: []string{"[mysqld]", key + " = " + value},
		Hiera:      []string{"mysql::server::override_options:", "  mysqld:", "    " + key + ": " + YAMLValue(value)},
		Ansible:    []string{"mysqld:", "  " + key + ": " + YAMLValue(value)},
	}
}

// withoutOption are the variables that a server does not take from an option file, or not as it shows them.
var withoutOption = []string{
	"aria_used_for_temp_tables", "binlog_do_db", "binlog_ignore_db", "character_set_client", "character_set_connection",
	"character_set_database", "character_set_results", "character_set_system", "check_constraint_checks",
	"collation_connection", "collation_database", "foreign_key_checks", "gtid_binlog_pos", "gtid_current_pos", "have_*",
	"hostname", "large_files_support", "large_page_size", "license", "locked_in_memory", "log_bin_basename",
	"lower_case_file_system", "max_insert_delayed_threads", "profiling", "protocol_version", "relay_log_basename",
	"replicate_do_*", "replicate_ignore_*", "replicate_rewrite_db", "replicate_wild_*", "server_uid", "server_uuid",
	"sql_auto_is_null", "sql_big_selects", "sql_buffer_result", "sql_if_exists", "sql_log_bin", "sql_log_off",
	"sql_notes", "sql_quote_show_create", "sql_select_limit", "sql_warnings", "system_time_zone",
	"system_versioning_asof", "unique_checks", "version*", "wsrep_patch_version",
}

// HasOption reports whether one line in an option file can make a setting last.
func HasOption(name string) bool { return !matches(withoutOption, name) && !matches(transient, name) }

// ofPlugins are the variables of plugins that INSTALL loads. A server does not know them while it checks its options,
// or has no data yet, and would exit.
var ofPlugins = []string{
	"audit_log_*", "aws_key_management_*", "clone_*", "connection_control_*", "cracklib_password_check_*",
	"federated_*", "gssapi_*", "hashicorp_key_management_*", "mroonga_*", "pam_*", "password_reuse_check_*",
	"query_response_time_*", "rocksdb_*", "rpl_semi_sync_*", "s3_*", "server_audit_*", "simple_password_check_*",
	"spider_*", "sql_error_log_*", "validate_password_*",
}

// onlyAsOption are the variables whose option has their other name.
var onlyAsOption = []string{"storage_engine", "time_zone", "tx_isolation", "tx_read_only"}

// OptionFor returns the option that gives a setting a value at the start. A provider option can be given only in the
// list of all: the server reads the variables of the provider plugin from files too, but does not pass them on.
func OptionFor(name, value string, written map[string]string) (option, optionValue string) {
	on, isSwitch := model.ParseBool(value)
	switch {
	case IsOption(name):
		return ProviderList, MergeProviderOption(strings.Trim(written[ProviderList], `"'`), name, value)
	case name == "log_bin" && isSwitch && on: // any value would be the name of the logs
		return name, ""
	case name == "log_bin" && isSwitch:
		return "skip_log_bin", "1"
	case matches(ofPlugins, name):
		return "loose_" + name, value
	case slices.Contains(onlyAsOption, name):
		return renamed[name], value
	}
	for _, alias := range Aliases(name) {
		if _, ok := written[alias]; ok && !slices.Contains(onlyAsOption, alias) {
			return alias, value
		}
	}
	return name, value
}

// MergeProviderOption sets one option in a wsrep_provider_options string. It removes duplicates of that option, since
// the last would win.
func MergeProviderOption(whole, name, value string) string {
	var parts []string
	done := false
	for part := range strings.SplitSeq(whole, ";") {
		part = strings.TrimSpace(part)
		key, _, _ := strings.Cut(part, "=")
		switch {
		case part == "":
			continue
		case strings.TrimSpace(key) != name:
			parts = append(parts, part)
		case !done:
			parts, done = append(parts, name+"="+value), true
		}
	}
	if !done {
		parts = append(parts, name+"="+value)
	}
	return strings.Join(parts, "; ")
}

// optionEscapes applies the escapes that the option file parser understands.
var optionEscapes = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\t", `\t`, "\r", `\r`, "\b", `\b`)

// OptionFileValue formats a value for an option file, quoting it if it has a #, quotes or surrounding whitespace, which
// the parser would strip.
func OptionFileValue(value string) string {
	text := optionEscapes.Replace(value)
	if !strings.ContainsAny(text, `#'"`) && strings.TrimSpace(text) == text {
		return text
	}
	return `"` + strings.ReplaceAll(text, `"`, `\"`) + `"`
}

var yamlNumber = regexp.MustCompile(`^-?(0|[1-9][0-9]{0,17})$`)

// YAMLValue formats a value for YAML. Only integers stay unquoted, since a bare ON, 1.10 or 0777 would change meaning.
func YAMLValue(value string) string {
	switch {
	case yamlNumber.MatchString(value) && value != "-0":
		return value
	case strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r == 0x7f || r > 0x7e && !strconv.IsPrint(r) }):
		return strconv.Quote(value)
	}
	return "'" + strings.ReplaceAll(value, "'", "''") + "'"
}
