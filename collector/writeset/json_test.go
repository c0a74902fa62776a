package writeset

import (
	"encoding/json"
	"testing"
)

func TestBinaryJSONBecomesItsText(t *testing.T) {
	c := collect().folder(t, "mysql").all[2].Changes[0]
	rows, _ := c.Rows()
	for i, want := range []string{
		`{"a": [1, -2, 70000, -5000000000, 18446744073709551615, 1.5, 2.0, 1e+100, true, false, null], ` +
			`"e": [], "o": {}, "é<": "x\"\n😀"}`,
		`"s"`,
		"", // NULL
		"null",
		`[-12.340, "2026-01-02", "2026-01-02 03:04:05.678000", "-630:59:58.500000", "01:02:03.000000", ` +
			`"base64:type15:yv4=", 65535]`,
	} {
		if v := c.Value(rows[i].After, 1); v.Class() != JSON || v.Text(false) != want {
			t.Errorf("%s, not %s", v.Text(false), want)
		}
	}
}

var (
	largeArray = []byte("\x03\x01\x00\x00\x00\x0d\x00\x00\x00\x07\x70\x11\x01\x00")
	inItself   = []byte("\x02\x01\x00\x07\x00\x02\x00\x00")
)

func TestDamagedJSONStaysOpaque(t *testing.T) {
	if text := (Value{kind: typeJSON, Data: largeArray}).Text(false); text != "[70000]" {
		t.Error(text)
	}
	for _, data := range [][]byte{largeArray[:12], inItself, []byte("\x0c\x05ab"), []byte("\x0c\x01\xff"), {99}} {
		if v := (Value{kind: typeJSON, Data: data}); v.Class() != Opaque {
			t.Errorf("%x is %s", data, v.Text(false))
		}
	}
}

func FuzzJSON(f *testing.F) {
	f.Add(largeArray)
	f.Add(inItself)
	f.Add([]byte("\x0f\xf6\x05\x05\x03\x8c\x01\x54"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if v := (Value{kind: typeJSON, Data: data}); v.Class() == JSON && !json.Valid([]byte(v.Text(false))) {
			t.Error(v.Text(false))
		}
	})
}
