package timeline

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model/history"
)

const stateID = "aaaaaaaa-0000-11ee-8000-000000000001"

func TestTheSSTScriptBeforeAnISTIsNotToldAsAnSST(t *testing.T) {
	var teller Teller
	at := history.Position{UUID: stateID, Seqno: 7}
	teller.Tell(&errorlog.Event{Kind: errorlog.Behind, Position: at})
	if w, told := teller.Tell(&errorlog.Event{Kind: errorlog.ReceivedSST, Position: at}); told {
		t.Errorf("an unchanged position is told: %q", w.Text)
	}
	at.Seqno = 90
	if _, told := teller.Tell(&errorlog.Event{Kind: errorlog.ReceivedSST, Position: at}); !told {
		t.Error("replaced data is not told")
	}
}

func TestQuotedLinesAreRedacted(t *testing.T) {
	teller := Teller{Redact: func(string) string { return "?" }}
	for _, kind := range []errorlog.Kind{errorlog.Trouble, errorlog.Crashed} {
		w, told := teller.Tell(&errorlog.Event{Kind: kind, Line: errorlog.Line{Text: "Duplicate entry 'alice'"}})
		if !told || strings.Contains(w.Text, "alice") {
			t.Errorf("%s: %q", kind, w.Text)
		}
	}
}

func TestTheSSTThatPXC57LogsBeforeAnISTHasReplacedNothing(t *testing.T) {
	const note = "2026-03-01T09:00:00.000000Z 0 [Note] WSREP: "
	for seqno, want := range map[string]bool{"70": false, "90": true} {
		log := note + "State transfer required: \n\tGroup state: " + stateID + ":90\n" +
			"\tLocal state: " + stateID + ":70\n" +
			note + "SST complete, seqno: " + seqno + "\n" + note + "SST received: " + stateID + ":" + seqno + "\n"
		var teller Teller
		got := false
		for _, e := range errorlog.Parse(log, time.UTC) {
			_, told := teller.Tell(&e)
			got = got || (told && (e.Kind == errorlog.ReceivedSST || e.Kind == errorlog.CompletedSST))
		}
		if got != want {
			t.Errorf("from seqno 70 to %s, an SST is told: %t, want %t", seqno, got, want)
		}
	}
}
