package record

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
)

// hideSecrets masks the settings that an earlier release did not know for secret, and so has recorded.
func hideSecrets(slow *model.Slow) {
	if v := slow.Variables; v != nil {
		for name, value := range v.Values {
			v.Values[name] = secret.Value(name, value)
		}
	}
	if s := slow.Settings; s != nil {
		for name, a := range s.Rows {
			a.Value, a.Default = secret.Value(name, a.Value), secret.Value(name, a.Default)
			a.Persisted = secret.Value(name, a.Persisted)
			s.Rows[name] = a
		}
	}
}

// hideChangedSecrets masks them in the events that tell of their change.
func hideChangedSecrets(events []model.Event) {
	for i := range events {
		e := &events[i]
		if e.Kind != model.EventConfig {
			continue
		}
		if text := secret.Stored(e.Text); text != e.Text {
			e.Text, e.Marks = text, nil
		}
	}
}
