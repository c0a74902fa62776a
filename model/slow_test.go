package model

import (
	"reflect"
	"testing"
)

func TestEverySlowFieldHasASubjectAndIsDetached(t *testing.T) {
	var full, copied Slow
	for _, field := range reflect.ValueOf(&full).Elem().Fields() {
		field.Set(reflect.New(field.Type().Elem()))
	}
	for subject := range slowFields {
		copied.CopySubject(subject, &full)
	}
	if copied != full {
		t.Fatalf("a field is missing from slowFields: %+v", copied)
	}
	copied.Detach(func(r *Reading) { r.Error = "edited" })
	for subject := range slowFields {
		if was, is := full.Reading(subject).Error, copied.Reading(subject).Error; was != "" || is != "edited" {
			t.Errorf("subject %d: original %q, copy %q", subject, was, is)
		}
	}
}
