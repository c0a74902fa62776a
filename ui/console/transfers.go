package console

import (
	"cmp"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// TransferTo returns the state transfer that a node is receiving, or nil.
func (e *Env) TransferTo(id string) *model.Transfer {
	return e.transfer(func(t *model.Transfer) bool { return t.JoinerID == id })
}

func (e *Env) transferFrom(id string) *model.Transfer {
	return e.transfer(func(t *model.Transfer) bool { return t.DonorID == id })
}

func (e *Env) transfer(is func(*model.Transfer) bool) *model.Transfer {
	for i := range e.Snap.Transfers {
		if t := &e.Snap.Transfers[i]; is(t) {
			return t
		}
	}
	return nil
}

// TransferWord appends the transfer kind (IST or SST) to a state label.
func TransferWord(word string, t *model.Transfer) string {
	if t == nil || t.Kind == "" {
		return word
	}
	return word + " " + string(t.Kind)
}

// maxTransfers is how many transfers the topology shows.
const maxTransfers = 3

// TransferLines renders a donor-to-joiner arrow for each transfer.
//
// Deprecated: the console draws its topology without it.
func (e *Env) TransferLines(width int) []string {
	shown := e.Snap.Transfers[:min(len(e.Snap.Transfers), maxTransfers)]
	lines := make([]string, 0, len(shown))
	for i := range shown {
		t := &shown[i]
		kind := cmp.Or(string(t.Kind), "state transfer")
		l := e.Line(width).To(2).Put(e.St.Warn, e.G.State[model.StateDonor]).Fill("", " ", 1)
		l.Put(e.St.Accent, cmp.Or(t.Donor, "unknown donor")).Fill("", " ", 1)
		l.Fill(e.St.Notice, e.G.Rule, 2).Put(e.St.Notice, " "+kind+" ").Fill(e.St.Notice, e.G.Rule, 2).Put(e.St.Notice, e.G.To+" ")
		l.Put(e.St.Notice, e.G.State[model.StateJoining]).Fill("", " ", 1).Put(e.St.Accent, cmp.Or(t.Joiner, "unknown joiner"))
		if t.Progress.Known {
			l.Put(e.St.Text, "  "+draw.Percent(model.R(t.Progress.V/100)))
		}
		if ago := e.Ago(t.Since); ago != "" {
			l.Put(e.St.Text, "  for "+ago)
		}
		if t.Guessed {
			l.Put(e.St.Dim, "  pairing is a guess")
		}
		if t.Why != "" {
			l.Put(e.St.Dim, "  "+t.Why)
		}
		lines = append(lines, l.String())
	}
	return lines
}
