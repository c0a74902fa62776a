package settings

import (
	"regexp"
	"strconv"
	"strings"
)

// Snippets holds the config lines that persist a setting across restarts. They are only displayed, since configuration
// management owns the files.
type Snippets struct {
	OptionFile []string // including the section header
	Hiera      []string // YAML for the module puppetlabs-mysql
	Ansible    []string // YAML for a role that writes the section [mysqld] from variables
	// Partial means the file's other provider options are unknown, so the lines must be merged with them rather than
	// replace them.
	Partial bool
}

const providerOptionsName = "wsrep_provider_options"

// SnippetsFor returns the lines that set a variable or provider option (a name with a dot). written holds the current
// option file values, or nil if unread; other provider options and the file's name for the setting are preserved.
func SnippetsFor(name, value string, written map[string]string) Snippets {
	var out Snippets
	key := name
	if strings.Contains(name, ".") {
		key, out.Partial = providerOptionsName, written == nil
		value = MergeProviderOption(strings.Trim(written[key], `"'`), name, value)
	} else {
		for _, alias := range aliases(name) {
			if _, ok := written[alias]; ok {
				key = alias
			}
		}
	}
	value = OptionFileValue(value)
	out.OptionFile = []string{"[mysqld]", key + " = " + value}
	out.Hiera = []string{"mysql::server::override_options:", "  mysqld:", "    " + key + ": " + YAMLValue(value)}
	out.Ansible = []string{"mysqld:", "  " + key + ": " + YAMLValue(value)}
	return out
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
