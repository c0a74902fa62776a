package timeline

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/logs/errorlog"
)

const history = "aaaaaaaa-0000-11ee-8000-000000000001"

func TestTheSSTScriptBeforeAnISTIsNotToldAsAnSST(t *testing.T) {
	var teller Teller
	at := errorlog.Position{History: history, Seqno: 7}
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
