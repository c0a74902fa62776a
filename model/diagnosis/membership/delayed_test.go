package membership

import (
	"strings"
	"testing"
)

func FuzzParseDelayed(f *testing.F) {
	f.Add("190eb44c-e77c:tcp://127.0.0.12:4567:3,x:y:1")
	f.Add(",::,a:1,a:b:-1")
	f.Fuzz(func(t *testing.T, text string) {
		for _, d := range parseDelayed(text) {
			if d.times <= 0 || strings.Contains(d.uuid, ",") {
				t.Errorf("%q: %+v", text, d)
			}
		}
	})
}
