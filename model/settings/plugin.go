package settings

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// OptionOfPlugin maps a provider plugin variable to its provider option. ok is false for other variables.
func OptionOfPlugin(variable string) (option string, ok bool) {
	rest, ok := strings.CutPrefix(variable, model.PluginPrefix)
	if !ok || model.Ungrouped[rest] {
		return rest, ok
	}
	group, option, ok := strings.Cut(rest, "_")
	return group + "." + option, ok && model.OptionGroups[group]
}

// IsDurationOption reports whether a provider option is a duration.
func IsDurationOption(option string) bool {
	_, ok := ParsePeriod(ProviderDefaults[option])
	return ok
}

// ExpandProviderOptions gives each provider option its own row, named the same on all servers. With the provider plugin
// (MariaDB 11.4 and later) each is also a variable with a different spelling, and wsrep_provider_options keeps its
// startup value.
func ExpandProviderOptions(rows map[string]model.Assignment) {
	whole := rows[providerOptionsName].Value
	delete(rows, providerOptionsName)
	for name, value := range model.ProviderOptions(whole) {
		name = strings.ToLower(name)
		// The server reports an origin only for the whole string.
		rows[name] = model.Assignment{Value: value, Default: ProviderDefaults[name]}
	}
	for name, a := range rows {
		option, ok := OptionOfPlugin(name)
		if !ok {
			continue
		}
		// The server reports its startup value as the default.
		a.Default = ProviderDefaults[option]
		if a.Origin != model.OriginRuntime {
			a.Origin = model.OriginUnknown
		}
		rows[option] = a
		delete(rows, name)
	}
}
