package settings

import (
	"maps"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Edit is a setting that has another value than at the reading before, which was at From.
type Edit struct {
	Name, Was, Is string
	From          time.Time
}

// Edited returns the settings that differ between two states of a node, also those that are seldom read.
func Edited(old, now *model.Slow) (edits []Edit) {
	add := func(name, was, is string, from time.Time) {
		if was != is && !ChangesByItself(name) {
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
	maps.Copy(all, model.ProviderOptions(v.Values["wsrep_provider_options"]))
	return all
}

// ChangesByItself reports whether a variable changes with the group or the data, not because somebody set it.
func ChangesByItself(name string) bool {
	switch name {
	case "wsrep_provider_options", "auto_increment_increment", "auto_increment_offset", "wsrep_start_position",
		"gtid_slave_pos", "gtid_purged", "gtid_binlog_pos", "gtid_binlog_state", "gtid_current_pos", "gtid_executed",
		"gtid_owned", "timestamp":
		return true
	}
	return false
}
