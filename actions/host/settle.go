package host

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// criticalOptions decide whether a node bootstraps, joins or runs standalone. Each maps to a validator for its value.
var deciding = map[string]func(string) bool{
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
func settle(printed map[string][]string, flavour model.Flavour) (values map[string]string, unclear map[string][]string) {
	values, unclear = map[string]string{}, map[string][]string{}
	for name, all := range printed {
		if _, decides := deciding[name]; !decides {
			values[name] = all[len(all)-1]
		}
	}
	for name, fits := range deciding {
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
