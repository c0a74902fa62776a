package configuration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// maxListedChanges limits how many changes one event lists.
const maxListedChanges = 8

// Changed lists what changed in a node's variables between two readings,
// provider options one by one.
func Changed(old, now *model.Node) (model.Level, string) {
	if old.Sample == nil || now.Sample == nil {
		return model.LevelOK, ""
	}
	a, b := old.Sample.Slow.Variables, now.Sample.Slow.Variables
	if a == nil || b == nil || a.Error != "" || b.Error != "" || !b.At.After(a.At) {
		return model.LevelOK, ""
	}
	changes := changesOf(a.Values, b.Values)
	changes = append(changes, changesOf(options(a), options(b))...)
	if len(changes) == 0 {
		return model.LevelOK, ""
	}
	slices.Sort(changes)
	text := strings.Join(changes[:min(len(changes), maxListedChanges)], ", ")
	if more := len(changes) - maxListedChanges; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return model.LevelNotice, "changed " + text
}

func options(v *model.Variables) map[string]string {
	return model.ProviderOptions(v.Values["wsrep_provider_options"])
}

func changesOf(a, b map[string]string) []string {
	var out []string
	for name, value := range b {
		if was, ok := a[name]; ok && was != value && !settings.ChangesByItself(name) {
			out = append(out, fmt.Sprintf("%s from %s to %s", name, cutValue(quotedEmpty(was)), cutValue(quotedEmpty(value))))
		}
	}
	return out
}

func quotedEmpty(value string) string {
	if value == "" {
		return "''"
	}
	return value
}
