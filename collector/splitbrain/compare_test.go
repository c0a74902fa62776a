package splitbrain

import "testing"

// A joiner can get the last write-set of a donor that wrote apart, where the others have a view.
func TestOneWriteSetFromADonorIsAFork(t *testing.T) {
	view := func(seqno int64, member string) *View {
		return &View{History: "h", Seqno: seqno, Members: []string{member}}
	}
	holding := func(v *View) *Log { return &Log{history: "h", segments: []segment{{from: 62, to: 62, view: v}}} }
	group := holding(view(62, "a"))
	if f := Compare(holding(view(21, "b")), group); f == nil || f.Seqno != 62 {
		t.Errorf("a write-set against a view: %+v", f)
	}
	if f := Compare(holding(view(62, "b")), group); f != nil {
		t.Errorf("a view against a view: %+v", f)
	}
}

func TestOnlyAViewOfGalera4TakesASeqno(t *testing.T) {
	for want, v := range []*View{{Seqno: 12, number: 4}, {Seqno: 13}} {
		l := &Log{segments: []segment{{from: 3, to: 12, view: &View{Seqno: 3}}, {from: 13, to: openEnd, view: v}}}
		if got := l.Views(13, 14); got != int64(want) {
			t.Errorf("%+v: %d", v, got)
		}
	}
}
