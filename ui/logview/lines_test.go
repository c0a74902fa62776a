package logview

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
)

func TestWhatIsKeptOfALogIsBoundedAndEndsWithItsNewestLine(t *testing.T) {
	for name, text := range map[string]string{
		"empty lines": strings.Repeat("\n", 900000),
		"one record":  strings.Repeat(`{"log":"`+strings.Repeat(`\n`, 30000)+`"}`+"\n", 14),
		"long lines":  strings.Repeat(strings.Repeat("x", maxText)+"\n", 110),
	} {
		var log tail
		var r marker
		for range 5 {
			p := r.page(host.Growth{Text: text})
			if len(p.lines) > maxLines+2 {
				t.Errorf("%s: a page of %d lines", name, len(p.lines))
			}
			log.add(p)
		}
		log.add(r.page(host.Growth{Text: "the last\n"}))
		size := 0
		for i := range log.lines {
			size += len(log.lines[i].Text)
		}
		if last := log.lines[len(log.lines)-1].Text; size > maxBytes || len(log.lines) > maxLines || last != "the last" {
			t.Errorf("%s: %d lines, %d bytes, the last is %.20q", name, len(log.lines), size, last)
		}
	}
}
