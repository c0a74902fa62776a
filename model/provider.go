package model

import "strings"

// ProviderOptions splits wsrep_provider_options ("a = b; c = d;") into option
// and value; a value may itself hold "=".
func ProviderOptions(text string) map[string]string {
	options := make(map[string]string)
	for part := range strings.SplitSeq(text, ";") {
		name, value, ok := strings.Cut(part, "=")
		if name = strings.TrimSpace(name); ok && name != "" {
			options[name] = strings.TrimSpace(value)
		}
	}
	return options
}

// ProviderOption extracts one option from wsrep_provider_options. It searches rather than splits, because the text is
// long and rules read it on every tick.
func ProviderOption(text, name string) (value string, ok bool) {
	for at := 0; name != ""; {
		i := strings.Index(text[at:], name)
		if i < 0 {
			break
		}
		before, rest := strings.TrimRight(text[:at+i], " "), strings.TrimLeft(text[at+i+len(name):], " ")
		if at += i + len(name); (before == "" || before[len(before)-1] == ';') && strings.HasPrefix(rest, "=") {
			value, _, _ = strings.Cut(rest[1:], ";")
			value, ok = strings.TrimSpace(value), true
		}
	}
	return value, ok
}

// PluginVariable returns the variable name of an option under the provider plugin: wsrep_provider_gcs_fc_limit for
// gcs.fc_limit.
func PluginVariable(option string) string {
	return PluginPrefix + strings.ReplaceAll(option, ".", "_")
}

// PluginPrefix is the prefix of MariaDB 11's variables for provider options.
const PluginPrefix = "wsrep_provider_"

// OptionGroups are the prefixes of provider options. They distinguish option variables from similar names such as
// wsrep_provider_options.
var OptionGroups = map[string]bool{
	"cert": true, "evs": true, "gcache": true, "gcomm": true, "gcs": true, "gmcast": true, "ist": true, "pc": true,
	"protonet": true, "repl": true, "socket": true,
}

// Ungrouped are the options without a dot in their name.
var Ungrouped = map[string]bool{"base_dir": true, "base_host": true, "base_port": true, "debug": true}
