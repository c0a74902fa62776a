package splitbrain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model/history"
)

const galera3History = "11111111-2222-3333-4444-555555555555"

func galera3Line(text string) string {
	return "2026-03-01T09:00:00.000000Z 0 [Note] WSREP: " + text + "\n"
}

// galera3View logs a view of the members, which are the letters a to f; the node is the first. Number -1 is non-Primary.
func galera3View(number, seqno int, members string) string {
	var list strings.Builder
	status := "Primary"
	if number < 0 {
		status = "non-Primary"
	}
	for _, m := range members {
		list.WriteString("\t" + strings.Repeat(string(m), 8) + ",0\n")
	}
	return galera3Line("view(view_id(PRIM,aaaaaaaa,1) memb {\n"+list.String()+"} joined {\n} left {\n} partitioned {\n})") +
		galera3Line(fmt.Sprintf("New cluster view: global state: %s:%d, view# %d: %s, number of nodes: %d, my index: 0, protocol version 3",
			galera3History, seqno, number, status, len(members)))
}

func TestViewsOfGalera3TakeNoSeqno(t *testing.T) {
	all := galera3View(3, 100, "abc")
	left := all + galera3View(-1, 150, "c")
	rest := all + galera3View(4, 150, "ab")
	joins := galera3Line("State transfer required: \n\tLocal state: "+galera3History+":150") + galera3View(5, 170, "cab")
	joined := galera3Line("Receiving IST: 20 writesets, seqnos 150-170") + galera3Line("Shifting JOINER -> JOINED (TO: 170)")
	for name, c := range map[string]struct {
		a, b     string
		atA, atB int64
		fork     int64 // 0: none
	}{
		"one has left":             {rest, left, 200, 150, 0},
		"one was killed":           {rest, all, 200, 150, 0},
		"killed in an empty view":  {rest + galera3View(5, 150, "a"), rest, 200, 150, 0},
		"back by IST":              {rest + galera3View(5, 170, "abc"), left + joins + joined, 200, 200, 0},
		"an IST that never ended":  {rest + galera3View(5, 170, "abc"), left + joins + galera3View(-1, 180, "c"), 200, 150, 0},
		"Primary apart, no writes": {rest, left + galera3View(4, 150, "c"), 200, 150, 0},
		"one write on each side":   {rest, left + galera3View(4, 150, "c"), 151, 151, 151},
		"apart, and then stopped":  {rest, left + galera3View(4, 150, "c") + galera3View(-1, 155, "c"), 200, 155, 151},
	} {
		a, b := ParseLog(c.a, time.UTC), ParseLog(c.b, time.UTC)
		a.SetPosition(history.Position{UUID: galera3History, Seqno: c.atA})
		b.SetPosition(history.Position{UUID: galera3History, Seqno: c.atB})
		var got int64
		if f := Compare(a, b); f != nil {
			got = f.Seqno
		}
		if got != c.fork || !a.Traced() || !b.Traced() {
			t.Errorf("%s: fork at %d, want %d", name, got, c.fork)
		}
	}
}
