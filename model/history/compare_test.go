package history

import "testing"

func viewAt(seqno, number int64) *View {
	return &View{Membership: Membership{Position: Position{"h", seqno}, Number: number}}
}

// A joiner can get the last write-set of a donor that wrote apart, where the others have a view.
func TestOneWriteSetFromADonorIsAFork(t *testing.T) {
	holding := func(v *View) []span { return []span{{from: 62, to: 62, view: v}} }
	group := holding(viewAt(62, 0))
	if f := firstClash(holding(viewAt(21, 0)), group); f == nil || f.Seqno != 62 {
		t.Errorf("a write-set against a view: %+v", f)
	}
	if f := firstClash(holding(viewAt(62, 0)), group); f != nil {
		t.Errorf("a view against a view: %+v", f)
	}
}

func TestOnlyAViewOfGalera4TakesASeqno(t *testing.T) {
	for want, v := range map[int64]*View{2: viewAt(12, 4), 1: viewAt(13, 0)} {
		held := []span{{from: 3, to: 12, view: viewAt(3, 0)}, {from: 13, to: 20, view: v}}
		if got := writesIn(held, 13, 14); got != want {
			t.Errorf("%+v: %d", v, got)
		}
	}
}
