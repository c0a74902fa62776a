package settings

import (
	"strings"

	"github.com/galeratop/galeratop/model"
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

// DriftOf compares a running value with the option files, or with the default if they do not set it.
func DriftOf(name string, a *model.Assignment, file FileSetting) Drift {
	if !file.Read {
		return driftWithoutFiles(name, a)
	}
	if file.Set {
		switch {
		case Equivalent(name, a.Value, file.Value):
			return DriftNone
		case a.Origin == model.OriginRuntime:
			return DriftLost
		case a.Origin == model.OriginCommand || a.Origin == model.OriginPersisted:
			// Both override the files, also after a restart.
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

// driftWithoutOrigin handles settings that are not in the files and have no reported origin, such as provider options.
func driftWithoutOrigin(name string, a *model.Assignment) Drift {
	switch {
	case a.Default == "":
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
	if !strings.Contains(name, ".") {
		for _, alias := range aliases(name) {
			if value, ok := written[alias]; ok {
				out.Set, out.Value = true, value
			}
		}
		return out
	}
	if out.Value, out.Set = written[model.PluginVariable(name)]; out.Set {
		return out
	}
	out.Value, out.Set = model.ProviderOption(strings.Trim(written["wsrep_provider_options"], `"'`), name)
	return out
}

// renamed maps old setting names to new ones.
var renamed = map[string]string{
	"wsrep_slave_threads": "wsrep_applier_threads", "log_slave_updates": "log_replica_updates",
	"tx_isolation": "transaction_isolation", "storage_engine": "default_storage_engine",
}

// aliases returns every name of a setting.
func aliases(name string) []string {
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
