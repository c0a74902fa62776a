package record

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// printed returns what record prints in so many seconds.
func printed(t *testing.T, seconds int) string {
	t.Helper()
	var text bytes.Buffer
	for i := range seconds {
		if err := json.NewEncoder(&text).Encode(recorded(i)); err != nil {
			t.Fatal(err)
		}
	}
	return text.String()
}

func fileWith(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.jsonl")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// unpacked returns what zstdcat makes of a recording.
func unpacked(t *testing.T, path string) string {
	t.Helper()
	packed, err := os.ReadFile(path)
	unzip, failed := newDecoder()
	if err = errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}
	defer unzip.Close()
	text, err := unzip.DecodeAll(packed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestJSONLinesAreARecording(t *testing.T) {
	clean, long := printed(t, 5), maxPartLines+10
	for name, c := range map[string]struct {
		text                string
		snapshots, troubles int
	}{
		"clean":            {clean, 5, 0},
		"CRLF":             {strings.ReplaceAll(clean, "\n", "\r\n"), 5, 0},
		"BOM":              {"\uFEFF" + clean, 5, 0},
		"empty lines":      {strings.ReplaceAll(clean, "\n", "\n \n"), 5, 0},
		"no last line end": {strings.TrimSpace(clean), 5, 0},
		"a cut last line":  {clean[:len(clean)-100], 4, 1},
		"warnings":         {"a warning\n" + strings.Replace(clean, "\n", "\nanother\n", 1), 5, 1},
		"several parts":    {printed(t, long), long, 0},
		"from zstdcat":     {unpacked(t, inParts(t, long, 7)), long, 0},
	} {
		got, troubles := all(t, fileWith(t, c.text))
		if len(got) != c.snapshots || troubles != c.troubles {
			t.Errorf("%s: %d snapshots, %d troubles", name, len(got), troubles)
		}
		for i, s := range got {
			want, _ := json.Marshal(recorded(i))
			if have, _ := json.Marshal(s); !bytes.Equal(have, want) {
				t.Fatalf("%s, second %d:\n%s\n%s", name, i, have, want)
			}
		}
	}
}

func TestOtherTextIsNoRecording(t *testing.T) {
	for _, text := range []string{"\n", "hello\n", "{}\n", "null\n", `{"version":1,"at":"2026-01-01T00:00:00Z"}`} {
		if r, err := Open(fileWith(t, text)); err == nil {
			r.Close()
			t.Errorf("%q was opened", text)
		}
	}
	if _, err := Open(fileWith(t, "\xFF\xFE{\x00}\x00\n\x00")); !errors.Is(err, errUTF16) {
		t.Errorf("UTF-16: %v", err)
	}
}
