package console

import "github.com/galeratop/galeratop/ui/draw"

// Hint is a footer entry: keys and what they do, or why they are disabled.
type Hint struct {
	Keys, Word string
	Disabled   bool
	Rank       int
}

func (h *Hint) cells() int { return draw.Cells(h.Keys) + draw.Cells(h.Word) + 3 }

// Hints puts as many entries on a line as fit, those of a lower rank first.
func Hints(l *draw.Line, k draw.Kit, all []Hint) {
	room := l.Left()
	fits := make([]bool, len(all))
	for rank := rankFirst; rank <= RankSpare; rank++ {
		for i := range all {
			if all[i].Rank == rank && all[i].cells() <= room {
				fits[i] = true
				room -= all[i].cells()
			}
		}
	}
	for i := range all {
		if !fits[i] {
			continue
		}
		st := k.St.Key
		if all[i].Disabled {
			st = k.St.Dim
		}
		l.To(l.At+1).Put(st, all[i].Keys).Put(k.St.Dim, " "+all[i].Word).To(l.At + 1)
	}
}
