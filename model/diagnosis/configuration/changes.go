package configuration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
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

// Edit is a setting that has another value than at the reading before, which was at From.
type Edit struct {
	Name, Was, Is string
	From          time.Time
}

// Edited returns the settings that differ between two states of a node, also those that are seldom read.
func Edited(old, now *model.Slow) (edits []Edit) {
	add := func(name, was, is string, from time.Time) {
		if was != is && !selfChanging[name] {
			edits = append(edits, Edit{name, was, is, from})
		}
	}
	var often map[string]string
	if a, b := old.Variables, now.Variables; a != nil && b != nil {
		often = b.Values
		if b.At.After(a.At) {
			before, after := withOptions(a), withOptions(b)
			for name, was := range before {
				if is, known := after[name]; known {
					add(name, was, is, a.At)
				}
			}
		}
	}
	if a, b := old.Settings, now.Settings; a != nil && b != nil && b.At.After(a.At) {
		for name, was := range a.Rows {
			_, covered := often[name]
			if is, known := b.Rows[name]; known && !covered {
				add(name, was.Value, is.Value, a.At)
			}
		}
	}
	return edits
}

func withOptions(v *model.Variables) map[string]string {
	all := maps.Collect(maps.All(v.Values))
	maps.Copy(all, options(v))
	return all
}

func options(v *model.Variables) map[string]string {
	return model.ProviderOptions(v.Values["wsrep_provider_options"])
}

// selfChanging variables change with the group or the data, not because somebody set them.
var selfChanging = map[string]bool{
	"wsrep_provider_options": true, "auto_increment_increment": true, "auto_increment_offset": true, "wsrep_start_position": true,
	"gtid_slave_pos": true, "gtid_purged": true, "gtid_binlog_pos": true, "gtid_binlog_state": true,
	"gtid_current_pos": true, "gtid_executed": true, "gtid_owned": true, "timestamp": true,
}

func changesOf(a, b map[string]string) []string {
	var out []string
	for name, value := range b {
		if was, ok := a[name]; ok && was != value && !selfChanging[name] {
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
