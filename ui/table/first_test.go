package table

import "testing"

func TestTheDefaultRowFollowsTheOrderButNeverReplacesAPickedOne(t *testing.T) {
	var hidden uint64
	list := &Table[uint64]{
		Prefs: &Prefs{},
		Key:   func(id *uint64) RowKey { return RowKey{Thread: *id} },
		Hide:  func(id *uint64) bool { return *id == hidden },
	}
	list.Default = list.CurrentOrFirst
	list.Set([]uint64{1, 2, 3})
	list.Set([]uint64{3, 2, 1})
	if got := *list.Current(); got != 3 {
		t.Errorf("row %d is selected, not the first", got)
	}
	list.Move(1)
	hidden = 2
	for range 2 {
		list.Set([]uint64{3, 2, 1})
		if got := list.Current(); got != nil {
			t.Errorf("row %d took the place of the picked one", *got)
		}
	}
}
