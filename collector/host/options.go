package host

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
	"github.com/galeratop/galeratop/model/settings"
)

// Options holds selected options from the option files, which apply to the next start. The service unit's arguments are
// not included.
type Options struct {
	Values map[string]string `json:"values"` // by name with underscores; only those of optionNames
	Source string            `json:"source"` // the command that read them
	All    FileOptions       `json:"-"`

	decoders decoders
}

// optionNames lists the options to keep; others may contain passwords.
var optionNames = append([]string{
	"basedir", "bind_address", "datadir", "log_basename", "log_error", "pid_file", "port", "socket", "user",
	"innodb_flush_log_at_trx_commit",
	"wsrep_cluster_address", "wsrep_cluster_name", "wsrep_new_cluster", "wsrep_node_address", "wsrep_node_name",
	"wsrep_data_home_dir", "wsrep_on", "wsrep_provider", "wsrep_provider_options", "wsrep_sst_donor", "wsrep_sst_method",
}, placeOptions...)

// optionReaders lists the commands that print the options, by flavour. The first that exists is used.
var optionReaders = map[model.Flavour][][]string{
	model.FlavourMariaDB: {{"my_print_defaults", "{defaults}", "--mysqld"}, {"mariadbd", "{defaults}", "--print-defaults"}},
	model.FlavourPXC:     mysqlReaders,
	model.FlavourMySQL:   mysqlReaders,
}

var mysqlReaders = [][]string{
	{"my_print_defaults", "{defaults}", "mysqld", "server"}, {"mysqld", "{defaults}", "--print-defaults"},
}

// WithDefaults expands {defaults} to the option file and group suffix, and {arguments} to the unit's arguments.
func WithDefaults(argv []string, facts *Facts) []string {
	out := make([]string, 0, len(argv)+1)
	for _, word := range argv {
		switch word {
		case "{defaults}":
			if facts.DefaultsFile != "" {
				out = append(out, "--defaults-file="+facts.DefaultsFile)
			}
			if facts.GroupSuffix != "" {
				out = append(out, "--defaults-group-suffix="+facts.GroupSuffix)
			}
		case "{arguments}":
			out = append(out, facts.Arguments...)
		default:
			out = append(out, word)
		}
	}
	return out
}

// ParseOptions parses the output of my_print_defaults or mariadbd --print-defaults. As in the server, the last
// duplicate wins.
func ParseOptions(text string) map[string]string {
	values := map[string]string{}
	eachOption(text, func(name, value string) {
		switch {
		case name == "wsrep_provider_options":
			values[name] = keptProviderOptions(value)
		case slices.Contains(optionNames, name):
			values[name] = model.Printable(value, lineLimit)
		}
	})
	return values
}

// keptProviderOptions reduces wsrep_provider_options to the segment and the options that locate Galera's files. The
// rest may be long or secret.
func keptProviderOptions(text string) string {
	all := model.ProviderOptions(text)
	var kept []string
	for _, name := range []string{"base_dir", "gcache.dir", "gcache.name", "gmcast.segment"} {
		if value := all[name]; value != "" {
			kept = append(kept, name+"="+model.Printable(value, lineLimit))
		}
	}
	return strings.Join(kept, ";")
}

// eachOption calls keep for each option that is printed, in their order.
func eachOption(text string, keep func(name, value string)) {
	// The server prints one line, so only " --" separates an option from a value containing spaces.
	together := strings.Contains(text, "would have been started with the following arguments")
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if !strings.HasPrefix(line, "--") {
			continue
		}
		if !together {
			keep(readOption(strings.TrimPrefix(line, "--")))
			continue
		}
		for part := range strings.SplitSeq(" "+line, " --") {
			if part = strings.TrimSpace(part); part != "" {
				keep(readOption(part))
			}
		}
	}
}

// readOption parses an option as the server does: a bare switch is on, and a skip- or disable- prefix turns it off.
func readOption(part string) (name, value string) {
	name, value, given := strings.Cut(part, "=")
	name = strings.TrimPrefix(strings.ReplaceAll(name, "-", "_"), "loose_")
	if given {
		return name, value
	}
	for _, off := range []string{"skip_", "disable_"} {
		if rest, ok := strings.CutPrefix(name, off); ok {
			return rest, "0"
		}
	}
	return strings.TrimPrefix(name, "enable_"), "1"
}

// Bootstraps returns why a normal start with these options would bootstrap a new cluster, or "".
func (o *Options) Bootstraps() string {
	address := strings.Trim(o.Values["wsrep_cluster_address"], `"' `)
	on, known := model.ParseBool(o.Values["wsrep_new_cluster"])
	switch _, set := o.Values["wsrep_new_cluster"]; {
	case address == "gcomm://":
		return "wsrep_cluster_address in the option files is an empty gcomm://"
	case settings.IsBootstrapAddress(address):
		return "wsrep_cluster_address in the option files is " + address + ", which does not start with a member"
	case set && (on || !known):
		return "wsrep_new_cluster is in the option files"
	}
	return ""
}

// AddressSearch prints the lines of the usual option files that mention wsrep_cluster_address, with their places.
var AddressSearch = []string{"grep", "-RHns", "wsrep.cluster.address", "/etc/my.cnf", "/etc/my.cnf.d", "/etc/mysql"}

// emptyAddresses finds where the option files make the server bootstrap. The server's own tools do not tell that.
func (r *Reader) emptyAddresses(options Part[Options]) (places []string) {
	bootstraps := func(address string) bool { return settings.IsBootstrapAddress(strings.Trim(address, "\"' \t\r\n")) }
	if !bootstraps(options.Value.Values["wsrep_cluster_address"]) || r.facts.DefaultsFile != "" {
		return nil
	}
	text, _ := r.runPartly(AddressSearch...) // without it, the person is given the command
	for line := range strings.Lines(text) {
		file, rest, _ := strings.Cut(line, ":")
		number, option, _ := strings.Cut(rest, ":")
		option, _, _ = strings.Cut(option, "#")
		name, value := readOption(strings.TrimSpace(option))
		if path.Ext(file) == ".cnf" && strings.TrimSpace(name) == "wsrep_cluster_address" && bootstraps(value) {
			places = append(places, model.Printable(file+":"+number, lineLimit))
		}
	}
	return places
}

// cleanPath cleans an absolute path. It returns "" for relative paths and control characters.
func cleanPath(p string) string {
	if !path.IsAbs(p) || strings.ContainsFunc(p, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return ""
	}
	return path.Clean(p)
}

// FileOptions holds everything the option files set, except secrets. It applies to the next start and may differ from
// the running values.
type FileOptions struct {
	// Values is keyed by name with underscores. As in the server, the last duplicate wins.
	Values map[string]string `json:"values"`
	Source string            `json:"source"` // the command that read them
	// Earlier holds, for each option that is given twice, the value that the last one replaces.
	Earlier map[string]string `json:"-"`
}

// Ineffective returns the provider options in the files that never reach the provider, as name=value.
func (o *FileOptions) Ineffective() []string {
	all := settings.HiddenOptions(o.Earlier[settings.ProviderList], o.Values[settings.ProviderList])
	for _, name := range slices.Sorted(maps.Keys(o.Values)) {
		if _, ofPlugin := settings.OptionOfPlugin(name); ofPlugin {
			all = append(all, name+"="+o.Values[name])
		}
	}
	return all
}

// ReadFileOptions reads the option files with the server's own tools, which handle groups, includes and their order.
// The service unit's arguments are not included.
func ReadFileOptions(ctx context.Context, w transport.Transport, name string, facts Facts) Part[FileOptions] {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	text, source, err := r.printOptions()
	if err != nil {
		return unknownErr[FileOptions](err)
	}
	return known(fileOptionsOf(text, source))
}

// ParseFileOptions parses the output of my_print_defaults or mariadbd --print-defaults.
func ParseFileOptions(text string) map[string]string { return fileOptionsOf(text, "").Values }

func fileOptionsOf(text, source string) FileOptions {
	o := FileOptions{Values: map[string]string{}, Earlier: map[string]string{}, Source: source}
	eachOption(text, func(name, value string) {
		name = strings.ToLower(name)
		if secret.Is(name) {
			return
		}
		if name == "skip_log_bin" { // the only way to turn it off, since any value of log_bin names the logs
			name, value = "log_bin", "0"
		}
		if earlier, twice := o.Values[name]; twice {
			o.Earlier[name] = earlier
		}
		o.Values[name] = secret.Value(name, model.Printable(value, valueLimit))
	})
	return o
}

// BootstrapCure says how to keep the next start from bootstrapping, if the cause is not an address. Else it is "".
func (s *State) BootstrapCure() string {
	_, inFiles := s.Options.Value.Values["wsrep_new_cluster"]
	passed := s.Unit.Value.BootstrapArgument()
	switch {
	case settings.IsBootstrapAddress(strings.Trim(s.Options.Value.Values["wsrep_cluster_address"], `"' `)):
		return ""
	case passed != nil && s.Unit.Value.Command != "":
		return humanize.Sentence(s.Unit.Value.Cure())
	case passed != nil && passed.undo != "":
		return "If no bootstrap is running, run on its host: " + passed.undo
	case passed != nil:
		return "Take " + passed.cause() + " out of " + passed.From + "."
	case inFiles:
		return "Remove the line wsrep_new_cluster. To find it, run on its host: " +
			"grep -RHns 'wsrep.new.cluster' /etc/my.cnf /etc/my.cnf.d /etc/mysql"
	}
	return ""
}
