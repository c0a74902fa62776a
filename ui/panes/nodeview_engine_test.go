package panes

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/db"
)

func TestPrivacyChangesWhatTheInnoDBStatusShowsAndNotWhatMatches(t *testing.T) {
	const clients = "SEMAPHORES\n---\nTRANSACTIONS\n---\n---TRANSACTION 7\nDELETE FROM t WHERE a = 'meier'"
	for _, text := range []string{"", "SEMAPHORES", clients, clients + "\n--------\nFILE I/O\n--------\nPending flushes"} {
		plain, private := engineLayout{text, 100, false}.lines(), engineLayout{text, 100, true}.lines()
		if !slices.EqualFunc(plain, private, func(a, b engineLine) bool { return a.text == b.text && a.shown == a.text }) {
			t.Errorf("a filter searches %v, and with privacy %v", plain, private)
		}
		var listed []string
		for _, l := range private {
			if strings.Contains(l.shown, "meier") {
				t.Errorf("it shows %q", l.shown)
			}
			if !l.folded {
				listed = append(listed, l.shown)
			}
		}
		if want := db.EngineStatusLines(text, true); !slices.Equal(listed, want) {
			t.Errorf("it lists %q, want %q", listed, want)
		}
	}
}
