package trial

import (
	"slices"
	"strings"
)

// Option is one of wsrep_provider_options.
type Option struct{ Name, Value string }

func (o Option) String() string { return o.Name + "=" + o.Value }

const providerOptions = "wsrep_provider_options"

// Parse splits wsrep_provider_options as Galera does (gu_config.cpp), and returns the first fault of syntax, if any.
// Backslashes stay in the values.
func Parse(text string) ([]Option, *Fault) {
	var options []Option
	for _, part := range splitUnescaped(text, ';') {
		words := splitUnescaped(part, '=')
		name := strings.TrimSpace(words[0])
		var wrong string
		switch {
		case name == "" && len(words) == 1:
			continue
		case name == "":
			wrong = "a value without a name"
		case len(words) == 1:
			wrong = "a name without a value"
		case len(words) > 2:
			wrong = "more than one = in one option"
		default:
			options = append(options, Option{name, strings.TrimSpace(words[1])})
			continue
		}
		return nil, &Fault{
			Option: providerOptions, Text: providerOptions + " has " + wrong + ": " + strings.TrimSpace(part),
			Cure: `Write wsrep_provider_options="name=value;name=value": with semicolons, not commas or spaces, and with both quotes.`,
		}
	}
	return options, nil
}

func splitUnescaped(text string, separator byte) []string {
	var parts []string
	from := 0
	for i := range len(text) {
		if text[i] == separator && (i == 0 || text[i-1] != '\\') {
			parts, from = append(parts, text[from:i]), i+1
		}
	}
	return append(parts, text[from:])
}

func join(options []Option) string {
	parts := make([]string, len(options))
	for i, o := range options {
		parts[i] = o.String()
	}
	return strings.Join(parts, ";")
}

// Final drops the options that a later one of the same name overrides.
func Final(options []Option) []Option {
	var out []Option
	for i, o := range options {
		if !slices.ContainsFunc(options[i+1:], func(later Option) bool { return later.Name == o.Name }) {
			out = append(out, o)
		}
	}
	return out
}
