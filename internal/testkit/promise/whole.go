package promise

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
)

// Lost returns the paths of the stored JSON whose values did not arrive in read, which was decoded from it.
func Lost[T any](t *testing.T, stored []byte, read T) []string {
	t.Helper()
	again, err := json.Marshal(read)
	if err != nil {
		t.Fatal(err)
	}
	return lost("", decoded(t, stored), decoded(t, again))
}

func decoded(t *testing.T, text []byte) (value any) {
	t.Helper()
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	if err := in.Decode(&value); err != nil {
		t.Fatal(err)
	}
	return value
}

func lost(path string, stored, read any) (paths []string) {
	switch stored := stored.(type) {
	case map[string]any:
		fields, _ := read.(map[string]any)
		for name, value := range stored {
			paths = append(paths, lost(path+"."+name, value, fields[name])...)
		}
	case []any:
		items, _ := read.([]any)
		if len(items) != len(stored) {
			return []string{path}
		}
		for i, value := range stored {
			paths = append(paths, lost(fmt.Sprintf("%s[%d]", path, i), value, items[i])...)
		}
	default:
		if stored != nil && stored != read {
			return []string{path}
		}
	}
	return paths
}
