package console

import (
	"github.com/galeratop/galeratop/model"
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
