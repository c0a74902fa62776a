package settings

import (
	"maps"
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

// ProviderList is the variable that holds all provider options.
const ProviderList = "wsrep_provider_options"

// IsOption reports whether a name is that of a provider option, and not of a variable.
func IsOption(name string) bool { return strings.Contains(name, ".") }

// expandOptions returns the rows with one for each provider option, in place of their list and of the variables of the
// provider plugin.
func expandOptions(n *model.Node, rows map[string]model.Assignment) map[string]model.Assignment {
	out := maps.Clone(rows)
	maps.DeleteFunc(out, func(name string, _ model.Assignment) bool {
		_, ofPlugin := OptionOfPlugin(name)
		return ofPlugin || name == ProviderList
	})
	for name, value := range model.ProviderOptions(rows[ProviderList].Value) {
		name = strings.ToLower(name)
		out[name] = optionRow(n, rows, name, value)
	}
	return out
}

// optionRow describes a provider option. Only the provider plugin tells whether a single one was set at runtime.
func optionRow(n *model.Node, rows map[string]model.Assignment, name, value string) model.Assignment {
	own := rows[model.PluginVariable(name)]
	a := model.Assignment{Value: value, Default: ProviderDefault(n.Sample.Server.Flavour, name), Fixed: own.Fixed}
	if own.Origin == model.OriginRuntime {
		a.Origin = own.Origin
	}
	return a
}
