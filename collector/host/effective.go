package host

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// Effective holds the options as the server resolves them, with groups, includes, abbreviations and defaults applied.
type Effective struct {
	Values map[string]string `json:"values"` // by name with underscores; only effectiveNames and the unprinted ones
	// Unclear holds the raw output for critical options that were missing or ambiguous. They are not in Values.
	Unclear map[string][]string `json:"unclear,omitempty"`
	// Faults lists the server's errors if it rejects these options.
	Faults []string `json:"faults,omitempty"`
	Source string   `json:"source"` // the command that printed them
	// All has every option that the server knows, without secrets.
	All map[string]string `json:"-"`
}

// effectiveNames lists the options to keep; others may contain passwords.
var effectiveNames = []string{
	"binlog_format", "innodb_log_file_size", "log_error", "port", "wsrep_cluster_address", "wsrep_cluster_name", "wsrep_data_home_dir",
	"wsrep_new_cluster", "wsrep_node_address", "wsrep_node_incoming_address", "wsrep_node_name", "wsrep_on",
	"wsrep_provider", "wsrep_provider_options", "wsrep_sst_donor", "wsrep_sst_method",
	// The server looks at these only when it really starts.
	"basedir", "default_storage_engine", "default_time_zone", "default_tmp_storage_engine",
	"file_key_management_filename", "file_key_management_filekey",
	"init_file", "innodb_force_recovery", "innodb_data_home_dir", "innodb_log_group_home_dir", "log_bin", "log_bin_index",
	"pid_file", "socket", "ssl", "ssl_ca", "ssl_cert", "ssl_key", "tmpdir", "pxc_encrypt_cluster_traffic",
}

// noDataDir is a data directory that cannot exist. Given the real one, --help would open the Aria log, which a running
// server holds.
const noDataDir = "--datadir=/dev/null/none"

// IsNoDataDir reports whether a printed path derives from the dummy data directory that ReadEffective passes.
func IsNoDataDir(dir string) bool { return strings.HasPrefix(dir, "/dev/null/") }

// printers lists the commands that check and print the options, by flavour. The first that exists is used.
var printers = map[model.Flavour][][]string{
	model.FlavourMariaDB: {{"mariadbd", "{defaults}", "{arguments}", noDataDir, "--help", "--verbose"}, {"mysqld", "{defaults}", "{arguments}", noDataDir, "--help", "--verbose"}},
	model.FlavourPXC:     mysqlPrinters,
	model.FlavourMySQL:   mysqlPrinters,
}

var mysqlPrinters = [][]string{{"mysqld", "{defaults}", "{arguments}", noDataDir, noProvider, "--verbose", "--help"}}

// mysqlCheck lets MySQL 8 check more than --help does.
var mysqlCheck = []string{"mysqld", "{defaults}", "{arguments}", noProvider, "--validate-config"}

// ReadEffective asks the server binary for its options, without starting it or touching the data directory.
func ReadEffective(ctx context.Context, w transport.Transport, name string, facts Facts) Part[Effective] {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	var last error = &transport.Error{Host: name, Kind: transport.NoTransport, Text: "the server type is not known"}
	for _, words := range printers[facts.Flavour] {
		argv := facts.asReader(WithDefaults(words, &facts)...)
		out, err := w.Run(ctx, name, transport.Reading(argv...))
		if transport.KindOf(err) == transport.Missing {
			last = err
			continue
		}
		if err != nil && (out == nil || transport.KindOf(err) != transport.Failed) {
			return unknownErr[Effective](err)
		}
		e := Effective{Source: quote.ShellLine(argv), All: map[string]string{}}
		eachPrinted(string(out.Stdout), func(name, value string) { e.All[name] = secret.Value(name, value) })
		printed := r.printedOptions(string(out.Stdout))
		e.Values, e.Unclear = resolveOptions(printed, facts.Flavour)
		if err != nil && failsOnlyOnProviderPlugin(printed, faults(string(out.Stderr))) {
			err = nil
		}
		e.Faults = r.faultsOf(out, err != nil)
		if out.Truncated || err != nil && e.Faults == nil || len(e.Values) == 0 && e.Faults == nil {
			return unknownErr[Effective](&transport.Error{
				Host: name, Kind: transport.Failed, Command: quote.ShellLine(argv),
				Text: "the server printed neither its options nor any error",
			})
		}
		maps.Copy(e.Values, r.unprinted())
		return known(e)
	}
	return unknownErr[Effective](last)
}

func (r *Reader) faultsOf(out *transport.Output, failed bool) []string {
	found := lateFaults(string(out.Stderr))
	if failed {
		found = faults(string(out.Stderr))
	}
	// 5.7 would start before it rejects that option.
	if found == nil && strings.Contains(string(out.Stdout), "validate-config") {
		return r.validate()
	}
	return found
}

// failsOnlyOnProviderPlugin reports whether --help has objected to nothing but the variables of the provider plugin. It
// does not load the provider, so only a real start knows them.
func failsOnlyOnProviderPlugin(printed map[string][]string, faults []string) bool {
	isOther := func(fault string) bool {
		found := unknownVariable.FindStringSubmatch(fault)
		if found == nil {
			return true
		}
		_, ofPlugin := settings.OptionOfPlugin(strings.ReplaceAll(found[1], "-", "_"))
		return !ofPlugin
	}
	return slices.Contains(printed["wsrep_provider"], "ON") && len(faults) > 0 && !slices.ContainsFunc(faults, isOther)
}

var unknownVariable = regexp.MustCompile(`unknown variable '([\w-]+)=`)

// unprinted returns the options that only the files tell: --help lacks the filters, and shows innodb as on whatever they say.
func (r *Reader) unprinted() map[string]string {
	text, _, _ := r.printOptions() // Inspect reports it if the files cannot be read
	values := map[string]string{}
	eachOption(text, func(name, value string) {
		name, value = strings.ToLower(name), model.Printable(value, valueLimit)
		switch name {
		case "innodb", "wsrep_osu_method", "wsrep_forced_binlog_format", "enforce_storage_engine":
			values[name] = value
		case "binlog_do_db", "binlog_ignore_db", "replicate_do_db", "replicate_ignore_db", "replicate_rewrite_db",
			"replicate_do_table", "replicate_ignore_table", "replicate_wild_do_table", "replicate_wild_ignore_table":
			values[name] = strings.TrimPrefix(values[name]+","+value, ",") // each line adds one
		}
	})
	return values
}

// validate returns the errors from MySQL 8's --validate-config.
func (r *Reader) validate() []string {
	out, err := r.transport.Run(r.ctx, r.host, transport.Reading(WithDefaults(mysqlCheck, &r.facts)...))
	if transport.KindOf(err) != transport.Failed || out == nil {
		return nil
	}
	return faults(string(out.Stderr))
}

// parseEffective reads the table at the end of what --help --verbose prints. Names
// can be in it more than once: MariaDB 11.8 prints wsrep-provider for the library and
// for the switch of the plugin of that name.
func parseEffective(text string) map[string][]string {
	values := map[string][]string{}
	eachPrinted(text, func(name, value string) {
		isPassword := name == "file_key_management_filekey" && !strings.HasPrefix(value, "FILE:")
		if slices.Contains(effectiveNames, name) && !isPassword {
			values[name] = append(values[name], value)
		}
	})
	return values
}

func eachPrinted(text string, keep func(name, value string)) {
	table := false
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		switch {
		case strings.HasPrefix(line, "-------"):
			table = true
		case line == "":
			table = false
		case table:
			name, value, _ := strings.Cut(line, " ")
			if value = strings.TrimSpace(value); value == "(No default value)" {
				value = ""
			}
			keep(strings.ToLower(strings.ReplaceAll(name, "-", "_")), model.Printable(value, valueLimit))
		}
	}
}

// valueLimit applies to values that are parsed further; wsrep_provider_options is long.
const valueLimit = 8000

// faults extracts the errors from a server's output.
func faults(text string) []string {
	var marked, plain, warned []string
	for line := range strings.Lines(text) {
		line = model.Printable(secret.Line(strings.TrimSpace(line)), lineLimit)
		_, said, ok := strings.Cut(line, "[ERROR] ")
		switch {
		case ok && !strings.HasSuffix(said, "Aborting"):
			marked = append(marked, said)
		case strings.Contains(line, "[Warning] Failed"):
			_, said, _ = strings.Cut(line, "[Warning] ")
			warned = append(warned, said)
		case line == "", strings.Contains(line, "[Note]"), strings.Contains(line, "[Warning]"), strings.Contains(line, "Program aborted"), ok:
		default:
			plain = append(plain, line)
		}
	}
	if marked != nil {
		return marked
	}
	return append(plain, warned...)
}

// lateFaults extracts the errors that end a real start, although --help exits with 0 after them.
func lateFaults(text string) []string {
	var out []string
	withoutInnoDB := strings.Contains(text, "Parsing options for plugin 'InnoDB' failed")
	for line := range strings.Lines(text) {
		badValue := withoutInnoDB && strings.Contains(line, "[ERROR]") && strings.Contains(strings.ToLower(line), "innodb")
		if badValue || strings.Contains(line, "Please check that the user exists") {
			out = append(out, faults(line)...)
		}
	}
	return out
}

// criticalOptions decide whether a node bootstraps, joins or runs standalone. Each maps to a validator for its value.
var criticalOptions = map[string]func(string) bool{
	"wsrep_cluster_address": func(string) bool { return true },
	"wsrep_provider":        isLibrary,
	"wsrep_on":              isSwitch,
	"wsrep_new_cluster":     isSwitch,
}

// optional reports whether an option may be absent from the server's table. Then only the option files can set it, and
// those are checked separately.
func optional(name string, flavour model.Flavour) bool {
	return name == "wsrep_new_cluster" || name == "wsrep_on" && flavour != model.FlavourMariaDB
}

// resolveOptions picks one value per option. A critical option is unclear if it is missing, invalid or printed with
// conflicting values.
func resolveOptions(printed map[string][]string, flavour model.Flavour) (values map[string]string, unclear map[string][]string) {
	values, unclear = map[string]string{}, map[string][]string{}
	for name, all := range printed {
		if _, decides := criticalOptions[name]; !decides {
			values[name] = all[len(all)-1]
		}
	}
	for name, fits := range criticalOptions {
		all := printed[name]
		if all == nil && optional(name, flavour) {
			continue
		}
		meant := all
		if name == "wsrep_provider" && slices.ContainsFunc(all, fits) {
			meant = slices.DeleteFunc(slices.Clone(all), isPluginSwitch)
		}
		if one := len(meant) > 0 && !slices.ContainsFunc(meant, func(value string) bool { return value != meant[0] }); one && fits(meant[0]) {
			values[name] = meant[0]
		} else {
			unclear[name] = all
		}
	}
	return values, unclear
}

// isPluginSwitch reports whether a value enables or disables a plugin. The provider plugin shares the name
// wsrep_provider with the library option.
func isPluginSwitch(value string) bool {
	return slices.Contains([]string{"ON", "OFF", "FORCE", "FORCE_PLUS_PERMANENT"}, strings.ToUpper(value))
}

// isLibrary reports whether a value can be the provider's library.
func isLibrary(value string) bool {
	return value == "" || strings.EqualFold(value, "none") || strings.Contains(value, "/") || strings.Contains(value, ".so")
}

func isSwitch(value string) bool {
	_, known := model.ParseBool(value)
	return known
}
