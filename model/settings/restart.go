package settings

import (
	"maps"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Change is a setting to which the next restart gives another value.
type Change struct {
	Name string `json:"name"`
	Now  string `json:"now"`
	Next string `json:"next"`
	// Lost means that Now was set at runtime. Otherwise Next waits in the option files.
	Lost bool `json:"lost,omitempty"`
	// ToDefault means that no file sets it. Next may then be inexact, since servers derive some defaults.
	ToDefault bool `json:"to_default,omitempty"`
}

// AtRestart returns what the next restart of a node changes, by name. written holds what its option files say. The
// node's settings must have been read; see AreRead.
func AtRestart(n *model.Node, written map[string]string) (changes []Change) {
	running, list := Of(n), n.Sample.Slow.Settings.Rows[ProviderList].Origin
	listWasSet := list == model.OriginRuntime || list == model.OriginUnknown
	for _, name := range slices.Sorted(maps.Keys(running)) {
		a, file := running[name], FileSettingOf(written, name)
		if DriftOf(name, &a, file) <= DriftNone || isSecondName(name, running) {
			continue
		}
		c := Change{Name: name, Now: a.Value, Next: file.Value, Lost: a.Origin == model.OriginRuntime}
		switch {
		case a.IsPersisted:
			c.Next = a.Persisted
		case !file.Set:
			c.Next, c.ToDefault = a.Default, true
		}
		if IsOption(name) && !c.Lost {
			if list == model.OriginCommand || (list == model.OriginCompiled && !file.Set) {
				continue // the files have no say, or it is a default that we do not know
			}
			c.Lost = listWasSet && !IsStatic(name, &a)
		}
		changes = append(changes, c)
	}
	return changes
}

// Resolved corrects what the option files say with the table of the server, which knows abbreviations and the options
// that override each other. Only numbers are taken from there: it prints other values in forms of its own.
func Resolved(written, table map[string]string) map[string]string {
	resolved := make(map[string]string, len(written))
	for option, value := range written {
		name := FullName(option, table)
		if _, isNumber := quantity(table[name]); isNumber && !FollowsFileLimit(name) {
			value = table[name]
		}
		resolved[name] = value
	}
	return resolved
}

// FollowsFileLimit reports whether a server lowers a setting to fit its limit of open files. A server that we ask has
// another limit than one that its unit starts.
func FollowsFileLimit(name string) bool {
	return matches([]string{"max_connections", "open_files_limit", "table_cache", "table_open_cache*"}, name)
}

// isSecondName reports whether a setting is also listed under another name, with no less evidence.
func isSecondName(name string, running map[string]model.Assignment) bool {
	return slices.ContainsFunc(Aliases(name)[1:], func(alias string) bool {
		other, exists := running[alias]
		if other.Origin == running[name].Origin {
			return exists && alias < name
		}
		return other.Origin == model.OriginRuntime || other.Origin == model.OriginFile
	})
}

// HasHappened reports whether a running value is the one that was expected.
func (c *Change) HasHappened(running string) bool {
	return Agrees(c.Name, running, c.Next) || (c.ToDefault && !Equivalent(c.Name, running, c.Now))
}
